package sight

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/idempotency"
)

// minPrefix is the minimum length of an id prefix.
const minPrefix = 4

// AllTrays includes the trash and junk, so that a prefix also finds a fax to restore.
var AllTrays = []fax.Tray{fax.TrayOpen, fax.TrayDone, fax.TrayTrash, fax.TrayJunk}

// Job returns a job by id, or by a prefix that is unique among the MaxList newest jobs that
// the account may see. For the id of an order (a fax to several numbers) it returns a summary
// of the order's jobs.
func (v Sight) Job(id string) (fax.Job, error) {
	if j, err := v.jobByID(id); fax.KindOf(err) != fax.NotFound {
		return j, err
	}
	if o, err := v.Order(id); err == nil {
		return o, nil
	}
	if j, ok := v.byKey(id); ok {
		return j, nil
	}
	if _, err := v.receivedByID(id); err == nil { // a received fax's full id is never treated as a prefix
		return fax.Job{}, NotThere("job", id)
	}
	visible := ledger.JobFilter{Trays: AllTrays}
	if !v.account.Rights.Has(fax.MaySeeAll) {
		in, err := v.sentDepartments()
		if err != nil {
			return fax.Job{}, err
		}
		visible.Owner, visible.In = v.account.Name, in
	}
	jobs, err := v.ledger.Jobs(visible)
	if err != nil {
		return fax.Job{}, err
	}
	j, err := byPrefix(jobs, id, "job", func(j fax.Job) string { return j.ID })
	if err != nil {
		if o, none := v.order(id, jobs); none == nil {
			return o, nil
		}
	}
	return j, err
}

// byPrefix returns the item whose id starts with prefix. It fails unless exactly one does.
func byPrefix[T any](items []T, prefix, kind string, id func(T) string) (T, error) {
	var none T
	if len(prefix) >= minPrefix {
		found := slices.DeleteFunc(items, func(v T) bool { return !matchesPrefix(id(v), prefix) })
		switch {
		case len(found) == 1:
			return found[0], nil
		case len(found) > 1:
			return none, fax.Errorf(fax.Invalid, "%d ids begin with %q; type more of the id", len(found), prefix)
		}
	}
	return none, NotThere(kind, prefix)
}

// matchesPrefix reports whether prefix is an abbreviation of id. An id with a hyphen cannot
// be abbreviated: a client chose it, and invoice-47 must not match invoice-471.
func matchesPrefix(id, prefix string) bool {
	return strings.HasPrefix(id, prefix) && !strings.Contains(id, "-")
}

// NotThere returns the error for an object that does not exist or that the caller may not
// see.
func NotThere(kind, id string) error {
	return fax.Errorf(fax.NotFound, "there is no %s %.80q", kind, id)
}

// byKey returns the fax that the account submitted with an idempotency key.
func (v Sight) byKey(key string) (fax.Job, bool) {
	for _, id := range idempotency.For(v.account, key).All() {
		s, err := v.ledger.Submission(v.account.Name, id, key)
		if err != nil || len(s.Jobs) == 0 {
			continue
		}
		find := v.jobByID
		if s.Jobs[0].Order != nil {
			find = v.Order
		}
		j, err := find(id)
		return j, err == nil
	}
	return fax.Job{}, false
}
