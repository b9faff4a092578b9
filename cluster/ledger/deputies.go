package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A deputy is assigned the faxes that an account gets during its leave, and loses them when the leave
// ends or the account loses them. It gets nothing else of the account.

// deputation is an account and its deputy.
type deputation struct {
	For    owner `msgpack:"f"`
	Deputy owner `msgpack:"d"`
}

type leaveRecord struct {
	Who   deputation `msgpack:"w"`
	From  fax.Millis `msgpack:"f"`
	Until fax.Millis `msgpack:"u"`
}

// SetDeputy replaces the deputy of an account. An empty Deputy.Account ends the leave.
type SetDeputy struct {
	Account string     `msgpack:"a"`
	Deputy  fax.Deputy `msgpack:"p"`
	Node    string     `msgpack:"d"`
	At      fax.Millis `msgpack:"t"`
}

var deputyNamed = fax.DeclareMessage("deputy-named", "%s has named you as deputy. You also get the faxes that reach them while they are away.")

func (c SetDeputy) apply(d *draft) (*fax.Job, error) {
	a, err := d.account(c.Account)
	if err != nil {
		return nil, err
	}
	s, key := stamp{c.Account, c.Node, c.At}, a.owner().prefix()
	next := leaveRecord{deputation{a.owner(), d.owner(c.Deputy.Account)}, c.Deputy.From, c.Deputy.Until}
	if old := load[leaveRecord](d, inLeaves, key); old != nil && (old.Who != next.Who || next.From > c.At) {
		d.endLeave(old.Who, s)
	}
	if c.Deputy.Account != "" {
		d.store(inLeaves, key, next)
		d.record(s.entry("set-deputy", c.Account, next.Who.Deputy.Name+", "+formatTime(next.From)+" – "+formatTime(next.Until)))
		d.alert(next.Who.Deputy, deputyNamed.With(c.Account), c.Account, c.Node, c.At)
	}
	return nil, nil
}

// EndLeaves ends the leaves that are over at the time At.
type EndLeaves struct {
	Node string     `msgpack:"d"`
	At   fax.Millis `msgpack:"t"`
}

func (c EndLeaves) apply(d *draft) (*fax.Job, error) {
	for _, key := range d.keys(inLeaves, "") {
		if r := load[leaveRecord](d, inLeaves, key); r != nil && r.Until <= c.At {
			d.endLeave(r.Who, stamp{"", c.Node, c.At})
		}
	}
	return nil, nil
}

// LeaveOver reports whether EndLeaves would end a leave.
func (l *Ledger) LeaveOver(now fax.Millis) (bool, error) {
	leaves, err := readAll[leaveRecord](l, inLeaves)
	return slices.ContainsFunc(leaves, func(r leaveRecord) bool { return r.Until <= now }), err
}

// Deputy returns the deputy of an account. It is zero if there is none, or if that account is closed.
func (l *Ledger) Deputy(account string) (fax.Deputy, error) {
	return query(l.view, func(d *draft) fax.Deputy { return d.deputyOf(d.owner(account)) })
}

func (d *draft) deputyOf(o owner) fax.Deputy {
	r := load[leaveRecord](d, inLeaves, o.prefix())
	if r == nil || d.attendance().absent(r.Who.Deputy) {
		return fax.Deputy{}
	}
	return fax.Deputy{Account: r.Who.Deputy.Name, From: r.From, Until: r.Until}
}

func (d *draft) endLeave(who deputation, s stamp) {
	d.delete(inLeaves, who.For.prefix())
	d.record(s.entry("end-deputy", who.For.Name, who.Deputy.Name))
	d.editFaxesOf(who.Deputy, func(f *receivedRecord) bool {
		covered := slices.Contains(f.Deputies, who)
		d.dismissDeputy(f, who)
		return covered
	})
}

func (f *receivedRecord) isDeputy(name string) bool {
	return slices.ContainsFunc(f.Deputies, func(x deputation) bool { return fax.Fold(x.Deputy.Name) == fax.Fold(name) })
}

// assignDeputies gives f to the deputies of those new assignees who are on leave, and stores it. It
// returns the deputies that did not have the fax.
func (d *draft) assignDeputies(f *receivedRecord, assignees []owner, s stamp) (added []owner) {
	for _, o := range assignees {
		named := d.deputyOf(o)
		if !named.Covers(s.at) || len(f.Assigned) >= fax.MaxAssign {
			continue
		}
		deputy, before := d.owner(named.Account), f.location()
		if !f.isFor(deputy) {
			d.assign(f, []owner{deputy})
			added = append(added, deputy)
		} else if !f.isDeputy(deputy.Name) {
			continue // an assignee in its own right
		}
		f.Deputies = append(f.Deputies, deputation{o, deputy})
		d.storeMoved(f, before)
		d.record(s.entry("deputize", f.ID, o.Name+" -> "+deputy.Name))
	}
	return added
}

// dismissDeputy ends one deputation for f. It returns the deputy if that takes the fax from it.
func (d *draft) dismissDeputy(f *receivedRecord, who deputation) []owner {
	i := slices.Index(f.Deputies, who)
	if i < 0 {
		return nil
	}
	if f.Deputies = slices.Delete(f.Deputies, i, i+1); f.isDeputy(who.Deputy.Name) {
		return nil
	}
	return d.unassign(f, who.Deputy)
}
