// Package expiry decides when a secret, certificate or API token needs replacing, and words the warning.
package expiry

import (
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	// Notice is how long before its expiry a credential raises an alarm. A certificate with a short lifetime does so
	// in the last quarter, which is after any automatic renewal, and such a token in the last third.
	Notice = 30 * 24 * time.Hour
	// tokenIdle is the time after its last login at which an API token is no longer in use.
	tokenIdle = 3 * Notice
	// maxBundle is the size above which a list of CAs is taken for a system's, in which some always expire.
	maxBundle = 20
	// maxWarnings leaves room for other alarms.
	maxWarnings = 50
)

// Credential is a secret, certificate or token with its lifetime. The zero value never expires.
type Credential struct {
	subject string
	until   time.Time
	notice  time.Duration // if shorter than Notice
	warning string
	file    string // on this node; "" for a stored credential
}

// HasExpired ends the warning once the date has passed.
const HasExpired = "; it has expired"

// Secret describes the secret in a setting. date is "" if it is unknown.
func Secret(setting, date string) Credential {
	until, _ := time.Parse(time.DateOnly, date) // the schema has validated it
	warning := fmt.Sprintf(
		"the expiry date of the secret %s is %s; an administrator must enter a new one from the provider, and its date", setting, date)
	return Credential{subject: setting, until: until, notice: Notice, warning: warning}
}

// SearchPassword describes the password of the directory's search account. A domain's passwords last
// 42 days by default, so the warning starts in the last quarter.
func SearchPassword(account string, set, until time.Time) Credential {
	warning := fmt.Sprintf(
		"the expiry date of the password of the search account %s is %s; an administrator must change it in the domain and here, or nobody can sign in",
		account, day(until))
	return Credential{subject: "DIRECTORY.PASSWORD", until: until, notice: until.Sub(set) / 4, warning: warning}
}

// Certificate describes the certificate in a PEM text that expires first. user is the setting,
// section or destination that has the text. file is where it was read, or "".
func Certificate(user, text, file string) Credential {
	var all []*x509.Certificate
	for block, rest := pem.Decode([]byte(text)); block != nil; block, rest = pem.Decode(rest) {
		if c, err := x509.ParseCertificate(block.Bytes); err == nil {
			all = append(all, c)
		}
	}
	if len(all) == 0 || len(all) > maxBundle {
		return Credential{}
	}
	first := ServerCertificate(user, slices.MinFunc(all, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }))
	first.file = file
	return first
}

// ServerCertificate describes one certificate, such as the one that the server user presents.
func ServerCertificate(user string, c *x509.Certificate) Credential {
	warning := fmt.Sprintf(
		"the expiry date of the certificate %s of %s is %s; an administrator must replace it", c.Subject, user, day(c.NotAfter))
	return Credential{subject: user, until: c.NotAfter, notice: c.NotAfter.Sub(c.NotBefore) / 4, warning: warning}
}

// Token describes an API token, if it is in use.
func Token(t fax.APIToken, now time.Time) Credential {
	if t.Expires == 0 || now.Sub(t.Used.Time()) > tokenIdle {
		return Credential{}
	}
	until := t.Expires.Time()
	warning := fmt.Sprintf(
		"the expiry date of the API token %s of %s is %s; its owner, or an administrator for an application, must replace and revoke it",
		t.Name, t.Account, day(until))
	return Credential{subject: "token/" + t.Account + "/" + t.Name, until: until, notice: until.Sub(t.Created.Time()) / 3, warning: warning}
}

// Due reports whether the credential expires soon or has expired.
func (e Credential) Due(now time.Time) bool {
	return !e.until.IsZero() && e.until.Sub(now) <= min(Notice, e.notice)
}

// Warnings returns the warning about each credential that is due, by the subject of its alarm. node has their files.
func Warnings(all []Credential, node string, now time.Time) map[string]string {
	warnings := map[string]string{}
	for _, e := range all {
		if e.file != "" {
			e.warning += fmt.Sprintf("; it is in the file %s on node %s", e.file, node)
		}
		if now.After(e.until) {
			e.warning += HasExpired
		}
		if e.Due(now) && len(warnings) < maxWarnings {
			warnings[e.subject] = e.warning
		}
	}
	return warnings
}

func day(t time.Time) string { return t.UTC().Format(time.DateOnly) }
