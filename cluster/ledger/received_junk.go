package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// junkOwner is the identity under which junk faxes are indexed, in place of the cluster-wide
// list. It cannot collide with that of an account or department.
var junkOwner = owner{Name: "\x03junk"}

// list returns the index key of the cluster-wide list that holds f: the junk list, the list of
// faxes that are not routed yet, or that of all other received faxes.
func (f *receivedRecord) list() owner {
	switch {
	case f.Junk:
		return junkOwner
	case f.RouteBy != 0:
		return awaitingOwner
	}
	return owner{}
}

// receivedLists is traysOf for reading received faxes. Everybody's junk includes that of routing rules.
func receivedLists(owners []owner, wanted []fax.Tray) []owner {
	lists := traysOf(owners, wanted)
	if containsOwner(lists, owner{}.tray(fax.TrayJunk)) {
		lists = append(lists, junkOwner)
	}
	return lists
}

// Junk returns the received faxes that routing rules have marked as junk, newest first.
func (l *Ledger) Junk(p Page) (faxes []fax.ReceivedFax, err error) {
	err = l.view(func(st state) error {
		faxes, err = receivedOf(st, []owner{junkOwner}, p)
		return err
	})
	return faxes, err
}

// RestoreFax takes a fax out of the junk list and distributes it as if it had just arrived. It
// fails with Conflict if the fax is not junk.
type RestoreFax struct {
	// Fax holds the fax's ID and new routing: Rules, Assigned, Departments, Targets and Forwards.
	Fax  fax.ReceivedFax `msgpack:"f"`
	By   string          `msgpack:"b"`
	Node string          `msgpack:"d"`
	At   fax.Millis      `msgpack:"t"`
	// Awaited makes the command route a fax that has RouteBy set instead, possibly as junk.
	Awaited bool `msgpack:"aw,omitempty"`
}

func (c RestoreFax) apply(d *delta) (*fax.Job, error) {
	f := load[receivedRecord](d, inReceived, c.Fax.ID)
	switch {
	case f == nil:
		return nil, fax.Errorf(fax.NotFound, "there is no received fax %.80q", c.Fax.ID)
	case c.Awaited:
		return nil, c.routeAwaited(d, f)
	case !f.Junk:
		return nil, fax.Errorf(fax.Conflict, "fax %s is not junk", f.ID)
	}
	before := f.location()
	d.unjunk(f)
	f.Rules, f.Assigned, f.Departments, f.Targets, f.Forwards = c.Fax.Rules, c.Fax.Assigned, c.Fax.Departments, c.Fax.Targets, c.Fax.Forwards
	d.distribute(f, &before, fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "restore", Detail: "from junk"})
	d.startTurn(f, fax.Turn{At: c.At}, f.owners()...)
	d.restartAge(f, nil, c.At)
	d.store(inReceived, f.ID, *f)
	return nil, nil
}

// unjunk moves a junk or unrouted fax to the cluster-wide list. The caller must store f and update the counts.
func (d *delta) unjunk(f *receivedRecord) {
	if f.Junk || f.RouteBy != 0 {
		d.delete(inDrawers, drawerKey(f.list(), f.At, f.ID))
		d.mark(inDrawers, drawerKey(owner{}, f.At, f.ID))
		f.Junk, f.RouteBy, f.RouteAs = false, 0, nil
	}
}
