package source

import (
	"bytes"
	"crypto/rand"
	_ "embed"
	"encoding/json"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/htmlindex"
	"golang.org/x/text/encoding/unicode"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

// maxMarkup is the size limit in bytes of an HTML or SVG document, which is read into
// memory.
const maxMarkup = 64 << 20

var (
	// charsetDecl matches a character encoding declaration and captures the name.
	charsetDecl = regexp.MustCompile(`(?i)<(?:meta\b|\?xml\b)[^>]*\b(?:charset|encoding)\s*=\s*["']?([\w-]*)`)
	// doctype matches a document type declaration, which selects a browser's layout rules.
	doctype = regexp.MustCompile(`(?i)<!doctype\b[^<>]*>`)
	// tablePart matches the start of a fragment whose cells a browser would run together, because they are in no table.
	tablePart = regexp.MustCompile(`(?i)^\s*(?:<!--(?:-?[^-])*-->\s*)*<t(?:[rd]|head|body)[\s>]`)
	// httpEquiv matches the attribute with which a page redirects to another.
	httpEquiv = regexp.MustCompile(`(?i)(http)-(equiv)`)
)

// markup is an HTML or SVG document.
type markup struct {
	raw  []byte
	text string // decoded
}

func readMarkup(document *io.SectionReader) (markup, error) {
	if document.Size() > maxMarkup {
		return markup{}, fmt.Errorf("%w: the HTML or SVG file has %d bytes, the limit is %d; open it in a browser and print it as PDF", ErrTooLarge, document.Size(), maxMarkup)
	}
	raw, err := io.ReadAll(document)
	if err != nil {
		return markup{}, err
	}
	encoding := codepage.UTF16(raw)
	if encoding == nil && utf8.Valid(raw) {
		return markup{raw, strings.TrimPrefix(string(raw), "\ufeff")}, nil
	}
	if declared := charsetDecl.FindSubmatch(raw[:min(len(raw), Sniffed)]); encoding == nil && declared != nil {
		encoding, _ = htmlindex.Get(string(declared[1])) // nil if it is unknown
	}
	if encoding == nil || encoding == unicode.UTF8 { // the true one was in an HTTP header that was not saved
		text := strings.TrimPrefix(codepage.ReadMixed(raw), "\ufeff")
		return markup{[]byte("\ufeff" + text), text}, nil
	}
	text, _ := encoding.NewDecoder().Bytes(raw) // invalid input becomes U+FFFD
	return markup{raw, strings.TrimPrefix(string(text), "\ufeff")}, nil
}

// The scripts and styles that prepare a page for a fax.
var (
	//go:embed symbols.js
	symbolsScript string
	//go:embed print.js
	printScript string
	//go:embed print.css
	printStyles string
)

// input returns the document as the program by gets it. For a browser, a security policy precedes
// the page. It allows only those scripts and the resources that are part of the page.
func (m markup) input(by *program) *io.SectionReader {
	b := m.raw
	if tablePart.MatchString(m.text) {
		m.text = inTables(m.text)
		b = []byte("\ufeff" + m.text)
	}
	if by == chromium {
		const prologue = "\ufeff" + `%s<meta http-equiv="Content-Security-Policy" content="default-src data:; style-src data: 'unsafe-inline'; script-src 'nonce-%s'; ` +
			`frame-src 'none'; object-src 'none'"><script nonce="%[2]s" data-symbols='%s'>%s</script><style>%s</style>%s`
		// A character reference reads the same in text, but is not resolved in an attribute's name.
		page := httpEquiv.ReplaceAllString(strings.Map(repairControl, m.text), "$1&#45;$2")
		symbols, _ := json.Marshal(htmltext.SymbolFonts) // cannot fail
		b = fmt.Appendf(nil, prologue, doctype.FindString(page[:min(len(page), Sniffed)]), rand.Text(), symbols, symbolsScript+printScript, printStyles, page)
	}
	b = svgWithPlaceholders(b)
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

// tableTag matches a tag of a table or row, and captures its name with any slash.
var tableTag = regexp.MustCompile(`(?i)<(/?t(?:able|r|head|body|foot))\b[^<>]*>`)

// inTables puts each run of the outer rows of a fragment in a table. A browser would move the text between runs above a single one.
func inTables(fragment string) string {
	const start = "<table cellpadding=4>"
	var b strings.Builder
	b.WriteString(start)
	tags, depth, copied := tableTag.FindAllStringSubmatchIndex(fragment, -1), 0, 0
	for i, at := range tags {
		switch name := strings.ToLower(fragment[at[2]:at[3]]); {
		case name == "table":
			depth++
		case name == "/table":
			depth--
		case name[0] == '/' && depth == 0:
			end := len(fragment)
			if i+1 < len(tags) {
				end = tags[i+1][0]
			}
			if between := fragment[at[1]:end]; !tablePart.MatchString(between + "<tr>") {
				b.WriteString(fragment[copied:at[1]] + "</table>" + between + start)
				copied = end
			}
		}
	}
	return b.String() + fragment[copied:]
}

// repairControl restores a dash or quotation mark of Windows-1252 that was converted as if it were Latin-1.
func repairControl(r rune) rune {
	if r >= 0x80 && r < 0xA0 {
		return charmap.Windows1252.DecodeByte(byte(r))
	}
	return r
}

// unbroken is a line width, in columns, at which no word is broken.
const unbroken = 10_000

// uncovered lists the words of a converted web page that a browser hides.
func (m markup) uncovered(words []inventory.Word) []inventory.Item {
	page, err := htmltext.Render(m.text, htmltext.Options{Columns: unbroken, Image: func(htmltext.Image) string { return "image" }})
	switch {
	case err != nil:
		return []inventory.Item{{Kind: inventory.Unchecked}}
	case page.Hidden:
		return inventory.Uncovered(words, page.Text)
	}
	return nil
}
