package web

import (
	"cmp"
	"net/http"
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
	Answers  []answerLink
	Original string // URL of the fax of which this one is a marked copy, if the user can see it

	// Only for "Fill in and sign":
	Marking *markForm
	Next    string // URL of the next fax in the list, or of the list after its last fax
}

// markForm is the form that sends a marked copy of a fax.
type markForm struct {
	Order               string // ID of the new fax
	Cover               bool
	Number, Name, Label string // of the sender of a received fax; "" if there is no way to reply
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
	p.Part, p.Can = r.describePart(f), r.offered(p.List, f.ID)
	p.MayFill = f.Total > 0 && f.Order == nil && r.session().Rights.Has(fax.MaySend)
	if f.original != "" && r.faxName(f.original) != "" {
		p.Original = "/fax/" + f.original
	}
	p.Answers, _ = r.answerLinks(f.ID) // after an error, the fax is shown without them
	return p, nil
}

// fillIn shows a fax with the marking tools.
func (r *request) fillIn(place listPlace) error {
	p, err := r.newViewer(r.PathValue("id"), true, place)
	if err != nil {
		return err
	}
	if !p.MayFill {
		http.Redirect(r.w, r.Request, p.Large(), http.StatusSeeOther)
		return nil
	}
	p.Marking, p.Next = r.markForm(p.faxView), p.From
	q := place.query(r.Locale)
	q.After, q.Limit = &fax.Place{At: p.at, ID: p.ID}, 1
	if next, _ := r.visit.SearchFaxes(r.Context(), q); len(next) > 0 { // after an error, the list will do
		p.Next = place.faxAddress(next[0].Place().ID)
	}
	return r.render(http.StatusOK, "fill", r.T("Fill in and sign")+", "+p.Name, "", p)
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

func (r *request) markForm(f *faxView) *markForm {
	profile, _ := r.visit.Profile(r.Context()) // the desk still applies a locked cover page
	form := &markForm{Order: r.cfg.NewID(), Cover: newDraft(profile).Cover}
	if reply, err := url.Parse(f.Sender.Reply); err == nil {
		form.Number, form.Name = reply.Query().Get("number"), reply.Query().Get("name")
	}
	if form.Label = form.Name; !strings.HasPrefix(form.Number, replyPrefix) {
		form.Label = appendNumber(form.Name, r.InlinePhone(form.Number))
	}
	return form
}
