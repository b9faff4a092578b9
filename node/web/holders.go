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
		hides := len(holders) == 1 && !r.seesAllReceived()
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
	case h.Tray == fax.TrayJunk:
		return r.T("%s (junk)", name)
	case h.Handed:
		return r.T("%s (handed over)", name)
	case h.Tray == fax.TrayDone:
		return r.T("%s (done)", name)
	case h.Tray == fax.TrayTrash:
		return r.T("%s (in the trash)", name)
	}
	return name
}

// holderBadge returns the status of f in the list q: from whom it came, who has it, or who has
// finished it. It omits whatever is true of every fax in that list.
func (r *request) holderBadge(f fax.ReceivedFax, q fax.Query, turn fax.Turn) badge {
	isUser := func(h fax.Holder) bool { return fax.Fold(h.Name) == fax.Fold(r.session().Account) }
	newest := func(all []fax.Holder) string { return r.personName(all[len(all)-1].Name) }
	mine, others := slices.ContainsFunc(f.With(), isUser), slices.DeleteFunc(f.With(), isUser)
	finished := slices.DeleteFunc(f.Handlers(), func(h fax.Holder) bool { return h.Tray != fax.TrayDone || isUser(h) })
	switch {
	case f.Junk:
		return badge{Sign: "block", Text: r.T("Filed as junk by the rule %s", strings.Join(f.Rules, ", "))}
	case f.Abandoned:
		return warnBadge(r.T("Unassigned: its recipient is gone"))
	case turn.Reason == fax.TurnReturned && turn.By != "":
		return warnBadge(r.T("Back from %s", r.personName(turn.By)))
	case turn.Reason != fax.TurnReceived && turn.By != "":
		return badge{Colour: "soft", Sign: "forward", Text: r.T("From %s#colleague", r.personName(turn.By))}
	case mine && len(others) > 0:
		return badge{Sign: "people", Text: r.T("With you and %s", newest(others))}
	case len(others) > 0:
		return badge{Sign: "clock", Text: r.T("Waiting for %s#person", newest(others))}
	case mine && len(f.Departments) > 0 && !q.Own:
		return badge{Colour: "soft", Sign: "me", Text: r.T("With you")}
	case !mine && len(finished) > 0:
		return badge{Sign: "done", Text: r.T("Done by %s", newest(finished))}
	case f.Tray == fax.TrayDone && q.Trays == nil && !q.ToDo:
		return badge{Colour: "soft", Sign: "done", Text: r.T("Done#tray")}
	case len(f.Departments) > 1:
		return badge{Colour: "soft", Sign: "people", Text: "@" + strings.Join(f.Departments, ", @")}
	}
	return badge{}
}
