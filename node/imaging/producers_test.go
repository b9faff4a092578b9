package imaging

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"

	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/imaging/pdf"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestMain(m *testing.M) {
	if worker.Called(os.Args) {
		os.Exit(worker.Main())
	}
	ground.Roomy()
	os.Exit(m.Run())
}

// produced is a document in testdata/producers, with a SHA-256 prefix of each page's pixels
// at standard and fine resolution.
type produced struct {
	name  string
	turn  []bool // pages rotated by 90 degrees
	wants map[t4.Resolution][]string
}

var producers = []produced{
	{"libreoffice", []bool{false}, map[t4.Resolution][]string{t4.Standard: {"7252c99831f1"}, t4.Fine: {"3e41baca4e48"}}},
	{"tex", []bool{false}, map[t4.Resolution][]string{t4.Standard: {"7169df1440d4"}, t4.Fine: {"2dbe04e378a3"}}},
	{"chromium", []bool{false}, map[t4.Resolution][]string{t4.Standard: {"4c2a3b3fa329"}, t4.Fine: {"7737bd839933"}}},
	{"ghostscript", []bool{false, true}, map[t4.Resolution][]string{t4.Standard: {"bc8b0252565d", "8b85c582d4be"}, t4.Fine: {"62e3a83ba395", "78ed55abb638"}}},
	{"scanner", []bool{false}, map[t4.Resolution][]string{t4.Standard: {"e8fe89a117b0"}, t4.Fine: {"89fb66395c54"}}},
}

// maxDiffering is the number of pixels per 1000 black ones that may differ from pdftoppm's
// output.
const maxDiffering = 2

// TestProducers checks that documents from various programs match their golden hashes and
// pdftoppm's rendering.
func TestProducers(t *testing.T) {
	ground.Long(t)
	workers := pdf.NewWorkers(pdf.Config{Cache: pdftest.Cache(), Limit: 2})
	defer workers.Close()
	peer, missing := exec.LookPath("pdftoppm")
	if !ground.Peers {
		missing = errors.New("left to FAXMESH_REQUIRE_PEERS=1")
	} else if missing != nil {
		t.Fatal(missing)
	}
	for _, p := range producers {
		name := filepath.Join("testdata", "producers", p.name+".pdf")
		doc, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for res, wants := range p.wants {
			var out bytes.Buffer
			opt := Options{Resolution: res, Opener: &source.Opener{PDF: workers}}
			if _, err := Convert(t.Context(), bytes.NewReader(doc), int64(len(doc)), p.name, &out, opt); err != nil {
				t.Fatal(err)
			}
			f, err := tiff.Open(bytes.NewReader(out.Bytes()), int64(out.Len()))
			if err != nil || f.Len() != len(wants) {
				t.Fatalf("%s: %d pages, %v", p.name, f.Len(), err)
			}
			for i, want := range wants {
				page, _, err := f.Page(i)
				if err != nil {
					t.Fatal(err)
				}
				sum := sha256.Sum256(page.Pix)
				if got := hex.EncodeToString(sum[:6]); got != want {
					t.Errorf("%s, page %d at %v: the pixels are %s, were %s; look at the page before you change it", p.name, i+1, res, got, want)
				}
				if missing == nil {
					theirs := drawnBy(t, peer, name, i+1, page, p.turn[i])
					differ, black := compare(page, theirs)
					t.Logf("%s, page %d at %v: %d pixels of %d differ from pdftoppm's", p.name, i+1, res, differ, black)
					if differ*1000 > black*maxDiffering {
						t.Errorf("%s, page %d at %v: %d pixels of %d differ from pdftoppm's", p.name, i+1, res, differ, black)
					}
					checkCompare(t, page, theirs)
				}
			}
		}
	}
}

// drawnBy renders a page in grey with pdftoppm, scaled and centred as on the fax page.
func drawnBy(t *testing.T, peer, name string, n int, like *t4.Bitmap, turned bool) plane {
	t.Helper()
	info, err := exec.Command("pdfinfo", "-f", strconv.Itoa(n), "-l", strconv.Itoa(n), name).Output()
	if err != nil {
		t.Fatal(err)
	}
	var wide, high float64 // points
	_, size, _ := bytes.Cut(info, []byte(" size:"))
	if _, err := fmt.Sscanf(string(size), "%f x %f", &wide, &high); err != nil {
		t.Fatal(err)
	}
	if turned {
		wide, high = high, wide
	}
	width := min(like.Width, int(wide/72*25.4*Width/215+0.5))
	w, h := width, like.Height
	if turned {
		w, h = h, w
	}
	raw, err := exec.Command(peer, "-gray", "-f", strconv.Itoa(n), "-l", strconv.Itoa(n), "-scale-to-x", strconv.Itoa(w), "-scale-to-y", strconv.Itoa(h), name).Output()
	if err != nil {
		t.Fatal(err)
	}
	var gotW, gotH, most int
	if _, err := fmt.Sscanf(string(raw), "P5\n%d %d\n%d", &gotW, &gotH, &most); err != nil || gotW != w || gotH != h {
		t.Fatalf("pdftoppm draws %d x %d, %v", gotW, gotH, err)
	}
	pix := raw[len(raw)-w*h:]
	out := newPlane(like.Width, like.Height)
	for i := range out.pix {
		out.pix[i] = 255
	}
	for y := range h {
		for x := range w {
			u, v := x, y
			if turned {
				u, v = h-1-y, x
			}
			out.row(v)[u+(like.Width-width)/2] = pix[y*w+x]
		}
	}
	return out
}

// compare returns the number of clearly black or white pixels of theirs that have no nearby
// match in ours, and the number of clearly black ones.
func compare(ours *t4.Bitmap, theirs plane) (differ, black int) {
	const around = 2 // tolerance in pixels for stroke width and position
	for y := around; y < theirs.height-around; y++ {
		for x := around; x < theirs.width-around; x++ {
			v := theirs.row(y)[x]
			isBlack := ours.Row(y)[x>>3]<<(x&7)&0x80 != 0
			switch {
			case v < 80:
				if black++; !isBlack && !anyNear(x, y, 1, func(x, y int) bool { return ours.Row(y)[x>>3]<<(x&7)&0x80 != 0 }) {
					differ++
				}
			case v > 250 && isBlack && !anyNear(x, y, around, func(x, y int) bool { return theirs.row(y)[x] < 250 }):
				differ++
			}
		}
	}
	return differ, black
}

func anyNear(x, y, by int, is func(x, y int) bool) bool {
	for v := y - by; v <= y+by; v++ {
		for u := x - by; u <= x+by; u++ {
			if is(u, v) {
				return true
			}
		}
	}
	return false
}

// checkCompare verifies that compare detects missing rows, a 1 mm shift and an upside-down
// page.
func checkCompare(t *testing.T, page *t4.Bitmap, theirs plane) {
	t.Helper()
	copied := func(row func(y int) []byte) *t4.Bitmap {
		b := t4.NewBitmap(page.Width, page.Height)
		for y := range b.Height {
			copy(b.Row(y), row(y))
		}
		return b
	}
	mm := max(1, page.Height/297)
	top := 0 // the first row with black
	for top < page.Height-1 && slices.Min(theirs.row(top)) >= 60 {
		top++
	}
	for name, wrong := range map[string]*t4.Bitmap{
		"a missing line": copied(func(y int) []byte {
			if y >= top && y < top+5*mm {
				return nil
			}
			return page.Row(y)
		}),
		"a shift":            copied(func(y int) []byte { return page.Row(max(0, y-mm)) }),
		"a page on its head": copied(func(y int) []byte { return page.Row(page.Height - 1 - y) }),
	} {
		if differ, black := compare(wrong, theirs); differ*1000 <= black*maxDiffering {
			t.Errorf("%s is not seen: %d pixels of %d differ", name, differ, black)
		}
	}
}
