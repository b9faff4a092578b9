package ledger

import (
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// checkSummaries compares each stored summary with its fax's record, and returns their
// number. It skips a closed or damaged ledger. Every test that uses fresh ends with it.
func checkSummaries(t testing.TB, l *Ledger) (count int) {
	_ = l.viewCommitted(func(st state) error {
		for _, in := range []bucket{inDrawers, inQueue} {
			c := st.cursor(in)
			for k, summary := c.Seek(nil); k != nil && summariesValid(st); k, summary = c.Next() {
				_, at := splitKey(string(k))
				if f, err := searchEntry(st, in, at.ID); err == nil && len(summary) > 0 {
					if count++; string(summary) != search.Summarize(f) {
						t.Errorf("the summary of %q is %q, want %q", k, summary, search.Summarize(f))
					}
				}
			}
		}
		return nil
	})
	return count
}

// An earlier release applies entries without updating summaries. Searches must not use the
// outdated ones, and the next start replaces them.
func TestSummariesAfterEarlierRelease(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ledger.db")
	l := openAt(t, path)
	must(t, l, account("ann", fax.Individual))
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "a", Node: "north", Name: "Laboratory", At: 1, Assigned: []string{"ann"}}})
	if err := l.update(func(st state) error { return st.put(inMeta, []byte(keySummarized), nil) }); err != nil {
		t.Fatal(err)
	}
	must(t, l, CommentFax{Fax: "a", Comment: fax.Comment{ID: "1", By: "ann", Text: "urgent"}, Account: "ann", Node: "north"})
	q, err := search.Parse(fax.Search{Words: "urgent"}, search.Asker{})
	if err != nil {
		t.Fatal(err)
	}
	for _, valid := range []int{0, 2} { // the fax is in two lists
		if got := checkSummaries(t, l); got != valid {
			t.Errorf("%d valid summaries, want %d", got, valid)
		}
		if found, err := l.FindReceived(t.Context(), Cabinet{}, Page{Viewer: "ann"}, q); err != nil || len(found) != 1 {
			t.Errorf("with %d valid summaries: found %v, %v", valid, found, err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		l = openAt(t, path)
	}
}
