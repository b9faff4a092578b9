package web

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// row is a fax or a draft in a list.
type row struct {
	ID, Name, Address string
	Title             string
	Preview           string // words from the first page of a received fax without a title
	Number            string // of the sender or recipient
	shownNumber       string // formatted
	At                fax.Millis
	Time              string
	More, Said        string
	Labels            []string
	Snippet           *fax.Snippet // a search hit
	New, Chosen       bool
	State             badge
	Sent, Pages       int    // progress while sending
	Drawer            string // set in a list that mixes drawers
	Selectable        bool
	Degrees           int    // rotation of the first page
	order             string // ID of the large order to which the fax belongs
	nearRank          int    // position among the near matches, from 1; 0 for other rows
}

// Subject returns the first line of the row.
func (x row) Subject() string { return cmp.Or(x.Title, x.Preview, x.Name) }

// Origin returns the second line of the row.
func (x row) Origin() string {
	more := x.More
	if x.shownNumber != x.Name && (x.Subject() == x.Name || x.NameIsNumber()) { // there is no room beside a name
		more = appendNumber(more, x.shownNumber)
	}
	if x.Subject() == x.Name {
		return more
	}
	return appendNumber(x.Name, more)
}

// NameIsNumber reports whether the row shows a fax number because no name is known.
func (x row) NameIsNumber() bool { return !strings.ContainsFunc(x.Name, unicode.IsLetter) }

// Place returns a sort key for the row's position in a fax list.
func (x row) Place() string {
	if x.nearRank > 0 { // after the oldest fax
		return fmt.Sprintf("%015d-%s", fax.MaxNear-x.nearRank, x.ID)
	}
	return fmt.Sprintf("%015d-%s", x.At, x.ID)
}

// rows returns the rows for the faxes that match q.
func (r *request) rows(q fax.Query) (rows []row, err error) {
	items, err := r.visit.SearchFaxes(r.Context(), q)
	near := 0
	for _, item := range items {
		var x row
		drawer, tray := fax.Received, fax.TrayOpen
		if f := item.Received; f != nil {
			x, tray = r.receivedRow(*f, q), f.Tray
		} else {
			x, drawer, tray = r.jobRow(*item.Job), item.Job.State.Drawer(), item.Job.Tray
			if o := item.Job.Order; o.Large() {
				x.order = o.Order
			}
		}
		for _, kind := range listKinds {
			if q.Drawer == "" && kind.drawer == drawer {
				x.Drawer = r.T(kind.name)
			} else if len(q.Trays) == 0 && tray != fax.TrayOpen && kind.tray == tray {
				x.Drawer += ", " + r.T(kind.name)
			}
		}
		if item.Near {
			near++
			x.nearRank = near
		}
		x.Selectable = drawer != fax.Pending
		if s := item.Snippet(); s != nil && s.Match != "" {
			x.Snippet = s
		} else if s != nil && item.Received != nil && x.Title == "" {
			x.Preview = s.Before + s.After
		}
		reply := r.rowReply(item)
		if warns := x.State.Colour == "warn" || x.State.Colour == "bad"; reply.Text != "" && (!warns || reply.Colour == "bad") {
			x.State = badge{Colour: reply.Colour, Sign: reply.Sign, Text: cmp.Or(reply.status, reply.Text)}
		}
		rows = append(rows, x)
	}
	return r.withNames(rows), err
}

func (r *request) receivedRow(f fax.ReceivedFax, q fax.Query) row {
	x := row{ID: f.ID, Title: f.Title, Number: f.Caller, shownNumber: r.Phone(f.Caller), Name: senderOf(f, r.Locale), At: f.At, Time: r.Clock(f.At.Time()), More: r.T("%d page|%d pages", f.Fax.Pages), New: f.Unseen, Degrees: f.Rotation.Of(1), Labels: f.Labels, Said: r.lastComment(f.ID)}
	if f.PartOf != "" { // it has the sender and time of its original
		x.More = r.T("Excerpt, %d page|Excerpt, %d pages", f.Fax.Pages)
	}
	if condition := f.Condition(); condition != "" {
		x.State = badge{Colour: "warn", Sign: "alarm", Text: locale.Capitalize(r.Phrase(condition))}
	} else if x.State = r.holderBadge(f, q); x.State.Colour == "soft" && x.Said != "" {
		x.State = badge{} // the comment says more
	}
	return x
}

func (r *request) jobRow(j fax.Job) row {
	title, name := r.describeJob(j)
	return row{ID: j.ID, Number: j.Number, Title: title, Name: name, At: j.Submitted, Time: r.Clock(j.Submitted.Time()), More: r.T("%d page|%d pages", j.Fax.Pages), shownNumber: r.Phone(cmp.Or(j.InternationalNumber(), j.Number)), New: j.Unseen && j.State.Drawer() != fax.Sent, Said: r.lastComment(j.ID),
		Labels: j.Labels, State: jobBadge(j, r.Locale), Sent: j.Confirmed, Pages: j.Fax.Pages}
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

// lastComment returns the newest comment on a fax, with its author.
func (r *request) lastComment(id string) string {
	all, err := r.visit.Comments(r.Context(), id)
	if err != nil || len(all) == 0 { // on error, show the list without comments
		return ""
	}
	last := all[len(all)-1]
	return r.personName(last.By) + ": " + last.Text
}
