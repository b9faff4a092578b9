package worker

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestPatchedModule checks that the patches render text exactly like plain PDFium, at any
// position and in any colour. Patches that no longer fit must not block an update of PDFium.
func TestPatchedModule(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	module, err := patchedModule()
	if err != nil && strings.Contains(err.Error(), "expected checksum") {
		t.Skipf("needs patches for this PDFium, which runs unpatched and renders text more slowly: %v; see CONTRIBUTING.md", err)
	} else if err != nil {
		t.Fatal(err)
	}
	var w pdftest.Writer
	var contents []string
	inks := []string{"0 g", "0.4 g", "1 g", "1 0 0 rg", "0 g 1 Tr 0.3 w", "0 g 7 Tr"}
	if !ground.Full {
		inks = inks[:2]
	}
	for _, ink := range inks {
		var b bytes.Buffer
		fmt.Fprintf(&b, "0.8 g 200 100 150 600 re f BT %s\n", ink)
		for size := 1; size < 48; size += 3 {
			fmt.Fprintf(&b, "/F1 %d Tf 1 0 0 1 %d %d Tm (il, The quick brown fox; 0123456789) Tj\n", size, size*7-30, 860-size*17)
		}
		fmt.Fprint(&b, "/F1 11 Tf 0.9 0.4 -0.4 0.9 300 20 Tm (turned, and -3 Tc ) Tj -3 Tc (close together) Tj ET\n")
		contents = append(contents, b.String(), "q 100 200 222 333 re W n "+b.String()+"Q", "q 300 400 m 500 700 l 100 650 l h W n "+b.String()+"Q")
	}
	var pages []int
	for _, c := range contents {
		pages = append(pages, w.Page(pdftest.Page{Width: 595, Height: 842, Content: c}))
	}
	doc := w.Document(pages...)
	drawn := func(module []byte) (all [][]byte) {
		e, err := newEngineOf(module, pdftest.Cache())
		if err != nil {
			t.Fatal(err)
		}
		defer e.close()
		if _, err := e.open(fetched(doc), ""); err != nil {
			t.Fatal(err)
		}
		for i := range pages {
			for _, width := range []int{1728, 611} {
				if err := e.draw(i, width, 2291, 0, 2291, func(pix []byte, _ int) error {
					all = append(all, slices.Clone(pix))
					return nil
				}); err != nil {
					t.Fatal(err)
				}
			}
		}
		return all
	}
	fast, plain := drawn(module), drawn(bundled)
	for i := range plain {
		if !bytes.Equal(fast[i], plain[i]) {
			t.Errorf("%q is drawn in another way", contents[i/2])
		}
	}
}
