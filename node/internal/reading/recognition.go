package reading

import (
	"cmp"
	"image"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// In the right orientation, even a poor form has about half of its letters in words that tesseract is
// sure of. In a wrong one it has almost none.
const (
	sureConfidence = 85 // of a word, in percent
	sureLength     = 4  // letters; shorter words and digits often read well upside down
	minSureLetters = 10 // for an orientation to count

	// A page is shown turned if it then has this many sure letters, and this many times more than before.
	turnLetters = 40
	turnFactor  = 3
)

// headerHeight is the part of a page, in inches, that holds the sending machine's header line. That
// line is upright however the paper was fed.
const headerHeight = 0.3

// Tesseract reads dotted and worn lines as words such as "eee". Letters below both limits are dropped.
const (
	debrisHeight     = 0.03 // inches
	debrisConfidence = 60
)

// recognition is the result of OCR in one orientation.
type recognition struct {
	turn          int // as in greyImage
	words         []fax.PageWord
	letters, sure int // letters in all long words below the header line, and in those that were read with confidence
}

func (r recognition) good() bool {
	return r.sure >= minSureLetters && 5*r.sure >= 2*r.letters && !r.fragmented()
}

// certain reports whether enough text reads well to turn the page.
func (r recognition) certain() bool { return r.good() && r.sure >= turnLetters }

// fragmented reports whether most words are scraps, as on a page that lies sideways.
func (r recognition) fragmented() bool { return r.letters < len(r.words) }

// A segment is a line of tesseract's output, which ends at any wide gap.
type segment struct {
	words  []fax.PageWord
	bounds image.Rectangle
}

// parseTSV reads tesseract's output for an image. Its columns are level, page,
// block, paragraph, line, word, left, top, width, height, confidence and text.
func parseTSV(tsv string, g *greyImage) recognition {
	const lineLevel, wordLevel = "4", "5"
	r, segments, count := recognition{turn: g.turn}, []segment{{}}, 0
	storedHeight := g.page.Y
	if g.turn%180 != 0 {
		storedHeight = g.page.X
	}
	for row := range strings.Lines(tsv) {
		column := strings.Split(row, "\t")
		if column[0] == lineLevel {
			segments = append(segments, segment{})
		}
		if len(column) != 12 || column[0] != wordLevel {
			continue
		}
		text := strings.Map(func(r rune) rune {
			if unicode.IsSpace(r) || unicode.IsControl(r) {
				return -1
			}
			return r
		}, column[11])
		if text == "" || len(text) > fax.MaxWord || count == fax.MaxPageWords {
			continue
		}
		letters := 0
		for _, c := range text {
			if unicode.IsLetter(c) {
				letters++
			}
		}
		height, _ := strconv.Atoi(column[9])
		confidence, _ := strconv.ParseFloat(column[10], 64)
		if letters > 0 && float64(height) < debrisHeight*float64(g.dpi) && confidence < debrisConfidence {
			continue
		}
		scaled := func(i, offset, size int) int {
			n, _ := strconv.Atoi(column[i])
			return min(max(n+offset, 0), size) * fax.BoxScale / size
		}
		at, page, s := g.part.Min, g.page, &segments[len(segments)-1]
		box := fax.Box{X: scaled(6, at.X, page.X), Y: scaled(7, at.Y, page.Y), W: scaled(8, 0, page.X), H: scaled(9, 0, page.Y)}
		s.bounds = s.bounds.Union(image.Rect(box.X, box.Y, box.X+box.W, box.Y+box.H))
		box = box.Rotated((360 - g.turn) % 360)
		s.words, count = append(s.words, fax.PageWord{Text: text, Box: box}), count+1
		inHeader := float64((box.Y+box.H)*storedHeight) < headerHeight*float64(g.dpi*fax.BoxScale)
		if letters >= sureLength && !inHeader {
			r.letters += letters
			if confidence >= sureConfidence {
				r.sure += letters
			}
		}
	}
	r.words = inLines(slices.DeleteFunc(segments, func(s segment) bool { return len(s.words) == 0 }))
	return r
}

// inLines joins consecutive segments that stand side by side, such as a label and its value, and
// returns their words from left to right.
func inLines(segments []segment) (words []fax.PageWord) {
	beside := func(a, b image.Rectangle) bool {
		return !a.Overlaps(b) && 2*(min(a.Max.Y, b.Max.Y)-max(a.Min.Y, b.Min.Y)) > max(a.Dy(), b.Dy())
	}
	for line := 1; len(segments) > 0; line++ {
		n := 1
		for n < len(segments) && beside(segments[n-1].bounds, segments[n].bounds) {
			n++
		}
		slices.SortStableFunc(segments[:n], func(a, b segment) int { return cmp.Compare(a.bounds.Min.X, b.bounds.Min.X) })
		for _, s := range segments[:n] {
			for _, w := range s.words {
				w.Line = line
				words = append(words, w)
			}
		}
		segments = segments[n:]
	}
	return words
}
