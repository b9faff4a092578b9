package ledger

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

func TestLongLists(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	must(t, l, account("bob", fax.Individual))
	for i, to := range []string{"ann", "bob", "bob"} {
		id := fmt.Sprint(i)
		must(t, l, Receive{Fax: fax.ReceivedFax{ID: "r" + id, Node: "north", At: 1, Assigned: []string{to}}})
		must(t, l, job("waiting"+id, to, 1))
		must(t, l, job("failed"+id, "ann", 1))
		must(t, l, Direct{Job: "failed" + id, State: fax.Cancelled})
	}
	lists, err := l.longLists(2)
	var got []string
	for _, list := range lists {
		name, _, _ := strings.Cut(list, "\x00")
		got = append(got, name+"/"+string(stateOf(list)))
	}
	if want := []string{"bob/", "/", "ann/cancelled", "/cancelled"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("longLists = %q, %v; want %q", got, err, want)
	}
}

// Searches reflect every change, including on an island, and stay within their cabinet.
func TestFind(t *testing.T) {
	l := fresh(t)
	finds := func(who string, s fax.Search, want string) {
		t.Helper()
		q, err := search.Parse(s, search.Asker{})
		if err != nil {
			t.Fatal(err)
		}
		faxes, err := l.FindReceived(t.Context(), Cabinet{All: who == ""}, Page{Viewer: who}, q)
		if err != nil {
			t.Fatal(err)
		}
		jobs, err := l.FindJobs(t.Context(), JobFilter{Owner: who}, q)
		var ids []string
		for _, f := range faxes {
			ids = append(ids, f.ID)
		}
		for _, j := range jobs {
			ids = append(ids, j.ID)
		}
		if got := strings.Join(ids, " "); err != nil || got != want {
			t.Errorf("%q finds %q with %+v, %v; want %q", who, got, s, err, want)
		}
	}
	came := func(id, name string, at fax.Millis, to ...string) Receive {
		return Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Name: name, At: at, Assigned: to}}
	}
	said := func(on, id, text string) CommentFax {
		return CommentFax{Fax: on, Comment: fax.Comment{ID: id, By: "ann", Text: text}, Account: "ann", Node: "north"}
	}
	court, free := fax.Search{Words: "court"}, fax.Search{Unassigned: true}
	for _, c := range []Command{
		account("ann", fax.Individual),
		account("bob", fax.Individual),
		came("a", "County Court", 1, "ann"),
		came("b", "High Court", 2),
		came("c", "Laboratory", 3, "ann"),
		job("j", "ann", 1),
	} {
		must(t, l, c)
	}
	finds("ann", court, "a")
	finds("bob", court, "")
	finds("", court, "b a")
	finds("", free, "b")

	for _, c := range []Command{said("c", "1", "for the court"), said("c", "2", "done"), said("j", "3", "Court asks")} {
		must(t, l, c)
	}
	finds("ann", court, "c a j")
	finds("", court, "c b a j")

	must(t, l, AssignFax{ID: "b", Accounts: []string{"bob"}, Node: "north"})
	finds("bob", court, "b")
	finds("", free, "")
	must(t, l, WithdrawFax{ID: "a", Accounts: []string{"ann"}, Node: "north"})
	finds("", free, "a")
	must(t, l, DeleteFax{ID: "c", Received: true, Node: "north"})
	must(t, l, assign("j", 1))
	finds("ann", court, "j")

	alone := cutOff(t, l)
	finds("bob", court, "b")
	alone.take(came("d", "Court", 4, "bob"))
	finds("bob", court, "d b")
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	finds("bob", court, "b")

	must(t, l, DropAccount{Name: "bob", Node: "north", At: 5})
	must(t, l, account("bob", fax.Individual))
	finds("bob", court, "")
}
