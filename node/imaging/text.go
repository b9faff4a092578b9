package imaging

import (
	"fmt"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// Plain text layout: A4 width, 15 mm margins, 80 columns of 11-point type, six lines per
// inch (63 on A4).
const (
	columns      = mail.Columns
	tabWidth     = 8
	marginPixels = 120
	columnPixels = float64(Width-2*marginPixels) / columns
	textMargin   = 15.0 // mm, above the first line and below the last
	lineHeight   = 4.2333
)

// listColumns is the width of line printer listings.
const listColumns = 132

// form is the geometry of a text page.
type form struct {
	columns         int
	column          float64       // column width in pixels
	margin          float64       // left margin in pixels
	leading, height float64       // line and page height in mm
	wide, high      int           // page size in pixels
	dpi             t4.Resolution // resolution in reading orientation
	landscape       bool          // rotated to landscape
}

func portrait(length float64, res t4.Resolution) form {
	return form{columns, columnPixels, marginPixels, lineHeight, length, Width, rowsOf(length, res), res, false}
}

// landscape returns the geometry of a landscape page, length mm long, for wide tabular text.
// The type is slightly smaller than in portrait.
func landscape(length float64, res t4.Resolution) form {
	f := form{columns: listColumns, margin: textMargin * perMM(res), height: widths[t4.A4], wide: rowsOf(length, res), high: Width, landscape: true}
	f.column = (float64(f.wide) - 2*f.margin) / listColumns
	f.leading = lineHeight * f.column / perMM(res) / (columnPixels * widths[t4.A4] / Width)
	f.dpi = t4.Resolution{X: res.Y, Y: res.X}
	return f
}

// isList reports whether text is a columnar listing that is too wide for portrait but fits
// in landscape.
func isList(text string) bool {
	wide, all := 0, 0
	for line := range strings.SplitSeq(text, "\n") {
		l := expand(line)
		n := len(l)
		if n > listColumns {
			return false
		}
		if n > columns && hasColumns(string(l)) {
			wide++
		}
		if n > 0 {
			all++
		}
	}
	return wide >= 3 && wide*4 >= all
}

// hasColumns reports whether a line looks like a table row: it has runs of spaces or is
// mostly digits. Long lines of prose, as in e-mails, do not.
func hasColumns(line string) bool {
	letters, digits := 0, 0
	for _, r := range line {
		if unicode.IsLetter(r) {
			letters++
		} else if unicode.IsDigit(r) {
			digits++
		}
	}
	return digits >= letters || strings.Contains(strings.TrimSpace(line), "   ")
}

// fromText converts plain text, handling tabs, form feeds and long lines.
func (d *document) fromText(pages *pageWriter, o *Options) error {
	raw, err := source.ReadText(d.reader(), d.size, o.Charset)
	if err != nil {
		return err
	}
	if raw.Doubtful != "" {
		d.note(harmless, fmt.Sprintf("the character encoding was guessed as %s; if characters look wrong, specify it with --charset", raw.Doubtful))
	}
	if raw.PrinterCodes {
		d.note(harmless, "the text has printer codes, which were removed: the typefaces and page layout that they select are not on the fax")
	}
	if table, wide, ok := asTable(raw.Text, o.mayTurn()); ok {
		return d.typeset(table, wide, nil, pages, o)
	}
	return d.setText(raw.Text, nil, pages, o)
}

// mayTurn reports whether wide text may be set in landscape.
func (o *Options) mayTurn() bool { return o.Turn == "" || o.Turn == Right }

// setText typesets text and its inline images (figures) and writes them to pages.
func (d *document) setText(text string, figures []*figure, pages *pageWriter, o *Options) error {
	return d.typeset(text, false, figures, pages, o)
}

// typeset is like setText. wide selects landscape pages even if the text is no listing.
func (d *document) typeset(text string, wide bool, figures []*figure, pages *pageWriter, o *Options) error {
	text = normalize(strings.ReplaceAll(norm.NFC.String(text), "\r\n", "\n"))
	text = strings.TrimRightFunc(text, unicode.IsSpace)
	if text == "" && len(figures) == 0 {
		return fmt.Errorf("%w: it is blank", ErrUnsupported)
	}
	res := o.resolution()
	length := papers[A4].length
	if p, ok := papers[o.Paper]; ok && p.width == t4.A4 {
		length = p.length
	}
	form := portrait(length, res)
	if wide || isList(text) && o.mayTurn() {
		form = landscape(length, res)
	}
	face, err := newTypeface(form.column, form.dpi, o.Fonts)
	if err != nil {
		return err
	}
	t := typesetter{face: face, pages: pages, res: res, form: form, figures: figures, options: o, lines: int((form.height - 2*textMargin) / form.leading)}
	if len(o.Pages) > 0 {
		t.buffered = &[]sheet{}
	}
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		if strings.ContainsFunc(line, lettering.IsComplex) {
			t.rightToLeft, t.tabular = isRightToLeft(line), i > 0 && sharesGap(line, lines[i-1]) || i+1 < len(lines) && sharesGap(line, lines[i+1])
		}
		if err := t.line(line); err != nil {
			return fmt.Errorf("line %d: %w", i+1, err)
		}
		if t.boxes.first != 0 && t.boxes.line == 0 {
			t.boxes.line = i + 1
		}
	}
	if err := t.endFigures(); err != nil {
		return err
	}
	if b := t.boxes; b.first != 0 {
		note := fmt.Sprintf("no font has %d of the text's characters; the first missing character is %q (%U) on line %d", b.count, b.first, b.first, b.line)
		if b.count*2 > b.of {
			return fmt.Errorf("%w: %s; send it as PDF, or have an administrator install or configure a font that has them ([COVER] FONTS)", ErrUnsupported, note)
		}
		d.note(lostContent, note+"; these characters are drawn as boxes")
	}
	if err := t.flush(); err != nil || t.buffered == nil {
		return err
	}
	chosen, err := o.Pages.Indexes(len(*t.buffered))
	if err != nil {
		return err
	}
	for _, i := range chosen {
		if err := pages.writeSheets((*t.buffered)[i : i+1]); err != nil {
			return err
		}
	}
	return nil
}

// normalizeRune is a strings.Map function that unifies spaces and line breaks and drops
// formatting characters.
func normalizeRune(r rune) rune {
	switch r {
	case '\t', '\f', '\n':
		return r
	case '\r', '\v', '\u2028', '\u2029': // line and paragraph separators
		return '\n'
	case 0x1A:
		return -1
	}
	if unicode.In(r, unicode.Cf, unicode.Variation_Selector) { // zero width
		return -1
	}
	if unicode.IsSpace(r) {
		return ' '
	}
	return r
}

// typesetter fills pages line by line.
type typesetter struct {
	face  *typeface
	pages *pageWriter
	res   t4.Resolution

	form
	lines    int        // per page
	page     *t4.Bitmap // nil before the first line of a page
	next     int        // next line on the page
	buffered *[]sheet   // if not nil, collects the pages for selection instead of writing them
	boxes    boxes

	rightToLeft, tabular bool // of the current line, for setShaped

	figures []*figure // not drawn yet
	options *Options
	changes threshold.Changes // to the figures of the current page
}

// boxes counts the characters that no font has, which are drawn as boxes.
type boxes struct {
	count, of int // missing and total characters
	first     rune
	line      int // text line of first, from 1
}

// line typesets one line of the text. A form feed starts a new page.
func (t *typesetter) line(s string) error {
	figures, alone := t.takeFigures(s)
	if alone {
		return t.drawFigures(figures)
	}
	for i, part := range strings.Split(s, "\f") {
		if i > 0 {
			t.start()
			if err := t.flush(); err != nil {
				return err
			}
			if part == "" {
				continue // a newline after a form feed adds no line
			}
		}
		for _, l := range wrap(expand(part), t.columns) {
			if err := t.set(l); err != nil {
				return err
			}
		}
	}
	return t.drawFigures(figures)
}

// set draws l, a line already wrapped to the page width.
func (t *typesetter) set(l []rune) error {
	if t.next == t.lines {
		if err := t.flush(); err != nil {
			return err
		}
	}
	t.start()
	baseline := (textMargin + t.leading*(float64(t.next)+0.75)) / t.height * float64(t.page.Height)
	for i, r := range t.setShaped(l, int(baseline+0.5)) {
		if r == ' ' || r == wideFiller {
			continue
		}
		x := t.margin + t.column*float64(i)
		if over := r >> overShift; over != 0 {
			if _, err := t.face.draw(t.page, int(x+0.5), int(baseline+0.5), over); err != nil {
				return err
			}
			r &= 1<<overShift - 1
		}
		known, err := t.face.draw(t.page, int(x+0.5), int(baseline+0.5), r)
		if err != nil {
			return err
		}
		if t.boxes.of++; !known {
			if t.boxes.count++; t.boxes.first == 0 {
				t.boxes.first = r
			}
		}
	}
	t.next++
	return nil
}

func (t *typesetter) start() {
	if t.page == nil {
		t.page, t.next = t4.NewBitmap(t.wide, t.high), 0
	}
}

func (t *typesetter) flush() error {
	if t.page == nil {
		return nil
	}
	if t.landscape {
		t.page = rotated(t.page, 1)
	}
	s := encodeSheet(t.page, t.res)
	s.changes, t.changes = t.changes, threshold.Changes{}
	t.page, t.next = nil, 0
	if t.buffered == nil {
		return t.pages.writeSheets([]sheet{s})
	}
	if len(*t.buffered) == MaxPages {
		return fmt.Errorf("%w: the text has more than %d pages", ErrTooLarge, MaxPages)
	}
	*t.buffered = append(*t.buffered, s)
	return nil
}

// wideFiller occupies the second column of a double-width character.
const wideFiller = 0

// overShift is the position, in a column's rune, of an ASCII character that is printed over it.
const overShift = 21

// expand converts a line to one rune per column. Tabs become spaces. A character after a
// backspace overprints the previous one, which is how printers underline and strike out.
func expand(s string) []rune {
	var out []rune
	at := 0
	for _, r := range s {
		switch {
		case r == '\b':
			at = max(0, at-1)
		case r == '\t':
			for at += tabWidth - at%tabWidth; len(out) < at; {
				out = append(out, ' ')
			}
		case at < len(out) && overprint(&out[at], r):
			at++
		default:
			if out = append(out, r); runeWidth(r) == 2 {
				out = append(out, wideFiller)
			}
			at = len(out)
		}
	}
	return out
}

// overprint prints r over the character in a text column. It returns false if the two
// cannot be combined.
func overprint(column *rune, r rune) bool {
	under, over := *column&(1<<overShift-1), *column>>overShift
	switch {
	case r == ' ', r == under, r == over:
	case under == wideFiller, over != 0, runeWidth(r) == 2:
		return false
	case under == ' ':
		*column = r
	case r > ' ' && r < unicode.MaxASCII:
		*column |= r << overShift
	case under > ' ' && under < unicode.MaxASCII:
		*column = r | under<<overShift
	default:
		return false
	}
	return true
}

// wrap breaks a line at spaces, or within a word that is longer than a line.
func wrap(l []rune, columns int) [][]rune {
	var out [][]rune
	for len(l) > columns {
		end, next := columns, columns
		for i := columns; i > 0; i-- {
			if l[i] == ' ' {
				end, next = i, i+1
				break
			}
		}
		out = append(out, l[:end])
		l = l[next:]
	}
	return append(out, l)
}
