package mail

import (
	"bytes"
	"cmp"
	"io"
	"maps"
	"mime"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
)

// part is a message or a part of one (RFC 2045).
type part struct {
	head        map[string]string // first value of each field, by lower-case name
	kind        string            // media type such as "text/plain"; "" if not declared
	disposition string
	params      map[string]string // of Content-Type and Content-Disposition
	body        []byte
}

// structural matches the lines that determine how a body is read: MIME fields, and their
// parameters on a line that was folded without indentation.
var structural = regexp.MustCompile(`(?i)^(?:(?:content-(?:type|transfer-encoding|disposition)|mime-version)\s*:|(?:boundary|charset|name|filename)=)`)

// splitHeader splits a MIME part into header and body. The header ends at the first empty
// line. A malformed line also ends it, unless more MIME fields follow.
func splitHeader(raw []byte) (header, body []byte) {
	at, end := 0, -1
	for line := range bytes.Lines(raw) {
		text := bytes.TrimRight(line, "\r\n")
		switch {
		case len(text) == 0 && end < 0:
			return raw[:at], raw[at+len(line):]
		case len(text) == 0, end == 0, end > 0 && (at-end > sample || bytes.HasPrefix(text, []byte("--"))):
			return raw[:end], raw[end:]
		case at > 0 && structural.Match(text):
			end = -1
		case end < 0 && !headLine.Match(text):
			end = at
		}
		at += len(line)
	}
	if end < 0 {
		end = len(raw)
	}
	return raw[:end], raw[end:]
}

func parsePart(raw []byte) part {
	header, body := splitHeader(raw)
	p := part{head: map[string]string{}, body: body}
	for name, values := range parseHeader(header) {
		p.head[name] = cmp.Or(values...)
	}
	var more map[string]string
	p.kind, p.params = parseField(p.head["content-type"])
	p.disposition, more = parseField(p.head["content-disposition"])
	maps.Copy(more, p.params)
	if p.params = more; !strings.Contains(p.kind, "/") {
		p.kind = ""
	}
	return p
}

// structuralParam reports whether a header line is a MIME parameter (name=value) rather than a
// field (name: value), even if its value contains a colon.
func structuralParam(line []byte) bool { return bytes.HasSuffix(structural.Find(line), []byte("=")) }

// firstDelimiter finds the boundary of a multipart body whose header does not name it.
var firstDelimiter = regexp.MustCompile(`(?im)^--(\S[^\r\n]*?)[ \t]*\r?\ncontent-[a-z-]+:`)

// parts splits a multipart body (RFC 2046, 5.1.1). It returns nil if the body has no
// delimiter, and reports whether the closing delimiter was found.
func (p part) parts() (all [][]byte, closed bool) {
	body := p.body
	if all, closed = splitParts(body, p.params["boundary"]); all != nil {
		return all, closed
	}
	body = p.content(false) // encoding a multipart body is forbidden, but it happens
	if all, closed = splitParts(body, p.params["boundary"]); all != nil {
		return all, closed
	}
	// Text before a guessed boundary may be more than a preamble, so it becomes a part.
	if at := firstDelimiter.FindSubmatchIndex(body); at != nil {
		all, closed = splitParts(body, string(body[at[2]:at[3]]))
		all = append([][]byte{append([]byte("\n"), body[:at[0]]...)}, all...)
	}
	return all, closed
}

func splitParts(body []byte, boundary string) (all [][]byte, closed bool) {
	if boundary = strings.TrimSpace(boundary); boundary == "" {
		return nil, false
	}
	mark := []byte("--" + boundary)
	at, start := 0, -1
	for line := range bytes.Lines(body) {
		if rest, is := bytes.CutPrefix(bytes.TrimRight(line, " \t\r\n"), mark); is && (len(rest) == 0 || string(rest) == "--") {
			// Only the last closing delimiter ends the body: some programs reuse a boundary for
			// nested parts, or choose one that occurs in the text.
			if start >= 0 && !closed {
				all = append(all, trimLineEnd(body[start:at]))
			} else if closed && len(bytes.TrimSpace(body[start:at])) > 0 {
				all = append(all, append([]byte("\n"), trimLineEnd(body[start:at])...))
			}
			start, closed = at+len(line), len(rest) > 0
			if len(all) > maxParts {
				return all, closed
			}
		}
		at += len(line)
	}
	if start >= 0 && !closed {
		all = append(all, body[start:])
	}
	return all, closed
}

// losesFragment reports whether a part after the first may be text that followed a line resembling
// the delimiter, and would not be shown in full. Such a part has no MIME fields, so its first lines
// pass for a header, or all of it for one of several alternatives.
func losesFragment(raw []byte, alternative bool) bool {
	header, body := splitHeader(raw)
	for name := range parseHeader(header) {
		if strings.HasPrefix(name, "content-") {
			return false
		}
	}
	return len(bytes.TrimSpace(header)) > 0 || alternative && len(bytes.TrimSpace(body)) > 0
}

// trimLineEnd removes the final line break, which belongs to the following delimiter.
func trimLineEnd(b []byte) []byte {
	return bytes.TrimSuffix(bytes.TrimSuffix(b, []byte("\n")), []byte("\r"))
}

// content returns the part's body with its transfer encoding (except uuencode) decoded. A
// missing or clearly wrong encoding is detected from the data. inPlace allows overwriting the body.
func (p part) content(inPlace bool) []byte {
	head := p.body[:min(len(p.body), sample)]
	switch encoding, _ := parseField(p.head["content-transfer-encoding"]); {
	case encoding == "quoted-printable":
		return decodeQP(p.body)
	case encoding == "base64" && !isDocument(head), base64Start.Match(head):
		if inPlace {
			return appendUnbase64(p.body[:0:len(p.body)], p.body)
		}
		return unbase64(p.body)
	}
	return p.body
}

// metaCharset finds the encoding that an HTML document declares.
var metaCharset = regexp.MustCompile(`(?i)<meta[^>]*charset\s*=\s*["']?([\w-]+)`)

// decodeText converts text to UTF-8 with LF line ends.
func decodeText(b []byte, charset string) string {
	if wide := codepage.UTF16(b); wide != nil {
		if text, err := wide.NewDecoder().Bytes(b); err == nil {
			b, charset = text, ""
		}
	}
	return strings.TrimRight(strings.ReplaceAll(decodeCharset(b, charset), "\r\n", "\n"), "\x00")
}

// decodeHTML converts HTML, which may declare its own encoding, to UTF-8.
func decodeHTML(b []byte, charset string) string {
	if m := metaCharset.FindSubmatch(b[:min(len(b), sample)]); m != nil && !utf8.Valid(b) {
		charset = cmp.Or(charset, string(m[1]))
	}
	return strings.TrimPrefix(decodeText(b, charset), "\ufeff")
}

// decodeCharset converts b from charset to UTF-8. It guesses the encoding if charset is
// missing or wrong.
func decodeCharset(b []byte, charset string) string {
	if strings.HasSuffix(strings.ToLower(charset), "utf-7") && utf8.Valid(b) {
		return decodeUTF7(string(b))
	}
	if code, err := htmlindex.Get(charset); err == nil && !isUTF8(charset) && !isMislabelled(b, code) {
		if text, err := code.NewDecoder().Bytes(b); err == nil && !bytes.ContainsRune(text, utf8.RuneError) {
			return string(text)
		}
	}
	return codepage.ReadMixed(b)
}

// isMislabelled reports whether b is UTF-8, although it is declared as the single-byte encoding code.
// Real single-byte text is valid UTF-8 only by accident, as "ß…" and "É" with a no-break space are,
// and then reads as N'Ko or phonetic letters.
func isMislabelled(b []byte, code encoding.Encoding) bool {
	_, singleByte := code.(*charmap.Charmap)
	return singleByte && utf8.Valid(b) && !bytes.ContainsFunc(b, func(r rune) bool { return r >= 0x240 && r < 0x2b0 || r >= 0x700 && r < 0x800 })
}

func isUTF8(charset string) bool {
	return strings.EqualFold(charset, "utf-8") || strings.EqualFold(charset, "us-ascii")
}

// headerText returns a header field with its encoded words decoded (RFC 2047).
func (p part) headerText(name string) string { return decodeWords(p.head[name]) }

// WordDecoder returns a decoder for encoded words (RFC 2047) in any character encoding.
func WordDecoder() *mime.WordDecoder {
	return &mime.WordDecoder{CharsetReader: func(charset string, in io.Reader) (io.Reader, error) {
		b, err := io.ReadAll(in)
		return strings.NewReader(decodeCharset(b, charset)), err
	}}
}

// builtinCharset matches the encodings that package mime decodes without its CharsetReader.
var builtinCharset = regexp.MustCompile(`(?i)=\?(?:iso-8859-1|us-ascii)\?`)

// relabel renames the encodings of encoded words so that decodeCharset decodes them.
func relabel(field string) string { return builtinCharset.ReplaceAllString(field, "=?windows-1252?") }

func decodeWords(s string) string {
	if out, err := WordDecoder().DecodeHeader(relabel(s)); err == nil {
		s = out
	}
	return strings.Join(strings.Fields(decodeCharset([]byte(s), "")), " ")
}

func (p part) fileName(fallback string) string {
	for _, name := range []string{p.params["filename"], p.params["name"]} {
		if name = decodeWords(name); name != "" {
			return name
		}
	}
	return fallback
}
