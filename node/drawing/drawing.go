// Package drawing converts submitted documents to fax pages, adds cover pages, and turns
// conversion failures into errors for users.
package drawing

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/imaging"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// Config configures a Drawer.
type Config struct {
	Programs source.Programs // external converters
	Workers  int             // maximum number of PDF workers; 0 means the CPU count
	Cache    string          // directory for the workers' compiled code
	Scratch  string          // directory for temporary files
	Covers   *cover.Press
	Log      *slog.Logger
	Warnings []string // shown to the sender of every fax
}

// Drawer renders documents and cover pages.
type Drawer struct {
	opener   *source.Opener
	covers   atomic.Pointer[cover.Press]
	workers  *pdf.Workers
	warnings atomic.Pointer[[]string]
}

// Open returns a Drawer, which converts documents to fax pages. It starts worker processes on
// demand.
func Open(cfg Config) *Drawer {
	workers := pdf.NewWorkers(pdf.Config{Cache: cfg.Cache, Limit: cfg.Workers, Fonts: cfg.Covers.FontFiles(), Log: cfg.Log})
	d := &Drawer{opener: &source.Opener{PDF: workers, Programs: cfg.Programs, Scratch: cfg.Scratch}, workers: workers}
	d.Reload(cfg.Covers, cfg.Warnings)
	return d
}

// Reload replaces Config.Covers, whose fonts must stay the same, and Config.Warnings.
func (d *Drawer) Reload(covers *cover.Press, warnings []string) {
	d.covers.Store(covers)
	d.warnings.Store(new(fitNotes(warnings)))
}

// Prepare compiles the PDF renderer ahead of the first document. See pdf.Workers.Prepare.
func (d *Drawer) Prepare() { d.workers.Prepare() }

// Close stops the worker processes.
func (d *Drawer) Close() error { return d.workers.Close() }

// ConvertsOffice reports whether a converter for office documents is installed.
func (d *Drawer) ConvertsOffice() bool { return d.opener.Converts(source.Office) }

// Ready reports whether a document is already in fax format, and if so its page count.
func (d *Drawer) Ready(ctx context.Context, src io.ReaderAt, size int64, l fax.Layout) (pageCount int, ready bool, err error) {
	opt, err := layoutOptions(l)
	if err != nil {
		return 0, false, err
	}
	return imaging.Ready(ctx, src, size, opt)
}

// Draw converts the uploaded documents (originals) to one TIFF-F file and writes it to out.
// Its errors and warnings are worded for the fax's sender.
func (d *Drawer) Draw(ctx context.Context, originals []pages.Original, l fax.Layout, out io.Writer, progress func(done, of int)) (pages.Drawn, error) {
	opt, err := layoutOptions(l)
	if err != nil {
		return pages.Drawn{}, err
	}
	opt.Opener, opt.Fonts, opt.Progress = d.opener, d.covers.Load().Fonts(), progress
	var sources []imaging.Source
	for _, o := range originals {
		sources = append(sources, imaging.Source{Content: o.Content, Size: o.Size, Name: o.Name, Password: o.Password})
		opt.Country = o.Country // the same for all documents of a fax
	}
	info, err := imaging.Join(ctx, sources, out, opt)
	done := drawn(info)
	for i, doc := range info.Documents {
		done.Documents = append(done.Documents, fax.Rendering{
			Pages:    doc.Pages,
			Image:    l.ImageOf(i),
			Scanned:  doc.Scanned,
			Halftone: doc.Halftone,
			Advice:   doc.Advice,
		})
	}
	return done, documentError(err)
}

// documentError rewords a conversion error for the fax's sender. If a converter failed or ran
// out of time or memory, it marks the result as retryable (pages.Unmade).
func documentError(err error) error {
	fault := documentFault(err)
	for _, cause := range []error{imaging.ErrTooCostly, source.ErrProgram, pdf.ErrDied, pdf.ErrWorker} {
		if errors.Is(err, cause) {
			return &pages.Unmade{Err: fault}
		}
	}
	return fault
}

func documentFault(err error) error {
	for cause, kind := range map[error]fax.Kind{
		imaging.ErrUnsupported: fax.Unsupported, imaging.ErrDamaged: fax.Invalid, imaging.ErrTooLarge: fax.TooLarge,
		imaging.ErrPassword: fax.Locked, imaging.ErrTooCostly: fax.TooLarge,
	} {
		if errors.Is(err, cause) {
			return fax.Errorf(kind, "%v", err)
		}
	}
	if errors.Is(err, pdf.ErrWorker) { // no fault of the document
		return fax.Errorf(fax.Unavailable, "convert document: %v", err)
	}
	if err != nil {
		return fmt.Errorf("convert document: %w", err)
	}
	return nil
}

// Cover writes to out the cover page for the outgoing fax o, followed by doc, and returns the
// total page count. If o.CoverOnly is set, doc is ignored.
func (d *Drawer) Cover(ctx context.Context, doc io.ReaderAt, size int64, o fax.Order, date fax.Millis, out io.Writer) (pages int, err error) {
	facts := cover.Facts{ID: o.ID, Number: fax.RedactNumber(o.Number), At: date.Time(), NoteFirst: o.NoteFirst}
	press, err := d.covers.Load().With(o.CoverPage, o.Cover.Language)
	if err != nil {
		return 0, err
	}
	if !o.CoverOnly {
		pages, err = press.Bind(ctx, doc, size, o.Cover, facts, out)
	} else if opt, invalid := layoutOptions(o.Layout.Or0()); invalid != nil {
		return 0, invalid
	} else {
		pages, err = press.Alone(o.Cover, facts, opt.Resolution, out)
	}
	switch {
	case errors.Is(err, cover.ErrTooLong):
		return 0, fax.Errorf(fax.TooLarge, "%v", err)
	case errors.Is(err, lettering.ErrLetter):
		return 0, fax.Errorf(fax.Unsupported, "cover page: %v; an administrator can add a font that has the character ([COVER] FONTS in NCFXSERVER.DAT)", err)
	}
	return pages, err
}

func layoutOptions(l fax.Layout) (imaging.Options, error) {
	o, err := imaging.Wishes(imaging.Words{
		Resolution: l.Resolution,
		Paper:      l.Paper,
		Fit:        l.Fit,
		Turn:       l.Turn,
		Image:      l.Image,
		ImageEach:  l.ImageEach,
		Pages:      l.Pages,
		Margin:     l.Margin,
		Charset:    l.Charset,
		Sheets:     l.Sheets,
	})
	if err != nil {
		return o, fax.Errorf(fax.Invalid, "%v", err)
	}
	return o, nil
}
