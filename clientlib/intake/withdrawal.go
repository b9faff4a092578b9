package intake

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// FaxRoom counts the places that a file has for a contact's fax numbers, such as the fax columns of a
// table. It tells an emptied field from one that the file does not have.
type FaxRoom struct{ Fax, Home int }

// CardRoom returns the FaxRoom of a format that lists all numbers of a contact, such as vCard.
func CardRoom() FaxRoom { return FaxRoom{fax.MaxNumbers, fax.MaxNumbers} }

// withdraw removes from e the fax numbers that in has room for but does not give, and returns them.
// A refused number leaves its place empty, so its predecessor is not dialled either.
func (in *Item) withdraw(e *fax.Entry) (withdrawn []string) {
	room := map[fax.NumberKind]int{fax.FaxNumber: in.FaxRoom.Fax, fax.FaxHome: in.FaxRoom.Home}
	e.Numbers = slices.DeleteFunc(slices.Clone(e.Numbers), func(r fax.Reachable) bool {
		given := ofKind(in.Entry.Numbers, r.Kind)
		gone := len(given) < room[r.Kind] && indexOf(given, r) < 0
		if gone {
			withdrawn = append(withdrawn, r.Number)
		}
		return gone
	})
	return withdrawn
}

// absent handles the entries with a fax number that f lacks. known holds the indexes of those that it
// has. Only the user knows whether their rows were deleted, so they keep their numbers unless f is
// Complete. They are named if f looks like a new edition of the book. If such an edition adds a namesake
// instead, the contact has moved or left, and loses the number unless policy declares that both exist.
func (m *planner) absent(f *File, known []int, policy SameName) {
	const maxNamed = 20
	listed, added := map[int]bool{}, map[string]bool{}
	for k, i := range known {
		if listed[i] = true; i == unmatched && policy != SameNameAdd {
			added[matchName(&f.Items[k].Entry)] = true
		}
	}
	delete(listed, unmatched)
	if !f.Complete {
		m.refuseUnlisted(f, listed)
		m.reportRenamed(f, known, listed)
	}
	newEdition := len(listed) > 1 && 2*len(listed) >= len(m.have) && 2*len(listed) > len(f.Items)
	if len(f.Items) == 0 || !f.Complete && !newEdition {
		return
	}
	end := f.Items[len(f.Items)-1].Line
	var names []string
	for i, e := range m.have {
		switch {
		case listed[i] || !slices.ContainsFunc(e.Numbers, IsFax):
		case f.Complete, added[matchName(&e)]:
			m.item(&Item{Line: end, FaxRoom: CardRoom()}, i)
		case len(names) < maxNamed:
			names = append(names, fmt.Sprintf("%.60q", e.Called()))
		case len(names) == maxNamed:
			names = append(names, "...")
		}
	}
	if names != nil {
		fault := Faultf(end, "the file ends without %s, whose fax numbers stay in the book", strings.Join(names, ", "))
		m.plan.Faults = append(m.plan.Faults, fault.Suggesting("; to remove them, import with ", OptionComplete, ""))
	}
}

// refuse plans the removal of the numbers of the entry at index that an opt-out in line covers.
func (m *planner) refuse(index, line int, covers func(fax.Reachable) bool) {
	was, now := m.have[index], m.have[index]
	now.Numbers = slices.DeleteFunc(slices.Clone(was.Numbers), covers)
	c := fax.EntryChange{Was: &was, Now: &now}
	switch err := c.Check(); {
	case len(now.Numbers) == len(was.Numbers):
		m.plan.Same++
	case err != nil:
		m.fault(line, "%q is not updated: %v", was.Called(), err)
	default:
		m.plan.Entries, m.plan.Changed = append(m.plan.Entries, c), m.plan.Changed+1
		for _, r := range was.Numbers {
			if covers(r) {
				m.fault(line, "%q loses the fax number %s, which accepts no faxes according to the file", was.Called(), r.Number)
			}
		}
	}
}

// refuseUnlisted removes the fax numbers of the rows that have opted out from the entries that f does not list, such
// as the same contact under an earlier name, and adds those entries to listed. A number in another notation is only
// reported, because it may be in another country or area.
func (m *planner) refuseUnlisted(f *File, listed map[int]bool) {
	lines, similar := map[string]int{}, map[string]*Item{} // by digits, and by numberKey
	for k, in := range f.Items {
		for _, r := range in.Entry.Numbers {
			if in.OptedOut && IsFax(r) {
				lines[fax.Digits(r.Number)], similar[numberKey(r)] = in.Line, &f.Items[k]
			}
		}
	}
	covers := func(r fax.Reachable) bool { return IsFax(r) && lines[fax.Digits(r.Number)] > 0 }
	for i, e := range m.have {
		if listed[i] {
			continue
		}
		if at := slices.IndexFunc(e.Numbers, covers); at >= 0 {
			m.refuse(i, lines[fax.Digits(e.Numbers[at].Number)], covers)
			listed[i] = true
		}
		for _, r := range e.Numbers {
			if in := similar[numberKey(r)]; in != nil && !covers(r) && shareFax(&in.Entry, &fax.Entry{Numbers: []fax.Reachable{r}}) {
				m.fault(in.Line, "%q keeps the fax number %s; remove it if it is the one that accepts no faxes", e.Called(), r.Number)
			}
		}
	}
}

// reportRenamed warns of each added item that may be an entry under a new name, and lacks that entry's fax
// number. It may also be a colleague, so the entry stays. listed holds the indexes in known.
func (m *planner) reportRenamed(f *File, known []int, listed map[int]bool) {
	absent := map[string][]int{}
	for i := range m.have {
		if !listed[i] {
			for _, key := range contactKeys(&m.have[i]) {
				absent[key] = append(absent[key], i)
			}
		}
	}
	reported := map[int]bool{}
	for k, in := range f.Items {
		for _, key := range contactKeys(&in.Entry) {
			if known[k] != unmatched || len(absent[key]) > maxShared {
				continue
			}
			for _, i := range absent[key] {
				old := &m.have[i]
				if number, _ := old.FaxTo(); number != "" && !reported[i] && mayBeRenamed(old, &in.Entry) {
					reported[i] = true
					m.fault(in.Line, "%q is added, and the similar entry %q keeps the fax number %s; if both are the same contact, remove the old entry", in.Entry.Called(), old.Called(), number)
				}
			}
		}
	}
}

// mayBeRenamed reports whether two entries have different names with a word in common, and share a
// telephone number or mail address but no fax number.
func mayBeRenamed(a, b *fax.Entry) bool {
	words := func(e *fax.Entry) []string {
		return strings.FieldsFunc(fax.Fold(e.Called()), func(r rune) bool { return !unicode.IsLetter(r) })
	}
	return nameOf(a) != nameOf(b) && shareContact(a, b) && !shareFax(a, b) &&
		overlap(words(a), words(b), func(x, y string) bool { return x == y && len(x) > len("dr") })
}
