package cover

import (
	"errors"
	"fmt"
	"image"
	"math"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// MaxPages is the maximum length of a cover. Long comments continue on further pages.
const MaxPages = 3

// ErrTooLong is returned if the text does not fit on MaxPages pages.
var ErrTooLong = errors.New("the cover page is too long")

// The page is A4 (T.4 clause 2). Letter and Legal are transmitted at the same width. Letter
// is 18 mm shorter, which the margin allows for.
const (
	paperWidth  = 215.0 // mm: 1728 pixels
	a4Rows      = 1143  // at t4.Standard, the same as converted documents
	paperLength = a4Rows * lettering.MillimetresPerInch / 98
	lineSpacing = 1.25 // times the font size
)

// Draw renders the cover pages at resolution res, width pixels wide. The page count printed
// on the cover includes the cover pages. Any error other than ErrTooLong or
// lettering.ErrLetter is internal.
func (t *Template) Draw(fonts *lettering.Fonts, c *fax.Cover, f Facts, res t4.Resolution, width int) ([]*t4.Bitmap, error) {
	if width < 1 || width > t4.MaxWidth {
		return nil, fmt.Errorf("cover: invalid page width of %d pixels", width)
	}
	body := f.Pages
	for n := 1; n <= MaxPages; n++ {
		f.Pages = body + n
		pages, err := t.layOut(fonts, c, f, res, width)
		if err != nil || len(pages) == n {
			return pages, err
		}
		if len(pages) > n {
			continue
		}
		// A higher page count cannot shorten the text, so this is unreachable.
		return nil, fmt.Errorf("cover: the cover page layout should have %d pages but has %d", n, len(pages))
	}
	return nil, tooLong()
}

func tooLong() error {
	return fmt.Errorf("%w: it takes more than %d pages; shorten the comments or send them as a document", ErrTooLong, MaxPages)
}

// layOut typesets the cover with f.Pages as the total page count.
func (t *Template) layOut(fonts *lettering.Fonts, c *fax.Cover, f Facts, res t4.Resolution, width int) ([]*t4.Bitmap, error) {
	pen, err := lettering.NewPen(fonts, res)
	if err != nil {
		return nil, err
	}
	s := &sheet{fonts: fonts, pen: pen, res: res, width: width, margin: t.margin, image: t.logo, style: lettering.Style{Size: 11}}
	s.indent = max(0, (float64(width)/float64(res.X)*lettering.MillimetresPerInch-paperWidth)/2)
	s.newPage()
	column := 30.0
	for _, it := range t.items {
		if err := s.set(it, &column, fill(it.parts, c, f)); err != nil {
			if it.lacksFont(fonts) { // any other fault is in the sender's text
				err = fmt.Errorf("cover template line %d: %w", it.line, err)
			}
			return nil, err
		}
		if f.note != nil && hasComments(it) {
			if err := s.note(f.note); err != nil {
				return nil, err
			}
		}
	}
	if t.footer != "" {
		err = s.footer(t.footer)
	}
	return s.pages, err
}

// lacksFont reports whether the template's own text in it has a character that cannot be drawn.
func (it item) lacksFont(fonts *lettering.Fonts) bool {
	own := it.label
	for _, p := range it.parts {
		own += p.words
	}
	_, err := fonts.Clean(own)
	return err != nil
}

// sheet holds the state of typesetting a cover.
type sheet struct {
	fonts  *lettering.Fonts
	pen    *lettering.Pen
	res    t4.Resolution
	width  int     // pixels
	indent float64 // mm; centres the A4 area on a wider page
	margin float64 // mm
	style  lettering.Style
	image  image.Image // the logo, or nil
	pages  []*t4.Bitmap
	y      float64 // mm from the top of the page
}

func (s *sheet) page() *t4.Bitmap { return s.pages[len(s.pages)-1] }

func (s *sheet) newPage() {
	rows := a4Rows * s.res.Y / t4.Standard.Y
	s.pages, s.y = append(s.pages, t4.NewBitmap(s.width, rows)), s.margin
}

func (s *sheet) set(it item, column *float64, words string) error {
	switch it.kind {
	case setFont:
		s.style = lettering.Style{Size: it.size, Bold: it.bold}
	case setColumn:
		*column = it.size
	case space:
		s.y += it.size
	case rule:
		return s.rule(it.size)
	case logo:
		return s.logo(s.image, it.size)
	case text:
		if words != "" {
			return s.text(words, s.margin)
		}
	case row:
		if words != "" {
			return s.row(it.label, words, *column)
		}
	}
	return nil
}

// row draws label in bold and, beside it, value, starting valueX mm from the left margin.
func (s *sheet) row(label, value string, valueX float64) error {
	if err := s.reserve(s.leading()); err != nil {
		return err
	}
	bold := s.style
	bold.Bold = true
	clean, err := s.fonts.Clean(label)
	if err != nil {
		return err
	}
	if err := s.pen.Draw(s.page(), s.indent+s.margin, s.y+s.style.Height(), clean, bold); err != nil {
		return err
	}
	return s.text(value, s.margin+valueX)
}

func (s *sheet) leading() float64 { return s.style.Height() * lineSpacing }

// reserve starts a new page if less than height mm is left on the current one.
func (s *sheet) reserve(height float64) error {
	if s.y+height <= paperLength-s.margin {
		return nil
	}
	if len(s.pages) == MaxPages {
		return tooLong()
	}
	s.newPage()
	return nil
}

func (s *sheet) rule(thick float64) error {
	if err := s.reserve(thick); err != nil {
		return err
	}
	across, down := float64(s.res.X)/lettering.MillimetresPerInch, float64(s.res.Y)/lettering.MillimetresPerInch
	left, right := int((s.indent+s.margin)*across), int((s.indent+paperWidth-s.margin)*across)
	top := int(s.y * down)
	page := s.page()
	for v := top; v < min(page.Height, top+max(1, int(math.Round(thick*down)))); v++ {
		for u := left; u < min(right, page.Width); u++ {
			page.Pix[v*page.Stride+u>>3] |= 0x80 >> (u & 7)
		}
	}
	s.y += thick
	return nil
}

// text draws the paragraphs of content from x = left (in mm) to the right margin.
func (s *sheet) text(content string, left float64) error {
	lines, err := s.lines(content, left)
	if err != nil {
		return err
	}
	for _, line := range lines {
		if err := s.reserve(s.leading()); err != nil {
			return err
		}
		if err := s.pen.Draw(s.page(), s.indent+left, s.y+s.style.Height(), line, s.style); err != nil {
			return err
		}
		s.y += s.leading()
	}
	return nil
}

// footer draws content in small type above the bottom margin of the last page.
func (s *sheet) footer(content string) error {
	s.style = lettering.Style{Size: 9}
	lines, err := s.lines(content, s.margin)
	if err != nil {
		return err
	}
	height := float64(len(lines)+1) * s.leading() // the spare line absorbs rounding errors
	s.y += s.leading()
	if err := s.reserve(height); err != nil {
		return err
	}
	s.y = max(s.y, paperLength-s.margin-height)
	return s.text(content, s.margin)
}

// lines breaks the paragraphs of content into lines that fit between x = left and the right margin.
func (s *sheet) lines(content string, left float64) (all []string, err error) {
	for paragraph := range strings.SplitSeq(content, "\n") {
		clean, err := s.fonts.Clean(s.fonts.ReplacePictographs(paragraph))
		if err != nil {
			return nil, err
		}
		lines, err := s.pen.Wrap(clean, s.style, paperWidth-s.margin-left)
		if err != nil {
			return nil, err
		}
		all = append(all, lines...)
	}
	return all, nil
}
