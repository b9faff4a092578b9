package lineproof

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/t4"
)

// pixels is a document whose pages have the standard width.
type pixels [][]byte

const stride = pageWidth / 8

func (p pixels) Len() int { return len(p) }

func (p pixels) Page(i int) (modem.Page, error) {
	return modem.Page{Image: &t4.Bitmap{Width: pageWidth, Height: len(p[i]) / stride, Stride: stride, Pix: p[i]}}, nil
}

func ink(rows int) []byte {
	b := make([]byte, rows*stride)
	rand.NewChaCha8([32]byte{}).Read(b)
	return b
}

func TestRecognize(t *testing.T) {
	token, foreign := newToken("ours", 7), newToken("theirs", 7)
	page, letter := drawPage(token).Pix, ink(1000)
	torn := slices.Concat(ink(60), page[60*stride:200*stride], ink(30), page[230*stride:])
	for name, c := range map[string]struct {
		station string
		damaged bool
		pages   pixels
		test    bool
	}{
		"intact":                            {token, false, pixels{page}, true},
		"spooled before a crash":            {"", false, pixels{page}, true},
		"forwarded with header and padding": {"CARRIER", false, pixels{slices.Concat(ink(40), page, make([]byte, 1800*stride))}, true},
		"interrupted":                       {"", true, pixels{page[:3*stride]}, true},
		"damaged":                           {"", true, pixels{torn}, true},
		"damaged without notice":            {token, false, pixels{torn}, true},
		"illegible":                         {token, true, pixels{ink(300)}, true},
		"illegible, and repeated":           {token, true, pixels{ink(300), page}, true},

		"a letter":                             {"", false, pixels{letter}, false},
		"a blank page":                         {"", false, pixels{make([]byte, 100*stride)}, false},
		"a fragment of a letter":               {"", true, pixels{ink(20)}, false},
		"a note with a test's station ID":      {token, false, pixels{ink(20)}, false},
		"a damaged letter with such an ID":     {token, true, pixels{letter}, false},
		"a letter after the test page":         {token, false, pixels{page, letter}, false},
		"a fragment after the test page":       {"", true, pixels{page, ink(20)}, false},
		"a letter before the test page":        {"", false, pixels{letter, page}, false},
		"the test page with a note below":      {"", false, pixels{slices.Concat(page, ink(1))}, false},
		"the test page with a note above":      {"", false, pixels{slices.Concat(ink(30), make([]byte, 200*stride), page)}, false},
		"a letter that includes the test page": {"", true, pixels{slices.Concat(letter, page)}, false},
		"the test page of another cluster":     {foreign, false, pixels{drawPage(foreign).Pix}, false},
	} {
		f := fax.ReceivedFax{Remote: c.station}
		if c.damaged {
			f.Flaws = []fax.Flaw{{Page: 1, Kind: fax.FlawRejected}, {Page: 2, Kind: fax.FlawInterrupted}}
		}
		got, err := recognize("ours", f, c.pages)
		if err != nil || c.test && got != token || !c.test && got != "" {
			t.Errorf("%s: got %q, %v", name, got, err)
		}
	}
}

func TestDailyProofIsDue(t *testing.T) {
	now := time.Now()
	ago := func(d time.Duration) fax.Millis { return fax.At(now.Add(-d)) }
	for name, c := range map[string]struct {
		last ledger.LineProof
		due  bool
	}{
		"never":                {ledger.LineProof{}, true},
		"today":                {ledger.LineProof{DailyAt: ago(23 * time.Hour)}, false},
		"yesterday":            {ledger.LineProof{DailyAt: ago(24 * time.Hour), Proof: calls.Proof{Started: ago(time.Minute)}}, true},
		"by a wrong clock":     {ledger.LineProof{DailyAt: ago(-1000 * time.Hour)}, true},
		"running":              {ledger.LineProof{Until: ago(-time.Minute), Proof: calls.Proof{Verdict: calls.Running}}, false},
		"just interrupted":     {ledger.LineProof{Proof: calls.Proof{Daily: true, Started: ago(10 * time.Minute)}}, false},
		"interrupted long ago": {ledger.LineProof{Proof: calls.Proof{Daily: true, Started: ago(time.Hour), Verdict: calls.Running}}, true},
	} {
		if isDue(c.last, now) != c.due {
			t.Errorf("%s: want %v", name, c.due)
		}
	}
}

func TestRemedySparesWorkingServers(t *testing.T) {
	off := []fax.SettingEdit{{Name: "LINE1.T38", Value: "off"}}
	p := calls.Proof{Rows: []calls.ProofRow{{Node: "north", Remedy: off}, {Node: "south", Remedy: off}}}
	if !reflect.DeepEqual(p.Remedy(), off) {
		t.Errorf("the common remedy is %+v", p.Remedy())
	}
	p.Rows[0] = calls.ProofRow{Node: "north", Verdict: calls.Passed}
	if got := p.Remedy(); len(got) != 1 || got[0].Node != "south" {
		t.Errorf("the remedy for one server is %+v", got)
	}
}
