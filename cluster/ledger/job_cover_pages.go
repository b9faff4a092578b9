package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// coverRecord is the stored form of a cover page.
type coverRecord struct {
	Page    fax.CoverPage `msgpack:"p"`
	DepBorn []uint64      `msgpack:"db,omitempty"` // creation index of each of Page.Departments
}

// keepDepartments removes the departments that keep rejects.
func (r *coverRecord) keepDepartments(keep func(name string, born uint64) bool) {
	for i := len(r.DepBorn) - 1; i >= 0; i-- {
		if !keep(r.Page.Departments[i], r.DepBorn[i]) {
			r.Page.Departments, r.DepBorn = slices.Delete(r.Page.Departments, i, i+1), slices.Delete(r.DepBorn, i, i+1)
		}
	}
}

// PutCoverPage adds or replaces a cover page. Other cover pages cease to be the default of its
// departments, and of the cluster if it is that.
type PutCoverPage struct {
	Page fax.CoverPage `msgpack:"p"`
	By   string        `msgpack:"b"`
	Node string        `msgpack:"d"`
	At   fax.Millis    `msgpack:"t"`
}

func (c PutCoverPage) apply(d *delta) (*fax.Job, error) {
	if err := c.Page.Check(); err != nil {
		return nil, err
	}
	departments, err := d.lookupDepartments(c.Page.Departments)
	if err != nil {
		return nil, err
	}
	key := fax.Fold(c.Page.Name)
	if !d.has(inCovers, key) && d.size(inCovers, "") >= fax.MaxCoverPages {
		return nil, fax.Errorf(fax.TooLarge, "there are already %d cover pages; remove one first", fax.MaxCoverPages)
	}
	r := coverRecord{Page: c.Page}
	r.Page.Departments = namesOfDepartments(departments)
	for _, department := range departments {
		r.DepBorn = append(r.DepBorn, department.Born)
	}
	for _, other := range all[coverRecord](d, inCovers) {
		had := len(other.DepBorn)
		other.keepDepartments(func(_ string, born uint64) bool { return !slices.Contains(r.DepBorn, born) })
		if len(other.DepBorn) < had || other.Page.Default && r.Page.Default {
			other.Page.Default = other.Page.Default && !r.Page.Default
			d.store(inCovers, fax.Fold(other.Page.Name), other)
		}
	}
	d.store(inCovers, key, r)
	detail := "default for " + list(r.Page.Departments)
	if r.Page.Default {
		detail = "default for the cluster" + ofDepartments(r.Page.Departments)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-cover", Object: r.Page.Name, Detail: clip(detail, maxDetail)})
	return nil, nil
}

// DropCoverPage removes a cover page. Faxes that already have it are unchanged.
type DropCoverPage struct {
	Name string     `msgpack:"n"`
	By   string     `msgpack:"b"`
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c DropCoverPage) apply(d *delta) (*fax.Job, error) {
	r := load[coverRecord](d, inCovers, fax.Fold(c.Name))
	if r == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no cover page %.80q", c.Name)
	}
	d.delete(inCovers, fax.Fold(c.Name))
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "remove-cover", Object: r.Page.Name})
	return nil, nil
}

// CoverPages returns the stored cover pages by name, without the departments that have been removed.
func (l *Ledger) CoverPages() (pages []fax.CoverPage, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		for _, r := range all[coverRecord](d, inCovers) {
			r.keepDepartments(func(name string, born uint64) bool {
				department := load[departmentRecord](d, inDepartments, fax.Fold(name))
				return department != nil && department.Born == born
			})
			pages = append(pages, r.Page)
		}
		return d.fault
	})
	return pages, err
}
