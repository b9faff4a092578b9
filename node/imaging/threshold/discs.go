package threshold

import (
	"image"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// drawDiscs hatches small, outlined, mid-grey discs, as in a rating scale. Depending on the ink around them, they would
// otherwise pass for its black or its white discs.
func (p *page) drawDiscs(b *t4.Bitmap, photoMask grid) {
	const palest = 195 // a lighter disc may stand for an empty one
	w := p.light.w
	for i := range p.light.between(half, palest+1) {
		grey := int(p.light.v[i])
		isFlat := func(k int) bool {
			return k >= 0 && k < len(p.light.v) && abs(int(p.dark.v[k])-grey) <= sameTone && abs(int(p.light.v[k])-grey) <= sameTone
		}
		if !isFlat(i) || isFlat(i-1) || isFlat(i-w) || !isFlat(i+w) || photoMask.v[p.cellOf(i)] != 0 {
			continue
		}
		var box image.Rectangle
		for tolerance := sameTone / 2; tolerance <= 2*sameTone && box.Empty(); tolerance *= 2 {
			box = p.discAround(image.Pt(i%w*blockWidth+blockWidth/2, (i/w+1)*p.blockHeight), tolerance)
		}
		for y := box.Min.Y; y < box.Max.Y; y++ {
			for x := box.Min.X; x < box.Max.X; x++ {
				if at := &b.Pix[y*b.Stride+x/8]; inEllipse(box, x, y) {
					if *at &^= 0x80 >> (x % 8); (x+y)%5 < 2 || !inEllipse(box.Inset(1), x, y) {
						*at |= 0x80 >> (x % 8)
					}
				}
			}
		}
	}
}

// discAround returns the bounds of the area of one grey around at, if it is a disc of the size of a mark.
func (p *page) discAround(at image.Point, tolerance int) (none image.Rectangle) {
	limit := image.Pt(maxMark*blockWidth, maxMark*p.blockHeight)
	near := image.Rectangle{at.Sub(limit), at.Add(limit)}.Intersect(p.bounds())
	if !at.In(near) {
		return none
	}
	grey := int(p.Row(at.Y)[at.X])
	isGrey := func(x, y int) bool { return image.Pt(x, y).In(near) && abs(int(p.Row(y)[x])-grey) <= tolerance }
	reach := func(dx, dy int) (n int) {
		for isGrey(at.X+(n+1)*dx, at.Y+(n+1)*dy) {
			n++
		}
		return n
	}
	at.X += (reach(1, 0) - reach(-1, 0)) / 2
	at.Y += (reach(0, 1) - reach(0, -1)) / 2
	box := image.Rect(at.X-reach(-1, 0), at.Y-reach(0, -1), at.X+reach(1, 0)+1, at.Y+reach(0, 1)+1)
	width, height := box.Dx(), box.Dy()*blockWidth/p.blockHeight
	if min(width, height) < minMark*blockWidth || max(width, height) > limit.X || 3*max(width, height) > 4*min(width, height) {
		return none
	}
	corners, greyCorners := 0, 0 // pixels
	for y := box.Min.Y; y < box.Max.Y; y++ {
		for x := box.Min.X; x < box.Max.X; x++ {
			switch {
			case inEllipse(box.Inset(2), x, y) && !isGrey(x, y), inEllipse(box.Inset(1), x, y) && p.Row(y)[x] < nearlyBlack:
				return none
			case !inEllipse(box, x, y):
				if corners++; isGrey(x, y) {
					greyCorners++
				}
			}
		}
	}
	if 2*greyCorners > corners || !p.isOutlinedFill(box, grey) {
		return none
	}
	return box
}

// isOutlinedFill reports whether the disc in box has a darker outline, and beyond it another grey than its own.
// An empty ring on a shaded row has not.
func (p *page) isOutlinedFill(box image.Rectangle, grey int) bool {
	around, darker, same := box.Inset(-2*blockWidth).Intersect(p.bounds()), 0, 0
	for y := around.Min.Y; y < around.Max.Y; y++ {
		for x := around.Min.X; x < around.Max.X; x++ {
			switch v := int(p.Row(y)[x]); {
			case v < grey-sameTone && inEllipse(box.Inset(-2), x, y):
				darker++
			case abs(v-grey) <= sameTone/2 && !inEllipse(box, x, y):
				same++
			}
		}
	}
	return darker >= box.Dx()+box.Dy() && 8*same < around.Dx()*around.Dy()
}

// inEllipse reports whether the pixel x, y is within the ellipse that touches the sides of box.
func inEllipse(box image.Rectangle, x, y int) bool {
	w, h := box.Dx(), box.Dy()
	dx, dy := (2*(x-box.Min.X)+1-w)*h, (2*(y-box.Min.Y)+1-h)*w
	return dx*dx+dy*dy < w*w*h*h
}
