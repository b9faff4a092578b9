package imaging

import (
	"bytes"
	"fmt"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// orientedTIFF returns a one-page fax with the given Orientation tag (TIFF 6.0).
func orientedTIFF(t *testing.T, b *t4.Bitmap, res t4.Resolution, orientation byte) []byte {
	t.Helper()
	doc := encodeTIFF(t, res, b)
	field := []byte{0x12, 1, 3, 0, 1, 0, 0, 0, 1}
	at := bytes.Index(doc, field)
	if at < 0 {
		t.Fatal("the page does not say how it lies")
	}
	doc[at+len(field)-1] = orientation
	return doc
}

// TestRotatedExactly checks that rotating a fax preserves its pixels.
func TestRotatedExactly(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	sheet := noise(5, Width, 2000)
	side, square := t4.Resolution{X: t4.Fine.Y, Y: t4.Fine.X}, t4.Resolution{X: 200, Y: 200}
	for _, c := range []struct {
		name     string
		doc      []byte
		o        Options
		quarters int // expected rotation
	}{
		{"said to lie on its side", orientedTIFF(t, rotated(sheet, 3), side, 6), Options{}, 0},
		{"to the other one", orientedTIFF(t, rotated(sheet, 1), side, 8), Options{}, 0},
		{"its resolution not turned", orientedTIFF(t, rotated(sheet, 3), t4.Fine, 6), Options{}, 0},
		{"wide, and so turned on the paper", orientedTIFF(t, sheet, t4.Fine, 6), Options{}, 2},
		{"turned back", orientedTIFF(t, sheet, t4.Fine, 6), Options{Turn: Left}, 0},
		{"a wide scan", encodeTIFF(t, square, rotated(sheet, 3)), Options{}, 0},
		{"turned over", encodeTIFF(t, t4.Fine, sheet), Options{Turn: Over}, 2},
	} {
		want := sheet
		if c.quarters > 0 {
			want = rotated(sheet, c.quarters)
		}
		pages := convertWith(t, c.o, c.doc)
		if len(pages) != 1 || !pages[0].Equal(want) || pages[0].res != t4.Fine {
			t.Errorf("%s: it has changed: %d x %d at %v", c.name, pages[0].Width, pages[0].Height, pages[0].res)
		}
	}
}

func TestRotatedBitmap(t *testing.T) {
	b := t4.NewBitmap(3, 2) // the upper left pixel and its neighbour
	b.Row(0)[0] = 0xC0
	for quarters, want := range map[int]string{1: "[64 64 0]", 2: "[0 96]", 3: "[0 128 128]"} {
		if got := fmt.Sprint(rotated(b, quarters).Pix); got != want {
			t.Errorf("%d quarters: %s, want %s", quarters, got, want)
		}
	}
}

// TestLostResolution checks that fax pages with a screen resolution, or none, are
// unchanged.
func TestLostResolution(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	screen := t4.Resolution{X: 72, Y: 72}
	for i, c := range []struct {
		width, height int
		want          t4.Resolution
	}{
		{1728, 1143, t4.Standard}, {1728, 1369, t4.Standard}, {1728, 2151, t4.Fine}, {1728, 2738, t4.Fine}, {1728, 4574, t4.Superfine},
		{1728, 9000, t4.Fine}, {2048, 1401, t4.Standard}, {2432, 1617, t4.Standard}, {2432, 3234, t4.Fine},
	} {
		in := noise(1, c.width, c.height)
		docs := map[string][]byte{"TIFF": encodeTIFF(t, screen, in)}
		if i == 0 { // all formats share the aspect ratio check
			docs["PBM"] = append(fmt.Appendf(nil, "P4\n%d %d\n", in.Width, in.Height), in.Pix...)
			var png bytes.Buffer
			if err := writePNG(&png, in, 1, 72, 72); err != nil {
				t.Fatal(err)
			}
			docs["PNG"] = png.Bytes()
		}
		for kind, doc := range docs {
			pages := convertWith(t, Options{}, doc)
			if len(pages) != 1 || pages[0].res != c.want || !pages[0].Equal(in) {
				t.Errorf("%s of %d x %d: %d pages, the first %d x %d at %v", kind, c.width, c.height, len(pages), pages[0].Width, pages[0].Height, pages[0].res)
			}
		}
	}
	other := noise(1, 1700, 1100)
	if got := inferResolution(other, screen); got != screen {
		t.Errorf("a picture that is no fax is taken for one at %v", got)
	}
}
