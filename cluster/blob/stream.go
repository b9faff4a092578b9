package blob

import "io"

// Encrypt copies r to w in the format of an encrypted file, under a secret of 32 bytes.
func Encrypt(w io.Writer, r io.Reader, secret []byte) error {
	s, err := newKey(secret).seal(w)
	if err != nil {
		return err
	}
	if _, err := io.Copy(s, r); err != nil {
		return err
	}
	return s.finish()
}

// EncryptedSize returns the number of bytes that Encrypt writes for size bytes of content.
func EncryptedSize(size int64) int64 {
	return int64(headerLen) + size + max(1, (size+segmentSize-1)/segmentSize)*tagLen
}

// Decrypt returns the authenticated content of the output of Encrypt, and the content's size.
func Decrypt(r io.Reader, encryptedSize int64, secret []byte) (io.Reader, int64, error) {
	content, err := newKey(secret).open(r, encryptedSize)
	return content, contentSize(encryptedSize, true), err
}
