package web

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/forwarded"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// faxView is a fax prepared for display.
type faxView struct {
	ID, Name, Line  string // Line is the subtitle: a list of facts, not a sentence
	Title           string
	Received        bool
	Pages           []sheet
	State           badge
	Warning         string // about an incomplete or damaged fax, also if it is forwarded
	Sent, Total     int    // pages, while it is being sent
	Facts           []fact
	Cautions        []string // see addNotes
	Call            string   // URL of the call log, for administrators
	May             allowedActions
	RetentionHold   *fax.RetentionHold // nil if there is none, or the user may not see it
	Sender          senderLinks        // of a received fax
	Reschedule      *timeForm          // nil if the send time cannot be changed
	Number          string             // of the recipient, or of the sender of a received fax
	dialled         string             // the international form of a recipient's Number, if that differs
	Address         string             // URL to return to after a form; "" for the referring page
	Part            *partNote          // if the fax is a part of another
	Order           *orderView         // if the view summarizes an order
	OrderID         string             // of the order to which the fax belongs
	FoundAt         string             // the fragment that opens the viewer at a search hit
	notice          string             // Warning in English
	partOf          string
	person, heading string          // see row
	received        fax.ReceivedFax // zero for an outgoing fax
	hadCall         bool
	callFacts       []fact     // the line and modem settings, for administrators
	owner           string     // the account that sent an outgoing fax
	at              fax.Millis // the time by which lists are sorted
	original        string     // see fax.Job
}

// Subject returns the heading of the fax, which is the first line of its row.
func (p *faxView) Subject() string {
	if p.heading != "" {
		return p.person + " · " + p.heading
	}
	return cmp.Or(p.Title, p.person, p.Name)
}

// Urgent reports whether the fax comes first in the inbox.
func (p *faxView) Urgent() bool { return fax.IsUrgent(p.received.Labels) }

// allowedActions lists the actions currently available for a fax.
type allowedActions struct{ Stop, Hold, Change, Again, Prove, Protect bool }

type sheet struct {
	Number  int          `json:"number"`
	Picture string       `json:"picture"` // URL of the image
	Small   string       `json:"small"`   // URL of the thumbnail
	Of      int          `json:"-"`       // number of pages in the fax
	Degrees int          `json:"-"`       // clockwise rotation
	Found   []foundWord  `json:"-"`
	Damaged []band       `json:"-"`
	Flaw    fax.FlawKind `json:"-"`
	Warning string       `json:"-"` // of the fax; printed above the page
}

// band is a damaged strip of a fax page, in thousandths of the page height.
type band struct{ Top, Height int }

// foundWord is the mark around a search word on a page, in a view box of 100 by 1000.
type foundWord struct{ X, Y, W, H float64 }

// bandMargin is added above and below a damaged area so that a single row is visible.
const bandMargin = 4

type fact struct{ Name, Value string }

// viewFax returns a fax for display. It marks the fax as read only if the
// user selected it, not if it is merely first in the list.
func (r *request) viewFax(id string, selected bool) (*faxView, error) {
	p, err := r.loadFax(id)
	if err != nil {
		return nil, err
	}
	number := cmp.Or(p.dialled, p.Number)
	if name := r.lookUpNames([]string{number})[number]; name != "" && p.Number != "" && name != p.Name {
		p.Name, p.Line = name, appendNumber(p.Line, r.InlinePhone(p.Number))
	}
	if p.Received && p.Title == "" {
		caption := r.visit.Caption(r.Context(), p.ID)
		p.person, p.heading = caption.Person, caption.Heading
	}
	p.Facts = append(facts(r.T("Sent by"), r.personName(p.owner)), p.Facts...)
	if p.hadCall && r.session().Rights.Has(fax.MayAdminister) {
		p.Call, p.Facts = r.callLogURL(p.ID), append(p.Facts, p.callFacts...)
	}
	r.loadRetentionHold(p)
	r.markFound(p)
	if selected && p.Order == nil {
		err = r.visit.once("read", p.ID, func() error { return r.visit.Mark(r.Context(), []string{p.ID}, true) })
	}
	return p, err
}

// loadFax returns the view of a received or outgoing fax.
func (r *request) loadFax(id string) (*faxView, error) {
	f, err := r.visit.ReceivedFax(r.Context(), id)
	if err == nil {
		p := receivedView(f, r.Locale).printable()
		p.Sender = r.senderLinks(f)
		return p, nil
	}
	if fax.KindOf(err) != fax.NotFound {
		return nil, err
	}
	j, err := r.visit.Job(r.Context(), id)
	if err != nil {
		return nil, err
	}
	p := jobView(j, r.Locale).printable()
	p.Title, p.Name = r.describeJob(j)
	if j.Tally != nil {
		if p, err = r.viewOrder(j); err != nil {
			return nil, err
		}
	}
	p.Reschedule = r.timeForm(j)
	return p, nil
}

// printable prepares the view for printing. It repeats the damage warning on each page,
// because printed pages get separated.
func (p *faxView) printable() *faxView {
	for i := range p.Pages {
		p.Pages[i].Warning = p.Warning
	}
	return p
}

func receivedView(f fax.ReceivedFax, l *locale.Locale) *faxView {
	p := &faxView{
		ID:       f.ID,
		Name:     senderOf(f, l),
		Received: true,
		Pages:    rotated(sheets("/fax/"+f.ID, f.Fax.Pages), f.Rotation),
		Total:    f.Fax.Pages,
		Number:   f.Caller,
		Title:    f.Title,
		at:       f.At,
		partOf:   f.PartOf,
		received: f,
		notice:   f.Warning(),
	}
	p.Line = appendNumber(locale.Capitalize(l.Time(f.At.Time())), otherNumber(p.Name, l.InlinePhone(f.Caller)))
	if p.Warning = l.Phrase(f.Warning()); p.Warning != "" {
		p.State = badge{Colour: "warn", Sign: "alarm", Head: p.Warning, More: l.T("If you need the missing or damaged part, ask the sender to resend the fax.")}
	}
	for _, x := range f.Flaws {
		if x.Page >= 1 && x.Page <= len(p.Pages) && x.Kind != fax.FlawGap {
			p.Pages[x.Page-1].Flaw = x.Kind
		}
	}
	for _, d := range f.Damaged {
		if d.Page >= 1 && d.Page <= len(p.Pages) {
			s := &p.Pages[d.Page-1]
			s.Damaged = append(s.Damaged, band{d.From - bandMargin, d.To - d.From + 2*bandMargin})
		}
	}
	if len(f.Damaged) == fax.MaxDamaged {
		p.State.More = l.Join(p.State.More, l.T("Only the first damaged areas are marked."))
	}
	line := ""
	if p.hadCall = f.SentAs+f.Imported == ""; f.SentAs != "" {
		line = l.T("none (internal fax)")
	}
	p.Facts = facts(
		l.T("Received"), l.ShortTime(f.At.Time()),
		l.T("From"), l.Phone(f.Caller),
		l.T("Called number"), l.Phone(f.Called),
		l.T("Sub-address"), f.Subaddress,
		l.T("Station ID"), f.Remote,
		l.T("Line"), line,
		l.T("Imported"), f.Imported,
	)
	p.callFacts = facts(l.T("Line"), f.Node+", "+f.Line, l.T("Call"), f.Details)
	return p
}

func jobView(j fax.Job, l *locale.Locale) *faxView {
	p := &faxView{
		ID:       j.ID,
		Name:     l.Phone(j.Number),
		Number:   j.Number,
		dialled:  j.InternationalNumber(),
		State:    jobBadge(j, l),
		Pages:    sheets("/fax/"+j.ID, j.Fax.Pages),
		Total:    j.Fax.Pages,
		at:       j.Submitted,
		original: j.Original,
		owner:    j.Owner,
		notice:   forwarded.Notice(j.Notes),
	}
	p.Warning = l.Phrase(p.notice)
	p.Title = j.Title
	p.May = allowedActions{
		Stop:   !j.State.Ended(),
		Hold:   j.State == fax.Queued,
		Change: (j.State == fax.Queued || j.State == fax.Held) && j.Confirmed == 0,
		Again:  j.State.Ended() && j.Fax.Hash != "",
		Prove:  j.State == fax.Done || j.State == fax.Undone && j.Fax.Hash != "",
	}
	p.May.Prove = p.May.Prove && j.Imported == ""
	if j.CutOff != "" {
		p.May = allowedActions{}
	} else if j.State == fax.Sending {
		p.Sent = j.Confirmed
	}
	if j.Order != nil {
		p.OrderID = j.Order.Order
	}
	call, remote := "", ""
	if a := j.Last; a != nil && j.ReceivedAs == "" {
		p.hadCall = true
		call, remote, p.callFacts = l.ShortTime(a.Begun.Time()), a.Remote, facts(l.T("Line"), a.Node+", "+a.Line)
		if a.Ended > 0 {
			call = l.T("%s to %s#time", call, l.Clock(a.Ended.Time()))
		}
	}
	tries := ""
	if j.Tries > 0 {
		tries = fmt.Sprint(j.Tries)
	}
	p.Facts = facts(
		l.T("Number"), l.Phone(j.Number),
		l.T("International number"), l.Phone(j.InternationalNumber()),
		l.T("Station ID"), remote,
		l.T("Last call"), call,
		l.T("Attempts"), tries,
		l.T("Submitted"), l.ShortTime(j.Submitted.Time()),
		l.T("Imported"), j.Imported,
	)
	if before := j.Effort.Deadline(); before != 0 {
		p.Facts = append(p.Facts, fact{l.T("Must arrive before"), l.ShortTime(before.Time())})
	}
	p.addNotes(j, l)
	return p
}

// addNotes shows the notes of j above its pages while the sender can still stop it, and later among its details.
func (p *faxView) addNotes(j fax.Job, l *locale.Locale) {
	for _, n := range j.Notes {
		if p.May.Stop {
			p.Cautions = append(p.Cautions, n)
		} else {
			p.Facts = append(p.Facts, fact{l.T("Note"), l.Phrase(n)})
		}
	}
}

// facts builds the detail rows of a fax from name-value pairs, omitting empty values.
func facts(pairs ...string) (all []fact) {
	for i := 0; i+1 < len(pairs); i += 2 {
		if strings.Trim(pairs[i+1], " ,") != "" {
			all = append(all, fact{pairs[i], pairs[i+1]})
		}
	}
	return all
}

// sheets returns the template data for n fax pages whose images are under baseURL.
func sheets(baseURL string, n int) []sheet {
	all := make([]sheet, n)
	for i := range all {
		all[i] = sheet{Number: i + 1, Of: n, Picture: fmt.Sprintf("%s/%d.png", baseURL, i+1), Small: fmt.Sprintf("%s/%d-small.png", baseURL, i+1)}
	}
	return all
}
