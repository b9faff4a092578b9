package receipt

import (
	"cmp"
	"fmt"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

// kind selects the style of an entry.
type kind int

const (
	title   kind = iota
	summary      // the one-sentence summary
	heading      // precedes rows
	row          // a label and its text
	pageRow      // a fax page: number, time and hash
	note
)

// entry is one item on a receipt.
type entry struct {
	kind  kind
	label string
	text  string
	sum   string // page hash, for kind pageRow
}

// Time formats. They include the UTC offset, so that readers need not know the site's zone.
const (
	toSecond = "2006-01-02 15:04:05 -07:00"
	toMilli  = "2006-01-02 15:04:05.000 -07:00"
)

func (f Facts) entries() (all []entry) {
	w, j := wordsFor(f.Language), f.Job
	add := func(k kind, label, text string) { all = append(all, entry{kind: k, label: label, text: clean(text)}) }
	known := func(label, text string) { add(row, label, cmp.Or(clean(text), w.unknown)) }
	calls, pages := f.calls(), f.pages()

	add(title, "", w.title)
	switch {
	case j.ReceivedAs != "":
		add(summary, "", fmt.Sprintf(w.inside, j.ReceivedAs))
	case j.ReasonCode.Is(fax.MarkedArrived): // a receipt proves only what a machine has confirmed
		add(summary, "", w.result+": "+w.unknown)
		known(w.reason, j.Reason)
	case j.State == fax.Done:
		add(summary, "", w.delivered)
	case j.Last != nil && status.Code(j.Last.Status) == status.MayHaveArrived:
		add(summary, "", w.result+": "+w.unknown)
		known(w.reason, j.Last.Reason)
	case f.Doubt:
		add(summary, "", w.result+": "+w.unknown)
		known(w.reason, j.Reason)
	default:
		add(summary, "", fmt.Sprintf(w.undelivered, j.Confirmed, j.Fax.Pages))
		known(w.reason, j.Reason)
	}
	add(row, w.fax, j.ID)
	if j.Title != "" {
		add(row, w.subject, j.Title)
	}
	sender := j.Owner
	if f.Name != "" && f.Name != j.Owner {
		sender = f.Name + " (" + j.Owner + ")"
	}
	add(row, w.sender, sender)
	last := call{}
	if len(calls) > 0 {
		last = calls[len(calls)-1]
	}
	if last.From != "" {
		add(row, w.station, last.From)
	}
	add(row, w.typed, j.Number)
	if len(calls) > 0 && j.ReceivedAs == "" {
		if last.Begun > 0 || last.Ended == 0 {
			known(w.dialled, last.Dialled)
		}
		if last.Remote != "" || j.Confirmed > 0 {
			known(w.answered, last.Remote)
		}
	}
	add(row, w.pages, fmt.Sprint(j.Fax.Pages))
	add(row, w.submitted, f.time(cmp.Or(j.FirstSubmitted, j.Submitted), toSecond))
	if n := len(pages); j.State == fax.Done && n > 0 {
		known(w.complete, f.time(pages[n-1].at, toSecond))
	}

	for _, c := range calls {
		all = append(all, f.call(c, w)...)
	}
	if len(pages) > 0 {
		add(heading, "", w.table)
	}
	for i, p := range pages {
		at := w.unconfirmed
		if p.confirmed {
			at = cmp.Or(f.time(p.at, toMilli), w.unknown)
		} else if p.rejected {
			at = w.rejected
		}
		sum := w.unknown
		if len(p.sum) > 0 {
			sum = fmt.Sprintf("%x", p.sum)
		}
		all = append(all, entry{pageRow, fmt.Sprint(i + 1), at, sum})
	}
	add(heading, "", w.signature)
	add(note, "", fmt.Sprintf(w.signed, f.Node, f.Cluster, f.Made.In(f.Zone).Format(toSecond)))
	add(note, "", w.proves)
	if f.Picture == nil {
		add(note, "", w.gone)
	}
	return all
}

func (f Facts) call(c call, w words) (all []entry) {
	add := func(label, text string) { all = append(all, entry{kind: row, label: label, text: clean(text)}) }
	all = append(all, entry{kind: heading, text: fmt.Sprintf(w.call, c.Attempt)})
	if !c.known && c.Node == "" {
		add(w.result, w.unknown)
		return all
	}
	if c.Begun == 0 && c.Ended > 0 { // nothing was dialled
		add(w.line, c.Node+", "+c.Line)
		add(w.ended, f.time(c.Ended, toSecond))
		add(w.result, cmp.Or(c.Reason, w.unknown))
		return all
	}
	add(w.begun, cmp.Or(f.time(c.Begun, toSecond), w.unknown))
	add(w.ended, cmp.Or(f.time(c.Ended, toSecond), w.unknown))
	add(w.line, c.Node+", "+c.Line)
	add(w.dialled, cmp.Or(c.Dialled, w.unknown))
	if c.Remote != "" {
		add(w.answered, c.Remote)
	}
	switch {
	case c.Reason != "":
		add(w.result, c.Reason)
	case c.Ended > 0 && c.Status == 0:
		add(w.result, w.good)
	}
	if c.Details != "" {
		add(w.details, c.Details)
	}
	add(w.clock, f.clock(c, w))
	return all
}

// clock describes the accuracy of a call's timestamps.
func (f Facts) clock(c call, w words) string {
	if !c.known {
		return w.unknown
	}
	seconds := func(ms fax.Millis) string { return fmt.Sprintf("%.3f", float64(max(ms, -ms))/1000) }
	var parts []string
	switch c.Clock.Set {
	case fax.ClockSet:
		parts = append(parts, fmt.Sprintf(w.clockSet, seconds(c.Clock.Within)))
	case fax.ClockFree:
		parts = append(parts, w.clockFree)
	}
	if c.Clock.Others > 0 {
		parts = append(parts, fmt.Sprintf(w.clockOff, seconds(c.Clock.Off), c.Clock.Others))
	}
	return cmp.Or(strings.Join(parts, "; "), w.unknown)
}

func (f Facts) time(at fax.Millis, layout string) string {
	if at <= 0 {
		return ""
	}
	return at.Time().In(f.Zone).Format(layout)
}

// clean reduces untrusted text to one line without control or bidirectional formatting
// characters.
func clean(text string) string {
	var b strings.Builder
	for _, r := range text {
		switch {
		case unicode.IsSpace(r):
			b.WriteByte(' ')
		case unicode.IsControl(r), r == utf8.RuneError, unicode.Is(unicode.Cf, r) && r != '\u200c' && r != '\u200d':
		default:
			b.WriteRune(r)
		}
	}
	return strings.Join(strings.Fields(b.String()), " ")
}
