package web

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// rowStatus returns the third line of a row. It begins with the colleagues who have the fax. The rest has room for
// one of these: a problem, a colleague's answer, a reply, a comment. state is that of the fax itself.
func (r *request) rowStatus(item fax.Item, d *fax.ItemDetails, q fax.Query, state badge) badge {
	holders, reply := r.holdersBadge(d.Tasks), r.rowReply(item.Place().ID, d)
	if item.Received != nil {
		if filing := r.filingRowBadge(item.Received.ID, d.Tasks); state.Text == "" || filing.Colour == "bad" {
			state = filing
		}
	}
	if state.Text == "" && item.Received != nil {
		state = r.receivedBadge(*item.Received, d, q)
	}
	refused := slices.ContainsFunc(d.Replies, func(form fax.Reply) bool {
		return form.State == "" && (form.From != "" || form.By == r.personName(d.LastMove.By))
	})
	answer := state.Sign == "reply" && (refused || d.Comment != nil && strings.HasSuffix(state.Text, d.Comment.Text))
	pressing := state.Colour == "warn" || state.Colour == "bad" || answer
	if reply.Text != "" && !pressing || reply.Colour == "bad" {
		state = reply
	}
	if state.Colour == "soft" && (d.Comment != nil || holders.Text != "") {
		state = badge{}
	}
	switch {
	case strings.Contains(holders.Text, state.Text):
		return holders
	case holders.Text != "":
		state.Text = holders.Text + " · " + state.Text
	}
	return state
}

func (r *request) isUser(account string) bool {
	return fax.Fold(account) == fax.Fold(r.session().Account)
}

// holdersBadge names all colleagues who hold one of the tasks, and says until when one is put aside.
func (r *request) holdersBadge(tasks []fax.Task) badge {
	var names, parts []string
	for _, t := range tasks {
		if r.isUser(t.Deputy) {
			parts = append(parts, locale.Capitalize(r.T("for %s#colleague", r.personName(t.Holder))))
		} else if t.Holder != "" && !r.isUser(t.Holder) {
			name := r.personName(t.Holder)
			if t.Deputy != "" {
				name = r.T("%s (deputy of %s)#row", r.personName(t.Deputy), name)
			}
			names = append(names, name)
		}
	}
	slices.Sort(names)
	switch all := strings.Join(slices.Compact(names), ", "); {
	case all == "":
	case slices.ContainsFunc(tasks, func(t fax.Task) bool { return r.isUser(t.Holder) }):
		parts = append(parts, r.T("With you and %s", all))
	default:
		parts = append(parts, r.T("With %s", all))
	}
	if i := slices.IndexFunc(tasks, func(t fax.Task) bool { return t.Until != 0 }); i >= 0 {
		parts = append(parts, r.T("Put aside until %s#row", r.Date(tasks[i].Until.Time())))
	}
	if parts == nil {
		return badge{}
	}
	return badge{Sign: "clock", Text: strings.Join(parts, " · ")}
}

// receivedBadge says from whom f came, or who has finished it. It omits whatever is true of every fax in the list q.
func (r *request) receivedBadge(f fax.ReceivedFax, d *fax.ItemDetails, q fax.Query) badge {
	var task fax.Task // the newest that no colleague holds
	for _, t := range d.Tasks {
		if (t.Mine || t.Holder == "") && t.Until == 0 && t.Turn.At >= task.Turn.At {
			task = t
		}
	}
	for _, t := range d.Tasks { // a colleague's answer must not hide the question to the user
		if t.Mine && t.Until == 0 && t.Turn.Reason == fax.TurnHanded && !task.Mine {
			task = t
		}
	}
	switch {
	case f.Junk:
		return badge{Sign: "block", Text: r.T("Filed as junk by the rule %s", strings.Join(f.Rules, ", "))}
	case f.Abandoned:
		return warnBadge(r.T("Unassigned: its recipient is gone"))
	case task.Turn.By != "" && task.Turn.Reason != fax.TurnReceived:
		return r.turnBadge(task, d)
	case r.isUser(task.Holder) && len(f.Departments) > 0 && !q.Own:
		return badge{Colour: "soft", Sign: "me", Text: r.T("With you")}
	case len(d.Tasks) == 0 && d.DoneBy != "" && !r.isUser(d.DoneBy):
		return badge{Sign: "done", Text: r.T("Done by %s", r.personName(d.DoneBy))}
	case f.Tray == fax.TrayDone && q.Trays == nil && !q.ToDo:
		return badge{Colour: "soft", Sign: "done", Text: r.T("Done#tray")}
	case len(f.Departments) > 1:
		return badge{Colour: "soft", Sign: "people", Text: "@" + strings.Join(f.Departments, ", @")}
	}
	return badge{}
}

// turnBadge describes a task that came from a colleague.
func (r *request) turnBadge(t fax.Task, d *fax.ItemDetails) badge {
	newest := cmp.Or(d.Comment, &fax.Comment{})
	if t.Turn.Reason == fax.TurnAnswered && t.Turn.At == d.LastMove.At { // a deputy's review is not the holder's
		t.Turn.By = cmp.Or(d.LastMove.By, t.Turn.By)
	}
	from, forColleague := r.personName(t.Turn.By), !r.isUser(cmp.Or(t.For, r.session().Account)) && t.For != t.Turn.By
	switch {
	case t.Turn.Reason == fax.TurnReturned && r.away(t.Turn.By) != "":
		return warnBadge(r.T("Back from %s", from) + " · " + r.away(t.Turn.By))
	case t.Turn.Reason == fax.TurnReturned && forColleague:
		return warnBadge(r.T("Back from %s for %s#row", from, r.personName(t.For)))
	case t.Turn.Reason == fax.TurnReturned:
		return warnBadge(r.T("Back from %s", from))
	}
	b := badge{Sign: "forward"}
	switch answered := t.Turn.Reason == fax.TurnAnswered; {
	case answered && forColleague:
		b = badge{Sign: "reply", Text: r.T("Returned by %s for %s", from, r.personName(t.For))}
	case answered:
		b = badge{Sign: "reply", Text: r.T("Returned by %s", from)}
	case t.HandedOver:
		b.Text = r.T("Handed over by %s", from)
	case t.Turn.Reason == fax.TurnHanded && len(t.Askers) > 0:
		b.Text = r.T("Asked by %s#row", from)
	default:
		return badge{Colour: "soft", Sign: "forward", Text: r.T("From %s#colleague", from)}
	}
	if newest.By == t.Turn.By && (newest.At == t.Turn.At || b.Sign == "reply") {
		b.Text += ": " + newest.Text
	}
	return b
}
