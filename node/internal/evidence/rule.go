package evidence

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Doubt is the reason why a user must look at a paper before it is filed.
type Doubt int

// The doubts. Those from OtherPerson on make a page foreign.
const (
	NoDoubt   Doubt = iota
	Unchecked       // the pages have not been compared with the register yet
	NotFound        // no page has both the name and the date of birth

	OtherPerson // the page confirms Finding.Other
	AlsoNamed   // the page also names Finding.Other, with their date of birth or number
	SecondBirth // the page also has the date of birth Finding.Printed, which may be the patient's
	OtherDate   // the page's first date of birth, Finding.Printed, is not the person's
	OtherName   // the page labels the name Finding.Printed
	NameLater   // the page has the surname first without the given name, as a relative's would be
	NoName      // the page has the person's date of birth or number, Finding.Printed, but not their name
)

// Finding is the result of comparing a paper with a person.
type Finding struct {
	Evidence fax.Evidence
	Doubt    Doubt
	Page     int       // the page that causes the doubt, or else the first with the name; counted from 1, and 0 for none
	Places   []fax.Box // of the name and of the date or number on that page, upright
	ByNumber bool      // the page has the person's number before any date of birth
	Printed  string
	Other    fax.FoundPerson
	Further  []Finding // those of the paper's other foreign pages
	Nameless []int     // the pages that lack the person's name
}

func (f Finding) isForeign() bool { return f.Doubt >= OtherPerson }

// weight orders the findings of a paper's pages. The first with the greatest weight stands for the paper.
func (f Finding) weight() int {
	switch {
	case f.Doubt == OtherPerson:
		return 4
	case f.isForeign():
		return 3
	case f.Doubt == NoDoubt:
		return 2
	}
	return min(len(f.Places), 1)
}

// judge compares one page with x. If the page is neither confirmed nor foreign, its doubt is NotFound.
func (p *Page) judge(x Person) Finding {
	others := slices.DeleteFunc(slices.Clone(p.People), x.Is)
	i := slices.IndexFunc(others, p.confirms)
	if i >= 0 {
		return Finding{Doubt: OtherPerson, Other: others[i].FoundPerson, Places: p.judgeStart(others[i]).Places}
	}
	f := p.judgeStart(x)
	if f.isForeign() {
		return f
	}
	rival := slices.IndexFunc(others, func(other Person) bool { return p.mayBePatient(other.Born, x) })
	if rival >= 0 {
		return Finding{Doubt: AlsoNamed, Other: others[rival].FoundPerson, Places: []fax.Box{p.firstWholeMention(others[rival]).box}}
	}
	second := p.secondBirth(x)
	if second != nil {
		return Finding{Doubt: SecondBirth, Printed: second.printed, Places: []fax.Box{second.box}}
	}
	if p.patient != "" && !x.hasGivenNameIn(p.patient) {
		return Finding{Doubt: OtherName, Printed: p.patient}
	}
	return f
}

// mayBePatient reports whether somebody with a date of birth may be the patient, although the page names x first.
// A relative may come before the patient. Only a child is seldom named first without being the patient.
func (p *Page) mayBePatient(born string, x Person) bool { return x.Born <= p.adults || born > x.Born }

// secondBirth returns a date of birth other than that of x, if a caption announces it and it may be the patient's, or if
// it may continue a list of patients. Otherwise it returns nil.
func (p *Page) secondBirth(x Person) *key {
	first := p.firstKey(x)
	for i, k := range p.keys {
		if !k.birth || k.belongsTo(x) || x.Born == "" {
			continue
		}
		if k.captioned && p.mayBePatient(k.Values[0], x) || first != nil && first.birth && k.isListedWith(*first) {
			return &p.keys[i]
		}
	}
	return nil
}

// isListedWith reports whether k stands directly below an earlier date, or neither has a caption.
func (k key) isListedWith(earlier key) bool {
	isBelow := areNear(k.box, earlier.box) && abs(k.box.X-earlier.box.X) <= k.box.H
	return k.word > earlier.word && (isBelow || !k.captioned && !earlier.captioned)
}

// confirms reports whether the page starts with x, and names nobody who may be their child.
func (p *Page) confirms(x Person) bool {
	isYounger := func(other Person) bool { return x.Born != "" && other.Born > x.Born && !p.firstKey(x).belongsTo(other) }
	return p.judgeStart(x).Doubt == NoDoubt && !slices.ContainsFunc(p.People, isYounger)
}

// owner returns the first of People with whom the page starts, or nil.
func (p *Page) owner() *Person {
	i := slices.IndexFunc(p.People, func(x Person) bool { return p.judgeStart(x).Doubt == NoDoubt })
	if i < 0 {
		return nil
	}
	return &p.People[i]
}

// judgeStart compares the page's first date of birth or number, and the first place of the surname, with x.
func (p *Page) judgeStart(x Person) (f Finding) {
	name, first := p.firstMention(x), p.firstKey(x)
	named := name.isName()
	if name != (mention{}) {
		f.Places = append(f.Places, name.box)
	}
	if first != nil {
		f.Places, f.Printed, f.ByNumber = append(f.Places, first.box), first.printed, first.Column == fax.ColumnNumber
	}
	switch {
	case first != nil && first.belongsTo(x) && name.whole:
	case first != nil && !first.belongsTo(x) && (!named || areNear(first.box, name.box)):
		f.Doubt = OtherDate
	case !named && p.Names(x) && (first != nil || p.subject != ""):
		f.Doubt = NameLater
	case !named && p.subject != "":
		f.Doubt, f.Printed = OtherName, p.subject
	case !named && first != nil:
		f.Doubt = NoName
	default:
		f.Doubt = NotFound
	}
	return f
}
