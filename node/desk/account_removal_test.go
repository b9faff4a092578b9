package desk

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDropAccountHoldsFaxes(t *testing.T) {
	d, _ := setUp(t)
	s := login(t, d, "clerk")
	if _, err := d.VisitOf(s).Submit(t.Context(), fax.Order{ID: "a", Number: "123", Upload: upload(t, d, s, "PAGE")}); err != nil {
		t.Fatal(err)
	}
	admin := d.VisitOf(login(t, d, "admin"))
	if err := admin.DropAccount(t.Context(), "clerk"); err != nil {
		t.Fatal(err)
	}
	if j, err := admin.Job(t.Context(), "a"); err != nil || j.State != fax.Held || j.Reason == "" {
		t.Errorf("the fax is %s: %q, %v", j.State, j.Reason, err)
	}
	if j, err := admin.Direct(t.Context(), "a", fax.Queued); err != nil || j.State != fax.Queued {
		t.Errorf("the resumed fax is %s: %v", j.State, err)
	}
}
