package threshold

import (
	"image"
	"math/bits"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Legible reports whether text of the grey ink stays visible on a flat fill, on a light page.
func Legible(ink, fill int) bool {
	switch {
	case fill >= half:
		return ink-fill >= lightText || fill-ink >= faintStroke
	case fill >= nearlyBlack && fill-ink >= plainlyVisible:
		return true
	}
	return ink >= inkLevel(fill)
}

// hasFadedDetail reports whether a fill has details that are not Legible, outside photographs.
func (p *page) hasFadedDetail(photoMask grid) bool {
	const word = 12 // blocks
	// Around a light stroke on a flat fill, the darkest pixel has the grey of the darkest whole block.
	fill, darkest, lightest := p.light.erode(2, 2), p.dark.erode(1, 1).dilate(3, 3), p.light.dilate(1, 1)
	n := 0
	const halves = lowBits * half
	for first := 0; first < len(fill.v); first += 8 {
		darks := load(p.dark.v, first)
		// Eight at a time, rule out flat blocks and ordinary ink, which has both dark and light pixels.
		found := exceeds(load(p.light.v, first), darks, faintStroke-1) & (less(load(lightest.v, first), halves) | ^less(darks, halves))
		for ; found != 0; found &= found - 1 {
			i := first + bits.TrailingZeros64(found)/8
			if i >= len(fill.v) {
				break
			}
			ground, dark, light := fill.v[i], p.dark.v[i], p.light.v[i]
			onTint := dark == ground && ground >= half && darkest.v[i] == ground && !Legible(int(lightest.v[i]), int(ground))
			onDark := lightest.v[i] < half && (dark == ground || light == lightest.v[i])
			if (onTint || onDark) && photoMask.v[p.cellOf(i)] == 0 {
				n++
			}
		}
	}
	return n >= word
}

// drawPaleLetters blackens bold letters in a light colour. drawInk takes their strokes for highlighter
// if black ink is near, but highlighter touches that ink.
func (p *page) drawPaleLetters(b *t4.Bitmap, photoMask grid) {
	const minDepth = 40
	var t *tracer
	for i := range p.light.between(nearlyBlack, 256-faintStroke) {
		ground, grey := int(p.ground.v[i]), int(p.dark.v[i])
		typed := ground == 255 && int(p.light.v[i]) == grey // unlike a letter that shows through a scan
		if ground-grey < minDepth && !typed || int(p.light.v[i])-grey > sameTone || ground < half || photoMask.v[p.cellOf(i)] != 0 {
			continue
		}
		start := p.block(i).Min
		if !start.In(p.bounds()) || grey < inkLevel(ground) {
			continue
		}
		if t == nil {
			t = newTracer(p, 255)
		}
		if !t.isTraced(start) && t.paleLetter(start, ground, grey) {
			for _, at := range t.queue {
				setInk(b, at)
			}
		}
	}
}

// paleLetter traces the shape of the given grey from start, and reports whether it is a letter. A
// filled check box and the wide strokes of a watermark are not.
func (t *tracer) paleLetter(start image.Point, ground, grey int) bool {
	const maxDot, watermarkStroke = 4 * blockWidth, 3 * blockWidth
	box, ok := t.letter(start, 255-ground, 255-(ground+grey)/2)
	if !ok || slices.ContainsFunc(t.queue, func(at image.Point) bool { return int(t.Row(at.Y)[at.X]) < grey-2*sameTone }) {
		return false
	}
	width, height := box.Dx(), box.Dy()*blockWidth/t.blockHeight
	compact := max(width, height) < 2*min(width, height) && 4*len(t.queue) >= 3*box.Dx()*box.Dy()
	return (!compact || width < maxDot) && (ground-grey >= wideStroke || 2*len(t.queue) < t.outline*watermarkStroke)
}

// pixelSet is a set of indexes into a page's pixels.
type pixelSet []uint64

func (s pixelSet) has(i int) bool { return s[i>>6]>>(i&63)&1 != 0 }

func (s pixelSet) add(i int) { s[i>>6] |= 1 << (i & 63) }

// tracer finds connected shapes of light pixels. It visits each pixel at most once.
type tracer struct {
	*page
	flip     uint8 // 255 inverts the page, to find dark shapes
	traced   pixelSet
	tooLarge pixelSet // the traced pixels of shapes that are larger than a letter

	// The last shape.
	queue   []image.Point
	outline int // length in pixels
}

func newTracer(p *page, flip uint8) *tracer {
	words := p.Stride*p.Height/64 + 1
	return &tracer{page: p, flip: flip, traced: make(pixelSet, words), tooLarge: make(pixelSet, words)}
}

func (t *tracer) index(at image.Point) int { return at.Y*t.Stride + at.X }

func (t *tracer) isTraced(at image.Point) bool { return t.traced.has(t.index(at)) }

func (t *tracer) grey(at image.Point) int { return int(t.Pix[t.index(at)] ^ t.flip) }

// letter traces the connected pixels lighter than level from start and returns their
// bounds. ok is true if they form a light letter: small, thin, and enclosed by a background
// of grey value ground. Paper, white grid lines and the holes in black letters do not
// qualify.
func (t *tracer) letter(start image.Point, ground, level int) (box image.Rectangle, ok bool) {
	const maxWidth, maxHeight, maxStroke = 50, 30, 4 // in blocks
	t.queue, t.outline = append(t.queue[:0], start), 0
	t.traced.add(t.index(start))
	inked, bounds := 0, t.bounds()
	for k := 0; k < len(t.queue); k++ {
		at := t.queue[k]
		box = box.Union(image.Rectangle{at, at.Add(image.Pt(1, 1))})
		large := box.Dx() > maxWidth*blockWidth || box.Dy() > maxHeight*t.blockHeight
		for _, step := range [...]image.Point{{X: -1}, {X: 1}, {Y: -1}, {Y: 1}} {
			to := at.Add(step)
			if !to.In(bounds) || t.tooLarge.has(t.index(to)) {
				large = true
			} else if v := t.grey(to); v <= level {
				t.outline++
				if far := to.Add(step); far.In(bounds) && min(v, t.grey(far)) < ground-lightText {
					inked++
				}
			} else if !t.isTraced(to) {
				t.traced.add(t.index(to))
				t.queue = append(t.queue, to)
			}
		}
		if large {
			for _, at := range t.queue {
				t.tooLarge.add(t.index(at))
			}
			return box, false
		}
	}
	n := len(t.queue)
	return box, n >= t.blockHeight && 2*n <= t.outline*maxStroke*blockWidth && inked*6 <= t.outline
}
