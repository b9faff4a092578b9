package main

import (
	"context"
	"errors"
	"fmt"
	"image"
	"image/png"
	"os"
	"path/filepath"
	"strings"
	"time"

	"golang.org/x/image/draw"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node"
)

// formPage scales a scanned form to the width of a fax, after turning it clockwise by quarters.
func formPage(scan image.Image, quarters int, res t4.Resolution) modem.Page {
	const threshold = 150
	size := scan.Bounds().Size()
	width := res.Width(t4.A4)
	scale := float64(width) / float64(size.X) // a sideways form keeps the size of its print
	for range quarters {
		turned := image.NewGray(image.Rect(0, 0, size.Y, size.X))
		for y := range size.Y {
			for x := range size.X {
				turned.Set(size.Y-1-y, x, scan.At(x, y))
			}
		}
		scan, size = turned, turned.Rect.Size()
	}
	grey := image.NewGray(image.Rect(0, 0, int(float64(size.X)*scale), int(float64(size.Y)*scale)*res.Y/res.X))
	draw.CatmullRom.Scale(grey, grey.Rect, scan, scan.Bounds(), draw.Src, nil)
	b := t4.NewBitmap((grey.Rect.Dx()+7)/8*8, grey.Rect.Dy())
	for i, level := range grey.Pix {
		if x := i % grey.Stride; level <= threshold {
			b.Row(i / grey.Stride)[x/8] |= 0x80 >> (x % 8)
		}
	}
	return modem.Page{Image: b, Resolution: res}
}

func readForm(name string) (image.Image, []string, error) {
	file, err := os.Open(name)
	if err != nil {
		return nil, nil, err
	}
	defer file.Close()
	scan, err := png.Decode(file)
	text, textErr := os.ReadFile(strings.TrimSuffix(name, ".png") + ".txt")
	return scan, wordsOf(string(text)), errors.Join(err, textErr)
}

// measureForms reads r.pages of the forms, evenly spread over the directory, in every orientation.
// The forms are the user's own, so their results have no target.
func (r *ocrRun) measureForms(only string) error {
	if r.forms == "" {
		return nil
	}
	names, _ := filepath.Glob(filepath.Join(r.forms, "*.png")) // a bad pattern finds none
	if len(names) < r.pages {
		return fmt.Errorf("%s has fewer than %d PNG files", r.forms, r.pages)
	}
	read, _, err := node.Reading{On: true, Languages: []string{"eng"}}.Reader(context.Background(), r.dir)
	if err != nil {
		return err
	}
	const plain = 4 // follows faxmesh's four orientations
	fmt.Fprintf(r.out, "%-28s %6s %10s %10s %10s %10s %10s\n", "words found", "of", "upright", "90", "180", "270", "tesseract")
	for _, res := range ocrResolutions {
		row := "real forms, " + res.name
		if !strings.Contains(row, only) {
			continue
		}
		var found [plain + 1]int
		var spent [plain + 1]time.Duration
		total, file := 0, filepath.Join(r.dir, "form.tif")
		for n := range r.pages {
			scan, words, err := readForm(names[(2*n+1)*len(names)/(2*r.pages)])
			for i := 0; i <= plain && err == nil; i++ {
				pages := []modem.Page{formPage(scan, i%plain, res.Resolution)}
				recognize := func() (string, error) { return readText(read, pages) }
				if i == plain {
					recognize = func() (string, error) { return singleThreaded("tesseract", file, "stdout", "-l", "eng") }
					if err := writePages(file, pages); err != nil {
						return err
					}
				}
				var text string
				before := ownProcessorTime() + childProcessorTime()
				text, err = recognize()
				spent[i] += ownProcessorTime() + childProcessorTime() - before
				found[i] += countFound(words, wordsOf(text))
			}
			if total += len(words); err != nil {
				return fmt.Errorf("%s: %w", row, err)
			}
		}
		fmt.Fprintf(r.out, "%-28s %6d %10d %10d %10d %10d %10d\n", row, total, found[0], found[1], found[2], found[3], found[plain])
		r.bars = append(r.bars, info(row+": words, relative to tesseract", float64(found[0])/float64(found[plain])),
			info(row+": processor time, relative to tesseract", spent[0].Seconds()/spent[plain].Seconds()),
			info(row+": % of those words in the worst orientation", 100*float64(min(found[1], found[2], found[3]))/float64(found[0])),
			info(row+": processor time in the slowest orientation, relative to tesseract", max(spent[1], spent[2], spent[3]).Seconds()/spent[plain].Seconds()))
	}
	return nil
}
