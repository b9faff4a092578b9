package imaging

import (
	"bytes"
	"fmt"
	"image"
	"image/png"
	"slices"
	"strings"
	"testing"

	"golang.org/x/image/draw"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestCoarseImageKeepsDigits has tesseract read small amounts from an image of 96 dpi.
func TestCoarseImageKeepsDigits(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	requirePeer(t, "tesseract")
	opt := pdfOptions(t)
	amounts, img := coarseStatement(t, opt)
	var file bytes.Buffer
	if err := png.Encode(&file, img); err != nil {
		t.Fatal(err)
	}
	inPDF := func(entries, content string) []byte {
		var w pdftest.Writer
		pixels := w.Stream("/Subtype/Image/Width 800/Height 240/ColorSpace/DeviceGray/BitsPerComponent 8", string(img.Pix))
		form := w.Stream(fmt.Sprintf("/Subtype/Form/BBox[0 0 1 1]/Resources<</XObject<</P %d 0 R>>>>", pixels), "/P Do")
		const page = "<</Type/Page/Parent 2 0 R%s/Contents %d 0 R/Resources<</XObject<</P %d 0 R/F %d 0 R>>>>>>"
		return w.Document(w.Add(fmt.Sprintf(page, entries, w.Stream("", content), pixels, form)))
	}
	for _, c := range []struct {
		name string
		doc  []byte
		turn Turn
	}{
		{"file", file.Bytes(), Upright},
		{"PDF", inPDF("/MediaBox[0 0 600 800]", "600 0 0 180 -9 600 cm /P Do"), Upright},
		{"form on a rotated page", inPDF("/MediaBox[0 0 800 600]/Rotate 90", "0 600 -180 0 200 0 cm /F Do"), Upright},
		{"rotated by the sender", inPDF("/MediaBox[0 0 800 600]", "0 600 -180 0 200 0 cm /P Do"), Right},
	} {
		opt.Turn = c.turn
		_, pages := faxOf(t, c.doc, opt)
		text, right := readPage(t, pages[0]), 0
		for _, amount := range amounts {
			if strings.Contains(text, amount) {
				right++
			}
		}
		if right < len(amounts)*3/4 {
			t.Errorf("%s: only %d of %d amounts are read", c.name, right, len(amounts))
		}
	}
}

// coarseStatement returns amounts and an image of 800 by 240 pixels that shows them in 8-point type.
func coarseStatement(t *testing.T, opt Options) (amounts []string, coarse *image.Gray) {
	t.Helper()
	page := pdftest.Page{Width: 600, Height: 180}
	for i := range 64 {
		amounts = append(amounts, fmt.Sprintf("%d5%d.%d5", 1+i%9, i%10, 3+i%7))
		page.Content += fmt.Sprintf("BT /F1 8 Tf %d %d Td (%s) Tj ET ", 50+i%8*61, 160-i/8*17, amounts[i])
	}
	return amounts, resized(draw.CatmullRom, greyPage(t, pdftest.Document(page), opt), 800, 240)
}

// greyPage renders a PDF page of 600 by 180 points at 384 dpi.
func greyPage(t *testing.T, file []byte, opt Options) *image.Gray {
	t.Helper()
	doc, err := opt.Opener.PDF.Open(t.Context(), bytes.NewReader(file), int64(len(file)), "")
	if err != nil {
		t.Fatal(err)
	}
	defer doc.Close()
	fine := image.NewGray(image.Rect(0, 0, 3200, 960))
	err = doc.Gray(t.Context(), 0, 3200, 960, func(y int, rows []uint8) error {
		copy(fine.Pix[y*fine.Stride:], rows)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return fine
}

func resized(filter draw.Scaler, img *image.Gray, width, height int) *image.Gray {
	out := image.NewGray(image.Rect(0, 0, width, height))
	filter.Scale(out, out.Rect, img, img.Rect, draw.Src, nil)
	return out
}

// TestCoarseImageKeepsCommas checks that commas in 8-point Times reach further below the line than points.
func TestCoarseImageKeepsCommas(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const count, width, height = 100, 1700, 490
	place := func(i int) (x, y float64) { return 20 + float64(i%10)*55.1, 15 + float64(i/10)*15.83 }
	opt := pdfOptions(t)
	lowestRows := func(text string, dpi int) (rows [count]int) {
		content := ""
		for i := range count {
			x, y := place(i)
			content += fmt.Sprintf("BT /T 8 Tf %f %f Td (%s) Tj ET ", x, 180-y, text)
		}
		const font = "/Font<</T<</Type/Font/Subtype/Type1/BaseFont/Times-Roman>>>>"
		const page = "<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 180]/Contents %d 0 R/Resources<<" + font + ">>>>"
		var w pdftest.Writer
		fine := greyPage(t, w.Document(w.Add(fmt.Sprintf(page, w.Stream("", content)))), opt)
		coarse := resized(draw.CatmullRom, fine, 600*dpi/72, 180*dpi/72)
		enlarged := resized(draw.BiLinear, coarse, width, height)
		g := threshold.Gray{Width: width, Height: height, Stride: width, Pix: enlarged.Pix}
		images := []threshold.Image{{Box: enlarged.Rect, Pixels: len(coarse.Pix)}}
		b, _ := threshold.RenderImages(g, enlarged.Rect, images, t4.Fine, threshold.Auto)
		for i := range count {
			x, y := place(i)
			left, top := int(x*width/600), int(y*height/180)-5
			for row := top; row < top+15; row++ {
				for column := left; column < left+50; column++ {
					if blackAt(b, column, row) {
						rows[i] = row
					}
				}
			}
		}
		return rows
	}
	for _, dpi := range []int{96, 120} {
		commas, points, tails := lowestRows("1,250", dpi), lowestRows("1.250", dpi), 0
		for i := range count {
			if commas[i] <= points[i] {
				t.Errorf("%d dpi: comma %d looks like a point", dpi, i)
			}
			if commas[i] >= points[i]+2 {
				tails++
			}
		}
		if tails < count/2 {
			t.Errorf("%d dpi: only %d of %d commas have a tail of two pixels", dpi, tails, count)
		}
	}
}

// TestSmallImageKeepsCountersOpen enlarges bold digits of a few pixels, each on another fraction of a pixel.
// A digit that is filled in has more ink than its copies.
func TestSmallImageKeepsCountersOpen(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const columns, rows = 6, 5
	content := ""
	for i := range columns * rows {
		content += fmt.Sprintf("BT /B 12 Tf %f %f Td (P 400 609) Tj ET ", 20+float64(i%columns)*100+float64(i)*0.29, 158-float64(i/columns)*36-float64(i%4)*0.4)
	}
	const font = "/Font<</B<</Type/Font/Subtype/Type1/BaseFont/Helvetica-Bold>>>>"
	const page = "<</Type/Page/Parent 2 0 R/MediaBox[0 0 600 180]/Contents %d 0 R/Resources<<" + font + ">>>>"
	var w pdftest.Writer
	fine := greyPage(t, w.Document(w.Add(fmt.Sprintf(page, w.Stream("", content)))), pdfOptions(t))
	sensor := &draw.Kernel{Support: 0.5, At: func(float64) float64 { return 1 }} // averages the area of each pixel
	for _, dpi := range []int{42, 45, 50, 55} {
		_, pages := faxOf(t, encodePNG(t, resized(sensor, fine, 600*dpi/72, 180*dpi/72)), Options{Turn: Upright})
		b, ink := pages[0], make([]int, columns*rows)
		for i := range b.Width * b.Height {
			if x, y := i%b.Width, i/b.Width; blackAt(b, x, y) {
				ink[y*rows/b.Height*columns+x*columns/b.Width]++
			}
		}
		slices.Sort(ink)
		if median, most := ink[len(ink)/2], ink[len(ink)-1]; 100*most > 115*median {
			t.Errorf("%d dpi: a number has %d black pixels, and most have %d", dpi, most, median)
		}
	}
}
