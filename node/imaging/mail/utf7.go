package mail

import (
	"encoding/binary"
	"regexp"
	"strings"
	"unicode/utf16"
)

// utf7Shift matches the encoded characters of UTF-7.
var utf7Shift = regexp.MustCompile(`\+(?:[A-Za-z0-9+/]+-?|-)`)

// decodeUTF7 decodes UTF-7 (RFC 2152), in which Exchange writes its reports.
func decodeUTF7(text string) string {
	return utf7Shift.ReplaceAllStringFunc(text, func(shifted string) string {
		var units []uint16
		for b := unbase64([]byte(shifted[1:])); len(b) >= 2; b = b[2:] {
			units = append(units, binary.BigEndian.Uint16(b))
		}
		if units == nil {
			return strings.TrimSuffix(shifted, "-")
		}
		return string(utf16.Decode(units))
	})
}
