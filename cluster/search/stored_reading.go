package search

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A reading is stored as the size of its Text (a uint32), its Text, and the result of
// fax.Reading.Encode. Snippets and the index need only the Text, which saves them decompressing and
// parsing the position of every word.

// Text holds the searchable words of a fax. A space ends each word, and a newline each page.
// lineEnd replaces the space between two lines since release 0.5, and fieldEnd a wide one since 0.10.
// Older releases take both for a space.
type Text string

const lineEnd, fieldEnd = '\r', '\t'

// fieldGap is the blank space that ends a field of a form or table: 4 mm, in the unit of fax.Box.
const fieldGap = 200

// EndsField reports whether p.Words[i] is the last word of its line, or is followed by a wide space.
func EndsField(p *fax.PageReading, i int) bool {
	if i+1 >= len(p.Words) || p.Words[i+1].Line != p.Words[i].Line {
		return true
	}
	word, next := p.Words[i].Box.Rotated(p.Turn()), p.Words[i+1].Box.Rotated(p.Turn())
	return next.X-word.X-word.W > fieldGap
}

// TextOf returns the words that WordsOf finds on the pages of r.
func TextOf(r *fax.Reading) Text {
	var text strings.Builder
	for i := range r.Pages {
		p := &r.Pages[i]
		for n, word := range WordsOf(p) {
			text.WriteString(strings.ReplaceAll(word, "\n", " "))
			switch {
			case n+1 >= len(p.Words) || !EndsField(p, n):
				text.WriteByte(' ')
			case p.Words[n+1].Line != p.Words[n].Line:
				text.WriteByte(lineEnd)
			default:
				text.WriteByte(fieldEnd)
			}
		}
		text.WriteByte('\n')
	}
	return Text(text.String())
}

// Words returns the words of all pages.
func (t Text) Words() []string { return strings.Fields(string(t)) }

// EncodeReading returns the stored form of r.
func EncodeReading(r *fax.Reading) []byte {
	text := TextOf(r)
	return append(append(binary.BigEndian.AppendUint32(nil, uint32(len(text))), text...), r.Encode()...)
}

// DecodeReading is the inverse of EncodeReading.
func DecodeReading(stored io.Reader) (*fax.Reading, error) {
	if err := copyText(io.Discard, stored); err != nil {
		return nil, err
	}
	return fax.DecodeReading(stored)
}

// DecodeText returns the Text of a stored reading. It reads to the end, where a document's hash is verified.
func DecodeText(stored io.Reader) (Text, error) {
	var text bytes.Buffer
	err := copyText(&text, stored)
	if err == nil {
		_, err = io.Copy(io.Discard, stored)
	}
	return Text(text.String()), err
}

func copyText(to io.Writer, stored io.Reader) error {
	var size uint32
	err := binary.Read(stored, binary.BigEndian, &size)
	if err == nil {
		_, err = io.CopyN(to, stored, int64(size))
	}
	if err != nil {
		return fmt.Errorf("cannot decode the text of the fax: %w", err)
	}
	return nil
}
