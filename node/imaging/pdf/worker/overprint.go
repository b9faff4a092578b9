package worker

import (
	"image"
	"unicode"
)

// letter is a character of a page with its box in points.
type letter struct {
	index                    int
	r                        rune
	left, bottom, right, top float64
}

func (l letter) area() float64 { return (l.right - l.left) * (l.top - l.bottom) }

// letterGrid holds the last letter whose centre is in each cell of a grid over the page.
type letterGrid map[image.Point]letter

// add records l, and reports whether it is printed over another letter of a similar size. A copy of
// the same letter is a shadow or bold type, and neighbours in the text, except digits, may form a ligature.
// clipped reports whether the letter with an index is invisible.
func (g letterGrid) add(l letter, clipped func(index int) bool) (overprints bool) {
	const (
		cell       = 3   // points
		neighbours = 2   // characters
		minShared  = 0.4 // of the larger box
	)
	if l.area() <= 0 || !unicode.In(l.r, unicode.Digit, unicode.Latin, unicode.Greek, unicode.Cyrillic) { // other scripts stack their letters
		return false
	}
	at := image.Pt(int((l.left+l.right)/2/cell), int((l.bottom+l.top)/2/cell))
	for n := range 9 {
		if old, ok := g[at.Add(image.Pt(n%3-1, n/3-1))]; ok && old.r != l.r && (l.index-old.index > neighbours || old.left != l.left && (unicode.IsDigit(old.r) || unicode.IsDigit(l.r))) {
			shared := max(0, min(l.right, old.right)-max(l.left, old.left)) * max(0, min(l.top, old.top)-max(l.bottom, old.bottom))
			overprints = overprints || shared >= minShared*max(l.area(), old.area()) && !clipped(old.index)
		}
	}
	g[at] = l
	return overprints
}
