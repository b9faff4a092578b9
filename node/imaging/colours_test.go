package imaging

import (
	"bytes"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestColourWithMeaning(t *testing.T) {
	ground.Bulk(t)
	opt := pdfOptions(t)
	const value = "BT 50 700 Td (7.9) Tj ET"
	const bars = ".8 0 0 rg 38 790 7 7 re f 100 600 20 90 re f 0 .5 0 rg 38 778 7 7 re f 130 600 20 60 re f"
	const lines = ".8 0 0 RG 20 793 m 45 793 l S 100 600 m 200 690 l S 0 .5 0 RG 20 781 m 45 781 l S 100 690 m 200 600 l S"
	for _, c := range []struct{ name, text, drawing, loss string }{
		{"named colour", "Values in red are high", "1 0 0 rg " + value, `page 1 ("Values in red are high")`},
		{"named colour in CMYK", "Values in red are high", "0 1 1 0 k " + value, "in red"},
		{"unused colour", "Values in red are high", "0 0 1 rg " + value, ""},
		{"decoration", "Values", "1 0 0 rg " + value, ""},
		{"bar chart", "Admitted", bars, `"Admitted", "Discharged"`},
		{"line chart", "Admitted", lines, `"Admitted", "Discharged"`},
	} {
		page := pdftest.Text(c.text, "Discharged")
		page.Content += c.drawing
		info, _ := faxOf(t, pdftest.Document(page), opt)
		checkNotes(t, c.name, info.Losses, c.loss)
	}
}

func TestHighlighterIsUnderlined(t *testing.T) {
	ground.Bulk(t)
	opt := pdfOptions(t)
	for _, c := range []struct {
		name, under, extra string
		want               bool
	}{
		{"fill", "1 1 0 rg 50 787 42 12 re f", "", true},
		{"annotation", "", "/Annots[<</Subtype/Highlight/C[1 1 0]/Rect[50 787 92 799]/QuadPoints[50 799 92 799 50 787 92 787]>>]", true},
		{"through the next line", "1 1 0 rg 50 781 42 20 re f 0 g BT /F1 10 Tf 50 779 Td (20 mg daily) Tj ET", "", false},
		{"wide cell", "1 1 0 rg 50 787 142 12 re f", "", false},
		{"covered", "1 1 0 rg 50 787 42 12 re f 1 g 0 700 200 100 re f", "", false},
	} {
		page := pdftest.Text("Admitted")
		page.Content, page.Extra = c.under+" 0 g "+page.Content, c.extra
		_, pages := faxOf(t, pdftest.Document(page), opt)
		if got := bytes.Contains(pages[0].Pix, bytes.Repeat([]byte{0xff}, 10)); got != c.want {
			t.Errorf("%s: underlined is %v", c.name, got)
		}
	}
}
