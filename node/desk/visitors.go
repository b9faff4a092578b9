package desk

import (
	"context"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// isNewVisitor reports whether a login should create a temporary visitor account: visitors are
// allowed and the name is unused.
func (d *Desk) isNewVisitor(l fax.Login) (bool, error) {
	if d.sessions.limits().Visitors == nil {
		return false, nil
	}
	_, _, err := d.office.Ledger.Account(l.Account)
	if fax.KindOf(err) == fax.NotFound && err != nil {
		return true, nil
	}
	return false, err
}

// newVisitor creates a visitor's account and marks it as in use by the session, in one ledger
// command. It fails unless ledgerUpToDate is true. If two nodes race, only one creates the
// account, and the losing login must have the same password.
func (d *Desk) newVisitor(ctx context.Context, sessionID string, l fax.Login, ledgerUpToDate bool) (a fax.Account, logIndex uint64, err error) {
	if !ledgerUpToDate || d.sessions.presence.Alone() {
		onIsland := fax.Errorf(fax.Unavailable, "there is no account %q, and node %s cannot accept new visitors while it has no quorum; retry later or use another node", l.Account, d.office.Node)
		return a, 0, d.staleRefusal(onIsland)
	}
	if err := d.limit(l).Check(); err != nil {
		return a, 0, err
	}
	if strings.TrimSpace(l.Password) == "" {
		return a, 0, fax.Errorf(fax.Invalid, "a visitor needs a password to reconnect; choose one of at least %d characters", passwords.Min)
	}
	if err := passwords.CheckOf(l.Account, l.Password); err != nil {
		return a, 0, err
	}
	hash, err := d.hashes.Make(ctx, l.Password)
	if err != nil {
		return a, 0, err
	}
	switch other, err := d.sessions.lookalikes.Like(l.Account, d.office.Ledger); {
	case err != nil:
		return a, 0, err
	case other == "":
	case fax.Fold(other) == fax.Fold(l.Account): // the account was created meanwhile
		a, err = d.authenticate(ctx, l)
		return a, 0, err
	default:
		d.limit(l).Wrong()
		d.refused(l, "the name is too similar to that of another account")
		return a, 0, fax.Errorf(fax.Exists, "the name %q is too similar to that of another account; choose another name, or type that account's name exactly", l.Account)
	}
	v, at := d.sessions.limits().visitorLimits(), now()
	r, err := d.office.Propose(ctx, ledger.Visit{
		Seat: ledger.TakeSeat{ID: sessionID, Account: l.Account, Node: d.office.Node, Remote: l.Remote.String(), Client: l.Client, Since: at, At: at},
		Hash: hash, Alike: naming.Alike(l.Account), From: strings.TrimPrefix(guesses.AddressKey(l.Remote.Addr()), "address "),
		Most: v.Most, MostNear: v.MostNear, PerMinute: v.PerMinute,
	})
	if fax.KindOf(err) == fax.Exists && err != nil {
		if _, _, missing := d.office.Ledger.Account(l.Account); missing == nil { // another node won the race
			a, err = d.authenticate(ctx, l)
			return a, 0, err
		}
	}
	if err != nil {
		if kind := fax.KindOf(err); kind == fax.Exists || kind == fax.Busy {
			d.limit(l).Wrong()
			d.refused(l, "visitor: "+err.Error())
		}
		return a, 0, err
	}
	a, _, err = d.office.Ledger.Account(l.Account)
	d.office.Log.Info("visitor account created", "account", a.Name, "peer", l.Remote)
	return a, r.Index, err
}

// visitorEraser returns a step that deletes the profiles and address books of visitors (temporary
// accounts) who have left. It periodically starts over, because a rejoining node may bring erased
// data back.
func (d *Desk) visitorEraser() func(context.Context) error {
	lastSeq, begun := uint64(0), time.Now()
	return func(ctx context.Context) error {
		if time.Since(begun) > eraseAllInterval {
			lastSeq, begun = 0, time.Now()
		}
		for {
			left, err := d.office.Ledger.Former(lastSeq)
			for _, f := range left {
				if err := d.sessions.presence.EraseRoaming(fax.VisitorRoams(f.Born)); err != nil {
					return err
				}
				lastSeq = f.Seq
			}
			if err != nil || len(left) < ledger.MaxList || ctx.Err() != nil {
				return err
			}
		}
	}
}

// eraseAllInterval is how often a node rechecks all former visitors.
const eraseAllInterval = 10 * time.Minute
