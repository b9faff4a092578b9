package ledger

import (
	"bytes"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Needs includes nested commands, even unknown ones.
func TestNeeds(t *testing.T) {
	encoded := func(c Command) []byte {
		t.Helper()
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	newer := []byte{0x01, 0x02, 0x80}
	for what, c := range map[string]struct {
		data []byte
		want int
	}{
		"nothing":             {nil, 0},
		"an ordinary one":     {encoded(DropNode{Name: "south"}), 6},
		"an end":              {encoded(Finish{Job: "j"}), 15},
		"held for a stranger": {encoded(Finish{Job: "j", Stranger: &fax.Stranger{}}), 71},
		"plain rendering":     {encoded(Submit{Job: fax.Job{Layout: &fax.Layout{Image: fax.ImagePlain}}}), Revision3},
		"darker rendering":    {encoded(Submit{Job: fax.Job{Layout: &fax.Layout{Image: fax.ImageDarker}}}), Revision9},
		"a document's mode":   {encoded(Submit{Job: fax.Job{Layout: &fax.Layout{ImageEach: ",picture"}}}), Revision9},
		"a newer one":         {newer, 0x102},
		"an import":           {encoded(Import{Commands: [][]byte{encoded(Note{}), {0, 5, 0x80}}}), 21},
		"an import of newer":  {encoded(Import{Commands: [][]byte{encoded(Note{}), newer}}), 0x102},
		"once":                {encoded(Once{Command: encoded(Note{})}), 25},
		"once, a newer":       {encoded(Once{Command: newer}), 0x102},
		"once, newer held":    {encoded(Once{Command: encoded(Import{Commands: [][]byte{newer}})}), 0x102},
		"damage":              {[]byte{0, 21, 0xc1}, 21},
	} {
		if got := Needs(c.data); got != c.want {
			t.Errorf("%s: %d, want %d", what, got, c.want)
		}
	}
	if Baseline > Newest {
		t.Error("this program does not know what every program knows")
	}
}

// Open and Restore reject a state changed by a newer release, and the error names the
// command and the remedy.
func TestDowngradeIsRejected(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ledger.db")
	l := openAt(t, path)
	needs := func(want uint64) {
		t.Helper()
		if err := l.viewFile(func(st state) error {
			if got := numberOr0(st.get(inMeta, []byte(keyNeeds))); got != want {
				t.Errorf("it needs %d, want %d", got, want)
			}
			return nil
		}); err != nil {
			t.Fatal(err)
		}
	}
	needs(0)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, once(t, 1, 1, 1, PutNode{fax.Node{Name: "north", Fingerprint: hashOf(1)}}))
	needs(25) // Once has a command number too
	must(t, l, Import{Node: "north", Era: "e", First: 1, At: 1, Commands: [][]byte{encoded(t, Message{At: 1})}})
	needs(45)
	must(t, l, account("other", fax.Individual))
	needs(45)
	refused(t, l, fax.NotFound, RevokeToken{ID: "x"}) // a rejected command is still in the log
	needs(50)

	snapshot := func() []byte {
		t.Helper()
		s, err := l.Snapshot()
		if err != nil {
			t.Fatal(err)
		}
		defer s.Release()
		var b bytes.Buffer
		if _, err := s.WriteTo(&b); err != nil {
			t.Fatal(err)
		}
		return b.Bytes()
	}
	older := snapshot()
	if err := l.update(func(st state) error { // simulate a newer release
		return st.put(inMeta, []byte(keyNeeds), []byte(number64(uint64(Newest)+1)))
	}); err != nil {
		t.Fatal(err)
	}
	newer := snapshot()
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	want := fmt.Sprintf("changed by a newer release (with command type %d; this release supports types up to %d)", Newest+1, Newest)
	if _, err := Open(path, slog.New(slog.DiscardHandler)); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("opened: %v, want %q", err, want)
	}
	other := fresh(t)
	must(t, other, account("kept", fax.Individual))
	if err := other.Restore(bytes.NewReader(newer)); err == nil || !strings.Contains(err.Error(), want) {
		t.Errorf("restored: %v, want %q", err, want)
	}
	if _, _, err := other.Account("kept"); err != nil {
		t.Errorf("what there was is gone: %v", err)
	}
	if err := other.Restore(bytes.NewReader(older)); err != nil {
		t.Error(err)
	}
}

func TestSupportedReleasesHaveNames(t *testing.T) {
	if previous, newest := ReleaseOf(Floor), ReleaseOf(Newest); previous == "" || newest == "" || previous == newest {
		t.Errorf("the previous release is %q, and this one %q", previous, newest)
	}
}
