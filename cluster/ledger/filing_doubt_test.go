package ledger

import (
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestAwaitingFiling(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	receive := func(id string, at fax.Millis, accounts ...string) {
		must(t, l, Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: at, Assigned: accounts}})
	}
	expect := func(want ...string) {
		t.Helper()
		if got, err := l.AwaitingFiling(5); !slices.Equal(got, want) || err != nil {
			t.Errorf("got %v, %v; want %v", got, err, want)
		}
	}
	var open []string
	for i := range iterateBatch + 1 {
		open = append(open, fmt.Sprintf("open%03d", i))
		receive(open[i], 5, "clerk")
	}
	receive("unassigned", 5)
	receive("later", 6, "clerk")
	receive("done", 5, "clerk")
	must(t, l, MoveFaxes{Faxes: []string{"done"}, Action: fax.ActionDone, Account: "clerk"})

	expect()
	must(t, l, MarkMayBeFiled{Faxes: []string{"unassigned"}})
	if w, err := l.Work("unassigned", Worker{}, "", 9); w.MayBeFiled || err != nil {
		t.Errorf("without a destination, the mark is %v, %v", w.MayBeFiled, err)
	}
	must(t, l, PutFilingDestination{Destination: FilingDestination{FilingDestination: fax.FilingDestination{Name: "records", Everybody: true}}})
	expect(append(open, "unassigned")...)
}
