package main

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"image/jpeg"
	"math"
	"math/rand/v2"
	"slices"
	"strings"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
)

// The test pages are 300 dpi images, as wide as A4 and a third as long.
const (
	scanned    = 300
	pageWidth  = 2480
	pageHeight = 1180
	pagePoints = 72.0 / scanned
)

// letter is the text of the pages, with figures that must be read exactly. It avoids 0,
// because tesseract misreads this font's slashed zero.
var letter = strings.Split(`Referral for Erika Muster, born 12.8.1964, insured since 1998
Thank you for seeing this patient, who has pain in the left wrist.
She takes 2.5 mg of ramipril once a day and 475 mg of metformin.
Creatinine 1.86 mg/dl, potassium 4.3 mmol/l, haemoglobin 13.8 g/dl
Please note the allergy to penicillin. Blood pressure 138/86.
The tenant pays 745.19 a month, due on the third working day.
The deposit of 2,235.57 is payable in three equal parts.
Meter readings: water 31387.4, gas 91923, electricity 48817.
Account 4711 8815, file number 17 C 294/26, hearing at 11:35.
The court asks for an answer within 14 days of this letter.`, "\n")

// condition is a test page with a realistic defect.
type condition struct {
	name string
	make func(r *rand.Rand) *image.Gray
	code string // prefix of the codes on the page, which end in their numbers; "" for a text page
}

// conditions returns all test pages.
func conditions() []condition {
	return []condition{
		{"clean letter", func(*rand.Rand) *image.Gray { return written(10.5, 255, 0) }, ""},
		{"small print, 6 points", func(*rand.Rand) *image.Gray { return written(6, 255, 20) }, ""},
		{"thin toner", func(r *rand.Rand) *image.Gray { return grain(blur(written(10.5, 245, 150)), r, 3) }, ""},
		{"thin toner, paper made white", func(r *rand.Rand) *image.Gray { return tone(grain(blur(written(10.5, 243, 160)), r, 5), 1.1, 0) }, ""},
		{"pencil", func(r *rand.Rand) *image.Gray { return grain(pencil(written(12, 240, 130), r), r, 3) }, ""},
		{"carbon copy", func(r *rand.Rand) *image.Gray {
			return grain(blur(blur(blur(pencil(written(11, 205, 90), r)))), r, 5)
		}, ""},
		{"light grey letters", func(*rand.Rand) *image.Gray { return written(10.5, 255, 185) }, ""},
		{"recycled paper", func(r *rand.Rand) *image.Gray { return grain(blur(written(10.5, 168, 40)), r, 8) }, ""},
		{"dark coloured paper", func(r *rand.Rand) *image.Gray { return grain(blur(written(10.5, 115, 25)), r, 3) }, ""},
		{"watermark", func(*rand.Rand) *image.Gray { return watermarked() }, ""},
		{"dark screen", func(*rand.Rand) *image.Gray { return darkScreen() }, ""},
		{"millimetre paper", func(*rand.Rand) *image.Gray { return millimetres(205, 170) }, ""},
		{"pale graph paper", func(*rand.Rand) *image.Gray { return millimetres(234, 216) }, ""},
		{"photograph in daylight", func(r *rand.Rand) *image.Gray { return photographed(r, 225, 0.75) }, ""},
		{"photograph with a shadow", func(r *rand.Rand) *image.Gray { return photographed(r, 200, 0.4) }, ""},
		{"photograph in a dim room", func(r *rand.Rand) *image.Gray { return photographed(r, 105, 0.6) }, ""},
		{"faint photograph", func(r *rand.Rand) *image.Gray { return faint(r, 190, 200) }, ""},
		{"faint photograph in a dim room", func(r *rand.Rand) *image.Gray { return faint(r, 135, 195) }, ""},
		{"highlighters", func(r *rand.Rand) *image.Gray { return grain(blur(marked(r, 226, 190, 160, 145)), r, 3) }, ""},
		{"felt pen over other lines", func(r *rand.Rand) *image.Gray { return grain(blur(redacted(r)), r, 3) }, ""},
		{"coloured table", func(r *rand.Rand) *image.Gray { return filled(r, 0, 208, 232, 143, 189, 180) }, ""},
		{"white text on dark bars", func(r *rand.Rand) *image.Gray { return filled(r, 255, 0, 64, 110, 143) }, ""},
		{"black text on dark bars", func(r *rand.Rand) *image.Gray { return filled(r, 0, 105, 110, 125) }, ""},
		{"card, close up", func(r *rand.Rand) *image.Gray { return grain(card(blank(250), 16, 160, 70, 115), r, 3) }, ""},
		{"card, tinted and out of focus", func(r *rand.Rand) *image.Gray { return grain(card(blank(205), 50, 30, 90), r, 4) }, ""},
		{"card with a pattern", func(r *rand.Rand) *image.Gray { return grain(card(waves(40, 7, 170), 8, 30, 80), r, 3) }, ""},
		{"safety paper, words", func(*rand.Rand) *image.Gray { return overprinted(microprint()) }, ""},
		{"safety paper, waves", func(*rand.Rand) *image.Gray { return overprinted(waves(24, 2, 185)) }, ""},
		{"safety paper, scanned", func(r *rand.Rand) *image.Gray {
			return grain(blur(tone(overprinted(waves(30, 3, 170)), 0.85, 20)), r, 3)
		}, ""},
		{"bar codes with bars of 0.21 mm", func(r *rand.Rand) *image.Gray { return grain(barCodes(2.48, 2.48, 2.48, 2.48), r, 3) }, barText},
		{"narrow bar codes", func(r *rand.Rand) *image.Gray { return grain(blur(barCodes(3, 3.5, 4, 5)), r, 3) }, barText},
		{"QR codes", func(r *rand.Rand) *image.Gray { return grain(blur(qrCodes()), r, 3) }, qrText},
		{"QR codes on grey paper", func(r *rand.Rand) *image.Gray { return grain(blur(tone(qrCodes(), 0.45, 50)), r, 3) }, qrText},
	}
}

// Prefixes of the codes' contents. Each code appends its number, from 10 up.
const (
	barText = "FAX-2026-08"
	qrText  = "https://example.org/claim/2026-0047"
	codes   = 8 // on a page
)

// blank returns a uniformly grey page.
func blank(grey uint8) *image.Gray {
	p := image.NewGray(image.Rect(0, 0, pageWidth, pageHeight))
	draw.Draw(p, p.Rect, image.NewUniform(color.Gray{Y: grey}), image.Point{}, draw.Src)
	return p
}

// typeset draws lines of text starting at x, y, with leading points between baselines.
func typeset(p draw.Image, typeface []byte, points, leading float64, x, y int, grey uint8, lines ...string) {
	f, err := opentype.Parse(typeface)
	if err != nil {
		panic(err) // the fonts are built in
	}
	face, err := opentype.NewFace(f, &opentype.FaceOptions{Size: points, DPI: scanned, Hinting: font.HintingNone})
	if err != nil {
		panic(err)
	}
	pen := font.Drawer{Dst: p, Src: image.NewUniform(color.Gray{Y: grey}), Face: face}
	for i, l := range lines {
		pen.Dot = fixed.P(x, y+int(float64(i)*leading*scanned/72))
		pen.DrawString(l)
	}
}

// written returns the letter at the given font size.
func written(points float64, paper, ink uint8) *image.Gray {
	p := blank(paper)
	typeset(p, goregular.TTF, points, max(1.7*points, 16), 220, 130, ink, letter...)
	return p
}

// pencil lightens the ink unevenly, like pencil on grainy paper.
func pencil(p *image.Gray, r *rand.Rand) *image.Gray {
	paper := p.Pix[0]
	for i, v := range p.Pix {
		if v < paper {
			p.Pix[i] = v + uint8(float64(paper-v)*0.45*r.Float64())
		}
	}
	return blur(p)
}

// blur averages each pixel with its neighbours.
func blur(p *image.Gray) *image.Gray {
	out := image.NewGray(p.Rect)
	copy(out.Pix, p.Pix)
	for y := 1; y < p.Rect.Dy()-1; y++ {
		for x := 1; x < p.Rect.Dx()-1; x++ {
			at, sum := y*p.Stride+x, 0
			for _, row := range []int{at - p.Stride, at, at + p.Stride} {
				sum += int(p.Pix[row-1]) + 2*int(p.Pix[row]) + int(p.Pix[row+1])
			}
			out.Pix[at] = uint8((sum + int(p.Pix[at-1]) + 2*int(p.Pix[at]) + int(p.Pix[at+1]) + 8) / 16)
		}
	}
	return out
}

// grain adds sensor noise.
func grain(p *image.Gray, r *rand.Rand, strength float64) *image.Gray {
	for i, v := range p.Pix {
		p.Pix[i] = uint8(min(255, max(0, float64(v)+r.NormFloat64()*strength)))
	}
	return p
}

// tone scales each grey level by factor and adds more.
func tone(p *image.Gray, factor float64, more float64) *image.Gray {
	for i, v := range p.Pix {
		p.Pix[i] = uint8(min(255, max(0, float64(v)*factor+more)))
	}
	return p
}

// watermarked returns the letter over a light grey watermark.
func watermarked() *image.Gray {
	p := blank(255)
	typeset(p, gobold.TTF, 150, 0, 180, 900, 215, "SAMPLE")
	return overprinted(p)
}

// overprinted prints the letter on p.
func overprinted(p *image.Gray) *image.Gray {
	typeset(p, goregular.TTF, 10.5, 17.85, 220, 130, 0, letter...)
	return p
}

// microprint returns paper that repeats a name in small, pale letters.
func microprint() *image.Gray {
	p := blank(255)
	typeset(p, goregular.TTF, 6, 7, 0, 20, 195, slices.Repeat([]string{strings.Repeat("COUNTY HOSPITAL ", 12)}, 40)...)
	return p
}

// waves returns paper with wavy lines, whose pitch and thickness are in pixels.
func waves(pitch, thickness int, grey uint8) *image.Gray {
	p := blank(255)
	for i := range p.Pix {
		if (i/pageWidth+int(30+30*math.Sin(float64(i%pageWidth)/40)))%pitch < thickness {
			p.Pix[i] = grey
		}
	}
	return p
}

var cardText = []string{"Valley Health Plan Silver", "Member 73318946 Group 5582", "Erika Muster since 1998", "Copay 25 Urgent care 75", "Claims 866 555 2147"}

// card prints cardText on p in large, bold letters of alternating greys, and blurs it softness times.
func card(p *image.Gray, softness int, inks ...uint8) *image.Gray {
	for i, line := range cardText {
		typeset(p, gobold.TTF, 36, 0, 120, 200+210*i, inks[i%len(inks)], line)
	}
	for range softness {
		p = blur(p)
	}
	return p
}

// darkScreen returns the letter as a phone's chat screen in dark mode, with every other
// line as a grey note.
func darkScreen() *image.Gray {
	p := blank(18)
	for i, l := range letter {
		y := 60 + i*110
		ground, ink := uint8(18), uint8(135)
		if i%2 == 0 {
			ground, ink = 42+20*uint8(i%4), 235
			draw.Draw(p, image.Rect(180, y, 2200, y+84), image.NewUniform(color.Gray{Y: ground}), image.Point{}, draw.Src)
		}
		typeset(p, goregular.TTF, 10.5, 0, 220, y+55, ink, l)
	}
	return p
}

// millimetres returns the letter on graph paper whose lines have the given greys.
func millimetres(minor, major uint8) *image.Gray {
	p := blank(255)
	const mm = scanned / 25.4
	for i := range 210 {
		wide, grey := 1, minor
		if i%5 == 0 {
			wide, grey = 2, major
		}
		at := int(float64(i) * mm)
		draw.Draw(p, image.Rect(at, 0, at+wide, pageHeight), image.NewUniform(color.Gray{Y: grey}), image.Point{}, draw.Src)
		draw.Draw(p, image.Rect(0, at, pageWidth, at+wide), image.NewUniform(color.Gray{Y: grey}), image.Point{}, draw.Src)
	}
	typeset(p, goregular.TTF, 10.5, 17.85, 220, 130, 10, letter...)
	return p
}

// photographed returns a skewed photograph of the letter on a table. The paper's brightness
// falls from light to the fraction least of that, across the edge of a shadow.
func photographed(r *rand.Rand, light, least float64) *image.Gray {
	page := written(11.5, 255, 40)
	p := blank(0)
	for y := range pageHeight {
		for x := range pageWidth {
			u, v := float64(x)/pageWidth, float64(y)/pageHeight
			// Map to paper coordinates: the top is farther away, and the page is rotated by
			// a degree.
			near := 0.94 + 0.05*v
			px := (u-0.5)/near + 0.5 + 0.012*(v-0.5)
			py := (v-0.5)/0.96 + 0.5 + 0.02*(u-0.5)
			shade := 1 - (1-least)*0.6*u*u
			if edge := 40 * (u + 0.35*v - 0.75); edge > -1 {
				shade -= (1 - least) * 0.4 * min(1, (edge+1)/2)
			}
			grey := 0.35 // the table
			if px >= 0 && py >= 0 && px < 1 && py < 1 {
				grey = float64(bilinear(page, px*pageWidth, py*pageHeight)) / 255
			}
			p.Pix[y*p.Stride+x] = uint8(light * shade * grey)
		}
	}
	return grain(blur(p), r, 4)
}

// faint returns a photograph of the letter in weak ink.
func faint(r *rand.Rand, light float64, ink uint8) *image.Gray {
	return grain(blur(unevenlyLit(written(11.5, 255, ink), light)), r, 2)
}

// unevenlyLit darkens white to light at the left edge, and to three quarters of that at the right.
func unevenlyLit(p *image.Gray, light float64) *image.Gray {
	for i, v := range p.Pix {
		p.Pix[i] = uint8(float64(v) / 255 * light * (1 - 0.25*float64(i%pageWidth)/pageWidth))
	}
	return p
}

// bilinear returns the interpolated grey level at x, y.
func bilinear(p *image.Gray, x, y float64) float64 {
	x0, y0 := min(int(x), pageWidth-2), min(int(y), pageHeight-2)
	fx, fy := min(1, x-float64(x0)), min(1, y-float64(y0))
	at := y0*p.Stride + x0
	above := float64(p.Pix[at])*(1-fx) + float64(p.Pix[at+1])*fx
	below := float64(p.Pix[at+p.Stride])*(1-fx) + float64(p.Pix[at+p.Stride+1])*fx
	return above*(1-fy) + below*fy
}

// barCodes returns a page with two Code 128 codes for each module width, in pixels.
func barCodes(widths ...float64) *image.Gray {
	p := blank(250)
	for i, wide := range widths {
		for k := range 2 {
			x0, y0 := 220+float64(k)*(1000+3.3), 80+i*260
			for m, is := range bars128(fmt.Sprint(barText, 10+2*i+k)) {
				if is {
					box(p, x0+float64(m)*wide, float64(y0), x0+float64(m+1)*wide, float64(y0+180), 15)
				}
			}
		}
	}
	return p
}

// qrCodes returns a page with QR codes of 9 to 17 mm.
func qrCodes() *image.Gray {
	p := blank(250)
	x0 := 150.0
	for i, wide := range []float64{3.7, 4.4, 5.2, 7} {
		for k := range 2 {
			y0 := 120 + float64(k)*(500+1.7)
			for y, row := range qrModules(fmt.Sprint(qrText, 10+2*i+k)) {
				for x, is := range row {
					if is {
						box(p, x0+float64(x)*wide, y0+float64(y)*wide, x0+float64(x+1)*wide, y0+float64(y+1)*wide, 15)
					}
				}
			}
		}
		x0 += 37*wide + 130
	}
	return p
}

// box paints an antialiased rectangle.
func box(p *image.Gray, x0, y0, x1, y1 float64, ink float64) {
	for y := int(y0); y < int(math.Ceil(y1)); y++ {
		for x := int(x0); x < int(math.Ceil(x1)); x++ {
			covered := (min(x1, float64(x+1)) - max(x0, float64(x))) * (min(y1, float64(y+1)) - max(y0, float64(y)))
			v := &p.Pix[y*p.Stride+x]
			*v = uint8(float64(*v) - (250-ink)*covered)
		}
	}
}

// asJPEG encodes a page as scanners and phones do.
func asJPEG(p *image.Gray) ([]byte, error) {
	var b bytes.Buffer
	err := jpeg.Encode(&b, p, &jpeg.Options{Quality: 90})
	return b.Bytes(), err
}

// asPDF wraps a JPEG image in a one-page PDF document.
func asPDF(picture []byte) []byte {
	var w pdftest.Writer
	width, height := pageWidth*pagePoints, pageHeight*pagePoints
	image := w.Stream(fmt.Sprintf("/Type/XObject/Subtype/Image/Width %d/Height %d/ColorSpace/DeviceGray/BitsPerComponent 8/Filter/DCTDecode", pageWidth, pageHeight), string(picture))
	content := w.Stream("", fmt.Sprintf("q %g 0 0 %g 0 0 cm /P Do Q\n", width, height))
	return w.Document(w.Add(fmt.Sprintf("<</Type/Page/Parent 2 0 R/MediaBox[0 0 %g %g]/Contents %d 0 R/Resources<</XObject<</P %d 0 R>>>>>>", width, height, content, image)))
}
