// Package barcode reads Code 128, Code 39, QR and Data Matrix symbols from fax pages.
//
// The decoders are gozxing's. Its readers expect a photograph of one symbol, so this package
// locates the symbols on the page itself. A doubtful symbol is left out.
package barcode

import (
	"cmp"
	"context"
	"image"
	"log/slog"
	"runtime/debug"
	"slices"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// The values of Code.Format.
const (
	Code128    = "code128"
	Code39     = "code39"
	QR         = "qr"
	DataMatrix = "datamatrix"
)

// MaxCodes is the most codes that Read returns for a page.
const MaxCodes = 64

// maxPixels bounds memory and time. An A4 page in fine resolution has 4 million.
const maxPixels = 16 << 20

// Code is a decoded symbol.
type Code struct {
	Format string
	Value  string          // valid UTF-8; GS (U+001D) separates GS1 fields
	Box    image.Rectangle // approximate position, in the pixels of the page
}

// Read returns the distinct codes on a page in any orientation, from top to bottom. Of a page
// that is longer than about a metre, it reads the top. It fails only if ctx ends.
func Read(ctx context.Context, page *t4.Bitmap, res t4.Resolution, log *slog.Logger) ([]Code, error) {
	if page.Width <= 0 || page.Height <= 0 || res.X <= 0 || res.Y <= 0 {
		return nil, nil
	}
	s := newSheet(page, res)
	s.log = log
	found := slices.Concat(readLinear(ctx, s), readQR(ctx, s), readDataMatrix(ctx, s))
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	slices.SortStableFunc(found, func(a, b Code) int {
		return cmp.Or(a.Box.Min.Y-b.Box.Min.Y, a.Box.Min.X-b.Box.Min.X)
	})
	var codes []Code
	for _, c := range found {
		c.Value = asUTF8(c.Value)
		same := func(o Code) bool { return o.Format == c.Format && o.Value == c.Value }
		if c.Value == "" || len(codes) == MaxCodes || slices.ContainsFunc(codes, same) {
			continue
		}
		b := c.Box.Intersect(s.bounds())
		c.Box = image.Rect(b.Min.X*s.stepX/2, b.Min.Y*s.stepY/2, b.Max.X*s.stepX/2, b.Max.Y*s.stepY/2)
		codes = append(codes, c)
	}
	return codes, nil
}

// asUTF8 decodes a value that is not UTF-8 as ISO 8859-1, the default of all four formats.
func asUTF8(value string) string {
	if utf8.ValidString(value) {
		return value
	}
	return fromLatin1(value)
}

func fromLatin1(value string) string {
	runes := make([]rune, len(value))
	for i := range runes {
		runes[i] = rune(value[i])
	}
	return string(runes)
}

// contained runs decode, and treats a panic as an unreadable symbol. gozxing indexes by values
// that come from the page. The first panic of each page is logged.
func (s *sheet) contained(decode func()) {
	defer func() {
		if v := recover(); v != nil && !s.panicked {
			s.panicked = true
			s.log.Warn("the bar-code decoder panicked; a code on this page may be unread", "panic", v, "stack", string(debug.Stack()))
		}
	}()
	decode()
}

// sheet is a page at about 200 dpi in both directions.
type sheet struct {
	log      *slog.Logger
	panicked bool

	width, height int
	stepX, stepY  int // half pixels of the page per pixel of the sheet
	ink           []bool
}

func newSheet(page *t4.Bitmap, res t4.Resolution) *sheet {
	s := &sheet{stepX: max(1, (res.X+50)/100), stepY: max(1, (res.Y+50)/100)}
	s.width = max(1, page.Width*2/s.stepX)
	s.height = max(1, min(page.Height*2/s.stepY, maxPixels/s.width))
	s.ink = make([]bool, s.width*s.height)
	for y := range s.height {
		from, to := page.Row(y*s.stepY/2), s.ink[y*s.width:][:s.width]
		for x := range to {
			p := x * s.stepX / 2
			to[x] = from[p>>3]&(0x80>>(p&7)) != 0
		}
	}
	return s
}

func (s *sheet) bounds() image.Rectangle { return image.Rect(0, 0, s.width, s.height) }

// black reports whether a pixel is black. Everything outside the sheet is white.
func (s *sheet) black(x, y int) bool {
	return uint(x) < uint(s.width) && uint(y) < uint(s.height) && s.ink[y*s.width+x]
}
