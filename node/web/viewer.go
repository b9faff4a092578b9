package web

import (
	"cmp"
	"net/url"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// viewerPage is the data of the viewer, which shows one fax: beside its list, alone, or for marking.
type viewerPage struct {
	*faxView
	place    listPlace
	From     string // URL of the list from which the fax was opened
	ListName string
	List     fax.List // in which the actions apply
	Can      map[string]bool
	MayFill  bool
	Holders  []holderRow
	PassOn   passOnForm
	Parts    []answerLink
	Answers  []answerLink
	Replies  []replyNote
	Original string // URL of the fax of which this one is a marked copy, if the user can see it

	Marking *markForm // only for "Fill in and sign"
}

// viewer serves /fax/ID, the page of a list with only the fax visible. The parameter "in" holds the
// URL of the list, by default To do.
func (r *request) viewer() error {
	from, err := url.Parse(localURL(cmp.Or(r.FormValue("in"), "/"+toDoPath)))
	if err != nil {
		return formError(err)
	}
	at, kind, ok := listAt(from)
	if !ok {
		return fax.Errorf(fax.NotFound, "Page not found. Check the address.")
	}
	filter, err := parseListFilter(from.Query(), r.Zone)
	if err != nil {
		return err
	}
	place := listPlace{at, kind, filter}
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
	p := &viewerPage{faxView: f, place: place, From: place.address(), ListName: place.name(r.Locale), List: listOf(place.query(r.Locale)), Holders: r.holderRows(f.received, place.at)}
	if f.received.ID != "" {
		p.PassOn.From, p.PassOn.Only = r.visit.PassesFrom(r.Context(), f.ID)
	}
	p.Part, p.Parts, p.Can = r.describePart(f), r.partLinks(f), r.offered(p.List, f.ID)
	p.MayFill = f.Total > 0 && f.Order == nil && r.session().Rights.Has(fax.MaySend)
	if f.original != "" {
		if earlier, err := r.commentRows(f.original); err == nil { // the user sees the original
			p.Original, p.Comments = "/fax/"+f.original, append(earlier, p.Comments...)
		}
	}
	p.Answers, _ = r.answerLinks(f.ID) // after an error, the fax is shown without them
	if f.Received {
		p.Replies = r.replyNotes(f.ID)
	}
	return p, nil
}

// InList returns the URL of a fax beside the same list.
func (p *viewerPage) InList(id string) string { return p.place.faxAddress(id) }

// Large returns the URL of the fax without its list.
func (p *viewerPage) Large() string {
	address, _ := url.Parse("/fax/" + url.PathEscape(p.ID) + p.FoundAt) // both parts are escaped
	query := address.Query()
	query.Set("in", p.From)
	address.RawQuery = query.Encode()
	return address.String()
}

// listAt is the inverse of cabinet.address.
func listAt(address *url.URL) (at cabinet, kind listKind, ok bool) {
	for _, kind := range listKinds {
		prefix, found := strings.CutSuffix(address.Path, "/"+kind.path)
		department, named := strings.CutPrefix(prefix, "/d/")
		if found && named {
			return cabinet{department: department}, kind, true
		} else if found && slices.Contains([]string{"", "/all"}, prefix) {
			return cabinet{all: prefix != ""}, kind, true
		}
	}
	return at, kind, false
}
