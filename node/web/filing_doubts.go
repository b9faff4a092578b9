package web

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

const maxDoubts = 5 // in one question

// missedCuts describes the pages that differ from the typed values of their part, or that name different people if the
// destination has no lookup. With one, the desk compares the pages with the chosen person.
func (r *request) missedCuts(p *filingPage) (doubts []string) {
	reading := r.reading(p.ID)
	values := map[string][]fax.FieldSuggestion{} // by destination
	for _, part := range p.Parts {
		to := part.Destination
		if to == "" || part.People != nil && part.Shown == nil { // the desk refuses a part without a person
			continue
		}
		if _, ok := values[to]; !ok {
			values[to], _, _ = r.visit.SuggestFields(r.Context(), p.ID, to) // filing does not need them
		}
		doubt := r.otherInput(part, values[to])
		if part.People == nil {
			doubt = cmp.Or(r.otherName(part, reading), doubt)
		}
		if doubt != "" {
			doubts = append(doubts, doubt)
		}
	}
	if len(doubts) > maxDoubts {
		doubts = append(doubts[:maxDoubts], r.T("There are more such pages."))
	}
	return doubts
}

// otherName describes two pages of the part that name different people.
func (r *request) otherName(part *filingPart, reading *fax.Reading) string {
	var last search.NamedPage
	lastPage := 0
	for _, page := range part.Pages {
		named, ok := textOf(reading, page).Named()
		if !ok {
			continue
		}
		if lastPage != 0 && named.Differs(last) {
			return r.T("Page %d names “%s”, but page %d names “%s”.", lastPage, last.Name, page, named.Name)
		}
		last, lastPage = named, page
	}
	return ""
}

// otherInput describes a page of the part that shows another value than was entered.
func (r *request) otherInput(part *filingPart, found []fax.FieldSuggestion) string {
	for _, input := range part.Inputs {
		if input.Pattern == "" || input.Value == "" {
			continue
		}
		if s, ok := otherValue(found, part.Pages, input); ok {
			return r.T("Page %d shows %s, but would be filed under %s.", s.Page, s.Value, input.Name+" "+input.Value)
		}
	}
	return ""
}

// otherValue returns a value on one of the pages that lacks the input's own. A single value that the user has
// corrected is none.
func otherValue(all []fax.FieldSuggestion, pages []int, input *filingInput) (fax.FieldSuggestion, bool) {
	elsewhere := func(s fax.FieldSuggestion) bool { return s.Field != input.Name || !slices.Contains(pages, s.Page) }
	all = slices.DeleteFunc(slices.Clone(all), elsewhere)
	for _, s := range all {
		confirms := func(x fax.FieldSuggestion) bool { return x.Page == s.Page && x.Value == input.Value }
		differs := func(x fax.FieldSuggestion) bool { return x.Page != s.Page && x.Value != s.Value }
		if !slices.ContainsFunc(all, confirms) && slices.ContainsFunc(all, differs) {
			return s, true
		}
	}
	return fax.FieldSuggestion{}, false
}
