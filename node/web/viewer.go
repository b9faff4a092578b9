package web

import (
	"cmp"
	"net/url"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// viewerPage is the data of the viewer, which shows one fax: beside its list, alone, or for marking.
type viewerPage struct {
	*faxView
	place        listPlace
	From         string // URL of the list from which the fax was opened
	ListName     string
	List         fax.List // in which the actions apply
	Can          map[string]bool
	Work         workView
	Tomorrow     string
	FailedReply  *faxView // the newest reply, if it has failed
	KeepsCover   bool     // a corrected number would not appear on the cover page
	MayFill      bool
	Destinations []fax.FilingDestination
	Holders      []holderRow
	PassOn       passOnForm
	Parts        []answerLink
	Answers      []answerLink
	GivenReply   string // see request.givenReply
	MayClaim     bool   // see fax.Reply.Claimable
	Replies      []replyNote
	Original     string // URL of the fax of which this one is a marked copy, if the user can see it

	Marking *markForm // only for "Fill in and sign"
}

// viewer serves /fax/ID, the page of a list with only the fax visible. The parameter "in" holds the
// URL of the list, by default the inbox.
func (r *request) viewer() error {
	place, err := r.listAt(cmp.Or(r.FormValue("in"), inboxEntry.Address))
	if err != nil {
		return err
	}
	if r.FormValue("fill") != "" {
		return r.fillIn(place)
	}
	return r.showList(place, true)
}

// newViewer loads a fax of a list. See viewFax for selected.
func (r *request) newViewer(id string, selected bool, place listPlace) (*viewerPage, error) {
	f, err := r.viewFax(id, selected)
	if err != nil {
		return nil, err
	}
	p := &viewerPage{
		faxView:  f,
		place:    place,
		From:     place.address(),
		ListName: r.T(place.name()),
		List:     listOf(r.listQuery(place)),
		Holders:  r.holderRows(f.received, place.at),
		Tomorrow: r.Now.In(r.Zone).AddDate(0, 0, 1).Format(time.DateOnly),
	}
	p.Work, err = r.viewWork(p.List, f.ID)
	if err != nil {
		return nil, err
	}
	p.Destinations, _ = r.visit.UsableDestinations(r.Context()) // after an error, the fax is shown without them
	if f.received.ID != "" {
		p.PassOn.From, p.PassOn.Only = r.visit.PassesFrom(r.Context(), f.ID)
	}
	p.Part, p.Parts, p.Can = r.describePart(f), r.partLinks(f), r.offered(p.List, f.ID, p.Work.Work)
	p.MayFill = f.Total > 0 && f.Order == nil && r.session().Rights.Has(fax.MaySend)
	if f.original != "" {
		if earlier, err := r.viewWork("", f.original); err == nil { // the user sees the original
			p.Original, p.Work.Latest = "/fax/"+f.original, append(earlier.Comments(), p.Work.Latest...)
		}
	}
	answers, _ := r.visit.Answers(r.Context(), f.ID) // after an error, the fax is shown without them
	p.Answers = r.answerLinks(f.ID, answers)
	if f.Received {
		replies, _ := r.visit.Replies(r.Context(), f.ID) // likewise
		p.Replies = r.replyNotes(f.ID, replies, p.Work.Tasks)
		p.GivenReply = r.givenReply(p)
		p.MayClaim = slices.ContainsFunc(replies, func(reply fax.Reply) bool { return reply.Claimable })
		if len(replies) > 0 && replies[0].State == fax.Undone && replies[0].ID != "" {
			p.FailedReply, _ = r.loadFax(replies[0].ID) // likewise
		}
	}
	if j := p.Correctable(); j != nil {
		can, err := r.visit.CanCorrectCover(r.Context(), j.ID)
		p.KeepsCover = err == nil && !can
	}
	return p, nil
}

// Correctable returns the outgoing fax whose number the viewer can correct, or nil.
func (p *viewerPage) Correctable() *faxView {
	if p.Received {
		return p.FailedReply
	}
	return p.faxView
}

// MayFile reports whether the user can file the fax, or a copy of an outgoing one.
func (p *viewerPage) MayFile() bool { return len(p.Destinations) > 0 && p.Total > 0 && p.Order == nil }

// Junk reports whether the fax is shown as junk.
func (p *viewerPage) Junk() bool { return p.received.Junk || p.place.kind.tray == "junk" }

// InList returns the URL of a fax beside the same list.
func (p *viewerPage) InList(id string) string { return p.place.faxAddress(id) }

// Large returns the URL of the fax without its list.
func (p *viewerPage) Large() string {
	return "/fax/" + url.PathEscape(p.ID) + "?" + url.Values{"in": {p.From}}.Encode() + p.FoundAt
}
