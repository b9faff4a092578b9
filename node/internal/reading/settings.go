package reading

import (
	"context"
	"fmt"
	"log/slog"
	"runtime"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// Settings configures recognition at one node; see node.Reading.
type Settings struct {
	On        bool
	Tesseract string
	Languages []string
	Country   string // selects the languages if none is given
	Simulated func(context.Context, modem.Page) (fax.PageReading, error)
}

// Reader recognizes the text and bar codes of a page.
type Reader func(context.Context, modem.Page, Options) (fax.PageReading, error)

// Reader returns nil if reading is off. ocr reports whether the reader recognizes text. After an error,
// such as a missing language, it reads what it can.
func (s Settings) Reader(ctx context.Context, scratch string, log *slog.Logger) (read Reader, ocr bool, err error) {
	if s.Simulated != nil {
		return s.simulate, s.Tesseract != source.Off, nil
	} else if !s.On {
		return nil, s.Tesseract != source.Off, nil
	}
	var recognize Recognizer
	languages := s.Languages
	if len(languages) == 0 {
		languages = LanguagesOf(s.Country)
	}
	t, err := source.FindTesseract(ctx, s.Tesseract, languages)
	if t != nil && len(s.Languages) == 0 { // nobody has asked for the missing ones
		err = nil
	} else if err != nil {
		err = fmt.Errorf("[READING]: %w", err)
	}
	if t != nil {
		t.Scratch, recognize = scratch, t.Recognize
	}
	return newThrottle(runtime.GOMAXPROCS(0)).reader(log, recognize), t != nil, err
}

func (s Settings) simulate(ctx context.Context, page modem.Page, o Options) (fax.PageReading, error) {
	p, err := s.Simulated(ctx, page)
	if o.CodesOnly {
		p = fax.PageReading{Codes: p.Codes}
	}
	return p, err
}
