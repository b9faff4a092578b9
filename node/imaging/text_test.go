package imaging

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"image/color"
	"image/png"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"golang.org/x/image/font/gofont/goregular"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/test/ground"
)

// set converts text and returns the first and last inked column of each line of each page,
// or -1 for a blank line.
func set(t *testing.T, text string, res t4.Resolution, pages int) [][][2]int {
	t.Helper()
	var out [][][2]int
	for _, p := range mustConvert(t, []byte(text), res, "text", pages) {
		if p.Height != rowsOf(297, res) || p.res != res {
			t.Fatalf("%d rows at %v", p.Height, p.res)
		}
		var grid [][2]int
		for l := range 63 {
			grid = append(grid, inked(p, l))
		}
		for len(grid) > 0 && grid[len(grid)-1] == [2]int{-1, -1} {
			grid = grid[:len(grid)-1]
		}
		out = append(out, grid)
	}
	return out
}

func inked(p faxPage, line int) [2]int {
	edge := func(l float64) int { return int((textMargin + lineHeight*l) / 297 * float64(p.Height)) }
	at := [2]int{-1, -1}
	for c := range columns {
		x0, x1 := int(marginPixels+columnPixels*float64(c)+0.5), int(marginPixels+columnPixels*float64(c+1)+0.5)
		for y := edge(float64(line)); y < edge(float64(line+1)); y++ {
			for x := x0; x < x1; x++ {
				if p.Row(y)[x/8]<<(x%8)&0x80 != 0 {
					if at[0] < 0 {
						at[0] = c
					}
					at[1] = c
				}
			}
		}
	}
	return at
}

func TestTextLayout(t *testing.T) {
	ground.Bulk(t)
	resolutions := []t4.Resolution{t4.Standard, t4.Fine, t4.Superfine}
	if !ground.Full {
		resolutions = resolutions[:1]
	}
	none := [2]int{-1, -1}
	word := strings.Repeat("x", 30)
	for _, c := range []struct {
		name, text string
		want       [][][2]int
	}{
		{"lines", "ab\n\n cd\r\ne", [][][2]int{{{0, 1}, none, {1, 2}, {0, 0}}}},
		{"tabs", "a\tb\n\t\tc\n1234567\td", [][][2]int{{{0, 8}, {16, 16}, {0, 8}}}},
		{"full line", strings.Repeat("x", 80) + "\ny", [][][2]int{{{0, 79}, {0, 0}}}},
		{"long word", strings.Repeat("x", 85), [][][2]int{{{0, 79}, {0, 4}}}},
		{"words", word + " " + word + " " + word, [][][2]int{{{0, 60}, {0, 29}}}},
		{"words that just fit", word + " " + word + " " + word[:18] + " x", [][][2]int{{{0, 79}, {0, 0}}}},
		{"form feed", "a\f\nb\n", [][][2]int{{{0, 0}}, {{0, 0}}}},
		{"form feed in a line", "a\fb", [][][2]int{{{0, 0}}, {{0, 0}}}},
		{"white page", "a\f\fb", [][][2]int{{{0, 0}}, nil, {{0, 0}}}},
		{"mark, joined letters", "\ufeffe\u0301\u00a0x\u2028y\u00ad\u2009z\rw", [][][2]int{{{0, 2}, {0, 2}, {0, 0}}}},
		{"63 lines", strings.Repeat("x\n", 63) + " \n\f\n", [][][2]int{slices.Repeat([][2]int{{0, 0}}, 63)}},
		{"63 lines and one", strings.Repeat("x\n", 64), [][][2]int{slices.Repeat([][2]int{{0, 0}}, 63), {{0, 0}}}},
	} {
		for _, res := range resolutions {
			if got := set(t, c.text, res, len(c.want)); fmt.Sprint(got) != fmt.Sprint(c.want) {
				t.Errorf("%s at %v: %v, want %v", c.name, res, got, c.want)
			}
		}
	}
}

// TestLetters checks that glyphs are distinct and independent of position.
func TestLetters(t *testing.T) {
	f, err := newTypeface(columnPixels, t4.Fine, nil)
	if err != nil {
		t.Fatal(err)
	}
	seen := map[string]rune{}
	for _, r := range "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNPQRSTUVWXYZ0123456789ÄÖÜäöüßéàŁžДжΩλ€" {
		b := t4.NewBitmap(40, 60)
		if known, err := f.draw(b, 10, 40, r); err != nil || !known {
			t.Fatalf("%c: %v, %v", r, known, err)
		}
		if other, ok := seen[string(b.Pix)]; ok {
			t.Errorf("%c looks like %c", r, other)
		}
		seen[string(b.Pix)] = r
	}
}

// TestUnknownLetters checks that missing characters become boxes with a warning, that a
// text of mostly such characters is rejected, and that additional fonts are used.
func TestUnknownLetters(t *testing.T) {
	made := func(text string, fonts *lettering.Fonts) (Info, error) {
		return Convert(t.Context(), strings.NewReader(text), int64(len(text)), "doc", io.Discard, Options{Fonts: fonts})
	}
	for text, want := range map[string]string{
		"Hello \U0001f642":                         "no font has 1 of the text's characters; the first missing character is '\U0001f642' (U+1F642) on line 1",
		"one\ntwo \u6f22\u6f22 \u2610\ufe0f three": "no font has 3 of the text's characters; the first missing character is '\u6f22' (U+6F22) on line 2",
		"Caf\u00e9 \u0416":                         "",
	} {
		info, err := made(text, nil)
		if err != nil || len(info.Notes) > 1 || !strings.HasPrefix(strings.Join(info.Notes, ""), want) || want == "" && len(info.Notes) > 0 {
			t.Errorf("%q: %q, %v", text, info.Notes, err)
		}
	}
	if _, err := made("\u4f60\u597d", nil); !errors.Is(err, ErrUnsupported) || !strings.Contains(err.Error(), "[COVER] FONTS") {
		t.Errorf("a text of boxes alone: %v", err)
	}
	want := [][][2]int{{{0, 5}}} // the box takes two columns
	if got := set(t, "abc \u6f22", t4.Fine, 1); fmt.Sprint(got) != fmt.Sprint(want) {
		t.Errorf("the box is at %v, want %v", got, want)
	}
	fonts, err := lettering.Load(chinese(t))
	if err != nil {
		t.Fatal(err)
	}
	if info, err := made("\u6f22", fonts); err != nil || len(info.Notes) > 0 {
		t.Errorf("with a font that has it: %q, %v", info.Notes, err)
	}
}

// TestFallbackFonts checks that a font in a fallback directory supplies a missing
// character, and that other files are ignored.
func TestFallbackFonts(t *testing.T) {
	dir := t.TempDir()
	for name, content := range map[string][]byte{"a.ttf": []byte("no font"), "b.ttf": chinese(t)} {
		if err := os.WriteFile(filepath.Join(dir, name), content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	fonts, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	const text = "\u6f22 and \u5b57"
	info, err := Convert(t.Context(), strings.NewReader(text), int64(len(text)), "", io.Discard, Options{Fonts: fonts.WithFallback(dir)})
	if err != nil || len(info.Notes) != 1 || !strings.Contains(info.Notes[0], "has 1 of") || !strings.Contains(info.Notes[0], "U+5B57") {
		t.Errorf("%q, %v", info.Notes, err)
	}
}

// chinese returns Go Regular with its glyphs from U+FB00 on remapped to U+6F22 (OpenType,
// cmap, format 4).
func chinese(t *testing.T) []byte {
	t.Helper()
	font := bytes.Clone(goregular.TTF)
	be := binary.BigEndian
	for i := range int(be.Uint16(font[4:])) {
		entry := font[12+16*i:]
		if string(entry[:4]) != "cmap" {
			continue
		}
		cmap := font[be.Uint32(entry[8:]):]
		for k := range int(be.Uint16(cmap[2:])) {
			table := cmap[be.Uint32(cmap[8+8*k:]):]
			if be.Uint16(table) != 4 {
				continue
			}
			twice := int(be.Uint16(table[6:])) // twice the number of segments
			for at := 14; at < 14+twice; at += 2 {
				end, start, delta := table[at:], table[at+twice+2:], table[at+2*twice+2:]
				if first := be.Uint16(start); first >= 0xfb00 && first < 0xfff0 {
					be.PutUint16(delta, be.Uint16(delta)+first-0x6f22)
					be.PutUint16(start, 0x6f22)
					be.PutUint16(end, 0x6f22)
					return font
				}
			}
		}
	}
	t.Fatal("Go Regular has another table of letters")
	return nil
}

func TestPNG(t *testing.T) {
	ground.Bulk(t)
	for _, c := range []struct {
		res                     t4.Resolution
		height, maxWidth        int
		wantWidth, wantHeight   int
		repeat                  int // 0: scaled
		pixelsPerMetre, andTall uint32
	}{
		{t4.Fine, 300, 0, Width, 300, 1, 8031, 7717},
		{t4.Standard, 300, 0, Width, 600, 2, 8031, 7717},
		{t4.Fine, 300, 5000, Width, 300, 1, 8031, 7717},
		{t4.Superfine, 3910, 0, Width, 2040, 0, 8031, 8031},
		{t4.Fine, 1960, 864, 864, 1020, 0, 4016, 4016},
		{t4.Standard, 980, 864, 864, 1020, 0, 4016, 4016},
	} {
		page := noise(3, Width, c.height)
		var buf bytes.Buffer
		if err := PNG(&buf, page, c.res, c.maxWidth); err != nil {
			t.Fatal(err)
		}
		data := bytes.Clone(buf.Bytes())
		img, err := png.Decode(&buf)
		if err != nil {
			t.Fatalf("%v: %v", c.res, err)
		}
		if r := img.Bounds(); r.Dx() != c.wantWidth || r.Dy() != c.wantHeight {
			t.Errorf("%v: %d x %d, want %d x %d", c.res, r.Dx(), r.Dy(), c.wantWidth, c.wantHeight)
			continue
		}
		phys := fmt.Appendf(nil, "pHYs%s\x01", []byte{
			byte(c.pixelsPerMetre >> 24), byte(c.pixelsPerMetre >> 16), byte(c.pixelsPerMetre >> 8), byte(c.pixelsPerMetre),
			byte(c.andTall >> 24), byte(c.andTall >> 16), byte(c.andTall >> 8), byte(c.andTall),
		})
		if !bytes.Contains(data, phys) {
			t.Errorf("%v: pixel size is not %d x %d: % x", c.res, c.pixelsPerMetre, c.andTall, data[33:62])
		}
		for y := 0; c.repeat > 0 && y < c.wantHeight; y++ {
			for x := range c.wantWidth {
				v := color.GrayModel.Convert(img.At(x, y)).(color.Gray).Y
				if (v == 0) != (page.Row(y / c.repeat)[x/8]<<(x%8)&0x80 != 0) || v != 0 && v != 255 {
					t.Fatalf("%v: pixel %d, %d is %d", c.res, x, y, v)
				}
			}
		}
	}
	if err := PNG(&bytes.Buffer{}, t4.NewBitmap(0, 0), t4.Fine, 0); err == nil {
		t.Error("showed a page of nothing")
	}
	if err := PNG(failing{}, noise(1, 8, 8), t4.Fine, 0); err == nil {
		t.Error("wrote where nothing can be written")
	}
}

// TestList checks that a 132-column listing is set in landscape without wrapping, and that
// prose with long lines is not.
func TestList(t *testing.T) {
	row := strings.Repeat("1234567.89 ", 12) // 132 columns
	for name, c := range map[string]struct {
		text  string
		pages int
		side  bool
	}{
		"list":            {strings.Repeat(row+"\n", 40), 1, true},
		"two wide lines":  {strings.Repeat("short\n", 10) + row + "\n" + row, 1, false},
		"prose":           {strings.Repeat(strings.Repeat("long words ", 30)+"\n", 4), 1, false},
		"short letter":    {"Dear Ann,\n" + strings.Repeat(strings.Repeat("long words ", 10)+"\n\n", 3), 1, false},
		"list of names":   {strings.Repeat(fmt.Sprintf("%-60s%-64s%s\n", "Muster, Erika", "Court of Appeal", "Berlin"), 40), 1, true},
		"list of 3 pages": {strings.Repeat(row+"\n", 110), 3, true},
	} {
		pages := convertWith(t, Options{}, []byte(c.text))
		if len(pages) != c.pages {
			t.Errorf("%s: %d pages, want %d", name, len(pages), c.pages)
			continue
		}
		// In landscape, lines run from the top to the bottom of the page.
		p, lowest := pages[0], 0
		for y := range p.Height {
			if bytes.ContainsFunc(p.Row(y), func(r rune) bool { return r != 0 }) {
				lowest = y
			}
		}
		if side := lowest > p.Height*9/10; side != c.side {
			t.Errorf("%s: read from the side: %v", name, side)
		}
	}
}

// TestPrinterText checks that style codes are removed with a note, backspaces overprint,
// and codes that could change the meaning are rejected.
func TestPrinterText(t *testing.T) {
	page := func(text string) faxPage { return convertWith(t, Options{}, []byte(text))[0] }
	for coded, plain := range map[string]string{
		"\x1b[1;31mHigh\x1b[0m 7":               "High 7",
		"\x1bE\x1b&l0o6D\x1b(s0p12h3BHigh 7":    "High 7",
		"\x1b@\x0f\x1b-\x01High\x1b-\x00 7\x12": "High 7",
		"10\x1bS05\x1bT":                        "10^(5)",
		"H\bHi\bi":                              "Hi",
		"ab\b\b__":                              "_\ba_\bb",
	} {
		if !page(coded).Equal(page(plain).Bitmap) {
			t.Errorf("%q does not look like %q", coded, plain)
		}
	}
	if struck := page("n\b-"); struck.Equal(page("n").Bitmap) || struck.Equal(page("-").Bitmap) {
		t.Error("overprinting loses a character")
	}
	for text, accepted := range map[string]bool{"\x1b[1ma": true, "a \x1b[9mnot": false, "a \x1b[1;8mb": false, "\x1bE\x1b*p300Xa": false} {
		info, err := Convert(t.Context(), strings.NewReader(text), int64(len(text)), "", io.Discard, Options{})
		if accepted != (len(info.Notes) == 1) || accepted == errors.Is(err, ErrUnsupported) {
			t.Errorf("%q: %q, %v", text, info.Notes, err)
		}
	}
}
