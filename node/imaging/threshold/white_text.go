package threshold

import (
	"image"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// hasWhiteText reports whether the page has a level line of white letters on a tint that is too pale for a plate in b.
func (p *page) hasWhiteText(b *t4.Bitmap) bool {
	const (
		white                = 248
		minLetters           = 8
		minHeight, maxHeight = 3, 12 // blocks
	)
	var t *tracer
	var nearby, behind grid
	var widths map[int][]int // of the letters, by their base line
	for i := range p.ground.between(256-lightText, 256-faintStroke) {
		ground, peak := int(p.ground.v[i]), int(p.light.v[i])
		if peak < white || peak-ground < faintStroke {
			continue
		}
		if nearby.v == nil {
			nearby = p.dark.erode(2, 2)
			behind = nearby.dilate(3, 3)
		}
		if int(nearby.v[i]) < ground-lightText || int(behind.v[i]) > peak-faintStroke { // beside dark ink, or at the edge of the tint
			continue
		}
		if t == nil {
			t, widths = newTracer(p, 0), map[int][]int{}
		}
		origin := p.blockOrigin(i)
		for k := range blockWidth * p.blockHeight {
			at := origin.Add(image.Pt(k%blockWidth, k/blockWidth))
			if !at.In(p.bounds()) || t.grey(at) < peak || t.isTraced(at) {
				continue
			}
			box, ok := t.letter(at, ground, (ground+peak)/2)
			if !ok || box.Dy() < minHeight*p.blockHeight || box.Dy() > maxHeight*p.blockHeight || 10*len(t.queue) > 7*box.Dx()*box.Dy() {
				continue
			}
			if x := box.Min.X - 2; x < 0 || b.Row(at.Y)[x/8]&(0x80>>(x%8)) != 0 { // it has a plate
				continue
			}
			for y := box.Max.Y - 1; y <= box.Max.Y+1; y++ { // the shapes of an ornament are all alike
				if widths[y] = append(widths[y], box.Dx()); len(widths[y]) >= minLetters && slices.Max(widths[y])-slices.Min(widths[y]) > 2 {
					return true
				}
			}
		}
	}
	return false
}
