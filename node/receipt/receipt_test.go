package receipt

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/clienttest"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/signed"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/test/ground"
)

var made = time.Date(2026, 3, 1, 15, 0, 0, 0, time.UTC)

// sample returns a fax of n pages sent in two calls.
func sample(n int) Facts {
	first := n / 2
	at := func(seconds int) fax.Millis { return fax.At(made.Add(time.Duration(seconds-7200) * time.Second)) }
	sheets := func(from, to int) (all []fax.ProvedPage) {
		for i := from; i < to; i++ {
			sum := t4.NewBitmap(8, i+1).Sum()
			all = append(all, fax.ProvedPage{At: at(60 + i), Sum: sum[:]})
		}
		return all
	}
	picture := t4.NewBitmap(1728, 2200)
	for y := 300; y < 2000; y += 60 {
		for x := 20; x < 190; x++ {
			for row := range 12 {
				picture.Row(y + row)[x] = 0xff
			}
		}
	}
	clock := fax.Clock{Set: fax.ClockSet, Within: 12, Others: 2, Off: -3}
	return Facts{
		Job: fax.Job{ID: "06ha1a1sg4hffoh7360oooj91o", Owner: "anna", Number: "+45 33 12 34 56", Title: "Klage (Müller) ./. Ødegård \\ 契約 אבג", State: fax.Done,
			Submitted: at(0), Confirmed: n, Tries: 3, Fax: fax.Document{Hash: "x", Pages: n},
			Last: &fax.Attempt{Number: 3, Node: "south", Line: "line2"}},
		Calls: []fax.Proof{
			{
				Attempt: 2,
				Node:    "north",
				Line:    "line1",
				Dialled: "0,33123456",
				Begun:   at(30),
				Ended:   at(500),
				Status:  18,
				Reason:  "The call was cut off.",
				Remote:  "+45 33123456",
				Details: "V.17 14400, ECM",
				Clock:   clock,
				Pages:   sheets(0, first),
			},
			{
				Attempt: 3,
				Node:    "south",
				Line:    "line2",
				From:    "Berg & Co, +49 30 5550100",
				Dialled: "0,33123456",
				Begun:   at(600),
				Ended:   at(900),
				Remote:  "+45 33123456",
				Details: "V.17 14400, ECM",
				Clock:   fax.Clock{Set: fax.ClockFree},
				First:   first,
				Pages:   sheets(first, n),
			},
		},
		Name: "Anna Berg", Picture: picture, Res: t4.Fine,
		Cluster: "5e1f0d3c9a7b2468", Node: "north", Made: made, Zone: time.FixedZone("CET", 3600), Language: "en",
	}
}

func fonts(t testing.TB) *lettering.Fonts {
	t.Helper()
	f, err := lettering.Load()
	if err != nil {
		t.Fatal(err)
	}
	return f
}

// statement returns the statement to sign, dated now so that the test certificates are
// valid.
func (f Facts) statement() signed.Statement {
	return signed.Statement{Cluster: f.Cluster, Node: f.Node, Made: fax.At(time.Now()), Fax: f.Job.ID, Text: f.Text()}
}

func write(t testing.TB, f Facts) (pdf, text []byte) {
	t.Helper()
	by := clienttest.NewAuthority(t, f.Cluster).Node(t, f.Node)
	objects, tail := f.PDF(fonts(t))
	pdf, err := signed.PDF(f.statement(), objects, tail, by)
	if err != nil {
		t.Fatal(err)
	}
	if text, err = signed.Text(f.statement(), by); err != nil {
		t.Fatal(err)
	}
	return pdf, text
}

// peer runs an external program. If it is missing, the test is skipped unless peers are
// required.
func peer(t *testing.T, program string, args ...string) string {
	t.Helper()
	ground.Peer(t, program)
	var wrong bytes.Buffer
	cmd := exec.Command(program, args...)
	cmd.Stderr = &wrong
	out, err := cmd.Output()
	if err != nil || wrong.Len() > 0 {
		t.Fatalf("%s %s: %v\n%s", program, strings.Join(args, " "), err, wrong.Bytes())
	}
	return string(out)
}

// An external PDF reader can extract all of the receipt's text.
func TestReadable(t *testing.T) {
	f := sample(40)
	pdf, _ := write(t, f)
	name := filepath.Join(t.TempDir(), "receipt.pdf")
	if err := os.WriteFile(name, pdf, 0o600); err != nil {
		t.Fatal(err)
	}
	got := strings.Join(strings.Fields(peer(t, "pdftotext", "-layout", name, "-")), " ")
	for _, e := range f.entries() {
		for _, said := range []string{e.label, e.text, e.sum} {
			for _, word := range strings.Fields(said) {
				if !strings.Contains(got, word) {
					t.Errorf("%q of %q is not in the text", word, said)
				}
			}
		}
	}
	if keep := os.Getenv("FAXMESH_KEEP"); keep != "" {
		os.WriteFile(filepath.Join(keep, "receipt.pdf"), pdf, 0o600)
		os.WriteFile(filepath.Join(keep, "receipt.txt"), []byte(f.Text()), 0o600)
	}
}

// change replaces the only occurrence of old with new, which has the same length.
func change(t *testing.T, file []byte, old, new string) []byte {
	t.Helper()
	if len(old) != len(new) || bytes.Count(file, []byte(old)) != 1 {
		t.Fatalf("%q is there %d times", old, bytes.Count(file, []byte(old)))
	}
	return bytes.Replace(file, []byte(old), []byte(new), 1)
}

// Both forms verify unmodified, and each modification is identified.
func TestChanged(t *testing.T) {
	f := sample(300)
	pdf, text := write(t, f)
	for name, file := range map[string][]byte{"PDF": pdf, "text": text} {
		r, err := signed.Check(file)
		if err != nil || len(r.Changes) > 0 || r.Fax != f.Job.ID || r.Text != f.Text() {
			t.Fatalf("%s: %+v, %v", name, r.Changes, err)
		}
		sum := fmt.Sprintf("%x", f.pages()[211].sum)
		for _, c := range [][3]string{
			{"14:04:31.000", "14:04:51.000", "212"},             // a time
			{sum, strings.Replace(sum, sum[:1], "z", 1), "212"}, // a page
			{"Anna Berg", "Emma Berg", "Anna Berg"},             // a name
		} {
			r, err := signed.Check(change(t, file, c[0], c[1]))
			if err != nil || len(r.Changes) != 1 || len(r.Changes[0].Signed) != 1 || !strings.Contains(r.Changes[0].Signed[0], c[2]) {
				t.Errorf("%s: %s became %s: %+v, %v", name, c[0], c[1], r.Changes, err)
			}
		}
	}
}

// The receipt of an undelivered fax states the failure and its reason.
func TestFailed(t *testing.T) {
	f := sample(4)
	f.Job.State, f.Job.Confirmed, f.Job.Reason, f.Calls = fax.Undone, 2, "Nobody answered.", nil
	f.Picture = nil
	got := f.Text()
	for _, want := range []string{"NOT DELIVERED: the receiving machine has confirmed 2 of 4 pages.", "Nobody answered.", "not confirmed", "so the first page is not shown"} {
		if !strings.Contains(strings.Join(strings.Fields(got), " "), want) {
			t.Errorf("%q is missing in\n%s", want, got)
		}
	}
}

// Every translation is complete and uses only glyphs of the built-in fonts.
func TestLanguages(t *testing.T) {
	f, own := sample(2), fonts(t)
	f.Job.Title = "x"
	labels := &face{name: "B", fonts: own, bold: true, glyphs: map[rune]glyph{}}
	for language, w := range languages {
		f.Language = language
		f.Job.State = fax.Done
		for _, e := range f.entries() {
			if wide := labels.width(e.label, styles[row].size); e.kind == row && wide > column-left-4 {
				t.Errorf("%s: %q takes %.0f points", language, e.label, wide)
			}
		}
		said := f.Text()
		f.Job.State, f.Picture = fax.Undone, nil
		said += f.Text()
		if strings.Contains(said, "%!") || strings.Contains(said, "\n  \n") {
			t.Errorf("%s:\n%s", language, said)
		}
		v := reflect.ValueOf(w)
		for i := range v.NumField() {
			if v.Field(i).String() == "" {
				t.Errorf("%s has no word for %s", language, v.Type().Field(i).Name)
			}
		}
		if _, err := own.Clean(strings.ReplaceAll(said, "\n", " ")); err != nil {
			t.Errorf("%s: %v", language, err)
		}
	}
}

// A fax that continues an earlier fax lists the earlier call first.
func TestResent(t *testing.T) {
	f := sample(4)
	f.Job.Tries, f.Job.Last = 1, nil
	f.Calls[0].Attempt, f.Calls[1].Attempt = 0, 1
	all := f.calls()
	if len(all) != 2 || all[0].Attempt != 1 || all[0].Node != "north" || all[1].Attempt != 2 || !all[1].known {
		t.Errorf("%+v", all)
	}
	if strings.Contains(f.Text(), "not known") {
		t.Error(f.Text())
	}
}

// An internal delivery has a single timestamp and no answering station.
func TestInside(t *testing.T) {
	f := sample(2)
	f.Calls, f.Job.Tries, f.Job.ReceivedAs = nil, 1, "06ha1came"
	f.Job.Last = &fax.Attempt{Number: 1, Node: "north", Line: "no line", Begun: fax.At(made), Ended: fax.At(made)}
	f.Sums = [][]byte{{1}, {2}}
	got := f.Text()
	if !strings.Contains(got, "06ha1came") || strings.Contains(got, "not known") || strings.Contains(got, "Call 1") ||
		!strings.Contains(got, "     2  2026-03-01 16:00:00.000 +01:00") {
		t.Error(got)
	}
}

// In a short receipt, the table of pages starts below the thumbnail.
func TestNothingOverThePicture(t *testing.T) {
	f := sample(3)
	f.Calls, f.Job.Tries, f.Job.ReceivedAs, f.Job.Title = nil, 0, "received", ""
	f.Sums = [][]byte{bytes.Repeat([]byte{0xab}, 32)}
	pdf, _ := write(t, f)
	name := filepath.Join(t.TempDir(), "receipt.pdf")
	if err := os.WriteFile(name, pdf, 0o600); err != nil {
		t.Fatal(err)
	}
	width, height := f.pictureSize()
	y := paperHeight - top + styles[title].size*leading + pictureGap
	points := func(v float64) string { return fmt.Sprint(int(v)) }
	if over := peer(t, "pdftotext", "-l", "1", "-x", points(right-width), "-y", points(y), "-W", points(width), "-H", points(height), name, "-"); strings.TrimSpace(over) != "" {
		t.Errorf("printed over the picture: %q", over)
	}
}

// A receipt does not deny the delivery of a fax that may have arrived.
func TestMayHaveArrived(t *testing.T) {
	f := sample(4)
	f.Job.State, f.Job.Confirmed = fax.Undone, 2
	f.Job.Last = &fax.Attempt{Number: 1, Status: int(status.MayHaveArrived), Reason: "The fax may have arrived."}
	if got := f.Text(); strings.Contains(got, "NOT DELIVERED") || !strings.Contains(got, "Result: not known") || !strings.Contains(got, "may have arrived") {
		t.Errorf("the receipt reads\n%s", got)
	}
}
