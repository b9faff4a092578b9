package imaging

import (
	"fmt"
	"math"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/source"
)

// Paper is a paper size.
type Paper string

// Paper sizes. OwnSize keeps each page's size up to A3, on the smallest paper that holds
// it. The empty Paper does the same up to Legal, which every fax machine accepts.
const (
	A4      Paper = "a4"
	Letter  Paper = "letter"
	Legal   Paper = "legal"
	B4      Paper = "b4"
	A3      Paper = "a3"
	OwnSize Paper = "own"
)

// papers gives the T.4 width and the length in mm of each paper size (T.4 clause 2, T.30).
var papers = map[Paper]struct {
	width  t4.Paper
	length float64
}{
	Letter: {t4.A4, 279.4},
	A4:     {t4.A4, 297},
	Legal:  {t4.A4, 355.6},
	B4:     {t4.B4, 364},
	A3:     {t4.A3, 420},
}

// widths holds the scan line widths in mm (T.4 clause 2).
var widths = [...]float64{t4.A4: 215, t4.B4: 255, t4.A3: 303}

// Fit is the way a page is scaled to the paper.
type Fit string

// Fit modes. The empty Fit means Reduce, or Fill for a small page whose type would be hard to read.
const (
	Reduce Fit = "fit"  // shrink if too large, never enlarge
	Fill   Fit = "fill" // scale to the paper inside the margin
	Crop   Fit = "crop" // keep the size and clip to the paper
)

// Turn is the clockwise rotation applied to pages before layout.
type Turn string

// Rotations. The empty Turn rotates landscape pages clockwise if they are wider than the
// paper.
const (
	Upright Turn = "none"
	Right   Turn = "90"
	Over    Turn = "180"
	Left    Turn = "270"
)

// MaxMargin is the widest margin, in mm.
const MaxMargin = 50

// overhang is the factor by which a page may exceed the paper width and be reduced instead
// of rotated. Letter is 215.9 mm wide.
const overhang = 1.05

// Limits on a page's aspect ratio. A screenshot of a phone chat can span twenty sheets.
const (
	maxWide = 10
	maxLong = 30
)

// maxScreen is the largest length-to-width ratio at which a page that is scaled
// anyway is fitted on one sheet. Phone screens reach 2.2. Longer pages are split across several
// sheets at full width.
const maxScreen = 2.3

// legalLength is the length in mm of the longest A4-width sheet. Longer pages are split
// into A4 sheets.
const legalLength = 355.6

// layout is the position of a document page on a fax page (sheet).
type layout struct {
	width, height int // of the sheet, in pixels
	turn          int // clockwise quarter turns
	x, y          int // upper left corner of the page; may be off the sheet
	w, h          int // page size after rotation
	cut           int // rows per sheet if the page is split, else 0
}

// unturned returns the size of the page before rotation.
func (l layout) unturned() (w, h int) {
	if l.turn%2 == 1 {
		return l.h, l.w
	}
	return l.w, l.h
}

// linesPerMM is the standard vertical resolution (T.4 clause 2), which files record as 98
// dpi. The other metric resolutions are exact multiples.
const linesPerMM = 3.85

func perMM(res t4.Resolution) float64 {
	return linesPerMM * math.Round(float64(res.Y)/float64(t4.Standard.Y))
}

// rowsOf converts a length in mm to whole pixel rows.
func rowsOf(mm float64, res t4.Resolution) int { return int(mm * perMM(res)) }

// metricSize returns the size of page b in mm. It returns false unless res is a fax resolution
// with 8 pixels per mm horizontally. Dividing by dpi would be inexact for these metric
// resolutions.
func metricSize(b *t4.Bitmap, res t4.Resolution) (source.Size, bool) {
	own, ok := group3(res)
	if !ok || own.X != t4.Fine.X {
		return source.Size{}, false
	}
	return source.Size{Width: float64(b.Width) * widths[t4.A4] / Width, Height: float64(b.Height) / perMM(own)}, true
}

// layOut computes how a document page of the given size in mm is placed on fax paper. If size
// is zero, the page's width x height pixels are scaled to the paper width.
func layOut(size source.Size, width, height int, res t4.Resolution, o *Options) (layout, error) {
	known := size.Width > 0 && size.Height > 0
	if !known {
		size = source.Size{Width: float64(width), Height: float64(height)}
	}
	if !(size.Width > 0 && size.Height > 0) {
		return layout{}, fmt.Errorf("%w: the page has no size", ErrDamaged)
	}
	if size.Width > maxWide*size.Height {
		return layout{}, fmt.Errorf("%w: a page with the proportions %.0f x %.0f is too wide for its length; cut it into several pages", ErrUnsupported, size.Width, size.Height)
	}
	if size.Height > maxLong*size.Width {
		return layout{}, fmt.Errorf("%w: a page with the proportions %.0f x %.0f is too narrow for its length; cut it into several pages", ErrUnsupported, size.Width, size.Height)
	}
	l := layout{turn: o.quarters(size, known)}
	if l.turn%2 == 1 {
		size.Width, size.Height = size.Height, size.Width
	}
	paper, length := o.paper(size, known)
	wide, margin := widths[paper], float64(o.Margin)
	scale := 1.0 // output mm per input unit
	inner := wide - 2*margin
	switch {
	case !known || o.Fit == Fill:
		scale = inner / size.Width
	case o.Fit == Crop:
	case size.Width > inner:
		scale = inner / size.Width
	}
	whole := length
	scaled, turned, screen := !known || scale < 1, l.turn == 1 && o.Turn == "", size.Height <= maxScreen*size.Width
	if length == 0 && size.Height*scale+2*margin > legalLength && (turned || scaled && screen) {
		whole = papers[A4].length // shrink instead of splitting, which cuts each line of a turned page
	}
	if whole > 0 && o.Fit != Crop {
		scale = min(scale, (whole-2*margin)/size.Height)
	}
	l.width = res.Width(paper)
	l.w = max(1, int(math.Round(size.Width*scale*float64(l.width)/wide)))
	l.h = max(1, int(math.Round(size.Height*scale*perMM(res))))
	l.x = (l.width - l.w) / 2
	l.y = rowsOf(margin, res)
	l.height = l.h + 2*l.y
	switch {
	case length > 0:
		l.height = rowsOf(length, res)
	case o.Fit == Crop:
		l.height = min(l.height, rowsOf(legalLength, res))
	case paper == t4.A4 && l.height > rowsOf(legalLength, res):
		l.cut = rowsOf(papers[A4].length, res)
	}
	return l, nil
}

// quarters returns the number of clockwise quarter turns for a page. inMM is false if size
// gives only the page's proportions.
func (o *Options) quarters(size source.Size, inMM bool) int {
	switch o.Turn {
	case Upright:
		return 0
	case Right:
		return 1
	case Over:
		return 2
	case Left:
		return 3
	}
	widest := widths[t4.A4]
	if o.Paper == OwnSize {
		widest = widths[t4.A3]
	} else if p, ok := papers[o.Paper]; ok {
		widest = widths[p.width]
	}
	if size.Width > size.Height && (!inMM || size.Width > widest*overhang || o.Fit == Fill) {
		return 1
	}
	return 0
}

// paper returns the fax paper width and length (in mm) for a page. size is the page's size
// after rotation, in mm if inMM is set, else only its proportions. Length 0 means as long as
// the page.
func (o *Options) paper(size source.Size, inMM bool) (t4.Paper, float64) {
	if p, ok := papers[o.Paper]; ok {
		return p.width, p.length
	}
	if o.Paper != OwnSize || !inMM || size.Width <= widths[t4.A4]*overhang {
		return t4.A4, 0
	}
	for _, p := range []Paper{B4, A3} {
		if size.Width <= widths[papers[p].width]*overhang && size.Height <= papers[p].length*overhang {
			return papers[p].width, papers[p].length
		}
	}
	return t4.A3, papers[A3].length
}

// passThrough reports whether page b, of resolution res, can be sent without resampling, and
// at which fax resolution. An inch-based resolution counts as the nearest metric one; the
// difference is within fax machines' tolerance.
func (o *Options) passThrough(b *t4.Bitmap, res t4.Resolution) (faxRes t4.Resolution, ok bool) {
	if o.Fit != "" && o.Fit != Reduce || o.Margin != 0 || o.Turn != "" && o.Turn != Upright {
		return faxRes, false
	}
	if faxRes, ok = group3(res); !ok || b.Height > t4.MaxRows {
		return faxRes, false
	}
	if o.Resolution != (t4.Resolution{}) && (faxRes.Y > o.Resolution.Y || faxRes.X > o.Resolution.X) {
		return faxRes, false
	}
	if faxRes.Width(t4.A4) >= b.Width && (faxRes.X == t4.Fine.X || faxRes.Width(t4.A4) == b.Width) {
		p, set := papers[o.Paper]
		return faxRes, !set || p.width == t4.A4 && b.Height <= rowsOf(p.length, faxRes)*103/100
	}
	for _, wide := range []t4.Paper{t4.B4, t4.A3} { // a fax received from another machine
		if faxRes.Width(wide) == b.Width {
			p, set := papers[o.Paper]
			return faxRes, !set && (o.Paper == OwnSize || o.Resolution == (t4.Resolution{})) || set && p.width >= wide
		}
	}
	return faxRes, false
}

// group3 returns the T.4 resolution within 4% of r, if there is one.
func group3(r t4.Resolution) (t4.Resolution, bool) {
	near := func(v, want int) bool { return v*100 >= want*96 && v*100 <= want*104 }
	for _, to := range []t4.Resolution{t4.Standard, t4.Fine, t4.Superfine, t4.R16, t4.Inch300, t4.Inch600} {
		if near(r.X, to.X) && near(r.Y, to.Y) {
			return to, true
		}
	}
	return t4.Resolution{}, false
}
