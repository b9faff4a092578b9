package web

import (
	"net/http"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

type historyPage struct {
	Fax     *faxView
	Entries []fax.Activity // What and Detail are translated
}

// history shows who saw and handled a fax.
func (r *request) history() error {
	f, err := r.loadFax(r.PathValue("id"))
	if err != nil {
		return err
	}
	page := historyPage{Fax: f}
	if page.Entries, err = r.visit.History(r.Context(), f.ID); err != nil {
		return err
	}
	for i, e := range page.Entries {
		page.Entries[i].Who = r.actorName(e, r.personName)
		page.Entries[i].What, page.Entries[i].Detail = r.actionLabel(e.What), r.activityDetail(r.withPersonNames(e))
		if e.What == "withdraw" && strings.EqualFold(e.Detail, "from "+e.Who) { // as by emptying one's own trash
			page.Entries[i].What, page.Entries[i].Detail = r.T("Removed from own faxes#history"), ""
		}
	}
	return r.render(http.StatusOK, "history", r.T("History#fax"), "", page)
}
