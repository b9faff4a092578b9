package pdf

import (
	"fmt"
	"strings"
	"unicode"
)

// PageText is the recognized text of a page.
type PageText struct {
	Words    []Word // in reading order
	Inverted bool   // the words run upside down on the page as stored
	Sideways int    // 90 or 270 if the page must be turned clockwise by that angle to make the words upright
}

// Word is a word and its box on the page as stored, in fractions of the page's width and height,
// from the top left corner.
type Word struct {
	Text       string
	X, Y, W, H float64
}

// glyphWidth is the width of every character of the invisible font, at size 1.
const glyphWidth = 0.5

// turns holds the matrices that turn the unit square clockwise.
var turns = map[int]string{0: "1 0 0 1 0 0", 90: "0 -1 1 0 0 1", 180: "-1 0 0 -1 1 1", 270: "0 1 -1 0 1 0"}

// draw returns the operators that draw the words invisibly on a page that fills the unit square and
// is turned by degrees. A character's code is its Unicode value; draw notes its high byte in used.
func (t PageText) draw(degrees int, used *[256]bool) string {
	var b strings.Builder
	for _, w := range t.Words {
		var codes []byte
		for _, r := range w.Text {
			if r >= 0xfffe || r == 0xfeff || unicode.IsControl(r) { // ISO 19005-2, 6.2.11.7.2
				r = unicode.ReplacementChar
			}
			codes, used[r>>8] = append(codes, byte(r>>8), byte(r)), true
		}
		if len(codes) == 0 || w.W <= 0 || w.H <= 0 {
			continue
		}
		left, bottom, length := w.X, 1-w.Y-w.H, glyphWidth*float64(len(codes)/2)
		switch {
		case t.Inverted:
			fmt.Fprintf(&b, "%.6f 0 0 %.4f %.4f %.4f", -w.W/length, -w.H, left+w.W, 1-w.Y)
		case t.Sideways == 90: // the words run upwards
			fmt.Fprintf(&b, "0 %.6f %.4f 0 %.4f %.4f", w.H/length, -w.W, left+w.W, bottom)
		case t.Sideways == 270:
			fmt.Fprintf(&b, "0 %.6f %.4f 0 %.4f %.4f", -w.H/length, w.W, left, 1-w.Y)
		default:
			fmt.Fprintf(&b, "%.6f 0 0 %.4f %.4f %.4f", w.W/length, w.H, left, bottom)
		}
		fmt.Fprintf(&b, " Tm<%x0020>Tj\n", codes)
	}
	if b.Len() == 0 {
		return ""
	}
	used[0] = true
	return "\n" + turns[degrees] + " cm BT 3 Tr/T 1 Tf\n" + b.String() + "ET"
}
