package legend

import (
	"image"
	"slices"
)

// FigureScale is the resolution at which HasAmbiguousKey reads a figure, in pixels per point.
const FigureScale = 2

// Figures returns the places of the images among marks that have the size of a chart, unlike a logo or a scanned page.
func Figures(marks []Mark) (boxes []Box) {
	const minWidth, minHeight, maxArea, maxFigures = 130, 80, 400_000, 8
	for _, m := range marks {
		if m.Kind == Image && m.width() >= minWidth && m.height() >= minHeight && m.width()*m.height() <= maxArea && len(boxes) < maxFigures {
			boxes = append(boxes, m.Box)
		}
	}
	return boxes
}

// HasAmbiguousKey is like Ambiguous for the pixels of a chart on a light background.
func HasAmbiguousKey(figure *image.RGBA) bool {
	const minLabel, minUse = 8, 4 // points; multiples of a swatch's area
	swatches, letters, scales, areas := segment(figure)
	for _, b := range scales {
		const minTicks = 3
		beside := Box{b.Left, b.Bottom, b.Right + maxLabelGap, b.Top + maxLabelGap}
		if ticks := slices.DeleteFunc(slices.Clone(letters), func(l Box) bool { return !l.overlaps(beside) }); len(ticks) >= minTicks {
			return true
		}
	}
	var entries []entry
	labelled := map[string]int{}
	for i, s := range swatches[:min(len(swatches), maxSwatches)] {
		middle := (s.Bottom + s.Top) / 2
		hasLetter := func(from float64) bool {
			return slices.ContainsFunc(letters, Box{from, middle - 1, from + maxLabelGap, middle + 1}.overlaps)
		}
		if hasLetter(s.Right) && hasLetter(s.Right+minLabel) {
			entries = append(entries, entry{s, i})
			labelled[s.Name()]++
			areas[s.Name()] -= s.width() * s.height()
		}
	}
	return slices.ContainsFunc(entries, func(e entry) bool {
		return labelled[e.Name()] <= maxKeys && areas[e.Name()] >= minUse*e.width()*e.height() && slices.ContainsFunc(entries, func(other entry) bool {
			return e.Name() != other.Name() && e.inKeyWith(other, len(entries)) && e.looksLike(other.Mark)
		})
	})
}

func colourAt(figure *image.RGBA, p image.Point) Colour {
	c := figure.RGBAAt(p.X, p.Y)
	return Colour{int(c.R), int(c.G), int(c.B)}
}

// isInk reports whether c is neither paper nor a pale grid line.
func (c Colour) isInk() bool { return min(c.R, c.G, c.B) < 190 }

// segment finds the connected areas of ink in figure that may be swatches, letters or colour scales. It also returns
// the total area of each colour, by its Name. Boxes are upside down.
func segment(figure *image.RGBA) (swatches []Mark, letters, scales []Box, areas map[string]float64) {
	areas = map[string]float64{}
	seen := image.NewAlpha(figure.Rect)
	var pending []image.Point
	visit := func(p image.Point) {
		if i := seen.PixOffset(p.X, p.Y); p.In(seen.Rect) && seen.Pix[i] == 0 && colourAt(figure, p).isInk() {
			seen.Pix[i], pending = 1, append(pending, p)
		}
	}
	for i := range seen.Pix {
		var r image.Rectangle
		pixels, coloured := 0, 0
		for visit(seen.Rect.Min.Add(image.Pt(i%seen.Stride, i/seen.Stride))); len(pending) > 0; pixels++ {
			p := pending[len(pending)-1]
			pending, r = pending[:len(pending)-1], r.Union(image.Rect(p.X, p.Y, p.X+1, p.Y+1))
			if name := colourAt(figure, p).Name(); name != "" {
				areas[name] += 1.0 / (FigureScale * FigureScale)
				coloured++
			}
			for _, step := range [...]image.Point{{-1, 0}, {1, 0}, {0, -1}, {0, 1}} {
				visit(p.Add(step))
			}
		}
		if pixels == 0 {
			continue
		}
		points := func(pixels int) float64 { return float64(pixels) / FigureScale }
		m := Mark{Box: Box{points(r.Min.X), points(r.Min.Y), points(r.Max.X), points(r.Max.Y)}, Colour: colourAt(figure, r.Min.Add(r.Max).Div(2))}
		switch solid := 10*pixels >= 7*r.Dx()*r.Dy(); { // a disc fills 79 % of its box
		case solid && m.isSwatch() && (m.Name() != "" || m.luma() >= 128 && !m.isLine()) && (m.isLine() || isFlat(figure, r.Inset(min(r.Dx(), r.Dy())/4), m.Colour)):
			swatches = append(swatches, m)
		case isDivergingScale(figure, r):
			scales = append(scales, m.Box)
		case m.height() >= 2 && m.height() <= maxSwatchHeight && 2*coloured < pixels:
			letters = append(letters, m.Box)
		}
	}
	return swatches, letters, scales, areas
}

// isFlat reports whether all of r is about as bright as c, unlike an icon.
func isFlat(figure *image.RGBA, r image.Rectangle, c Colour) bool {
	const noise = 40
	for y := r.Min.Y; y < r.Max.Y; y++ {
		for x := r.Min.X; x < r.Max.X; x++ {
			if d := colourAt(figure, image.Pt(x, y)).luma() - c.luma(); max(d, -d) > noise {
				return false
			}
		}
	}
	return true
}

// isDivergingScale reports whether r is an upright bar that fades from one dark colour through a light one
// to another, as beside a heat map. Both ends become black.
func isDivergingScale(figure *image.RGBA, r image.Rectangle) bool {
	const minLength, minAspect, steps, maxStep = 50 * FigureScale, 6, 40, 40
	if r.Dy() < max(minLength, minAspect*r.Dx()) || r.Dx() < minSwatch*FigureScale {
		return false
	}
	at := func(i int) Colour { return colourAt(figure, image.Pt(r.Min.X+r.Dx()/3, r.Min.Y+r.Dy()*i/steps)) }
	for i := 2; i < steps; i++ {
		if d := at(i).luma() - at(i-1).luma(); max(d, -d) > maxStep {
			return false
		}
	}
	top, bottom := at(1), at(steps-1)
	return top.Name() != bottom.Name() && max(top.luma(), bottom.luma()) < 128 && at(steps/2).luma() >= 128
}
