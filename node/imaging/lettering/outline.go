package lettering

import (
	"strconv"

	"golang.org/x/image/font/sfnt"
	"golang.org/x/image/math/fixed"
)

// Em is the number of outline units per em.
const Em = 1000

// Outline is the vector shape of a glyph.
type Outline struct {
	Advance float64 // in 1/Em of an em, like all coordinates here
	Box     [4]float64
	Path    []byte // PDF operators m, l, c and h; y points up from the baseline
}

// Outline returns the outline of r without contextual shaping. ok is false if no font has
// r.
func (f *Fonts) Outline(r rune, bold bool) (o Outline, ok bool) {
	segments, advance, ok := f.glyphOutline(r, bold)
	return newOutline(segments, advance), ok
}

func (f *Fonts) glyphOutline(r rune, bold bool) (segments sfnt.Segments, advance fixed.Int26_6, ok bool) {
	var buf sfnt.Buffer
	font, index, err := f.face(&buf, r, bold)
	if err != nil {
		return nil, 0, false
	}
	if advance, err = font.GlyphAdvance(&buf, index, fixed.I(Em), 0); err != nil {
		return nil, 0, false
	}
	segments, err = font.LoadGlyph(&buf, index, fixed.I(Em), nil)
	return segments, advance, err == nil
}

func newOutline(segments sfnt.Segments, advance fixed.Int26_6) (o Outline) {
	bounds := segments.Bounds()
	o.Advance = units(advance)
	o.Box = [4]float64{units(bounds.Min.X), -units(bounds.Max.Y), units(bounds.Max.X), -units(bounds.Min.Y)}
	var at fixed.Point26_6
	for i, s := range segments {
		switch s.Op {
		case sfnt.SegmentOpMoveTo:
			if i > 0 {
				o.Path = append(o.Path, "h\n"...)
			}
			o.add("m", s.Args[0])
			at = s.Args[0]
		case sfnt.SegmentOpLineTo:
			o.add("l", s.Args[0])
			at = s.Args[0]
		case sfnt.SegmentOpQuadTo: // convert the quadratic curve to a cubic one
			o.add("c", third(at, s.Args[0]), third(s.Args[1], s.Args[0]), s.Args[1])
			at = s.Args[1]
		case sfnt.SegmentOpCubeTo:
			o.add("c", s.Args[0], s.Args[1], s.Args[2])
			at = s.Args[2]
		}
	}
	if len(segments) > 0 {
		o.Path = append(o.Path, "h\n"...)
	}
	return o
}

func units(x fixed.Int26_6) float64 { return float64(x) / 64 }

// third returns the point two thirds of the way from end to control. It converts the control point
// of a quadratic Bézier curve to one of the equivalent cubic curve.
func third(end, control fixed.Point26_6) fixed.Point26_6 {
	return fixed.Point26_6{X: (end.X + 2*control.X) / 3, Y: (end.Y + 2*control.Y) / 3}
}

func (o *Outline) add(operator string, points ...fixed.Point26_6) {
	for _, p := range points {
		o.Path = strconv.AppendFloat(o.Path, units(p.X), 'f', 0, 64)
		o.Path = append(o.Path, ' ')
		o.Path = strconv.AppendFloat(o.Path, -units(p.Y), 'f', 0, 64)
		o.Path = append(o.Path, ' ')
	}
	o.Path = append(append(o.Path, operator...), '\n')
}
