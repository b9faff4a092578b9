package legend

// Highlights returns the boxes of highlighter among marks: bright fills that fit a line of text so tightly
// that a fax has no room for their shading.
func Highlights(marks []Mark) (boxes []Box) {
	const (
		minChroma, minLuma   = 80, 140
		minHeight, maxHeight = 5, 24 // points
		maxSpare             = 12    // points without text
		maxFills             = 1000
	)
	examined := 0
	for _, m := range marks {
		if m.Kind != Shape || m.chroma() < minChroma || m.luma() < minLuma || m.height() < minHeight || m.height() > maxHeight || examined == maxFills {
			continue
		}
		examined++
		middle, left, right := (m.Bottom+m.Top)/2, m.Right, m.Left
		for _, t := range marks {
			if t.Kind == Text && t.luma() < minLuma && t.overlaps(Box{m.Left, middle - 1, m.Right, middle + 1}) {
				left, right = min(left, max(t.Left, m.Left)), max(right, min(t.Right, m.Right))
			}
		}
		if left < right && m.width()-(right-left) <= maxSpare {
			boxes = append(boxes, m.Box)
		}
	}
	return boxes
}
