package web

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/search"
)

const maxDoubts = 5 // in one question

// missedCuts describes the pages that seem to belong to somebody else than their part.
func (r *request) missedCuts(p *filingPage) (doubts []string) {
	reading := r.reading(p.ID)
	values, people := map[string][]fax.FieldSuggestion{}, map[string]fax.FoundPeople{} // by destination
	for _, part := range p.Parts {
		to := part.Destination
		if to == "" || part.People != nil && part.Shown == nil { // the desk refuses a part without a person
			continue
		}
		if _, ok := values[to]; !ok { // filing needs neither result
			values[to], _, _ = r.visit.SuggestFields(r.Context(), p.ID, to)
			if part.People != nil {
				people[to], _ = r.visit.Candidates(r.Context(), p.ID, to, 0)
			}
		}
		if part.Shown == nil {
			doubts = append(doubts, cmp.Or(r.otherName(part, reading), r.otherInput(part, values[to])))
			continue
		}
		for _, page := range part.Pages {
			doubts = append(doubts, r.otherPerson(part, page, textOf(reading, page), candidatesOn(people[to].People, page)))
		}
		doubts = append(doubts, r.otherInput(part, values[to]))
	}
	doubts = slices.DeleteFunc(doubts, func(doubt string) bool { return doubt == "" })
	if len(doubts) > maxDoubts {
		doubts = append(doubts[:maxDoubts], r.T("There are more such pages."))
	}
	return doubts
}

// otherPerson says why a page of the part may concern somebody else than the chosen person, or returns "". A name after
// a label decides, because the page may also name relatives.
func (r *request) otherPerson(part *filingPart, page int, text search.Text, candidates []fax.FoundPerson) string {
	names := func(other string) string {
		return r.T("Page %d names %s, but would be filed for %s.", page, other, part.People.Chosen.Title)
	}
	label, _ := text.Named()
	fits := func(p fax.FoundPerson) bool { return !label.Labelled || label.Fits(p.Name, p.Given) }
	isChosen := func(p fax.FoundPerson) bool { return p.Number == part.Shown.Number }
	i := slices.IndexFunc(candidates, fits)
	switch {
	case i >= 0 && !slices.ContainsFunc(candidates, isChosen):
		return names(r.foundRow(candidates[i]).Title)
	case !fits(*part.Shown):
		return names(label.Name)
	case label.Labelled || part.Shown.Born == "":
		return ""
	}
	isTheirs := func(day time.Time) bool { return strings.HasPrefix(day.Format(time.DateOnly), part.Shown.Born) }
	for _, born := range text.BirthDates(r.Now.Year()) {
		if !slices.ContainsFunc(born.Days, isTheirs) {
			printed := strings.Trim(strings.Join(text.Words()[born.First:born.Last+1], " "), "*(),.;")
			return r.T("Page %d has the date of birth %s. Check that the page is about %s.", page, printed, part.People.Chosen.Title)
		}
	}
	return ""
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
