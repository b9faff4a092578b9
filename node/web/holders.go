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

// holderBadge shows in a row of the list q who else has f.
func (r *request) holderBadge(f fax.ReceivedFax, q fax.Query) badge {
	if f.Abandoned {
		return badge{Colour: "warn", Sign: "alarm", Text: r.T("Unassigned: its recipient is gone")}
	}
	var parts, departments []string
	for _, h := range f.AllHolders() {
		if h.Department && !h.Absent && h.Tray != fax.TrayTrash && fax.Fold(h.Name) != fax.Fold(q.Department) && (q.Own || q.Department != "") {
			departments = append(departments, h.Label())
		}
	}
	people, sign := f.Handlers(), "me"
	switch n := len(people); {
	case n > 1:
		parts = append(parts, r.T("Assigned to %s and %d other|Assigned to %s and %d others", r.personName(people[n-1].Name), n-1))
	case n == 0, fax.Fold(people[0].Name) == fax.Fold(r.session().Account) && (q.Own || len(f.Departments) == 0):
		sign = "people"
	case people[0].Tray == fax.TrayDone:
		parts = append(parts, r.T("Done by %s", r.personName(people[0].Name)))
	default:
		parts = append(parts, r.T("Assigned to %s", r.personName(people[0].Name)))
	}
	if len(departments) > 0 {
		parts = append(parts, r.T("Also in %s", strings.Join(departments, ", ")))
	}
	return badge{Sign: sign, Text: strings.Join(parts, " · ")}
}
