package worker

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/klippa-app/go-pdfium/requests"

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
	loaded, err := e.lib.FPDFText_LoadPage(&requests.FPDFText_LoadPage{Page: e.current()})
	if err != nil {
		return // the page has no text
	}
	text, listed := loaded.TextPage, map[string]bool{}
	defer e.lib.FPDFText_ClosePage(&requests.FPDFText_ClosePage{TextPage: text}) // freed with the document at the latest
	count, err := e.lib.FPDFText_CountChars(&requests.FPDFText_CountChars{TextPage: text})
	for i := 0; err == nil && i < min(count.Count, maxChars); i++ {
		family, visible := e.fontOf(text, i)
		if !visible || families[family] == 0 || listed[family] {
			continue
		}
		char, err := e.lib.FPDFText_GetUnicode(&requests.FPDFText_GetUnicode{TextPage: text, Index: i}) // the code, if it is unmapped
		mapping, err2 := e.lib.FPDFText_HasUnicodeMapError(&requests.FPDFText_HasUnicodeMapError{TextPage: text, Index: i})
		if err != nil || err2 != nil || char.Unicode <= families[family] || char.Unicode == ' ' {
			continue
		}
		if dingbatFont.MatchString(family) || mapping.HasUnicodeMapError {
			listed[family] = true
			list.Add(inventory.CodedFont, family)
		}
	}
}
