package intake

import (
	"bytes"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Text makes UTF-8 of a file: of UTF-16, as Excel's "Unicode Text" is,
// of UTF-8, and of anything else in the code in which it looks most like words.
// All lines end in LF.
func Text(data []byte) string {
	text, _ := read(data)
	return text
}

// Text is the function Text for the whole of the file. If it may be in another code, that
// is a fault.
func (f *File) Text(data []byte) string {
	text, doubtful := read(data)
	if doubtful != "" {
		f.Fault(1, "the file does not say in which code its letters are; it is read as %s. If names look wrong, save it as UTF-8, or name the code with --charset", doubtful)
	}
	return text
}

// read is Text. doubtful is the name of the code if the text may be in another.
func read(data []byte) (text, doubtful string) {
	if wide := codepage.UTF16(data); wide != nil {
		if text, err := wide.NewDecoder().Bytes(data); err == nil {
			return lines(string(text)), ""
		}
	}
	data = bytes.TrimPrefix(data, []byte("\xef\xbb\xbf"))
	if utf8.Valid(data) {
		return lines(string(data)), ""
	}
	g := codepage.Read(data)
	if !g.Sure || !g.Good {
		doubtful = g.Code
	}
	return lines(g.Text), doubtful
}

// TextIn is Text of a file in the code of that name; "" finds it out. A mark at the
// beginning of the file knows better than whoever names the code.
func TextIn(data []byte, charset string) (string, error) {
	if charset == "" {
		return Text(data), nil
	}
	text, known := codepage.Decode(data, strings.ToLower(charset))
	switch {
	case !known:
		return "", fax.Errorf(fax.Invalid, "the code %.40q is not known; known are %s", charset, strings.Join(codepage.Names(), ", "))
	case codepage.UTF16(data) != nil, bytes.HasPrefix(data, []byte("\xef\xbb\xbf")):
		return Text(data), nil
	}
	return lines(text), nil
}

// lines ends all lines alike: programs for Windows write CR LF, those that take this
// for a line's text CR CR LF, and old ones for the Macintosh CR. Zeros that fill up a field
// say nothing.
func lines(text string) string {
	text = strings.ReplaceAll(text, "\x00", "")
	return strings.NewReplacer("\r\r\n", "\n", "\r\n", "\n", "\r", "\n").Replace(text)
}
