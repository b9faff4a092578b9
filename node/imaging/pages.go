package imaging

import (
	"context"
	"fmt"
	"runtime"
	"slices"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/internal/inventory"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// MaxDrawing is the maximum number of a document's pages rendered concurrently; GOMAXPROCS
// also limits it. Each page needs 4 bytes of memory per 3 pixels.
const MaxDrawing = 8

// converting counts the conversions in progress.
var converting atomic.Int32

// sheet is an encoded fax page.
type sheet struct {
	strip         []byte // T.6
	width, height int
	res           t4.Resolution
	blank         bool
	finePrint     bool             // type is too small for a fax
	faded         []inventory.Item // typed text that changes.Faded or changes.Obscured concerns
	changes       threshold.Changes
}

func encodeSheet(b *t4.Bitmap, res t4.Resolution) sheet {
	black := slices.ContainsFunc(b.Pix, func(pixels byte) bool { return pixels != 0 })
	return sheet{strip: t4.AppendMMR(nil, b), width: b.Width, height: b.Height, res: res, blank: !black}
}

// trimBlank drops trailing blank fax pages, which splitting a long page can produce. It always
// keeps the first page.
func trimBlank(sheets []sheet) []sheet {
	for len(sheets) > 1 && sheets[len(sheets)-1].blank {
		sheets = sheets[:len(sheets)-1]
	}
	return sheets
}

// pageResult is the outcome of rendering a source page.
type pageResult struct {
	sheets []sheet
	lost   source.Lost
	err    error
}

// print converts the selected pages of a document. It renders them concurrently and writes
// them in order.
func (p *pageWriter) print(ctx context.Context, doc source.Document, o *Options) error {
	chosen, err := o.Pages.Indexes(doc.Len())
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	// The queue holds a result channel for each page in progress, in page order.
	queue := make(chan chan pageResult, min(runtime.GOMAXPROCS(0), MaxDrawing))
	done := make(chan struct{})
	defer func() {
		cancel()
		for one := range queue {
			<-one
		}
		<-done
	}()
	go func() {
		defer close(done)
		defer close(queue)
		for _, i := range chosen {
			one := make(chan pageResult, 1)
			select {
			case queue <- one:
			case <-ctx.Done():
				return
			}
			draw := func() {
				sheets, lost, err := o.draw(ctx, doc, i)
				one <- pageResult{sheets, lost, err}
			}
			if int(converting.Load()) >= runtime.GOMAXPROCS(0) {
				draw() // no processor is free, and a second page would displace another document from its PDF worker
			} else {
				go draw()
			}
		}
	}()
	for k, i := range chosen {
		one, ok := <-queue
		if !ok {
			return ctx.Err()
		}
		d := <-one
		// A converter's fonts may push an empty paragraph onto a page of its own.
		overflow := k > 0 && i == doc.Len()-1 && (doc.Kind() == source.Office || doc.Kind() == source.HTML) && len(d.sheets) == 1 && d.sheets[0].blank
		if d.err == nil && !overflow {
			d.err = p.writeSheets(d.sheets)
		}
		if d.err != nil {
			return fmt.Errorf("page %d: %w", i+1, d.err)
		}
		p.recordLoss(i, d.lost)
		p.reportProgress(k+1, len(chosen))
	}
	return nil
}

// draw renders page i of doc to one or more fax pages (sheets). lost counts the content
// that could not be drawn.
func (o *Options) draw(ctx context.Context, doc source.Document, i int) (sheets []sheet, lost source.Lost, err error) {
	if err := ctx.Err(); err != nil {
		return nil, lost, err
	}
	page, err := doc.Page(ctx, i)
	if err != nil {
		return nil, lost, err
	}
	b, from, err := page.Bitmap(ctx)
	if err != nil {
		return nil, lost, err
	}
	res := o.resolution()
	width, height := page.Pixels()
	size := page.Size()
	if b != nil {
		from = inferResolution(b, from)
		if s, ok := metricSize(b, from); ok {
			size = s
		}
		if b, own, ok := o.exact(b, from, size); ok {
			return []sheet{encodeSheet(centre(b, own), own)}, lost, nil
		}
	}
	if o, err = o.enlarging(ctx, page, size); err != nil {
		return nil, lost, err
	}
	l, err := layOut(size, width, height, res, o)
	if err != nil {
		return nil, lost, err
	}
	w, h := l.unturned()
	if w > source.MaxSide || h > source.MaxSide || w > source.MaxPixels/h {
		return nil, lost, fmt.Errorf("%w: the page would have %d x %d pixels, too many to render", ErrTooLarge, w, h)
	}
	var s *stack
	render := func(oversample int) ([]sheet, error) {
		s = newStack(l, res, o.Kind)
		return s.draw(ctx, page, w, h, oversample)
	}
	if sheets, err = render(1); err != nil {
		return nil, lost, err
	}
	if page, is := page.(source.Incomplete); is {
		lost = page.Lost()
	}
	// PDFium widens rectangles to whole pixels, which distorts narrow bars.
	narrow := slices.ContainsFunc(sheets, func(s sheet) bool { return s.changes.NarrowBars })
	if narrow && width == 0 && l.turn%2 == 0 && w*oversample <= min(source.MaxSide, source.MaxPixels/h) {
		sheets, err = render(oversample)
	}
	if k := slices.IndexFunc(sheets, func(s sheet) bool { return s.changes.Faded || s.changes.Obscured }); k >= 0 && err == nil {
		obscured := slices.ContainsFunc(sheets, func(s sheet) bool { return s.changes.Obscured })
		sheets[k].faded, err = source.FadedText(ctx, doc, i, obscured)
	}
	if k := slices.IndexFunc(sheets, func(s sheet) bool { return mayHideColours(s.changes) }); k >= 0 && err == nil {
		sheets[k].changes.ObscuredWord = source.HasDarkColouredText(page, sheets[k].changes.Inverted)
	}
	if err == nil && s.finePrint.BlurredLength() >= minSuspected {
		sheets[0].finePrint, err = o.hasFinePrint(ctx, page, size, illegibleType)
	}
	return sheets, lost, err
}

// mayHideColours reports whether an image must be searched for dark text that differs from its fill only in colour.
func mayHideColours(c threshold.Changes) bool {
	return (c.BlackFill || c.Inverted) && !c.ObscuredWord && !c.Cropped
}

// oversample is how many times wider a vector page with narrow bars is drawn. More would
// make its hairlines too faint.
const oversample = 4

// pageWriter writes fax pages, enforces MaxPages and collects warnings.
type pageWriter struct {
	ctx      context.Context
	w        *tiff.Writer
	n        int
	marked   int                // pages that are not blank
	progress func(done, of int) // may be nil
	buffered *[]sheet           // if not nil, collects the pages for selection instead of writing them
	lost     []pageLoss         // of the current document

	changed []changedPage // pages of the current document that need a note
}

func (p *pageWriter) reportProgress(done, of int) {
	if p.progress != nil {
		p.progress(done, of)
	}
}

// describeSince describes the current document, whose pages follow the given number of others.
func (p *pageWriter) describeSince(before int) DocumentInfo {
	d := DocumentInfo{Pages: p.n - before}
	for _, c := range p.changed {
		d.Scanned = d.Scanned || c.Scanned
		if c.Halftone && d.Halftone == 0 {
			d.Halftone = c.page - before
		}
	}
	return d
}

func (p *pageWriter) writeSheets(sheets []sheet) error {
	for _, s := range sheets {
		if err := p.ctx.Err(); err != nil {
			return err
		}
		if p.n == MaxPages {
			return fmt.Errorf("%w: the document has more than %d pages", ErrTooLarge, MaxPages)
		}
		if p.n++; !s.blank {
			p.marked++
		}
		if p.buffered != nil {
			*p.buffered = append(*p.buffered, s)
			continue
		}
		if s.changes != (threshold.Changes{}) || s.finePrint {
			for i := range s.faded { // an attachment numbers its own pages
				s.faded[i].Page = p.n
			}
			p.changed = append(p.changed, changedPage{p.n, s.changes, s.faded, s.finePrint})
		}
		if err := p.w.WriteGroup4(s.strip, s.width, s.height, s.res); err != nil {
			return err
		}
	}
	return nil
}

// centre pads a page narrower than A4 with white on both sides.
func centre(b *t4.Bitmap, res t4.Resolution) *t4.Bitmap {
	width := res.Width(t4.A4)
	if b.Width >= width {
		return b
	}
	out := t4.NewBitmap(width, b.Height)
	shift := (width - b.Width) / 2
	offset, bits := shift>>3, shift&7
	for y := range b.Height {
		row := out.Row(y)[offset:]
		for i, v := range b.Row(y) {
			row[i] |= v >> bits
			if low := v << (8 - bits); low != 0 {
				row[i+1] |= low
			}
		}
	}
	return out
}
