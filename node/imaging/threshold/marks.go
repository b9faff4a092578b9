package threshold

import (
	"bytes"
	"image"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// The sides of a mark, in blocks.
const minMark, maxMark = 3, 12

// palestMark is the lightest grey of a mark.
const palestMark = 223

// drawMarks draws small grey shapes, such as a filled check box, in a dense dot pattern,
// because they are too small for normal shading.
func (p *page) drawMarks(b *t4.Bitmap, photoMask grid) {
	isGrey := func(i int) bool {
		return p.light.v[i] <= palestMark && p.dark.v[i] >= half-2*sameTone && p.light.v[i] >= half
	}
	w, seen := p.light.w, make([]bool, len(p.light.v))
	var shape []int
	for i := range p.light.between(half, palestMark+1) {
		if i+w+1 >= len(seen) || seen[i] || !isGrey(i) || !isGrey(i+1) || !isGrey(i+w) || !isGrey(i+w+1) || photoMask.v[p.cellOf(i)] != 0 {
			continue
		}
		seen[i] = true
		shape = p.light.spread(append(shape[:0], i), func(_, to int) bool {
			enter := !seen[to] && p.light.v[to] <= palestMark+sameTone
			seen[to] = seen[to] || enter
			return enter
		})
		if p.drawSmallCells(b, shape); len(shape) > maxMark*maxMark {
			continue
		}
		var box image.Rectangle
		for _, k := range shape {
			box = box.Union(image.Rect(k%w, k/w, k%w+1, k/w+1))
		}
		centre := box.Inset((min(box.Dx(), box.Dy()) + 1) / 3)
		hasText := slices.ContainsFunc(shape, func(k int) bool { return image.Pt(k%w, k/w).In(centre) && !isGrey(k) })
		if hasText || min(box.Dx(), box.Dy()) < minMark || max(box.Dx(), box.Dy()) > maxMark {
			continue
		}
		for _, k := range shape {
			stipple(b, p.block(k), 2)
		}
	}
}

// drawSmallCells draws the small, blank cells among the blocks of a ruled grey area, such as the days of
// a schedule. Shading keeps too far from the lines to show in them.
func (p *page) drawSmallCells(b *t4.Bitmap, blocks []int) {
	const minSide, maxSide = 2, 9 // in blocks
	for _, i := range blocks {
		v := p.dark.v[i]
		if v != p.light.v[i] || v < half || i < p.dark.w || p.dark.v[i-1] == v && p.light.v[i-1] == v || p.dark.v[i-p.dark.w] == v && p.light.v[i-p.dark.w] == v {
			continue // not the top left block of a flat area
		}
		box := p.flatRectangle(p.block(i).Min, image.Pt(maxSide*blockWidth, maxSide*p.blockHeight))
		if box.Dx() >= minSide*blockWidth && box.Dy() >= minSide*p.blockHeight {
			pitch := 2
			if v > palestMark { // or else a pale band would look darker than a bar
				pitch = 6
			}
			stipple(b, box, pitch)
		}
	}
}

// flatRectangle returns the area of one grey around at, if it is a distinct rectangle that is smaller than limit.
func (p *page) flatRectangle(at, limit image.Point) image.Rectangle {
	if !(image.Rectangle{at.Sub(limit), at.Add(limit)}).In(p.bounds().Inset(2)) {
		return image.Rectangle{}
	}
	v := p.Row(at.Y)[at.X]
	reach := func(dx, dy, most int) (n int) {
		for n < most && p.Row(at.Y + (n+1)*dy)[at.X+(n+1)*dx] == v {
			n++
		}
		return n
	}
	box := image.Rect(at.X-reach(-1, 0, limit.X), at.Y-reach(0, -1, limit.Y), at.X+reach(1, 0, limit.X)+1, at.Y+reach(0, 1, limit.Y)+1)
	count := func(r image.Rectangle) (n int) {
		for y := r.Min.Y; y < r.Max.Y; y++ {
			n += bytes.Count(p.Row(y)[r.Min.X:r.Max.X], []uint8{v})
		}
		return n
	}
	if area := box.Dx() * box.Dy(); box.Dx() >= limit.X || box.Dy() >= limit.Y || count(box) != area || count(box.Inset(-1)) != area {
		return image.Rectangle{}
	}
	for _, side := range [...][2]image.Point{{{box.Min.X, at.Y}, {-1, 0}}, {{box.Max.X - 1, at.Y}, {1, 0}}, {{at.X, box.Min.Y}, {0, -1}}, {{at.X, box.Max.Y - 1}, {0, 1}}} {
		near, far := side[0].Add(side[1]), side[0].Add(side[1].Mul(2))
		if max(abs(int(p.Row(near.Y)[near.X])-int(v)), abs(int(p.Row(far.Y)[far.X])-int(v))) < faintStroke { // a block of a JPEG image
			return image.Rectangle{}
		}
	}
	return box
}

// stipple blackens a grid of pixels in box.
func stipple(b *t4.Bitmap, box image.Rectangle, pitch int) {
	first := box.Min.Add(image.Pt(pitch-1, pitch-1)).Div(pitch).Mul(pitch)
	for y := first.Y; y < min(box.Max.Y, b.Height); y += pitch {
		for x := first.X; x < min(box.Max.X, b.Width); x += pitch {
			setInk(b, image.Pt(x, y))
		}
	}
}

// drawThinBars blackens the bars of a chart that are too thin for shading. drawInk takes the parts near
// black ink for highlighter, which would shorten them, but highlighter has ink all along it.
func (p *page) drawThinBars(b *t4.Bitmap, photoMask grid) {
	inBar := func(i int) bool {
		return p.ground.v[i] > 255-wideStroke && int(p.ground.v[i])-int(p.light.v[i]) >= wideStroke && p.light.v[i] >= nearlyBlack && photoMask.v[p.cellOf(i)] == 0
	}
	var seen []bool
	var bar []int
	for i := range p.light.between(half, 256-wideStroke) {
		grey := int(p.light.v[i])
		if grey-int(p.dark.v[i]) > sameTone || !inBar(i) || seen != nil && seen[i] {
			continue
		}
		if seen == nil {
			seen = make([]bool, len(p.light.v))
		}
		seen[i] = true
		bar = p.light.spread(append(bar[:0], i), func(_, to int) bool {
			enter := !seen[to] && inBar(to)
			seen[to] = seen[to] || enter
			return enter
		})
		var extent image.Rectangle
		for _, k := range bar {
			extent = extent.Union(image.Rect(k%p.dark.w, k/p.dark.w, k%p.dark.w+1, k/p.dark.w+1))
		}
		short, long := min(extent.Dx(), extent.Dy()), max(extent.Dx(), extent.Dy())
		isMark := short >= minMark && long <= maxMark
		if long <= minMark || isMark || slices.ContainsFunc(bar, func(k int) bool { return int(p.dark.v[k]) < grey/2 }) {
			continue
		}
		for _, k := range bar {
			margin := image.Pt(blockWidth-1, p.blockHeight-1)
			for at := range p.pixels(image.Rectangle{p.block(k).Min.Sub(margin), p.block(k).Max.Add(margin)}) {
				if int(p.Row(at.Y)[at.X]) <= int(p.light.v[k])+sameTone {
					setInk(b, at)
				}
			}
		}
	}
}
