package source

import (
	"bytes"
	"fmt"
	"html"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/internal/htmltext"
)

var (
	// wordText matches the names of the parts that can hold fields.
	wordText = regexp.MustCompile(`^word/(?:document|header|footer|footnotes|endnotes)\d*\.xml$`)
	// fieldEvent matches a text, or the beginning, instruction or end of a field. It captures the
	// first word of an instruction, which is the field's type.
	fieldEvent = regexp.MustCompile(`<w:t[ >]|fldCharType="(?:begin|end)"|</w:fldSimple>|<w:instrText[^>]*>\s*(\w+)|<w:fldSimple [^>]*?w:instr="\s*(\w*)[^>]*>`)
	// symbolRun matches text in a symbol font. It captures the run's properties from the font on,
	// the font's name and the text, which is short because symbols do not break into lines.
	symbolRun = regexp.MustCompile(`(<w:rFonts [^>]*?w:ascii="(Wingdings(?: [23])?|Webdings|Symbol)"[^>]*>(?:<w:[^>]*/>)*</w:rPr>)<w:t(?: [^>/]*)?>([^<]{1,40})</w:t>`)
	// missingSymbol matches a symbol that LibreOffice's own font may lack, and captures its font and code.
	missingSymbol = regexp.MustCompile(`<w:sym w:font="(Wingdings 3|Webdings|Wingdings)" w:char="(\w{4})"/>`)
	// verticalCell matches a table cell from its direction on, and captures the rest.
	verticalCell = regexp.MustCompile(`(?s)<w:textDirection w:val="tbRlV"/>(.*?</w:tc>)`)
	chineseText  = regexp.MustCompile(`>[^<]*\p{Han}`)
	// rightTab matches a right tab stop, and captures its position.
	rightTab = regexp.MustCompile(`<w:tab w:val="right"[^<>]*? w:pos="(\d+)`)
	// pageWidth and pageMargin capture the width and the left margin of a section.
	pageWidth, pageMargin = regexp.MustCompile(`<w:pgSz[^<>]*? w:w="(\d+)`), regexp.MustCompile(`<w:pgMar[^<>]*? w:left="(\d+)`)
	// missingBullet matches the bullet of prepareNumbering, and captures the elements before its font.
	missingBullet = regexp.MustCompile(`<w:lvlText w:val="\x{F0A0}"/>((?:</?w:(?:lvlJc|pPr|tab|ind|rPr)[^>]*>)*)<w:rFonts w:ascii="Symbol"[^>]*/>`)
	// storedFields are the types of field whose stored result Word shows, but which LibreOffice
	// evaluates again (ECMA-376, part 1, 17.16.5).
	storedFields = strings.Fields(`FILENAME TEMPLATE REF PAGEREF MERGEFIELD IF DOCPROPERTY DOCVARIABLE AUTHOR USERNAME USERINITIALS
		LASTSAVEDBY CREATEDATE SAVEDATE TITLE SUBJECT SEQ DATE TIME`)
)

// prepareWord edits a text part so that symbols and fields look as their author saw them. Otherwise a
// file name would become that of the converter's input, and a reference to a deleted bookmark an error
// message.
func prepareWord(part []byte) (edited []byte, changed bool) {
	frozen := freeze(part)
	edited = part
	for _, edit := range []func([]byte) []byte{
		unwrapControls,
		limitTabs,
		inlineLongTables,
		levelChinese,
		markSymbols,
		replaceMissingSymbols,
		tintMarkers,
		tintCells,
		modernizePictures,
		dropHiddenDrawings,
	} {
		edited = edit(edited)
	}
	return edited, frozen || !bytes.Equal(edited, part)
}

// freeze gives each of the storedFields in part that has a result an unknown type, whose result
// LibreOffice shows as it is. It reports whether it changed part.
func freeze(part []byte) (changed bool) {
	var open [][]byte // the type of each open field; nil until its instruction
	checked := 0      // the number of open fields that are known to have a result
	for _, m := range fieldEvent.FindAllSubmatch(part, -1) {
		switch event := string(m[0]); {
		case event == `fldCharType="begin"`, m[2] != nil && !strings.HasSuffix(event, "/>"):
			open = append(open, m[2])
		case len(open) == 0, m[2] != nil:
		case m[1] != nil:
			if last := len(open) - 1; open[last] == nil {
				open[last] = m[1]
			}
		case strings.HasPrefix(event, "<w:t"):
			for _, kind := range open[checked:] {
				if slices.Contains(storedFields, strings.ToUpper(string(kind))) {
					kind[0], changed = 'Z', true
				}
			}
			checked = len(open)
		default:
			open = open[:len(open)-1]
			checked = min(checked, len(open))
		}
	}
	return changed
}

// markSymbols replaces text in symbol fonts with symbol elements, which LibreOffice maps to its own
// font. As text, a ticked box would become a letter or an empty box.
func markSymbols(part []byte) []byte {
	const private = 0xF000 // the offset at which symbol fonts have their 256 characters
	return symbolRun.ReplaceAllFunc(part, func(run []byte) []byte {
		m := symbolRun.FindSubmatch(run)
		marked := slices.Clone(m[1])
		for _, r := range html.UnescapeString(string(m[3])) {
			if r > 0xFF && r&^0xFF != private {
				return run
			}
			marked = fmt.Appendf(marked, `<w:sym w:font="%s" w:char="%X"/>`, m[2], r|private)
		}
		return marked
	})
}

// replaceMissingSymbols replaces the symbols that LibreOffice draws wrongly, among them a tick and a crossed box.
func replaceMissingSymbols(part []byte) []byte {
	return missingSymbol.ReplaceAllFunc(part, func(symbol []byte) []byte {
		m := missingSymbol.FindSubmatch(symbol)
		font := strings.ToLower(string(m[1]))
		code, _ := strconv.ParseUint(string(m[2]), 16, 16) // 0 if it is malformed
		sign, known := htmltext.SymbolFonts[font][rune(code)]
		if !known || font == "wingdings" && byte(code) != 'x' {
			return symbol
		}
		return fmt.Appendf(nil, `<w:sym w:font="OpenSymbol" w:char="%X"/>`, sign)
	})
}

// levelChinese sets vertical cells with Chinese text in rows. A character that first occurs in vertical text would
// have no width anywhere in the PDF.
func levelChinese(part []byte) []byte {
	return verticalCell.ReplaceAllFunc(part, func(cell []byte) []byte {
		if chineseText.Match(cell) {
			return verticalCell.ReplaceAll(cell, []byte("$1"))
		}
		return cell
	})
}

// limitTabs moves the right tab stops that lie beyond the paper to the margin. Google Docs sets them for
// the page numbers of a table of contents.
func limitTabs(part []byte) []byte {
	widths, margins := capturedNumbers(pageWidth, part), capturedNumbers(pageMargin, part)
	if widths == nil || margins == nil {
		return part
	}
	width, margin := slices.Max(widths), slices.Min(margins)
	return rightTab.ReplaceAllFunc(part, func(tab []byte) []byte {
		if width <= 2*margin || capturedNumbers(rightTab, tab)[0] <= width-margin {
			return tab
		}
		return fmt.Appendf(nil, "%s%d", bytes.TrimRight(tab, "0123456789"), width-2*margin)
	})
}

// prepareNumbering replaces a bullet that serves as a tick box. The Symbol font of Windows lacks the
// character, while LibreOffice's has a euro sign there.
func prepareNumbering(part []byte) (edited []byte, changed bool) {
	edited = missingBullet.ReplaceAll(part, []byte(`<w:lvlText w:val="☐"/>${1}<w:rFonts w:ascii="OpenSymbol" w:hAnsi="OpenSymbol"/>`))
	return edited, !bytes.Equal(edited, part)
}
