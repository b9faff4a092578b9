package web

import (
	"cmp"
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
		switch action := timelineAction(e); action {
		case fax.ActionAsk, fax.ActionHandOver:
			page.Entries[i].What, page.Entries[i].Detail = r.T(entryTexts[action][1], peopleNames(e)), ""
		case fax.ActionTake, fax.ActionAnswer:
			page.Entries[i].What, page.Entries[i].Detail = r.T(entryTexts[action][0]), ""
		case fax.ActionSend:
			page.Entries[i].What = r.T(entryTexts[action][0])
		}
		if e.What == "withdraw" && strings.EqualFold(e.Detail, "from "+e.Who) { // as by emptying one's own trash
			page.Entries[i].What, page.Entries[i].Detail = r.T("Removed from own faxes#history"), ""
		}
	}
	return r.render(http.StatusOK, "history", r.T("History#fax"), "", page)
}

// timelineAction returns the action under which the timeline lists e, if the activity record has another name for it.
func timelineAction(e fax.Activity) fax.Action {
	switch people := e.People(); {
	case e.Values != nil && e.Values.Intent != "":
		return e.Values.Intent
	case e.What != "assign":
		return ""
	case len(people) == 1 && people[0].ID != 0 && people[0].ID == e.Actor().ID:
		return fax.ActionTake
	}
	return fax.ActionSend
}

// peopleNames lists those whom e concerns, other than its actor.
func peopleNames(e fax.Activity) string {
	var names []string
	for _, p := range e.People() {
		if p.ID != e.Actor().ID {
			names = append(names, cmp.Or(p.FullName, p.Account))
		}
	}
	return strings.Join(names, ", ")
}
