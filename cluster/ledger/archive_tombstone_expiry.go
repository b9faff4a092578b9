package ledger

import (
	"iter"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A tombstone is needed while a node may hold an unmerged copy of its fax. Each member therefore
// confirms daily that it has merged all its changes, and a tombstone expires tombstoneLife after the
// oldest confirmation has passed it. The last confirmation of a removed node counts for removedGrace.
// After that the handover of its directory is guarded by TombstoneHorizon instead.
const (
	tombstoneLife = 90 * retentionDay // also covers the retries of clients and gateways
	removedGrace  = 365 * retentionDay
	// maxConfirmStep limits how far one confirmation advances. After a long absence or with a wrong
	// date, a node thus has three days to file what its spool and journal hold.
	maxConfirmStep = tombstoneLife / 3
	maxExpired     = 256 // tombstones per command; keeps it below MaxCommand
)

// Key prefixes in inConfirmed.
const (
	confirmedByNode = "n" // node -> confirmation
	finishedSeries  = "s" // importKey -> u64: when its node first confirmed that the series has ended
)

const keyHorizon = "horizon" // in inMeta; u64: the latest deletion whose tombstone has expired

type confirmation struct {
	Until fax.Millis `msgpack:"u"` // the node has merged its changes up to this time
	At    fax.Millis `msgpack:"t"`
}

// Commands for the expiry of tombstones.
type (
	// ConfirmMerged states that Node has no unmerged changes. Eras lists the series of commands that
	// it still uses (see Import). The counters of its other series expire as tombstones do.
	ConfirmMerged struct {
		Node string     `msgpack:"d"`
		Eras []string   `msgpack:"e"`
		At   fax.Millis `msgpack:"t"`
	}
	// ExpireTombstones deletes those of the listed tombstones that no node needs any more.
	ExpireTombstones struct {
		Refs []string `msgpack:"r"`
	}
)

// confirmation returns the last confirmation of a member. A new member has no changes from before
// it joined.
func (d *delta) confirmation(n fax.Node) confirmation {
	if c := load[confirmation](d, inConfirmed, confirmedByNode+n.Name); c != nil {
		return *c
	}
	return confirmation{Until: n.Joined}
}

// takeConfirmation deletes the confirmation of a member that is being removed. It returns the
// confirmed time, or 0 if the member has never confirmed.
func (d *delta) takeConfirmation(node string) fax.Millis {
	c := load[confirmation](d, inConfirmed, confirmedByNode+node)
	if c == nil {
		return 0
	}
	d.delete(inConfirmed, confirmedByNode+node)
	return c.Until
}

// tombstoneCutoff returns the time before which tombstones have expired.
func (d *delta) tombstoneCutoff() fax.Millis {
	members := fax.Millis(math.MaxInt64)
	for _, n := range all[fax.Node](d, inNodes) {
		members = min(members, d.confirmation(n).Until)
	}
	if members == math.MaxInt64 {
		return 0
	}
	until := members
	for _, r := range all[Removed](d, inRemoved) {
		if members < r.At+removedGrace {
			until = min(until, r.Merged)
		}
	}
	return max(until-tombstoneLife, 0)
}

// due reports whether a day has passed since the confirmation, or the clock was set back by a day.
func (c confirmation) due(now fax.Millis) bool { return max(now-c.At, c.At-now) >= retentionDay }

func (c ConfirmMerged) apply(d *delta) (*fax.Job, error) {
	n := load[fax.Node](d, inNodes, c.Node)
	if n == nil {
		return nil, errNotFound("node", c.Node)
	}
	last := d.confirmation(*n)
	if !last.due(c.At) {
		return nil, nil
	}
	d.store(inConfirmed, confirmedByNode+c.Node, confirmation{Until: min(c.At, last.Until+maxConfirmStep), At: c.At})
	cutoff, prefix := d.tombstoneCutoff(), importKey(c.Node, "")
	for _, key := range d.keys(inImports, prefix) {
		switch ended := fax.Millis(d.number(inConfirmed, finishedSeries+key)); {
		case slices.Contains(c.Eras, key[len(prefix):]):
			d.delete(inConfirmed, finishedSeries+key) // it may have begun while the last confirmation was under way
		case ended == 0:
			d.put(inConfirmed, finishedSeries+key, []byte(number64(uint64(c.At))))
		case ended < cutoff:
			d.delete(inConfirmed, finishedSeries+key)
			d.delete(inImports, key)
		}
	}
	return nil, nil
}

func (c ExpireTombstones) apply(d *delta) (*fax.Job, error) {
	cutoff := d.tombstoneCutoff()
	for _, ref := range c.Refs {
		if was := load[deletedRecord](d, inDeleted, ref); was != nil && was.At < cutoff && !was.Imported {
			d.delete(inDeleted, ref)
			d.put(inMeta, keyHorizon, []byte(number64(max(d.number(inMeta, keyHorizon), uint64(max(was.At, 1))))))
		}
	}
	return nil, nil
}

// ConfirmationDue reports whether node should propose ConfirmMerged at the time now.
func (l *Ledger) ConfirmationDue(node string, now fax.Millis) (due bool, err error) {
	return query(l.view, func(d *delta) bool { return d.confirmation(fax.Node{Name: node}).due(now) })
}

// ExpiredTombstones yields the commands that delete the expired tombstones. It holds no transaction
// while yielding.
func (l *Ledger) ExpiredTombstones() iter.Seq2[ExpireTombstones, error] {
	return func(yield func(ExpireTombstones, error) bool) {
		var found ExpireTombstones
		for from, more := "", true; more; {
			err := l.view(func(st state) error {
				d, c := newDelta(st, 0), st.cursor(inDeleted)
				cutoff := d.tombstoneCutoff()
				k, v := c.Seek([]byte(from))
				for n := 0; k != nil && n < MaxSearch && len(found.Refs) < maxExpired; k, v = c.Next() {
					var was deletedRecord
					if err := unmarshal(v, &was); err != nil {
						return damaged(inDeleted, string(k), err)
					}
					n++
					if was.At < cutoff && !was.Imported {
						found.Refs = append(found.Refs, string(k))
					}
				}
				from, more = string(k), k != nil
				return d.fault
			})
			if err != nil || len(found.Refs) == maxExpired || !more && len(found.Refs) > 0 {
				if !yield(found, err) || err != nil {
					return
				}
				found.Refs = nil
			}
		}
	}
}

// TombstoneHorizon returns the time of the latest deletion whose tombstone has expired, or 0. A fax
// that is no newer may have been deleted even if Deleted returns false.
func (l *Ledger) TombstoneHorizon() (horizon fax.Millis, err error) {
	err = l.view(func(st state) error {
		horizon = fax.Millis(numberOr0(st.get(inMeta, []byte(keyHorizon))))
		return nil
	})
	return horizon, err
}
