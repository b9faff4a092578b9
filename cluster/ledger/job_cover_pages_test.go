package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestDefaultCoverPages(t *testing.T) {
	p := newPartition(t)
	put := func(name string, general bool, departments ...string) Command {
		return PutCoverPage{Page: fax.CoverPage{Name: name, Default: general, Departments: departments}}
	}
	for i, c := range []struct {
		command    Command
		anna, cora string
	}{
		{put("a", false), "", ""},
		{put("a", true, "WARD"), "a", "a"},
		{put("b", false, "ward"), "b", "a"},
		{put("c", true), "b", "c"},
		{DropDepartment{Name: "ward"}, "c", "c"},
		{wardOf("anna"), "c", "c"}, // a namesake inherits nothing
		{DropCoverPage{Name: "C"}, "", ""},
	} {
		p.commit(c.command)
		pages, _ := p.Ledger.CoverPages()
		for account, want := range map[string]string{"anna": c.anna, "cora": c.cora} {
			in, _ := p.Ledger.Memberships(account)
			if got, _ := fax.ChooseCoverPage(pages, "", in); got == nil && want != "" || got != nil && got.Name != want {
				t.Errorf("step %d: %s gets %+v, want %q", i, account, got, want)
			}
		}
	}
	refused(t, p.Ledger, fax.NotFound, put("d", false, "nowhere"))
	refused(t, p.Ledger, fax.NotFound, DropCoverPage{Name: "c"})
	p.commit(PutCoverPage{Page: fax.CoverPage{Name: "largest", Template: string(make([]byte, fax.MaxCoverTemplate)), Logo: make([]byte, fax.MaxCoverLogo)}})
}
