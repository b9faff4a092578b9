package main

import (
	"fmt"
	"io"
	"math/bits"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// Targets for a stamp across text, in percent.
const (
	minStampInk     = 15 // of the stamp's area beside the text is black
	minStampedWords = 80 // of the page's words are recognized
)

// stampInks are colours as they appear on white paper.
var stampInks = []struct{ name, rgb string }{
	{"red", "1 .5 .5"},
	{"blue", ".35 .42 .85"},
	{"green", ".35 .7 .45"},
	{"violet", ".65 .45 .8"},
	{"orange", "1 .7 .35"},
	{"grey", ".8 .8 .8"},
}

// measureStamps converts a letter with a stamp across its text. It measures how much of the stamp is black,
// and counts the words that tesseract recognizes.
func measureStamps(ours *converter, only string, out io.Writer) (bars []bar, err error) {
	const stamp = " rg /Ink gs BT /Bold 36 Tf .985 .174 -.174 .985 70 95 Tm (CANCELLED) Tj ET"
	text := "BT /Body 11 Tf 14 TL 50 195 Td (" + strings.Join(letter, ")' (") + ")' ET "
	for _, kind := range []string{"typed", "scanned"} {
		var bare, shape *t4.Bitmap
		for _, ink := range stampInks {
			row := "stamp, " + ink.name + ", " + kind
			if !strings.Contains(row, only) {
				continue
			}
			name, scan := filepath.Join(ours.dir, "stamp-"+ink.name+"-"+kind), kind == "scanned"
			if bare == nil {
				bare, err = ours.faxOf(name, text, scan)
				if err != nil {
					return bars, err
				}
				shape, err = ours.faxOf(name, "0 0 0"+stamp, scan)
				if err != nil {
					return bars, err
				}
			}
			stamped, err := ours.faxOf(name, text+ink.rgb+stamp, scan)
			if err != nil {
				return bars, err
			}
			read, all, err := condition{}.read(name + ".tif")
			if err != nil {
				return bars, err
			}
			black := blackShare(stamped, shape, bare)
			fmt.Fprintf(out, "%-30s %5d %7d   %3.0f %% of the stamp is black\n", row, all, read, black)
			bars = append(bars,
				atLeast(row+": % black", black, minStampInk),
				atLeast(row+": % of words read", 100*float64(read)/float64(all), minStampedWords))
		}
	}
	return bars, nil
}

// faxOf converts a typed page with the given content, or a scan of it, to name.tif and returns the fax page.
func (p *converter) faxOf(name, content string, scan bool) (*t4.Bitmap, error) {
	doc := typed("Helvetica", content)
	if scan {
		img, err := rasterize(name, doc, 200)
		if err != nil {
			return nil, err
		}
		doc = embedded(grain(blur(tone(img, 0.9, 15)), rand.New(rand.NewPCG(1, 2)), 3))
	}
	if err := os.WriteFile(name+".pdf", doc, 0o600); err != nil {
		return nil, err
	}
	if err := p.convert(document{name + ".pdf", 1}, name); err != nil {
		return nil, err
	}
	return firstPage(name + ".tif")
}

// blackShare returns the percentage of black in page, among the pixels that are black in shape and white in except.
func blackShare(page, shape, except *t4.Bitmap) float64 {
	black, all := 0, 0
	for i, pixels := range page.Pix {
		free := shape.Pix[i] &^ except.Pix[i]
		black += bits.OnesCount8(pixels & free)
		all += bits.OnesCount8(free)
	}
	return 100 * float64(black) / float64(all)
}
