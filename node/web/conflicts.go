package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// maxConflictsShown is the number of merge conflicts above the inbox.
const maxConflictsShown = 3

// conflictList is the data of the template "conflicts".
type conflictList struct {
	Rows []conflictRow
	More int    // conflicts that are not shown
	Back string // URL of the page that shows the list
}

type conflictRow struct {
	ID, Action, Account, Time, Text string
	Address                         string // URL of the fax or draft; "" if it cannot be opened
}

// conflictActions labels the actions that the activity record has under no name or another.
var conflictActions = map[string]string{
	"send": msg("Submitted#history"), "take": msg("Taken#conflict"), "forward": msg("Forwarded by a rule#conflict"),
	"read": msg("Marked as read#conflict"), "unread": msg("Marked as unread#conflict"),
	fax.SaveDraftAction: msg("Draft saved#conflict"), fax.DiscardDraftAction: msg("Draft sent or discarded#conflict"),
}

// ownConflicts returns the user's merge conflicts, without those that an administrator sees of
// other accounts.
func (r *request) ownConflicts() ([]fax.MergeConflict, error) {
	conflicts, err := r.visit.Conflicts(r.Context())
	return slices.DeleteFunc(conflicts, func(c fax.MergeConflict) bool { return !r.isAuthor(c) }), err
}

func (r *request) isAuthor(c fax.MergeConflict) bool {
	return fax.Fold(c.Account) == fax.Fold(r.session().Account)
}

// listConflicts prepares the first limit conflicts for the page at the URL back.
func (r *request) listConflicts(conflicts []fax.MergeConflict, limit int, back string) conflictList {
	list := conflictList{More: max(len(conflicts)-limit, 0), Back: back}
	for _, c := range conflicts[:len(conflicts)-list.More] {
		row := conflictRow{ID: c.ID, Action: c.Action, Time: r.ShortTime(c.At.Time()), Text: explainConflict(c, r.Locale)}
		if label := cmp.Or(conflictActions[c.Action], actionLabels[c.Action]); label != "" {
			row.Action = r.T(label)
		}
		if !r.isAuthor(c) {
			row.Account = r.fullName(c.Account)
		}
		switch {
		case c.AboutDraft() && r.isAuthor(c):
			row.Address = draftURL(c.Fax)
		case !c.AboutDraft() && c.Reason != fax.ConflictDeleted:
			row.Address = "/fax/" + url.PathEscape(c.Fax)
		}
		list.Rows = append(list.Rows, row)
	}
	return list
}

func explainConflict(c fax.MergeConflict, l *locale.Locale) string {
	names, outcome := strings.Join(c.Names, ", "), l.T("The other servers refused it.")
	switch c.Reason {
	case fax.ConflictDeleted:
		outcome = l.T("The fax %s was deleted at another site.", c.Fax)
	case fax.ConflictChanged:
		outcome = l.T("A change made at another site was kept.")
	case fax.ConflictRecipient:
		outcome = l.T("These recipients were removed meanwhile and did not get the fax: %s.", names)
	case fax.ConflictAccount:
		outcome = l.T("The account was removed or lost a right meanwhile.")
	case fax.ConflictTaken:
		outcome = l.T("The fax is also assigned to %s. Agree on who handles it.", names)
	case fax.ConflictKeptBoth:
		outcome = l.T("It was also sent or changed at another site. Both versions were kept.")
	case fax.ConflictAlsoSent:
		outcome = l.T("The fax was sent from there, although its record does not show that call.")
	}
	return l.Join(l.T("This was done while %s was disconnected.", c.Node), outcome)
}

func (r *request) dismissConflict() error {
	// The conflict may have been dismissed in another tab.
	if err := r.visit.DismissConflict(r.Context(), r.field("id")); err != nil && fax.KindOf(err) != fax.NotFound {
		return err
	}
	http.Redirect(r.w, r.Request, r.back(), http.StatusSeeOther)
	return nil
}
