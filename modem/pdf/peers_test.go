package pdf_test

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/test/ground"
)

// peer runs an external program. If it is missing, peer skips the test unless peers are
// required.
func peer(t *testing.T, program string, args ...string) string {
	t.Helper()
	ground.Peer(t, program)
	out, err := exec.Command(program, args...).CombinedOutput()
	if err != nil {
		t.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, out)
	}
	return string(out)
}

// readPBM reads a PBM image, in which 1 is black as in a Bitmap.
func readPBM(t *testing.T, name string) *t4.Bitmap {
	t.Helper()
	raw, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	var width, height int
	head, rest, _ := bytes.Cut(raw, []byte("\n"))
	for bytes.HasPrefix(rest, []byte("#")) {
		_, rest, _ = bytes.Cut(rest, []byte("\n"))
	}
	size, pix, _ := bytes.Cut(rest, []byte("\n"))
	if _, err := fmt.Sscan(string(size), &width, &height); err != nil || string(head) != "P4" {
		t.Fatalf("%s is no PBM: %q, %v", name, head, err)
	}
	b := t4.NewBitmap(width, height)
	if len(pix) != len(b.Pix) {
		t.Fatalf("%s: %d octets for %d x %d pels", name, len(pix), width, height)
	}
	copy(b.Pix, pix)
	if pad := width & 7; pad != 0 {
		for y := range height {
			row := b.Row(y)
			row[len(row)-1] &= ^byte(0) << (8 - pad)
		}
	}
	return b
}

// written writes b to a one-page PDF file and returns its path.
func written(t *testing.T, b *t4.Bitmap, res t4.Resolution) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "page.pdf")
	if err := os.WriteFile(name, write(t, info, []*t4.Bitmap{b}, []t4.Resolution{res}), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// TestPopplerDraws checks that poppler renders the exact pixels at the fax's resolution.
func TestPopplerDraws(t *testing.T) {
	pages, res := sheets()
	for i, b := range pages {
		name := written(t, b, res[i])
		out := strings.TrimSuffix(name, ".pdf")
		peer(t, "pdftoppm", "-mono", "-singlefile", "-rx", fmt.Sprint(res[i].X), "-ry", fmt.Sprint(res[i].Y), name, out)
		if got := readPBM(t, out+".pbm"); !got.Equal(b) {
			t.Errorf("%v, %d x %d: poppler draws another page of %d x %d", res[i], b.Width, b.Height, got.Width, got.Height)
		}
	}
}

// TestGhostscriptDraws is like TestPopplerDraws for Ghostscript.
func TestGhostscriptDraws(t *testing.T) {
	ground.Long(t, "TestPopplerDraws")
	pages, res := sheets()
	for i, b := range pages {
		name := written(t, b, res[i])
		out := name + ".pbm"
		peer(t, "gs", "-q", "-dNOPAUSE", "-dBATCH", "-dSAFER", "-sDEVICE=pbmraw", fmt.Sprintf("-r%dx%d", res[i].X, res[i].Y),
			"-sOutputFile="+out, name)
		if got := readPBM(t, out); !got.Equal(b) {
			t.Errorf("%v, %d x %d: Ghostscript draws another page of %d x %d", res[i], b.Width, b.Height, got.Width, got.Height)
		}
	}
}

// TestPopplerExtracts checks the embedded images and the page sizes with poppler.
func TestPopplerExtracts(t *testing.T) {
	pages, res := sheets()
	dir := t.TempDir()
	name := filepath.Join(dir, "all.pdf")
	if err := os.WriteFile(name, write(t, info, pages, res), 0o600); err != nil {
		t.Fatal(err)
	}
	peer(t, "pdfimages", name, filepath.Join(dir, "p"))
	for i, b := range pages {
		if got := readPBM(t, filepath.Join(dir, fmt.Sprintf("p-%03d.pbm", i))); !got.Equal(b) {
			t.Errorf("page %d has other pels", i+1)
		}
	}
	output := peer(t, "pdfinfo", "-l", fmt.Sprint(len(pages)), name)
	for _, want := range []string{"Title:           Überweisung (1/2) \\ 契約", "Author:          Ann (clerk)", "Subject:         Fax 01hq2v[2J",
		fmt.Sprintf("Pages:           %d", len(pages)), "2026"} {
		if !strings.Contains(output, want) {
			t.Errorf("pdfinfo does not say %q:\n%s", want, output)
		}
	}
	// 215 mm is 610 points; 200 rows at 98 dpi are 147.
	if !strings.Contains(output, "Page    1 size:  609.882 x 146.938 pts") {
		t.Errorf("the first page has another size:\n%s", output)
	}
}

// TestLongFile checks that other readers find all of 5000 pages.
func TestLongFile(t *testing.T) {
	name := filepath.Join(t.TempDir(), "long.pdf")
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	w := pdf.NewWriter(f, pdf.Info{})
	code := t4.AppendMMR(nil, testPage(1, 1728, 30))
	for range pdf.MaxPages {
		if err := w.WriteGroup4(code, 1728, 30, t4.Fine); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if err := f.Close(); err != nil {
		t.Fatal(err)
	}
	if output := peer(t, "pdfinfo", name); !strings.Contains(output, "Pages:           5000") {
		t.Error(output)
	}
}
