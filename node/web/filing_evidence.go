package web

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/evidence"
)

// candidateWait is how long the screen waits for a slow records system. It then appears without candidates, and polls.
const candidateWait = time.Second

// maxFurtherDoubts is the number of foreign pages, after the first, that are described one by one.
const maxFurtherDoubts = 2

// comparison is the result of comparing a fax with the records system of a destination.
type comparison struct {
	evidence.Fax
	err error
}

// compare returns the comparison for a destination. It asks the desk once for each request.
func (r *request) compare(p *filingPage, destination string, wait time.Duration) comparison {
	c, ok := p.comparisons[destination]
	if !ok {
		c.Fax, c.err = r.visit.Evidence(r.Context(), p.ID, destination, wait)
		c.Pending = c.Pending || c.err != nil
		p.comparisons[destination] = c
	}
	return c
}

// findingView shows the evidence.Finding for one person and part.
type findingView struct {
	// ID changes with the person and the doubt. It is the value of the check box that overrides the doubt, so that a
	// tick never covers a doubt that the user has not seen.
	ID       string
	Text     string
	Doubtful bool
	Found    bool
	Page     int
	Images   []string // URLs
	Notes    []string // about the other pages
}

func findingID(token string, f evidence.Finding) string {
	var doubts string
	for _, x := range append([]evidence.Finding{f}, f.Further...) {
		doubts += fmt.Sprintln(x.Doubt, x.Page, x.Other.Number)
	}
	return formID(token, doubts, nil)
}

// overridesDoubt reports whether the user has ticked the present doubt about the person of a part.
func (r *request) overridesDoubt(p *filingPage, part *filingPart) bool {
	ticks := r.PostForm[part.Key+"=override"]
	if part.Shown == nil || ticks == nil {
		return false
	}
	return slices.Contains(ticks, findingID(part.People.Chosen.Token, r.compare(p, part.Destination, 0).Check(part.Pages, *part.Shown)))
}

func (r *request) viewFinding(p *filingPage, part *filingPart, row foundRow, reading *fax.Reading) findingView {
	compared := r.compare(p, part.Destination, candidateWait)
	f := compared.Check(part.Pages, row.FoundPerson)
	v := findingView{
		ID:       findingID(row.Token, f),
		Text:     r.describeFinding(f, row),
		Doubtful: f.Doubt != evidence.NoDoubt,
		Found:    f.Evidence == fax.EvidenceConfirmed,
		Page:     f.Page,
	}
	if f.Page != 0 {
		v.Images = evidenceURLs(p.ID, f.Page, f.Places, reading.Page(f.Page).Turn())
	}
	if compared.err != nil {
		v.Text = r.T("The pages could not be checked. Look at them yourself.")
	}
	var rest []int
	for i, further := range f.Further {
		if i < maxFurtherDoubts {
			v.Notes = append(v.Notes, r.describeFinding(further, row))
		} else {
			rest = append(rest, further.Page)
		}
	}
	switch {
	case rest != nil:
		v.Notes = append(v.Notes, r.T("Also doubtful: %s", r.namePages(rest)))
	case v.Found && f.Nameless != nil:
		v.Notes = append(v.Notes, r.T("Without the name: %s", r.namePages(f.Nameless)))
	}
	return v
}

func (r *request) describeFinding(f evidence.Finding, row foundRow) string {
	other := r.foundRow(f.Other)
	switch f.Doubt {
	case evidence.Unchecked:
		return r.T("The pages have not been checked yet. Look at them yourself.")
	case evidence.NotFound:
		return r.T("No page starts with both this name and this date of birth.")
	case evidence.OtherPerson:
		return r.T("Page %d fits another record: %s.", f.Page, other.Title+" · "+other.Number)
	case evidence.AlsoNamed:
		return r.T("Page %d also names %s.", f.Page, other.Title)
	case evidence.SecondBirth:
		return r.T("Page %d also has the date of birth %s.", f.Page, f.Printed)
	case evidence.OtherDate:
		return r.T("The first date of birth on page %d seems to be %s. The record has %s.", f.Page, f.Printed, cmp.Or(row.Birthday, "–"))
	case evidence.OtherName:
		return r.T("Page %d names “%s”.", f.Page, f.Printed)
	case evidence.NameLater:
		return r.T("Page %d may name a relative first.", f.Page)
	case evidence.NoName:
		return r.T("Page %d has %s, but this name was not read with it.", f.Page, f.Printed)
	}
	switch {
	case f.Evidence == fax.EvidenceUnchecked:
		return r.T("Pages not checked")
	case f.Evidence == fax.EvidenceUnconfirmed:
		return r.T("No page has both this name and this number.")
	case f.ByNumber:
		return r.T("Name and number found")
	}
	return r.T("Name and date of birth found")
}

// markSheets shows on each page of a part whom it confirms, whether it seems to be somebody else's, and where to cut.
func (p *filingPage) markSheets(part *filingPart, c comparison) {
	for _, person := range c.Candidates(part.Pages) {
		for _, page := range person.ConfirmedOn {
			p.sheet(page).Name, p.sheet(page).Confirmed = person.FullName(), true
		}
	}
	cuts, foreign := c.Cuts(part.Pages)
	for _, page := range cuts {
		p.sheet(page).Proposed = true
	}
	for _, page := range foreign {
		p.sheet(page).Foreign = true
	}
	p.Proposed = append(p.Proposed, cuts...)
}
