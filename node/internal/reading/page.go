// Package reading recognizes the text and bar codes of the cluster's faxes, and routes the faxes
// whose rules wait for them.
package reading

import (
	"context"
	"errors"
	"log/slog"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/barcode"
)

// A Recognizer returns the words of a PNM image in tesseract's TSV format.
type Recognizer func(ctx context.Context, image []byte, dpi int) ([]byte, error)

// Options modify the reading of a page.
type Options struct {
	CodesOnly bool
	// Turned is set if a user has turned pages of the fax. Shown is then this page's rotation, which is tried first.
	Turned bool
	Shown  int
}

// Page reads the bar codes of a page and, unless ocr is nil, its words. After an error, the result
// holds the part that could be read.
func Page(ctx context.Context, log *slog.Logger, page modem.Page, ocr Recognizer, o Options) (p fax.PageReading, err error) {
	codes, err := barcode.Read(ctx, page.Image, page.Resolution, log)
	for _, c := range codes {
		if len(p.Codes) < fax.MaxPageCodes && len(c.Value) <= fax.MaxCodeValue {
			p.Codes = append(p.Codes, fax.Code{Kind: string(c.Format), Value: c.Value})
		}
	}
	if ocr == nil || o.CodesOnly {
		return p, err
	}
	best, doubtful, ocrErr := readWords(ctx, page, ocr, o)
	if p.Words, p.Inverted, p.Doubtful = best.words, best.turn == 180, doubtful; !p.Inverted {
		p.Sideways = best.turn
	}
	return p, errors.Join(err, ocrErr)
}

// readWords reads a page in one orientation after another until it reads well, and returns the best
// result. Unlike tesseract's orientation detection, this costs nothing for an upright page.
// doubtful is set if the result is turned, but does not justify turning the page.
func readWords(ctx context.Context, page modem.Page, ocr Recognizer, o Options) (best recognition, doubtful bool, err error) {
	image, turns := greyImageOf(page), []int{o.Shown, (o.Shown + 180) % 360, (o.Shown + 90) % 360, (o.Shown + 270) % 360}
	if !o.Turned && looksInverted(page) {
		turns[0], turns[1] = turns[1], turns[0]
	}
	var shown *recognition
	for i := 0; i < len(turns); i++ {
		turned := image.turned(turns[i])
		tsv, ocrErr := ocr(ctx, turned.pnm, turned.dpi)
		if err = ocrErr; err != nil {
			break
		}
		r := parseTSV(string(tsv), turned)
		if r.turn == o.Shown {
			shown = &r
		}
		if i == 0 || r.sure > best.sure {
			best = r
		}
		if r.good() && (shown != nil || r.certain()) || image.blank {
			break
		}
		if i == 0 && shown != nil && r.fragmented() {
			turns = append(turns[:1], turns[2], turns[3], turns[1])
		}
	}
	switch {
	case shown == nil:
		return best, best.turn != 0 && !best.certain(), err
	case best.sure < max(minSureLetters, 3*shown.sure/2):
		return *shown, false, err
	}
	return best, best.turn != 0 && !(best.good() && best.sure >= max(turnLetters, turnFactor*shown.sure)), err
}
