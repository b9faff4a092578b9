package imaging

import (
	"bytes"
	"fmt"
	"image"
	"image/color"
	"image/draw"
	"math/rand/v2"
	"os"
	"os/exec"
	"strings"
	"testing"

	"golang.org/x/image/font"
	"golang.org/x/image/font/gofont/goregular"
	"golang.org/x/image/font/opentype"
	"golang.org/x/image/math/fixed"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/threshold"
	"github.com/faxmesh/faxmesh/test/ground"
)

// The tests in this file check that rendering never changes the meaning of a page. Their
// oracles are the generator's own record of what it drew, and tesseract.

// canvas is a page with one pixel for each pixel of a fine fax.
type canvas struct{ *image.Gray }

func newCanvas(height int, grey uint8) canvas {
	c := canvas{image.NewGray(image.Rect(0, 0, Width, height))}
	c.fill(c.Rect, grey)
	return c
}

func (c canvas) fill(r image.Rectangle, grey uint8) {
	draw.Draw(c, r, image.NewUniform(color.Gray{Y: grey}), image.Point{}, draw.Src)
}

// tint darkens r as a translucent pen does that leaves white paper at the given grey.
func (c canvas) tint(r image.Rectangle, grey int) {
	for y := r.Min.Y; y < r.Max.Y; y++ {
		for x := r.Min.X; x < r.Max.X; x++ {
			c.Pix[y*c.Stride+x] = uint8(int(c.Pix[y*c.Stride+x]) * grey / 255)
		}
	}
}

// write draws 10-point text on the baseline y.
func (c canvas) write(t *testing.T, x, y int, grey uint8, text string) {
	f, err := opentype.Parse(goregular.TTF)
	if err != nil {
		t.Fatal(err)
	}
	face, err := opentype.NewFace(f, &opentype.FaceOptions{Size: 10, DPI: 200})
	if err != nil {
		t.Fatal(err)
	}
	(&font.Drawer{Dst: c, Src: image.NewUniform(color.Gray{Y: grey}), Face: face, Dot: fixed.P(x, y)}).DrawString(text)
}

// scan returns a copy in which white is paper and black is ink, with noise.
func (c canvas) scan(r *rand.Rand, paper, ink, noise int) canvas {
	out := canvas{image.NewGray(c.Rect)}
	for i, v := range c.Pix {
		out.Pix[i] = uint8(min(max(ink+(paper-ink)*int(v)/255+r.IntN(noise+1)-r.IntN(noise+1), 0), 255))
	}
	return out
}

func (c canvas) render(as threshold.Kind) *t4.Bitmap {
	return threshold.Page(threshold.Gray{Width: Width, Height: c.Rect.Dy(), Stride: c.Stride, Pix: bytes.Clone(c.Pix)}, t4.Fine, as)
}

func blackAt(b *t4.Bitmap, x, y int) bool { return b.Row(y)[x/8]<<(x%8)&0x80 != 0 }

func blackShare(b *t4.Bitmap, r image.Rectangle) float64 {
	n := 0
	for y := r.Min.Y; y < r.Max.Y; y++ {
		n += countBlack(b.Row(y), r.Min.X, r.Max.X)
	}
	return float64(n) / float64(r.Dx()*r.Dy())
}

// field is a line of text on a fill.
type field struct {
	kind      string
	box, text image.Rectangle
	word      string
	fill, ink uint8
}

func (f field) String() string {
	return fmt.Sprintf("%s at %v, grey %d on %d", f.kind, f.box, f.ink, f.fill)
}

var (
	visibleWords = strings.Fields("ramipril metformin warfarin digoxin insulin heparin aspirin morphine")
	hiddenWords  = strings.Fields("witness account secret address")
)

// randomForm returns a page of fields with random greys, sizes and offsets, and the same
// text in black on white.
func randomForm(t *testing.T, r *rand.Rand) (page, bare canvas, fields []field) {
	page, bare = newCanvas(1100, 255), newCanvas(1100, 255)
	between := func(low, high int) uint8 { return uint8(low + r.IntN(high-low+1)) }
	for i := range 36 {
		at := image.Pt(100+i%3*530+r.IntN(40), 40+i/3*86+r.IntN(16))
		f := field{box: image.Rectangle{at, at.Add(image.Pt(330+r.IntN(100), 38+r.IntN(20)))}, word: visibleWords[r.IntN(len(visibleWords))]}
		switch f.kind = []string{"redaction", "highlighter", "cell", "white text", "dark cell", "shading", "redaction"}[i%7]; f.kind {
		case "redaction":
			f.fill, f.word = between(0, 72), hiddenWords[r.IntN(len(hiddenWords))]
		case "highlighter", "cell":
			f.fill = between(135, 235)
		case "white text":
			f.fill, f.ink = between(0, 185), 255
		case "dark cell":
			f.fill = between(106, 127)
		case "shading":
			f.fill, f.word = between(135, 230), ""
		}
		x, y := at.X+20+r.IntN(30), at.Y+f.box.Dy()/2+8
		f.text = image.Rect(x, y-22, x+130, y+7)
		bare.write(t, x, y, 0, f.word)
		if f.kind == "redaction" || f.kind == "highlighter" {
			page.write(t, x, y, 0, f.word)
			page.tint(f.box, int(f.fill))
		} else {
			if f.kind == "shading" && r.IntN(2) == 0 {
				page.fill(f.box.Inset(-2), 0)
			}
			page.fill(f.box, f.fill)
			page.write(t, x, y, f.ink, f.word)
		}
		fields = append(fields, f)
	}
	return page, bare, fields
}

// contrast returns the share of black pixels within the letters of a field, minus the
// share in the two pixels around them.
func contrast(b *t4.Bitmap, bare canvas, f field) float64 {
	var black, all [2]float64
	for y := f.text.Min.Y; y < f.text.Max.Y; y++ {
		for x := f.text.Min.X; x < f.text.Max.X; x++ {
			at := func(dx, dy int) uint8 { return bare.GrayAt(x+dx, y+dy).Y }
			side := 0
			if at(0, 0) == 255 && min(at(-2, 0), at(2, 0), at(0, -2), at(0, 2)) < 128 {
				side = 1
			} else if at(0, 0) > 48 {
				continue
			}
			if all[side]++; blackAt(b, x, y) {
				black[side]++
			}
		}
	}
	return black[0]/all[0] - black[1]/all[1]
}

func TestRenderingRulesByPixels(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for seed := range uint64(ground.Size(6, 120)) {
		r := rand.New(rand.NewPCG(seed, 26))
		page, bare, fields := randomForm(t, r)
		if seed%2 == 1 {
			page = page.scan(r, 225+r.IntN(28), r.IntN(8), 1+r.IntN(4))
		}
		for _, as := range []threshold.Kind{threshold.Auto, threshold.Text, threshold.Picture} {
			b := page.render(as)
			for _, f := range fields {
				want := 1.0
				if f.ink == 255 {
					want = -1
				}
				switch {
				case f.kind == "redaction":
					if got := blackShare(b, f.box.Inset(2)); got < 0.999 {
						t.Errorf("seed %d, mode %d: %v is only %.3f black", seed, as, f, got)
					}
				case as == threshold.Picture:
				case f.kind == "shading":
					if got := blackShare(b, f.box.Inset(8)); as == threshold.Auto && (got < 0.02 || got > 0.5) {
						t.Errorf("seed %d: %v is %.3f black", seed, f, got)
					}
				case contrast(b, bare, f)*want < 0.85:
					t.Errorf("seed %d, mode %d: %v has a contrast of %.2f", seed, as, f, contrast(b, bare, f))
				}
			}
		}
	}
}

// recognize returns the text that tesseract reads in the fields, which are cut out and
// stacked as dark text on white.
func recognize(t *testing.T, b *t4.Bitmap, fields []field) string {
	sheet := image.NewGray(image.Rect(0, 0, 200, 50*len(fields)))
	draw.Draw(sheet, sheet.Rect, image.White, image.Point{}, draw.Src)
	for i, f := range fields {
		for y := f.text.Min.Y; y < f.text.Max.Y; y++ {
			for x := f.text.Min.X - 4; x < f.text.Max.X; x++ {
				if blackAt(b, x, y) != (f.ink == 255) {
					sheet.SetGray(20+x-f.text.Min.X, 10+50*i+y-f.text.Min.Y, color.Gray{})
				}
			}
		}
	}
	cmd := exec.CommandContext(t.Context(), "tesseract", "stdin", "stdout", "--psm", "6", "--dpi", "200")
	cmd.Env, cmd.Stdin = append(os.Environ(), "OMP_THREAD_LIMIT=1"), bytes.NewReader(encodePNG(t, sheet))
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("tesseract: %v", err)
	}
	return strings.ToLower(string(out))
}

func TestRenderingRulesByTesseract(t *testing.T) {
	ground.Bulk(t)
	ground.Peer(t, "tesseract")
	for seed := range uint64(ground.Size(1, 6)) {
		r := rand.New(rand.NewPCG(seed, 27))
		page, _, fields := randomForm(t, r)
		if seed%2 == 0 {
			page = page.scan(r, 240, 5, 3)
		}
		text, written, read := recognize(t, page.render(threshold.Auto), fields), 0, 0
		for _, f := range fields {
			switch found := strings.Contains(text, f.word); {
			case f.kind == "redaction" && found:
				t.Errorf("seed %d: %q can be read under a %v", seed, f.word, f)
			case f.kind != "redaction" && f.word != "":
				if written++; found {
					read, text = read+1, strings.Replace(text, f.word, "", 1)
				}
			}
		}
		if read*100 < written*85 {
			t.Errorf("seed %d: %d of %d words were read; the rest is %q", seed, read, written, text)
		}
	}
}

func TestChangeNotes(t *testing.T) {
	for changes, want := range map[threshold.Changes]severity{
		{Cleared: true}:                     harmless,
		{ObscuredWord: true}:                lostContent,
		{ObscuredWord: true, Cropped: true}: harmless,
	} {
		p := pageWriter{changed: []changedPage{{page: 1, Changes: changes}}}
		if notes := p.changeNotes(); len(notes) == 0 || notes[0].severity != want {
			t.Errorf("%+v: got %v, want severity %d", changes, notes, want)
		}
	}
}

// TestWholeImageChanges checks when a page is inverted or cropped, that the text survives,
// that the sender is warned, and that plain rendering disables it all.
func TestWholeImageChanges(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	const line = "The deposit is payable in three equal parts, the first on 1 July."
	// page has lines of text in a box, on a background.
	page := func(background uint8, box image.Rectangle, fill, ink uint8) canvas {
		c := newCanvas(2000, background)
		c.fill(box, fill)
		for y := box.Min.Y + 80; y < box.Max.Y-40; y += 90 {
			c.write(t, box.Min.X+80, y, ink, line)
		}
		return c
	}
	all, sheet, beside := image.Rect(0, 0, Width, 2000), image.Rect(150, 150, 1580, 1600), image.Rect(300, 1778, 1000, 1806)
	table, panel, slide := page(70, sheet, 210, 20), page(255, sheet, 20, 255), page(150, sheet, 150, 0)
	table.write(t, 300, 1800, 255, line)
	table = table.scan(rand.New(rand.NewPCG(1, 2)), 255, 0, 3) // without grain, it is a designed border
	panel.write(t, 300, 1800, 0, line)
	slide.write(t, 300, 1800, 255, line)
	for _, c := range []struct {
		name      string
		page      canvas
		note      string
		low, high float64 // share of black pixels in beside
	}{
		{"dark screenshot", page(24, all.Inset(10), 24, 230), "inverted", 0, 0.3},
		{"sheet with writing beside it", table, "was removed", 0.7, 0.95},
		{"dark panel on a white page", panel, "", 0.05, 0.3},
		{"white line on a blue page", slide, "", 0.7, 0.95},
		{"black on red", page(255, image.Rect(150, 150, 1580, 600), 76, 0), "vanishes", 0, 0},
	} {
		doc := encodePNG(t, c.page.Gray)
		for _, as := range []threshold.Kind{threshold.Auto, threshold.Plain} {
			info, err := Convert(t.Context(), bytes.NewReader(doc), int64(len(doc)), "", &bytes.Buffer{}, Options{Kind: as})
			notes, want := strings.Join(info.Notes, "\n"), c.note
			if as == threshold.Plain {
				want = ""
			}
			if err != nil || !strings.Contains(notes, want) || (want == "") != (notes == "") {
				t.Errorf("%s, mode %d: notes %q, error %v; want a note with %q", c.name, as, notes, err, want)
			}
		}
		if got := blackShare(c.page.render(threshold.Auto), beside); got < c.low || got > c.high {
			t.Errorf("%s: the last line is %.3f black, want %.2f to %.2f", c.name, got, c.low, c.high)
		}
		plain := c.page.render(threshold.Plain)
		for i, v := range c.page.Pix {
			if blackAt(plain, i%Width, i/Width) != (v < 128) {
				t.Fatalf("%s: plain rendering differs from a 50 %% threshold at pixel %d", c.name, i)
			}
		}
	}
}
