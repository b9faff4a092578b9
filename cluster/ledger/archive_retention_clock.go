package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// The retention clock is the time of the last SetRetention, advanced by each later Purge. It
// protects faxes from wrong dates in two ways: a fax's age never counts from before the clock's
// value when the fax was stored, and purging pauses when the leader's date is far from the clock.
// The clock is 0 until a rule is set, and after a backup is restored.
const keyRetentionClock = "retention-clock" // in inMeta; u64

// MaxRetentionJump is the largest difference from the retention clock at which a date is trusted.
const MaxRetentionJump = 3 * retentionDay

func (d *delta) retentionClock() fax.Millis { return fax.Millis(d.number(inMeta, keyRetentionClock)) }

func (d *delta) setRetentionClock(at fax.Millis) {
	d.put(inMeta, keyRetentionClock, []byte(number64(uint64(max(at, 0)))))
}

// ageFloor returns the time from which retention counts the age of a fax with the given
// timestamp, or 0 to use the timestamp itself. A new fax dated before the last purge or rule
// change counts from then, so that a wrong date cannot make it expire early.
func (d *delta) ageFloor(at fax.Millis) fax.Millis {
	if clock := d.retentionClock(); at < clock {
		return clock
	}
	return 0
}

// restartAge resets a received fax's age if a change of departments has shortened its retention
// period. Otherwise moving an old fax would delete it. former holds the previous departments'
// creation indexes.
func (d *delta) restartAge(f *receivedRecord, former []uint64, at fax.Millis) {
	p := d.periods()
	if outlasts(p.of(former, f.KeptFor), p.of(f.DepBorn, f.KeptFor)) {
		f.Since = max(f.Since, at, d.retentionClock())
	}
}

// RetentionClock describes how far retention has proceeded.
type RetentionClock struct {
	Active bool       // a rule with a finite period exists
	At     fax.Millis // time of the last purge or change of a rule; 0 after a backup was restored
}

// Trusts reports whether faxes may be purged at the time now without an administrator's
// confirmation.
func (c RetentionClock) Trusts(now fax.Millis) bool {
	return c.At != 0 && max(now-c.At, c.At-now) <= MaxRetentionJump
}

// RetentionClock returns whether any retention rule can expire faxes, and the time of the last
// purge or rule change.
func (l *Ledger) RetentionClock() (c RetentionClock, err error) {
	return query(l.view, func(d *delta) RetentionClock { return RetentionClock{d.periods().shortest() > 0, d.retentionClock()} })
}
