package mail

import (
	"bytes"
	"encoding/base64"
	"fmt"
	"mime"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Parameters in which Encode stores the position and the displayed size of an inline image.
const (
	labelParam  = "x-label"
	widthParam  = "x-width"
	heightParam = "x-height"
	limitParam  = "x-max-width"
	bannerParam = "x-banner"
	advertParam = "x-advert"
)

// pageParam marks the encoding of a Message that has a Page.
const pageParam = "x-faxmesh-page"

// encodeBoundary separates the parts that Encode writes. It cannot occur in base64.
const encodeBoundary = "=_faxmesh_text"

// minBinary is the size above which Encode stores a file unencoded, so that Read needs no copy of it.
const minBinary = 1 << 20

// Encode returns the visible content of m as a MIME message, from which Read gets the same text and
// files. Head becomes part of the text. Warnings are not stored.
func (m *Message) Encode() []byte {
	if m.Page != "" {
		return []byte("MIME-Version: 1.0\nContent-Type: text/html; charset=utf-8; " + pageParam + "=true\n\n" + m.Page)
	}
	b := bytes.NewBufferString("MIME-Version: 1.0\nContent-Type: multipart/mixed; boundary=\"" + encodeBoundary + "\"\n\n")
	size := len(m.Text)
	for _, f := range m.Files {
		size += len(f.Content) + 512
	}
	b.Grow(size/57*77 + 4096) // growing by steps would hold large images twice
	part := func(header string, content []byte) {
		if len(content) > minBinary && isDocument(content) && !bytes.Contains(content, []byte(encodeBoundary)) {
			fmt.Fprintf(b, "--%s\nContent-Transfer-Encoding: binary\n%s\n\n", encodeBoundary, header)
			b.Write(content)
			b.WriteString("\r\n") // with LF alone, Read would drop a final CR of the content
			return
		}
		fmt.Fprintf(b, "--%s\nContent-Transfer-Encoding: base64\n%s\n\n", encodeBoundary, header)
		for line := range slices.Chunk(content, 57) {
			b.Write(append(base64.StdEncoding.AppendEncode(b.AvailableBuffer(), line), '\n'))
		}
	}
	var text []byte
	for _, l := range m.Head {
		text = fmt.Appendf(text, "%s: %s\n", l.Name, l.Value)
	}
	part("Content-Type: text/plain; charset=utf-8", fmt.Appendf(text, "\n%s", m.Text))
	for i, f := range m.Files {
		kind, params, more := "application/octet-stream", map[string]string{"name": f.Name}, "Content-Disposition: attachment"
		switch {
		case f.Mail != nil:
			kind, f.Content = "message/rfc822", f.Mail.Encode()
		case f.Message:
			kind = "message/rfc822"
		case f.Data:
			kind = "text/calendar"
		case f.Inline:
			params[bannerParam], params[advertParam] = strconv.FormatBool(f.Banner), strconv.FormatBool(f.Advert)
			kind, more = "image/x-inline", fmt.Sprintf("Content-ID: <%d>", i)
			params[labelParam] = strings.TrimFunc(f.Label, func(r rune) bool { return !unicode.IsDigit(r) })
			params[widthParam], params[heightParam], params[limitParam] = strconv.Itoa(f.Width), strconv.Itoa(f.Height), strconv.Itoa(f.MaxWidth)
		}
		part("Content-Type: "+mime.FormatMediaType(kind, params)+"\n"+more, f.Content)
	}
	b.WriteString("--" + encodeBoundary + "--\n")
	return b.Bytes()
}

// readPlacement restores the fields of an inline image that Encode has stored in params.
func (f *File) readPlacement(params map[string]string) {
	if n, err := strconv.Atoi(params[labelParam]); err == nil {
		f.Label = imageLabel(n)
	}
	f.Width, _ = strconv.Atoi(params[widthParam]) // 0 if absent
	f.Height, _ = strconv.Atoi(params[heightParam])
	f.MaxWidth, _ = strconv.Atoi(params[limitParam])
	f.Banner, f.Advert = params[bannerParam] == "true", params[advertParam] == "true"
}
