package reading

import (
	"image"
	"strings"
	"testing"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
)

const referral = "Referral for Greta Fenwick\nPlease send the blood results\nand the discharge letter\nbefore Friday, 4 December."

// printed returns a page of text that a clockwise turn makes upright.
func printed(t *testing.T, text string, turn int) modem.Page {
	const size = 600
	f, err := opentype.Parse(goregular.TTF)
	if err != nil {
		t.Fatal(err)
	}
	face, err := opentype.NewFace(f, &opentype.FaceOptions{Size: 10, DPI: 200})
	if err != nil {
		t.Fatal(err)
	}
	ink, b := image.NewAlpha(image.Rect(0, 0, size, size)), t4.NewBitmap(size, size)
	for i, line := range strings.Split(text, "\n") {
		(&font.Drawer{Dst: ink, Src: image.Opaque, Face: face, Dot: fixed.P(20, 200+40*i)}).DrawString(line)
	}
	for i, alpha := range ink.Pix {
		x, y := i%size, i/size
		for range turn / 90 {
			x, y = y, size-1-x
		}
		if alpha > 100 {
			fill(b, image.Rect(x, y, x+1, y+1))
		}
	}
	return modem.Page{Image: b, Resolution: t4.Fine}
}

func TestLikelyTurn(t *testing.T) {
	for _, text := range []string{referral, strings.ToUpper(referral)} {
		for turn := 0; turn < 360; turn += 90 {
			if got := greyImageOf(printed(t, text, turn)).likelyTurn(); got != turn {
				t.Errorf("%.8s: the turn is %d, want %d", text, got, turn)
			}
		}
	}
	if got := greyImageOf(printed(t, "", 0)).likelyTurn(); got != 0 {
		t.Errorf("a blank page has the turn %d", got)
	}
}
