// Package naming normalizes the names of accounts, groups and departments and detects names
// that look alike.
package naming

import (
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"golang.org/x/text/unicode/norm"
)

// Composed returns name in Unicode NFC, the form in which names are stored. Some keyboards
// produce other forms.
func Composed(name string) string { return norm.NFC.String(name) }

// All applies Composed to each name.
func All(names []string) []string {
	var list []string
	for _, n := range names {
		list = append(list, Composed(n))
	}
	return list
}

// CheckNew validates the name of a new object. It rejects a leading minus sign, which
// commands would parse as an option; existing names may have one.
func CheckNew(kind, name string) error {
	if strings.HasPrefix(name, "-") {
		return fax.Errorf(fax.Invalid, "the name of the %s begins with a minus sign and would look like an option; choose another", kind)
	}
	return fax.CheckName(kind, name)
}

// Clip returns s as valid UTF-8, truncated to at most limit bytes.
func Clip(s string, limit int) string {
	s = strings.ToValidUTF8(s, "?")
	for len(s) > limit {
		_, last := utf8.DecodeLastRuneInString(s)
		s = s[:len(s)-last]
	}
	return s
}

// ComposedMap returns a copy of m with Composed applied to its keys and values.
func ComposedMap(m map[string]string) map[string]string {
	composed := map[string]string{}
	for key, value := range m {
		composed[Composed(key)] = Composed(value)
	}
	return composed
}
