package web

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// row is a fax or a draft in a list.
type row struct {
	ID, Name        string // for a draft, ID is that of the fax of which it is a copy, if any
	Pane            string // URL of the fax beside the list
	Draft, Address  string // ID and URL of a draft
	Given           bool   // the draft is with a colleague
	Title           string
	Person, Heading string // of a received fax without a title; see fax.Snippet
	Number          string // of the sender or recipient
	shownNumber     string // formatted
	At              fax.Millis
	Time            string
	More, Said      string
	Labels          []string
	Snippet         *fax.Snippet // a search hit
	New, Chosen     bool
	State           badge
	Sent, Pages     int    // progress while sending
	Direction       string // marks an outgoing fax among received ones
	Selectable      bool
	Version         string // see fax.ItemDetails
	Urgent          bool
	Held, Asked     bool   // the user holds a task, and that is a question
	pinned          bool   // listed before the faxes that are not urgent
	order           string // ID of the large order to which a pending fax belongs
	ascending       bool   // the list begins with the oldest fax
	nearRank        int    // position among the near matches, from 1; 0 for other rows
}

// Subject returns the first line of the row.
func (x row) Subject() string { return cmp.Or(x.Title, x.Person, x.Name) }

// Origin returns the second line of the row, which repeats nothing of the first.
func (x row) Origin() string {
	if !strings.HasSuffix(x.Subject(), x.Name) {
		return appendNumber(x.Name, x.More)
	}
	return appendNumber(x.More, otherNumber(x.Name, x.shownNumber))
}

// otherNumber returns number, unless name is that number in some notation.
func otherNumber(name, number string) string {
	if numberEnding(name) == numberEnding(number) {
		return ""
	}
	return number
}

// numberEnding returns the final digits of a number, which do not depend on its notation.
func numberEnding(number string) string {
	digits := fax.Digits(number)
	return digits[max(0, len(digits)-7):]
}

// NameIsNumber reports whether the row shows a fax number because no name is known.
func (x row) NameIsNumber() bool { return !strings.ContainsFunc(x.Name, unicode.IsLetter) }

// pinnedPrefix starts the sort key and the cursor of a pinned row. static/list.js has it too.
const pinnedPrefix = "u"

// Place returns a sort key, which descends from the top of the list.
func (x row) Place() string {
	if x.pinned {
		x.pinned = false
		return pinnedPrefix + x.Place()
	}
	if x.nearRank > 0 { // after the oldest fax
		return fmt.Sprintf("%015d-%s", fax.MaxNear-x.nearRank, x.ID)
	}
	key := fmt.Appendf(nil, "%015d-%s", x.At, x.ID)
	if !x.ascending {
		return string(key)
	}
	for i := range key {
		key[i] = ^key[i]
	}
	return fmt.Sprintf("%x", key)
}

// rows returns the rows for the faxes that match q.
func (r *request) rows(q fax.Query) (rows []row, err error) {
	items, err := r.visit.SearchFaxes(r.Context(), q)
	near := 0
	for _, item := range items {
		x := r.itemRow(item, q)
		if item.Near {
			near++
			x.nearRank = near
		}
		rows = append(rows, x)
	}
	return r.withNames(rows), err
}

// itemRow returns the row of an item in the list q.
func (r *request) itemRow(item fax.Item, q fax.Query) (x row) {
	details := cmp.Or(item.Details, &fax.ItemDetails{})
	var snippet *fax.Snippet
	switch f, j := item.Received, item.Job; {
	case f != nil:
		x, snippet = r.receivedRow(*f), f.Snippet
	case j != nil:
		x, snippet = r.jobRow(*j), j.Snippet
		if q.Drawer == fax.Sent { // they were all sent
			x.State = badge{}
		} else if len(details.Tasks) > 0 && !r.isUser(j.Owner) {
			x.Direction = r.T("Outgoing, from %s#row", r.personName(j.Owner))
		} else if !q.Outgoing {
			x.Direction = r.T("Outgoing#row")
		}
	default:
		x = r.draftSubject(*details.Draft)
	}
	if snippet != nil && snippet.Match != "" {
		x.Snippet = snippet
	}
	if snippet != nil && item.Received != nil && x.Title == "" {
		x.Person, x.Heading = snippet.Person, snippet.Heading
	}
	for _, t := range details.Tasks {
		if t.Mine && t.Holder != "" {
			x.Held, x.Asked = true, x.Asked || !t.HandedOver && len(t.Askers) > 0
		}
	}

	x.State, x.Version = r.rowStatus(item, details, q, x.State), details.Version
	if c := details.Comment; c != nil {
		x.Said = r.personName(c.By) + ": " + c.Text
	}
	if details.Draft != nil {
		x = r.draftRow(x, *details.Draft)
	}
	x.At, x.ascending = item.Place().At, q.Oldest
	x.Urgent = fax.IsUrgent(x.Labels)
	x.pinned = x.Urgent && q.Tasks
	x.Labels = slices.DeleteFunc(slices.Clone(x.Labels), func(label string) bool { return fax.Fold(label) == fax.UrgentLabel })
	if slices.ContainsFunc(details.Tasks, withDestination) || slices.ContainsFunc(details.Tasks, fromDestination) || x.State.Sign == "reply" {
		// The reason or answer needs the room, and the labels would be taken for the values of a copy to remove.
		x.Labels = nil
	}
	x.Time = r.Clock(x.At.Time())
	return x
}

func (r *request) receivedRow(f fax.ReceivedFax) row {
	x := row{
		ID:          f.ID,
		Title:       f.Title,
		Number:      f.Caller,
		shownNumber: r.Phone(f.Caller),
		Name:        senderOf(f, r.Locale),
		More:        r.T("%d page|%d pages", f.Fax.Pages),
		New:         f.Unseen,
		Labels:      f.Labels,
		Selectable:  true,
	}
	if f.PartOf != "" { // it has the sender and time of its original
		x.More = r.T("Excerpt, %d page|Excerpt, %d pages", f.Fax.Pages)
	}
	if condition := f.Condition(); condition != "" {
		x.State = warnBadge(locale.Capitalize(r.Phrase(condition)))
	}
	return x
}

func (r *request) jobRow(j fax.Job) row {
	number := cmp.Or(j.InternationalNumber(), j.Number) // the typed one may be local to another site
	x := row{
		ID:          j.ID,
		Number:      number,
		shownNumber: r.Phone(number),
		More:        r.T("%d page|%d pages", j.Fax.Pages),
		New:         j.Unseen && j.State.Drawer() != fax.Sent,
		Labels:      j.Labels,
		State:       jobBadge(j, r.Locale),
		Sent:        j.Confirmed,
		Pages:       j.Fax.Pages,
		Selectable:  j.State.Ended() && j.Tally == nil,
	}
	x.Title, x.Name = r.describeJob(j)
	if j.Order.Large() && !j.State.Ended() {
		x.order = j.Order.Order
	}
	return x
}

// describeJob returns the title and the recipient of an outgoing fax. A marked or forwarded copy is
// named after its original, if the user may see that.
func (r *request) describeJob(j fax.Job) (title, recipient string) {
	title, recipient = j.Title, r.Phone(j.Number)
	forwardedID, forwarded := strings.CutPrefix(j.Title, "received ") // the title that Resend gives
	if j.Original == "" && !forwarded {
		return title, recipient
	}
	f, _, _ := r.visit.LookUpFax(r.Context(), cmp.Or(j.Original, forwardedID)) // after an error, the number will do
	if f == nil {
		return title, recipient
	}
	sender := senderOf(*f, r.Locale)
	untitled := r.T("Fax from %s", sender)
	if number := replyNumber(*f); number != "" && fax.Digits(number) == fax.Digits(j.Number) || j.Account != "" && j.Account == f.ReplyTo {
		recipient, untitled = sender, r.T("Reply to %s", sender)
	}
	if title == "" || forwardedID == f.ID {
		title = cmp.Or(f.Title, untitled)
	}
	return title, recipient
}
