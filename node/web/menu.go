package web

import (
	"cmp"
	"net/http"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// toDoPath names the inbox in URLs.
const toDoPath = "todo"

// menuEntry is one of the places of the menu.
type menuEntry struct {
	Name, Address, Sign string
	Count               int
	Tab                 bool // also shown at the foot of a narrow screen
}

// The places that list faxes. Every other list is a filter of one of them.
var (
	inboxEntry   = menuEntry{Name: msg("Inbox"), Address: "/" + toDoPath, Sign: "in", Tab: true}
	waitingEntry = menuEntry{Name: msg("Waiting"), Address: "/waiting", Sign: "clock"}
	sentEntry    = menuEntry{Name: msg("Outgoing#place"), Address: "/outgoing", Sign: "out", Tab: true}
	allEntry     = menuEntry{Name: msg("All faxes"), Address: "/all/faxes", Sign: "list", Tab: true}
)

type menu struct {
	Entries []menuEntry
	Unread  int // in the inbox, for the title of the tab
}

func (r *request) menu() (menu, error) {
	count, err := r.visit.CountInbox(r.Context())
	drafts, draftsErr := r.visit.Drafts(r.Context())
	conflicts, conflictsErr := r.ownConflicts()
	inbox := inboxEntry
	inbox.Count = count.Total + len(conflicts)
	entries := []menuEntry{
		inbox,
		waitingEntry,
		sentEntry,
		{Name: msg("Drafts"), Address: "/drafts", Sign: "file", Count: len(drafts)},
		allEntry,
		{Name: msg("Address book"), Address: "/book", Sign: "book"},
	}
	return menu{entries, count.Unseen}, cmp.Or(err, draftsErr, conflictsErr)
}

// home redirects to the inbox. An administrator without faxes gets the overview, or in a new cluster
// the checklist.
func (r *request) home() error {
	counts, err := r.visit.Counts(r.Context())
	if err != nil {
		return err
	}
	address := inboxEntry.Address
	if r.needsSetup(counts) {
		address = setupPath
	} else if r.session().Rights.Has(fax.MayAdminister) && !r.hasFaxes(counts) {
		address = "/admin"
	}
	http.Redirect(r.w, r.Request, address, http.StatusSeeOther)
	return nil
}

// hasFaxes reports whether the user may have a fax or a draft. counts are those of the user's lists.
func (r *request) hasFaxes(counts []fax.Count) bool {
	m, err := r.menu()
	waits := slices.ContainsFunc(m.Entries, func(e menuEntry) bool { return e.Count > 0 })
	return err != nil || waits || slices.ContainsFunc(counts, func(c fax.Count) bool { return !c.All && c.Total > 0 })
}
