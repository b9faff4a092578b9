package worker

import (
	"encoding/binary"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/image/font/sfnt"
)

// A document may use Arial for characters, such as Hebrew, that the Arial substitute lacks.
// Those characters are rendered again with another system font under the same name.

// fallbackFont is a system font that is offered to PDFium under the family names of a
// document's fonts.
type fallbackFont struct {
	path     string
	families []string
}

// choose selects a fallback font for the missing characters in l and reports whether it found
// one. It keeps the previous fallback font if that font has any of them.
func (f *fonts) choose(l lost) bool {
	if l.count == 0 {
		return false
	}
	chars := map[rune]bool{}
	for _, c := range l.chars {
		chars[c.r] = true
	}
	best, most := "", 0
	if f.fallback != nil {
		best, most = f.fallback.path, countGlyphs(f.fallback.path, chars)
	}
	if most == 0 {
		for _, path := range f.paths {
			if n := countGlyphs(path, chars); n > most {
				best, most = path, n
			}
			if most == len(chars) {
				break
			}
		}
	}
	if most == 0 {
		return false
	}
	f.fallback = &fallbackFont{path: best}
	for _, l := range substitutes {
		f.fallback.families = append(f.fallback.families, l.family)
	}
	for family := range l.fonts {
		if family != "" && !slices.Contains(f.fallback.families, family) {
			f.fallback.families = append(f.fallback.families, family)
		}
	}
	return true
}

func countGlyphs(path string, chars map[rune]bool) (n int) {
	if strings.EqualFold(filepath.Ext(path), ".ttc") {
		return 0 // a collection cannot be renamed
	}
	file, err := os.Open(path)
	if err != nil {
		return 0
	}
	defer file.Close()
	if info, err := file.Stat(); err != nil || info.Size() > maxFont {
		return 0
	}
	font, err := sfnt.ParseReaderAt(file)
	if err != nil {
		return 0
	}
	var buf sfnt.Buffer
	for r := range chars {
		if i, err := font.GlyphIndex(&buf, r); err == nil && i != 0 {
			n++
		}
	}
	return n
}

// visible returns the fonts, by file name, that PDFium sees in its virtual font directory
// for the open document.
func (f *fonts) visible() map[string]font {
	if !f.useFallback {
		return f.files()
	}
	all := maps.Clone(f.files())
	maps.DeleteFunc(all, func(_ string, one font) bool { return one.family != "" })
	for _, family := range f.fallback.families {
		all["instead-"+strings.ReplaceAll(family, "/", "-")+".ttf"] = font{f.fallback.path, family, "Regular"}
	}
	return all
}

// Forms often use Wingdings for ticks and boxes, and it has no free equivalent. Without it
// a tick would render as ü. A substitute is built by remapping the symbols of another
// font.

// The emulated font family and the file that supplies its symbols.
const (
	symbolFamily = "Wingdings"
	symbolFile   = "DejaVuSans.ttf"
)

// wingdings maps the most common Wingdings characters to Unicode.
var wingdings = map[byte]rune{
	0x22: '✂', 0x28: '☎', 0x29: '✆', 0x2A: '✉', 0x3F: '✍', 0x41: '✌', 0x45: '☜', 0x46: '☞', 0x47: '☝', 0x48: '☟', 0x4A: '☺', 0x4C: '☹',
	0x6C: '●', 0x6D: '❍', 0x6E: '■', 0x6F: '□', 0x70: '□', 0x71: '❑', 0x72: '❒', 0x74: '◆', 0x75: '◆', 0x76: '❖', 0x77: '◆', 0x78: '☒',
	0x9E: '·', 0x9F: '•', 0xA1: '○', 0xA7: '▪', 0xA8: '□', 0xAB: '★', 0xD8: '➢', 0xDF: '←', 0xE0: '→', 0xE1: '↑', 0xE2: '↓', 0xE8: '➔',
	0xA4: '◉', 0xE7: '←', 0xE9: '↑', 0xEA: '↓', 0xEF: '⇦', 0xF0: '⇨', 0xF1: '⇧', 0xF2: '⇩', 0xFB: '✗', 0xFC: '✓', 0xFD: '☒', 0xFE: '☑',
}

// Character range of a symbol font (OpenType, cmap).
const (
	firstSymbol = 0xF020
	symbolCount = 0xE0
)

// asWingdings returns font with a Wingdings character map, or nil if it has no tick glyph.
func asWingdings(font []byte) []byte {
	parsed, err := sfnt.Parse(font)
	if err != nil {
		return nil
	}
	var buf sfnt.Buffer
	if tick, err := parsed.GlyphIndex(&buf, wingdings[0xFC]); err != nil || tick == 0 {
		return nil
	}
	var table []byte
	// One Windows Symbol subtable at offset 12, in format 6 (a contiguous range).
	for _, v := range []uint16{0, 1, 3, 0, 0, 12, 6, 10 + 2*symbolCount, 0, firstSymbol, symbolCount} {
		table = binary.BigEndian.AppendUint16(table, v)
	}
	for i := range symbolCount {
		glyph := sfnt.GlyphIndex(0)
		if r := wingdings[byte(firstSymbol&0xFF+i)]; r != 0 {
			glyph, _ = parsed.GlyphIndex(&buf, r) // glyph 0 is a box
		}
		table = binary.BigEndian.AppendUint16(table, uint16(glyph))
	}
	return withTable(font, "cmap", table)
}
