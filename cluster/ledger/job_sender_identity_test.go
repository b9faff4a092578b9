package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDepartmentIdentity(t *testing.T) {
	l := fresh(t)
	for _, name := range []string{"ann", "bob", "cy"} {
		must(t, l, account(name, fax.MaySend))
	}
	must(t, l, PutDepartment{Name: "heart", New: true, Edit: fax.DepartmentEdit{Members: []string{"ann", "bob"}, CallerID: new("+4930177"), StationID: new("+49 30 177")}})
	must(t, l, PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"bob"}, CallerID: new("030188")}})
	refused(t, l, fax.Invalid, PutDepartment{Name: "ward", Edit: fax.DepartmentEdit{CallerID: new("ward")}})
	for name, c := range map[string]struct{ owner, senderID, caller, station string }{
		"member":        {"ann", "", "+4930177", "+49 30 177"},
		"own-sender-id": {"ann", "99", "+4930177", "99"},
		"in-two":        {"bob", "", "", ""},
		"chooses":       {"bob", "030 188", "030188", "030 188"},
		"no-member":     {"cy", "030 188", "", "030 188"},
	} {
		s := job(name, c.owner, 1)
		s.Job.SenderID = c.senderID
		if j := must(t, l, s).Job; j.CallerID != c.caller || j.SenderID != c.station {
			t.Errorf("%s: caller ID %q and station ID %q", name, j.CallerID, j.SenderID)
		}
	}
}
