package lettering

import "strings"

// Wrap breaks a paragraph into lines at spaces, before ideographs, or within a word that is
// longer than a line. An empty paragraph yields one empty line.
func (p *Pen) Wrap(content string, s Style, maxWidth float64) (lines []string, err error) {
	runes := []rune(content)
	for start := 0; ; {
		end, cut, width := start, -1, 0.0
		for ; end < len(runes); end++ {
			w, err := p.Width(string(runes[end]), s)
			if err != nil {
				return nil, err
			}
			if width += w; width > maxWidth && end > start && runes[end] != ' ' {
				break
			}
			if runes[end] == ' ' || end+1 < len(runes) && ideographic(runes[end+1]) {
				cut = end + 1
			}
		}
		if end == len(runes) {
			return append(lines, strings.TrimRight(string(runes[start:]), " ")), nil
		}
		if cut <= start {
			cut = end
		}
		lines = append(lines, strings.TrimRight(string(runes[start:cut]), " "))
		start = cut
	}
}

// ideographic reports whether a line may break before r without a space.
func ideographic(r rune) bool {
	return r >= 0x2E80 && r <= 0x9FFF && r != '、' && r != '。' || r >= 0xF900 && r <= 0xFAFF || r >= 0x20000 && r <= 0x3FFFF
}
