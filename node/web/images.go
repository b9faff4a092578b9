package web

import (
	"bytes"
	"context"
	"image/png"
	"io"
	"mime"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/node/faxfile"
	"github.com/faxmesh/faxmesh/node/header"
	"github.com/faxmesh/faxmesh/node/imaging"
)

// Sizes in pixels of page thumbnails and of letterhead images. They exceed the
// displayed size, for high-density screens.
const (
	smallWidth, smallHeight = 272, 400
	topWidth, topHeight     = 216, 198
)

// faxFile serves a page image (2.png, 2-small.png, top.png), the whole fax (fax.pdf,
// fax.tif) or receipt.pdf.
func (r *request) faxFile() error {
	if r.PathValue("picture") == "receipt.pdf" {
		return r.receipt()
	}
	doc, id, open, err := r.visit.Peek(r.Context(), r.PathValue("id"))
	if err != nil {
		return err
	}
	name := r.PathValue("picture")
	_, kind, _ := strings.Cut(name, ".")
	if kind == "pdf" || kind == "tif" {
		return r.download(id, doc, open, kind)
	}
	return r.servePage(name, doc, open, func() error {
		if name == "top.png" {
			return r.visit.Listed(r.Context(), []string{id})
		}
		return r.visit.Viewed(r.Context(), id)
	})
}

// servePage serves the image with the given name, after record, if any, has recorded its disclosure.
func (r *request) servePage(name string, doc fax.Document, open func(context.Context) (io.ReadCloser, error), record func() error) error {
	base, ok := strings.CutSuffix(name, ".png")
	number, small := strings.CutSuffix(base, "-small")
	page, err := strconv.Atoi(number)
	if base == "top" {
		page, err = 1, nil
	}
	if !ok || err != nil || page < 1 || page > doc.Pages {
		return fax.Errorf(fax.NotFound, "Page not found.")
	}
	degrees, err := parseRotation(r.FormValue("turn"))
	if err != nil {
		return err
	}
	var out bytes.Buffer
	err = r.documents.use(r.Context(), doc, open, func(f *tiff.File) error {
		b, res, err := f.RotatedPage(page-1, degrees)
		switch {
		case err != nil:
			return err
		case base == "top":
			return writeTop(&out, b, res)
		case r.Form.Has("area"):
			return writeExcerpt(&out, b, res, r.FormValue("area"))
		case small:
			return imaging.Thumbnail(&out, b, res, smallWidth, smallHeight)
		}
		return imaging.PNG(&out, b, res, 0)
	})
	if fax.KindOf(err) == fax.Unavailable {
		return fax.Errorf(fax.Unavailable, "This page is stored on a server that cannot be reached now. It appears when the connection is back.")
	}
	if err == nil && record != nil {
		err = record()
	}
	if err != nil {
		return err
	}
	r.w.Header().Set("Content-Type", "image/png")
	_, _ = out.WriteTo(r.w)
	return nil
}

func (r *request) receipt() error {
	_, file, err := r.visit.Receipt(r.Context(), r.PathValue("id"), fax.ReceiptPDF)
	if err != nil {
		return err
	}
	defer file.Close()
	r.w.Header().Set("Content-Type", "application/pdf")
	r.w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": "receipt " + fileName(r.PathValue("id")) + ".pdf"}))
	if _, err := io.Copy(r.w, file); err != nil {
		panic(http.ErrAbortHandler) // abort, so that the browser detects the truncation
	}
	return nil
}

// download serves a fax, or chosen pages of it, as a file.
func (r *request) download(id string, doc fax.Document, open func(context.Context) (io.ReadCloser, error), kind string) error {
	p, err := r.viewFax(id, true)
	if err != nil {
		return err
	}
	chosen, err := r.chosenPages(p.Pages)
	if err != nil {
		return err
	}
	types := map[string]string{"pdf": "application/pdf", "tif": "image/tiff"}
	return r.documents.use(r.Context(), doc, open, func(f *tiff.File) error {
		if err := r.recordCopy(r.visit.Downloaded, id, chosen); err != nil {
			return err
		}
		name := p.FileName() + "." + kind
		h := r.w.Header()
		h.Set("Content-Type", types[kind])
		h.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
		if kind == "pdf" {
			r.abortIf(writePDF(r.newPDF(r.w, p), f, chosen))
		} else {
			r.abortIf(writeTIFF(r.w, f, chosen, p.notice))
		}
		return nil
	})
}

// pdf serves a document as PDF for the HTTP API.
func (s *Server) pdf(ctx context.Context, w http.ResponseWriter, doc fax.Document, open api.Opener) error {
	return s.noticePDF(ctx, w, doc, open, "")
}

// noticePDF serves a document as PDF, with the text notice printed above every page.
func (s *Server) noticePDF(ctx context.Context, w http.ResponseWriter, doc fax.Document, open api.Opener, notice string) error {
	return s.export(ctx, w, doc, open, api.ExportOptions{PDF: true, Notice: notice})
}

// export serves pages of a document for the HTTP API.
func (s *Server) export(ctx context.Context, w http.ResponseWriter, doc fax.Document, open api.Opener, options api.ExportOptions) error {
	return s.documents.use(ctx, doc, open, func(f *tiff.File) error {
		pages, err := inRanges(rotated(sheets("", f.Len()), options.Rotation), options.Pages)
		if err != nil {
			return err
		}
		if options.PDF {
			w.Header().Set("Content-Type", "application/pdf")
			s.abortIf(writePDF(faxfile.NewPDF(w, pdf.Info{Notice: options.Notice}, options.Reading), f, pages))
		} else {
			w.Header().Set("Content-Type", "image/tiff")
			s.abortIf(writeTIFF(w, f, pages, options.Notice))
		}
		return nil
	})
}

// inRanges returns the pages in all that a page list such as "1-3,7,12-" selects. An empty list
// selects every page.
func inRanges(all []sheet, list string) (chosen []sheet, err error) {
	if list == "" {
		return all, nil
	}
	var indexes []int
	ranges, err := imaging.ParseRanges(list)
	if err == nil {
		indexes, err = ranges.Indexes(len(all))
	}
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "the list of pages is invalid; choose from the pages 1 to %d, in a form such as 1-3,7,12-", len(all))
	}
	for _, i := range indexes {
		chosen = append(chosen, all[i])
	}
	return chosen, nil
}

// abortIf aborts a partly written response if err is set, so that the client detects the
// truncation.
func (s *Server) abortIf(err error) {
	if err != nil {
		s.cfg.Log.Warn("download aborted", "err", err)
		panic(http.ErrAbortHandler)
	}
}

func writePDF(out *pdf.Writer, f *tiff.File, pages []sheet) error {
	for _, s := range pages {
		if err := out.WriteRotated(f, s.Number-1, s.Degrees); err != nil {
			return err
		}
	}
	return out.Close()
}

func writeTIFF(w io.Writer, f *tiff.File, pages []sheet, notice string) error {
	out := tiff.NewWriter(w, tiff.Options{})
	for _, s := range pages {
		b, res, err := f.Page(s.Number - 1)
		if err == nil {
			b, err = header.NoticeBelow(b, res, notice)
		}
		if err != nil {
			return err
		}
		if err := out.WritePage(b, res); err != nil {
			return err
		}
	}
	return out.Close()
}

// fileName converts text to a file name that is valid on every operating system.
func fileName(text string) string {
	name := strings.Map(func(r rune) rune {
		if unicode.In(r, unicode.Letter, unicode.Mark, unicode.Digit, unicode.Zs) || strings.ContainsRune("-+,._&'", r) {
			return r
		}
		return -1
	}, text)
	name = strings.Join(strings.Fields(name), " ")
	if cut := []rune(name); len(cut) > 80 {
		name = string(cut[:80])
	}
	return name
}

// headerZone is the height, in tenths of an inch, of the area in which fax machines print
// their header line.
const headerZone = 3

// writeTop writes a PNG thumbnail of a page's letterhead, which identifies the sender in
// fax lists.
func writeTop(w io.Writer, b *t4.Bitmap, res t4.Resolution) error {
	img, err := imaging.Shades(letterhead(b, res), res, topWidth, topHeight)
	if err != nil {
		return err
	}
	return png.Encode(w, img)
}

// letterhead crops the top of a fax page for a thumbnail. The crop starts at the first
// non-blank row below the header line and omits blank side margins. The result shares pixels
// with b.
func letterhead(b *t4.Bitmap, res t4.Resolution) *t4.Bitmap {
	top := min(b.Height-1, headerZone*res.Y/10)
	for top < b.Height && !inked(b.Row(top)) {
		top++
	}
	if top >= b.Height { // blank page
		top = 0
	}
	high := func(width int) int { return max(1, min(b.Height, width*res.Y/res.X*topHeight/topWidth)) }
	left, right := inkSpan(b, top, min(high(b.Width), b.Height-top))
	part := *b
	part.Width = right - left
	part.Height = high(part.Width)
	top = min(top, b.Height-part.Height) // a lower crop would be stretched
	part.Pix = b.Pix[top*b.Stride+left/8:]
	return &part
}

func inked(row []byte) bool {
	return slices.ContainsFunc(row, func(x byte) bool { return x != 0 })
}

// inkSpan returns the horizontal range of the black pixels in rowCount rows starting at row
// top. The range is byte-aligned and at least a third of the page wide.
func inkSpan(b *t4.Bitmap, top, rowCount int) (left, right int) {
	rowBytes := (b.Width + 7) / 8
	first, last := rowBytes, -1
	for y := top; y < top+rowCount; y++ {
		row := b.Row(y)
		for i := 0; i < first; i++ {
			if row[i] != 0 {
				first = i
			}
		}
		for i := rowBytes - 1; i > last; i-- {
			if row[i] != 0 {
				last = i
			}
		}
	}
	least := rowBytes / 3
	if last < first {
		return 0, b.Width
	}
	if last-first+1 < least {
		first = max(0, min(first, rowBytes-least))
		last = first + least - 1
	}
	return first * 8, min(b.Width, (last+1)*8)
}
