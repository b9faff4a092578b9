package web

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// holderRow is an account or department that can open the fax in the viewer.
type holderRow struct {
	Label, Text string // Label is from fax.Holder.Label; Text adds the state
	MayWithdraw bool
}

// holderRows lists with whom a received fax is shared: the newest assignee first, departments last.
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
	case h.Tray == fax.TrayTrash:
		return r.T("%s (in the trash)", name)
	}
	return name
}
