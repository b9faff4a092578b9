package main

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/draw"
	"image/png"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
)

// The amounts on a statement, and the targets for an image of screenDPI.
const (
	amounts         = 96
	screenDPI       = 96
	minRightAmounts = 80
	maxOtherAmounts = 4
)

// The size of a typed page in points. It has whole pixels at each measured resolution.
const typedWidth, typedHeight = 588, 216

var amountPattern = regexp.MustCompile(`\d{3}\.\d\d`)

// measureAmounts converts coarse images of a statement in 8-point type, as a file and inside a PDF. It counts
// the amounts that tesseract reads correctly, and those that it reads as other amounts.
func measureAmounts(ours *converter, only string, out io.Writer) (bars []bar, err error) {
	values, content := statement()
	for _, dpi := range []int{72, screenDPI, 120, 150} {
		for _, typeface := range []string{"Helvetica", "Times-Roman", "Courier"} {
			row := fmt.Sprintf("amounts, %d dpi, %s", dpi, typeface)
			if !strings.Contains(row, only) {
				continue
			}
			name := filepath.Join(ours.dir, fmt.Sprint("amounts-", dpi, "-", typeface))
			if err := writeCoarse(name, typed(typeface, content), dpi); err != nil {
				return bars, fmt.Errorf("%s: %w", row, err)
			}
			fmt.Fprintf(out, "%-30s %5d", row, amounts)
			for _, format := range []string{"png", "pdf"} {
				to := name + "-" + format
				if err := ours.convert(document{name + "." + format, 1}, to); err != nil {
					return bars, fmt.Errorf("%s: %w", row, err)
				}
				text, err := recognize(to + ".tif")
				if err != nil {
					return bars, err
				}
				read := amountPattern.FindAllString(strings.ReplaceAll(text, ",", "."), -1)
				right := matches(values, read)
				fmt.Fprintf(out, "   %s: %2d right, %2d others", format, right, len(read)-right)
				if dpi == screenDPI {
					bars = append(bars,
						atLeast(row+", "+format+": right", float64(right), minRightAmounts),
						atMost(row+", "+format+": read as others", float64(len(read)-right), maxOtherAmounts))
				} else {
					bars = append(bars, info(row+", "+format+": right", float64(right)))
				}
			}
			fmt.Fprintln(out)
		}
	}
	return bars, nil
}

// statement returns random amounts and a content stream that shows them. Digits that are easily confused
// are the most frequent.
func statement() (values []string, content string) {
	const digits, columns = "0123456789355568", 8
	r := rand.New(rand.NewPCG(1, 2))
	digit := func() byte { return digits[r.IntN(len(digits))] }
	for i := range amounts {
		value := string([]byte{max(digit(), '1'), digit(), digit(), '.', digit(), digit()})
		x, y := 40+float64(i%columns)*65.3, typedHeight-24-float64(i/columns)*15.1
		values = append(values, value)
		content += fmt.Sprintf("0.1 g BT /Body 8 Tf %.1f %.1f Td (%s) Tj ET\n", x, y, value)
	}
	return values, content
}

// typed returns a one-page PDF document with the fonts Body and Bold, and the graphics state Ink, which overprints.
func typed(typeface, content string) []byte {
	const font = "<</Type/Font/Subtype/Type1/BaseFont/%s>>"
	resources := fmt.Sprintf("/Font<</Body"+font+"/Bold"+font+">>/ExtGState<</Ink<</BM/Multiply>>>>", typeface, "Helvetica-Bold")
	return onePage(&pdftest.Writer{}, resources, content)
}

// embedded returns a PDF document whose page is filled by img.
func embedded(img *image.Gray) []byte {
	const entries = "/Subtype/Image/Width %d/Height %d/ColorSpace/DeviceGray/BitsPerComponent 8"
	var w pdftest.Writer
	object := w.Stream(fmt.Sprintf(entries, img.Rect.Dx(), img.Rect.Dy()), string(img.Pix))
	return onePage(&w, fmt.Sprintf("/XObject<</P %d 0 R>>", object), fmt.Sprintf("%d 0 0 %d 0 0 cm /P Do", typedWidth, typedHeight))
}

// onePage completes w with a page.
func onePage(w *pdftest.Writer, resources, content string) []byte {
	const page = "<</Type/Page/Parent 2 0 R/MediaBox[0 0 %d %d]/Contents %d 0 R/Resources<<%s>>>>"
	return w.Document(w.Add(fmt.Sprintf(page, typedWidth, typedHeight, w.Stream("", content), resources)))
}

// writeCoarse writes an image of doc to name.png and name.pdf.
func writeCoarse(name string, doc []byte, dpi int) error {
	img, err := rasterize(name, doc, dpi)
	if err != nil {
		return err
	}
	return os.WriteFile(name+".pdf", embedded(img), 0o600)
}

// rasterize writes an image of doc to name.png and returns it. As in a scanner, each pixel is the mean of its area.
func rasterize(name string, doc []byte, dpi int) (*image.Gray, error) {
	defer os.Remove(name + ".pgm")
	err := errors.Join(
		os.WriteFile(name+".pdf", doc, 0o600),
		execute("pdftoppm", "-gray", "-singlefile", "-r", fmt.Sprint(4*dpi), name+".pdf", name),
		execute("convert", name+".pgm", "-scale", "25%", "-units", "PixelsPerInch", "-density", fmt.Sprint(dpi), name+".png"))
	if err != nil {
		return nil, err
	}
	file, err := os.ReadFile(name + ".png")
	if err != nil {
		return nil, err
	}
	decoded, err := png.Decode(bytes.NewReader(file))
	if err != nil {
		return nil, err
	}
	img := image.NewGray(decoded.Bounds())
	draw.Draw(img, img.Rect, decoded, image.Point{}, draw.Src)
	return img, nil
}
