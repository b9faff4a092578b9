package reading

import (
	"context"
	"errors"
	"fmt"
	"image"
	"log/slog"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// tsv returns n copies of a word with the given confidence, in the top left quarter of a 16 by 9 image.
func tsv(n, confidence int) string {
	return "4\t1\t1\t1\t1\t0\t0\t0\t8\t4\t-1\t\n" + strings.Repeat(fmt.Sprintf("5\t1\t1\t1\t1\t1\t0\t0\t8\t4\t%d.5\tReport\n", confidence), n)
}

func TestPageIsTurnedOnlyWhenCertain(t *testing.T) {
	for name, c := range map[string]struct {
		outputs  []string // upright, then turned
		inverted bool
	}{
		"reads well":        {[]string{tsv(20, 95)}, false},
		"blank":             {[]string{""}, false},
		"inverted":          {[]string{tsv(20, 30), tsv(20, 95)}, true},
		"upright header":    {[]string{tsv(3, 95) + tsv(20, 30), tsv(20, 95)}, true},
		"too little text":   {[]string{tsv(5, 30), tsv(5, 95)}, false},
		"poor both ways":    {[]string{tsv(50, 30), tsv(10, 95) + tsv(40, 30)}, false},
		"text in both ways": {[]string{tsv(9, 95) + tsv(11, 30), tsv(11, 95) + tsv(9, 30)}, false},
	} {
		calls := 0
		p, err := Page(t.Context(), slog.Default(), modem.Page{Image: t4.NewBitmap(11, 6), Resolution: t4.Fine}, func(context.Context, []byte, int) ([]byte, error) {
			calls++
			return []byte(c.outputs[calls-1]), nil
		})
		want := fax.Box{W: fax.BoxScale / 2, H: 4 * fax.BoxScale / 9}
		if c.inverted {
			want.X, want.Y = want.W, fax.BoxScale-want.H
		}
		if err != nil || calls != len(c.outputs) || p.Inverted != c.inverted || len(p.Words) > 0 && p.Words[0].Box != want {
			t.Errorf("%s: after %d calls: %+v, %v", name, calls, p, err)
		}
	}
}

func TestPageReportsFailedOCR(t *testing.T) {
	crash := errors.New("crash")
	_, err := Page(t.Context(), slog.Default(), modem.Page{Image: t4.NewBitmap(16, 4), Resolution: t4.Fine}, func(context.Context, []byte, int) ([]byte, error) { return nil, crash })
	if !errors.Is(err, crash) {
		t.Errorf("the error is %v", err)
	}
}

func fill(b *t4.Bitmap, r image.Rectangle) {
	for y := r.Min.Y; y < r.Max.Y; y++ {
		for x := r.Min.X; x < r.Max.X; x++ {
			b.Row(y)[x/8] |= 0x80 >> (x % 8)
		}
	}
}

func TestPageThatLooksInvertedIsTurnedFirst(t *testing.T) {
	b := t4.NewBitmap(128, 40)
	fill(b, image.Rect(0, 10, 128, 20))
	fill(b, image.Rect(0, 20, 30, 25))
	for name, c := range map[string]struct {
		outputs  []string // turned, then upright
		inverted bool
	}{
		"reads well":        {[]string{tsv(20, 95)}, true},
		"reads fairly":      {[]string{tsv(12, 95) + tsv(8, 30), tsv(20, 30)}, true},
		"upright after all": {[]string{tsv(20, 30), tsv(20, 95)}, false},
		"too little text":   {[]string{tsv(5, 95), tsv(5, 30)}, false},
		"text in both ways": {[]string{tsv(11, 95) + tsv(9, 30), tsv(9, 95) + tsv(11, 30)}, false},
	} {
		calls := 0
		p, err := Page(t.Context(), slog.Default(), modem.Page{Image: b, Resolution: t4.Fine}, func(context.Context, []byte, int) ([]byte, error) {
			calls++
			return []byte(c.outputs[calls-1]), nil
		})
		if err != nil || calls != len(c.outputs) || p.Inverted != c.inverted || (p.Words[0].Box.X > 0) != c.inverted {
			t.Errorf("%s: after %d calls: %+v, %v", name, calls, p, err)
		}
	}
}

func TestGreyImage(t *testing.T) {
	for _, res := range []t4.Resolution{t4.Standard, t4.Fine, {X: 408, Y: 391}} {
		b := t4.NewBitmap(5*res.X, 5*res.Y)
		fill(b, image.Rect(res.X, res.Y, 2*res.X, 2*res.Y))
		g := greyImageOf(modem.Page{Image: b, Resolution: res})
		if header := fmt.Sprintf("P5\n%d %d\n255\n", g.part.Dx(), g.part.Dy()); string(g.pnm) != header+string(g.pixels()) || g.dpi != 300 || g.part.Dx() > 420 {
			t.Fatalf("%v: %.20q at %d dpi", res, g.pnm, g.dpi)
		}
		for _, corner := range []image.Point{{300, 300}, {900, 900}} {
			in := corner.Sub(g.part.Min)
			if edge := g.pixels()[(in.Y+150)*g.part.Dx()+in.X-6:][:13]; edge[0] != 255 || edge[6] < 30 || edge[6] > 128 || edge[12] > 10 {
				t.Errorf("%v, turned %v: the edge is %v", res, g.turned, edge)
			}
			words := parseTSV(fmt.Sprintf("5\t1\t1\t1\t1\t1\t%d\t%d\t300\t300\t90\tsquare\n", in.X, in.Y), g).words
			if words[0].Box != (fax.Box{X: 2000, Y: 2000, W: 2000, H: 2000}) {
				t.Errorf("%v, turned %v: the square is at %+v", res, g.turned, words[0].Box)
			}
			g.turn()
		}
	}
	if g := greyImageOf(modem.Page{Image: t4.NewBitmap(8, 100*t4.Fine.Y), Resolution: t4.Fine}); g.dpi != minScanDPI || g.page.Y != 100*minScanDPI {
		t.Errorf("a page of 100 inches has %d rows at %d dpi", g.page.Y, g.dpi)
	}
}

func TestCodesDue(t *testing.T) {
	now := time.Now()
	for _, c := range []struct {
		u        ledger.Unread
		waited   time.Duration
		ocr, due bool
	}{
		{ledger.Unread{Lane: ledger.LaneNew}, 0, false, true},
		{ledger.Unread{Lane: ledger.LaneNew}, time.Minute, true, false},
		{ledger.Unread{Lane: ledger.LaneNew}, time.Hour, true, true},
		{ledger.Unread{Lane: ledger.LaneNew, HasCodes: true}, time.Hour, true, false},
		{ledger.Unread{Lane: ledger.LaneRouting}, time.Minute, true, true},
		{ledger.Unread{Lane: ledger.LaneExisting}, time.Hour, true, false},
	} {
		if c.u.Since = fax.At(now.Add(-c.waited)); codesDue(&c.u, c.ocr, now) != c.due {
			t.Errorf("%+v: the result is %v", c, !c.due)
		}
	}
}
