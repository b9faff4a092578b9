package ledger

import (
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// namedIn returns the hashOf numbers of the referenced documents.
func namedIn(t *testing.T, l *Ledger) (named string) {
	t.Helper()
	for hash, err := range l.DocumentHashes("") {
		if err != nil {
			t.Fatal(err)
		}
		var n int
		if _, err := fmt.Sscanf(hash, "%x", &n); err != nil {
			t.Fatal(err)
		}
		named += fmt.Sprint(n)
	}
	return named
}

// sharing adds two jobs and a received fax that share some of documents 1 to 5.
func sharing(t *testing.T, l *Ledger) {
	t.Helper()
	must(t, l, account("clerk", fax.Individual))
	must(t, l, account("chief", fax.Administrator))
	for id, docs := range map[string][2]int{"one": {1, 2}, "two": {1, 3}} {
		c := job(id, "clerk", 2)
		c.Job.Source, c.Job.Fax.Hash = fax.Document{Hash: hashOf(docs[0]), Size: 1}, hashOf(docs[1])
		c.Job.More = []fax.Document{{Hash: hashOf(docs[0]), Size: 1}}
		must(t, l, c)
		must(t, l, Direct{Job: id, State: fax.Cancelled, By: "clerk", Node: "north", At: 7})
	}
	must(t, l, Receive{fax.ReceivedFax{ID: "one", Node: "north", Line: "line1", Remote: "LAB", At: 5, Fax: fax.Document{Hash: hashOf(3), Pages: 4}, Assigned: []string{"clerk"}}})
}

// Deletion drops only unreferenced documents, and a retry does not recreate the fax.
func TestDeletedIsGone(t *testing.T) {
	l := fresh(t)
	sharing(t, l)
	must(t, l, CommentFax{Fax: "one", Comment: fax.Comment{ID: "c", By: "chief", Text: "hm", At: 8}, Account: "chief", Node: "north"})
	clerk, _, err := l.Account("clerk")
	if err != nil {
		t.Fatal(err)
	}
	must(t, l, MarkFax{Faxes: []string{"one"}, Account: "clerk", Born: clerk.Born, Seen: true, Node: "north", At: 8})
	if got := namedIn(t, l); got != "123" {
		t.Errorf("documents %s are named at first", got)
	}
	by := func(id string, received bool) DeleteFax {
		return DeleteFax{ID: id, Received: received, Account: "chief", By: "chief/nightly", Node: "north", At: 9}
	}
	for _, step := range []struct {
		delete DeleteFax
		left   string
	}{{by("one", true), "123"}, {by("one", false), "13"}, {by("two", false), ""}} {
		must(t, l, step.delete)
		if got := namedIn(t, l); got != step.left {
			t.Errorf("after %+v documents %q are named, want %q", step.delete, got, step.left)
		}
		refused(t, l, fax.NotFound, step.delete)
	}
	counts, err := l.Counts("clerk", []Cabinet{{}, {All: true}})
	if err != nil {
		t.Fatal(err)
	}
	for _, n := range counts {
		if n.Total != 0 || n.Unseen != 0 {
			t.Errorf("after all is deleted: %+v", n)
		}
	}
	if got := kinds(t, l, "clerk"); !strings.HasSuffix(got, " comment@north:0/0 deleted@north:4/4 deleted@north:0/2 deleted@north:0/2") {
		t.Errorf("the clerk was told %s", got)
	}
	if got := kinds(t, l, "chief"); strings.Contains(got, "deleted") {
		t.Errorf("whoever has deleted them was told %s", got)
	}
	on, _, err := l.FindActivity(fax.ActivityFilter{What: "delete"})
	if err != nil || len(on) != 3 || on[0].Who != "chief/nightly" || on[0].Object != "one" ||
		on[0].Detail != "received 1970-01-01 00:00:00 from LAB on line line1 of north, 4 pages, document "+hashOf(3) {
		t.Errorf("on record: %+v, %v", on, err)
	}
	must(t, l, Receive{fax.ReceivedFax{ID: "one", Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(3), Pages: 4}}})
	refused(t, l, fax.Conflict, job("one", "clerk", 2))
	refused(t, l, fax.Exists, job("one", "chief", 2))
	if got := namedIn(t, l); got != "" {
		t.Errorf("document %s is back", got)
	}
}

// An unfinished job cannot be deleted. A call outcome that arrives after deletion is
// recorded once.
func TestDeleteAfterTheEnd(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, job("j", "clerk", 2))
	remove := DeleteFax{ID: "j", By: "clerk", Account: "clerk", Node: "north", At: 9}
	refused(t, l, fax.Conflict, remove)
	must(t, l, assign("j", 1))
	if r := refused(t, l, fax.Conflict, remove); !strings.Contains(r.Err.Text, "cancel it first") {
		t.Errorf("refused with %q", r.Err.Text)
	}
	end := Finish{Job: "j", Attempt: 1, Node: "south", State: fax.Undone, Reason: "nobody saw the end", At: 20, Lost: true}
	must(t, l, end)
	must(t, l, remove)
	end.State, end.Confirmed, end.Lost = fax.Done, 2, false
	for range 2 {
		must(t, l, end)
	}
	if on, _, err := l.FindActivity(fax.ActivityFilter{What: "end-learned"}); err != nil || len(on) != 1 || !strings.Contains(on[0].Detail, "2 pages confirmed") {
		t.Errorf("on record: %+v, %v", on, err)
	}
	refused(t, l, fax.NotFound, Finish{Job: "other", Attempt: 1, Node: "north", State: fax.Done, At: 20})
}

// An island cannot delete, and its imported commands do not recreate a fax that the
// majority deleted.
func TestDeleteAndIslands(t *testing.T) {
	l := fresh(t)
	sharing(t, l)
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "e"); err != nil {
		t.Fatal(err)
	}
	remove := DeleteFax{ID: "one", Received: true, By: "chief", Account: "chief", Node: "north", At: 9}
	keep := func() error { return nil }
	if r, kept, err := l.Try(1, remove, keep); err != nil || kept || r.Err == nil || r.Err.Kind != fax.Unavailable {
		t.Errorf("cut off: %+v, %v, %v", r.Err, kept, err)
	}
	withdraw := WithdrawFax{ID: "one", Accounts: []string{"clerk"}, By: "clerk", Node: "north", At: 9}
	if r, kept, err := l.Try(1, withdraw, keep); err != nil || !kept {
		t.Errorf("taken out of one's own drawer: %+v, %v", r.Err, err)
	}
	must(t, l, remove)
	counts, err := l.Counts("clerk", []Cabinet{{}})
	for _, n := range counts {
		if err != nil || n.Total < 0 || n.Unseen < 0 || n.Unseen > n.Total {
			t.Errorf("before the tail is rebuilt: %+v, %v", n, err)
		}
	}
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, Import{Node: "north", Era: "e", First: 1, Commands: [][]byte{encoded(t, withdraw)}, At: 10})
	if _, err := l.Received("one"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("the fax is back: %v", err)
	}
}

// Open computes reference counts for a file that has none.
func TestOpenBuildsRefCounts(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ledger")
	l := openAt(t, path)
	sharing(t, l)
	if err := l.update(func(st state) error {
		for n := range 6 {
			if err := st.Bolt().Bucket([]byte(inCounts)).Delete([]byte(refCountKey(hashOf(n)))); err != nil {
				return err
			}
		}
		return st.Bolt().DeleteBucket([]byte(inDeleted))
	}); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	l, err := Open(path, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	must(t, l, DeleteFax{ID: "two", By: "chief", Node: "north", At: 9})
	if got := namedIn(t, l); got != "123" {
		t.Errorf("documents %s are named", got)
	}
	must(t, l, DeleteFax{ID: "one", Received: true, By: "chief", Node: "north", At: 9})
	if got := namedIn(t, l); got != "12" {
		t.Errorf("documents %s are named", got)
	}
}
