package legend

import "slices"

// RedText returns the places of red words that stand out among black ones, such as the abnormal values
// of a report. Large type, and pages with much red text, use the colour as a style.
func RedText(marks []Mark) (phrases []Box) {
	const (
		maxHeight, space = 15, 6 // points
		maxPhrases       = 200
	)
	var redLength, blackLength float64
	follows := false // the previous text is red
	for _, m := range marks {
		if len(phrases) > maxPhrases {
			return nil
		}
		isRed := m.IsRed()
		if !isRed && (m.Kind == Text || m.luma() > palest) { // a correction may cover the red text
			phrases = slices.DeleteFunc(phrases, func(b Box) bool {
				return m.overlaps(Box{b.Left + 2, b.Bottom + 2, b.Right - 2, b.Top - 2}) && (m.Kind != Text || m.width() < 2*b.width())
			})
		}
		if m.Kind != Text || m.height() > maxHeight || m.height() == 0 {
			continue
		}
		if !isRed {
			if follows = false; m.Name() == "" && m.luma() < 128 {
				blackLength += m.width()
			}
			continue
		}
		redLength += m.width()
		if last := len(phrases) - 1; follows && last >= 0 && phrases[last].overlaps(Box{m.Left - space, m.Bottom, m.Right, m.Top}) {
			b := phrases[last]
			phrases[last] = Box{min(b.Left, m.Left), min(b.Bottom, m.Bottom), max(b.Right, m.Right), max(b.Top, m.Top)}
		} else {
			phrases = append(phrases, m.Box)
		}
		follows = true
	}
	if redLength > blackLength {
		return nil
	}
	return phrases
}
