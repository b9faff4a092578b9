package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestLineProofs(t *testing.T) {
	l := fresh(t)
	must(t, l, PutNode{Node: fax.Node{Name: "a", PeerAddr: "a" + ":1", ClientAddr: "a" + ":2", Fingerprint: strings.Repeat("a", 64)}})
	put := func(name, id, replaces, node string) PutLineProof {
		return PutLineProof{Record: LineProof{Proof: calls.Proof{Name: name, ID: id, Rows: []calls.ProofRow{{Node: node}}}}, Replaces: replaces}
	}
	wantRows := func(want int) {
		t.Helper()
		all, err := l.LineProofs()
		if err != nil || len(all["fax@pbx"].Proof.Rows) != want {
			t.Fatalf("got %+v, %v; want %d rows", all, err, want)
		}
	}
	refused(t, l, fax.NotFound, put("fax@pbx", "1", "", "a"))
	must(t, l, SetTrunkLines{Node: "a", Lines: []TrunkLine{{Trunk: "fax@pbx", Line: "line1", Channels: 2}}})
	must(t, l, put("fax@pbx", "1", "", "a"))
	refused(t, l, fax.Conflict, put("fax@pbx", "2", "", "a"))
	must(t, l, put("fax@pbx", "1", "1", "b"))
	wantRows(2)
	must(t, l, put("fax@pbx", "2", "1", "a"))
	refused(t, l, fax.Conflict, put("fax@pbx", "1", "1", "b"))
	wantRows(1)
	must(t, l, SetTrunkLines{Node: "a"})
	must(t, l, put("a/line2", "3", "", "a"))
	wantRows(0)
}
