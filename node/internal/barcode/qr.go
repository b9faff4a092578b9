package barcode

import (
	"cmp"
	"context"
	"image"
	"math"
	"math/cmplx"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/makiuchi-d/gozxing"
	"github.com/makiuchi-d/gozxing/common"
	"github.com/makiuchi-d/gozxing/qrcode/decoder"
	"github.com/makiuchi-d/gozxing/qrcode/detector"
	"golang.org/x/text/encoding"
)

const (
	maxFinders = 200 // finder patterns that are combined, per page
	maxTriples = 300 // triples that are sampled per page
)

// crossing measures the 1:1:3:1:1 pattern along a line whose position 0 is in the middle bar. It
// returns the offset of the pattern's centre and its module size, which is 0 if there is no such
// pattern. It compares pairs of runs, on which the thickness of the ink has no effect.
func crossing(black func(i int) bool) (centre, module float64) {
	const longest = 80
	var edges [6]float64
	for side, step := range [2]int{-1, 1} {
		i := 0
		for run := range 3 {
			for from := i; black(i) == (run != 1); i += step {
				if (i-from)*step > longest {
					return 0, 0
				}
			}
			edges[2+side+run*step] = float64(i + 1 - side)
		}
	}
	module = (edges[4] - edges[0] + edges[5] - edges[1]) / 12
	for i, modules := range [4]float64{2, 4, 4, 2} {
		if module < minModule || math.Abs(edges[i+2]-edges[i]-modules*module) > module/4+1.5 {
			return 0, 0
		}
	}
	return (edges[0] + edges[1] + edges[4] + edges[5]) / 4, module
}

// finderPatterns returns the squares that mark the corners of QR codes, the most distinct first.
// gozxing's search misses those whose rings are one row of standard resolution thick.
func finderPatterns(s *sheet) (found []*detector.FinderPattern) {
	for y := 0; y < s.height; y += 2 {
		for x, start := 0, 0; x < s.width && len(found) < 20*maxFinders; x++ {
			if !s.black(x, y) {
				start = x + 1
			}
			if s.black(x+1, y) || x+1-start < 6 {
				continue
			}
			middle := (start + x) / 2
			dx, wide := crossing(func(i int) bool { return s.black(middle+i, y) })
			if wide == 0 {
				continue
			}
			dy, high := crossing(func(i int) bool { return s.black(middle, y+i) })
			if math.Abs(wide-high) > wide/4 {
				continue
			}
			cx, cy, module := float64(middle)+dx, float64(y)+dy, (wide+high)/2
			if i := slices.IndexFunc(found, func(f *detector.FinderPattern) bool { return f.AboutEquals(module, cy, cx) }); i >= 0 {
				found[i] = found[i].CombineEstimate(cy, cx, module)
			} else {
				found = append(found, detector.NewFinderPattern1(cx, cy, module))
			}
		}
	}
	slices.SortStableFunc(found, func(a, b *detector.FinderPattern) int { return b.GetCount() - a.GetCount() })
	return found[:min(len(found), maxFinders)]
}

func readQR(ctx context.Context, s *sheet) (codes []Code) {
	triples := rightAngles(finderPatterns(s))
	if len(triples) == 0 {
		return nil
	}
	m, _ := gozxing.NewBitMatrix(s.width, s.height) // fails only for an empty size
	for i, black := range s.ink {
		if black {
			m.Set(i%s.width, i/s.width)
		}
	}
	// Small triples come first: a large one usually joins the patterns of neighbouring symbols.
	slices.SortStableFunc(triples, func(a, b *detector.FinderPatternInfo) int { return cmp.Compare(qrBox(a).Dx(), qrBox(b).Dx()) })
	tried := 0
	for _, t := range triples {
		box := qrBox(t)
		if slices.ContainsFunc(codes, func(c Code) bool { return c.Box.Overlaps(box) }) {
			continue
		}
		if tried++; tried > maxTriples || ctx.Err() != nil {
			break
		}
		if value := s.decodeQR(m, t); value != "" {
			codes = append(codes, Code{QR, value, box})
		}
	}
	return codes
}

// rightAngles returns the triples of finder patterns that could be the corners of a symbol.
// gozxing's own selection demands more equal sizes than standard resolution leaves.
func rightAngles(patterns []*detector.FinderPattern) (triples []*detector.FinderPatternInfo) {
	at := func(f *detector.FinderPattern) complex128 { return complex(f.GetX(), f.GetY()) }
	for _, corner := range patterns {
		module := corner.GetEstimatedModuleSize()
		alike := slices.DeleteFunc(slices.Clone(patterns), func(f *detector.FinderPattern) bool {
			return math.Abs(f.GetEstimatedModuleSize()-module) > module/3 || cmplx.Abs(at(f)-at(corner)) < 10*module
		})
		for _, right := range alike {
			side := at(right) - at(corner)
			for _, below := range alike {
				if cmplx.Abs(at(below)-at(corner)-side*1i) < 0.15*cmplx.Abs(side) && len(triples) < 100*maxTriples {
					triples = append(triples, detector.NewFinderPatternInfo(below, corner, right))
				}
			}
		}
	}
	return triples
}

// decodeQR returns the value of the symbol with the finder patterns t, or "". Thick or thin ink
// misleads gozxing about the number of modules, so the neighbouring sizes are sampled as well.
func (s *sheet) decodeQR(m *gozxing.BitMatrix, t *detector.FinderPatternInfo) (value string) {
	s.contained(func() {
		if symbol, err := detector.NewDetector(m).ProcessFinderPatternInfo(t); err == nil {
			value = qrValue(symbol.GetBits())
		}
	})
	a, b, c := t.GetTopLeft(), t.GetTopRight(), t.GetBottomLeft()
	version := int(math.Round((gozxing.ResultPoint_Distance(a, b)/a.GetEstimatedModuleSize() - 10) / 4))
	for v := max(1, version-1); v <= min(40, version+1) && value == ""; v++ {
		s.contained(func() {
			size := 17 + 4*v
			near, far := 3.5, float64(size)-3.5
			if bits, err := common.GridSampler_GetInstance().SampleGrid(m, size, size, near, near, far, near, far, far, near, far,
				a.GetX(), a.GetY(), b.GetX(), b.GetY(), b.GetX()+c.GetX()-a.GetX(), b.GetY()+c.GetY()-a.GetY(), c.GetX(), c.GetY()); err == nil {
				value = qrValue(bits)
			}
		})
	}
	return value
}

// qrValue returns the bytes of a symbol, or "". gozxing takes some ISO 8859-1 for Shift JIS, so it
// may guess the encoding only of bytes that are neither UTF-8 nor printable ISO 8859-1.
func qrValue(bits *gozxing.BitMatrix) string {
	r, err := decoder.NewDecoder().Decode(bits, map[gozxing.DecodeHintType]any{gozxing.DecodeHintType_CHARACTER_SET: encoding.Nop})
	if err != nil {
		return ""
	}
	value := r.GetText()
	if utf8.ValidString(value) || !slices.ContainsFunc([]byte(value), func(b byte) bool { return b >= 0x80 && b < 0xa0 }) {
		return value
	}
	for _, segment := range r.GetByteSegments() {
		if guess, err := common.StringUtils_guessCharset(segment, nil); err == nil {
			if text, err := guess.NewDecoder().Bytes(segment); err == nil {
				value = strings.Replace(value, string(segment), string(text), 1)
			}
		}
	}
	return value
}

// qrBox encloses the three finder patterns of a symbol.
func qrBox(t *detector.FinderPatternInfo) (box image.Rectangle) {
	for _, f := range []*detector.FinderPattern{t.GetTopLeft(), t.GetTopRight(), t.GetBottomLeft()} {
		centre := image.Pt(int(f.GetX()), int(f.GetY()))
		box = box.Union(image.Rectangle{centre, centre}.Inset(-int(3 * f.GetEstimatedModuleSize())))
	}
	return box
}
