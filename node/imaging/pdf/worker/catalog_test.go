package worker_test

import (
	"bytes"
	"errors"
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestPlaceholder checks that placeholder documents are rejected and similar ones accepted.
func TestPlaceholder(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const asks = "Please wait... You can upgrade at http://www.Adobe.com/go/reader_download"
	xfa := func(w *pdftest.Writer) string {
		return fmt.Sprintf("/AcroForm<</Fields[]/XFA %d 0 R>>", w.Stream("", "<xdp:xdp xmlns:xdp=\"http://ns.adobe.com/xdp/\"/>"))
	}
	files := func(w *pdftest.Writer) string {
		file := w.Add(fmt.Sprintf("<</Type/Filespec/F(a.xml)/EF<</F %d 0 R>>>>", w.Stream("/Type/EmbeddedFile", "<a/>")))
		return fmt.Sprintf("/Names<</EmbeddedFiles<</Names[(a.xml)%d 0 R]>>>>", file)
	}
	for _, c := range []struct {
		name    string
		catalog func(*pdftest.Writer) string
		more    string // extra catalog entries
		page    pdftest.Page
		want    error
	}{
		{"a form that has to be rendered", xfa, "/NeedsRendering true", pdftest.Text("Bitte warten"), pdf.ErrForm},
		{"a form that does not say so", xfa, "", pdftest.Text(asks), pdf.ErrForm},
		{"a form that was made plain", xfa, "", pdftest.Text("Name: Erika Muster"), nil},
		{"a portfolio", files, "/Collection<</View/D>>", pdftest.Text(asks), pdf.ErrPortfolio},
		{"an invoice with its data", files, "", pdftest.Text("Invoice"), nil},
	} {
		var w pdftest.Writer
		w.Catalog = c.catalog(&w) + c.more
		doc := w.Document(w.Page(c.page))
		d, err := workers(1).Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), "")
		if !errors.Is(err, c.want) {
			t.Errorf("%s: %v, want %v", c.name, err, c.want)
		}
		if err == nil {
			d.Close()
		}
	}
}

// TestAnnotations checks that markup is drawn unless hidden, and buttons only if they have
// the Print flag.
func TestAnnotations(t *testing.T) {
	var w pdftest.Writer
	black := w.Stream("/Type/XObject/Subtype/Form/BBox[0 0 100 100]", "0 g 0 0 100 100 re f")
	kinds := []struct {
		dict string
		want float64
	}{
		{"/Subtype/Ink", 1}, {"/Subtype/FreeText", 1}, {"/Subtype/Stamp", 1}, {"/Subtype/Stamp/F 4", 1},
		{"/Subtype/Stamp/F 2", 0}, {"/Subtype/Stamp/F 32", 0}, {"/Subtype/Text", 0}, {"/Subtype/Screen", 0}, {"/Subtype/Screen/F 4", 1},
	}
	var annots bytes.Buffer
	for i, k := range kinds {
		fmt.Fprintf(&annots, "<</Type/Annot%s/Rect[%d 0 %d 100]/AP<</N %d 0 R>>>>", k.dict, 100*i, 100*i+100, black)
	}
	doc := w.Document(w.Page(pdftest.Page{Width: float64(100 * len(kinds)), Height: 100, Extra: "/Annots[" + annots.String() + "]"}))
	p, err := draw(t.Context(), open(t, workers(1), doc, ""), 0, 20*len(kinds), 20)
	if err != nil {
		t.Fatal(err)
	}
	for i, k := range kinds {
		n := float64(len(kinds))
		if got := p.ink((float64(i)+.1)/n, .1, (float64(i)+.9)/n, .9); got != k.want {
			t.Errorf("%s: %.2f black, want %.0f", k.dict, got, k.want)
		}
	}
}

func TestCertifiedFormIsPlaceholder(t *testing.T) {
	w, page := pdftest.Writer{Catalog: "/NeedsRendering true/AcroForm<</Fields[]/XFA[]>>"}, pdftest.Text("Please wait...")
	page.Extra = "/Annots[<</Subtype/Widget/FT/Sig/Rect[0 0 90 20]>><</Subtype/Widget/FT/Tx/Rect[0 0 0 0]>>]"
	doc := w.Document(w.Page(page))
	if _, err := workers(1).Open(t.Context(), bytes.NewReader(doc), int64(len(doc)), ""); !errors.Is(err, pdf.ErrForm) {
		t.Errorf("got %v, want %v", err, pdf.ErrForm)
	}
}
