package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// FinishUpgrade puts the rules of Revision7 into force, as every command of that level does.
type FinishUpgrade struct{}

func (FinishUpgrade) apply(*draft) (*fax.Job, error) { return nil, nil }

// noteLevel records that a command of the given level is applied, after which no older node can follow
// the log. Released commands may then have effects that an older node would omit.
func (d *draft) noteLevel(level int) {
	if level > Revision5 && !d.usesRevision6() {
		d.mark(inMeta, keyRevision6)
	}
	if level > Revision6 && !d.usesRevision7() {
		d.mark(inMeta, keyRevision7)
	}
}

func (d *draft) usesRevision6() bool { return d.has(inMeta, keyRevision6) }
func (d *draft) usesRevision7() bool { return d.has(inMeta, keyRevision7) }

// Upgraded reports whether the rules of Revision7 are in force.
func (l *Ledger) Upgraded() (bool, error) { return query(l.view, (*draft).usesRevision7) }
