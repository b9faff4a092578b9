package nodesettings

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// sealFormat starts an encrypted secret: AES-256-GCM with a random nonce.
const sealFormat = 1

func newCipher(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCMWithRandomNonce(block)
}

// binding is authenticated with a secret, which therefore opens for no other setting or server.
func binding(v ledger.SettingValue) string { return v.Key() + "\x00" + strings.Join(v.SentTo, " ") }

func seal(c cipher.AEAD, secret, binding string) []byte {
	return c.Seal([]byte{sealFormat}, nil, []byte(secret), []byte(binding))
}

func unseal(c cipher.AEAD, sealed []byte, binding string) (string, error) {
	if len(sealed) == 0 || sealed[0] != sealFormat {
		return "", errors.New("unknown format")
	}
	plain, err := c.Open(nil, nil, sealed[1:], []byte(binding))
	return string(plain), err
}

// Seal encrypts a secret that the ledger stores outside the settings. Unseal needs the same binding.
func (s *Store) Seal(secret, binding string) []byte { return seal(s.cipher, secret, binding) }

// Unseal decrypts the result of Seal at any node of the cluster.
func (s *Store) Unseal(sealed []byte, binding string) (string, error) {
	return unseal(s.cipher, sealed, binding)
}

// seal replaces the value of v by its encrypted form.
func (s Snapshot) seal(v ledger.SettingValue) ledger.SettingValue {
	v.Value, v.Secret, v.Sealed = "", true, seal(s.cipher, v.Value, binding(v))
	return v
}

// open returns the value of v, which need not be a secret.
func (s Snapshot) open(v ledger.SettingValue) (string, error) {
	if !v.Secret {
		return v.Value, nil
	}
	return unseal(s.cipher, v.Sealed, binding(v))
}

// servers identifies who would receive the secret k, as one KEY=HASH for each of k.SentTo that has
// a value in layer or by default.
func servers(layer settings.Layer, section string, k settings.Key) (ids []string) {
	for _, name := range k.SentTo {
		value, set := valueIn(layer, section, name)
		if !set {
			server, _ := Schema.Key(section, name)
			value = server.Default
		}
		if sum := sha256.Sum256([]byte(value)); value != "" {
			ids = append(ids, name+"="+hex.EncodeToString(sum[:16]))
		}
	}
	return ids
}

// changedServer returns a key of layer that would direct the secret v to a server for which it was
// not entered, or "".
func changedServer(layer settings.Layer, v ledger.SettingValue) (key string) {
	section, k, _ := Lookup(v.Name)
	for _, id := range servers(layer, section, k) {
		if v.Secret && !slices.Contains(v.SentTo, id) {
			key, _, _ = strings.Cut(id, "=")
			return key
		}
	}
	return ""
}
