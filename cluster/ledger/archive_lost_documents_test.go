package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A document stays lost until it is referenced again. GiveUp ignores unreferenced
// documents.
func TestGiveUp(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	file := func(id string, n int) {
		must(t, l, Receive{fax.ReceivedFax{ID: id, Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(n), Pages: 1}}})
	}
	file("a", 1)
	file("b", 2)
	refused(t, l, fax.Invalid, GiveUp{By: "north"})
	refused(t, l, fax.Invalid, GiveUp{By: "north", Documents: make([]string, MaxGivenUp+1)})
	refused(t, l, fax.Invalid, GiveUp{Documents: []string{hashOf(1)}})
	for range 2 {
		must(t, l, GiveUp{By: "north", Documents: []string{hashOf(1), hashOf(3), ""}, At: 6})
	}
	are := func(want map[int]bool) {
		t.Helper()
		for n, want := range want {
			if got, err := l.GivenUp(hashOf(n)); err != nil || got != want {
				t.Errorf("document %d is given up: %v, %v; want %v", n, got, err, want)
			}
		}
	}
	are(map[int]bool{1: true, 2: false, 3: false})
	named := 0
	for _, err := range l.DocumentHashes("") {
		if err != nil {
			t.Fatal(err)
		}
		named++
	}
	if on, _, err := l.FindActivity(fax.ActivityFilter{What: "documents-given-up"}); named != 2 || err != nil || len(on) != 1 {
		t.Errorf("%d documents, on record: %v, %v", named, on, err)
	}
	file("c", 1)
	are(map[int]bool{1: false, 2: false})
}

// The largest GiveUp fits in a command wrapped in a Once.
func TestGiveUpFits(t *testing.T) {
	c := GiveUp{By: "north", At: 1 << 50}
	for n := range MaxGivenUp {
		c.Documents = append(c.Documents, hashOf(n))
	}
	if data, err := Encode(c); err != nil || len(data) > MaxCommand-OnceOverhead {
		t.Errorf("%d bytes, %v", len(data), err)
	}
}
