package lettering

import (
	"os"
	"slices"
	"sync"
	"unicode"

	"github.com/go-text/typesetting/font"
	"github.com/go-text/typesetting/harfbuzz"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
)

// Zero-width characters that select the form of the letters around them.
const nonJoiner, joiner = '\u200C', '\u200D'

// ShapedWord returns the length of the word at the beginning of text if its script needs shaping,
// as the Indic scripts do, or else 0.
func ShapedWord(text []rune) (n int) {
	i := slices.IndexFunc(shaped, func(script *unicode.RangeTable) bool { return unicode.Is(script, text[0]) })
	for i >= 0 && n < len(text) && (unicode.Is(shaped[i], text[n]) || text[n] == nonJoiner || text[n] == joiner) {
		n++
	}
	return n
}

// shapers caches the fonts that have been loaded for shaping, which are not safe for concurrent use.
type shapers struct {
	sync.Mutex
	byPath map[string]*harfbuzz.Font // nil if the font cannot shape
}

func loadShaper(path string) *harfbuzz.Font {
	file, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer file.Close()
	faces, err := font.ParseTTC(file)
	if err != nil || len(faces) == 0 || len(faces[0].GSUB.Lookups)+len(faces[0].Morx) == 0 { // it has letters, but no rules to combine them
		return nil
	}
	shaper := harfbuzz.NewFont(faces[0])
	shaper.XScale, shaper.YScale = int32(fixed.I(Em)), int32(fixed.I(Em))
	return shaper
}

// Shape returns the outline of a word (see ShapedWord), with its letters reordered and combined by
// the rules of a fallback font. ok is false if no such font can draw the word.
func (f *Fonts) Shape(word []rune) (o Outline, ok bool) {
	var l Line
	if !f.appendWord(&l, word) {
		return o, false
	}
	return newOutline(l.Segments, l.Advance), true
}

// appendWord adds a word in one script to the right end of l. It reports false if no font can shape it.
func (f *Fonts) appendWord(l *Line, word []rune) bool {
	var buf sfnt.Buffer
	face := f.fallback.find(&buf, word[0])
	if face == nil {
		return false
	}
	fonts, s := f.fallback.fonts(), &f.fallback.shapers
	path := fonts[slices.IndexFunc(fonts, func(one systemFont) bool { return one.Font == face })].path
	s.Lock()
	defer s.Unlock()
	if _, loaded := s.byPath[path]; !loaded {
		s.byPath[path] = loadShaper(path)
	}
	if s.byPath[path] == nil {
		return false
	}
	glyphs := harfbuzz.NewBuffer()
	glyphs.AddRunes(word, 0, len(word))
	glyphs.GuessSegmentProperties()
	glyphs.Shape(s.byPath[path], nil)
	for i, glyph := range glyphs.Info {
		segments, err := face.LoadGlyph(&buf, sfnt.GlyphIndex(glyph.Glyph), fixed.I(Em), nil)
		if glyph.Glyph == 0 || err != nil {
			return false
		}
		at := glyphs.Pos[i]
		l.add(segments, fixed.Point26_6{X: fixed.Int26_6(at.XOffset), Y: -fixed.Int26_6(at.YOffset)}, fixed.Int26_6(at.XAdvance))
	}
	return true
}
