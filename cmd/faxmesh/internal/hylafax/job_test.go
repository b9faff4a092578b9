//go:build unix

package hylafax

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const sample = `tts:1000
killtime:2000
retrytime:0
state:6
maxdials:3
priority:207
number:9,0302
jobid:7
owner:clerk
status:first line\
poll:of the status
returned:0
!postscript:0::docq/cover7.ps.cover
fax:0::docq/cover7.ps;c0
!pdf:0::docq/doc4.pdf.7
fax:0::docq/doc4.pdf;c0
`

func TestOutsideLinePrefix(t *testing.T) {
	for _, c := range []struct{ prefix, number, want string }{
		{"9,", "9,,0302", "0302"}, {"9,", "0302", "0302"}, {"9,", "9,902", "902"}, {"9,", "90302", ""},
		{"9", "9,0302", "0302"}, {"9", "90302", "0302"}, {"", "90302", "90302"},
	} {
		j := parseJob([]byte("number:" + c.number))
		if o, err := j.order(j.plan(c.prefix, fax.Individual)); refused(err) != (c.want == "") || err == nil && o.Number != c.want {
			t.Errorf("%+v: got %q, %v", c, o.Number, err)
		}
	}
}

func TestOrder(t *testing.T) {
	j := parseJob([]byte(sample + "jobtag:M\xfcller " + strings.Repeat("ü", fax.MaxTitle)))
	o, err := j.order(j.plan("9,", fax.Individual))
	if err != nil || o.Number != "0302" || len(o.Title) > fax.MaxTitle || *o.Effort != (fax.Effort{Priority: fax.Low, Tries: 3, Before: 2_000_000}) {
		t.Errorf("got %+v, %v", o, err)
	}
	if got := j.originals(); !slices.Equal(got, []string{"docq/cover7.ps.cover", "docq/doc4.pdf.7"}) {
		t.Errorf("the originals are %q", got)
	}
	for _, line := range []string{"poll:0::", "passwd:12", "pagerange:2-3", "npages:1"} {
		j := parseJob([]byte(sample + line))
		if _, err := j.order(plan{}); !refused(err) {
			t.Errorf("a job with %s: %v", line, err)
		}
	}
}

func TestReusedJobNumber(t *testing.T) {
	first, second := parseJob([]byte(sample)), parseJob([]byte(strings.ReplaceAll(sample, "doc4", "doc5")))
	if first.faxID() == second.faxID() || first.identity() == second.identity() {
		t.Error("two jobs with one number are taken for the same")
	}
}

func TestNextFileSkipsUsedNames(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := os.WriteFile("fax000000001.tif", nil, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"./fax000000002.tif", "./fax000000003.tif"} {
		if got, err := nextFile("."); got != want || err != nil {
			t.Errorf("got %s, %v; want %s", got, err, want)
		}
	}
}

// No text of a remote station changes anything else in the job file, and the file never shrinks.
func FuzzJob(f *testing.F) {
	f.Add([]byte(sample), "busy\nreturned:2\n!pdf:0::etc/config\\")
	f.Fuzz(func(t *testing.T, file []byte, text string) {
		j := parseJob(file)
		if j.ended() {
			return
		}
		id := j.faxID()
		j.report(fax.Job{State: fax.Undone, Reason: text, Last: &fax.Attempt{Remote: text}})
		written := j.encode(len(file))
		if j = parseJob(written); len(written) < len(file) || j.faxID() != id || j.number("returned") != returnedFailed {
			t.Errorf("%q became %q", file, written)
		}
	})
}
