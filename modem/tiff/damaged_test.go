package tiff

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// eols returns the bit offset after each EOL of a strip.
func eols(strip []byte) (behind []int) {
	zeros := 0
	for i := range len(strip) * 8 {
		if strip[i/8]<<(i%8)&0x80 == 0 {
			zeros++
			continue
		}
		if zeros >= 11 {
			behind = append(behind, i+1)
		}
		zeros = 0
	}
	return behind
}

// damage adds up to n error bursts to a strip. It spares EOLs and tag bits, whose
// corruption libtiff does not handle as T.4 intends.
func damage(r *rand.Rand, strip []byte, n int, tagged bool) {
	marks := eols(strip)
	for range n {
		before := bytes.Clone(strip)
		for at, left := r.IntN(len(strip)*8), r.IntN(6); left >= 0 && at < len(strip)*8; at, left = at+1, left-1 {
			if _, behind := slices.BinarySearch(marks, at); !tagged || !behind {
				strip[at/8] ^= 0x80 >> (at % 8)
			}
		}
		if !slices.Equal(marks, eols(strip)) {
			copy(strip, before)
		}
	}
}

// busyPage returns a page whose adjacent rows are similar, as in real documents.
func busyPage(r *rand.Rand, width, height int) *t4.Bitmap {
	b := t4.NewBitmap(width, height)
	for y := range height {
		row := b.Row(y)
		if y > 0 && r.IntN(4) > 0 {
			copy(row, b.Row(y-1))
		}
		for range r.IntN(6) {
			for x, n := r.IntN(width), r.IntN(60); n > 0 && x < width; x, n = x+1, n-1 {
				row[x/8] ^= 0x80 >> (x % 8)
			}
		}
	}
	return b
}

// readBare decompresses a file with libtiff, ignoring its errors, and returns the page.
func readBare(t *testing.T, from string) *t4.Bitmap {
	t.Helper()
	to := filepath.Join(filepath.Dir(from), "bare.tif")
	ground.Peer(t, "tiffcp")
	// -i continues after errors, although tiffcp still reports failure.
	output, _ := exec.Command("tiffcp", "-i", "-c", "none", from, to).CombinedOutput()
	pages, _ := readAll(t, to)
	if len(pages) != 1 {
		t.Fatalf("libtiff has %d pages of one: %s", len(pages), output)
	}
	return pages[0]
}

// near reports whether page has row near y. libtiff drifts by one row for each error that
// makes it read past an EOL.
func near(page *t4.Bitmap, y int, row []byte) bool {
	const costs = 6
	for at := max(y-costs, 0); at <= min(y+costs, page.Height-1); at++ {
		if bytes.Equal(page.Row(at), row) {
			return true
		}
	}
	return false
}

// TestLibtiffDamaged checks that damage is reported and that the other rows match
// libtiff's: all undamaged rows in T.4, and the rows before the damage in T.6. About one
// row in several hundred differs, because libtiff rejects empty runs that corruption
// created.
func TestLibtiffDamaged(t *testing.T) {
	r := rand.New(rand.NewPCG(19, 84))
	const rounds, rows = 10, 120
	for _, c := range []struct {
		name string
		opt  Options
		k    int // 0 for T.6
	}{
		{"MH", Options{Coding: Group3}, 1},
		{"MH, aligned", Options{Coding: Group3, AlignEOL: true, LSBFirst: true}, 1},
		{"MR", Options{Coding: Group3MR}, 4},
		{"MR, aligned", Options{Coding: Group3MR, AlignEOL: true, LSBFirst: true}, 4},
		{"MMR", Options{}, 0},
		{"MMR, LSB first", Options{LSBFirst: true}, 0},
	} {
		bad, kept, alone := 0, 0, 0
		for round := range rounds {
			page := busyPage(r, []int{1728, 2432, 1001}[round%3], rows)
			data := write(t, c.opt, t4.Fine, page)
			strip := c.opt.appendStrip(nil, page, t4.Fine)
			at := bytes.Index(data, strip)
			strip = data[at : at+len(strip)]
			if c.opt.LSBFirst {
				t4.Reverse(strip)
			}
			damage(r, strip, 1+r.IntN(5), c.k > 1)
			var got *t4.Bitmap
			var marked []int
			switch c.k {
			case 0:
				got, _ = t4.DecodeMMR(strip, page.Width, rows)
			case 1:
				var q t4.Quality
				got, q = t4.DecodeMH(strip, page.Width, rows)
				marked = q.Damaged
			default:
				var q t4.Quality
				got, q = t4.DecodeMR(strip, page.Width, rows)
				marked = q.Damaged
			}
			if c.opt.LSBFirst {
				t4.Reverse(strip)
			}
			name := filepath.Join(t.TempDir(), fmt.Sprintf("%d.tif", round))
			if err := os.WriteFile(name, data, 0o600); err != nil {
				t.Fatal(err)
			}
			want := readBare(t, name)
			// The last row has no trailing EOL, so if damaged it may be dropped as noise.
			if c.k > 0 && got.Height < rows-1 {
				t.Errorf("%s, round %d: %d rows of %d", c.name, round, got.Height, rows)
			}
			bad += len(marked) + rows - got.Height
			for y := range got.Height {
				if _, is := slices.BinarySearch(marked, y); is {
					continue
				}
				if near(want, y, got.Row(y)) {
					kept++
				} else {
					alone++
				}
			}
		}
		t.Logf("%s: %d rows agree, %d do not, %d are damaged", c.name, kept, alone, bad)
		if bad == 0 || kept < rounds*rows/4 || alone > kept/200 {
			t.Errorf("%s: %d rows agree with libtiff's, %d do not, %d are damaged", c.name, kept, alone, bad)
		}
	}
}

// TestPDF embeds our encoded pages in a PDF with tiff2pdf and checks that an independent
// decoder yields the same pixels.
func TestPDF(t *testing.T) {
	for _, tool := range []string{"tiff2pdf", "pdfimages"} {
		ground.Peer(t, tool)
	}
	pages := []*t4.Bitmap{testPage(1, 1728, 300), testPage(2, 2432, 99), testPage(3, 1001, 50)}
	for name, opt := range codings {
		dir := t.TempDir()
		ours, pdf := filepath.Join(dir, "ours.tif"), filepath.Join(dir, "ours.pdf")
		if err := os.WriteFile(ours, write(t, opt, t4.Fine, pages...), 0o600); err != nil {
			t.Fatal(err)
		}
		if out := libtiff(t, "tiff2pdf", "-o", pdf, ours); out != "" {
			t.Errorf("%s: tiff2pdf says: %s", name, out)
		}
		if out, err := exec.Command("pdfimages", pdf, filepath.Join(dir, "page")).CombinedOutput(); err != nil || len(out) > 0 {
			t.Errorf("%s: pdfimages: %v: %s", name, err, out)
		}
		for i, want := range pages {
			data, err := os.ReadFile(filepath.Join(dir, fmt.Sprintf("page-%03d.pbm", i)))
			if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			got := t4.NewBitmap(want.Width, want.Height)
			head := fmt.Sprintf("P4\n%d %d\n", want.Width, want.Height)
			if copy(got.Pix, bytes.TrimPrefix(data, []byte(head))); len(data) != len(head)+len(got.Pix) {
				t.Errorf("%s: page %d of the PDF has %d octets", name, i, len(data))
			}
			(&directoryPage{}).finish(got) // clear the padding bits
			if !got.Equal(want) {
				t.Errorf("%s: page %d of the PDF is another", name, i)
			}
		}
	}
}
