package blob

import (
	"bytes"
	"crypto/rand"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Key encrypts a node's documents. Each node has its own key and never shares it.
type Key struct {
	secret [32]byte
	id     [keyIDLen]byte // identifies the key without revealing it
}

// keyIDFile names the file in the store that records the ID of its key, so that a lost key
// is detected instead of replaced.
const keyIDFile = "key-id"

func newKey(secret []byte) *Key {
	k := &Key{}
	copy(k.secret[:], secret)
	sum := sha256.Sum256(append([]byte("faxmesh document key id"), secret...))
	copy(k.id[:], sum[:])
	return k
}

// LoadKey reads the key for the store in dir from file, which holds 64 hexadecimal digits.
// If the store has never had a key, LoadKey generates one if create is set and otherwise
// returns nil. A missing or wrong key is an error that names the remedy.
func LoadKey(file, dir string, create bool) (*Key, error) {
	mark, err := os.ReadFile(filepath.Join(dir, keyIDFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("cannot read the ID of the document encryption key: %w", err)
	}
	marked := err == nil
	text, err := os.ReadFile(file)
	switch {
	case errors.Is(err, fs.ErrNotExist) && marked:
		return nil, fmt.Errorf("%s is missing, and the documents in %s cannot be decrypted without it; "+
			"restore it from a backup or, if it is lost, "+
			"move %s away so that this node fetches its documents from the other nodes",
			file, dir, dir)
	case errors.Is(err, fs.ErrNotExist) && !create:
		return nil, nil
	case errors.Is(err, fs.ErrNotExist):
		if text, err = makeKey(file); err != nil {
			return nil, err
		}
	case err != nil:
		return nil, fmt.Errorf("cannot read the document encryption key: %w", err)
	}
	secret, err := hex.DecodeString(string(bytes.TrimSpace(text)))
	if err != nil || len(secret) != 32 {
		return nil, fmt.Errorf("%s does not contain a key (64 hexadecimal digits); restore it from a backup", file)
	}
	k := newKey(secret)
	want := hex.EncodeToString(k.id[:])
	if !marked {
		return k, k.writeID(dir, want)
	}
	if string(bytes.TrimSpace(mark)) != want {
		return nil, fmt.Errorf("%s is not the key that encrypted the documents in %s; restore the correct key from a backup", file, dir)
	}
	return k, nil
}

func makeKey(file string) (text []byte, err error) {
	secret := make([]byte, 32)
	rand.Read(secret) // never fails
	text = append(hex.AppendEncode(nil, secret), '\n')
	if err := durable.WriteFile(file, text, 0o600); err != nil {
		return nil, fmt.Errorf("cannot create the document encryption key: %w", err)
	}
	return text, nil
}

// writeID records the key's ID in the store before the first document is encrypted.
func (k *Key) writeID(dir, id string) error {
	if err := durable.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("cannot save the ID of the document encryption key: %w", err)
	}
	if err := durable.WriteFile(filepath.Join(dir, keyIDFile), []byte(id+"\n"), 0o600); err != nil {
		return fmt.Errorf("cannot save the ID of the document encryption key: %w", err)
	}
	return nil
}
