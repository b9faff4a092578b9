package threshold

import (
	"math/bits"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// paperTone returns the darkest grey that counts as blank paper in cell i (1 mm square).
func (p *page) paperTone(i int, e exposure) int {
	if e.uneven {
		return 228
	}
	if e.adjusted {
		return 244 - min(int(p.texture.v[i])/2, 12)
	}
	return 247
}

// dotRank orders the pixels of the shading pattern, which repeats every 8 by 8 pixels.
// Those of rank 1 cover 3 % of an area. Further ranks enlarge the same two dots, which
// adds little to the transmission time.
var dotRank = [8][8]uint8{
	{1, 3, 4, 0, 0, 0, 0, 0},
	{2, 3, 4, 0, 0, 0, 0, 0},
	{4, 4, 0, 0, 0, 0, 0, 0},
	{},
	{0, 0, 0, 0, 1, 3, 4, 0},
	{0, 0, 0, 0, 2, 3, 4, 0},
	{0, 0, 0, 0, 4, 4, 0, 0},
	{},
}

// dotColumns[n][y] has bit x set if dotRank[y][x] is from 1 to n.
var dotColumns = func() (columns [5][8]uint8) {
	for y, row := range dotRank {
		for x, rank := range row {
			for n := rank; n > 0 && n < 5; n++ {
				columns[n][y] |= 1 << x
			}
		}
	}
	return columns
}()

// dotRanks returns the density level, 0 to 4, of the dot pattern for a grey. Dots are black
// on light greys and white on dark ones.
func dotRanks(grey int) uint8 {
	switch {
	case grey >= 200:
		return 1
	case grey >= 172:
		return 2
	case grey >= 144:
		return 3
	case grey >= half:
		return 4
	case grey >= 112:
		return 2
	case grey > nearlyBlack+8:
		return 1
	}
	return 0
}

// drawShading draws coloured or grey backgrounds and wide pale strokes as dot patterns. The
// pattern depends only on the background grey, so it cannot reveal text that the background
// hides.
func (p *page) drawShading(b *t4.Bitmap, photoMask grid, e exposure) {
	ink := &t4.Bitmap{Width: b.Width, Height: b.Height, Stride: b.Stride, Pix: slices.Clone(b.Pix)}
	shaded := newGrid(p.tone.w, p.tone.h, 0)
	for i := range p.tone.between(0, 255) {
		if int(p.tone.v[i]) < p.paperTone(i, e) {
			shaded.v[i] = 255
		}
	}
	inner := newGrid(shaded.w, shaded.h, 0)
	// Dots are slow to send, so message bubbles and large shadows only get a border of them.
	if e.Inverted {
		inner = shaded.erode(3, 3)
	} else if e.uneven {
		inner = shaded.erode(15, 15).dilate(12, 12)
	}
	shaded = shaded.dilate(1, 1)
	palest := p.light.halve(0) // darker than the background where a stroke covers a whole block
	faintest := e.faintest()
	open := p.findOpenFills(ink, photoMask, e)
	parallel(shaded.h, func(r int) {
		for first, end := r*shaded.w, (r+1)*shaded.w; first < end; first += 8 {
			certain, light := load(shaded.v, first)|^less(load(p.texture.v, first), lowBits*faintStroke), load(palest.v, first)
			pale := exceeds(load(p.tone.v, first), light, uint8(faintest-1)) &^ less(light, lowBits*half)
			for found := (certain | pale) & highBits &^ load(photoMask.v, first) &^ load(inner.v, first); found != 0; found &= found - 1 {
				if i := first + bits.TrailingZeros64(found)/8; i < end && (certain&found&-found != 0 || p.hasPaleBlock(i)) {
					p.shadeCell(b, ink, i, e, open.v[i] != 0)
				}
			}
		}
	})
}

// findOpenFills returns a mask of the areas within flat fills that are at least 7 by 3 mm large and
// clear of ink and of the fill's edge.
func (p *page) findOpenFills(ink *t4.Bitmap, photoMask grid, e exposure) grid {
	if !p.hasFills {
		return newGrid(p.tone.w, p.tone.h, 0)
	}
	lightest, darkest := p.tone.dilate(1, 1), p.tone.erode(1, 1)
	return p.tone.mask(func(i int) bool {
		tone := int(p.tone.v[i])
		if tone == 255 || photoMask.v[i] != 0 || tone >= p.paperTone(i, e) || lightest.v[i]-darkest.v[i] > sameTone {
			return false
		}
		first := p.cell(i).Min
		return isUniform(ink, first.X+blockWidth, first.Y+p.blockHeight, 3*blockWidth, 3*p.blockHeight, fillOf(tone))
	}).erode(3, 1).dilate(3, 1)
}

// hasPaleBlock reports whether any quadrant of cell i (1 mm square) is entirely light grey.
// Cells at the edges of black strokes have none, so shading can skip most text.
func (p *page) hasPaleBlock(i int) bool {
	first := p.firstBlock(i)
	for _, k := range [...]int{first, first + 1, first + p.dark.w, first + p.dark.w + 1} {
		if p.dark.v[k] >= half && p.light.v[k] < 255 {
			return true
		}
	}
	return false
}

// shadeCell draws the dot pattern of cell i (1 mm square) into b, keeping clear of ink.
//
// In an open fill, the lightest pattern is stretched to dots 0.25 mm tall, which print better and
// take less time to send. Near text they could pass for punctuation. Wider or taller dots make OCR
// drop words and invent others, even 15 mm away.
func (p *page) shadeCell(b, ink *t4.Bitmap, i int, e exposure, open bool) {
	paper, texture, first := p.paperTone(i, e), int(p.texture.v[i]), p.cell(i).Min
	lineDepth, strokeDepth := max(texture*3/2, wideStroke), max(e.faintest(), p.noise(i))
	corner := p.firstBlock(i)
	for k := range 4 {
		left, top := first.X+k%2*blockWidth, first.Y+k/2*p.blockHeight
		block := corner + k/2*p.dark.w + k%2
		ground, light := int(p.ground.v[block]), int(p.light.v[block])
		grey, ranks := ground, uint8(0)
		if ground >= paper && ground-light >= strokeDepth {
			grey = max(light, half)
		}
		if grey < paper {
			ranks = dotRanks(grey)
		}
		ruled := texture >= faintStroke && ground >= half && ground-int(p.dark.v[block]) >= lineDepth
		if ranks == 0 && !ruled || left >= p.Width {
			continue
		}
		stretch := 1
		if open && ranks == 1 {
			stretch = p.rowsPerDot()
		}
		for y := top; y < min(top+p.blockHeight, p.Height); y++ {
			patternRow := y & 7
			if stretch > 1 {
				patternRow = int(uint32(y)/uint32(stretch)) & 7
			}
			// In these masks the block's leftmost pixel is the low bit.
			dots, diagonals := dotColumns[ranks][patternRow]>>(left&7), uint8(0)
			if ruled {
				diagonals = 1 << (5 - (left+y+5)%6) // every sixth
			}
			for todo := (dots | diagonals) & (1<<min(blockWidth, p.Width-left) - 1); todo != 0; todo &= todo - 1 {
				x, bit := left+bits.TrailingZeros8(todo), todo&-todo
				switch v := int(p.Pix[y*p.Stride+x]); {
				case v > ground+sameTone: // beside the fill
				case diagonals&bit != 0 && ground-v >= lineDepth: // a major line of graph paper
					if v < paper && dotRanks(v) > 0 {
						p.drawDot(b, ink, x, y, v, e.Inverted)
					}
				case dots&bit != 0:
					p.drawDot(b, ink, x, y, grey, e.Inverted || dotRank[patternRow][x&7] > 1)
				}
			}
		}
	}
}

// drawDot draws one dot of the pattern that represents the shade grey at x, y, unless the bitmap
// ink has text nearby. So that dots cannot be mistaken for punctuation, they stay 0.5 mm away from
// text and out of the spaces between words. White dots and dense patterns stay 1 mm away.
func (p *page) drawDot(b, ink *t4.Bitmap, x, y, grey int, dense bool) {
	reach, fill := blockWidth, fillOf(grey)
	if dense || grey < half {
		reach = 2 * blockWidth
	}
	ry, space := reach*p.blockHeight/blockWidth, 2*blockWidth
	if isUniform(ink, x, y, reach, ry, fill) && (isUniform(ink, x-space, y, space, ry, fill) || isUniform(ink, x+space, y, space, ry, fill) ||
		fill == 0 && p.isBetweenLines(ink, x, y)) {
		b.Pix[y*b.Stride+x/8] ^= 0x80 >> (x % 8)
	}
}

// isBetweenLines reports whether x, y is in a blank part of a narrow ruled column, which is no space
// between words. The rows of a table on a turned page are such columns.
func (p *page) isBetweenLines(ink *t4.Bitmap, x, y int) bool {
	const reach, minWidth = 5 * blockWidth, 4 * blockWidth // the spaces of a bar code are narrower
	if !isUniform(ink, x, y, blockWidth, 3*p.blockHeight, 0) {
		return false
	}
	distance := func(step int) int { // 0 if there is no line
		for at := x + step; abs(at-x) <= reach && at >= 0 && at < ink.Width; at += step {
			if isUniform(ink, at, y, 0, 5*p.blockHeight, 0xff) {
				return abs(at - x)
			}
		}
		return 0
	}
	left, right := distance(-1), distance(1)
	return min(left, right) > 0 && left+right >= minWidth
}

// fillOf returns eight pixels of the colour on which the dots for grey are drawn.
func fillOf(grey int) uint8 {
	if grey < half {
		return 0xff
	}
	return 0
}

// isUniform reports whether all pixels within rx columns and ry rows of x, y are white (if
// fill is 0) or black (if fill is 0xff).
func isUniform(b *t4.Bitmap, x, y, rx, ry int, fill uint8) bool {
	left, right := max(x-rx, 0), min(x+rx, b.Width-1)
	top, bottom, want := max(y-ry, 0), min(y+ry, b.Height-1), lowBits*uint64(fill)
	for ; left <= right; left = left&^7 + 64 {
		mask := allWhite >> (left & 7) &^ (allWhite >> (right + 1 - left&^7))
		mask = bits.ReverseBytes64(mask) // load puts the first byte last
		for v := top; v <= bottom; v++ {
			if (load(b.Pix, v*b.Stride+left>>3)^want)&mask != 0 {
				return false
			}
		}
	}
	return true
}
