package threshold

import (
	"image"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// clearBehindText erases a pale pattern, as on safety paper, from b around the dark words that it runs
// through, and reports whether it did. Elsewhere the pattern stays, because it may be pale writing. Only a
// pattern that fills bounds, as text with its margins does not, is also erased between the lines.
func (p *page) clearBehindText(b *t4.Bitmap, bounds image.Rectangle, e exposure) (cleared bool) {
	z := (p.zoom + 1) / 2
	pale := newGrid(p.tone.w, p.tone.h, 0) // the depth of the cells that have only pale strokes
	for i := range p.dark.erode(z, z).halve(0).between(half, 256-faintStroke) {
		if depth := p.depth(i); depth >= e.faintest() {
			pale.v[i] = uint8(depth)
		}
	}
	dense := pale.dilate(z, z).erode(z+2*p.zoom, z+2*p.zoom)
	if dense.isAll(0) {
		return false
	}
	words := p.dark.erode(p.zoom, p.zoom).dilate(p.zoom+1, p.zoom+1).erode(1, 1).halve(allWhite) // without lines and signatures
	levels := newGrid(pale.w, pale.h, 255)                                                       // the darkest grey of the pattern, where it crosses a word
	fills := false
	for _, area := range pale.dilate(4*z, 4*z).regions(nil) {
		fills = fills || len(area)*cellWidth*2*p.blockHeight >= bounds.Dx()*bounds.Dy()*4/5
		_, _, depth := pale.deciles(slices.DeleteFunc(slices.Clone(area), func(i int) bool { return dense.v[i] == 0 })) // 255 without any
		text := slices.DeleteFunc(area, func(i int) bool { return int(words.v[i]) >= min(half, int(p.tone.v[i])-2*depth) })
		level := func(i int) int { return max(half, int(p.tone.v[i])-depth-sameTone) }
		crossed := slices.DeleteFunc(text, func(i int) bool { return !p.hasPaleInk(b, i, level(i)) })
		if len(crossed) >= max(4, len(text)/(12*p.zoom)) { // pencil on a form touches only a few labels
			for _, i := range crossed {
				levels.v[i] = uint8(level(i))
			}
		}
	}
	levels = levels.erode(7+p.zoom, 7+p.zoom).dilate(3, 3)
	nearby := p.dark.erode(2*z, z).halve(0)
	for i := range levels.between(half, 255) {
		if !fills && nearby.v[i] >= half {
			continue
		}
		cleared = true
		c := p.cell(i)
		for y := c.Min.Y; y < c.Max.Y; y++ {
			b.Row(y)[c.Min.X/8] &= below(load(p.Row(y), c.Min.X), levels.v[i])
		}
	}
	return cleared
}

// hasPaleInk reports whether cell i has a black pixel in b that belongs to a stroke no darker than level.
// The soft edge of a darker stroke does not count.
func (p *page) hasPaleInk(b *t4.Bitmap, i, level int) bool {
	reach := p.zoom + 1
	for at := range p.pixels(p.cell(i).Intersect(p.bounds().Inset(reach))) {
		pale := isInk(b, at)
		for y := at.Y - reach; pale && y <= at.Y+reach; y++ {
			pale = int(slices.Min(p.Row(y)[at.X-reach:at.X+reach+1])) >= level
		}
		if pale {
			return true
		}
	}
	return false
}
