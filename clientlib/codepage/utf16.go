package codepage

import (
	"bytes"
	"strings"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/unicode"
)

// UTF16 returns the UTF-16 encoding of b if it has a byte order mark or is clearly Latin
// text in UTF-16, and nil otherwise.
func UTF16(b []byte) encoding.Encoding {
	switch {
	case bytes.HasPrefix(b, []byte("\xff\xfe")), latinUTF16(b, 1):
		return unicode.UTF16(unicode.LittleEndian, unicode.UseBOM)
	case bytes.HasPrefix(b, []byte("\xfe\xff")), latinUTF16(b, 0):
		return unicode.UTF16(unicode.BigEndian, unicode.UseBOM)
	}
	return nil
}

// latinUTF16 reports whether b looks like Latin text in UTF-16: in each byte pair, the byte
// at zeroIndex is nearly always 0 and the other never is.
func latinUTF16(b []byte, zeroIndex int) bool {
	const least = 4 // pairs
	n := len(b) / 2
	found := 0
	for i := 0; i+1 < len(b); i += 2 {
		if b[i+1-zeroIndex] == 0 {
			return false
		}
		if b[i+zeroIndex] == 0 {
			found++
		}
	}
	return n >= least && found*10 >= n*9
}

// DecodeLine strips the line ending and the byte order mark that Notepad adds, and decodes
// the UTF-16 that PowerShell writes.
func DecodeLine(line string) string {
	if wide := UTF16([]byte(line)); wide != nil {
		if len(line)%2 == 1 {
			line += "\x00" // second byte of the line feed
		}
		if text, err := wide.NewDecoder().String(line); err == nil {
			line = text
		}
	}
	return strings.TrimSuffix(strings.TrimSuffix(strings.TrimPrefix(line, "\ufeff"), "\n"), "\r")
}
