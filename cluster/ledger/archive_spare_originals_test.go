package ledger

import (
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSplitSpare(t *testing.T) {
	const (
		original = iota
		listedTwice
		ofManyJobs
		pages // the first that is needed
		unconverted
		alsoPages
		alsoDraft
		alsoReceived
		unreferenced
		end
	)
	l, jobs := fresh(t), 0
	must(t, l, account("clerk", fax.Individual))
	doc := func(n int) fax.Document { return fax.Document{Hash: hashOf(n), Size: 1, Pages: 1} }
	submit := func(made, source fax.Document, more ...fax.Document) {
		jobs++
		c := job(fmt.Sprint("j", jobs), "clerk", 1)
		if c.Job.Fax, c.Job.Source, c.Job.More = made, source, more; made.Hash == "" {
			c.Job.State, c.Job.Reason = fax.Undone, "conversion failed"
		}
		must(t, l, c)
	}
	submit(doc(alsoPages), doc(alsoPages))
	submit(fax.Document{}, doc(unconverted))
	submit(doc(pages), doc(original), doc(listedTwice), doc(listedTwice), doc(unconverted), doc(alsoPages), doc(alsoDraft), doc(alsoReceived))
	for range iterateBatch + 1 {
		submit(doc(pages), doc(ofManyJobs))
	}
	must(t, l, Receive{Fax: fax.ReceivedFax{ID: "r", Node: "north", Fax: doc(alsoReceived)}})
	clerk, _, _ := l.Account("clerk")
	must(t, l, PutDraft{Account: "clerk", Born: clerk.Born, Draft: fax.Draft{ID: "d", Documents: []fax.DraftDocument{{Document: doc(alsoDraft)}}}})

	var all []string
	for n := range end {
		all = append(all, hashOf(n))
	}
	spare, rest, err := l.SplitSpare(t.Context(), all)
	if err != nil || !slices.Equal(spare, all[:pages]) || !slices.Equal(rest, all[pages:]) {
		t.Errorf("spare %q, rest %q, %v", spare, rest, err)
	}
}
