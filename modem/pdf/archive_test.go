package pdf_test

import (
	"bytes"
	"errors"
	"fmt"
	"math"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/modem/pdf"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/test/ground"
)

// searchableFile writes b with some words as a one-page file, and returns its path.
func searchableFile(t *testing.T, b *t4.Bitmap, about pdf.Info, degrees, turn int) string {
	t.Helper()
	var stored, out bytes.Buffer
	pages := tiff.NewWriter(&stored, tiff.Options{})
	if err := errors.Join(pages.WritePage(b, t4.Fine), pages.Close()); err != nil {
		t.Fatal(err)
	}
	f, err := tiff.Open(bytes.NewReader(stored.Bytes()), int64(stored.Len()))
	if err != nil {
		t.Fatal(err)
	}
	text := pdf.PageText{Inverted: turn == 180, Words: []pdf.Word{
		{Text: "Müller", X: 0.1, Y: 0.2, W: 0.1, H: 0.02}, {Text: "(Łódź)", X: 0.1, Y: 0.4, W: 0.1, H: 0.02}, {Text: "契約", X: 0.1, Y: 0.6, W: 0.1, H: 0.02},
		{Text: "\x00\ufeff😀", X: 0.1, Y: 0.8, W: 0.1, H: 0.02}, {Text: "boxless"}, {W: 1, H: 1},
	}}
	if turn%180 != 0 { // the boxes are upright, around the same centres
		text.Sideways = turn
		for i, w := range text.Words {
			text.Words[i] = pdf.Word{Text: w.Text, X: w.X + (w.W-w.H)/2, Y: w.Y + (w.H-w.W)/2, W: w.H, H: w.W}
		}
	}
	w := pdf.NewSearchableWriter(&out, about, []pdf.PageText{text})
	name := filepath.Join(t.TempDir(), "fax.pdf")
	if err := errors.Join(w.WriteRotated(f, 0, degrees), w.Close(), os.WriteFile(name, out.Bytes(), 0o600)); err != nil {
		t.Fatal(err)
	}
	return name
}

// The words lie over their pixels at every angle.
func TestWordPositions(t *testing.T) {
	numbers := regexp.MustCompile(`(?s)<page width="(\S+)" height="(\S+)".*xMin="(\S+)" yMin="(\S+)" xMax="(\S+)" yMax="(\S+)">Müller<`)
	for degrees, want := range map[int][2]float64{0: {0.15, 0.21}, 90: {0.79, 0.15}, 180: {0.85, 0.79}, 270: {0.21, 0.85}} {
		for turn := range 4 {
			text := peer(t, "pdftotext", "-bbox", searchableFile(t, t4.NewBitmap(1728, 2200), info, degrees, 90*turn), "-")
			m := numbers.FindStringSubmatch(text)
			if m == nil || !strings.Contains(text, ">(Łódź)<") || !strings.Contains(text, ">契約<") {
				t.Fatalf("%d degrees, text turned by %d: words are missing:\n%s", degrees, 90*turn, text)
			}
			var width, height, left, top, right, bottom float64
			fmt.Sscan(strings.Join(m[1:], " "), &width, &height, &left, &top, &right, &bottom)
			if x, y := (left+right)/2/width, (top+bottom)/2/height; math.Hypot(x-want[0], y-want[1]) > 0.005 {
				t.Errorf("%d degrees, text turned by %d: the word is at %.3f, %.3f, want %v", degrees, 90*turn, x, y, want)
			}
		}
	}
}

func TestTextKeepsPixels(t *testing.T) {
	b := testPage(1, 1728, 400)
	name := searchableFile(t, b, info, 0, 0)
	peer(t, "pdftoppm", "-mono", "-singlefile", "-rx", fmt.Sprint(t4.Fine.X), "-ry", fmt.Sprint(t4.Fine.Y), name, name)
	if !readPBM(t, name+".pbm").Equal(b) {
		t.Error("poppler draws other pixels")
	}
}

func TestTinyPageIsNotPDFA(t *testing.T) {
	for rows, want := range map[int]bool{1: false, 20: true} {
		file, err := os.ReadFile(searchableFile(t, t4.NewBitmap(1728, rows), info, 0, 0))
		if got := bytes.Contains(file, []byte("<pdfaid:part>")); got != want || err != nil {
			t.Errorf("%d rows: declared as PDF/A: %v, %v", rows, got, err)
		}
	}
}

func TestVeraPDF(t *testing.T) {
	ground.Peer(t)
	if _, err := exec.LookPath("verapdf"); err != nil {
		t.Skip("needs verapdf, which is not in Debian: micromamba create -p DIR -c conda-forge verapdf")
	}
	b := testPage(1, 1728, 400)
	noticed := searchableFile(t, b, pdf.Info{Title: "<a> & b", Notice: "Page 2 is missing: «für immer» \u00ad ÿ"}, 0, 0)
	report := peer(t, "verapdf", "--flavour", "2u", noticed, searchableFile(t, b, info, 0, 0), searchableFile(t, b, pdf.Info{}, 180, 180))
	if strings.Count(report, `isCompliant="true"`) != 3 {
		t.Error(report)
	}
	if text := peer(t, "pdftotext", noticed, "-"); !strings.Contains(text, "«für immer»") || !strings.Contains(text, "Müller") {
		t.Errorf("the page with a notice says %q", text)
	}
}
