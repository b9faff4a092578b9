package web

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// To do shows the user's own conflicts, and the administrator's page everybody's.
func TestConflictsArePresented(t *testing.T) {
	var conflicts []fax.MergeConflict
	d := &fakeDesk{rights: fax.MayAdminister}
	d.on.Conflicts = func(context.Context) ([]fax.MergeConflict, error) {
		return slices.Clone(conflicts), nil
	}
	d.on.DismissConflict = func(_ context.Context, id string) error {
		conflicts = slices.DeleteFunc(conflicts, func(c fax.MergeConflict) bool { return c.ID == id })
		return nil
	}
	s := New(Config{Desk: fakeLogin{d}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	conflicts = []fax.MergeConflict{
		{ID: "c1", Fax: "f1", Action: "assign", Reason: fax.ConflictRecipient, Account: d.Session().Account, Names: []string{"leaver"}, Node: "west", At: 1},
		{ID: "c2", Fax: "f2", Action: "comment", Reason: fax.ConflictDeleted, Account: "other", Node: "west", At: 1},
	}
	check := func(path string, own, others bool) {
		t.Helper()
		page := b.get(path).Body.String()
		if strings.Contains(page, "did not get the fax: leaver") != own || strings.Contains(page, "f2 was deleted") != others {
			t.Errorf("%s:\n%s", path, page)
		}
	}
	check("/todo", true, false)
	check("/admin", true, true)
	if w := b.post("/conflicts/dismiss", fields("id=c1")); w.Code != http.StatusSeeOther {
		t.Errorf("dismissing: %d", w.Code)
	}
	check("/todo", false, false)
}
