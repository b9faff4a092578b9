package send

import (
	"crypto/x509"
	"encoding/pem"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/wire"
)

// parseFingerprint normalizes a fingerprint, ignoring case, colons and spaces.
func parseFingerprint(text string) (string, bool) {
	text = strings.ToLower(strings.NewReplacer(":", "", " ", "").Replace(text))
	return text, len(text) == 64 && strings.Trim(text, "0123456789abcdef") == ""
}

var fingerprints = regexp.MustCompile(`(?i)\b(?:[0-9a-f]{2}:?){31}[0-9a-f]{2}\b`)

// fingerprintsIn returns the fingerprints of the PEM or DER certificates in data. If there
// are none, it looks for fingerprints written as text.
func fingerprintsIn(data []byte) (all []string) {
	if cert, err := x509.ParseCertificate(data); err == nil {
		return []string{wire.Fingerprint(cert.Raw)}
	}
	for rest := data; ; {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			break
		}
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, wire.Fingerprint(cert.Raw))
		}
	}
	if len(all) > 0 {
		return all
	}
	for _, text := range fingerprints.FindAllString(string(data), -1) {
		if f, ok := parseFingerprint(text); ok {
			all = append(all, f)
		}
	}
	return all
}
