package disclosure

import (
	"bytes"
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/activity"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxRows limits the memory of a report.
const MaxRows = 200_000

// A Query selects disclosures by fax, by person, or both.
type Query struct {
	Faxes       []string // unabbreviated IDs; their copies are included, and the batches that they were split from
	Found       []string // those of Faxes that only a search has selected
	Words       string   // of the search; adds the faxes that were ever filed under this value
	Number      string   // adds the faxes that came from this number or went to it
	Searched    bool     // Faxes includes the results of a search, which may be none
	Account     string
	From, Until fax.Millis // the period of the disclosures; Until is exclusive, and 0 for no end
}

// ByFax reports whether q selects particular faxes.
func (q Query) ByFax() bool { return len(q.Faxes) > 0 || q.Number != "" || q.Searched }

// A Row is the disclosure of one fax, which is the entry's Object.
type Row struct {
	fax.Activity
	CopyOf      string // the selected fax that Object descends from, if it is a copy
	Deleted     bool
	Unconfirmed bool // a hand-out of pages whose outcome is not on record
}

// A Report lists disclosures, and what it may lack.
type Report struct {
	Rows     []Row      // oldest first
	Unknown  []string   // faxes, a number or an account of the query that are not on record
	Partial  []string   // faxes of Query.Found that count only with the pages of their found parts
	Filed    bool       // a fax was filed under Query.Words
	Lost     bool       // archived entries that may matter are on no node
	Expired  fax.Millis // if not 0, entries up to this time have been deleted
	Textless int        // for a search, the stored faxes whose text has not been read
	Away     []string   // unreachable nodes, whose recent entries are missing

	// Deprecated: Older is never set.
	Older bool
}

// A Trace builds a report from the entries of the record, which it must get oldest first. It follows
// copies by the entries that made them, and so needs none of the faxes to exist.
type Trace struct {
	Query
	Webhooks []string // those of Account, if it is an application

	address string                     // the mail address of Account
	origins map[string]string          // the traced faxes by activity.OrderID, with their Row.CopyOf
	seen    map[string]bool            // those of origins that have an entry
	pages   map[string][]int           // the traced pages of those faxes that have others too
	senders map[string]string          // by job; only from entries that identify nobody
	agents  map[string]fax.Participant // by job, the account that has submitted it, perhaps for somebody else
	matched bool                       // a fax was exchanged with Number
	latest  string                     // the traced fax that was routed last; its forwards follow at once
	report  Report
}

// NewTrace starts the report for q. address is the mail address of q.Account, or "".
func NewTrace(q Query, address string) *Trace {
	t := &Trace{
		Query:   q,
		address: address,
		origins: map[string]string{},
		seen:    map[string]bool{},
		pages:   map[string][]int{},
		senders: map[string]string{},
		agents:  map[string]fax.Participant{},
	}
	for _, id := range q.Faxes {
		t.origins[activity.OrderID(id)] = ""
	}
	return t
}

// WantsSegment implements segments.Collector. Copies may have been made before the period.
func (t *Trace) WantsSegment(earliest, latest fax.Millis, mayConcern func(string) bool) bool {
	if !t.ByFax() {
		return latest >= t.From && (t.Until == 0 || earliest < t.Until)
	}
	for id := range t.origins {
		if mayConcern(id) {
			return true
		}
	}
	return t.Number != ""
}

// Wants implements segments.Collector.
func (t *Trace) Wants(p activity.Preview) bool {
	switch {
	case !t.ByFax():
		return t.isPerson(string(p.Who)) || string(p.What) == handOut || endsCall(string(p.What)) ||
			string(p.What) == "submit" || bytes.HasPrefix(p.What, []byte(fax.KindMail))
	case activity.IsListing(string(p.What)):
		for id := range bytes.SplitSeq(p.Detail, []byte(" ")) {
			if t.traces(string(id)) {
				return true
			}
		}
	}
	return t.traces(string(p.Object)) || p.IsForward() || t.Number != "" && startsFax(string(p.What))
}

func (t *Trace) traces(id string) bool {
	_, ok := t.origins[activity.OrderID(id)]
	return ok
}

// isPerson reports whether who is the selected account or one of its API tokens.
func (t *Trace) isPerson(who string) bool { return fax.Fold(accountOf(who)) == fax.Fold(t.Account) }

// reaches reports whether a is a disclosure by or to the selected account.
func (t *Trace) reaches(a fax.Activity) bool {
	target := a.Values.Target
	return t.isPerson(a.Who) || endsCall(a.What) && t.isFor(a) || t.address != "" && strings.EqualFold(target, t.address) ||
		a.What == handOut && strings.HasPrefix(a.Detail, fax.KindWebhook) && fax.Names(t.Webhooks, target)
}

// isFor reports whether the selected account is the sender of the job that a concerns.
func (t *Trace) isFor(a fax.Activity) bool {
	return len(a.People()) > 0 && t.isPerson(a.People()[0].Account)
}

// withValues returns a with its values. A call becomes the action of whoever submitted the fax.
func (t *Trace) withValues(a fax.Activity) fax.Activity {
	v := valuesOf(a)
	switch {
	case a.What == "submit" && a.Values == nil:
		t.senders[a.Object] = a.Who
	case v.Copy != "" && a.Values == nil:
		t.senders[v.Copy] = a.Who
	case endsCall(a.What) && len(v.People) > 0:
		v.Actor = cmp.Or(t.agents[a.Object], v.People[0])
		a.Who = v.Actor.Account
	case endsCall(a.What):
		a.Who = cmp.Or(t.senders[a.Object], a.Who)
	}
	a.Values = &v
	return a
}

// Add implements segments.Collector.
func (t *Trace) Add(a fax.Activity) {
	t.report.Lost = t.report.Lost || a.What == activity.Gap
	if activity.Forwards(a, t.latest) {
		t.Add(AsResend(a, t.latest))
	}
	a = t.withValues(a)
	if t.Number != "" && exchangedWith(a, t.Number) {
		delete(t.pages, a.Object)
		if t.matched = true; !t.traces(a.Object) {
			t.origins[activity.OrderID(a.Object)] = ""
		}
	}
	if a.What == "submit" && (t.traces(a.Object) || !t.ByFax() && (t.isPerson(a.Who) || t.isFor(a))) {
		t.agents[a.Object] = a.Actor()
	}
	for _, id := range activity.Subjects(a) {
		if t.concernsOtherPages(a, id) {
			if slices.Contains(t.Found, id) && !slices.Contains(t.report.Partial, id) {
				t.report.Partial = append(t.report.Partial, id)
			}
			continue
		}
		if t.traces(id) {
			t.follow(a, id)
		} else if t.ByFax() {
			continue
		}
		if t.Account != "" && !t.reaches(a) || !discloses(a) {
			continue
		}
		if a.At >= t.From && (t.Until == 0 || a.At < t.Until) && len(t.report.Rows) <= MaxRows {
			row := Row{Activity: a, CopyOf: t.origins[activity.OrderID(id)]}
			if row.Object = id; activity.IsListing(a.What) {
				row.Detail = ""
			}
			t.report.Rows = append(t.report.Rows, row)
		}
	}
}

// AsResend converts the entry with which a rule has forwarded the fax id into an entry about that fax.
func AsResend(a fax.Activity, id string) fax.Activity {
	to, _, _ := strings.Cut(a.Detail, ", ")
	a.Values = &fax.ActivityValues{Copy: a.Object}
	a.What, a.Object, a.Detail = "resend", id, "as "+a.Object+" "+to
	return a
}

// follow notes an entry about the traced fax id, and traces the copy that it has made, if any.
func (t *Trace) follow(a fax.Activity, id string) {
	order := activity.OrderID(id)
	if t.seen[order] = true; a.What == "receive" || a.What == "route" || a.What == "restore" {
		t.latest = id
	}
	made, whole := a.Values.Copy, t.pages[id] == nil
	if whole {
		delete(t.pages, made)
	}
	if made != "" && (whole || !t.traces(made)) { // a selected part is no copy of its batch
		t.origins[activity.OrderID(made)] = cmp.Or(t.origins[order], id)
	}
}

// matchOutcomes marks the hand-outs without an outcome. It keeps an outcome only if that contradicts a
// hand-out, or stands in for one: nodes up to release 0.5 record only outcomes.
func (t *Trace) matchOutcomes(rows []Row) []Row {
	handedOut, ended := map[[2]string]bool{}, map[[2]string]bool{}
	for _, x := range rows {
		if target := x.Values.Target; x.What != handOut && target != "" {
			ended[[2]string{x.Object, target}] = true
		}
	}
	for i, x := range rows {
		if x.What == handOut {
			key := [2]string{x.Object, x.Values.Target}
			// The outcomes for a webhook, and for a person's former address, are never among the rows.
			traced := !strings.HasPrefix(x.Detail, fax.KindWebhook) && (t.Account == "" || strings.EqualFold(key[1], t.address))
			handedOut[key], rows[i].Unconfirmed = true, traced && !ended[key]
		}
	}
	return slices.DeleteFunc(rows, func(x Row) bool {
		target := x.Values.Target
		if x.What == handOut || target == "" {
			return false
		}
		return handedOut[[2]string{x.Object, target}] != withheldPages(x.Activity)
	})
}

// Report returns the result. It leaves Row.Deleted, Expired, Textless and Away to the caller.
func (t *Trace) Report() (Report, error) {
	r := t.report
	if len(r.Rows) > MaxRows {
		return Report{}, fax.Errorf(fax.TooLarge, "the report is too long; choose a shorter period")
	}
	r.Rows = t.matchOutcomes(r.Rows)
	r.Unknown = slices.DeleteFunc(slices.Clone(t.Faxes), func(id string) bool { return t.seen[activity.OrderID(id)] })
	if t.Number != "" && !t.matched {
		r.Unknown = append(r.Unknown, t.Number)
	}
	sortByTime(r.Rows) // a cut-off site's entries come late
	return r, nil
}

func sortByTime(rows []Row) {
	slices.SortStableFunc(rows, func(a, b Row) int { return cmp.Compare(a.At, b.At) })
}
