package htmltext

import (
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/image/colornames"
	"golang.org/x/net/html"

	"github.com/faxmesh/faxmesh/node/imaging/internal/legend"
)

// colour is an RGB colour. The zero value means unknown, as for a background image.
type colour struct {
	r, g, b int
	known   bool
}

var (
	black    = colour{known: true}
	white    = colour{255, 255, 255, true}
	linkBlue = colour{0, 0, 238, true}
)

var (
	hexColour = regexp.MustCompile(`^#?([0-9a-f]{6})$|^#([0-9a-f])([0-9a-f])([0-9a-f])$`)
	rgbColour = regexp.MustCompile(`^rgba?\(\s*(\d{1,3})[\s,]+(\d{1,3})[\s,]+(\d{1,3})(?:[\s,/]+1(?:\.0*)?)?\s*\)$`)
)

// parseColour parses an opaque CSS colour. For values such as "inherit" and "transparent"
// it returns inherited.
func parseColour(v string, inherited colour) colour {
	switch v {
	case "", "inherit", "none", "transparent":
		return inherited
	case "windowtext":
		return black
	}
	if c, ok := colornames.Map[v]; ok {
		return colour{int(c.R), int(c.G), int(c.B), true}
	}
	if m := hexColour.FindStringSubmatch(v); m != nil {
		n, _ := strconv.ParseInt(m[1]+m[2]+m[2]+m[3]+m[3]+m[4]+m[4], 16, 32)
		return colour{int(n >> 16), int(n >> 8 & 255), int(n & 255), true}
	}
	if m := rgbColour.FindStringSubmatch(v); m != nil {
		channel := func(s string) int { n, _ := strconv.Atoi(s); return min(n, 255) }
		return colour{channel(m[1]), channel(m[2]), channel(m[3]), true}
	}
	return colour{}
}

// colours are the inherited colours of text.
type colours struct {
	ink, fill colour
	marker    bool // fill was set on a run of text, as by the highlighter of an editor
}

func (c colours) inherit(tag string, d declarations) colours {
	if tag == "a" && !c.marker {
		c.ink = linkBlue
	}
	c.ink = parseColour(d["color"], c.ink)
	if fill := parseColour(d["background-color"], c.fill); fill != c.fill {
		c.fill, c.marker = fill, tag == "span" || tag == "font" || tag == "mark"
	}
	if image := d["background-image"]; image != "" && image != "none" {
		c.fill = colour{}
	}
	return c
}

// merge reports whether the text colour is indistinguishable from the background colour.
func (c colours) merge() bool {
	tolerance := 16
	if max(c.fill.r, c.fill.g, c.fill.b) <= 80 { // nearly black
		tolerance = 80
	}
	r, g, b := c.ink.r-c.fill.r, c.ink.g-c.fill.g, c.ink.b-c.fill.b
	return c.ink.known && c.fill.known && max(r, -r, g, -g, b, -b) <= tolerance
}

// hasUnappliedColours reports whether the style sheet sets a colour in a rule whose selector
// is unsupported. It ignores the link colours that Word adds to every e-mail.
func (s sheet) hasUnappliedColours() bool {
	for selector, d := range s {
		if d["color"]+d["background-color"]+d["background-image"] != "" && !simpleSelector.MatchString(selector) && !strings.HasPrefix(selector, "a:") {
			return true
		}
	}
	return false
}

// hasColouredCells reports whether a table highlights individual cells. fills holds the
// background colours by row. Coloured headings and whole rows count as decoration.
func hasColouredCells(fills [][]colour) bool {
	for y := 1; y < len(fills); y++ {
		row, above := fills[y], fills[y-1]
		for x := 1; x < min(len(row), len(above)); x++ {
			if x > 1 && row[x] != row[x-1] || y > 1 && row[x] != above[x] && (row[x] != row[x-1] || above[x] != above[x-1]) {
				return true
			}
		}
	}
	return false
}

func (c colour) name() string { return legend.Colour{R: c.r, G: c.g, B: c.b}.Name() }

// signal returns the name of c if it is one of the colours that mark a status, or else "".
func (c colour) signal() string {
	if name := c.name(); name != "blue" && name != "purple" {
		return name
	}
	return ""
}

// hasMixedFills reports whether the cells of the table row tr differ in their backgrounds.
func (b *builder) hasMixedFills(tr *html.Node, s style) bool {
	fills := map[colour]bool{}
	for td := range tr.ChildNodes() {
		if td.Type == html.ElementNode {
			fills[s.colours.inherit(td.Data, b.sheet.of(td)).fill] = true
		}
	}
	return len(fills) > 1
}

// isThin reports whether a cell with the declarations d is a line.
func isThin(d declarations) bool {
	const maxLine = 8 // pixels
	width, height := pixels(d["width"]), pixels(d["height"])
	return width > 0 && width <= maxLine || height > 0 && height <= maxLine
}
