package web

import (
	"encoding/json"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// personChoice is the list from which the user chooses whose paper a part is. Its inputs have the part's key and these
// suffixes, which no field can have:
//
//	=person    the Token of the chosen row
//	=named     the Token of the row that the screen has named
//	=search    the text to search for
//	=override  the findingView.ID of a doubt that the user has ticked
type personChoice struct {
	Field    string // gets the number
	Rows     []foundRow
	Chosen   foundRow // zero if there is none
	Search   string
	Searched bool // Rows are the result of Search
	Note     string
	Wrong    string
}

type foundRow struct {
	fax.FoundPerson
	Token    string // the person as JSON; the desk compares it with the records system
	Birthday string
	Title    string // the name and the date of birth
	Where    string // the pages that name the person
	// AlsoNamed is set in the first row of the candidates whom no page confirms.
	AlsoNamed bool
	Finding   findingView
}

func (r *request) foundRow(p fax.FoundPerson) foundRow {
	token, _ := json.Marshal(fax.FoundPerson{Number: p.Number, Name: p.Name, Given: p.Given, Born: p.Born}) // it has only strings
	row := foundRow{FoundPerson: p, Token: string(token), Birthday: p.Born, Title: p.FullName()}
	if day, err := time.Parse(time.DateOnly, p.Born); err == nil {
		row.Birthday = r.Day(day)
	}
	if row.Birthday != "" {
		row.Title += ", " + row.Birthday
	}
	if len(p.Pages) > 0 {
		row.Where = r.namePages(p.Pages)
	}
	return row
}

// loadPersonChoice gives a part the posted choice, if its destination has a lookup. A search takes the choice back.
func (r *request) loadPersonChoice(part *filingPart, to fax.FilingDestination) {
	field, ok := to.NumberField()
	if !ok {
		return
	}
	part.People = &personChoice{Field: field.Name, Search: r.field(part.Key + "=search")}
	var chosen fax.FoundPerson
	if json.Unmarshal([]byte(r.field(part.Key+"=person")), &chosen) == nil && r.field("search") != part.Key {
		part.People.Chosen, part.Shown, part.Fields[field.Name] = r.foundRow(chosen), &chosen, chosen.Number
	}
}

// Named returns the person of the only part that is filed, or "".
func (p *filingPage) Named() string {
	for _, part := range p.Parts {
		if part.People != nil && p.Filed() == 1 {
			return part.People.Chosen.Title
		}
	}
	return ""
}

// hasUnnamedChoice reports whether the user has chosen a person whom the screen has not named, as without scripts.
func (r *request) hasUnnamedChoice(part *filingPart) bool {
	return part.People != nil && part.People.Chosen.Token != r.field(part.Key+"=named")
}

// listPeople adds the candidates of each part, or the result of its search.
func (r *request) listPeople(p *filingPage, reading *fax.Reading) {
	for _, part := range p.Parts {
		c := part.People
		if c == nil {
			continue
		}
		compared := r.compare(p, part.Destination, candidateWait)
		people := compared.Candidates(part.Pages)
		switch {
		case compared.err != nil:
			c.Wrong = r.errorText(r.Request, r.Locale, compared.err)
		case compared.Pending:
			p.Pending = r.T("Looking for the people on the pages…")
		case compared.Incomplete:
			c.Note = r.T("The list may be incomplete.")
		case len(people) == 0 && !reading.OCR:
			c.Note = r.T("The text of these pages has not been read. Search for the person.")
		case len(people) == 0:
			c.Note = r.T("No record matches the text of these pages. Search for the person.")
		}
		p.markSheets(part, compared)
		if r.field("search") == part.Key && c.Search != "" {
			people = r.searchPeople(p, part, people)
		}
		r.setRows(c, people)
		for i, row := range c.Rows {
			c.Rows[i].Finding = r.viewFinding(p, part, row, reading)
		}
		i := slices.IndexFunc(people, func(x fax.FoundPerson) bool { return x.ConfirmedOn == nil })
		if i >= 0 && !c.Searched {
			c.Rows[i].AlsoNamed = true
		}
	}
}

// setRows lists people, and the chosen person in any case. A number tells apart those who share a name and a date of birth.
func (r *request) setRows(c *personChoice, people []fax.FoundPerson) {
	for _, person := range people {
		row := r.foundRow(person)
		isDouble := func(p fax.FoundPerson) bool {
			return p.Number != row.Number && p.FullName() == row.FullName() && p.Born == row.Born
		}
		if slices.ContainsFunc(people, isDouble) {
			row.Title += " · " + row.Number
		}
		if row.Token == c.Chosen.Token {
			c.Chosen = row
		}
		c.Rows = append(c.Rows, row)
	}
	if c.Chosen.Token != "" && !slices.ContainsFunc(c.Rows, func(row foundRow) bool { return row.Token == c.Chosen.Token }) {
		c.Rows = append(c.Rows, c.Chosen)
	}
}

// searchPeople returns the result of the part's search, with its confirmed candidates. Without a result, it returns all candidates.
func (r *request) searchPeople(p *filingPage, part *filingPart, candidates []fax.FoundPerson) []fax.FoundPerson {
	c := part.People
	found, err := r.visit.SearchPeople(r.Context(), p.ID, part.Destination, c.Search)
	c.Note, c.Wrong, c.Searched = "", "", len(found.People) > 0
	switch {
	case err != nil:
		c.Wrong = r.errorText(r.Request, r.Locale, err)
	case found.Incomplete:
		c.Note = r.T("The list may be incomplete.")
	case !c.Searched:
		c.Wrong = r.T("Nobody was found. Try three letters of the surname with the date of birth. A new person must be registered first.")
	}
	if !c.Searched {
		return candidates
	}
	people := found.People
	for _, candidate := range slices.Backward(candidates) {
		i := slices.IndexFunc(people, func(x fax.FoundPerson) bool { return x.Number == candidate.Number })
		switch {
		case i >= 0: // before any namesake, and as the register has the person now
			person := people[i]
			person.Pages = candidate.Pages
			people = slices.Insert(slices.Delete(people, i, i+1), 0, person)
		case candidate.ConfirmedOn != nil:
			people = append(people, candidate)
		}
	}
	return people
}
