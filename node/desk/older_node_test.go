package desk

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Clients act on the kind of a refusal, so each keeps the kind with which it was released.
func TestRefusalsNameOlderNodes(t *testing.T) {
	w := newWard(t)
	for i, n := range []fax.Node{{Name: "west", Knows: ledger.Revision2}, {Name: "south", Knows: ledger.Newest}, {Name: "east"}} {
		n.Fingerprint = strings.Repeat("abc"[i:i+1], 64)
		w.must(ledger.PutNode{Node: n})
	}
	ctx, admin := t.Context(), w.visits["admin"]
	errOf := func(_ any, err error) error { return err }
	for kind, refusals := range map[fax.Kind]map[string]error{
		fax.Unsupported: {
			"alarms":     errOf(admin.Alarms(ctx)),
			"cover page": admin.PutCoverPage(ctx, fax.CoverPage{Name: "ward"}),
			"full name":  admin.SetFullName(ctx, "clerk", "Ward Clerk"),
			"mail":       admin.PutMailAccount(ctx, fax.MailAccount{Account: "clerk", Address: "clerk@example.com"}),
			"secret":     errOf(admin.RotateSecret(ctx, "records")),
			"title":      admin.SetTitle(ctx, "mine", "Referral"),
		},
		fax.Unavailable: {
			"policy":  admin.PutPolicy(ctx, []fax.PolicyRule{{Key: "send.cover", Value: "on"}}),
			"printer": errOf(admin.PrinterSecret(ctx, false)),
			"profile": admin.SetProfile(ctx, []fax.Setting{{Key: "send.image", Value: fax.ImagePlain}}),
		},
	} {
		for what, err := range refusals {
			if fax.KindOf(err) != kind || !strings.Contains(err.Error(), "not yet upgraded: east, west") {
				t.Errorf("%s: %v (%v), want the kind %v and the older nodes", what, err, fax.KindOf(err), kind)
			}
		}
	}
}
