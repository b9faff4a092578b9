package worker

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
)

var (
	// dingbatFont matches the names of the symbol fonts that have no substitute. Their ticks would become letters.
	dingbatFont = regexp.MustCompile(`^(?:Wingdings ?[23]|Webdings)`)
	// substitutedFont matches those whose substitutes have the same glyph numbers for ASCII.
	substitutedFont = regexp.MustCompile(`^(?:Arial|Helvetica|Times ?New ?Roman|Courier ?New)(?:PS)?(?:MT)?(?:$|-)`)
)

// Numbers in the standard glyph order of TrueType.
const spaceGlyph, lastASCIIGlyph = 3, 97

// findCodedFonts returns the families that are not embedded, and whose codes mean nothing without them.
// Each has the highest code that is drawn correctly without a Unicode value.
func (s *structure) findCodedFonts() map[string]uint {
	families := map[string]uint{}
	for _, font := range s.catalog.Objects() {
		glyphs := glyphsOf(font)
		family, _, _ := strings.Cut(glyphs.Get("BaseFont").Text(), ",")
		numbered := glyphs.Get("CIDSystemInfo", "Ordering").Text() == "Identity" && font.Get("Encoding").Exists() && !font.Get("ToUnicode").Exists()
		remapped := glyphs.Get("CIDToGIDMap").IsStream() && font.Get("ToUnicode").IsStream() // see fontRepairs
		switch {
		case family == "" || isEmbedded(glyphs):
		case numbered && substitutedFont.MatchString(family):
			families[family] = cmp.Or(families[family], lastASCIIGlyph)
		case numbered || remapped || dingbatFont.MatchString(family):
			families[family] = spaceGlyph
		}
	}
	return families
}

// listCodedFonts adds those of the families that give wrong characters on the current page.
func (e *engine) listCodedFonts(list *inventory.List, families map[string]uint) {
	text := e.loadText()
	defer text.close()
	listed := map[string]bool{}
	for i := range text.len() {
		family, visible := text.font(i)
		if !visible || families[family] == 0 || listed[family] {
			continue
		}
		char := uint(text.char(i)) // the code, if it is unmapped
		if char <= families[family] || char == ' ' {
			continue
		}
		if dingbatFont.MatchString(family) || e.call("FPDFText_HasUnicodeMapError", text.handle, uint64(i)) == 1 {
			listed[family] = true
			list.Add(inventory.CodedFont, family)
		}
	}
}
