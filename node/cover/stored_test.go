package cover

import (
	"bytes"
	"image"
	"image/png"
	"math/bits"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
)

func encoded(m image.Image) []byte {
	var file bytes.Buffer
	_ = png.Encode(&file, m) // fails only for an empty image
	return file.Bytes()
}

func TestConvertLogo(t *testing.T) {
	noise := image.NewGray(image.Rect(0, 0, logoWidth, logoHeight))
	_, _ = rand.NewChaCha8([32]byte{}).Read(noise.Pix)
	once, err := ConvertLogo(encoded(noise))
	if twice, _ := ConvertLogo(once); err != nil || len(once) > fax.MaxCoverLogo || !bytes.Equal(once, twice) {
		t.Errorf("%d bytes, then %d; %v", len(once), len(twice), err)
	}
	clear, _ := ConvertLogo(encoded(image.NewRGBA(image.Rect(0, 0, 960, 100))))
	if m, err := png.Decode(bytes.NewReader(clear)); err != nil || m.Bounds().Size() != image.Pt(480, 50) || slices.Max(m.(*image.Paletted).Pix) != 0 {
		t.Errorf("a large transparent logo is not small and white: %v", err)
	}
	for kind, file := range map[fax.Kind][]byte{fax.Invalid: once[:len(once)/2], fax.TooLarge: encoded(image.NewGray(image.Rect(0, 0, 3000, 3000)))} {
		if _, err := ConvertLogo(file); fax.KindOf(err) != kind {
			t.Errorf("got %v, want %v", err, kind)
		}
	}
}

func TestLogoIsPlaced(t *testing.T) {
	press, err := Open("", nil)
	if err != nil {
		t.Fatal(err)
	}
	logo := encoded(image.NewGray(image.Rect(0, 0, 200, 100))) // black; one by half an inch
	for template, left := range map[string]float64{"logo": 20, "logo center": 94.8, "space 1": 169.6} {
		for _, res := range []t4.Resolution{t4.Standard, t4.Fine, t4.R16} {
			p, err := press.With(&fax.CoverPage{Template: template, Logo: logo}, "")
			if err != nil {
				t.Fatal(err)
			}
			pages, err := p.template.Draw(p.fonts, &fax.Cover{}, Facts{}, res, res.Width(t4.A4))
			if err != nil {
				t.Fatal(err)
			}
			ink := 0
			for _, b := range pages[0].Pix {
				ink += bits.OnesCount8(b)
			}
			area := float64(ink) / float64(res.X*res.Y)
			at := float64(8*slices.IndexFunc(pages[0].Row(res.Y), func(b byte) bool { return b != 0 })) * 25.4 / float64(res.X)
			if area < 0.47 || area > 0.53 || at < left-1.5 || at > left+1.5 {
				t.Errorf("%q at %v: %.2f square inches, %.1f mm from the left", template, res, area, at)
			}
		}
	}
}

func TestLanguageOfTheBuiltInPage(t *testing.T) {
	file := filepath.Join(t.TempDir(), "house.cover")
	if err := os.WriteFile(file, []byte("row Own | {subject}"), 0o600); err != nil {
		t.Fatal(err)
	}
	plain, _ := Open("", nil)
	house, _ := Open(file, nil)
	for want, c := range map[string]struct {
		press    *Press
		page     *fax.CoverPage
		language string
	}{
		"To": {plain.InLanguage("it"), nil, ""}, "An": {plain.InLanguage("de"), nil, ""}, "Own": {house, nil, "de"},
		"À": {house, &fax.CoverPage{Language: "fr"}, ""}, "Para": {plain, &fax.CoverPage{Language: "fr"}, "es"}, "宛先": {plain, nil, "ja"},
	} {
		p, err := c.press.With(c.page, c.language)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.template.items[slices.IndexFunc(p.template.items, func(it item) bool { return it.kind == row })].label; got != want {
			t.Errorf("the first label is %q, want %q", got, want)
		}
	}
	for _, language := range fax.CoverLanguages() {
		if len(translations[language]) != len(translations["en"]) {
			t.Errorf("the translation %s is incomplete", language)
		}
	}
}

// A footer is plain text that ends near the bottom margin, and moves to a further page rather than
// cover the comments.
func TestFooter(t *testing.T) {
	press, err := Open("", nil)
	if err != nil {
		t.Fatal(err)
	}
	draw := func(footer string, comments int) []*t4.Bitmap {
		p, err := press.With(&fax.CoverPage{Template: "text {comments}", Footer: footer}, "")
		if err != nil {
			t.Fatal(err)
		}
		pages, err := p.template.Draw(p.fonts, &fax.Cover{Comments: strings.Repeat("line\n", comments)}, Facts{}, t4.Fine, t4.Fine.Width(t4.A4))
		if err != nil {
			t.Fatal(err)
		}
		return pages
	}
	footer := strings.Repeat("Confidential {not a field} ", 20)
	page := draw(footer, 0)[0]
	if ink := inkOf(page); ink.Min.Y < page.Height*8/10 || ink.Max.Y > page.Height*94/100 || ink.Dy() < 100 {
		t.Errorf("the footer covers %v of %d rows", ink, page.Height)
	}
	without, with := draw("", 51), draw(footer, 51)
	if len(without) != 1 || len(with) != 2 || !bytes.Equal(with[0].Pix, without[0].Pix) || !bytes.Equal(with[1].Pix, page.Pix) {
		t.Errorf("a full page of %d has become %d pages, or has changed", len(without), len(with))
	}
}
