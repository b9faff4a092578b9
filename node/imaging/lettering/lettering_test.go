package lettering

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"testing"

	"golang.org/x/image/font/gofont/gomono"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

func load(t testing.TB, files ...[]byte) *Fonts {
	t.Helper()
	f, err := Load(files...)
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// inked returns the bounds of a page's black pixels in millimetres.
func inked(b *t4.Bitmap, res t4.Resolution) (left, top, right, bottom float64) {
	left, top = math.Inf(1), math.Inf(1)
	for y := range b.Height {
		for x := range b.Width {
			if b.Row(y)[x>>3]<<(x&7)&0x80 == 0 {
				continue
			}
			left, right = min(left, float64(x)), max(right, float64(x+1))
			top, bottom = min(top, float64(y)), max(bottom, float64(y+1))
		}
	}
	across, down := float64(res.X)/MillimetresPerInch, float64(res.Y)/MillimetresPerInch
	return left / across, top / down, right / across, bottom / down
}

// TestPlaceAndSize checks the position and cap height of a 72-point H at all resolutions.
func TestPlaceAndSize(t *testing.T) {
	fonts := load(t)
	s := Style{Size: 72}
	for _, res := range append(t4.Resolutions(), t4.Resolution{X: 300, Y: 300}) {
		pen, err := NewPen(fonts, res)
		if err != nil {
			t.Fatal(err)
		}
		page := t4.NewBitmap(res.X*4, res.Y*3)
		if err := pen.Draw(page, 30, 50, "H", s); err != nil {
			t.Fatal(err)
		}
		width, err := pen.Width("H", s)
		if err != nil {
			t.Fatal(err)
		}
		left, top, right, bottom := inked(page, res)
		pixel := MillimetresPerInch / float64(min(res.X, res.Y))
		const capital = 0.723 // of an em, in the Go fonts
		if math.Abs(bottom-50) > pixel || math.Abs(bottom-top-capital*s.Height()) > 2*pixel || left < 30 || right > 30+width || width > s.Height() {
			t.Errorf("%v: it is drawn from %.2f, %.2f to %.2f, %.2f; it is %.2f wide", res, left, top, right, bottom, width)
		}
	}
}

// TestClipping checks that text is clipped to the page.
func TestClipping(t *testing.T) {
	pen, err := NewPen(load(t), t4.Fine)
	if err != nil {
		t.Fatal(err)
	}
	page := t4.NewBitmap(100, 40)
	for _, at := range [][2]float64{{-5, 3}, {10, 3}, {0, -2}, {0, 30}, {1e6, 1e6}, {-1e6, -1e6}} {
		if err := pen.Draw(page, at[0], at[1], "WWWWWWWWWWWWWWWW", Style{Size: 30}); err != nil {
			t.Error(err)
		}
	}
}

func TestClean(t *testing.T) {
	fonts := load(t)
	for text, want := range map[string]string{"a\tb\u00a0c": "a b c", "e\u0301": "é", "a\u00adb\u200bc\ufeff": "abc", "": "", "Ж Ω ß ł ½ €": "Ж Ω ß ł ½ €"} {
		if got, err := fonts.Clean(text); err != nil || got != want {
			t.Errorf("%q becomes %q, %v", text, got, err)
		}
	}
	for _, text := range []string{"\x00", "\xff", "\x1b[2J", "漢", "א", "ش", "क", "😀"} {
		if got, err := fonts.Clean(text); !errors.Is(err, ErrLetter) {
			t.Errorf("%q becomes %q, %v", text, got, err)
		}
	}
}

// TestAdditionalFont checks that an additional font is used only for characters that the
// built-in fonts lack.
func TestAdditionalFont(t *testing.T) {
	ground.Peer(t)
	name := "/usr/share/fonts/truetype/dejavu/DejaVuSans.ttf"
	if _, err := os.Stat(name); err != nil {
		names, _ := filepath.Glob("/usr/share/fonts/truetype/*/*.ttf")
		if len(names) == 0 {
			t.Fatalf("there is no TrueType font on this machine; install fonts-dejavu-core")
		}
		name = names[0]
	}
	file, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	own, further := load(t), load(t, file)
	var letter rune
	for r := rune(0x100); r < 0xffff && letter == 0; r++ {
		if _, err := own.Clean(string(r)); err != nil {
			if clean, err := further.Clean(string(r)); err == nil && clean == string(r) {
				letter = r
			}
		}
	}
	if letter == 0 {
		t.Fatalf("%s has no letters that the Go fonts lack", name)
	}
	for _, bold := range []bool{false, true} {
		pen, err := NewPen(further, t4.Fine)
		if err != nil {
			t.Fatal(err)
		}
		page := t4.NewBitmap(400, 400)
		if err := pen.Draw(page, 10, 20, string(letter), Style{Size: 30, Bold: bold}); err != nil {
			t.Error(err)
		}
		if left, _, right, _ := inked(page, t4.Fine); right <= left {
			t.Errorf("%q is blank", letter)
		}
	}
}

func TestRefused(t *testing.T) {
	for name, file := range map[string][]byte{"empty": nil, "text": []byte("no font"), "cut": gomono.TTF[:2000], "large": make([]byte, MaxFont+1)} {
		if _, err := Load(file); err == nil {
			t.Errorf("%s is loaded", name)
		}
	}
	if _, err := NewPen(load(t), t4.Resolution{}); err == nil {
		t.Error("there is a pen without a resolution")
	}
	pen, err := NewPen(load(t), t4.Fine)
	if err != nil {
		t.Fatal(err)
	}
	for _, size := range []float64{0, -1, MaxSize + 1, math.NaN()} {
		if _, err := pen.Width("a", Style{Size: size}); err == nil {
			t.Errorf("letters of %v points are drawn", size)
		}
	}
}

// FuzzFont checks that a damaged font causes an error, not a panic.
func FuzzFont(f *testing.F) {
	f.Add(gomono.TTF, 100, uint8(7))
	f.Fuzz(func(t *testing.T, file []byte, at int, flip uint8) {
		if len(file) == 0 || len(file) > 1<<20 {
			return
		}
		file = append([]byte(nil), file...)
		file[uint(at)%uint(len(file))] ^= flip
		fonts, err := parse(file)
		if err != nil || len(fonts) == 0 {
			return
		}
		pen, err := NewPen(&Fonts{regular: fonts, bold: fonts}, t4.Standard)
		if err != nil {
			t.Fatal(err)
		}
		page := t4.NewBitmap(200, 100)
		for _, r := range "aÄж€" {
			_ = pen.Draw(page, 5, 5, string(r), Style{Size: 12})
		}
	})
}
