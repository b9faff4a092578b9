package imaging

import (
	"fmt"
	"math"

	"golang.org/x/image/font/gofont/gomono"
	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
	"golang.org/x/text/width"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// typeface draws Go Mono at a resolution whose pixels need not be square. It uses
// additional fonts for missing characters, and a box if none has them.
type typeface struct {
	font   *sfnt.Font
	more   *lettering.Fonts // may be nil
	buf    sfnt.Buffer
	column float64 // column width in pixels
	sx, sy float32 // pixels per em
	glyphs map[rune]glyph
}

// maxGlyphs is the size of the glyph cache. Go Mono has fewer glyphs.
const maxGlyphs = 2000

// glyph is a rasterized character: its black pixels relative to the glyph origin.
type glyph struct {
	pixels []point
	boxed  bool // no font has the character
}

type point struct{ x, y int16 }

// newTypeface returns a monospaced typeface whose characters are charWidth pixels wide.
func newTypeface(charWidth float64, res t4.Resolution, fallback *lettering.Fonts) (*typeface, error) {
	font, err := sfnt.Parse(gomono.TTF)
	if err != nil {
		return nil, fmt.Errorf("imaging: parse built-in font: %w", err)
	}
	f := &typeface{font: font, column: charWidth, more: fallback, glyphs: map[rune]glyph{}}
	m, err := font.GlyphIndex(&f.buf, 'm')
	if err != nil {
		return nil, fmt.Errorf("imaging: read built-in font: %w", err)
	}
	advance, err := f.advance(font, m)
	if err != nil {
		return nil, fmt.Errorf("imaging: read built-in font: %w", err)
	}
	f.sx = float32(charWidth) / advance
	f.sy = f.sx * float32(res.Y) / float32(res.X)
	return f, nil
}

// advance returns a glyph's width in ems.
func (f *typeface) advance(font *sfnt.Font, index sfnt.GlyphIndex) (float32, error) {
	em := fixed.I(int(font.UnitsPerEm()))
	a, err := font.GlyphAdvance(&f.buf, index, em, 0)
	return float32(a) / float32(em), err
}

// draw draws r with its origin at (x, y), clipped to the page. If no font has r, it draws a
// box and returns false.
func (f *typeface) draw(page *t4.Bitmap, x, y int, r rune) (known bool, err error) {
	g, ok := f.glyphs[r]
	if !ok {
		if g, err = f.glyph(r); err != nil {
			return false, err
		}
		if len(f.glyphs) == maxGlyphs {
			clear(f.glyphs)
		}
		f.glyphs[r] = g
	}
	plot(page, x, y, g.pixels)
	return !g.boxed, nil
}

// plot blackens the pixels, whose origin is at (x, y), as far as they are on the page.
func plot(page *t4.Bitmap, x, y int, pixels []point) {
	for _, p := range pixels {
		u, v := x+int(p.x), y+int(p.y)
		if u >= 0 && u < page.Width && v >= 0 && v < page.Height {
			page.Pix[v*page.Stride+u>>3] |= 0x80 >> (u & 7)
		}
	}
}

// glyph rasterizes r with the first font that has it.
func (f *typeface) glyph(r rune) (glyph, error) {
	font := f.font
	index, err := font.GlyphIndex(&f.buf, r)
	if (err != nil || index == 0) && f.more != nil {
		font, index = f.more.Find(&f.buf, r)
	}
	if font == nil || index == 0 {
		return glyph{pixels: f.box(runeWidth(r)), boxed: true}, nil
	}
	pixels, err := f.render(font, index, runeWidth(r))
	if err != nil {
		return glyph{}, fmt.Errorf("imaging: cannot draw the character %q: %w", r, err)
	}
	return glyph{pixels: pixels}, nil
}

// runeWidth returns the number of columns that r takes: two for wide East Asian characters,
// else one.
func runeWidth(r rune) int {
	if k := width.LookupRune(r).Kind(); k == width.EastAsianWide || k == width.EastAsianFullwidth {
		return 2
	}
	return 1
}

// box returns the outline drawn for a missing character, as tall as a capital letter.
func (f *typeface) box(columns int) (pixels []point) {
	const line = 2 // stroke width in pixels
	wide, high := int(f.column*float64(columns))-2*line, int(f.sy*0.7)
	across := max(1, int(line*f.sy/f.sx)) // stroke height in rows
	for y := range high {
		for x := range wide {
			if x < line || x >= wide-line || y < across || y >= high-across {
				pixels = append(pixels, point{int16(x + line), int16(y - high)})
			}
		}
	}
	return pixels
}

// render rasterizes a glyph, shrinking it if it is too wide for its columns.
func (f *typeface) render(font *sfnt.Font, index sfnt.GlyphIndex, columns int) ([]point, error) {
	em := fixed.I(int(font.UnitsPerEm()))
	segments, err := font.LoadGlyph(&f.buf, index, em, nil)
	if err != nil {
		return nil, err
	}
	wide, err := f.advance(font, index)
	if err != nil {
		return nil, err
	}
	scale := min(1, float32(f.column)*float32(columns)/max(wide*f.sx, 1)*1.001)
	return f.rasterize(segments, math.Ceil(f.column)*float64(columns), f.sx*scale/float32(em), f.sy*scale/float32(em)), nil
}

// rasterize scales an outline by sx and sy, which makes it advance pixels wide. A pixel is black at
// one third coverage.
func (f *typeface) rasterize(segments sfnt.Segments, advance float64, sx, sy float32) []point {
	// Leave a spare column on each side and 1.5 em above and below the baseline.
	left, above := int(math.Ceil(f.column)), int(f.sy*1.5)
	width, height := 2*left+int(advance), 2*above
	ink := lettering.Ink(segments, width, height, func(p fixed.Point26_6) (x, y float32) {
		return float32(left) + float32(p.X)*sx, float32(above) + float32(p.Y)*sy
	})
	var pixels []point
	for y := range height {
		for x, a := range ink.Pix[y*ink.Stride : y*ink.Stride+width] {
			if a > 255*(100-inkShare)/100 {
				pixels = append(pixels, point{int16(x - left), int16(y - above)})
			}
		}
	}
	return pixels
}
