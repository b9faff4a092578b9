package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// FinishUpgrade puts the rules of a release into force, as every command of its level does. It also stores
// the times that dormantBefore and UpgradedTo10 read.
type FinishUpgrade struct {
	At    fax.Millis `msgpack:"t"`
	Level int        `msgpack:"l,omitempty"` // 0 stands for Revision7
	Node  string     `msgpack:"d,omitempty"` // the proposer, which mails the notices; since Revision10
}

func (c FinishUpgrade) apply(d *delta) (*fax.Job, error) {
	if !d.has(inMeta, keyUpgraded) {
		d.put(inMeta, keyUpgraded, []byte(number64(uint64(c.At))))
	}
	if c.Level >= Revision10 && !d.has(inMeta, keyUpgraded10) {
		d.put(inMeta, keyUpgraded10, []byte(number64(uint64(c.At))))
		d.noteOlderTrunks()
		d.migrateObserverMail(c.Node, c.At)
		d.noteInheritedRules()
	}
	return nil, nil
}

// noteLevel records that a command of the given level is applied, after which no older node can follow
// the log. Released commands may then have effects that an older node would omit.
func (d *delta) noteLevel(level int) {
	if level > Revision5 && !d.usesRevision6() {
		d.mark(inMeta, keyRevision6)
	}
	if level > Revision6 && !d.usesRevision7() {
		d.mark(inMeta, keyRevision7)
	}
	if level > Revision7 && !d.usesRevision8() {
		d.mark(inMeta, keyRevision8)
	}
	if level > Revision8 && !d.usesRevision9() {
		d.mark(inMeta, keyRevision9)
	}
	if level > Revision9 && !d.usesRevision10() {
		d.mark(inMeta, keyRevision10)
	}
}

func (d *delta) usesRevision6() bool  { return d.has(inMeta, keyRevision6) }
func (d *delta) usesRevision7() bool  { return d.has(inMeta, keyRevision7) }
func (d *delta) usesRevision8() bool  { return d.has(inMeta, keyRevision8) }
func (d *delta) usesRevision9() bool  { return d.has(inMeta, keyRevision9) }
func (d *delta) usesRevision10() bool { return d.has(inMeta, keyRevision10) }

// UpgradeFinished reports whether FinishUpgrade has been applied, and the rules of this release are in force.
func (l *Ledger) UpgradeFinished() (bool, error) {
	return query(l.view, func(d *delta) bool { return d.has(inMeta, keyUpgraded10) })
}

// UpgradedTo10 returns the time at which the cluster was created with release 0.10 or a later one, or
// completed its upgrade to it. It returns 0 while a member runs an older release.
func (l *Ledger) UpgradedTo10() (fax.Millis, error) {
	return query(l.view, func(d *delta) fax.Millis { return fax.Millis(d.number(inMeta, keyUpgraded10)) })
}
