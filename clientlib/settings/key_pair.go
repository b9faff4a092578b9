package settings

import (
	"crypto/tls"
	"errors"
	"fmt"
	"regexp"
	"strings"
)

var pemPrivateKey = regexp.MustCompile(`(-----BEGIN (?:RSA |EC )?PRIVATE KEY-----)([^-]*)(-----END (?:RSA |EC )?PRIVATE KEY-----)`)

// canonicalKeyPair is like canonicalPEM for a secret, which must also have the private key of its first certificate.
func canonicalKeyPair(text string) (string, error) {
	certificates, err := canonicalPEM(text)
	if err != nil || text == "" {
		return "", err
	}
	key := pemPrivateKey.FindStringSubmatch(text)
	if key == nil {
		return "", errors.New("must include the private key, without a passphrase")
	}
	pair := fmt.Sprintf("%s\n%s\n%s\n%s", certificates, key[1], strings.Join(strings.Fields(key[2]), "\n"), key[3])
	if _, err := tls.X509KeyPair([]byte(pair), []byte(pair)); err != nil {
		return "", errors.New("must begin with the certificate that belongs to the private key")
	}
	return pair, nil
}
