package intake

import (
	"slices"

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
