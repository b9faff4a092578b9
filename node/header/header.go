// Package header prints the header line at the top of each sent page: time, sender,
// recipient and page number. Many countries require it by law. It also prints the
// warning on the pages of an incomplete fax.
//
// The header never covers page content. If the top of a page is not blank, the content
// moves down. If there is no space below either, it is compressed slightly.
package header

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// Dimensions in millimetres, and the font size.
const (
	headerHeight = 7.0   // height reserved for the header
	baseline     = 5.2   // baseline
	sideMargin   = 8.0   // left and right margin: fax machines do not print to the edge
	gap          = 5.0   // minimum space between the parts
	sheet        = 297.0 // height of A4
	points       = 10
)

// Line holds the header values for one call.
type Line struct {
	At       time.Time // start of the call, in the site's time zone
	Name     string    // sender's name
	Number   string    // sender's number
	To       string    // recipient's number as entered
	Language string    // two-letter code such as "de"; English if unsupported
	// AnswerCode is printed as a bar code below the line, unless it is empty. With CodeOnly there is no line.
	AnswerCode string
	CodeOnly   bool
}

// Printer prints the headers for one call. It is not safe for concurrent use.
type Printer struct {
	fonts *lettering.Fonts
	line  Line
	pens  map[t4.Resolution]*lettering.Pen
}

// New returns a Printer of page headers. The Printer substitutes ? for characters that fonts
// lack, instead of failing the fax. Warning detects such characters in advance.
func New(fonts *lettering.Fonts, l Line) *Printer {
	if !l.CodeOnly {
		l.Name, _ = drawable(fonts, l.Name)
		l.To, _ = drawable(fonts, l.To)
	}
	return &Printer{fonts: fonts, line: l, pens: map[t4.Resolution]*lettering.Pen{}}
}

// Warning describes the characters of a sender's name that the header cannot show. It
// returns "" if there are none.
func Warning(fonts *lettering.Fonts, name string) string {
	_, missing := drawable(fonts, name)
	if len(missing) == 0 {
		return ""
	}
	return fmt.Sprintf("the page header prints a question mark for %d of the characters in the sender's name, "+
		"starting with %q (%U); an administrator can install a font that has them or change [HEADER] NAME",
		len(missing), missing[0], missing[0])
}

func drawable(fonts *lettering.Fonts, text string) (shown string, missing []rune) {
	if clean, err := fonts.Clean(text); err == nil {
		return clean, nil
	}
	var b strings.Builder
	for _, r := range text {
		clean, err := fonts.Clean(string(r))
		if err != nil {
			clean, missing = "?", append(missing, r)
		}
		b.WriteString(clean)
	}
	return strings.TrimSpace(b.String()), missing
}

// Print returns a copy of page with a header that reads "Page <number> of <total>". Pages
// count from 1.
func (p *Printer) Print(page *t4.Bitmap, res t4.Resolution, number, total int) (*t4.Bitmap, error) {
	if p.line.AnswerCode != "" {
		var err error
		if page, err = withAnswerCode(page, res, p.line.AnswerCode); err != nil || p.line.CodeOnly {
			return page, err
		}
	}
	pen := p.pens[res]
	if pen == nil {
		var err error
		if pen, err = lettering.NewPen(p.fonts, res); err != nil {
			return nil, err
		}
		p.pens[res] = pen
	}
	out := shiftDown(page, rowsOf(headerHeight, res), rowsOf(sheet, res))
	width := float64(page.Width) * lettering.MillimetresPerInch / float64(res.X)
	return out, p.write(pen, out, width, number, total)
}

// write draws the time and sender on the left, the page number on the right, and the
// recipient between them if it fits.
func (p *Printer) write(pen *lettering.Pen, out *t4.Bitmap, width float64, number, total int) error {
	style := lettering.Style{Size: points}
	w := labelsFor(p.line.Language)
	from := p.line.At.Format("2006-01-02 15:04 MST")
	if sender := strings.TrimSpace(p.line.Name + "  " + p.line.Number); sender != "" {
		from += "   " + w.from + ": " + sender
	}
	count := fmt.Sprintf(w.page, number, total)
	right, err := pen.Width(count, style)
	if err != nil {
		return err
	}
	room := width - 2*sideMargin - right - gap
	from, left, err := shorten(pen, from, style, room)
	if err != nil {
		return err
	}
	if err := pen.Draw(out, sideMargin, baseline, from, style); err != nil {
		return err
	}
	if to := w.to + ": " + p.line.To; p.line.To != "" {
		long, err := pen.Width(to, style)
		if err != nil {
			return err
		}
		if left+gap+long <= room {
			if err := pen.Draw(out, sideMargin+left+gap, baseline, to, style); err != nil {
				return err
			}
		}
	}
	return pen.Draw(out, width-sideMargin-right, baseline, count, style)
}

// shorten truncates text to fit maxWidth and returns it with its width.
func shorten(pen *lettering.Pen, text string, style lettering.Style, maxWidth float64) (string, float64, error) {
	for letters := []rune(text); ; letters = letters[:len(letters)-1] {
		text = strings.TrimSpace(string(letters))
		long, err := pen.Width(text, style)
		if err != nil || long <= maxWidth || len(letters) == 0 {
			return text, long, err
		}
	}
}

// shiftDown returns a copy of page with its content moved down so that at least blankRows
// pixel rows are free at the top. A short page may grow to paperRows rows; excess content is
// squeezed vertically.
func shiftDown(page *t4.Bitmap, blankRows, paperRows int) *t4.Bitmap {
	first, last := inkedRows(page)
	down := max(blankRows-first, 0) // rows to shift by
	height := page.Height
	if height < paperRows {
		height = min(height+down, paperRows)
	}
	height = max(height, blankRows)
	out := t4.NewBitmap(page.Width, height)
	if last < first {
		return out // blank page
	}
	to := first + down
	have, room := last-first+1, height-to
	if have <= room {
		copy(out.Pix[to*out.Stride:], page.Pix[first*page.Stride:(last+1)*page.Stride])
		return out
	}
	for y := range have { // compress by merging rows, so that none is lost
		into := out.Row(to + y*room/have)
		for i, b := range page.Row(first + y) {
			into[i] |= b
		}
	}
	return out
}

// inkedRows returns the first and last non-blank rows. For a blank page, last < first.
func inkedRows(page *t4.Bitmap) (first, last int) {
	white := func(y int) bool {
		return !slices.ContainsFunc(page.Row(y), func(b byte) bool { return b != 0 })
	}
	for first < page.Height && white(first) {
		first++
	}
	last = page.Height - 1
	for last >= first && white(last) {
		last--
	}
	return first, last
}

func labelsFor(language string) labels {
	if w, ok := languages[strings.ToLower(language)]; ok {
		return w
	}
	return languages["en"]
}
