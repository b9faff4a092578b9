package mail

import (
	"bytes"
	"encoding/base64"
	"errors"
	"regexp"
	"strings"
)

// base64Line matches a line of base64, and base64Start the encoded beginning of a PDF, PNG,
// JPEG, TIFF, GIF, ZIP, compound or TNEF file.
var (
	base64Line  = regexp.MustCompile(`^[A-Za-z0-9+/=]*$`)
	base64Start = regexp.MustCompile(`^\s*(?:JVBERi0|iVBORw0KGg|/9j/|SUkqA|TU0AK|R0lGOD|UEsDB|0M8R4KGx|eJ8\+I)[A-Za-z0-9+/]{20}`)
)

// unbase64 decodes base64. It skips invalid characters, and accepts padding in the middle
// from programs that encode in chunks. Plain text after an empty line, such as the footer
// of a mailing list, is kept.
func unbase64(b []byte) []byte {
	return appendUnbase64(make([]byte, 0, base64.RawStdEncoding.DecodedLen(len(b))), b)
}

// appendUnbase64 is like unbase64, but appends to out, which may be b[:0].
func appendUnbase64(out, b []byte) []byte {
	var code []byte
	flush := func() {
		out, _ = base64.RawStdEncoding.AppendDecode(out, code) // only a lone last character fails
		code = code[:0]
	}
	at, gap := 0, false
	for line := range bytes.Lines(b) {
		text := bytes.TrimSpace(line)
		if gap && len(out)+len(code) > 0 && !base64Line.Match(text) {
			flush()
			return append(append(out, '\n'), b[at:]...)
		}
		at, gap = at+len(line), len(text) == 0
		for _, c := range text {
			if c == '=' {
				flush()
			} else if c|0x20 >= 'a' && c|0x20 <= 'z' || c >= '0' && c <= '9' || c == '+' || c == '/' {
				code = append(code, c)
			}
		}
		if whole := len(code) &^ 3; whole > 0 { // keeps code short
			out, _ = base64.RawStdEncoding.AppendDecode(out, code[:whole])
			code = append(code[:0], code[whole:]...)
		}
	}
	flush()
	return out
}

var (
	uuBegin = regexp.MustCompile(`(?m)^begin(-base64)? +[0-7]{3,4} +(\S[^\r\n]*)\r?\n`)
	// otherEncoding matches files in a text that are encoded in a way that is not decoded.
	otherEncoding = regexp.MustCompile(`(?m)^(?:=ybegin |\(This file must be converted with BinHex)`)
	// uuRows matches full lines of uuencode, as in the later messages of a split file.
	uuRows = regexp.MustCompile("(?m)(?:^M[!-`][ -`]{59}\r?\n){4}")
)

var errEncodedFile = errors.New("the message text holds an encoded file that is incomplete or cannot be decoded; send the file as a normal attachment")

// cutEncodedFiles splits text into its uuencoded files and the remaining text. It fails if
// undecodable data remains.
func cutEncodedFiles(text []byte) (rest []byte, files []File, err error) {
	if bytes.Contains(text, []byte("begin")) {
		for len(files) <= maxFiles {
			at := uuBegin.FindSubmatchIndex(text)
			if at == nil {
				break
			}
			name, code := decodeWords(string(text[at[4]:at[5]])), text[at[1]:]
			content, n, ended := uudecode(code)
			if at[2] >= 0 {
				if code, _, ended = bytes.Cut(code, []byte("\n====")); !ended {
					return nil, nil, errEncodedFile
				}
				content, n = unbase64(code), len(code)+len("\n====")
			}
			switch {
			case ended:
				rest = append(rest, text[:at[0]]...)
				files = append(files, File{Name: name, Content: content})
			case len(content) >= 45:
				return nil, nil, errEncodedFile
			default: // a sentence such as "begin 100 mg daily"
				rest, n = append(rest, text[:at[1]]...), 0
			}
			text = text[at[1]+n:]
		}
		text = append(rest, text...)
	}
	if otherEncoding.Match(text) || hasUURows(text) {
		return nil, nil, errEncodedFile
	}
	return text, files, nil
}

// hasUURows reports whether text has uuencoded lines. It ignores lines with many runs of
// spaces, which are probably an upper-case table.
func hasUURows(text []byte) bool {
	for _, rows := range uuRows.FindAll(text, 100) {
		if bytes.Count(rows, []byte(" ")) < 12 {
			return true
		}
	}
	return false
}

// uudecode decodes lines up to "end" or the first invalid line. It returns the number of
// bytes consumed and whether "end" was reached. Mail servers may strip trailing spaces.
func uudecode(encoded []byte) (out []byte, n int, ended bool) {
	for line := range bytes.Lines(encoded) {
		n += len(line)
		text := bytes.TrimRight(line, " \r\n")
		if string(text) == "end" {
			return out, n, true
		}
		if len(text) == 0 {
			continue
		}
		size := int(text[0]-' ') & 63
		chars := (size + 2) / 3 * 4
		if size > 45 || len(text) > chars+3 || bytes.ContainsFunc(text, func(r rune) bool { return r < ' ' || r > '`' }) {
			break
		}
		bits, have := 0, 0
		for i := 1; size > 0; i++ {
			if bits <<= 6; i < len(text) {
				bits |= int(text[i]-' ') & 63
			}
			if have += 6; have >= 8 {
				have -= 8
				out, size = append(out, byte(bits>>have)), size-1
				bits &= 1<<have - 1
			}
		}
	}
	return out, n, false
}

// decodeQP decodes quoted-printable (RFC 2045, 6.7). Invalid sequences are left unchanged.
func decodeQP(b []byte) []byte {
	out := make([]byte, 0, len(b))
	for line := range bytes.Lines(b) {
		text := bytes.TrimRight(line, " \t\r\n")
		soft := bytes.HasSuffix(text, []byte("="))
		if soft {
			text = text[:len(text)-1]
		}
		for i := 0; i < len(text); i++ {
			if text[i] == '=' && i+2 < len(text) {
				if high, low := hexDigit(text[i+1]), hexDigit(text[i+2]); high >= 0 && low >= 0 {
					out = append(out, byte(high<<4|low))
					i += 2
					continue
				}
			}
			out = append(out, text[i])
		}
		if !soft && bytes.HasSuffix(line, []byte("\n")) {
			out = append(out, '\n')
		}
	}
	return out
}

func hexDigit(c byte) int { return strings.IndexByte("0123456789abcdef", c|0x20) }
