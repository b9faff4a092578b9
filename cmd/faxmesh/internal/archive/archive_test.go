package archive

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/xuri/excelize/v2"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
)

var berlin = Options{Zone: time.FixedZone("CET", 3600)}

func write(t testing.TB, dir, name, content string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
		t.Fatal(err)
	}
	return path
}

func blankTIFF(t testing.TB) string {
	var file bytes.Buffer
	w := tiff.NewWriter(&file, tiff.Options{})
	if err := errors.Join(w.WritePage(t4.NewBitmap(1728, 9), t4.Fine), w.Close()); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func entries(t *testing.T, path string) (all []Entry) {
	t.Helper()
	s, err := Open(path, berlin)
	if err == nil {
		err = s.Each(func(e Entry) bool { all = append(all, e); return true })
	}
	if err != nil || len(all) != s.Total {
		t.Fatalf("%d entries of %+v: %v", len(all), s, err)
	}
	return all
}

const clean = "File,Time,Direction,To,Note\nin/a.tif,2024-03-02 14:05,received,0301,\"Grüße für Müller\nsagt \"\"er\"\"\"\nb.pdf,2024-03-25 09:00,sent,0302,\n"

func TestManifestAsSpreadsheetsSaveIt(t *testing.T) {
	dir := t.TempDir()
	want := entries(t, write(t, dir, "clean.csv", clean))
	if e := want[0]; e.Err != nil || e.At != 1709384700000 || e.Note != "Grüße für Müller\nsagt \"er\"" || e.Key != "2024-03-02 14:05 a.tif 301" {
		t.Fatalf("%+v", e)
	}
	with := func(pairs ...string) string { return strings.NewReplacer(pairs...).Replace(clean) }
	ansi, _ := charmap.Windows1252.NewEncoder().String(with(",", ";", "\n", "\r\n", "2024-03-02", "02.03.2024", "in/", `in\`))
	wide, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(with(",", "\t"))
	book := excelize.NewFile()
	for i, cells := range [][]any{{"File", "Time", "Direction", "To", "Note"},
		{"in/a.tif", time.Date(2024, 3, 2, 14, 5, 0, 0, time.UTC), "received", "0301", want[0].Note}, {"b.pdf", 45376.375, "sent", "0302"}} {
		_ = book.SetSheetRow("Sheet1", fmt.Sprint("A", i+1), &cells) // the comparison fails instead
	}
	workbook, _ := book.WriteToBuffer()
	for name, text := range map[string]string{
		"German Excel": ansi, "Unicode text": wide, "workbook": workbook.String(),
		"US Excel":      "\ufeff" + with("2024-03-02 14:05", "3/2/24 2:05 PM", "2024-03-25", "3/25/2024"),
		"British Excel": with("2024-03-02", "02/03/2024", "2024-03-25", "25/03/2024", "0301", `="0301"`),
		"old Mac":       with("\n", "\r"),
		"title":         "sep=,\nOld faxes,,,,\n\n" + clean + ",,,,\n\x1a",
		"joined":        with("b.pdf", "FILE, Time ,direction,to,Notes\nb.pdf"),
		"two columns":   with("Time", "Date,Time", " 14", ",14", " 09", ",09"),
		"database":      with("14:05", "14:05:00.000+01", "0302,", "0302,NULL", "Note", "HTML Note", "ü", "&uuml;"),
	} {
		got := entries(t, write(t, dir, name, text))
		for i := range min(len(got), len(want)) {
			got[i].Place = want[i].Place
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%s:\n got %+v\nwant %+v", name, got, want)
		}
	}
}

// fakeCluster stores keys, and fails once it has room for no more.
type fakeCluster struct {
	sync.Mutex
	keys map[string]bool
	room int
}

func (c *fakeCluster) ImportFax(_ context.Context, m fax.Import, documents ...*io.SectionReader) (string, fax.ImportOutcome, error) {
	c.Lock()
	defer c.Unlock()
	switch {
	case c.keys[m.Key]:
		return "", fax.ImportPresent, nil
	case len(documents) > 0 && len(c.keys) == c.room:
		return "", "", fax.Errorf(fax.Full, "the disk is full")
	case len(documents) > 0:
		c.keys[m.Key] = true
	}
	return "", fax.ImportNew, nil
}

func TestBadRowsAreListed(t *testing.T) {
	dir, manifest := t.TempDir(), "File,Time,Direction,To,Account,Error\n"
	for name, content := range map[string]string{"a.pdf": "%PDF-1.4", "empty.tif": "", "cut.tif": blankTIFF(t)[:20]} {
		write(t, dir, name, content)
	}
	rows := [][2]string{
		{`"a.pdf,2024-01-01,sent,1`, "not closed"}, {`"a.pdf",2024-01-01,sent,1`, "new"},
		{"a.pdf,01/02/2024,sent,1", "ambiguous"}, {"a.pdf,2024-02-30,sent,1", "cannot read the time"},
		{"a.pdf,2024-01-01,sent,4.93012E+11", "rounded"}, {"a.pdf,2024-01-01,sent", "needs the number"},
		{"a.pdf,2024-01-01,polled", "direction"}, {"a.pdf,2024-01-01,sent,1,,,2", "more cells"}, {",2024-01-01,in", "no file"},
		{"gone.tif,2024-01-01,in", "gone.tif"}, {"empty.tif,2024-01-01,in", "0 bytes"}, {"cut.tif,2024-01-01,in", "outside the file"},
		{".,2024-01-01,in", "not a regular file"}, {"a.pdf,2024-01-01,outbound,2", "new"},
		{"a.pdf,2024-01-02,in,,anna", "other owners"}, {"a.pdf,2024-01-02,out,1,,Busy", "has the error"}, {"a.pdf,2024-01-02,in,,bob", "other owners"},
	}
	for _, r := range rows {
		manifest += r[0] + "\n"
	}
	s, err := Open(write(t, dir, "faxes.csv", manifest), berlin)
	if err != nil {
		t.Fatal(err)
	}
	got := map[string]string{}
	report := func(e Entry, outcome fax.ImportOutcome) { got[e.Place] = fmt.Sprint(outcome, e.Err) }
	if err := Run(t.Context(), &fakeCluster{keys: map[string]bool{}, room: 2}, s, berlin, report); err != nil {
		t.Fatal(err)
	}
	for i, r := range rows {
		if result := got[fmt.Sprint("row ", i+2)]; !strings.Contains(result, r[1]) {
			t.Errorf("%s: got %q, want %q", r[0], result, r[1])
		}
	}
	if err := Run(t.Context(), &fakeCluster{}, s, berlin, report); fax.KindOf(err) != fax.Full {
		t.Errorf("with a full disk: %v", err)
	}
}

const failedJob = "tts:1700000000\nstate:8\nnpages:1\ntotpages:2\njobid:7\nowner:anna\nnumber:9,0301\nexternal:0301\nstatus:Busy\\\nsignal\n!postscript:0::docq/cover7.ps\npdf:0::docq/doc3.pdf.7\n"

func TestSpool(t *testing.T) {
	dir := t.TempDir()
	write(t, dir, "recvq/seqf", "2")
	write(t, dir, "recvq/fax000000002.tif", blankTIFF(t))
	write(t, dir, "etc/xferfaxlog", "01/02/24 10:00\tRECV\t5\tttyS0\trecvq/fax000000002.tif"+strings.Repeat("\t", 9)+"\"T.30 T2 timeout\"\n")
	write(t, dir, "doneq/q7", failedJob)
	write(t, dir, "archive/7/q7", failedJob)
	all, o := entries(t, dir), berlin
	for old, owner := range map[string]string{"ttyS0": "@lab", "*": "@reception", "Anna": "a.berg"} {
		o.Map(old, owner)
	}
	for i, want := range []string{
		"received  [] [lab] T.30 T2 timeout [/recvq/fax000000002.tif]",
		"failed 0301 [a.berg] [] Busy signal (1 of 2 pages sent) [/docq/cover7.ps /docq/doc3.pdf.7]",
		"failed 0301 [a.berg] [] Busy signal (1 of 2 pages sent) [/archive/7/cover7.ps /archive/7/doc3.pdf.7]",
	} {
		e := all[i]
		o.mapOwners(&e)
		if got := filepath.ToSlash(strings.ReplaceAll(fmt.Sprintln(e.Drawer, e.To, e.Accounts, e.Departments, e.Fault, e.Files), dir, "")); got != want+"\n" {
			t.Errorf("got %q, %v; want %q", got, e.Err, want)
		}
	}
	if all[1].Key != all[2].Key {
		t.Error("archiving a job changes its key")
	}
	if parseJob(&Entry{}, failedJob+"pdf:0::../other.pdf\n") == nil {
		t.Error("a document outside the spool is accepted")
	}
}

func TestCalledNumberInAnotherForm(t *testing.T) {
	var o Options
	o.Map("030 5550123", "lab")
	o.Map("*", "reception")
	for number, want := range map[string]string{"030/5550123": "[lab] <nil>", "0305550124": "[reception] <nil>", "": "[reception] <nil>",
		"+49305550123": "resembles", "305550123": "resembles", "5550123": "resembles"} {
		e := Entry{Import: fax.Import{Drawer: fax.Received, To: number}}
		if o.mapOwners(&e); !strings.Contains(fmt.Sprint(e.Accounts, e.Err), want) {
			t.Errorf("%q: got %v, %v; want %s", number, e.Accounts, e.Err, want)
		}
	}
}

func TestCallerIDInTags(t *testing.T) {
	const ids, at = "+49 40 1\n0401\nNorth Clinic\n<NONE>\n123\x00", "2024:03:02 14:05:00\x00"
	const ascii, texts = 2 << 16, 38 // the field type, and the offset after the directory
	file, _ := binary.Append([]byte("II*\x00\x08\x00\x00\x00\x02\x00"), binary.LittleEndian,
		[]uint32{tagDescription | ascii, uint32(len(ids)), texts, tagDateTime | ascii, uint32(len(at)), texts + uint32(len(ids)), 0})
	dir := t.TempDir()
	write(t, dir, "recvq/fax1.tif", string(file)+ids+at)
	if e := entries(t, dir)[0]; e.Remote != "+49 40 1" || e.From != "0401" || e.Name != "North Clinic" || e.To != "123" || e.At != 1709384700000 {
		t.Errorf("%+v", e)
	}
}

// FuzzSources reads the same bytes as a manifest and as each file of a spool.
func FuzzSources(f *testing.F) {
	for _, seed := range []string{clean, failedJob, blankTIFF(f)} {
		f.Add(seed)
	}
	dir := f.TempDir()
	f.Fuzz(func(t *testing.T, content string) {
		for _, name := range []string{"doneq/q1", "recvq/fax1.tif", "etc/xferfaxlog"} {
			write(t, dir, name, content)
		}
		for _, path := range []string{dir, filepath.Join(dir, "doneq", "q1")} {
			if _, err := Open(path, berlin); err == nil {
				entries(t, path)
			}
		}
	})
}
