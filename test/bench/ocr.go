package main

import (
	"context"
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
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// minPrintedPercent is the share of words that must be found on printed pages in standard resolution.
const minPrintedPercent = 96

// ocrRun holds the settings and results of the OCR benchmark.
type ocrRun struct {
	dir, forms             string
	pages, lines, patients int
	out                    io.Writer
	bars                   []bar
}

// measureOCR generates fax pages with known words and bar codes, and reads them with faxmesh,
// tesseract, OCRmyPDF and zbarimg. It measures processor time, including that of child processes.
func measureOCR(args []string, out io.Writer) ([]bar, error) {
	r := &ocrRun{out: out}
	flags := flag.NewFlagSet("ocr", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.IntVar(&r.pages, "pages", 4, "pages in each row")
	flags.IntVar(&r.lines, "lines", 30, "lines of text on each page")
	only := flags.String("only", "", "measure only rows whose names contain this text")
	flags.StringVar(&r.forms, "forms", "", "directory of scanned forms: NAME.png, and its words in NAME.txt")
	flags.IntVar(&r.patients, "patients", 200, "names and dates of birth to search for")
	if err := flags.Parse(args); err != nil || flags.NArg() > 0 || r.pages < 1 || r.lines < 1 || r.lines > 40 || r.patients < 1 {
		return nil, errors.Join(errors.New("usage: bench ocr [-json] [-pages 4] [-lines 1..40] [-forms DIR] [-patients 200] [-only PART-OF-NAME]"), err)
	}
	for program, of := range map[string]string{"tesseract": "tesseract-ocr", "ocrmypdf": "ocrmypdf", "zbarimg": "zbar-tools", "zint": "zint"} {
		if _, err := exec.LookPath(program); err != nil {
			return nil, fmt.Errorf("install %s: %w", of, err)
		}
	}
	var err error
	if r.dir, err = os.MkdirTemp("", "faxmesh-ocr-"); err != nil {
		return nil, err
	}
	defer os.RemoveAll(r.dir)
	for _, measure := range []func(string) error{r.measureWords, r.measureForms, r.measurePatients, r.measureCodes} {
		if err == nil {
			err = measure(*only)
		}
	}
	if err == nil && len(r.bars) == 0 {
		err = fmt.Errorf("no row has %q in its name", *only)
	}
	return r.bars, err
}

var ocrResolutions = []struct {
	name string
	t4.Resolution
}{{"fine", t4.Fine}, {"standard", t4.Standard}}

func (r *ocrRun) measureWords(only string) error {
	read, _, err := node.Reading{On: true, Languages: []string{"eng"}}.Reader(context.Background(), r.dir)
	if err != nil {
		return err
	}
	names := [...]string{"faxmesh", "tesseract", "OCRmyPDF"}
	fmt.Fprintf(r.out, "%-28s %6s %10s %10s %10s\n", "words found", "of", names[0], names[1], names[2])
	var spent [len(names)]time.Duration
	total := 0
	for _, kind := range printKinds {
		for _, res := range ocrResolutions {
			row := kind.name + ", " + res.name
			if !strings.Contains(row, only) {
				continue
			}
			pages, words := kind.pages(rand.New(rand.NewPCG(1, 2)), r.pages, r.lines, res.Resolution)
			file := filepath.Join(r.dir, "pages.tif")
			if err := writePages(file, pages); err != nil {
				return err
			}
			var found [len(names)]int
			for i, recognize := range [...]func() (string, error){
				func() (string, error) { return readText(read, pages) },
				func() (string, error) { return singleThreaded("tesseract", file, "stdout", "-l", "eng") },
				func() (string, error) { return withOCRmyPDF(file, kind.inverted) },
			} {
				before := ownProcessorTime() + childProcessorTime()
				text, err := recognize()
				if err != nil {
					return fmt.Errorf("%s: %s: %w", row, names[i], err)
				}
				spent[i] += ownProcessorTime() + childProcessorTime() - before
				found[i] = countFound(words, wordsOf(text))
			}
			total += len(pages)
			fmt.Fprintf(r.out, "%-28s %6d %10d %10d %10d\n", row, len(words), found[0], found[1], found[2])
			r.bars = append(r.bars, atLeast(row+": words, against the better other", float64(found[0]), float64(max(found[1], found[2]))))
			if kind.printed && res.Resolution == t4.Standard {
				r.bars = append(r.bars, atLeast(row+": % of the words", 100*float64(found[0])/float64(len(words)), minPrintedPercent))
			}
		}
	}
	if total > 0 {
		rate := func(i int) float64 { return float64(total) / spent[i].Seconds() }
		r.bars = append(r.bars, atLeast("pages per processor second, against OCRmyPDF", rate(0), rate(2)), info("pages per processor second: tesseract", rate(1)))
	}
	return nil
}

func readText(read node.PageReader, pages []modem.Page) (text string, err error) {
	for _, page := range pages {
		p, err := read(context.Background(), page)
		if err != nil {
			return "", err
		}
		text += p.Text()
	}
	return text, nil
}

// withOCRmyPDF returns the text that OCRmyPDF finds, with its slow optional steps turned off.
func withOCRmyPDF(file string, rotate bool) (string, error) {
	args := []string{"--quiet", "--jobs", "1", "--optimize", "0", "--output-type", "pdf", "--sidecar", "-", file, file + ".pdf"}
	if rotate {
		args = append(args, "--rotate-pages", "--rotate-pages-threshold", "2")
	}
	return singleThreaded("ocrmypdf", args...)
}

func singleThreaded(program string, args ...string) (string, error) {
	cmd := exec.Command(program, args...)
	cmd.Env = append(os.Environ(), "OMP_THREAD_LIMIT=1")
	output, err := cmd.Output()
	return string(output), err
}

// countFound returns how many elements of want are in got. Each element of got counts once.
func countFound(want, got []string) (n int) {
	left := map[string]int{}
	for _, w := range got {
		left[w]++
	}
	for _, w := range want {
		if left[w]--; left[w] >= 0 {
			n++
		}
	}
	return n
}

func (r *ocrRun) measureCodes(only string) error {
	read, _, err := node.Reading{On: true, Tesseract: source.Off}.Reader(context.Background(), r.dir)
	if err != nil {
		return err
	}
	fmt.Fprintf(r.out, "%-28s %6s %10s %10s\n", "bar codes found", "of", "faxmesh", "zbarimg")
	rows, wrong := 0, 0
	for _, kind := range symbologies {
		for _, res := range ocrResolutions {
			row := kind.name + ", " + res.name
			if !strings.Contains(row, only) {
				continue
			}
			rng, of, ours, theirs := rand.New(rand.NewPCG(3, 4)), 0, 0, 0
			for range r.pages {
				page, values, err := kind.page(rng, r.dir, res.Resolution)
				if err != nil {
					return fmt.Errorf("%s: %w", row, err)
				}
				p, err := read(context.Background(), page)
				zbar, zbarErr := withZbar(filepath.Join(r.dir, "codes.tif"), page)
				if err := errors.Join(err, zbarErr); err != nil {
					return fmt.Errorf("%s: %w", row, err)
				}
				var found []string
				for _, c := range p.Codes {
					if found = append(found, c.Value); !slices.Contains(values, c.Value) {
						wrong++
					}
				}
				of, ours, theirs = of+len(values), ours+countFound(values, found), theirs+countFound(values, zbar)
			}
			rows++
			fmt.Fprintf(r.out, "%-28s %6d %10d %10d\n", row, of, ours, theirs)
			r.bars = append(r.bars, atLeast(row+": codes, against zbarimg", float64(ours), float64(theirs)))
		}
	}
	if rows > 0 {
		r.bars = append(r.bars, atMost("wrong bar code values", float64(wrong), 0))
	}
	return nil
}

// withZbar returns the values that zbarimg finds on a page. It doubles the rows of a standard page,
// because zbarimg ignores the resolution.
func withZbar(file string, page modem.Page) ([]string, error) {
	const noCode = 4 // exit status
	fine, err := t4.Fit(page.Image, page.Resolution, t4.Fine, page.Image.Width)
	if err == nil {
		err = writePages(file, []modem.Page{{Image: fine, Resolution: t4.Fine}})
	}
	if err != nil {
		return nil, err
	}
	output, err := singleThreaded("zbarimg", "-q", "--raw", "--nodbus", file)
	if exit, ok := errors.AsType[*exec.ExitError](err); ok && exit.ExitCode() == noCode {
		err = nil
	}
	return strings.Fields(output), err
}
