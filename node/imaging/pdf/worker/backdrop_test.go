package worker

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestBackdrop checks that a page has the same pixels with and without a cached backdrop.
func TestBackdrop(t *testing.T) {
	ground.Long(t)
	e, err := newEngine(pdftest.Cache())
	if err != nil {
		t.Fatal(err)
	}
	defer e.close()
	var w pdftest.Writer
	const image = "/Subtype/Image/Width 2/Height 2/BitsPerComponent 8/ColorSpace/DeviceGray"
	one, other := w.Stream(image, "Az0z"), w.Stream(image, "z0zA")
	var pages []int
	for _, c := range []struct {
		image, width int
		state, page  string
	}{
		{one, 90, "", ""}, {other, 90, "", ""}, {other, 70, "", ""}, {other, 70, "/ca 0.5", ""},
		{other, 70, "/ca 0.5", "/Rotate 180"}, {other, 70, "/BM/Multiply", ""},
	} {
		for x := range 2 {
			content := w.Stream("", fmt.Sprintf("/G gs q %d 0 0 90 0 0 cm /P Do Q 0.5 g %d 9 20 20 re f", c.width, 30*x))
			pages = append(pages, w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 99 99]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>/ExtGState<</G<<%s>>>>>>%s>>",
				content, c.image, c.state, c.page)))
		}
	}
	if _, err := e.open(fetched(w.Document(pages...)), ""); err != nil {
		t.Fatal(err)
	}
	s, err := e.structure()
	if err != nil {
		t.Fatal(err)
	}
	draw := func(i int, with *structure) (page []byte) {
		e.src.structure = with
		if err := e.draw(i, 200, 200, 0, 200, func(pix []byte, _ int) error { page = bytes.Clone(pix); return nil }); err != nil {
			t.Fatal(err)
		}
		return page
	}
	for i := range pages {
		if !bytes.Equal(draw(i, s), draw(i, nil)) {
			t.Errorf("page %d differs", i+1)
		}
	}
	if len(s.backdrops) == 0 {
		t.Error("no backdrop is cached")
	}
}
