package desk

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Reasons and details always have their text, and their code once every node stores it.
func TestCodesWaitForOlderNodes(t *testing.T) {
	d, w := setUp(t)
	clerk := login(t, d, "clerk")
	for i, level := range []int{ledger.Revision5, ledger.Revision6} {
		w.must(ledger.PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("a", 64), Knows: level}})
		coded := level == ledger.Revision6

		j, err := d.VisitOf(clerk).Direct(t.Context(), submit(t, d, clerk, "ab"[i:i+1]).ID, fax.Cancelled)
		if err != nil || j.Reason != "cancelled by Clerk" || j.ReasonCode.Is(fax.CancelledBy) != coded {
			t.Errorf("level %d: the reason is %q with the code %#v, %v", level, j.Reason, j.ReasonCode, err)
		}

		wantKind(t, "wrong old password", d.VisitOf(clerk).SetPassword(t.Context(), "clerk", "wrong", "a new password"), fax.NotAllowed)
		last, err := ledger.VerifyActivity(w.ledger.WholeActivity())
		if err != nil || last.Detail != "the old password was wrong" || last.DetailCode.Is("wrong-old-password") != coded {
			t.Errorf("level %d: the detail is %q with the code %#v, %v", level, last.Detail, last.DetailCode, err)
		}
	}
}
