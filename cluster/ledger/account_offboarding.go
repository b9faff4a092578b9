package ledger

import (
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Offboard blocks an account, and hands the references to it to a successor or ends them. If the
// account has been removed, it disposes of the references that are left. It moves at most
// maxOffboardFaxes personal faxes, and must be repeated while their number falls.
type Offboard struct {
	Name string          `msgpack:"n"`
	Plan fax.Offboarding `msgpack:"p"`
	By   string          `msgpack:"b"`
	Node string          `msgpack:"d"`
	At   fax.Millis      `msgpack:"t"`
}

// maxOffboardFaxes keeps one Offboard command from delaying the commands after it.
const maxOffboardFaxes = 200

// leaver finds the references to one account, and disposes of them. Both the preview and the
// command use it, so they cannot disagree.
type leaver struct {
	Offboard
	d         *delta
	account   *accountRecord // nil if the account has been removed
	owners    []owner        // the account, or else the removed ones of that name that have faxes
	successor *accountRecord // nil if there is none
}

// reference is an object that refers to a leaver.
type reference struct {
	fax.Reference
	// dispose gives the object to a successor, or ends it if to is nil.
	dispose func(to *accountRecord) error
}

func (d *delta) leaver(c Offboard) *leaver {
	l := &leaver{Offboard: c, d: d, account: load[accountRecord](d, inAccounts, fax.Fold(c.Name))}
	if l.account != nil {
		l.Name, l.owners = l.account.Account.Name, []owner{l.account.owner()}
		return l
	}
	prefix := fax.Fold(c.Name) + "\x00"
	for _, in := range []bucket{inDrawers, inQueue} {
		cursor := d.state.cursor(in)
		for k, _ := cursor.Seek([]byte(prefix)); hasPrefix(k, prefix); {
			o := owner{c.Name, binary.BigEndian.Uint64(k[len(prefix):])}
			if o.Born>>trayShift == 0 && !containsOwner(l.owners, o) {
				l.owners = append(l.owners, o)
			}
			k, _ = cursor.Seek([]byte(prefix + number64(o.Born+1)))
		}
	}
	return l
}

// is reports whether o is the leaver.
func (l *leaver) is(o owner) bool {
	return fax.Fold(o.Name) == fax.Fold(l.Name) && (l.account == nil || o.Born == l.account.Born)
}

func (l *leaver) references(kind fax.ReferenceKind) []reference {
	switch kind {
	case fax.RefReceived:
		return l.receivedFaxes()
	case fax.RefScheduled:
		return l.pendingJobs()
	case fax.RefRoutes:
		return l.routes()
	case fax.RefRules:
		return l.rules()
	case fax.RefWebhooks:
		return l.webhooks()
	case fax.RefDepartments:
		return l.departments()
	case fax.RefBooks:
		return l.books()
	case fax.RefTokens:
		return l.tokens()
	case fax.RefDeputies:
		return l.deputations()
	case fax.RefUnstaffed:
		return l.unstaffed()
	}
	return l.mailAddresses()
}

func (c Offboard) apply(d *delta) (*fax.Job, error) {
	if err := cmp.Or(fax.CheckName("account", c.Name), c.Plan.Check()); err != nil {
		return nil, err
	}
	l := d.leaver(c)
	if err := l.findSuccessor(); err != nil {
		return nil, err
	}
	if c.Plan.Join { // first, so that the successor can take over the departments' pending faxes
		for _, ref := range l.unstaffed() {
			if err := ref.dispose(l.successor); err != nil {
				return nil, err
			}
		}
	}
	var summary []string
	for _, kind := range fax.ReferenceKinds() {
		disposal, to := c.Plan.Disposal(kind), l.successor
		if disposal == fax.DisposalKeep {
			continue
		}
		found, outcome := l.references(kind), "to "+c.Plan.Successor
		if disposal == fax.DisposalEnd {
			to, outcome = nil, "ended"
		}
		if kind == fax.RefReceived {
			for _, o := range l.owners {
				d.returnOpenFaxes(o, l.stamp())
			}
			found = slices.DeleteFunc(found, func(ref reference) bool { return ref.Departments != "" })
			if to == nil && d.usesRevision9() {
				found = slices.DeleteFunc(found, l.hasAsked)
			}
			found = found[:min(len(found), maxOffboardFaxes)]
		}
		if kind == fax.RefScheduled && to != nil {
			found = slices.DeleteFunc(found, func(ref reference) bool { return !l.mayInherit(ref.Name) })
		}
		for _, ref := range found {
			if err := ref.dispose(to); err != nil {
				return nil, err
			}
		}
		if len(found) > 0 {
			summary = append(summary, fmt.Sprintf("%s: %d %s", kind, len(found), outcome))
		}
	}
	if l.account != nil { // last, so that it does not hold the faxes that the successor takes over
		if _, err := (BlockAccount{Name: l.Name, Blocked: true, By: c.By, Node: c.Node, At: c.At}).apply(d); err != nil {
			return nil, err
		}
	}
	if len(summary) > 0 {
		l.record("offboard", l.Name, strings.Join(summary, "; "))
	}
	return nil, d.releaseRuleMail(l.stamp())
}

// CheckOffboard returns the error with which c would fail now.
func (l *Ledger) CheckOffboard(c Offboard) error {
	return l.view(func(st state) error {
		d := newDelta(st, ^uint64(0))
		_, err := c.apply(d)
		return cmp.Or(d.fault, err)
	})
}

func (l *leaver) findSuccessor() (err error) {
	if l.Plan.Successor == "" {
		return nil
	}
	l.successor, err = l.d.account(l.Plan.Successor)
	switch {
	case err != nil:
		return err
	case l.successor.Account.Program:
		return errProgram(l.successor.Account.Name)
	case l.is(l.successor.owner()), l.successor.Account.Disabled(), l.successor.Account.Visitor:
		return fax.Errorf(fax.Conflict, "%s cannot be the successor; choose another account that is enabled and not a visitor's", l.successor.Account.Name)
	}
	return nil
}

// checkSuccessor returns an error if to lacks the right that references of a kind need.
func (l *leaver) checkSuccessor(to *accountRecord, right fax.Rights, kind fax.ReferenceKind) error {
	if l.d.rights(to).Has(right) {
		return nil
	}
	return fax.Errorf(fax.Conflict, "%s needs the right %s to take over the kind %s; grant that right, or end or keep that kind", to.Account.Name, right, kind)
}

func (l *leaver) record(what, object, detail string) {
	l.d.record(l.stamp().entry(what, object, detail), append(slices.Clone(l.owners), l.d.owner(l.Plan.Successor))...)
}

func (l *leaver) stamp() stamp { return stamp{l.By, l.Node, l.At} }

// References lists, by kind, what refers to the named account, or to removed accounts of that
// name. It omits kinds without references. The error is NotFound if there is neither an account nor
// a reference.
func (l *Ledger) References(account string) (lists []fax.ReferenceList, err error) {
	if err := fax.CheckName("account", account); err != nil {
		return nil, err
	}
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		lists = d.leaver(Offboard{Name: account}).list()
		if len(lists) == 0 {
			_, missing := d.account(account)
			return cmp.Or(d.fault, missing)
		}
		return d.fault
	})
	return lists, err
}

func (l *leaver) list() (found dependents) {
	for _, kind := range append(fax.ReferenceKinds(), fax.RefDeputies, fax.RefUnstaffed) {
		for _, ref := range l.references(kind) {
			found.add(kind, ref.Reference)
		}
	}
	addresses := l.d.ownAddresses(l.account)
	for _, t := range all[filingDestinationRecord](l.d, inFilingDestinations) {
		if t.Kind == fax.KindMail && fax.Names(addresses, t.Address) {
			found.add(fax.RefDestinations, fax.Reference{Name: t.Name, Detail: t.Address})
		}
	}
	return found
}
