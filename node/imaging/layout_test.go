package imaging

import (
	"bytes"
	"errors"
	"fmt"
	"image"
	"image/color"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestLayOut checks page placement at fine resolution: 8.037 pixels and 7.7 rows per mm.
func TestLayOut(t *testing.T) {
	var none source.Size
	for _, c := range []struct {
		name          string
		size          source.Size
		width, height int // pixels
		o             Options
		want          layout
	}{
		{"A4", source.Size{Width: 210, Height: 297}, 0, 0, Options{}, layout{1728, 2287, 0, 20, 0, 1688, 2287, 0}},
		{"Letter is a little too wide", source.Size{Width: 215.9, Height: 279.4}, 0, 0, Options{}, layout{1728, 2142, 0, 0, 0, 1728, 2142, 0}},
		{"Letter on A4", source.Size{Width: 215.9, Height: 279.4}, 0, 0, Options{Paper: A4}, layout{1728, 2286, 0, 0, 0, 1728, 2142, 0}},
		{"A4 on Letter", source.Size{Width: 210, Height: 297}, 0, 0, Options{Paper: Letter}, layout{1728, 2151, 0, 70, 0, 1588, 2151, 0}},
		{"Legal", source.Size{Width: 215.9, Height: 355.6}, 0, 0, Options{}, layout{1728, 2727, 0, 0, 0, 1728, 2727, 0}},
		{"landscape", source.Size{Width: 297, Height: 210}, 0, 0, Options{}, layout{1728, 2287, 1, 20, 0, 1688, 2287, 0}},
		{"landscape, upright", source.Size{Width: 297, Height: 210}, 0, 0, Options{Turn: Upright}, layout{1728, 1171, 0, 0, 0, 1728, 1171, 0}},
		{"landscape that fits", source.Size{Width: 210, Height: 148}, 0, 0, Options{}, layout{1728, 1140, 0, 20, 0, 1688, 1140, 0}},
		{"turned over", source.Size{Width: 210, Height: 297}, 0, 0, Options{Turn: Over}, layout{1728, 2287, 2, 20, 0, 1688, 2287, 0}},
		{"A3 on A4", source.Size{Width: 297, Height: 420}, 0, 0, Options{}, layout{1728, 2341, 0, 0, 0, 1728, 2341, 0}},
		{"A3 on A4, whole", source.Size{Width: 297, Height: 420}, 0, 0, Options{Paper: A4}, layout{1728, 2286, 0, 20, 0, 1688, 2287, 0}},
		{"A3 on A3", source.Size{Width: 297, Height: 420}, 0, 0, Options{Paper: A3}, layout{2432, 3234, 0, 24, 0, 2384, 3234, 0}},
		{"A3 as it is", source.Size{Width: 297, Height: 420}, 0, 0, Options{Paper: OwnSize}, layout{2432, 3234, 0, 24, 0, 2384, 3234, 0}},
		{"B4 as it is", source.Size{Width: 257, Height: 364}, 0, 0, Options{Paper: OwnSize}, layout{2048, 2802, 0, 0, 0, 2048, 2781, 0}},
		{"A2 as it is", source.Size{Width: 420, Height: 594}, 0, 0, Options{Paper: OwnSize}, layout{2432, 3234, 0, 24, 0, 2384, 3234, 0}},
		{"A5", source.Size{Width: 148, Height: 210}, 0, 0, Options{Paper: A4}, layout{1728, 2286, 0, 269, 0, 1190, 1617, 0}},
		{"A5 filling A4", source.Size{Width: 148, Height: 210}, 0, 0, Options{Paper: A4, Fit: Fill}, layout{1728, 2286, 0, 23, 0, 1682, 2287, 0}},
		{"A5 filling A4 within a margin", source.Size{Width: 148, Height: 210}, 0, 0, Options{Paper: A4, Fit: Fill, Margin: 20}, layout{1728, 2286, 0, 160, 154, 1407, 1912, 0}},
		{"A3 cropped", source.Size{Width: 297, Height: 420}, 0, 0, Options{Paper: A4, Fit: Crop}, layout{1728, 2286, 0, -329, 0, 2387, 3234, 0}},
		{"A3 cropped, as long as Legal", source.Size{Width: 297, Height: 420}, 0, 0, Options{Fit: Crop}, layout{1728, 2738, 0, -329, 0, 2387, 3234, 0}},
		{"picture", none, 400, 500, Options{}, layout{1728, 2069, 0, 0, 0, 1728, 2069, 0}},
		{"wide picture", none, 500, 400, Options{}, layout{1728, 2069, 1, 0, 0, 1728, 2069, 0}},
		{"screen", none, 1920, 1080, Options{}, layout{1728, 2287, 1, 192, 0, 1343, 2287, 0}},
		{"telephone's screen", none, 1080, 2340, Options{}, layout{1728, 2287, 0, 313, 0, 1102, 2287, 0}},
		{"screen at 96 to the inch", source.Size{Width: 508, Height: 285.75}, 1920, 1080, Options{}, layout{1728, 2287, 1, 192, 0, 1343, 2287, 0}},
		{"screenshot that fits only when turned", source.Size{Width: 400, Height: 200}, 1512, 756, Options{}, layout{1728, 2287, 1, 267, 0, 1194, 2287, 0}},
		{"long page at its own size", source.Size{Width: 210, Height: 450}, 0, 0, Options{}, layout{1728, 3465, 0, 20, 0, 1688, 3465, 2286}},
		{"wide strip of a screen", source.Size{Width: 500, Height: 200}, 1890, 756, Options{}, layout{1728, 2287, 1, 386, 0, 955, 2287, 0}},
		{"signature", none, 1000, 400, Options{}, layout{1728, 2287, 1, 386, 0, 955, 2287, 0}},
		{"long picture", none, 400, 2400, Options{}, layout{1728, 9933, 0, 0, 0, 1728, 9933, 2286}},
		{"long picture on A4", none, 400, 2400, Options{Paper: A4}, layout{1728, 2286, 0, 665, 0, 398, 2287, 0}},
		{"margin", none, 400, 500, Options{Margin: 10}, layout{1728, 2031, 0, 80, 77, 1567, 1877, 0}},
	} {
		got, err := layOut(c.size, c.width, c.height, t4.Fine, &c.o)
		if err != nil || got != c.want {
			t.Errorf("%s: %+v, %v; want %+v", c.name, got, err, c.want)
		}
	}
	for _, size := range []source.Size{{Width: 100, Height: 3001}, {Width: 1001, Height: 100}} {
		if _, err := layOut(size, 0, 0, t4.Fine, &Options{}); !errors.Is(err, ErrUnsupported) {
			t.Errorf("%v: %v", size, err)
		}
	}
	if _, err := layOut(none, 0, 0, t4.Fine, &Options{}); !errors.Is(err, ErrDamaged) {
		t.Error(err)
	}
}

// TestRotation checks the position of a mark in the upper left quarter after rotation.
func TestRotation(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	doc := encodePNG(t, corner(300, 400))
	for turn, at := range map[Turn][2]int{Upright: {0, 0}, Right: {51, 0}, Over: {51, 51}, Left: {0, 51}} {
		for _, cut := range []bool{false, true} {
			doc := doc
			if cut { // over more than one sheet
				doc = encodePNG(t, corner(300, 1200))
				if turn == Right || turn == Left {
					doc = encodePNG(t, corner(1200, 300))
				}
			}
			pages := convertWith(t, Options{Resolution: t4.Standard, Turn: turn}, doc)
			if cut != (len(pages) > 1) {
				t.Fatalf("%s: %d pages", turn, len(pages))
			}
			whole := joined(pages)
			if cut { // trailing blank sheets are dropped
				whole.Height = rowsOf(4*widths[t4.A4], t4.Standard)
				whole.Pix = append(whole.Pix, make([]byte, max(0, whole.Height*whole.Stride-len(whole.Pix)))...)
			}
			for _, c := range [][2]int{{0, 0}, {51, 0}, {51, 51}, {0, 51}} {
				want := 0.0
				if c == at {
					want = 1
				}
				if got := blackness(whole, c[0], c[1], c[0]+49, c[1]+49); got != want {
					t.Errorf("%s, cut %v: %.3f black at %v, want %.0f", turn, cut, got, c, want)
				}
			}
		}
	}
}

// TestSeam checks that a long page is split between lines of text.
func TestSeam(t *testing.T) {
	ground.Bulk(t)
	img := image.NewGray(image.Rect(0, 0, 400, 2400))
	for i := range img.Pix {
		img.Pix[i] = 255
		if i/400%24 >= 8 && i%400 >= 100 && i%400 < 200 {
			img.Pix[i] = 0
		}
	}
	const thick = 60 // minimum rows per line
	lines := 0
	for i, p := range convertWith(t, Options{}, encodePNG(t, img)) {
		run := 0
		for y := range p.Height {
			if p.Row(y)[80] != 0xFF {
				run = 0
			} else if run++; run == thick {
				lines++
			}
		}
		if p.Row(0)[80] != 0 || run > 0 && i < 4 {
			t.Errorf("the cut around sheet %d goes through a line", i+1)
		}
	}
	if lines != 100 {
		t.Errorf("%d lines of 100", lines)
	}
}

// joined concatenates pages vertically.
func joined(pages []faxPage) faxPage {
	all := t4.NewBitmap(pages[0].Width, 0)
	for _, p := range pages {
		all.Pix = append(all.Pix, p.Pix...)
		all.Height += p.Height
	}
	return faxPage{all, pages[0].res}
}

// convertWith converts documents to one fax.
func convertWith(t testing.TB, o Options, docs ...[]byte) []faxPage {
	t.Helper()
	var sources []Source
	for i, d := range docs {
		sources = append(sources, Source{Content: bytes.NewReader(d), Size: int64(len(d)), Name: fmt.Sprint("doc", i)})
	}
	var out bytes.Buffer
	info, err := Join(t.Context(), sources, &out, o)
	if err != nil {
		t.Fatal(err)
	}
	f, err := tiff.Open(bytes.NewReader(out.Bytes()), int64(out.Len()))
	if err != nil || f.Len() != info.Pages {
		t.Fatalf("%d pages announced, %v", info.Pages, err)
	}
	var pages []faxPage
	for i := range f.Len() {
		b, res, err := f.Page(i)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, faxPage{b, res})
	}
	return pages
}

// TestJoin checks that documents of different formats are joined in order.
func TestJoin(t *testing.T) {
	in := noise(1, Width, 300)
	var reported []string
	pages := convertWith(t, Options{Resolution: t4.Standard, Progress: func(done, of int) { reported = append(reported, fmt.Sprint(done, "/", of)) }},
		encodePNG(t, corner(300, 400)), []byte("a letter\fof two pages"), encodeTIFF(t, t4.Standard, in, noise(2, Width, 10)))
	var rows []int
	for _, p := range pages {
		rows = append(rows, p.Height)
	}
	if !slices.Equal(rows, []int{1104, 1143, 1143, 300, 10}) || !pages[3].Equal(in) {
		t.Errorf("pages of %v rows", rows)
	}
	if !slices.Equal(reported, []string{"1/1", "1/2", "2/2"}) {
		t.Errorf("progress reports: %v", reported)
	}
}

// TestPageRanges checks that pages are selected in the given order.
func TestPageRanges(t *testing.T) {
	var in []*t4.Bitmap
	for i := range 7 {
		in = append(in, noise(uint64(i), Width, 10+i))
	}
	tif := encodeTIFF(t, t4.Fine, in...)
	text := []byte("1\n\f2\n2\n\f3\n3\n3\n")
	for s, want := range map[string][]int{"": {1, 2, 3, 4, 5, 6, 7}, "1-3,7": {1, 2, 3, 7}, "6-": {6, 7}, " 2 , 1 ": {2, 1}, "3,3": {3, 3}} {
		r, err := ParseRanges(s)
		if err != nil {
			t.Fatal(err)
		}
		var got []int
		for _, p := range convertWith(t, Options{Pages: r}, tif) {
			got = append(got, p.Height-9)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%q: %v, want %v", s, got, want)
		}
	}
	r, _ := ParseRanges("3,1")
	p := convertWith(t, Options{Pages: r}, text)
	if len(p) != 2 || blackness(p[0], 0, 0, 100, 100) < 2*blackness(p[1], 0, 0, 100, 100) {
		t.Errorf("%d pages of text", len(p))
	}
	for _, s := range []string{"0", "2-1", "a", "1-2-3", "1,,2", "-3", "1001", string(bytes.Repeat([]byte("1,"), 65)) + "1", string(bytes.Repeat([]byte("1"), 300))} {
		if _, err := ParseRanges(s); err == nil {
			t.Errorf("%.40q are pages", s)
		}
	}
	r, _ = ParseRanges("5-8")
	for _, doc := range [][]byte{tif, text} {
		if _, err := Convert(t.Context(), bytes.NewReader(doc), int64(len(doc)), "doc", &bytes.Buffer{}, Options{Pages: r}); !errors.Is(err, ErrUnsupported) {
			t.Errorf("pages that there are not: %v", err)
		}
	}
}

// FuzzParseRanges checks that parsed ranges select only existing pages, and at most
// MaxPages.
func FuzzParseRanges(f *testing.F) {
	f.Add("1-3,7", 9)
	f.Add("12-", 30)
	f.Fuzz(func(t *testing.T, s string, n int) {
		n = min(max(n, 1), MaxPages)
		r, err := ParseRanges(s)
		if err != nil {
			return
		}
		pages, err := r.Indexes(n)
		if err == nil && (len(pages) == 0 || len(pages) > MaxPages) {
			t.Fatalf("%d pages", len(pages))
		}
		for _, p := range pages {
			if p < 0 || p >= n {
				t.Fatalf("page %d of %d", p, n)
			}
		}
	})
}

// TestOptionsRefused checks that unknown option values are errors.
func TestOptionsRefused(t *testing.T) {
	for _, o := range []Options{{Resolution: t4.Inch300}, {Paper: "a7"}, {Fit: "stretch"}, {Turn: "45"}, {Margin: -1}, {Margin: MaxMargin + 1}, {Kind: threshold.Darker + 1}} {
		if _, err := Convert(t.Context(), bytes.NewReader([]byte("text")), 4, "doc", &bytes.Buffer{}, o); err == nil {
			t.Errorf("%+v is taken", o)
		}
		if _, _, err := Ready(t.Context(), bytes.NewReader([]byte("text")), 4, o); err == nil {
			t.Errorf("%+v is looked for", o)
		}
	}
}

// TestImageModes checks that the sender can override the detected image mode.
func TestImageModes(t *testing.T) {
	img := image.NewGray(image.Rect(0, 0, 400, 500))
	for i := range img.Pix {
		img.Pix[i] = 150
	}
	for y := range 50 {
		for x := range 400 {
			img.SetGray(x, y+200, color.Gray{})
		}
	}
	doc := encodePNG(t, img)
	picture := convertWith(t, Options{Kind: threshold.Picture}, doc)[0]
	text := convertWith(t, Options{Kind: threshold.Text}, doc)[0]
	if got := blackness(picture, 0, 60, 100, 100); !near(got, 1-150.0/255, 0.02) {
		t.Errorf("as a picture, %.3f black", got)
	}
	if got := blackness(text, 0, 60, 100, 100); got != 0 {
		t.Errorf("as text, %.3f black", got)
	}
}

// TestEndOfRoll checks that blank sheets are dropped at the end of a long page, but not in
// the middle.
func TestEndOfRoll(t *testing.T) {
	ground.Bulk(t)
	for _, c := range []struct {
		last, want int // the last black row
	}{{300, 1}, {2300, 5}} {
		img := image.NewGray(image.Rect(0, 0, 400, 2400))
		for i := range img.Pix {
			if y := i / 400; y != 100 && y != c.last || i%400 < 100 {
				img.Pix[i] = 255
			}
		}
		if got := len(convertWith(t, Options{Resolution: t4.Standard}, encodePNG(t, img))); got != c.want {
			t.Errorf("a page that ends at row %d of 2400 makes %d sheets, want %d", c.last, got, c.want)
		}
	}
}
