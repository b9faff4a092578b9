// Package reading recognizes the text and bar codes of the cluster's faxes, and routes the faxes
// whose rules wait for them.
package reading

import (
	"context"
	"errors"
	"log/slog"
	"strconv"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/barcode"
)

// A Recognizer returns the words of a PNM image in tesseract's TSV format.
type Recognizer func(ctx context.Context, image []byte, dpi int) ([]byte, error)

// Page reads the bar codes of a page and, unless ocr is nil, its words. After an error, the result
// holds the part that could be read.
func Page(ctx context.Context, log *slog.Logger, page modem.Page, ocr Recognizer) (p fax.PageReading, err error) {
	codes, err := barcode.Read(ctx, page.Image, page.Resolution, log)
	for _, c := range codes {
		if len(p.Codes) < fax.MaxPageCodes && len(c.Value) <= fax.MaxCodeValue {
			p.Codes = append(p.Codes, fax.Code{Kind: string(c.Format), Value: c.Value})
		}
	}
	if ocr == nil {
		return p, err
	}
	var ocrErr error
	p.Words, p.Inverted, ocrErr = readWords(ctx, page, ocr)
	return p, errors.Join(err, ocrErr)
}

// readWords reads a page in its likely orientation and, unless the result is beyond doubt, in the other.
func readWords(ctx context.Context, page modem.Page, ocr Recognizer) (words []fax.PageWord, inverted bool, err error) {
	var upright, turned recognition
	image := greyImageOf(page)
	turnFirst := looksInverted(page)
	if turnFirst {
		image.turn()
		if turned, err = recognize(ctx, image, ocr); err != nil {
			return nil, false, err
		} else if turned.certain() {
			return turned.words, true, nil
		}
		image.turn()
	}
	if upright, err = recognize(ctx, image, ocr); err != nil || !upright.doubtful() {
		return upright.words, false, err
	}
	if !turnFirst {
		image.turn()
		turned, err = recognize(ctx, image, ocr)
	}
	if turned.clearlyBetter(upright) {
		return turned.words, true, err
	}
	return upright.words, false, err
}

// A page is taken for inverted by reading it both ways. Unlike tesseract's orientation detection,
// this costs nothing for a page that reads well.
const (
	sureConfidence = 85 // of a word, in percent
	sureLength     = 4  // letters; shorter words and digits often read well upside down
	minSureLetters = 40
	sureFactor     = 3
)

// recognition is the result of OCR in one orientation.
type recognition struct {
	words         []fax.PageWord
	letters, sure int // letters in all long words, and in those that were read with confidence
}

func (r recognition) doubtful() bool { return len(r.words) > 0 && 2*r.sure <= r.letters }

// certain reports whether so few letters are left that the other orientation cannot come close.
func (r recognition) certain() bool { return r.clearlyBetter(recognition{sure: r.letters - r.sure}) }

func (r recognition) clearlyBetter(other recognition) bool {
	return r.sure >= max(minSureLetters, sureFactor*other.sure) && !r.doubtful()
}

func recognize(ctx context.Context, image *greyImage, ocr Recognizer) (recognition, error) {
	tsv, err := ocr(ctx, image.pnm, image.dpi)
	return parseTSV(string(tsv), image), err
}

// parseTSV reads tesseract's output for an image. Its columns are level, page,
// block, paragraph, line, word, left, top, width, height, confidence and text.
func parseTSV(tsv string, image *greyImage) (r recognition) {
	const lineLevel, wordLevel = "4", "5"
	line := 0
	for row := range strings.Lines(tsv) {
		column := strings.Split(row, "\t")
		if column[0] == lineLevel {
			line++
		}
		if len(column) != 12 || column[0] != wordLevel {
			continue
		}
		text := strings.Map(func(r rune) rune {
			if unicode.IsSpace(r) || unicode.IsControl(r) {
				return -1
			}
			return r
		}, column[11])
		if text == "" || len(text) > fax.MaxWord || len(r.words) == fax.MaxPageWords {
			continue
		}
		scaled := func(i, offset, size int) int {
			n, _ := strconv.Atoi(column[i])
			return min(max(n+offset, 0), size) * fax.BoxScale / size
		}
		at, page := image.part.Min, image.page
		box := fax.Box{X: scaled(6, at.X, page.X), Y: scaled(7, at.Y, page.Y), W: scaled(8, 0, page.X), H: scaled(9, 0, page.Y)}
		if image.turned {
			box = box.Rotated(180)
		}
		r.words = append(r.words, fax.PageWord{Text: text, Line: line, Box: box})
		letters := 0
		for _, c := range text {
			if unicode.IsLetter(c) {
				letters++
			}
		}
		if letters >= sureLength {
			r.letters += letters
			if confidence, _ := strconv.ParseFloat(column[10], 64); confidence >= sureConfidence {
				r.sure += letters
			}
		}
	}
	return r
}
