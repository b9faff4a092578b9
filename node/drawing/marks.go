package drawing

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"io"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/imaging"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

var _ pages.Marker = (*Drawer)(nil)

// Mark implements pages.Marker.
func (d *Drawer) Mark(ctx context.Context, in *tiff.File, m pages.Marking, out io.Writer) (c fax.Canvas, err error) {
	indexes, err := selectPages(in.Len(), m.Pages, m.Marks)
	if err != nil {
		return c, err
	}
	s := sheet{fonts: d.covers.Load().Fonts()}
	if m.Signature != nil {
		if s.signature, err = png.Decode(bytes.NewReader(m.Signature)); err != nil {
			return c, fmt.Errorf("cannot read the signature: %w", err)
		}
	}
	c.Marks = append([]fax.Mark{}, m.Marks...)
	w := tiff.NewWriter(out, tiff.Options{})
	for _, i := range indexes {
		if s.page, s.res, err = in.Page(i); err != nil || ctx.Err() != nil {
			return c, cmp.Or(err, ctx.Err())
		}
		width, height := s.size()
		c.Pages = append(c.Pages, fax.CanvasPage{Page: i + 1, Width: width, Height: height})
		for k, mark := range c.Marks { // before any of them adds ink
			if mark.Page == i+1 {
				c.Marks[k].Blank = mark.Kind == fax.MarkRedact && s.blank(mark)
			}
		}
		for k, mark := range c.Marks {
			if mark.Page != i+1 {
				continue
			}
			if c.Marks[k], err = s.draw(mark); errors.Is(err, lettering.ErrLetter) {
				return c, fax.Errorf(fax.Unsupported, "a mark on page %d has a character that this server cannot draw", mark.Page)
			} else if err != nil {
				return c, err
			}
		}
		if err := w.WritePage(s.page, s.res); err != nil {
			return c, err
		}
	}
	return c, w.Close()
}

// selectPages returns the indexes of the pages that list selects among count pages. It fails if a
// mark is on none of them.
func selectPages(count int, list string, marks []fax.Mark) (indexes []int, err error) {
	ranges, err := imaging.ParseRanges(cmp.Or(list, "1-"))
	if err == nil {
		indexes, err = ranges.Indexes(count)
	}
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "the fax has only the pages 1 to %d", count)
	}
	for _, m := range marks {
		if !slices.Contains(indexes, m.Page-1) {
			return nil, fax.Errorf(fax.Invalid, "a mark is on page %d, which is not sent; remove the mark, or include the page", m.Page)
		}
	}
	return indexes, nil
}

// sheet draws marks on one page. It only ever adds black, so the order of marks does not matter.
type sheet struct {
	page      *t4.Bitmap
	res       t4.Resolution
	fonts     *lettering.Fonts
	signature image.Image
}

const mmPerInch = lettering.MillimetresPerInch

// size returns the size of the page in millimetres.
func (s sheet) size() (width, height float64) {
	return float64(s.page.Width) * mmPerInch / float64(s.res.X), float64(s.page.Height) * mmPerInch / float64(s.res.Y)
}

// pixels returns the smallest rectangle that covers a box given in millimetres.
func (s sheet) pixels(x, y, width, height float64) image.Rectangle {
	sx, sy := float64(s.res.X)/mmPerInch, float64(s.res.Y)/mmPerInch
	return image.Rect(int(x*sx), int(y*sy), int(math.Ceil((x+width)*sx)), int(math.Ceil((y+height)*sy)))
}

// paint blackens the pixels of r for which ink is true. Its arguments count from the corner of r.
func (s sheet) paint(r image.Rectangle, ink func(x, y int) bool) {
	clip := r.Intersect(image.Rect(0, 0, s.page.Width, s.page.Height))
	for y := clip.Min.Y; y < clip.Max.Y; y++ {
		row := s.page.Row(y)
		for x := clip.Min.X; x < clip.Max.X; x++ {
			if ink(x-r.Min.X, y-r.Min.Y) {
				row[x/8] |= 0x80 >> (x % 8)
			}
		}
	}
}

func (s sheet) fill(x, y, width, height float64) {
	s.paint(s.pixels(x, y, width, height), func(int, int) bool { return true })
}

// blank reports whether the area of m has no more ink than the specks of a noisy line.
func (s sheet) blank(m fax.Mark) bool {
	const maxSpecks = 8 // pixels
	r, ink := s.pixels(m.X, m.Y, m.Width, m.Height).Intersect(image.Rect(0, 0, s.page.Width, s.page.Height)), 0
	for y := r.Min.Y; y < r.Max.Y && ink <= maxSpecks; y++ {
		for x := r.Min.X; x < r.Max.X; x++ {
			ink += int(s.page.Row(y)[x/8] >> (7 - x%8) & 1)
		}
	}
	return ink <= maxSpecks
}

// draw draws m and returns it with its final position and size. A redaction is clipped to the
// page. Another mark that would cross an edge is moved inwards, so that none of it is lost.
func (s sheet) draw(m fax.Mark) (_ fax.Mark, err error) {
	width, height := s.size()
	if m.X >= width || m.Y >= height {
		return m, fax.Errorf(fax.Invalid, "a mark is outside page %d, which measures %d by %d mm", m.Page, int(width), int(height))
	}
	if m.Kind == fax.MarkRedact {
		s.fill(m.X, m.Y, m.Width, m.Height)
		return m, nil
	}
	var ink func(x, y float64) error
	switch m.Lines = 0; m.Kind {
	case fax.MarkSignHere:
		m.Height = cmp.Or(m.Height, 15)
		m.Width, ink = min(3*m.Height, width), func(x, y float64) error { return nil }
	case fax.MarkTick:
		m.Height = cmp.Or(m.Height, 5)
		m.Width, ink = m.Height, func(x, y float64) error { s.tick(x, y, m.Height); return nil }
	case fax.MarkSignature:
		m.Height = cmp.Or(m.Height, 15)
		size := s.signature.Bounds().Size()
		m.Width, ink = m.Height*float64(size.X)/float64(size.Y), func(x, y float64) error {
			r := s.pixels(x, y, m.Width, m.Height)
			s.paint(r, resample(size, r.Size(), func(x, y int) bool { red, _, _, _ := s.signature.At(x, y).RGBA(); return red == 0 }))
			return nil
		}
	default:
		if ink, err = s.lettered(&m); err != nil {
			return m, err
		}
	}
	total := m.Height * float64(max(m.Lines, 1))
	if m.Width > width || total > height {
		return m, fax.Errorf(fax.Invalid, "a mark is too large for page %d; make it smaller or shorten its text", m.Page)
	}
	m.X, m.Y = min(m.X, width-m.Width), min(m.Y, height-total)
	return m, ink(m.X, m.Y)
}

// A text wraps at the right margin. One that starts too near it is moved left. Both are in mm.
const textMargin, minTextWidth = 8, 40

// lettered sets the size of a text, date or stamp, and returns the function that draws it.
func (s sheet) lettered(m *fax.Mark) (func(x, y float64) error, error) {
	stamp := m.Kind == fax.MarkStamp
	em, baseline, padding := .85, .76, 0.0 // in heights of the mark
	if stamp {
		m.Height, em, baseline, padding = cmp.Or(m.Height, 10), .6, .71, .3
	}
	m.Height = cmp.Or(m.Height, 5)
	text, err := s.fonts.Clean(m.Text)
	if err != nil {
		return nil, err
	}
	pen, err := lettering.NewPen(s.fonts, s.res)
	if err != nil {
		return nil, err
	}
	style := lettering.Style{Size: m.Height * em * lettering.PointsPerInch / mmPerInch, Bold: stamp}
	lines := []string{text}
	if m.Width, err = pen.Width(text, style); err != nil {
		return nil, err
	}
	pageWidth, _ := s.size()
	if room := max(pageWidth-textMargin-m.X, minTextWidth); m.Kind == fax.MarkText && m.Width > room {
		lines, err = pen.Wrap(text, style, room)
		m.X, m.Width, m.Lines = min(m.X, pageWidth-textMargin-room), room, len(lines)
	}
	m.Width += 2 * padding * m.Height
	return func(x, y float64) error {
		if line := m.Height / 20; stamp {
			s.fill(x, y, m.Width, line)
			s.fill(x, y+m.Height-line, m.Width, line)
			s.fill(x, y, line, m.Height)
			s.fill(x+m.Width-line, y, line, m.Height)
		}
		for i, line := range lines {
			if err := pen.Draw(s.page, x+padding*m.Height, y+(float64(i)+baseline)*m.Height, line, style); err != nil {
				return err
			}
		}
		return nil
	}, err
}

// tick draws a check mark into a square.
func (s sheet) tick(x, y, side float64) {
	r := s.pixels(x, y, side, side)
	s.paint(r, func(x, y int) bool {
		p := complex((float64(x)+.5)/float64(r.Dx()), (float64(y)+.5)/float64(r.Dy()))
		return min(distance(p, .1+.55i, .38+.85i), distance(p, .38+.85i, .9+.12i)) < .08
	})
}

// distance returns the distance from the point p to the line segment from a to b.
func distance(p, a, b complex128) float64 {
	d := p - a - (b-a)*complex(max(0, min(1, real((p-a)/(b-a)))), 0)
	return math.Hypot(real(d), imag(d))
}

// resample scales a bilevel image. A pixel is black if a quarter of its source is, which
// preserves thin strokes.
func resample(from, to image.Point, black func(x, y int) bool) func(x, y int) bool {
	return func(x, y int) bool {
		left, top, ink, area := x*from.X/to.X, y*from.Y/to.Y, 0, 0
		for v := top; v < max(top+1, (y+1)*from.Y/to.Y); v++ {
			for u := left; u < max(left+1, (x+1)*from.X/to.X); u++ {
				if area++; black(u, v) {
					ink++
				}
			}
		}
		return 4*ink >= area
	}
}
