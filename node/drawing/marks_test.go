package drawing

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

func blankSheet(t *testing.T, res t4.Resolution) sheet {
	fonts, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	var file bytes.Buffer
	if err := png.Encode(&file, image.NewPaletted(image.Rect(0, 0, 300, 100), color.Palette{color.Black})); err != nil {
		t.Fatal(err)
	}
	signature, err := png.Decode(&file)
	if err != nil {
		t.Fatal(err)
	}
	return sheet{page: t4.NewBitmap(1728, 11*res.Y), res: res, fonts: fonts, signature: signature}
}

func (s sheet) inked() (box image.Rectangle, count int) {
	for y := range s.page.Height {
		for x := range s.page.Width {
			if s.page.Row(y)[x/8]&(0x80>>(x%8)) != 0 {
				box, count = box.Union(image.Rect(x, y, x+1, y+1)), count+1
			}
		}
	}
	return box, count
}

func TestMarksStayInTheirBoxes(t *testing.T) {
	for _, res := range []t4.Resolution{t4.Standard, t4.Fine} {
		for _, m := range []fax.Mark{
			{Kind: fax.MarkText, X: 20, Y: 30, Text: "Müller, Jörg"},
			{Kind: fax.MarkText, X: 210, Y: 278, Text: "in the corner"},
			{Kind: fax.MarkTick, X: 100.3, Y: 50.7},
			{Kind: fax.MarkStamp, X: 20, Y: 200, Height: 20, Text: "COPY"},
			{Kind: fax.MarkSignature, X: 120, Y: 240},
			{Kind: fax.MarkRedact, X: 10.01, Y: 20.01, Width: 33.3, Height: .1},
		} {
			t.Run(fmt.Sprint(res, m.Kind, m.X), func(t *testing.T) {
				s := blankSheet(t, res)
				drawn, err := s.draw(m)
				if err != nil {
					t.Fatal(err)
				}
				want := s.pixels(drawn.X, drawn.Y, drawn.Width, drawn.Height)
				box, count := s.inked()
				if !box.In(want) || box.Dx() < want.Dx()*3/4 || box.Dy() < want.Dy()/2 {
					t.Errorf("the ink covers %v, want most of %v", box, want)
				}
				if m.Kind == fax.MarkRedact && count != want.Dx()*want.Dy() {
					t.Errorf("%d pixels of %v are black", count, want)
				}
			})
		}
	}
}

func TestMarksThatWouldBeLost(t *testing.T) {
	for _, m := range []fax.Mark{
		{Kind: fax.MarkRedact, X: 20, Y: 300, Width: 10, Height: 10},
		{Kind: fax.MarkStamp, Height: 50, Text: "wider than the page"},
		{Kind: fax.MarkText, Height: 50, Text: strings.Repeat("longer than the page ", 9)},
		{Kind: fax.MarkText, Text: "\U0001F9FF"},
	} {
		if _, err := blankSheet(t, t4.Fine).draw(m); err == nil {
			t.Errorf("%+v was accepted", m)
		}
	}
	if _, err := selectPages(3, "1,3", []fax.Mark{{Page: 2}}); fax.KindOf(err) != fax.Invalid {
		t.Errorf("a mark on a page that is not sent: %v", err)
	}
}

func TestTextWrapsInsideTheMargin(t *testing.T) {
	for _, x := range []float64{20, 120, 205} {
		s := blankSheet(t, t4.Fine)
		drawn, err := s.draw(fax.Mark{Kind: fax.MarkText, X: x, Y: 275, Text: strings.Repeat("Refill for six weeks. ", 12)})
		if err != nil {
			t.Fatal(err)
		}
		width, _ := s.size()
		want := s.pixels(drawn.X, drawn.Y, drawn.Width, drawn.Height*float64(drawn.Lines))
		if box, _ := s.inked(); !box.In(want) || box.Dy() < want.Dy()*3/4 || drawn.Lines < 3 || drawn.X != min(x, width-textMargin-minTextWidth) {
			t.Errorf("from %v mm, the text is %+v and covers %v", x, drawn, box)
		}
	}
}

func TestTrimEdges(t *testing.T) {
	type box = [4]float64 // x, y, width and height in mm
	signature := []box{{60, 100, 50, 1}, {80, 90, 1, 20}}
	for name, test := range map[string]struct{ edges, kept []box }{
		"table":       {[]box{{0, 0, 12, 250}}, signature},
		"scanner lid": {[]box{{2, 2, 200, 1}, {201, 2, 1, 270}}, signature},
		"underline":   {nil, []box{{20, 60, 150, 1}, {90, 20, 1, 40}, {120, 30, 2, 2}}},
		"only a rule": {nil, []box{{20, 60, 150, 1}}},
	} {
		s, want := blankSheet(t, t4.Fine), image.Rectangle{}
		for _, b := range slices.Concat(test.edges, test.kept) {
			s.fill(b[0], b[1], b[2], b[3])
		}
		for _, b := range test.kept {
			want = want.Union(s.pixels(b[0], b[1], b[2], b[3]))
		}
		if got := trimEdges(s.page, s.res); got != want {
			t.Errorf("%s: the signature is in %v, want %v", name, got, want)
		}
	}
}
