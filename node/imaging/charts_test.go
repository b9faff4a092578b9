package imaging

import (
	"fmt"
	"image"
	"os"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// chart reads one of the ITU-T test charts, which are not in the repository.
func chart(t *testing.T, i int) *t4.Bitmap {
	t.Helper()
	data, err := os.ReadFile(ground.Conformance(t, "charts", fmt.Sprintf("itu%d.pbm", i)))
	if err != nil {
		t.Fatal(err)
	}
	var width, height int
	if _, err := fmt.Sscanf(string(data), "P4\n%d %d\n", &width, &height); err != nil {
		t.Fatal(err)
	}
	b := t4.NewBitmap(width, height)
	copy(b.Pix, data[len(data)-len(b.Pix):])
	return b
}

// TestChartsAreLineArt checks that documents scanned in grey at 150 dpi are not dithered as
// photographs, and that most pixels are preserved.
func TestChartsAreLineArt(t *testing.T) {
	ground.Bulk(t)
	charts := []int{4, 1, 7}
	if !ground.Full {
		charts = charts[:1]
	}
	for _, i := range charts {
		original := chart(t, i)
		small := fromBitmap(original).scale(1240, int(1240*float64(original.Height)/perMM(t4.Fine)/215))
		img := &image.Gray{Pix: small.pix, Stride: small.width, Rect: image.Rect(0, 0, small.width, small.height)}
		for kind, doc := range map[string][]byte{"PNG": encodePNG(t, img), "JPEG": encodeJPEG(t, img)} {
			p := mustConvert(t, doc, t4.Fine, kind, 1)[0]
			if d := p.Height - original.Height; d < -2 || d > 2 {
				t.Errorf("chart %d, %s: %d rows, want %d", i, kind, p.Height, original.Height)
				continue
			}
			size, whole := len(t4.AppendMMR(nil, p.Bitmap)), len(t4.AppendMMR(nil, original))
			if size > whole*6/5 { // dithering would multiply the size
				t.Errorf("chart %d, %s: %d bytes, the original has %d", i, kind, size, whole)
			}
			before, after := blackness(faxPage{Bitmap: original}, 0, 0, 100, 100), blackness(p, 0, 0, 100, 100)
			if after < before*0.9 || after > before*1.4 {
				t.Errorf("chart %d, %s: %.4f black, the original %.4f", i, kind, after, before)
			}
		}
	}
}
