package threshold

import (
	"image"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Image is the place of a raster image on a page.
type Image struct {
	Box    image.Rectangle
	Pixels int // before it was scaled to Box
}

// The pitch of an image is the width of its pixels on the page, in sixteenths of a pixel.
const (
	pitchUnit = 16
	minPitch  = 20 // about 160 dpi
	maxPitch  = 96 // anything coarser is a fill or a close-up
)

// findPitches returns the pitch of the enlarged image in each block, or 0.
func (p *page) findPitches(images []Image) grid {
	pitches := newGrid(p.dark.w, p.dark.h, 0)
	for _, img := range images {
		area := img.Box.Dx() * img.Box.Dy() * blockWidth / p.blockHeight
		pitch := int(pitchUnit * math.Sqrt(float64(area)/float64(img.Pixels)))
		if pitch < minPitch || pitch > maxPitch || p.zoom > 1 {
			continue
		}
		box := img.Box.Intersect(p.bounds().Inset(1))
		for y := box.Min.Y; y < box.Max.Y; y += p.blockHeight {
			for i, end := p.blockAt(box.Min.X, y), p.blockAt(box.Max.X, y); i < end; i++ {
				pitches.v[i] = uint8(pitch)
			}
		}
	}
	return pitches
}

// sharpen redraws the strokes of enlarged images in b. Interpolation makes their edges soft, and drawInk
// blackens those like thin strokes, so that a 5 becomes a 6. The grey page stays as it is: sharpening would
// add fringes that pass for white text or texture. The result holds the pitch of each block, or 0 near type.
func (p *page) sharpen(b *t4.Bitmap, images []Image) grid {
	pitches := p.findPitches(images)
	if pitches.isAll(0) {
		return pitches
	}
	slopes, darkest := p.findSlopes(b).dilate(6, 2), p.dark.erode(7, 3) // within about two letters
	inks, drawn := p.dark.erode(2, 2), *b
	papers := p.light.dilate(1, 1) // darker than p.ground under highlighter
	codes := p.barCodes()          // sharpening would move their edges
	drawn.Pix = slices.Clone(b.Pix)
	parallel(slopes.h, func(r int) {
		for i := r * slopes.w; i < (r+1)*slopes.w; i++ {
			pitch, slope, ground, ink := int(pitches.v[i]), int(slopes.v[i]), int(p.ground.v[i]), int(inks.v[i])
			// A slope that is too steep for interpolation belongs to type on top of the image.
			if slope*(pitch-pitchUnit/2) > int(255-darkest.v[i])*pitchUnit {
				pitches.v[i] = 0
			}
			cell := p.cellOf(i)
			if pitches.v[i] == 0 || slope == 0 || ground < half || ground-int(p.dark.v[i]) <= p.noise(cell) || codes.v[cell] != 0 {
				continue
			}
			for at := range p.pixels(p.block(i)) {
				v := int(p.Row(at.Y)[at.X])
				// The darkest third of a stroke stays black, and the palest third around it stays white.
				settled := 3*(ground-v) < ground-ink || ground-v < faintStroke+p.noise(cell)
				if isInk(b, at) {
					settled = 3*(v-ink) < ground-ink || v < inkLevel(ground)
				}
				if settled || isUniform(&drawn, at.X, at.Y, 1, 1, 0) {
					continue
				}
				clearInk(b, at)
				if p.isStroke(at, max(pitch, 2*pitchUnit), min(ground, int(papers.v[i]))) { // smaller rings leave ragged edges
					setInk(b, at)
				}
			}
		}
	})
	return pitches
}

// findSlopes returns the greatest difference between adjacent pixels of a row for each block with ink in b.
func (p *page) findSlopes(b *t4.Bitmap) grid {
	slopes := newGrid(p.dark.w, p.dark.h, 0)
	for y := range p.Height {
		for c, black := range b.Row(y)[:b.Stride-1] {
			if black != 0 {
				here, next := load(p.Row(y), c*cellWidth), load(p.Row(y), c*cellWidth+1)
				left, right := darkestHalves(^(excess(here, next) | excess(next, here)))
				pair := slopes.row(y / p.blockHeight)[2*c:]
				pair[0], pair[1] = max(pair[0], ^left), max(pair[1], ^right)
			}
		}
	}
	return slopes
}

// isStroke reports whether a pale pixel belongs to a stroke. As in an unsharp mask, it must be darker than its
// surroundings at one and two pitches. So the free tail of a comma is black, and the equally grey gap of a 5 is
// white. Light flanks favour a hairline, and ink all around favours a joint or the bar of an e.
//
// Only ratios matter, so pale print keeps its shape too. The weights are fitted to type of 8 points at 96 dpi.
func (p *page) isStroke(at image.Point, pitch, ground int) bool {
	centre, _, _ := p.ring(at, pitch*2/5, ground) // smooths the corners that linear interpolation leaves
	near, least, flanks := p.ring(at, pitch, ground)
	far, _, _ := p.ring(at, 2*pitch, ground)
	return 12*centre+14*least > 6*(near+far)+5*flanks
}

// ring measures the depth below ground on a circle around a pixel, in eighths of a grey level. flanks is the
// depth of the lightest pair of opposite points.
func (p *page) ring(at image.Point, radius, ground int) (mean, least, flanks int) {
	slant := radius * 5 / 7
	least, flanks = ground, ground
	for _, d := range [...]image.Point{{radius, 0}, {0, radius}, {slant, slant}, {slant, -slant}} {
		before, after := ground-p.sample(at, -d.X, -d.Y), ground-p.sample(at, d.X, d.Y)
		mean += before + after
		least = min(least, before, after)
		flanks = min(flanks, max(before, after))
	}
	return mean, 8 * max(least, 0), 8 * flanks
}

// sample interpolates the grey at a distance from a pixel. dx and dy are in the units of a pitch.
func (p *page) sample(at image.Point, dx, dy int) int {
	x := min(max(at.X*pitchUnit+dx, 0), (p.Width-1)*pitchUnit-1)
	y := min(max(at.Y*pitchUnit+dy*p.blockHeight/blockWidth, 0), (p.Height-1)*pitchUnit-1)
	mix := func(a, b, position int) int { return a*pitchUnit + (b-a)*(position%pitchUnit) }
	above := p.Pix[y/pitchUnit*p.Stride+x/pitchUnit:]
	below := above[p.Stride:]
	return mix(mix(int(above[0]), int(above[1]), x), mix(int(below[0]), int(below[1]), x), y) / (pitchUnit * pitchUnit)
}
