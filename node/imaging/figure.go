package imaging

import (
	"errors"
	"fmt"
	"image"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/imaging/mail"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
)

// cssPixels is the number of CSS pixels in an inch.
const cssPixels = 96

// An inline image is large if it has, and is displayed with, at least this
// many pixels on its shorter side and in total, and is no strip. It must also be higher than any
// banner, or have the shape of a screen or photograph and more detail than the text area can show.
const (
	minPageSide   = 250
	minPagePixels = 400 * 400
	maxPageAspect = 4
	minDetail     = 1e6 // pixels
)

// A large image stays in the text if it is a banner, or if its author has set a height that keeps
// minScale of its own. People paste into signatures, so an upright banner stays only if it keeps minSqueeze
// of its displayed size.
const (
	minScale  = 0.75
	minPhoto  = 4e6 // pixels
	textWidth = 700 // CSS pixels
)

// An attached image of up to this height in pixels and size in bytes, such as the logo of a forwarded mail, is
// drawn after the text. A page of its own would enlarge it beyond recognition.
const maxIconHeight, maxIconSize = 200, 256 << 10

// The smallest scales to which figures are reduced to keep them on the current page.
const (
	minSqueeze       = 0.6
	minBannerSqueeze = 0.1
)

// figure is an inline image of an e-mail. It is drawn below the text line that has its
// label, such as [image 1].
type figure struct {
	file          mail.File
	doc           *document
	width, height float64 // displayed size in CSS pixels
	pixels        int     // in the file
	reduced       bool    // a large image is displayed so small that detail is lost
	maybeContent  bool    // a large image that is drawn like a banner, but may have been pasted
	darkText      bool    // see source.HasDarkColouredText
}

// figureOf returns an e-mail's inline image as a figure to draw within the text, or nil if the
// image needs its own pages. An image displayed small in the HTML, such as a logo, is a figure
// regardless of its pixel count.
func (d *document) figureOf(f mail.File, kind source.Kind, o *Options) *figure {
	if !f.Inline && len(f.Content) > maxIconSize || !kind.Drawn() || kind == source.PDF || kind == source.PostScript || kind == source.Office {
		return nil
	}
	fig := &figure{file: f, doc: d.attached(f)}
	doc, err := o.opener().Open(d.ctx, fig.doc, fig.doc.size, source.Options{})
	if err != nil {
		return nil // converting the file reports the error
	}
	defer doc.Close()
	page, err := doc.Page(d.ctx, 0)
	if err != nil || doc.Len() > 1 {
		return nil
	}
	columns, rows := page.Pixels()
	fig.pixels = columns * rows
	w, h := float64(columns), float64(rows)
	if columns == 0 {
		w, h = page.Size().Width*cssPixels/25.4, page.Size().Height*cssPixels/25.4
	}
	if !(w > 0 && h > 0) || !f.Inline && h > maxIconHeight {
		return nil
	}
	scale := 1.0
	if f.Width > 0 {
		scale = float64(f.Width) / w
	} else if f.Height > 0 {
		scale = float64(f.Height) / h
	}
	if f.MaxWidth > 0 {
		scale = min(scale, float64(f.MaxWidth)/w)
	}
	if fillsPage(w, h) && fillsPage(w*scale, h*scale) && (h*scale > mail.MaxBanner || w < 2*h && w*h >= minDetail) {
		switch asBanner := min(scale, mail.MaxBanner/h); {
		case f.Label == "", w*h >= minPhoto && !f.Advert:
			return nil
		case f.Advert, f.Banner && h <= w:
			scale = asBanner
		case h <= w && f.Height > mail.MaxBanner && min(scale, textWidth/w) >= minScale:
		case f.Banner && asBanner >= minSqueeze*scale:
			scale, fig.maybeContent = asBanner, true
		default:
			return nil
		}
	}
	fig.width, fig.height, fig.reduced = w*scale, h*scale, w*h >= minDetail && scale < 0.25
	fig.darkText = (!f.Banner || fig.maybeContent) && source.HasDarkColouredText(page, false)
	return fig
}

// isUnreadableOrnament reports whether f is an image that cannot be decoded, and that the e-mail displays in
// a signature, or that is small and no taller than a banner. Its label remains as a placeholder.
func (d *document) isUnreadableOrnament(f mail.File, o *Options) bool {
	const maxSize, maxUnsized = 256 << 10, 32 << 10 // bytes
	if f.Label == "" || len(f.Content) > maxSize || !f.Banner && (f.Height > mail.MaxBanner || f.Height == 0 && len(f.Content) > maxUnsized) {
		return false
	}
	if kind, err := source.Sniff(f.Content[:min(len(f.Content), source.Sniffed)]); err != nil || kind == source.Text || kind == source.HTML {
		return true
	}
	return errors.Is(placed{&figure{doc: d.attached(f)}, 0, 8, 8}.draw(threshold.NewGray(8, 8), 0, o), ErrDamaged)
}

func fillsPage(w, h float64) bool {
	return min(w, h) >= minPageSide && w*h >= minPagePixels && w <= maxPageAspect*h
}

// takeFigures returns the figures whose labels, such as [image 1], appear in line. alone is set if
// the line has nothing else.
func (t *typesetter) takeFigures(line string) (row []*figure, alone bool) {
	if len(t.figures) == 0 {
		return nil, false
	}
	rest := imageLabel.ReplaceAllStringFunc(line, func(label string) string {
		i := slices.IndexFunc(t.figures, func(fig *figure) bool { return fig.file.Label == strings.Replace(label, " ", "\u00a0", 1) })
		if i < 0 {
			return label
		}
		row, t.figures = append(row, t.figures[i]), slices.Concat(t.figures[:i], t.figures[i+1:])
		return ""
	})
	return row, len(row) > 0 && strings.Trim(rest, " |>") == ""
}

var imageLabel = regexp.MustCompile(`\[image \d+\]`)

// endFigures draws the inline images that the text never referred to.
func (t *typesetter) endFigures() error {
	figures := t.figures
	t.figures = nil
	return t.drawFigures(figures)
}

// placed is a figure with its position and size in a row of figures, in page pixels.
type placed struct {
	*figure
	x, w, h int
}

// drawFigures draws figures from left to right, wrapping to new rows. A figure that is
// larger than the text area is reduced to fit.
func (t *typesetter) drawFigures(figures []*figure) error {
	across, down := float64(t.dpi.X)/cssPixels, float64(t.dpi.Y)/cssPixels
	width, height := t.column*float64(t.columns), t.lineRows()*float64(t.lines-1)
	var band []placed
	x := 0
	for _, fig := range figures {
		scale := min(1, width/(fig.width*across), height/(fig.height*down))
		w, h := max(1, int(fig.width*across*scale)), max(1, int(fig.height*down*scale))
		if x > 0 && x+w > int(width) {
			if err := t.drawBand(band); err != nil {
				return err
			}
			band, x = nil, 0
		}
		band, x = append(band, placed{fig, x, w, h}), x+w+int(2*t.column)
	}
	return t.drawBand(band)
}

// lineRows returns the height of a text line in pixel rows.
func (t *typesetter) lineRows() float64 { return t.leading / t.height * float64(t.high) }

func (t *typesetter) drawBand(band []placed) error {
	rows, least := 0, minBannerSqueeze
	for _, p := range band {
		if rows = max(rows, p.h); !p.file.Banner || p.maybeContent {
			least = minSqueeze
		}
	}
	if rows == 0 {
		return nil
	}
	lines := int(float64(rows)/t.lineRows()) + 1
	if scale := (float64(t.lines-t.next)*t.lineRows() - 1) / float64(rows); scale < 1 && scale >= least {
		for i, p := range band {
			band[i].w, band[i].h = max(1, int(float64(p.w)*scale)), max(1, int(float64(p.h)*scale))
		}
		rows, lines = max(1, int(float64(rows)*scale)), t.lines-t.next
	}
	if t.next+lines > t.lines {
		if err := t.flush(); err != nil {
			return err
		}
	}
	t.start()
	gray := threshold.NewGray(t.wide, int(float64(lines)*t.lineRows()))
	fill(gray.Pix)
	var images []threshold.Image
	for _, p := range band {
		images = append(images, threshold.Image{Box: image.Rect(0, 0, p.w, p.h).Add(image.Pt(int(t.margin)+p.x, 0)), Pixels: p.pixels})
		if err := p.draw(gray, int(t.margin)+p.x, t.options); err != nil {
			return fmt.Errorf("image %q: %w", p.file.Name, err)
		}
	}
	last := band[len(band)-1]
	area := image.Rect(int(t.margin), 0, int(t.margin)+last.x+last.w, rows)
	b, changes := threshold.RenderImages(gray, area, images, t.dpi, t.options.Kind)
	if changes.BlackFill && slices.ContainsFunc(band, func(p placed) bool { return p.darkText }) {
		changes.ObscuredWord = true
	}
	if slices.ContainsFunc(band, func(p placed) bool { return !p.file.Banner || p.maybeContent }) { // a dark logo needs no note
		t.changes = threshold.Changes{
			Inverted:     t.changes.Inverted || changes.Inverted,
			Cropped:      t.changes.Cropped || changes.Cropped,
			Cleared:      t.changes.Cleared || changes.Cleared,
			ObscuredWord: t.changes.ObscuredWord || changes.ObscuredWord,
			Redrawn:      t.changes.Redrawn || changes.Redrawn,
			Illegible:    t.changes.Illegible || changes.Illegible,
			Scanned:      t.changes.Scanned || changes.Scanned,
			Halftone:     t.changes.Halftone || changes.Halftone,
		}
	}
	top := int(textMargin/t.height*float64(t.high) + float64(t.next)*t.lineRows())
	for y := range min(b.Height, t.high-top) {
		row := t.page.Row(top + y)
		for i, v := range b.Row(y) {
			row[i] |= v
		}
	}
	t.next += lines
	return nil
}

func (p placed) draw(to threshold.Gray, left int, o *Options) error {
	ctx := p.doc.ctx
	doc, err := o.opener().Open(ctx, p.doc, p.doc.size, source.Options{})
	if err != nil {
		return err
	}
	defer doc.Close()
	page, err := doc.Page(ctx, 0)
	if err != nil {
		return err
	}
	return page.Gray(ctx, p.w, p.h, func(y int, rows []uint8) error {
		for ; len(rows) >= p.w; y, rows = y+1, rows[p.w:] {
			copy(to.Row(y)[left:], rows[:p.w])
		}
		return ctx.Err()
	})
}
