package imaging

import (
	"bytes"
	"fmt"
	"image"
	"io"
	"math"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/test/ground"
)

// faintPhotograph returns rows of crosses that are a fifth darker than their unevenly lit paper.
func faintPhotograph(light int) *image.Gray {
	img := image.NewGray(image.Rect(0, 0, 1200, 1200))
	for i := range img.Pix {
		x, y := i%img.Stride, i/img.Stride
		v := light - light*x/6000
		if x%16 < 12 && y%30 < 12 && (x%16/2 == 3 || y%30/2 == 3) {
			v -= v / 5
		}
		img.Pix[i] = uint8(v)
	}
	return img
}

func TestFaintImageAsksOnlyIfRedrawingFails(t *testing.T) {
	ground.Bulk(t)
	opt := pdfOptions(t)
	for _, c := range []struct {
		light      int
		note, loss string
	}{
		{160, "were made black", ""},
		{65, "too faint", "too faint"},
	} {
		photo := encodeJPEG(t, faintPhotograph(c.light))
		var w pdftest.Writer
		img := w.Stream("/Subtype/Image/Width 1200/Height 1200/ColorSpace/DeviceGray/BitsPerComponent 8/Filter/DCTDecode", string(photo))
		const page = "<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>>>>>"
		pasted := w.Document(w.Add(fmt.Sprintf(page, w.Stream("", "500 0 0 500 50 50 cm /P Do"), img)))
		for kind, doc := range map[string][]byte{"JPEG": photo, "PDF": pasted} {
			info, _ := faxOf(t, doc, opt)
			checkNotes(t, fmt.Sprint(kind, c.light), info.Notes, c.note)
			checkNotes(t, fmt.Sprint(kind, c.light), info.Losses, c.loss)
		}
	}
}

func TestEachDocumentHasItsMode(t *testing.T) {
	ground.Bulk(t)
	waves := image.NewGray(image.Rect(0, 0, 800, 600))
	for i := range waves.Pix {
		waves.Pix[i] = uint8(128 + 90*math.Sin(float64(i%800)/40)*math.Cos(float64(i/800)/30))
	}
	photo := encodeJPEG(t, waves)
	var sources []Source
	for _, file := range [][]byte{[]byte("one\ftwo"), photo, photo} {
		sources = append(sources, Source{Content: bytes.NewReader(file), Size: int64(len(file))})
	}
	opt, err := Wishes(Words{ImageEach: ",darker"})
	if err != nil {
		t.Fatal(err)
	}
	info, err := Join(t.Context(), sources, io.Discard, opt)
	if err != nil || len(info.Notes) != 1 || info.Losses != nil {
		t.Fatalf("got %+v, %v", info, err)
	}
	want := []DocumentInfo{{Pages: 2}, {Pages: 1, Scanned: true}, {Pages: 1, Scanned: true, Halftone: 1, Advice: info.Notes[0]}}
	if !slices.Equal(info.Documents, want) {
		t.Errorf("the documents are %+v", info.Documents)
	}
	checkNotes(t, "halftone", info.Notes, "file 3: the image on page 4 is sent in shades of grey")
}
