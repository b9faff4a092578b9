package barcode

import (
	"context"
	"image"
	"math/cmplx"
	"slices"
	"strings"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/common"
	"github.com/makiuchi-d/gozxing/datamatrix/decoder"
)

// dataMatrixSizes lists the columns and rows of ECC 200 symbols (ISO/IEC 16022, table 7).
var dataMatrixSizes = []image.Point{
	{10, 10}, {12, 12}, {14, 14}, {16, 16}, {18, 18}, {20, 20}, {22, 22}, {24, 24}, {26, 26}, {32, 32},
	{36, 36}, {40, 40}, {44, 44}, {48, 48}, {52, 52}, {64, 64}, {72, 72}, {80, 80}, {88, 88}, {96, 96},
	{104, 104}, {120, 120}, {132, 132}, {144, 144}, {18, 8}, {32, 8}, {26, 12}, {36, 12}, {36, 16}, {48, 16},
}

const (
	minModule = 2.5  // pixels
	maxShapes = 4000 // shapes that are examined per page
)

// readDataMatrix finds Data Matrix symbols by their two solid edges, which always belong to one
// connected shape and mark three corners.
func readDataMatrix(ctx context.Context, s *sheet) (codes []Code) {
	unseen, shapes := slices.Clone(s.ink), 0
	var stack []int32
	for start, black := range unseen {
		if !black {
			continue
		}
		// The corners are the pixels that lie farthest along the diagonals, clockwise from the top left.
		first := image.Pt(start%s.width, start/s.width)
		corners := [4]image.Point{first, first, first, first}
		diagonals := [4]image.Point{{-1, -1}, {1, -1}, {1, 1}, {-1, 1}}
		unseen[start], stack = false, append(stack, int32(start))
		for len(stack) > 0 {
			i := int(stack[len(stack)-1])
			stack = stack[:len(stack)-1]
			p := image.Pt(i%s.width, i/s.width)
			for c, d := range diagonals {
				if (p.X-corners[c].X)*d.X+(p.Y-corners[c].Y)*d.Y > 0 {
					corners[c] = p
				}
			}
			for _, n := range [4]image.Point{{p.X - 1, p.Y}, {p.X + 1, p.Y}, {p.X, p.Y - 1}, {p.X, p.Y + 1}} {
				if j := n.Y*s.width + n.X; s.black(n.X, n.Y) && unseen[j] {
					unseen[j], stack = false, append(stack, int32(j))
				}
			}
		}
		var box image.Rectangle
		var outer [4]complex128
		for c, p := range corners {
			box = box.Union(image.Rect(p.X, p.Y, p.X+1, p.Y+1))
			outer[c] = complex(float64(p.X)+0.5+0.5*float64(diagonals[c].X), float64(p.Y)+0.5+0.5*float64(diagonals[c].Y))
		}
		if min(box.Dx(), box.Dy()) < 8*minModule {
			continue
		}
		if shapes++; shapes > maxShapes || ctx.Err() != nil {
			break
		}
		for c, origin := range outer {
			if value := (frame{origin, outer[(c+3)%4] - origin, outer[(c+1)%4] - origin}).read(s); value != "" {
				codes = append(codes, Code{DataMatrix, value, box})
				break
			}
		}
	}
	return codes
}

// A frame places a symbol on the sheet: the corner between its solid edges, and those edges as vectors.
type frame struct{ origin, right, up complex128 }

// module samples a symbol of the given size. Row 0 is the top row.
func (f frame) module(s *sheet, size image.Point, column, row int) bool {
	p := f.origin + f.right*complex((float64(column)+0.5)/float64(size.X), 0) + f.up*complex(1-(float64(row)+0.5)/float64(size.Y), 0)
	return s.black(int(real(p)), int(imag(p)))
}

// borderErrors counts the modules that differ from the solid and the alternating edges.
func (f frame) borderErrors(s *sheet, size image.Point) (n int) {
	expect := func(column, row int, black bool) {
		if f.module(s, size, column, row) != black {
			n++
		}
	}
	for x := range size.X {
		expect(x, 0, x%2 == 0)
		expect(x, size.Y-1, true)
	}
	for y := range size.Y {
		expect(0, y, true)
		expect(size.X-1, y, y%2 == 1)
	}
	return n
}

// read decodes the symbol in f, or returns "". Blur rounds corners off, so it tries each corner
// a pixel to either side as well.
func (f frame) read(s *sheet) (value string) {
	for _, size := range dataMatrixSizes {
		wide, high := cmplx.Abs(f.right)/float64(size.X), cmplx.Abs(f.up)/float64(size.Y)
		if min(wide, high) < minModule || max(wide, high) > 1.25*min(wide, high) || f.borderErrors(s, size) > (size.X+size.Y)/2 {
			continue
		}
		nudges := []complex128{0, 1, -1, 1i, -1i}
		for i := range 125 {
			a, b, c := nudges[i%5], nudges[i/5%5], nudges[i/25]
			g := frame{f.origin + a, f.right + b - a, f.up + c - a}
			if g.borderErrors(s, size) > (size.X+size.Y)/8 {
				continue
			}
			bits, _ := gozxing.NewBitMatrix(size.X, size.Y) // fails only for an empty size
			for m := range size.X * size.Y {
				if g.module(s, size, m%size.X, m/size.X) {
					bits.Set(m%size.X, m/size.X)
				}
			}
			s.contained(func() {
				if r, err := decoder.NewDecoder().Decode(bits); err == nil {
					value = dataMatrixValue(r)
				}
			})
			if value != "" {
				return value
			}
		}
	}
	return ""
}

// dataMatrixValue returns the bytes of a symbol, or "" if its character encoding is not supported.
func dataMatrixValue(r *common.DecoderResult) string {
	// gozxing converts Base 256 segments from ISO 8859-1, but not the other segments.
	value, rest := "", r.GetText()
	for _, segment := range r.GetByteSegments() {
		before, after, _ := strings.Cut(rest, fromLatin1(string(segment)))
		value, rest = value+before+string(segment), after
	}
	value += rest
	// Modifiers from 4 mean an ECI, whose number gozxing returns as a character.
	if r.GetSymbologyModifier() >= 4 {
		const eci, latin1, utf8 = 241, 3, 26
		if value == "" || r.GetRawBytes()[0] != eci || value[0] != latin1 && value[0] != utf8 {
			return ""
		}
		value = value[1:]
	}
	return strings.TrimPrefix(value, "\x1d") // a leading FNC1 marks GS1 data, and is not part of it
}
