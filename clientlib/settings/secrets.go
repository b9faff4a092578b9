package settings

import (
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/phone"
)

// Withheld stands for the value of a secret.
const Withheld = "(set)"

// ExpirySuffix follows the name of a secret in the key of its expiry date.
const ExpirySuffix = "EXPIRES"

func expiryKey(section, secret string) Key {
	const help = "Day on which the secret expires, as YYYY-MM-DD, for an alarm 30 days ahead."
	return Key{Section: section, Name: secret + ExpirySuffix, Kind: Date, Scope: OfCluster, Live: true, Help: help}
}

// DERToPEM converts a certificate from DER, the default format of Windows, to PEM. It returns other
// data unchanged.
func DERToPEM(data []byte) []byte {
	if _, err := x509.ParseCertificate(data); err != nil {
		return data
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: data})
}

// Secret returns the value of a key that has a FileKey, or else the name of the file that holds the
// value. At most one of the two is set.
func (v *Values) Secret(section, key string) (value, file string) {
	k, _ := v.schema.key(section, key)
	s := v.setting(section, key)
	if file := v.Text(section, k.FileKey); file != "" {
		return "", file
	}
	if k.File && !s.Stored {
		return "", s.Value
	}
	return s.Value, ""
}

func (v *Values) hasSecret(section, key string) bool {
	value, file := v.Secret(section, key)
	return value != "" || file != ""
}

func (v *Values) secretFile(section, key string) string {
	_, file := v.Secret(section, key)
	return file
}

// Redact returns a copy of all without secrets and without the secret digits of dial prefixes.
func (s *Schema) Redact(all []Setting) []Setting {
	all = slices.Clone(all)
	for i, given := range all {
		switch k, _ := s.key(given.Section, given.Key); {
		case k.Name == "DIALPREFIX":
			all[i].Value = phone.Mask(phone.MarkPrefix(given.Value))
		case k.Secret && given.Value != "" && (given.Stored || !k.File):
			all[i].Value = Withheld
		}
	}
	return all
}

// maxPEM is the maximum length of a value of the kind PEM, in bytes.
const maxPEM = 16 << 10

var pemCertificate = regexp.MustCompile(`-----BEGIN CERTIFICATE-----([^-]*)-----END CERTIFICATE-----`)

// canonicalPEM returns only the certificates in text, so that a private key that was pasted with
// them is never stored. Line breaks are optional, because a settings file cannot hold them.
func canonicalPEM(text string) (certificates string, err error) {
	if len(text) > maxPEM {
		return "", fmt.Errorf("must have at most %d KiB; give only the CA of the server", maxPEM>>10)
	}
	for _, match := range pemCertificate.FindAllStringSubmatch(text, -1) {
		der, err := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(match[1]), ""))
		if err == nil {
			_, err = x509.ParseCertificate(der)
		}
		if err != nil {
			return "", fmt.Errorf("has a damaged certificate: %w", err)
		}
		certificates += string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	}
	if certificates == "" && text != "" {
		return "", errors.New("must be the text of a certificate, from -----BEGIN CERTIFICATE----- to -----END CERTIFICATE-----")
	}
	return strings.TrimSpace(certificates), nil
}
