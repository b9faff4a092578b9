package imaging

import (
	"bytes"
	"context"
	"image"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/internal/fineprint"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// stack lays out one document page on one or more sheets (fax pages).
type stack struct {
	layout
	res  t4.Resolution
	mode threshold.Kind
	gray threshold.Gray // the current sheet
	top  int            // first row of the current sheet
	done []sheet

	page      source.Page
	finePrint *fineprint.Meter // a sample of the document page
}

// sheetPool holds pixel buffers for reuse.
var sheetPool sync.Pool

func newStack(l layout, res t4.Resolution, as threshold.Kind) *stack {
	rows := l.height
	if l.cut > 0 && l.turn == 0 {
		rows = min(rows, l.cut)
	}
	s := &stack{layout: l, res: res, mode: as, gray: threshold.Gray{Width: l.width, Height: rows, Stride: l.width}}
	if used, _ := sheetPool.Get().(*[]uint8); used != nil && cap(*used) >= l.width*rows {
		s.gray.Pix = (*used)[:l.width*rows]
	} else {
		s.gray.Pix = make([]uint8, l.width*rows)
	}
	s.whiten()
	return s
}

// draw renders a document page at w x h pixels and returns the resulting fax pages. It renders
// oversample times as wide and averages adjacent pixels.
func (s *stack) draw(ctx context.Context, page source.Page, w, h, oversample int) ([]sheet, error) {
	s.page = page
	s.finePrint = s.meter(s.res, blurredType, 1, sampledColumns)
	err := page.Gray(ctx, w*oversample, h, func(y int, rows []uint8) error {
		for ; len(rows) >= w*oversample; y, rows = y+1, rows[w*oversample:] {
			for x := 0; oversample > 1 && x < w; x++ {
				sum := 0
				for _, v := range rows[x*oversample:][:oversample] {
					sum += int(v)
				}
				rows[x] = uint8(sum / oversample)
			}
			s.finePrint.Add(rows[:w])
			s.put(y, h, rows[:w])
		}
		return ctx.Err()
	})
	if err != nil {
		return nil, err
	}
	return s.sheets()
}

// whiten clears the parts of the current fax page that the document page does not cover.
func (s *stack) whiten() {
	left, right := min(max(s.x, 0), s.width), min(max(s.x+s.w, 0), s.width)
	for y := range s.gray.Height {
		row := s.gray.Row(y)
		if at := s.top + y; at < s.y || at >= s.y+s.h {
			fill(row)
			continue
		}
		fill(row[:left])
		fill(row[right:])
	}
}

// white is a source for copy, which is faster than a loop.
var white = [4096]uint8(bytes.Repeat([]uint8{255}, 4096))

func fill(row []uint8) {
	for len(row) > 0 {
		row = row[copy(row, white[:]):]
	}
}

// put copies row y of the document page to the current fax page, applying the rotation. h
// is the document page's height before rotation.
func (s *stack) put(y, h int, row []uint8) {
	switch s.turn {
	case 0:
		s.putRow(s.y+y, row)
	case 1:
		s.putColumn(s.x+h-1-y, row, false)
	case 2:
		for i, j := 0, len(row)-1; i < j; i, j = i+1, j-1 {
			row[i], row[j] = row[j], row[i]
		}
		s.putRow(s.y+h-1-y, row)
	default:
		s.putColumn(s.x+y, row, true)
	}
}

// putRow copies pixels to row y, counted from the top of the first fax page. It starts a new
// fax page if necessary.
func (s *stack) putRow(y int, pixels []uint8) {
	for s.turn == 0 && y-s.top >= s.gray.Height && s.cut > 0 {
		s.next()
	}
	y -= s.top
	if y < 0 || y >= s.gray.Height {
		return
	}
	x := s.x
	if x < 0 {
		pixels, x = pixels[min(-x, len(pixels)):], 0
	}
	copy(s.gray.Row(y)[min(x, s.gray.Width):], pixels)
}

// putColumn copies pixels to column x of the current fax page, bottom to top if up is set.
func (s *stack) putColumn(x int, pixels []uint8, up bool) {
	if x < 0 || x >= s.gray.Width {
		return
	}
	for i, v := range pixels {
		if up {
			i = len(pixels) - 1 - i
		}
		if y := s.y + i; y >= 0 && y < s.gray.Height {
			s.gray.Pix[y*s.gray.Stride+x] = v
		}
	}
}

// next finishes the current fax page and starts another.
func (s *stack) next() {
	rows := s.seam()
	full, rest := s.gray, s.gray.Pix[rows*s.gray.Stride:]
	full.Height, full.Pix = rows, s.gray.Pix[:rows*s.gray.Stride]
	s.add(s.render(full))
	s.top += rows
	s.gray.Height = min(s.cut, s.height-s.top)
	copy(s.gray.Pix, rest)
	s.gray.Pix = s.gray.Pix[:s.gray.Height*s.gray.Stride]
	s.whiten()
}

// render converts g, the rows of the current fax page, to black and white.
func (s *stack) render(g threshold.Gray) (*t4.Bitmap, threshold.Changes) {
	area := image.Rect(s.x, s.y-s.top, s.x+s.w, s.y+s.h-s.top)
	return threshold.RenderImages(g, area, placeImages(s.page, s.turn, area), s.res, s.mode)
}

// placeImages returns the images of a page that is rotated by clockwise quarter turns and scaled to area.
func placeImages(page source.Page, turns int, area image.Rectangle) (images []threshold.Image) {
	place := func(p image.Point) image.Point {
		for range turns {
			p = image.Pt(source.MaxSide-p.Y, p.X)
		}
		return image.Pt(p.X*area.Dx(), p.Y*area.Dy()).Div(source.MaxSide).Add(area.Min)
	}
	for _, img := range source.Images(page) {
		img.Box = image.Rectangle{place(img.Box.Min), place(img.Box.Max)}.Canon()
		images = append(images, img)
	}
	return images
}

func (s *stack) add(b *t4.Bitmap, changes threshold.Changes) {
	one := encodeSheet(b, s.res)
	one.changes = changes
	s.done = append(s.done, one)
}

// maxSeam is the greatest distance in mm above the end of a sheet at which a page may be
// split.
const maxSeam = 25

// seam returns the row at which to end the current fax page when a long document page is
// split. It prefers the last blank gap near the bottom, to avoid cutting through a line of
// text.
func (s *stack) seam() int {
	left, right := min(max(s.x, 0), s.width), min(max(s.x+s.w, 0), s.width)
	gap := func(y int) bool {
		const alike = 24 // grey levels of variation in blank paper
		row := s.gray.Row(y)[left:right]
		return len(row) > 0 && slices.Max(row)-slices.Min(row) <= alike
	}
	end := s.gray.Height
	highest := max(1, end-rowsOf(maxSeam, s.res))
	for y := end - 1; y >= highest; y-- {
		if !gap(y) {
			continue
		}
		if y == end-1 {
			return end
		}
		top := y
		for top > highest && gap(top-1) {
			top--
		}
		return (top+y)/2 + 1
	}
	return end
}

// sheets finishes the current fax page and returns all fax pages drawn.
func (s *stack) sheets() ([]sheet, error) {
	b, changes := s.render(s.gray)
	sheetPool.Put(&s.gray.Pix)
	if s.cut == 0 || s.turn == 0 {
		s.add(b, changes)
		return trimBlank(s.done), nil
	}
	for y := 0; y < b.Height; y += s.cut {
		rows := min(s.cut, b.Height-y)
		part := &t4.Bitmap{Width: b.Width, Height: rows, Stride: b.Stride, Pix: b.Pix[y*b.Stride : (y+rows)*b.Stride]}
		s.add(part, changes)
	}
	return trimBlank(s.done), nil
}
