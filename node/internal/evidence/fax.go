package evidence

import (
	"cmp"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Fax holds the pages of a received fax, with the people whom they name in one register.
type Fax struct {
	Pages      []*Page // none if the text was not recognized
	Pending    bool    // the text or the people are still to come
	Incomplete bool    // the register may have further people
	HasCases   bool    // the register cannot be searched by date of birth
}

// All returns the numbers of the pages that have been read.
func (f Fax) All() (numbers []int) {
	for i := range f.Pages {
		numbers = append(numbers, i+1)
	}
	return numbers
}

// page returns a page, counted from 1. It is empty if its text was not recognized.
func (f Fax) page(number int) *Page {
	if number > len(f.Pages) {
		return NewPage(fax.PageReading{}, nil, time.Time{})
	}
	return f.Pages[number-1]
}

// person returns the record of a person with all its names and numbers, if a page names it.
func (f Fax) person(found fax.FoundPerson) Person {
	x := NewPerson(found)
	for _, p := range f.Pages {
		i := slices.IndexFunc(p.People, x.Is)
		if i >= 0 {
			x.Numbers, x.Names = p.People[i].Numbers, append(x.Names[:1], p.People[i].Names...)
		}
	}
	x.IsCase = f.HasCases && x.Born == ""
	return x
}

// Check compares the pages of a paper with a person.
func (f Fax) Check(pages []int, person fax.FoundPerson) Finding {
	switch {
	case f.Pending:
		return Finding{Evidence: fax.EvidenceUnchecked, Doubt: Unchecked}
	case len(f.Pages) == 0:
		return Finding{Evidence: fax.EvidenceUnchecked}
	}
	x := f.person(person)
	var all []Finding
	var nameless []int
	for _, number := range pages {
		found := f.page(number).judge(x)
		found.Page = number
		own := f.page(number).firstWholeMention(x)
		if own.whole && !slices.Contains(found.Places, own.box) {
			found.Places = append(found.Places, own.box)
		}
		all = append(all, found)
		if !f.page(number).firstMention(x).isName() {
			nameless = append(nameless, number)
		}
	}
	result := slices.MaxFunc(all, func(a, b Finding) int { return a.weight() - b.weight() })
	result.Further = slices.DeleteFunc(all, func(other Finding) bool { return !other.isForeign() || other.Page == result.Page })
	result.Evidence, result.Nameless = fax.EvidenceUnconfirmed, nameless
	switch {
	case result.Doubt == NoDoubt:
		result.Evidence = fax.EvidenceConfirmed
	case result.Doubt == NotFound && x.IsCase: // letters seldom have the number of a case or customer
		result.Doubt = NoDoubt
	}
	return result
}

// OthersPage returns the first of the pages that confirms somebody else and not the person, or 0.
func (f Fax) OthersPage(pages []int, person fax.FoundPerson) int {
	x := f.person(person)
	for _, number := range pages {
		p := f.page(number)
		if slices.ContainsFunc(p.People, p.confirms) && !p.confirms(x) {
			return number
		}
	}
	return 0
}

// Candidates returns the people whom the pages name. Those whom a page confirms come first.
func (f Fax) Candidates(pages []int) []fax.FoundPerson {
	var people []Person
	for _, number := range pages {
		p := f.page(number)
		for _, x := range p.People {
			i := slices.IndexFunc(people, x.Is)
			if i < 0 {
				i, people = len(people), append(people, x)
			}
			people[i].Pages = append(people[i].Pages, number)
			if p.confirms(x) {
				people[i].ConfirmedOn = append(people[i].ConfirmedOn, number)
			}
		}
	}
	found := []fax.FoundPerson{}
	for _, x := range people {
		found = append(found, x.FoundPerson)
	}
	slices.SortStableFunc(found, func(a, b fax.FoundPerson) int {
		return cmp.Compare(min(len(b.ConfirmedOn), 1), min(len(a.ConfirmedOn), 1))
	})
	return found
}

// Cuts returns those of the pages that start with another person than the nearest earlier one that starts with somebody.
// There is no cut if that page names this person too, as with a relative above the patient. A cover page that names only
// the new person follows the cut.
//
// Cuts also returns the pages that start with nobody and are foreign to the earlier person, or else to the first one.
// Many of these only continue a letter.
func (f Fax) Cuts(pages []int) (cuts, foreign []int) {
	first := slices.IndexFunc(pages, func(number int) bool { return f.page(number).owner() != nil })
	if first < 0 {
		return nil, nil
	}
	previous := f.page(pages[first])
	for i, number := range pages {
		p, earlier := f.page(number), previous.owner()
		owner := p.owner()
		switch {
		case owner == nil && p.judge(*earlier).isForeign():
			foreign = append(foreign, number)
		case owner == nil:
		case slices.ContainsFunc(previous.People, owner.Is):
			previous = p
		default:
			cover := f.page(pages[i-1])
			if cover != previous && cover.firstMention(*owner).isName() && !cover.firstMention(*earlier).isName() {
				number = pages[i-1]
				foreign = slices.DeleteFunc(foreign, func(marked int) bool { return marked == number })
			}
			cuts, previous = append(cuts, number), p
		}
	}
	return cuts, foreign
}
