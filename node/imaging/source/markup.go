package source

import (
	"bytes"
	"crypto/rand"
	_ "embed"
	"fmt"
	"html"
	"io"
	"regexp"
	"strings"
	"sync"
	"unicode/utf8"

	"golang.org/x/text/encoding/htmlindex"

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
	// comment matches a comment.
	comment = regexp.MustCompile(`(?s)<!--.*?-->`)
	// undrawn matches tags, and the elements whose text is not drawn.
	undrawn = regexp.MustCompile(`(?is)<(?:script|style|title)\b.*?</(?:script|style|title)>|<[^>]*>`)
	// active matches an element whose content is in another file or comes from a script, and
	// captures its name.
	active = regexp.MustCompile(`(?is)<(iframe|frame|canvas|object|embed)[\s/>]|<(script)\b(?:[^<]|<[^/]|</[^s])*?(?:\.(?:innerHTML|innerText|textContent)\s*\+?=|document\.write|\.insertAdjacent|\.append(?:Child)?\(|\.(?:html|text)\([^)])`)
	// browserOnly matches an element or style that only a browser draws with its meaning, and
	// captures its name.
	browserOnly = regexp.MustCompile(`(?i)<(?:svg:)?(input|select|foreignObject)[\s/>][^<>]*|[{;\s](content)\s*:\s*(?:["'][^"'\s]|attr|counter)|:\s*(line-through)`)
	// noData matches the attribute of an input element that shows no data.
	noData = regexp.MustCompile(`(?i)\stype\s*=\s*["']?(?:hidden|submit|button|reset)`)
	// imageRef matches an image element and captures its URL.
	imageRef = regexp.MustCompile(`(?i)<(?:img|(?:svg:)?image)\b[^>]*?[\s:](?:src|href)\s*=\s*["']?\s*([^"'\s>]+)[^>]*`)
	// decoration matches an image element that its author named, marked or sized as decoration.
	decoration = regexp.MustCompile(`(?i)logo|icon|banner|spacer|\bhero\b|\srole\s*=\s*["']?(?:presentation|none)|[\s"';](?:width|height)\s*[=:]\s*["']?[1-4]?\d(?:px|["'\s]|$)`)
	// doctype matches a document type declaration, which selects a browser's layout rules.
	doctype = regexp.MustCompile(`(?i)<!doctype\b[^<>]*>`)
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
	if encoding == nil { // it was in an HTTP header that was not saved
		text := codepage.Read(raw).Text
		return markup{[]byte("\ufeff" + text), text}, nil
	}
	text, _ := encoding.NewDecoder().Bytes(raw) // invalid input becomes U+FFFD
	return markup{raw, strings.TrimPrefix(string(text), "\ufeff")}, nil
}

//go:embed print.js
var printScript string

// input returns the document as the program by gets it. For a browser, a security policy precedes
// the page. It allows only printScript and the resources that are part of the page.
func (m markup) input(by *program) *io.SectionReader {
	b := m.raw
	if by == chromium {
		const prologue = "\ufeff" + `%s<meta http-equiv="Content-Security-Policy" content="default-src data:; style-src data: 'unsafe-inline'; script-src 'nonce-%s'; ` +
			`frame-src 'none'; object-src 'none'"><script nonce="%[2]s">%s</script><style>@page { size: A4; margin: 10mm } ` +
			`div[class^=WordSection], div[class^=Section] { page: auto !important } ` + // or each of Word's sections takes two pages
			`*, ::before, ::after { animation-duration: 0s !important; animation-delay: 0s !important; transition: none !important; box-shadow: none !important }</style>%s`
		// A character reference reads the same in text, but is not resolved in an attribute's name.
		page := httpEquiv.ReplaceAllString(m.text, "$1&#45;$2")
		b = fmt.Appendf(nil, prologue, doctype.FindString(page[:min(len(page), Sniffed)]), rand.Text(), printScript, page)
	}
	return io.NewSectionReader(bytes.NewReader(b), 0, int64(len(b)))
}

// list returns the content that the program by does not draw as the author's browser did, and the
// number of external images other than decoration.
func (m markup) list(by *program) (items []inventory.Item, outside int) {
	var list inventory.List
	text := comment.ReplaceAllString(m.text, "")
	placed := sync.OnceValue(m.decorations)
	for _, found := range imageRef.FindAllStringSubmatch(text, -1) {
		switch url := strings.ToLower(found[1]); {
		case strings.HasPrefix(url, "data:"), strings.HasPrefix(url, "#"):
		case decoration.MatchString(found[0]), placed()[html.UnescapeString(found[1])]:
			list.Add(inventory.Decoration, found[1])
		default:
			outside++
		}
	}
	listStyleSheets(&list, text)
	missing := active.FindAllStringSubmatch(withoutHandlers(text), -1)
	if by != chromium {
		missing = append(missing, browserOnly.FindAllStringSubmatch(text, -1)...)
	}
	for _, found := range missing {
		if !noData.MatchString(found[0]) {
			list.Add(inventory.BrowserOnly, strings.Join(found[1:], ""))
		}
	}
	drawn := html.UnescapeString(undrawn.ReplaceAllString(text, ""))
	return append(list.Items, inventory.Letters(drawn, inventory.Converter{HasFont: hasFont})...), outside
}

// decorations returns the images whose every use is decoration by its place on the page. The keys
// are URLs up to the first space, as imageRef captures them.
func (m markup) decorations() map[string]bool {
	const minWords = 20 // fewer may be the caption of an image
	all := map[string]bool{}
	page, err := htmltext.Render(m.text, htmltext.Options{Columns: unbroken, Image: func(img htmltext.Image) string {
		url, _, _ := strings.Cut(img.Source, " ")
		before, seen := all[url]
		all[url] = img.Decoration && (before || !seen)
		return " "
	}})
	if err != nil || len(strings.Fields(page.Text)) < minWords {
		return nil
	}
	return all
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
