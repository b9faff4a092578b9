package header

import (
	"bytes"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

func printer(t testing.TB, l Line) *Printer {
	t.Helper()
	fonts, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	return New(fonts, l)
}

var line = Line{At: time.Date(2026, 12, 23, 14, 5, 0, 0, time.UTC), Name: "City Hospital", Number: "+49 30 5550100", To: "+45 33 12 34 56"}

// blacks counts the black pixels in a range of rows.
func blacks(b *t4.Bitmap, from, to int) (n int) {
	for y := from; y < min(to, b.Height); y++ {
		for x := range b.Width {
			if b.Row(y)[x/8]>>(7-x%8)&1 == 1 {
				n++
			}
		}
	}
	return n
}

// TestNothingIsCovered checks that all non-blank rows appear in order below the header, for
// any page and resolution.
func TestNothingIsCovered(t *testing.T) {
	p := printer(t, line)
	property.Check(t, func(t *rapid.T) {
		res := rapid.SampledFrom([]t4.Resolution{t4.Standard, t4.Fine}).Draw(t, "resolution")
		sheet := int(sheet*float64(res.Y)/lettering.MillimetresPerInch + 0.5)
		height := rapid.IntRange(1, 2*sheet).Draw(t, "height")
		page := t4.NewBitmap(res.Width(t4.A4), height)
		first := rapid.IntRange(0, height-1).Draw(t, "first")
		last := rapid.IntRange(first, height-1).Draw(t, "last")
		for y := first; y <= last; y++ { // a staircase makes the rows distinguishable
			page.Row(y)[y%page.Stride] = 0x10
		}
		was := append([]byte{}, page.Pix...)
		out, err := p.Print(page, res, 3, 10)
		if err != nil {
			t.Fatal(err)
		}
		if string(was) != string(page.Pix) {
			t.Fatal("the page that was given has changed")
		}
		top := int(headerHeight * float64(res.Y) / lettering.MillimetresPerInch)
		if blacks(out, 0, top) < 200 {
			t.Fatalf("the line has %d dots", blacks(out, 0, top))
		}
		if got, want := blacks(out, top, out.Height), last-first+1; got != want {
			t.Fatalf("%d of %d dots are below the line", got, want)
		}
		if height <= sheet && out.Height > max(sheet, top) {
			t.Fatalf("a page of %d rows has %d now; a sheet has %d", height, out.Height, sheet)
		}
	})
}

func TestLabels(t *testing.T) {
	for language, want := range map[string]string{"de": "Seite %d von %d", "DE": "Seite %d von %d", "": "Page %d of %d", "xx": "Page %d of %d"} {
		if got := labelsFor(language).page; got != want {
			t.Errorf("%s: %q, want %q", language, got, want)
		}
	}
	for language := range languages {
		if p := printer(t, Line{Language: language}); p != nil {
			if _, err := p.Print(t4.NewBitmap(1728, 100), t4.Fine, 1, 2); err != nil {
				t.Errorf("%s: %v", language, err)
			}
		}
	}
}

// TestLongNames checks that long names are truncated before the page number, and that missing
// characters cause no error.
func TestLongNames(t *testing.T) {
	long := line
	for range 5 {
		long.Name += " and " + long.Name
	}
	unnamed, err := printer(t, Line{}).Print(t4.NewBitmap(1728, 1000), t4.Standard, 1, 1)
	if err != nil {
		t.Fatal(err)
	}
	const pageNumber = 188 // offset in a row, at one byte per millimetre
	for _, l := range []Line{long, {Name: "東京 Clinic"}, {}} {
		out, err := printer(t, l).Print(t4.NewBitmap(1728, 1000), t4.Standard, 1, 1)
		if err != nil || blacks(out, 0, 40) == 0 {
			t.Fatalf("%.30q: no header: %v", l.Name, err)
		}
		for y := range 40 {
			if !bytes.Equal(out.Row(y)[pageNumber:], unnamed.Row(y)[pageNumber:]) {
				t.Fatalf("%.30q runs into the page number in row %d", l.Name, y)
			}
		}
	}
}

// TestMissingCharacters checks that missing characters are marked on the page and reported.
func TestMissingCharacters(t *testing.T) {
	p := printer(t, Line{Name: "東京 Clinic"})
	if p.line.Name != "?? Clinic" {
		t.Errorf("the header shows %q", p.line.Name)
	}
	if got := Warning(p.fonts, "東京 Clinic"); !strings.Contains(got, "2 of the characters") || !strings.Contains(got, "U+6771") {
		t.Errorf("warning: %q", got)
	}
	if got := Warning(p.fonts, "Łódź"); got != "" {
		t.Errorf("warning for a name that can be drawn: %q", got)
	}
}
