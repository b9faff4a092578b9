package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxPurge is the maximum number of faxes in one Purge.
const MaxPurge = 128

// Commands for retention.
type (
	// SetRetention sets or removes a retention rule. It fails with NotFound if the
	// department, or the department's rule to be removed, does not exist. Even if the rule
	// stays the same, the command confirms that At is the right date; see RetentionClock.
	SetRetention struct {
		Change fax.RetentionChange `msgpack:"c"`
		By     string              `msgpack:"b"`
		Node   string              `msgpack:"d"`
		At     fax.Millis          `msgpack:"t"`
	}
	// HoldFax protects a received fax, job or order from deletion, or with Release lifts that
	// protection. It fails with NotFound if the fax, or the hold to release, does not exist.
	HoldFax struct {
		Hold    fax.RetentionHold `msgpack:"h"`
		Release bool              `msgpack:"r,omitempty"`
		Node    string            `msgpack:"d"`
	}
	// Purge deletes those of the listed faxes that have expired at the time At. It checks the
	// rules and holds again, so a change since the list was made is respected. Each deletion
	// is recorded; no events are sent. Purge also advances the RetentionClock.
	Purge struct {
		Received []string   `msgpack:"r,omitempty"`
		Jobs     []string   `msgpack:"j,omitempty"`
		Node     string     `msgpack:"d"`
		At       fax.Millis `msgpack:"t"`
	}
)

// retentionRecord is the stored form of a retention rule. A department's rule outlives the
// department, so that deleting a department does not shorten the life of its faxes.
type retentionRecord struct {
	Rule fax.RetentionRule `msgpack:"r"`
	Born uint64            `msgpack:"b"` // creation index of the department; 0 for the cluster's rule
}

func (r retentionRecord) key() string { return owner{r.Rule.Department, r.Born}.prefix() }

func (c SetRetention) apply(d *delta) (*fax.Job, error) {
	r, err := d.retentionTarget(c.Change)
	if err != nil {
		return nil, err
	}
	before, after := "no rule", "no rule"
	if old := load[retentionRecord](d, inRetention, r.key()); old != nil {
		before = old.Rule.Period()
	}
	if !c.Change.Remove {
		after = r.Rule.Period()
	}
	trusted := RetentionClock{At: d.retentionClock()}.Trusts(c.At)
	d.setRetentionClock(c.At)
	switch {
	case before == after && (trusted || c.Change.Remove):
		return nil, nil
	case c.Change.Remove:
		d.delete(inRetention, r.key())
	default:
		r.Rule.By, r.Rule.At = who(c.By, c.Node), c.At
		d.store(inRetention, r.key(), r)
	}
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-retention", Object: r.Rule.Department, Detail: before + " -> " + after})
	return nil, nil
}

// retentionTarget validates a change and returns the rule that it stores or removes. Of several
// departments that have had the same name, a removal selects the newest one with a rule.
func (d *delta) retentionTarget(c fax.RetentionChange) (retentionRecord, error) {
	r := retentionRecord{Rule: fax.RetentionRule{Days: c.Days}}
	if err := c.Check(); err != nil || c.Department == "" {
		return r, err
	}
	if c.Remove {
		for _, old := range slices.Backward(all[retentionRecord](d, inRetention)) {
			if fax.Fold(old.Rule.Department) == fax.Fold(c.Department) {
				return old, nil
			}
		}
		return r, fax.Errorf(fax.NotFound, "there is no retention rule for department %.80q", c.Department)
	}
	department := load[departmentRecord](d, inDepartments, fax.Fold(c.Department))
	if department == nil {
		return r, fax.Errorf(fax.NotFound, "there is no department %.80q", c.Department)
	}
	r.Rule.Department, r.Born = department.Department.Name, department.Born
	return r, nil
}

func (c HoldFax) apply(d *delta) (*fax.Job, error) {
	h, what := c.Hold, "retention-hold"
	h.Why = clip(h.Why, fax.MaxWhy)
	held := d.has(inHolds, h.Fax)
	switch {
	case c.Release && !held:
		return nil, fax.Errorf(fax.NotFound, "there is no retention hold on fax %.80q", h.Fax)
	case c.Release:
		what = "retention-release"
		d.delete(inHolds, h.Fax)
	case !d.has(inReceived, h.Fax) && !d.has(inJobs, h.Fax) && len(d.jobsOf(h.Fax)) == 0:
		return nil, fax.Errorf(fax.NotFound, "there is no fax %.80q", h.Fax)
	case !held && d.size(inHolds, "") >= fax.MaxRetentionHolds:
		return nil, fax.Errorf(fax.Busy, "the limit of %d retention holds is reached; release some, or lengthen the retention period instead", fax.MaxRetentionHolds)
	default:
		d.store(inHolds, h.Fax, h)
	}
	d.record(fax.Activity{At: h.At, Who: who(h.By, c.Node), Node: c.Node, What: what, Object: h.Fax, Detail: h.Why})
	return nil, nil
}

// onHold reports whether a retention hold protects the job, or the multi-recipient fax that it
// is part of.
func (d *delta) onHold(j *jobRecord) bool {
	return d.has(inHolds, j.ID) || j.Order != nil && d.has(inHolds, j.Order.Order)
}

func errOnHold(id string) error {
	return fax.Errorf(fax.Conflict, "fax %s is under a retention hold and cannot be deleted; ask an administrator to release the hold", id)
}

func (c Purge) apply(d *delta) (*fax.Job, error) {
	if n := len(c.Received) + len(c.Jobs); n > MaxPurge {
		return nil, fax.Errorf(fax.TooLarge, "cannot purge %d faxes at once; the limit is %d", n, MaxPurge)
	}
	if clock := d.retentionClock(); clock != 0 && clock < c.At {
		d.setRetentionClock(c.At)
	}
	p := d.periods()
	for i, id := range slices.Concat(c.Received, c.Jobs) {
		f, due := d.expired(p, id, i < len(c.Received), c.At)
		if !due || f.Held {
			continue
		}
		at, _, err := DeleteFax{ID: id, Received: f.Received, At: c.At}.remove(d)
		if err != nil {
			return nil, err
		}
		for _, key := range d.keys(inComments, at.ref+"\x00") {
			d.delete(inComments, key)
		}
		d.uncount(at)
		d.record(stamp{"", c.Node, c.At}.entry("purge", id, "older than "+fax.RetentionRule{Days: f.Days}.Period()))
	}
	return nil, nil
}

// RetentionRules returns the cluster's retention rule, if any, and then the departments' rules
// sorted by name.
func (l *Ledger) RetentionRules() (rules []fax.RetentionRule, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, r := range all[retentionRecord](d, inRetention) {
			if r.Born != 0 {
				current := load[departmentRecord](d, inDepartments, fax.Fold(r.Rule.Department))
				r.Rule.Former = current == nil || current.Born != r.Born
			}
			rules = append(rules, r.Rule)
		}
	})
	return rules, err
}

// RetentionHold returns the hold on a single or multi-recipient fax, or a NotFound error.
func (l *Ledger) RetentionHold(id string) (fax.RetentionHold, error) {
	return read[fax.RetentionHold](l, inHolds, id, "retention hold on fax", id)
}

// RetentionHolds returns all retention holds, sorted by fax ID.
func (l *Ledger) RetentionHolds() ([]fax.RetentionHold, error) {
	return readAll[fax.RetentionHold](l, inHolds)
}
