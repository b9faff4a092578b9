package worker_test

import (
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// lettersOf returns a page that shows the named glyph four times in Arial, which is not
// embedded.
func lettersOf(glyph string) []byte {
	var w pdftest.Writer
	descriptor := w.Add("<</Type/FontDescriptor/FontName/Arial/Flags 32/FontBBox[-665 -325 2000 1006]/ItalicAngle 0/Ascent 905/Descent -210/CapHeight 728/StemV 80>>")
	font := w.Add(fmt.Sprintf("<</Type/Font/Subtype/TrueType/BaseFont/Arial/FirstChar 128/LastChar 128/Widths[700]/FontDescriptor %d 0 R"+
		"/Encoding<</Type/Encoding/BaseEncoding/WinAnsiEncoding/Differences[128/%s]>>>>", descriptor, glyph))
	content := w.Stream("", "BT /F 40 Tf 20 30 Td <80808080> Tj ET")
	return w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 100]/Contents %d 0 R/Resources<</Font<</F %d 0 R>>>>>>", content, font)))
}

// TestLost checks that characters missing from all fonts are boxed and reported, and that
// those in another system font are drawn.
func TestLost(t *testing.T) {
	ground.Bulk(t)
	ws := workers(1)
	for _, c := range []struct {
		name, glyph, font string
		want              pdf.Lost
	}{
		{"a letter of Yi", "uniA015", "", pdf.Lost{Count: 4, First: '\uA015'}},
		{"a letter that PDFium has", "Adieresis", "", pdf.Lost{}},
		{"a letter of Hebrew", "afii57664", "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf", pdf.Lost{}},
	} {
		if c.font != "" && !ground.Peers {
			continue
		}
		d := open(t, ws, lettersOf(c.glyph), "")
		p, err := draw(t.Context(), d, 0, 400, 200)
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Lost(0); got != c.want {
			t.Errorf("%s: %+v is lost, want %+v", c.name, got, c.want)
		}
		for i := range 4 {
			if left := .1 + .14*float64(i); p.ink(left, .2, left+.14, .8) < .01 {
				t.Errorf("%s: nothing is in the place of letter %d", c.name, i+1)
			}
		}
	}
}

// TestBroken checks that an undecodable image is outlined and reported.
func TestBroken(t *testing.T) {
	for filter, want := range map[string]int{"/Filter/DCTDecode": 1, "/Filter/JPXDecode": 1, "": 0} {
		var w pdftest.Writer
		data := "no picture"
		if filter == "" {
			data = strings.Repeat("\xff", 100*100) // white
		}
		picture := w.Stream("/Type/XObject/Subtype/Image/Width 100/Height 100/ColorSpace/DeviceGray/BitsPerComponent 8"+filter, data)
		content := w.Stream("", "q 100 0 0 100 50 50 cm /P Do Q")
		doc := w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 200]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>>>>>", content, picture)))
		d := open(t, workers(1), doc, "")
		p, err := draw(t.Context(), d, 0, 200, 200)
		if err != nil {
			t.Fatal(err)
		}
		if got := d.Lost(0).Pictures; got != want || (p.ink(.2, .2, .8, .8) > 0) != (want > 0) {
			t.Errorf("%q: %d pictures are missing, want %d; %.3f of the place is black", filter, got, want, p.ink(.2, .2, .8, .8))
		}
	}
}

// TestWingdings checks that a Wingdings n renders as a black square without that font.
func TestWingdings(t *testing.T) {
	ground.Peer(t)
	if _, err := os.Stat("/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf"); err != nil {
		t.Fatal(err)
	}
	var w pdftest.Writer
	descriptor := w.Add("<</Type/FontDescriptor/FontName/Wingdings/Flags 4/FontBBox[0 -211 1359 899]/ItalicAngle 0/Ascent 899/Descent -211/CapHeight 719/StemV 80>>")
	font := w.Add(fmt.Sprintf("<</Type/Font/Subtype/TrueType/BaseFont/Wingdings/FirstChar 110/LastChar 110/Widths[746]/FontDescriptor %d 0 R>>", descriptor))
	content := w.Stream("", "BT /F 100 Tf 10 20 Td (n) Tj ET")
	doc := w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 100 100]/Contents %d 0 R/Resources<</Font<</F %d 0 R>>>>>>", content, font)))
	p, err := draw(t.Context(), open(t, workers(1), doc, ""), 0, 100, 100)
	if err != nil {
		t.Fatal(err)
	}
	if got := p.ink(.3, .3, .6, .6); got < .95 {
		t.Errorf("%.2f of the middle is black", got)
	}
}

// TestLostInFields checks that undrawn characters of a form field are reported, and that
// the check does not alter the page.
func TestLostInFields(t *testing.T) {
	ground.Bulk(t)
	ws := workers(1)
	for _, c := range []struct {
		name, value, more string
		want              pdf.Lost
	}{
		{"Western", "004100E420AC2013", "", pdf.Lost{}},
		{"Yi", "0041A015A016", "", pdf.Lost{InFields: 2, FirstInFields: '\uA015'}},
		{"Yi on a tint", "0041A015", "/MK<</BG[0.8]/BC[0]>>", pdf.Lost{InFields: 1, FirstInFields: '\uA015'}},
		{"password", "0041A015", "/Ff 8192", pdf.Lost{}},
	} {
		var w pdftest.Writer
		field := w.Add(fmt.Sprintf("<</Type/Annot/Subtype/Widget/F 4/FT/Tx/T(name)/Rect[20 30 180 60]/DA(/Helv 14 Tf 0 g)/V<FEFF%s>%s>>", c.value, c.more))
		d := open(t, ws, w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 200 100]/Annots[%d 0 R]>>", field))), "")
		var inks [2]float64
		for i := range inks {
			p, err := draw(t.Context(), d, 0, 400, 200)
			if err != nil {
				t.Fatal(err)
			}
			inks[i] = p.ink(0, 0, 1, 1)
			if got := d.Lost(0); got != c.want {
				t.Errorf("%s: %+v is lost, want %+v", c.name, got, c.want)
			}
		}
		if inks[0] == 0 || inks[0] != inks[1] {
			t.Errorf("%s: ink of the first and second drawing: %v", c.name, inks)
		}
	}
}

func TestGlyphMapOfAbsentFont(t *testing.T) {
	ground.Bulk(t)
	ws := workers(1)
	var pages []any
	const single, identity = "1 beginbfchar <20AC> <20AC> endbfchar", "1 beginbfrange <0000> <FFFF> <0000> endbfrange"
	for _, c := range []struct{ key, toUnicode string }{{"Unused", single}, {"CIDToGIDMap", single}, {"CIDToGIDMap", identity}} {
		var w pdftest.Writer
		glyphs := w.Stream("", strings.Repeat("\x00\xBC", 0x2100))
		euro := w.Stream("", c.toUnicode)
		font := w.Add(fmt.Sprintf("<</Type/Font/Subtype/Type0/BaseFont/ArialMT/Encoding/Identity-H/ToUnicode %d 0 R/DescendantFonts"+
			"[<</Type/Font/Subtype/CIDFontType2/BaseFont/ArialMT/FontDescriptor<</Flags 32>>/%s %d 0 R>>]>>", euro, c.key, glyphs))
		content := w.Stream("", "BT /F 60 Tf 20 30 Td <20AC> Tj ET")
		doc := w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 100 100]/Contents %d 0 R/Resources<</Font<</F %d 0 R>>>>>>", content, font)))
		d := open(t, ws, doc, "")
		p, err := draw(t.Context(), d, 0, 100, 100)
		if err != nil || p.ink(0, 0, 1, 1) < .01 || d.Lost(0) != (pdf.Lost{}) {
			t.Fatalf("%s: the euro sign is missing: %v", c, err)
		}
		if pages = append(pages, p); !reflect.DeepEqual(p, pages[0]) {
			t.Errorf("%s: another glyph of the substitute font is drawn", c)
		}
	}
}
