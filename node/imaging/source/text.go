package source

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"regexp"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
)

// MaxText is the size limit of a plain text in bytes.
const MaxText = 4 << 20

// PlainText is a decoded plain text.
type PlainText struct {
	Text string
	// Doubtful names the character encoding if it was an uncertain guess, and is empty
	// otherwise.
	Doubtful string
	// PrinterCodes is set if codes that select a typeface or page layout were removed.
	PrinterCodes bool
}

// ReadText reads and decodes size bytes of plain text. A byte order mark selects the encoding,
// or else charset does (see codepage.Names). Without either, ReadText tries UTF-8 and UTF-16,
// then guesses the encoding that yields the most plausible words.
func ReadText(r io.Reader, size int64, charset string) (PlainText, error) {
	if size > MaxText {
		return PlainText{}, fmt.Errorf("%w: the text has %d bytes, the limit is %d", ErrTooLarge, size, MaxText)
	}
	raw, err := io.ReadAll(io.LimitReader(r, MaxText))
	if err != nil {
		return PlainText{}, err
	}
	if wide := codepage.UTF16(raw); wide != nil {
		text, err := wide.NewDecoder().Bytes(raw)
		if err != nil || !isText(text) {
			return PlainText{}, fmt.Errorf("%w: the file starts as UTF-16 text but contains binary data; %s", ErrUnsupported, accepted)
		}
		return PlainText{Text: string(text)}, nil
	}
	raw, codes := withoutPrinterCodes(raw)
	if !isText(raw) {
		return PlainText{}, fmt.Errorf("%w: the file starts as text but contains binary data; %s", ErrUnsupported, accepted)
	}
	text, err := decodeText(raw, charset)
	text.PrinterCodes = codes
	return text, err
}

// decodeText decodes a text in an ASCII-based encoding.
func decodeText(raw []byte, charset string) (PlainText, error) {
	raw, marked := bytes.CutPrefix(raw, []byte("\ufeff"))
	if charset != "" && !marked {
		text, known := codepage.Decode(raw, charset)
		if !known {
			return PlainText{}, fmt.Errorf("%w: unknown character encoding %.40q", ErrUnsupported, charset)
		}
		return PlainText{Text: text}, nil
	}
	if utf8.Valid(raw) {
		return PlainText{Text: string(raw)}, nil
	}
	g := codepage.Read(raw)
	switch {
	case !g.Good && mostlyNonASCII(raw):
		return PlainText{}, fmt.Errorf("%w: the file is not text in a known character encoding; if it is text, save it as UTF-8 or specify its encoding", ErrUnsupported)
	case !g.Sure:
		return PlainText{Text: g.Text, Doubtful: g.Code}, nil
	}
	return PlainText{Text: g.Text}, nil
}

func mostlyNonASCII(b []byte) bool {
	n := 0
	for _, c := range b {
		n += int(c >> 7)
	}
	return n*2 > len(b)
}

// fromUTF16 converts head, the start of a file, to UTF-8 if it is UTF-16.
func fromUTF16(head []byte) []byte {
	if wide := codepage.UTF16(head); wide != nil {
		head, _ = wide.NewDecoder().Bytes(head[:len(head)&^1]) // invalid input becomes U+FFFD
	}
	return head
}

// isText reports whether b contains only the control characters that occur in plain text.
func isText(b []byte) bool {
	for _, c := range b {
		switch c {
		case '\b', '\t', '\n', '\r', '\f', '\v', 0x1A: // 0x1A is the DOS end-of-file mark
		default:
			if c < ' ' || c == 0x7F {
				return false
			}
		}
	}
	return true
}

var errNoText = errors.New("source: a plain text document has no page images; use ReadText")

// styleCode matches the printer and terminal codes that only select a typeface or set up
// the page, so that removing them keeps the text and its order. Codes that move the cursor,
// hide or strike out text, or carry graphics are not among them.
var styleCode = regexp.MustCompile(
	// ECMA-48: graphic rendition except 8 (concealed) and 9 (crossed out); erase to the end of the line.
	`\x1b\[(?:(?:[34]8;5;\d+|[34]8;2;\d+;\d+;\d+|0?[0-7]|[1-9]\d{1,2})?[;m])*?(?:[34]8;5;\d+|[34]8;2;\d+;\d+;\d+|0?[0-7]|[1-9]\d{1,2})?m|\x1b\[0?K|\x1b\(B|` +
		// PCL: symbol set, font, page layout, pitch, underline, margins.
		`\x1b[()]\d+[A-Z]|\x1b(?:[()]s|&[lkds])(?:[-+\d.]*[a-z])*[-+\d.]*[@A-VXYZ]|\x1b&a(?:\d+[lm])*\d+[LM]|` +
		// ESC/P: reset, bold, italic, pitch, line spacing, and the codes with a parameter.
		`\x1b[@EFGH45PMg02O\x0e\x0f]|\x1b[-!xWwpkl3ACNQ][\x00-\x7f]|[\x0e\x0f\x12\x14\x07]`)

// scriptCode matches a superscript or subscript in ESC/P.
var scriptCode = regexp.MustCompile(`\x1bS([\x00\x0101])([^\x1b]*)\x1bT`)

// withoutPrinterCodes removes printer style codes from text in an ASCII-based encoding and
// reports whether it had any. Other control codes remain, so that such a file is later
// rejected as binary.
func withoutPrinterCodes(b []byte) (text []byte, found bool) {
	if isText(b) {
		return b, false
	}
	text = scriptCode.ReplaceAllFunc(b, func(m []byte) []byte {
		mark := "^("
		if m[2]&1 == 1 {
			mark = "_("
		}
		return append(append([]byte(mark), m[3:len(m)-2]...), ')')
	})
	return styleCode.ReplaceAll(text, nil), true
}

// isPrinterText reports whether head, the start of a file, is text with printer escape codes.
func isPrinterText(head []byte) bool {
	const longestCode = 40
	if i := bytes.LastIndexByte(head, 0x1B); len(head) >= Sniffed && i >= len(head)-longestCode {
		head = head[:i] // the code may be truncated
	}
	text, _ := withoutPrinterCodes(head)
	return isText(text) && len(bytes.TrimSpace(text)) > 0
}
