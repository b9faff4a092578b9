// Package legend finds the colours that stay marked on a fax: highlighter and red text.
package legend

// Colour is an RGB colour with channels from 0 to 255.
type Colour struct{ R, G, B int }

func (c Colour) chroma() int { return max(c.R, c.G, c.B) - min(c.R, c.G, c.B) }

// Name returns the common English name of c, or "" if it is nearly grey.
func (c Colour) Name() string {
	const minChroma = 40
	chroma := c.chroma()
	switch {
	case chroma < minChroma:
		return ""
	case 2*(c.B-min(c.R, c.G)) > chroma && 3*(c.R-c.G) > chroma:
		return "purple"
	case 2*(c.B-min(c.R, c.G)) > chroma:
		return "blue"
	case 4*(c.G-c.R) > chroma:
		return "green"
	case 4*(c.G-c.B) < chroma:
		return "red"
	case 10*(c.G-c.B) < 7*chroma:
		return "orange"
	}
	return "yellow"
}

// IsRed reports whether c is the red with which authors mark text.
func (c Colour) IsRed() bool {
	const minRed, maxOther = 170, 70
	return c.R >= minRed && max(c.G, c.B) <= maxOther
}

// palest is the lightest grey that is not taken for paper.
const palest = 250

func (c Colour) luma() int { return (30*c.R + 59*c.G + 11*c.B) / 100 }

// Box is a rectangle in points.
type Box struct{ Left, Bottom, Right, Top float64 }

func (b Box) width() float64  { return b.Right - b.Left }
func (b Box) height() float64 { return b.Top - b.Bottom }

func (b Box) overlaps(c Box) bool {
	return max(b.Left, c.Left) < min(b.Right, c.Right) && max(b.Bottom, c.Bottom) < min(b.Top, c.Top)
}

// Mark is an object on a page.
type Mark struct {
	Box
	Colour
	Kind Kind
}

// Kind is the type of a Mark.
type Kind int

// Kinds of Mark.
const (
	Shape Kind = iota // a fill or a solid line
	Text
)
