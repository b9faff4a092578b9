package settings

import (
	"fmt"
	"net"
	"net/netip"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"
)

// Kind is the type of a key's value.
type Kind int

// The kinds of values.
const (
	Text     Kind = iota // Low to High bytes; High 0 means MaxLine
	Flag                 // 0 or 1
	Number               // an integer from Low to High
	Port                 // a port from Low (at least 1) to 65535
	Address              // an IP address or host name without a port; empty means all addresses
	HostPort             // host:port, or empty
	Word                 // one of Words, case-insensitive
	PEM                  // certificates in PEM format, or empty; a secret also has the private key
	Date                 // YYYY-MM-DD, or empty
)

// Scope is the part of a cluster that a setting describes.
type Scope int

// The scopes, from the narrowest to the widest.
const (
	OfMachine Scope = iota // never stored in the cluster: commands, devices, paths and listen addresses
	OfNode
	OfSite
	OfCluster
)

// Key describes one setting. A Section that ends in # stands for the numbered sections
// [NAME1], [NAME2] and so on.
type Key struct {
	Section, Name string
	Kind          Kind
	Default       string
	Low, High     int
	Words         []string // allowed values, in canonical spelling
	Help          string   // shown in new files and in docs/reference/settings.md
	// File is set if the value names a file that the node reads, and FileList if it names several,
	// separated by commas. Backups include these files. See Locate.
	File, FileList bool
	// PortOptional is set if a HostPort may be a host alone.
	PortOptional bool
	// Scope is how far the value is inherited. If Widens is set, an administrator may store it for
	// more, as for a trunk that all sites share. A stored value never names a file, even if File is set.
	Scope  Scope
	Widens bool
	// Shared reports whether the cluster can store the value. ForLines derives it from Scope.
	Shared bool
	// SiteOnly is set if the value counts only when it is stored for a named site.
	SiteOnly bool
	// Live is set if a running node applies a change. A trunk is reopened for a change of any other key.
	Live bool
	// Secret is set if the value is never shown. SentTo lists the keys of the section that decide who
	// receives it; a stored secret must be entered again when one of them changes.
	Secret bool
	SentTo []string
	// FileKey is the key of the section that names a file with the value, and takes precedence.
	FileKey string
}

// Superseded reports whether a key, a SECTION.KEY or a cluster setting has a successor. Such a setting
// keeps working, but forms and lists for people show it only while it is set.
func Superseded(name string) bool {
	switch name[strings.LastIndex(name, ".")+1:] {
	case "ARCHIVED", "CALLOWNNUMBERS", "ECM", "WEBURL", "separate-calls":
		return true
	}
	return false
}

// Schema lists the keys that a settings file may contain.
type Schema struct {
	File string // file name
	Keys []Key
	// Check validates combinations of values, after each value has been validated on its
	// own.
	Check func(*Values) []error

	lines []LineKind // see ForLines
}

// MaxNumbered is the highest n in a numbered section [NAMEn].
const MaxNumbered = 999

func (s *Schema) key(section, name string) (Key, bool) {
	for _, k := range s.Keys {
		if strings.EqualFold(k.Name, name) && k.inSection(section) {
			return k, true
		}
	}
	return Key{}, false
}

// Key returns the description of a key in a section such as MAIL or LINE2.
func (s *Schema) Key(section, name string) (k Key, known bool) { return s.key(section, name) }

// Has reports whether the schema defines a key.
func (s *Schema) Has(section, name string) bool {
	_, known := s.key(section, name)
	return known
}

func (k Key) inSection(section string) bool {
	stem, numbered := strings.CutSuffix(k.Section, "#")
	if !numbered {
		return strings.EqualFold(k.Section, section)
	}
	return sectionNumber(stem, section) > 0
}

// sectionNumber returns the number that follows prefix in a section name, such as 2 in LINE2.
// It returns 0 if there is no valid number or it has leading zeros.
func sectionNumber(prefix, section string) int {
	if len(section) <= len(prefix) || !strings.EqualFold(section[:len(prefix)], prefix) {
		return 0
	}
	digits := section[len(prefix):]
	n, err := strconv.Atoi(digits)
	if err != nil || n < 1 || n > MaxNumbered || strconv.Itoa(n) != digits {
		return 0
	}
	return n
}

// Canonical validates value and returns its canonical form. The error text continues a sentence
// that starts with the key's name.
func (k Key) Canonical(value string) (string, error) {
	switch k.Kind {
	case Flag:
		if value != "0" && value != "1" {
			return "", fmt.Errorf("must be 0 (off) or 1 (on), not %q", clip(value))
		}
	case Number, Port:
		low, high := k.Span()
		n, err := strconv.Atoi(value)
		if err != nil || n < low || n > high {
			return "", fmt.Errorf("must be a number from %d to %d, not %q", low, high, clip(value))
		}
		return strconv.Itoa(n), nil
	case Date:
		if _, err := time.Parse(time.DateOnly, value); err != nil && value != "" {
			return "", fmt.Errorf("must be a date as YYYY-MM-DD, not %q", clip(value))
		}
	case Address:
		return value, checkAddress(value)
	case HostPort:
		if k.PortOptional && checkAddress(value) == nil {
			return value, nil
		}
		return value, checkHostPort(value)
	case PEM:
		if k.Secret {
			return canonicalKeyPair(value)
		}
		return canonicalPEM(value)
	case Word:
		for _, word := range k.Words {
			if strings.EqualFold(word, value) {
				return word, nil
			}
		}
		return "", fmt.Errorf("must be %s, not %q", strings.Join(k.Words, " or "), clip(value))
	case Text:
		low, high := k.Span()
		if n := len(value); n < low || n > high || !utf8.ValidString(value) {
			return "", fmt.Errorf("must have %d to %d characters of UTF-8, not %d", low, high, n)
		}
	}
	return value, nil
}

// Span returns the minimum and maximum value of a number or port setting, or the minimum and
// maximum length of a text setting.
func (k Key) Span() (low, high int) {
	low, high = k.Low, k.High
	switch {
	case k.Kind == Port:
		return max(low, 1), 65535
	case k.Kind == PEM:
		return 0, maxPEM
	case k.Kind == Text && high == 0:
		return low, MaxLine
	}
	return low, high
}

func checkAddress(value string) error {
	if value == "" {
		return nil
	}
	if _, err := netip.ParseAddr(value); err == nil {
		return nil
	}
	return checkHost(value)
}

// checkHost accepts RFC 1123 (section 2.1) host names, and also underscores, which some
// networks use.
func checkHost(value string) error {
	bad := fmt.Errorf("must be an IP address or a host name, not %q", clip(value))
	if len(value) > 253 {
		return bad
	}
	for _, label := range strings.Split(value, ".") {
		if label == "" || len(label) > 63 || label[0] == '-' || label[len(label)-1] == '-' {
			return bad
		}
		for _, r := range label {
			if r != '-' && r != '_' && (r < '0' || r > '9') && (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') {
				return bad
			}
		}
	}
	return nil
}

func checkHostPort(value string) error {
	if value == "" {
		return nil
	}
	host, port, err := net.SplitHostPort(value)
	if err != nil || host == "" || checkAddress(host) != nil {
		return fmt.Errorf("must be HOST:PORT, not %q", clip(value))
	}
	if n, err := strconv.Atoi(port); err != nil || n < 1 || n > 65535 {
		return fmt.Errorf("must be HOST:PORT with a port from 1 to 65535, not %q", clip(value))
	}
	return nil
}
