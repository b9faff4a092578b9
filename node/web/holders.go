package web

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// holderRow is an account or department that has the fax in the viewer.
type holderRow struct {
	Label, Text string // Label is from fax.Holder.Label; Text adds the state
	MayWithdraw bool
}

// holderRows lists who has a received fax: the newest assignee first, departments last.
func (r *request) holderRows(f fax.ReceivedFax, at cabinet) (rows []holderRow) {
	holders := f.AllHolders()
	slices.Reverse(holders[:len(f.Assigned)])
	for _, h := range holders {
		row := holderRow{Label: h.Label(), Text: r.holderText(h)}
		// The user's own copy and that of the open list have Give back and Delete instead. A
		// withdrawal from the only holder would hide the fax from most users.
		own := !h.Department && !h.Absent && fax.Fold(h.Name) == fax.Fold(r.session().Account)
		listed := h.Department && fax.Fold(h.Name) == fax.Fold(at.department)
		hides := len(holders) == 1 && r.session().Rights&(fax.MaySeeReceived|fax.MaySeeAll) == 0
		if !own && !listed && !hides {
			accounts, departments := splitAssignees([]string{row.Label})
			row.MayWithdraw = r.visit.MayWithdraw(r.Context(), f.ID, accounts, departments)
		}
		rows = append(rows, row)
	}
	return rows
}

func (r *request) holderText(h fax.Holder) string {
	name := h.Label()
	if !h.Department && !h.Absent {
		name = r.personName(h.Name)
	}
	switch {
	case h.Absent && h.Department:
		return r.T("%s (no members)", name)
	case h.Absent:
		return r.T("%s (account closed)", name)
	case h.Tray == fax.TrayDone:
		return r.T("%s (done)", name)
	case h.Tray == fax.TrayTrash:
		return r.T("%s (in the trash)", name)
	}
	return name
}

// holderBadge returns the status of f in the list q: for whom it waits, or who has finished it.
func (r *request) holderBadge(f fax.ReceivedFax, q fax.Query) badge {
	if f.Abandoned {
		return badge{Colour: "warn", Sign: "alarm", Text: r.T("Unassigned: its recipient is gone")}
	}
	var departments []string
	for _, h := range f.AllHolders() {
		if h.Department && !h.Absent && h.Tray != fax.TrayTrash && fax.Fold(h.Name) != fax.Fold(q.Department) && (q.Own || q.Department != "") {
			departments = append(departments, h.Label())
		}
	}
	isUser := func(h fax.Holder) bool { return fax.Fold(h.Name) == fax.Fold(r.session().Account) }
	newest := func(all []fax.Holder) string { return r.personName(all[len(all)-1].Name) }
	people := f.Handlers()
	open := slices.DeleteFunc(slices.Clone(people), func(h fax.Holder) bool { return h.Tray == fax.TrayDone })
	switch n := len(open); {
	case len(departments) > 0 && (len(people) == 0 || len(people) == 1 && isUser(people[0]) && q.Own):
		return badge{Sign: "people", Text: r.T("Also in %s", strings.Join(departments, ", "))}
	case n > 0 && isUser(open[n-1]):
		return badge{Colour: "soft", Sign: "me", Text: r.T("Waiting for you")}
	case slices.ContainsFunc(open, isUser):
		return badge{Sign: "people", Text: r.T("With you and %s", newest(open))}
	case n > 0:
		return badge{Sign: "clock", Text: r.T("Waiting for %s#person", newest(open))}
	case slices.ContainsFunc(people, isUser):
		return badge{Colour: "soft", Sign: "done", Text: r.T("Done by you")}
	case len(people) > 0:
		return badge{Sign: "done", Text: r.T("Done by %s", newest(people))}
	}
	return badge{}
}
