package ledger

import (
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A fax waits for its reading when the partition begins. Both sides may route it, but only one
// routing is announced, delivered and forwarded.
func TestAwaitedFaxIsRoutedOnceAcrossPartition(t *testing.T) {
	route := func(node, account, number string, at fax.Millis) RestoreFax {
		return RestoreFax{Awaited: true, Node: node, At: at, Fax: fax.ReceivedFax{ID: "waits", Assigned: []string{account},
			Targets: []fax.Target{{Kind: fax.KindMail, Address: "lab@example.org"}}, Forwards: []fax.Forward{{Rule: "r", Account: account, Number: number}}}}
	}
	for want, meanwhile := range map[string][]Command{"anna": nil, "bert": {route("north", "bert", "0302", 2000)}} {
		t.Run(want, func(t *testing.T) {
			p := newPartition(t)
			p.commit(putNode("north", int(Newest)), OfferReading{Node: "north", OCR: true},
				Receive{Fax: fax.ReceivedFax{ID: "waits", Node: "north", At: 1000, RouteBy: 3000, Fax: fax.Document{Hash: hashOf(3), Pages: 1}}})
			backlog := p.offline("west", route("west", "anna", "0301", 3000))
			p.commit(meanwhile...)
			p.merge("west", backlog)
			if f, err := p.Ledger.Received("waits"); err != nil || f.RouteBy != 0 || !slices.Equal(f.Assigned, []string{want}) {
				t.Errorf("the fax is %+v, %v", f, err)
			}
			if jobs, err := p.Ledger.Jobs(JobFilter{}); err != nil || len(jobs) != 1 || jobs[0].Owner != want {
				t.Errorf("the forwards are %+v, %v", jobs, err)
			}
			events, _ := p.Ledger.Events(want, 0, 0)
			if events = slices.DeleteFunc(events, func(e fax.Event) bool { return e.Fax != "waits" }); len(events) != 1 {
				t.Errorf("the events are %+v", events)
			}
		})
	}
}
