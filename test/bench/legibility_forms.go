package main

import (
	"fmt"
	"image"
	"io"
	"math"
	"math/rand/v2"
	"path/filepath"
	"strings"

	"golang.org/x/image/font/gofont/gobold"
	"golang.org/x/image/font/gofont/goitalic"

	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// minPaleWords is the percentage of pale entries that must be recognized in the mode Darker.
const minPaleWords = 80

// paleForms are photographs of ruled forms with pale entries.
var paleForms = []struct {
	name        string
	rules, pen  uint8   // greys on white paper
	light, grit float64 // the paper's brightness, and the camera's noise
}{
	{"pale pen on a black form", 20, 225, 215, 1.5},
	{"pale pen on a black form, dim room", 20, 220, 150, 1.5},
	{"carbon copy of a form", 205, 215, 170, 1.5},
	{"pencil on a grey form", 130, 215, 190, 2},
}

// measurePaleForms counts the entries that tesseract recognizes in the modes Automatic and Darker.
func measurePaleForms(ours *converter, only string, out io.Writer) (bars []bar, err error) {
	darker := *ours
	darker.mode = threshold.Darker
	makers := []maker{
		{"auto", func(name, to string) error { return ours.convert(document{name + ".pdf", 1}, to) }},
		{"darker", func(name, to string) error { return darker.convert(document{name + ".pdf", 1}, to) }},
		{"ImageMagick", withMagick},
	}
	for i, f := range paleForms {
		if !strings.Contains(f.name, only) {
			continue
		}
		form := condition{name: f.name, make: func(r *rand.Rand) *image.Gray {
			return grain(blur(unevenlyLit(filledForm(r, f.rules, f.pen), f.light)), r, f.grit)
		}}
		read, _, all, err := form.measure(filepath.Join(ours.dir, fmt.Sprint("form-", i+1)), makers)
		if err != nil {
			return bars, fmt.Errorf("%s: %w", f.name, err)
		}
		fmt.Fprintf(out, "%-36s of %d words: automatic %d, darker %d, ImageMagick %d\n", f.name, all, read[0], read[1], read[2])
		bars = append(bars, atLeast(f.name+": read with darker, %", 100*float64(read[1])/float64(all), minPaleWords))
	}
	return bars, nil
}

// filledForm returns a form with rules 9 mm apart, and the letter between them. It simulates handwriting with
// italic type of uneven pressure on a wavering baseline, because tesseract cannot read real handwriting.
func filledForm(r *rand.Rand, rules, pen uint8) *image.Gray {
	const top, pitch = 50, 106 // pixels
	entries, form := blank(255), blank(255)
	typeset(entries, goitalic.TTF, 14, pitch*pagePoints, 460, top+70, pen, letter...)
	for row := range len(letter) + 1 {
		box(form, 100, float64(top+row*pitch), pageWidth-100, float64(top+row*pitch+4), float64(rules))
	}
	typeset(form, gobold.TTF, 10, pitch*pagePoints, 120, top+70, rules, strings.Fields(strings.Repeat("Remarks ", len(letter)))...)
	phase := 6 * r.Float64()
	for i := range form.Pix {
		x, y := float64(i%pageWidth), float64(i/pageWidth)
		depth := 255 - bilinear(entries, x, max(0, y+3*math.Sin(x/70+y/90+phase)))
		pressure := 1 + 0.15*math.Sin(x/45+y/60)
		form.Pix[i] = min(form.Pix[i], uint8(255-depth*pressure))
	}
	return form
}
