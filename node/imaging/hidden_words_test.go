package imaging

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestWarningsQuoteNoHiddenWords lists the words of a page as for a PDF file, and as for a converted office document.
func TestWarningsQuoteNoHiddenWords(t *testing.T) {
	ground.Bulk(t)
	opt := pdfOptions(t)
	hatched := func(fill, lines string) string {
		drawing := "q 140 690 200 30 re W n " + fill + " rg 140 690 200 30 re f " + lines + " RG 1.2 w "
		for x := 100; x < 340; x += 7 {
			drawing += fmt.Sprintf("%d 690 m %d 720 l S ", x, x+30)
		}
		return drawing + "Q"
	}
	for name, c := range map[string]struct {
		under, over string
		annotation  string
		quoted      bool
	}{
		"black box":             {over: "0 g 140 690 200 30 re f"},
		"white box":             {over: "1 g 140 690 200 30 re f"},
		"grey box":              {over: ".6 g 140 690 200 30 re f"},
		"hatched black box":     {over: hatched("0 0 0", ".3 .3 .3")},
		"hatched red box":       {over: hatched("1 0 0", ".5 0 0")},
		"hatched grey box":      {under: "1 0 0 rg ", over: hatched(".25 .25 .25", ".4 .4 .4")},
		"black on dark red":     {under: ".6 0 0 rg 140 690 200 30 re f 0 g "},
		"white on white":        {under: "1 g "},
		"redaction mark":        {under: "0 g 140 690 200 30 re f 1 0 0 rg ", annotation: "/Subtype/Redact/Contents(Ottoline)"},
		"black rectangle":       {under: "0 g 140 690 200 30 re f 1 0 0 rg ", annotation: "/Subtype/Square/F 4/C[0]/IC[0]"},
		"red on black is shown": {under: "0 g 140 690 200 30 re f 1 0 0 rg ", quoted: true},
	} {
		page := pdftest.Text("The witness")
		page.Content += c.under + "BT /F1 14 Tf 150 700 Td (Ottoline) Tj ET " + c.over
		if c.annotation != "" {
			page.Content += "0 g 140 600 200 30 re f 1 0 0 rg BT /F1 14 Tf 150 610 Td (Overdue) Tj ET" // causes a warning
			page.Extra = "/Annots[<</Rect[140 690 340 720]" + c.annotation + ">>]"
		}
		file := pdftest.Document(page)
		info, _ := faxOf(t, file, opt)
		doc, err := opt.Opener.PDF.Open(t.Context(), bytes.NewReader(file), int64(len(file)), "")
		if err != nil {
			t.Fatal(err)
		}
		words, err := doc.Words(t.Context())
		doc.Close()
		if err != nil {
			t.Fatal(err)
		}
		items := new(inventory.Text).Check(words)
		for _, notes := range []string{fmt.Sprint(info.Notes), fmt.Sprint(itemNotes(items))} {
			if strings.Contains(notes, "Ottoline") != c.quoted {
				t.Errorf("%s: got %s", name, notes)
			}
		}
		if got := fmt.Sprint(inventory.Uncovered(words, "")); strings.Contains(got, "witness") {
			t.Errorf("%s: words that a browser hides are quoted: %s", name, got)
		}
	}
}
