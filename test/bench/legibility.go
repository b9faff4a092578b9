package main

import (
	"bytes"
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// maxSizeRatio limits the encoded size of any text page, as a multiple of a clean letter's.
const maxSizeRatio = 4

// maker is a program that converts an image to a 204 x 196 dpi fax page in a TIFF file.
type maker struct {
	name string
	make func(name, to string) error // reads name.pdf or name.jpg
}

// measureLegibility generates pages with known text in realistic conditions, converts them
// with faxmesh, a plain threshold and other programs, and counts the words and codes that tesseract and
// zbarimg recognize. On each page faxmesh must match the best other program, and at least
// half of the content must be recognized. Coarse images, stamps and pale forms have their own targets.
func measureLegibility(args []string, out io.Writer) ([]bar, error) {
	flags := flag.NewFlagSet("legibility", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	only := flags.String("only", "", "measure only pages whose names contain this text")
	keep := flags.String("keep", "", "directory in which to keep the pages")
	if err := flags.Parse(args); err != nil || flags.NArg() > 0 {
		return nil, errors.Join(errors.New("usage: bench legibility [-json] [-only PART-OF-NAME] [-keep DIRECTORY]"), err)
	}
	pages := slices.DeleteFunc(conditions(), func(c condition) bool { return !strings.Contains(c.name, *only) })
	for program, of := range map[string]string{"tesseract": "tesseract-ocr", "zbarimg": "zbar-tools", "convert": "imagemagick"} {
		if _, err := exec.LookPath(program); err != nil {
			return nil, fmt.Errorf("install %s: %w", of, err)
		}
	}
	dir := *keep
	if dir == "" {
		made, err := os.MkdirTemp("", "faxmesh-legibility-")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(made)
		dir = made
	}
	ours, err := newConverter(dir)
	if err != nil {
		return nil, err
	}
	defer ours.workers.Close()
	plain := *ours
	plain.mode = threshold.Plain
	makers := []maker{
		{"faxmesh", func(name, to string) error { return ours.convert(document{name + ".pdf", 1}, to) }},
		{"plain", func(name, to string) error { return plain.convert(document{name + ".pdf", 1}, to) }},
		{"pdftoppm", func(name, to string) error { return withPoppler(document{name: name + ".pdf"}, to) }},
		{"ImageMagick", withMagick},
		{"Ghostscript", func(name, to string) error { return withGhostscript(document{name: name + ".pdf"}, to) }},
	}
	fmt.Fprintf(out, "words or codes recognized, and MMR size in bytes\n%-30s %5s", "", "of")
	for _, m := range makers {
		fmt.Fprintf(out, " %18s", m.name)
	}
	fmt.Fprintln(out)
	var bars []bar
	clean := 0
	for i, c := range pages {
		read, sizes, all, err := c.measure(filepath.Join(dir, fmt.Sprintf("%02d", i+1)), makers)
		if err != nil {
			return bars, fmt.Errorf("%s: %w", c.name, err)
		}
		fmt.Fprintf(out, "%-30s %5d", c.name, all)
		for k := range makers {
			fmt.Fprintf(out, " %7d %10d", read[k], sizes[k])
		}
		fmt.Fprintln(out)
		bars = append(bars, atLeast(c.name+": read, against the best other", float64(read[0]), float64(max(slices.Max(read[1:]), (all+1)/2))))
		if clean == 0 {
			clean = sizes[0]
		} else if c.code == "" {
			bars = append(bars, atMost(c.name+": bytes / those of the first page", float64(sizes[0])/float64(clean), maxSizeRatio))
		}
	}
	for _, measure := range []func(*converter, string, io.Writer) ([]bar, error){measureAmounts, measureStamps, measurePaleForms} {
		more, err := measure(ours, *only, out)
		bars = append(bars, more...)
		if err != nil {
			return bars, err
		}
	}
	if len(bars) == 0 {
		return nil, fmt.Errorf("no page has %q in its name", *only)
	}
	return bars, nil
}

// measure converts the page with each program and returns the items recognized and the
// encoded size for each. all is the number of items on the page.
func (c condition) measure(name string, makers []maker) (read, sizes []int, all int, err error) {
	picture, err := asJPEG(c.make(rand.New(rand.NewPCG(1, 2))))
	if err != nil {
		return nil, nil, 0, err
	}
	if err := errors.Join(os.WriteFile(name+".jpg", picture, 0o600), os.WriteFile(name+".pdf", asPDF(picture), 0o600)); err != nil {
		return nil, nil, 0, err
	}
	for _, m := range makers {
		to := name + "-" + m.name
		if err := m.make(name, to); err != nil {
			return nil, nil, 0, fmt.Errorf("%s: %w", m.name, err)
		}
		to, err = pageAt(to)
		if err != nil {
			return nil, nil, 0, fmt.Errorf("%s: %w", m.name, err)
		}
		size, err := mmr(to)
		if err != nil {
			return nil, nil, 0, fmt.Errorf("%s: %w", m.name, err)
		}
		n, of, err := c.read(to)
		if err != nil {
			return nil, nil, 0, fmt.Errorf("%s: %w", m.name, err)
		}
		read, sizes, all = append(read, n), append(sizes, size), of
	}
	return read, sizes, all, nil
}

// pageAt returns the path of a program's output; pdftoppm appends a page number.
func pageAt(to string) (string, error) {
	for _, end := range []string{".tif", "-1.tif"} {
		if _, err := os.Stat(to + end); err == nil {
			return to + end, nil
		}
	}
	return "", errors.New("no output page")
}

// withMagick converts an image with ImageMagick.
func withMagick(name, to string) error {
	size := fmt.Sprintf("%dx%d!", pageWidth*t4.Fine.X/scanned, pageHeight*t4.Fine.Y/scanned)
	return execute("convert", name+".jpg", "-resize", size, "-monochrome", "-units", "PixelsPerInch", "-density", "204x196", "-compress", "Group4", to+".tif")
}

// mmr returns the MMR-encoded size of a page in bytes.
func mmr(name string) (int, error) {
	page, err := firstPage(name)
	if err != nil {
		return 0, err
	}
	return len(t4.AppendMMR(nil, page)), nil
}

// firstPage returns the first page of a TIFF file.
func firstPage(name string) (*t4.Bitmap, error) {
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	file, err := tiff.Open(bytes.NewReader(data), int64(len(data)))
	if err != nil {
		return nil, err
	}
	page, _, err := file.Page(0)
	return page, err
}

// read returns how many of the page's words or codes are recognized in the file, and their
// total.
func (c condition) read(name string) (n, of int, err error) {
	if c.code != "" {
		return readCodes(name, c.code)
	}
	if strings.HasPrefix(c.name, "white text") { // tesseract needs dark text on a light page
		negative := name + "-negative.png"
		if err := execute("convert", name, "-fill", "black", "-draw", "color 0,0 floodfill", "-negate", negative); err != nil {
			return 0, 0, err
		}
		name = negative
	}
	text, err := recognize(name)
	if err != nil {
		return 0, 0, err
	}
	read := wordsOf(text)
	words := wordsOf(strings.Join(letter, "\n"))
	if strings.HasPrefix(c.name, "card") {
		words = wordsOf(strings.Join(cardText, "\n"))
	}
	if slices.Contains(read, hiddenWord) {
		return 0, len(words), nil // a page that reveals a redaction is worthless
	}
	return matches(words, read), len(words), nil
}

// recognize returns the text that tesseract finds in an image file.
func recognize(name string) (string, error) {
	look := exec.Command("tesseract", name, "stdout", "--psm", "6", "-l", "eng")
	look.Env = append(os.Environ(), "OMP_THREAD_LIMIT=1")
	output, err := look.Output()
	if err != nil {
		return "", fmt.Errorf("tesseract: %w", err)
	}
	return string(output), nil
}

// matches returns how many of words are in read, each element of which counts once.
func matches(words, read []string) (n int) {
	left := map[string]int{}
	for _, w := range read {
		left[w]++
	}
	for _, w := range words {
		if left[w] > 0 {
			left[w]--
			n++
		}
	}
	return n
}

// readCodes returns how many of the codes on a page are recognized, and their total.
func readCodes(name, begin string) (n, of int, err error) {
	const noCode = 4 // zbarimg's exit status
	output, err := exec.Command("zbarimg", "-q", "--raw", "--nodbus", name).Output()
	var ended *exec.ExitError
	if err != nil && (!errors.As(err, &ended) || ended.ExitCode() != noCode) {
		return 0, 0, fmt.Errorf("zbarimg: %w", err)
	}
	lines := strings.Fields(string(output))
	for i := range codes {
		if slices.Contains(lines, fmt.Sprint(begin, 10+i)) {
			n++
		}
	}
	return n, codes, nil
}

// wordsOf returns the words and numbers of text, without surrounding punctuation.
func wordsOf(text string) (words []string) {
	for _, w := range strings.Fields(text) {
		if w = strings.TrimFunc(w, func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) }); w != "" {
			words = append(words, w)
		}
	}
	return words
}
