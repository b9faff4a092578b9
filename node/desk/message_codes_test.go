package desk

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Reasons and details have both a text and a code.
func TestMessageCodes(t *testing.T) {
	d, w := setUp(t)
	clerk := login(t, d, "clerk")

	j, err := d.VisitOf(clerk).Direct(t.Context(), submit(t, d, clerk, "a").ID, fax.Cancelled)
	if err != nil || j.Reason != "cancelled by Clerk" || !j.ReasonCode.Is(fax.CancelledBy) {
		t.Errorf("the reason is %q with the code %#v, %v", j.Reason, j.ReasonCode, err)
	}

	wantKind(t, "wrong old password", d.VisitOf(clerk).SetPassword(t.Context(), "clerk", "wrong", "a new password"), fax.NotAllowed)
	last, err := ledger.VerifyActivity(w.ledger.WholeActivity())
	if err != nil || last.Detail != "the old password was wrong" || !last.DetailCode.Is("wrong-old-password") {
		t.Errorf("the detail is %q with the code %#v, %v", last.Detail, last.DetailCode, err)
	}
}
