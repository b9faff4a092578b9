package intake

import (
	"fmt"
	"slices"
	"strings"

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
// Complete. They are named if f looks like a new edition of the book.
func (m *planner) absent(f *File, known []int) {
	const maxNamed = 20
	listed := map[int]bool{}
	for _, i := range known {
		listed[i] = true
	}
	delete(listed, unmatched)
	newEdition := len(listed) > 1 && 2*len(listed) >= len(m.have) && 2*len(listed) > len(f.Items)
	if len(f.Items) == 0 || !f.Complete && !newEdition {
		return
	}
	end := f.Items[len(f.Items)-1].Line
	var names []string
	for i, e := range m.have {
		switch {
		case listed[i] || !slices.ContainsFunc(e.Numbers, IsFax):
		case f.Complete:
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
