package reading

import (
	"bytes"
	"fmt"
	"image"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/modem"
)

// Tesseract does not correct the aspect ratio of fax pixels, and it misreads the jagged outlines of
// small print. It therefore gets the page as a grey scan would show it: enlarged and slightly blurred.
const (
	scanDPI    = 240
	minScanDPI = 200    // for a very long page
	maxHeight  = 16_000 // pixels; a longer page gets a lower resolution
	blur       = 0.003  // inches; the standard deviation, in addition to that of linear interpolation
)

// margin is the number of white pixels around the ink. The rest is cut off, because tesseract spends
// time on blank paper too.
const margin = 50

// greyImage is the inked part of a page, with square pixels.
type greyImage struct {
	pnm   []byte          // the header, then a byte for each pixel
	page  image.Point     // the size of the whole page
	part  image.Rectangle // the place of the pixels on it
	dpi   int
	blank bool
	turn  int // clockwise from the page as stored, in degrees
}

func (g *greyImage) pixels() []byte { return g.pnm[len(g.pnm)-g.part.Dx()*g.part.Dy():] }

// turned returns g after a clockwise turn by 0, 90, 180 or 270 degrees.
func (g *greyImage) turned(degrees int) *greyImage {
	if degrees == 0 {
		return g
	}
	t := &greyImage{page: image.Pt(g.page.Y, g.page.X), part: image.Rect(g.page.Y-g.part.Max.Y, g.part.Min.X, g.page.Y-g.part.Min.Y, g.part.Max.X), dpi: g.dpi, turn: g.turn + 90}
	t.pnm = pnmHeader(t.part)
	pixels, width := g.pixels(), g.part.Dx()
	for x := range width {
		for at := len(pixels) - width + x; at >= 0; at -= width {
			t.pnm = append(t.pnm, pixels[at])
		}
	}
	return t.turned(degrees - 90)
}

// pnmHeader returns the header of an image, with room for its pixels.
func pnmHeader(r image.Rectangle) []byte {
	return slices.Grow(fmt.Appendf(nil, "P5\n%d %d\n255\n", r.Dx(), r.Dy()), r.Dx()*r.Dy())
}

func greyImageOf(page modem.Page) *greyImage {
	b, res := withoutShading(page.Image), page.Resolution
	eraseRules(b, res)
	dpi := max(minScanDPI, min(scanDPI, maxHeight*res.Y/max(b.Height, 1)))
	width, height := max(b.Width*dpi/res.X, 1), max(b.Height*dpi/res.Y, 1)
	pixels, columns := bytes.Repeat([]byte{255}, width*height), spreads(b.Width, width, res.X)
	var inked image.Rectangle
	ink := make([]float32, width) // of one fax row
	for y, rows := range spreads(b.Height, height, res.Y) {
		row, left, right := b.Row(y), width, 0
		for x := range columns {
			if c := &columns[x]; row[x/8]&(0x80>>(x%8)) != 0 {
				for i, share := range c.shares {
					ink[c.first+i] += 255 * share
				}
				left, right = min(left, c.first), c.first+len(c.shares)
			}
		}
		for x := left; x < right; x++ {
			if ink[x] == 0 {
				continue
			}
			for i, share := range rows.shares {
				p := &pixels[(rows.first+i)*width+x]
				*p = byte(max(int(*p)-int(ink[x]*share+0.5), 0))
			}
			ink[x] = 0
		}
		inked = inked.Union(image.Rectangle{image.Pt(left, rows.first), image.Pt(right, rows.first+len(rows.shares))})
	}
	g := &greyImage{page: image.Pt(width, height), part: inked.Inset(-margin).Intersect(image.Rect(0, 0, width, height)), dpi: dpi, blank: inked.Empty()}
	g.pnm = pnmHeader(g.part)
	for y := g.part.Min.Y; y < g.part.Max.Y; y++ {
		g.pnm = append(g.pnm, pixels[y*width:][g.part.Min.X:g.part.Max.X]...)
	}
	return g
}

// spread holds the shares of a fax pixel in the grey pixels from first on, along one axis.
type spread struct {
	first  int
	shares []float32
}

// spreads returns the Gaussian spread of each of n fax pixels at the given resolution over size grey pixels.
func spreads(n, size, dpi int) []spread {
	const interpolation = 1.0 / 6 // variance, in fax pixels
	all, scale := make([]spread, n), float64(size)/float64(n)
	sigma := math.Sqrt(interpolation + math.Pow(blur*float64(dpi), 2))
	for i := range all {
		centre := float64(i) + 0.5
		all[i].first = max(int((centre-3*sigma)*scale), 0)
		for to := all[i].first; to < min(int((centre+3*sigma)*scale)+1, size); to++ {
			d := ((float64(to)+0.5)/scale - centre) / sigma
			all[i].shares = append(all[i].shares, float32(math.Exp(-d*d/2)/(sigma*math.Sqrt(2*math.Pi))))
		}
	}
	return all
}
