package header

import (
	"bytes"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
)

// JobNotice returns the warning for the pages of an outgoing fax with these notes, or "".
func JobNotice(notes []string) string { return forwarded.Notice(notes) }

// WithoutJobNotice returns page without a JobNotice that NoticeBelow has added. Any other strip remains.
func WithoutJobNotice(page *t4.Bitmap, res t4.Resolution) *t4.Bitmap {
	for _, text := range []string{forwarded.IncompleteNotice, forwarded.DamagedNotice} {
		band, err := noticeBand(page.Width, res, 1, text)
		if err == nil && bytes.HasSuffix(page.Pix[:page.Height*page.Stride], band.Pix) {
			cut := *page
			cut.Height -= band.Height
			return &cut
		}
	}
	return page
}

// NoticeAbove returns a copy of page with a warning between the place of the header line and the
// content. Like the header, it keeps a page within the length of a sheet.
func NoticeAbove(page *t4.Bitmap, res t4.Resolution, text string) (*t4.Bitmap, error) {
	band, err := noticeBand(page.Width, res, headerHeight, text)
	if err != nil {
		return nil, err
	}
	out := shiftDown(page, band.Height, rowsOf(sheet, res))
	copy(out.Pix, band.Pix)
	return out, nil
}

// NoticeBelow returns page lengthened by a warning, or page itself if text is empty. No pixel moves, so
// positions that are measured in an exported file hold for the stored fax.
func NoticeBelow(page *t4.Bitmap, res t4.Resolution, text string) (*t4.Bitmap, error) {
	if text == "" {
		return page, nil
	}
	band, err := noticeBand(page.Width, res, 1, text)
	if err != nil {
		return nil, err
	}
	out := t4.NewBitmap(page.Width, min(page.Height+band.Height, t4.MaxRows))
	copy(out.Pix, slices.Concat(page.Pix[:page.Height*page.Stride], band.Pix))
	return out, nil
}

// noticeBand returns a strip of a page with text that starts top millimetres from its upper edge.
func noticeBand(width int, res t4.Resolution, top float64, text string) (*t4.Bitmap, error) {
	const leading, padding = 5.0, 3.0 // mm
	if res.X < 1 || res.Y < 1 {
		res = t4.Fine
	}
	fonts, err := lettering.Load()
	if err != nil {
		return nil, err
	}
	pen, err := lettering.NewPen(fonts, res)
	if err != nil {
		return nil, err
	}
	text, _ = drawable(fonts, text)
	style := lettering.Style{Size: 11, Bold: true}
	lines, err := pen.Wrap(text, style, float64(width)*lettering.MillimetresPerInch/float64(res.X)-2*sideMargin)
	if err != nil {
		return nil, err
	}
	band := t4.NewBitmap(width, rowsOf(top+float64(len(lines))*leading+padding, res))
	for i, line := range lines {
		if err := pen.Draw(band, sideMargin, top+float64(i+1)*leading, line, style); err != nil {
			return nil, err
		}
	}
	return band, nil
}
