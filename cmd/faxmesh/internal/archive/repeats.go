package archive

import (
	"cmp"
	"errors"
	"hash/maphash"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/intake"
)

var (
	errOwnersDiffer = errors.New("another row gives this fax to other owners; list them all in one row, separated by commas")
	rowSeed         = maphash.MakeSeed()
)

// A claim holds the hashes of a row's fax and of its owners.
type claim struct{ fax, owners uint64 }

func (r row) claim() claim {
	return claim{
		fax:    maphash.Comparable(rowSeed, [...]string{cmp.Or(r["id"], r.time()), r["file"], r["direction"], r["to"]}),
		owners: maphash.Comparable(rowSeed, [...]string{r["accounts"], r["departments"]}),
	}
}

// contested returns the faxes whose rows name different owners, as a database join writes them.
// The cluster would keep whichever row came first.
func contested(path string, rows int) (map[uint64]bool, error) {
	claims := make([]claim, 0, rows) // growing it would multiply the memory
	err := eachRow(path, &intake.File{}, func(_ string, r row, _ error) bool {
		claims = append(claims, r.claim())
		return true
	})
	slices.SortFunc(claims, func(a, b claim) int { return cmp.Compare(a.fax, b.fax) })
	faxes := map[uint64]bool{}
	for i := 1; i < len(claims); i++ {
		if a, b := claims[i-1], claims[i]; a.fax == b.fax && a.owners != b.owners {
			faxes[a.fax] = true
		}
	}
	return faxes, err
}
