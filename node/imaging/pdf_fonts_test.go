package imaging

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// pdfInFont returns a page with a PDF string in a font that is not embedded.
func pdfInFont(font, text string) []byte { return writeInFont(new(pdftest.Writer), font, text) }

func writeInFont(w *pdftest.Writer, font, text string) []byte {
	return w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents %d 0 R/Resources<</Font<</F %d 0 R>>>>>>",
		w.Stream("", "BT /F 20 Tf 50 700 Td "+text+" Tj ET"), w.Add("<</Type/Font"+font+">>"))))
}

func TestTrueTypeSymbol(t *testing.T) {
	checkSameFax(t, pdfInFont("/Subtype/TrueType/BaseFont/SymbolMT/Encoding/WinAnsiEncoding/FontDescriptor<</Flags 32>>", "(50 m)"), pdfInFont("/Subtype/Type1/BaseFont/Symbol", "(50 m)"))
}

func TestCodedPDFFonts(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const numbered = "/Subtype/Type0/Encoding/Identity-H/DescendantFonts[<</Subtype/CIDFontType2/BaseFont/ArialMT/CIDSystemInfo<</Ordering(Identity)>>>>]"
	for _, c := range []struct{ font, text, loss string }{
		{"/Subtype/TrueType/BaseFont/Wingdings2", "(R)", "Wingdings2"},
		{numbered, "<00180097004A>", "ArialMT"}, // 5µg
		{numbered, "<00180050004A>", ""},        // 5mg
	} {
		info, _ := faxOf(t, pdfInFont(c.font, c.text), pdfOptions(t))
		checkNotes(t, c.text, info.Losses, c.loss)
	}
}

func TestIncompleteUnicodeMap(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for text, loss := range map[string]string{"<0035>": "", "<0036>": "ArialMT"} {
		var w pdftest.Writer
		font := fmt.Sprintf("/Subtype/Type0/Encoding/Identity-H/ToUnicode %d 0 R/DescendantFonts[<</Subtype/CIDFontType2/BaseFont/ArialMT/CIDToGIDMap %d 0 R>>]",
			w.Stream("", "1 beginbfchar <0035> <0035> endbfchar"), w.Stream("", strings.Repeat("\x00\x18", 64)))
		info, _ := faxOf(t, writeInFont(&w, font, text), pdfOptions(t))
		checkNotes(t, text, info.Losses, loss)
	}
}
