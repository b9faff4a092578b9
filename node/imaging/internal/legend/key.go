package legend

import (
	"math"
	"slices"
)

// Box is a rectangle in points.
type Box struct{ Left, Bottom, Right, Top float64 }

func (b Box) width() float64  { return b.Right - b.Left }
func (b Box) height() float64 { return b.Top - b.Bottom }

func (b Box) overlaps(c Box) bool {
	return max(b.Left, c.Left) < min(b.Right, c.Right) && max(b.Bottom, c.Bottom) < min(b.Top, c.Top)
}

// Mark is an object on a page.
type Mark struct {
	Object string // the caller's handle
	Box
	Colour
	Kind Kind
}

// Kind is the type of a Mark.
type Kind int

// Kinds of Mark.
const (
	Shape Kind = iota // a fill or a solid line
	Text
	Image // its Colour is unknown
)

// Sizes in points.
const (
	minSwatch, maxSwatchWidth, maxSwatchHeight = 3, 60, 22
	maxLine, minLineLength                     = 4.5, 12
	minStripe                                  = 480 // the width of an ornament across the page
	maxLabelGap                                = 16
	maxRowPitch, maxColumnPitch                = 45, 200
)

// Limits on a page.
const (
	maxSwatches = 400 // small shapes that are examined
	maxKeys     = 4   // a colour with more labels belongs to bullets or to a drawing
)

// entry is a swatch of a key, with the index of its label.
type entry struct {
	Mark
	label int
}

// Ambiguous returns the places of the labels of a key whose colours a fax cannot tell apart. A key is
// a row or column of equal swatches, each before its label. It matters only if its colours recur in
// shapes without a label, such as the bars of a chart.
func Ambiguous(marks []Mark) (labels []Box) {
	var entries []entry
	labelled, unlabelled, examined := map[Colour]int{}, map[Colour]bool{}, 0
	for _, m := range slices.Backward(marks) { // a key is usually drawn last
		if m.Kind != Shape || m.luma() > palest || m.width() > minStripe && m.height() < maxSwatchHeight {
			continue
		}
		if m.isSwatch() && examined < maxSwatches {
			examined++
			if label := labelOf(m, marks); label >= 0 {
				entries = append(entries, entry{m, label})
				labelled[m.Colour]++
				continue
			}
		}
		unlabelled[m.Colour] = true
	}
	entries = slices.DeleteFunc(entries, func(e entry) bool { return !unlabelled[e.Colour] || labelled[e.Colour] > maxKeys })
	for _, e := range slices.Backward(entries) {
		if label := phraseAt(marks[e.label:]); !slices.Contains(labels, label) && slices.ContainsFunc(entries, func(other entry) bool { return e.inKeyWith(other, len(entries)) && e.looksLike(other.Mark) }) {
			labels = append(labels, label)
		}
	}
	return labels
}

func (m Mark) isLine() bool { return m.height() <= maxLine && m.width() >= minLineLength }

func (m Mark) isSwatch() bool {
	return m.width() <= maxSwatchWidth && (m.isLine() || m.height() >= minSwatch && m.height() <= maxSwatchHeight && m.width() >= 0.7*m.height())
}

// labelOf returns the index of the text to the right of a swatch, or -1. A swatch that has a letter or a
// marker of its own needs no colour, and gets -1 too.
func labelOf(swatch Mark, marks []Mark) int {
	label, middle := -1, (swatch.Bottom+swatch.Top)/2
	for i, m := range marks {
		switch {
		case m.overlaps(swatch.Box) && (m.Kind == Text || swatch.isLine() && m.width() < swatch.width()/2):
			return -1
		case m.Kind == Text && m.overlaps(Box{swatch.Right, middle - 1, swatch.Right + maxLabelGap, middle + 1}) && (label < 0 || m.Left < marks[label].Left):
			label = i
		}
	}
	return label
}

// phraseAt returns the place of the first of marks and the texts that continue it. Some programs draw
// each letter by itself.
func phraseAt(marks []Mark) Box {
	const space = 6 // points
	b := marks[0].Box
	for _, m := range marks[1:] {
		if m.Kind != Text || m.Left < b.Left || m.Left > b.Right+space || m.Top < b.Bottom-1 || m.Bottom > b.Top {
			break
		}
		b.Right = m.Right
	}
	return b
}

// inKeyWith reports whether e and other can belong to one key of up to n entries.
func (e entry) inKeyWith(other entry, n int) bool {
	const slack = 1.5
	across, down, steps := math.Abs(e.Left-other.Left), math.Abs(e.Top-other.Top), float64(n-1)
	return e.label != other.label && math.Abs(e.width()-other.width()) < slack && math.Abs(e.height()-other.height()) < slack &&
		(across < slack && down <= steps*maxRowPitch || down < slack && across <= steps*maxColumnPitch)
}

// palest is the lightest grey that is not taken for paper.
const palest = 250

func (c Colour) luma() int { return (30*c.R + 59*c.G + 11*c.B) / 100 }

// looksLike reports whether two swatches differ on a screen, but hardly on a fax. Lines and dark fills
// become black, and light fills get dots whose density says little.
func (m Mark) looksLike(other Mark) bool {
	const half, distinct, visible = 128, 60, 24
	a, b := m.luma(), other.luma()
	dr, dg, db := m.R-other.R, m.G-other.G, m.B-other.B
	return max(dr, dg, db)-min(dr, dg, db) >= visible && (m.isLine() || max(a, b) < half || min(a, b) >= half && max(a-b, b-a) < distinct)
}
