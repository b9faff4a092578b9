package web

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

// filingPage is the screen on which a received fax is split and filed. These fields of its URL or form define the parts:
//
//	only  the pages on the screen; all by default
//	page  a page that starts a part
//	cuts  several such pages, separated by spaces
//	omit  a page that is left out
//	to-N  the destination of the parts from page N on; empty for the inbox
type filingPage struct {
	*faxView
	Form         url.Values
	Sheets       []filingSheet
	Parts        []*filingPart
	Destinations []fax.FilingDestination
	Work         workView
	List         fax.List
	Back         string // URL of the fax in its list
	Pending      string // says why more suggestions or candidates may follow
	Proposed     []int  // the pages before which a cut is proposed
	Wrong        string
	place        listPlace
	comparisons  map[string]comparison // by destination
}

type filingSheet struct {
	sheet
	Cut, Omitted bool
	Filed        bool     // earlier
	Confirmed    bool     // it confirms a registered person
	Foreign      bool     // it confirms nobody, and seems to be about somebody else than the pages before it
	Proposed     bool     // a cut before it is
	Part         string   // see filingPart.Key
	Name         string   // of the person whom the page confirms, or else labels as the patient
	Values       []string // its values for fields with a pattern; they show where to cut
}

type filingPart struct {
	fax.Paper
	// Key is derived from the pages and the destination, and starts the names of the part's inputs. A value
	// therefore never applies to other pages than those for which it was entered.
	Key    string
	Name   string
	People *personChoice // nil unless the destination has a lookup
	Inputs []*filingInput
}

type filingInput struct {
	fax.FilingField
	Value, Wrong string
	Suggestions  []valueSuggestion
}

type valueSuggestion struct {
	fax.FieldSuggestion
	Picture string
}

// Filed returns the number of parts that have a destination.
func (p *filingPage) Filed() (n int) {
	for _, part := range p.Parts {
		if part.Destination != "" {
			n++
		}
	}
	return n
}

// loadFilingPage returns the screen with the parts and values of the request, but without suggestions.
func (r *request) loadFilingPage() (*filingPage, error) {
	place, err := r.listAt(cmp.Or(r.FormValue("in"), inboxEntry.Address))
	if err != nil {
		return nil, err
	}
	f, err := r.viewFax(r.PathValue("id"), false)
	if err != nil {
		return nil, err
	}
	if !f.Received {
		return nil, fax.Errorf(fax.NotFound, "Page not found.")
	}
	p := &filingPage{
		faxView:     f,
		Form:        r.Form,
		List:        listOf(r.listQuery(place)),
		Back:        place.faxAddress(f.ID),
		place:       place,
		comparisons: map[string]comparison{},
	}
	p.Work, err = r.viewWork(p.List, f.ID)
	if err != nil {
		return nil, err
	}
	p.Destinations, err = r.visit.UsableDestinations(r.Context())
	if err != nil && fax.KindOf(err) != fax.Unsupported {
		return nil, err
	}
	p.divide()
	for _, part := range p.Parts {
		part.Name, part.Title, part.Fields = r.namePages(part.Pages), r.field(part.Key), map[string]string{}
		r.loadPersonChoice(part, p.destination(part.Destination))
		for _, field := range p.destination(part.Destination).Fields {
			if field.FilledWith != "" {
				continue
			}
			part.Fields[field.Name] = r.field(part.Key + field.Name)
			part.Inputs = append(part.Inputs, &filingInput{FilingField: field, Value: part.Fields[field.Name]})
		}
	}
	return p, nil
}

func (p *filingPage) destination(name string) fax.FilingDestination {
	return destinationNamed(p.Destinations, name)
}

// destinationNamed returns the destination of that name, or the zero value.
func destinationNamed(all []fax.FilingDestination, name string) fax.FilingDestination {
	for _, d := range all {
		if d.Name == name {
			return d
		}
	}
	return fax.FilingDestination{}
}

// firstDestination returns the name of the destination of the first part.
func (p *filingPage) firstDestination() string {
	for _, s := range p.Pages {
		if field := fmt.Sprint("to-", s.Number); p.Form.Has(field) {
			return p.Form.Get(field)
		}
	}
	if len(p.Destinations) == 1 {
		return p.Destinations[0].Name
	}
	return p.Work.Failed.Destination
}

// divide sets Sheets and Parts from Form.
func (p *filingPage) divide() {
	to, starts := p.firstDestination(), true
	cuts := append(strings.Fields(p.Form.Get("cuts")), p.Form["page"]...)
	for _, s := range p.Pages {
		number := strconv.Itoa(s.Number)
		if p.Form.Has("only") && !slices.Contains(p.Form["only"], number) {
			continue
		}
		if p.Form.Has("to-" + number) {
			to = p.Form.Get("to-" + number)
		}
		x := filingSheet{sheet: s, Cut: slices.Contains(cuts, number), Omitted: slices.Contains(p.Form["omit"], number)}
		x.Filed = slices.Contains(p.Work.FiledPages, s.Number)
		p.Sheets, starts = append(p.Sheets, x), starts || x.Cut
		if x.Omitted {
			continue
		}
		if starts {
			p.Parts, starts = append(p.Parts, &filingPart{Paper: fax.Paper{Destination: p.destination(to).Name}}), false
		}
		part := p.Parts[len(p.Parts)-1]
		part.Pages = append(part.Pages, s.Number)
	}
	for _, part := range p.Parts {
		part.Key = "p" + formID(part.Destination, fmt.Sprint(part.Pages), nil)
		for _, page := range part.Pages {
			p.sheet(page).Part = part.Key
		}
	}
}

func (p *filingPage) sheet(page int) *filingSheet {
	return &p.Sheets[slices.IndexFunc(p.Sheets, func(s filingSheet) bool { return s.Number == page })]
}

// describeParts adds what the pages of each part show. Nothing from a page is filled in, because it may be another
// organisation's number or another person's.
func (r *request) describeParts(p *filingPage) {
	reading := cmp.Or(r.reading(p.ID), &fax.Reading{})
	for i, s := range p.Sheets {
		p.Sheets[i].Name = textOf(reading, s.Number).Caption().Person
	}
	r.listPeople(p, reading)
	found := map[string][]fax.FieldSuggestion{}
	for _, part := range p.Parts {
		if _, ok := found[part.Destination]; !ok && len(part.Inputs) > 0 {
			all, state, _ := r.visit.SuggestFields(r.Context(), p.ID, part.Destination) // the user can still type the values
			found[part.Destination] = all
			if state == fax.ReadingPending {
				p.Pending = r.T("The pages are still being read.")
			}
		}
		for _, input := range part.Inputs {
			for _, s := range found[part.Destination] {
				if s.Field == input.Name && slices.Contains(part.Pages, s.Page) {
					p.suggest(input, s, reading.Page(s.Page).Turn())
				}
			}
			if !slices.Contains(r.PostForm["part"], part.Key) {
				input.Value = p.failedValue(part, input.Name)
			}
		}
	}
}

func textOf(reading *fax.Reading, page int) search.Text {
	return search.TextOf(&fax.Reading{Pages: []fax.PageReading{*reading.Page(page)}})
}

// Whose returns the names on the pages of a part.
func (p *filingPage) Whose(part *filingPart) string {
	const maxNames = 3
	var names []string
	for _, page := range part.Pages {
		name := p.sheet(page).Name
		if name != "" && !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	if len(names) > maxNames {
		names = append(names[:maxNames], "…")
	}
	return strings.Join(names, " · ")
}

// suggest adds s to an input and to its page, which list each value once. The input lists doubtful values last.
// degrees turns the text upright.
func (p *filingPage) suggest(input *filingInput, s fax.FieldSuggestion, degrees int) {
	if x := p.sheet(s.Page); input.Pattern != "" && !slices.Contains(x.Values, s.Value) {
		x.Values = append(x.Values, s.Value)
	}
	offers := input.Suggestions
	if !s.Doubtful {
		offers = slices.DeleteFunc(offers, func(old valueSuggestion) bool { return old.Value == s.Value && old.Doubtful })
	}
	if slices.ContainsFunc(offers, func(old valueSuggestion) bool { return old.Value == s.Value }) {
		return
	}
	at := slices.IndexFunc(offers, func(old valueSuggestion) bool { return old.Doubtful })
	if at < 0 || s.Doubtful {
		at = len(offers)
	}
	input.Suggestions = slices.Insert(offers, at, valueSuggestion{s, excerptURL(p.ID, s.Page, s.Box, degrees)})
}

// failedValue returns the value that the user has entered for a field in the failed filing of the same pages, or "".
func (p *filingPage) failedValue(part *filingPart, field string) string {
	for _, earlier := range p.Work.Failed.Fields {
		if earlier.Name == field && part.Destination == p.Work.Failed.Destination && len(part.Pages) == p.Total {
			return earlier.Value
		}
	}
	return ""
}
