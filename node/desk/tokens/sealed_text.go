package tokens

import (
	"bytes"
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/binary"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// sealedBlock is the multiple to which a text is padded, so that its length tells little.
const sealedBlock = 32

var errSealed = fax.Errorf(fax.NotFound, "the text was sealed for another account, or with a key that is gone")

// SealText encrypts text, which must not end with NUL, so that any node can open it for the same owner. The result
// is the key serial, a nonce and the ciphertext, in base64url. The nonce is a MAC of the text, so equal arguments
// give equal results.
func (x *Signer) SealText(owner, text string) (string, error) {
	serial, key := x.Keys.SessionKey()
	aead, macKey, err := textCipher(key, owner)
	if err != nil {
		return "", err
	}
	padded := append([]byte(text), make([]byte, sealedBlock-len(text)%sealedBlock)...)
	mac := hmac.New(sha256.New, macKey)
	mac.Write(padded)
	nonce := mac.Sum(nil)[:aead.NonceSize()]
	sealed := append(binary.BigEndian.AppendUint64(nil, serial), nonce...)
	return encoding.EncodeToString(aead.Seal(sealed, nonce, padded, nil)), nil
}

// OpenText is the inverse of SealText.
func (x *Signer) OpenText(owner, sealed string) (string, error) {
	data, err := encoding.DecodeString(sealed)
	if err != nil || len(data) < 8 {
		return "", errSealed
	}
	key, _, err := x.Keys.SessionKeyOf(binary.BigEndian.Uint64(data))
	if err != nil {
		return "", errSealed
	}
	aead, _, err := textCipher(key, owner)
	if err != nil || len(data) < 8+aead.NonceSize() {
		return "", errSealed
	}
	padded, err := aead.Open(nil, data[8:][:aead.NonceSize()], data[8+aead.NonceSize():], nil)
	if err != nil {
		return "", errSealed
	}
	return string(bytes.TrimRight(padded, "\x00")), nil
}

// textCipher derives an owner's AES-256-GCM, and the key for its nonces.
func textCipher(sessionKey []byte, owner string) (_ cipher.AEAD, macKey []byte, err error) {
	keys, err := hkdf.Key(sha256.New, sessionKey, nil, "faxmesh: sealed text of "+owner, 64)
	if err != nil {
		return nil, nil, err
	}
	block, err := aes.NewCipher(keys[:32])
	if err != nil {
		return nil, nil, err
	}
	aead, err := cipher.NewGCM(block)
	return aead, keys[32:], err
}
