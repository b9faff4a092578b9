package threshold

import (
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
)

func TestWhiteText(t *testing.T) {
	for _, c := range []struct {
		name    string
		tint    uint8
		variety int // of the shapes' widths
		want    bool
	}{
		{"on a pale tint", 222, 3, true},
		{"on a plate", 180, 3, false},
		{"nearly invisible", 245, 3, false},
		{"an ornament", 222, 0, false},
	} {
		g := paper(800, 600, 255)
		g.fill(100, 100, 700, 200, c.tint)
		for i := range 12 { // each is an L
			x := float64(150 + 25*i)
			g.fill(x, 140, x+4, 160, 255)
			g.fill(x, 156, x+float64(10+i%3*c.variety), 160, 255)
		}
		if _, got := Render(g, g.bounds(), t4.Fine, Auto); got.WhiteText != c.want {
			t.Errorf("%s: WhiteText is %t", c.name, got.WhiteText)
		}
	}
}
