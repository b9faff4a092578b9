package inventory

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"io"
	"io/fs"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
)

// Limits on the XML of an office document. A document that exceeds them is reported as Unchecked.
const (
	maxXML      = 256 << 20 // bytes in all parts
	maxXMLDepth = 1000
)

// Converter describes what the installed office converter can draw.
type Converter struct {
	Equations    bool
	Placeholders bool // for linked images
	HasFont      func(rune) bool
	Text         *Text   // receives the text that the author saw
	Sheets       []Sheet // the content of those that are not drawn is ignored
}

func (c Converter) omits(sheet string) bool {
	return slices.ContainsFunc(c.Sheets, func(s Sheet) bool { return s.Name == strings.Trim(sheet, " ") && sheet != "" && !s.Drawn })
}

// office lists the content of an office document.
type office struct {
	List
	Converter
	files    fs.FS
	budget   int64           // bytes of XML left
	seen     map[rune]bool   // characters that have been looked up
	previous rune            // the last character of the text so far
	fonts    map[string]bool // likewise, or embedded

	// unused has the IDs of the current part's references to hidden sheets, and to charts and linked images of which
	// it has a copy.
	unused map[string]bool
	// heights has the greatest height in CSS pixels of each linked picture of the current part, by its ID.
	heights    map[string]float64
	hasContent bool // text or an image of its own
}

func newOffice(files fs.FS, c Converter) *office {
	return &office{Converter: c, files: files, budget: maxXML, seen: map[rune]bool{}, fonts: map[string]bool{}}
}

// OpenPackage opens a document that is a ZIP archive. zip.NewReader would also accept the archive
// within a .doc or .xls file, which holds only a theme, a shape or an embedded object.
func OpenPackage(src io.ReaderAt, size int64) (*zip.Reader, error) {
	var magic [2]byte
	if _, err := src.ReadAt(magic[:], 0); err != nil || string(magic[:]) != "PK" {
		return nil, zip.ErrFormat
	}
	return zip.NewReader(src, size)
}

// Package lists the content of an Office Open XML or OpenDocument file. ok is false for other
// formats, which can be converted for FlatODF.
func Package(src io.ReaderAt, size int64, c Converter) (items []Item, ok bool) {
	files, err := OpenPackage(src, size)
	if err != nil {
		return nil, false
	}
	o := newOffice(files, c)
	switch {
	case o.has("_rels/.rels"):
		o.ooxml()
	case o.has("content.xml"):
		o.odf()
	default:
		return nil, false
	}
	for i, item := range o.Items {
		if item.Kind == LinkedImage && !o.hasContent {
			o.Items[i].Kind = Linked
		}
	}
	return o.Items, true
}

// MaxBanner is the height, in CSS pixels, above which an image may be a document.
const MaxBanner = 400

// linkedImage reports a linked image of the given height in CSS pixels, which is 0 if it is unknown.
func (o *office) linkedImage(name string, height float64) {
	if o.Placeholders && height > 0 && height <= MaxBanner {
		o.Add(LinkedImage, name)
	} else {
		o.Add(Linked, name)
	}
}

// pixelsPer has the CSS pixels in each unit of length. A bare number is in EMU.
var pixelsPer = map[string]float64{"": 1.0 / 9525, "in": 96, "cm": 96 / 2.54, "mm": 96 / 25.4, "pt": 96.0 / 72}

func pixels(length string) float64 {
	number := strings.TrimRightFunc(length, unicode.IsLetter)
	v, _ := strconv.ParseFloat(number, 64) // 0 if absent
	return v * pixelsPer[length[len(number):]]
}

// FlatODF lists the content of an OpenDocument that is a single XML file.
func FlatODF(r io.Reader, c Converter) []Item {
	o := newOffice(nil, c)
	if o.walk(r, o.odfVisitor()) != nil {
		o.Add(Unchecked, "")
	}
	return o.Items
}

// Letters lists the characters of text that no font has. It ignores private-use characters, which web pages have for icons.
func Letters(text string, c Converter) []Item {
	o := newOffice(nil, c)
	for part := range strings.FieldsFuncSeq(text, func(r rune) bool { return unicode.Is(unicode.Co, r) }) {
		o.letters(part)
	}
	return o.Items
}

func (o *office) has(name string) bool {
	_, err := fs.Stat(o.files, name)
	return err == nil
}

// The blocks of emoji. Ticks, crosses and arrows are not among them.
const firstEmoji, lastEmoji = 0x1F300, 0x1FAFF

// letters reports the characters of text that no font has.
func (o *office) letters(text string) {
	o.hasContent = o.hasContent || strings.TrimSpace(text) != ""
	for _, r := range text {
		previous := o.previous
		o.previous = r
		// Rare Chinese and Japanese names have private-use characters. Those from U+F000 to U+F0FF are symbols.
		userDefined := r >= 0xE000 && r <= 0xF8FF && r&^0xFF != 0xF000 && unicode.Is(unicode.Han, previous)
		if r > unicode.MaxLatin1 && !o.seen[r] && (userDefined || unicode.In(r, unicode.L, unicode.N, unicode.P, unicode.S)) {
			o.seen[r] = true
			switch {
			case o.HasFont(r):
			case firstEmoji <= r && r <= lastEmoji, strings.ContainsRune("⌚⌛⏰⏱⏲⏳⛪⛳⛺⚽✨⭐", r):
				o.Add(Emoji, string(r))
			case userDefined:
				o.Add(NoFont, string(previous)+"□")
			default:
				o.Add(NoFont, string(r))
			}
		}
	}
}

// codedFont matches the names of common fonts from before Unicode, for South Asian scripts and Vietnamese, and of bar code fonts.
var codedFont = regexp.MustCompile(`[a-z]E?MJ\d*$|` +
	`^(?:Kruti ?Dev|DevLys|Preeti|Kantipur|Bamini|Shivaji|AnmolLipi|ML-TT|DV-TT|\.Vn|VNI-)|` +
	`(?i:barcode|3 ?of ?9|code ?(?:39|128)|^IDAutomationS?H?C|^EAN-?13)`)

// font reports the font of a text if it is a codedFont, unless the document embeds it.
func (o *office) font(name, text string) {
	isCode := func(r rune) bool { return r < unicode.MaxASCII && unicode.In(r, unicode.Letter, unicode.Digit) }
	if strings.HasPrefix(name, ".Vn") || strings.HasPrefix(name, "VNI-") { // these keep ASCII
		isCode = func(r rune) bool { return 0xA0 < r && r <= unicode.MaxLatin1 }
	}
	if name == "" || o.fonts[name] || !strings.ContainsFunc(text, isCode) {
		return
	}
	o.fonts[name] = true
	if codedFont.MatchString(name) {
		o.Add(CodedFont, name)
	}
}

// storedError records text if it is a spreadsheet error.
func (o *office) storedError(text string) {
	if cellError.MatchString(text) {
		if o.Text.Errors == nil {
			o.Text.Errors = map[string]bool{}
		}
		o.Text.Errors[text] = true
	}
}

func (o *office) equation() {
	if !o.Equations {
		o.Add(Equation, "")
	}
}

// element is an XML element. Its names have no namespace.
type element struct {
	xml.StartElement
	parent *element
	text   strings.Builder // the beginning of the text in it
}

func (e *element) attr(name string) string {
	if e == nil { // the parent of the root
		return ""
	}
	for _, a := range e.Attr {
		if a.Name.Local == name {
			return a.Value
		}
	}
	return ""
}

// is reports whether e has the first name, its parent the second, and so on.
func (e *element) is(names ...string) bool {
	for _, name := range names {
		if e == nil || e.Name.Local != name {
			return false
		}
		e = e.parent
	}
	return true
}

// within returns the nearest element with the given name among e and its ancestors, or nil.
func (e *element) within(name string) *element {
	for e != nil && e.Name.Local != name {
		e = e.parent
	}
	return e
}

// collect adds to the text of e, as far as an Item can show it.
func (e *element) collect(text string) {
	if e != nil && e.text.Len() < 8*maxName {
		e.text.WriteString(text)
	}
}

// visitor receives each element at its end, and each text with the element around it.
type visitor struct {
	end  func(*element)
	text func(*element, string) // may be nil
}

var errTooDeep = errors.New("inventory: XML is nested too deeply")

func (o *office) walk(r io.Reader, v visitor) error {
	limited := &io.LimitedReader{R: r, N: o.budget}
	defer func() { o.budget = limited.N }()
	decoder := xml.NewDecoder(limited)
	var open *element
	for depth := 0; ; {
		token, err := decoder.Token()
		if err == io.EOF && limited.N > 0 {
			return nil
		} else if err != nil {
			return err
		}
		switch t := token.(type) {
		case xml.StartElement:
			if depth++; depth > maxXMLDepth {
				return errTooDeep
			}
			open = &element{StartElement: t, parent: open}
		case xml.EndElement:
			v.end(open)
			depth, open = depth-1, open.parent
		case xml.CharData:
			if open != nil && v.text != nil {
				v.text(open, string(t))
			}
		}
	}
}

// part walks one file of a package, or reports that it cannot be read.
func (o *office) part(name string, v visitor) {
	f, err := o.files.Open(name)
	if err == nil {
		err = errors.Join(o.walk(f, v), f.Close())
	}
	if err != nil {
		o.Add(Unchecked, name)
	}
}
