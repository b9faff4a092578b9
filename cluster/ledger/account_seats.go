package ledger

import (
	"fmt"
	"net/netip"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// MaxSeats is the maximum number of session slots in the cluster.
const MaxSeats = 200_000

// InUse is the policy for a login to an account that already has a session.
type InUse uint8

// Values of InUse. They are stored: append, never renumber.
const (
	InUseAllow    InUse = iota // both sessions continue
	InUseRefuse                // the new login is rejected
	InUseTakeOver              // the earlier session is ended
)

// Seat is a session slot: a replicated record that a session is using an account. Only
// visitors and single-session accounts have slots.
type Seat struct {
	ID      string     `msgpack:"i"` // session id
	Account string     `msgpack:"a"` // in the account's own spelling
	Epoch   uint64     `msgpack:"e"` // the seat is invalid once the account's epoch differs
	Node    string     `msgpack:"d"` // the session's home node
	Remote  string     `msgpack:"r"` // the client's host:port
	Client  string     `msgpack:"c"` // the client's name and version
	Since   fax.Millis `msgpack:"s"` // start of the session
	Taken   uint64     `msgpack:"t"` // log index of the last TakeSeat
	Visitor bool       `msgpack:"v,omitempty"`
}

func seatKey(account, id string) string { return fax.Fold(account) + "\x00" + id }

func (c TakeSeat) apply(d *delta) (*fax.Job, error) {
	if err := checkID("session", c.ID); err != nil {
		return nil, err
	}
	if err := fax.CheckName("node", c.Node); err != nil {
		return nil, err
	}
	r, err := d.account(c.Account)
	if err != nil {
		return nil, err
	}
	if e := load[endedRecord](d, inEnded, c.ID); e != nil {
		return nil, e.refusal()
	}
	if r.Account.Epoch != c.Epoch {
		return nil, fax.Errorf(fax.BadLogin, "account %s has changed; log in again", r.Account.Name)
	}
	own := load[Seat](d, inSeats, seatKey(c.Account, c.ID))
	for _, s := range d.seats(c.Account) {
		switch {
		case s.ID == c.ID:
		case s.Epoch != r.Account.Epoch:
			d.dropSeat(s)
		case c.InUse == InUseAllow:
		case c.InUse == InUseRefuse, c.Late && s.Since >= c.Since:
			return nil, inUse(r.Account.Name, s)
		default:
			d.displace(s, c)
		}
	}
	seat := Seat{ID: c.ID, Account: r.Account.Name, Epoch: c.Epoch, Node: c.Node, Remote: clip(c.Remote, fax.MaxName), Client: clip(c.Client, fax.MaxName),
		Since: c.Since, Taken: d.index, Visitor: r.Account.Visitor}
	if own != nil {
		seat.Since = own.Since
	}
	return nil, d.putSeat(seat, own == nil)
}

// putSeat stores a session slot. If isNew is set, the slot counts against MaxSeats.
func (d *delta) putSeat(s Seat, isNew bool) error {
	if n := d.number(inMeta, keySeats); isNew {
		if n >= MaxSeats {
			return fax.Errorf(fax.Busy, "the limit of %d logged-in users is reached; try again later", n)
		}
		d.put(inMeta, keySeats, []byte(number64(n+1)))
	}
	d.store(inSeats, seatKey(s.Account, s.ID), s)
	return nil
}

func inUse(account string, s Seat) error {
	from := s.Remote
	if at, err := netip.ParseAddrPort(s.Remote); err == nil {
		from = at.Addr().String()
	}
	return fax.Errorf(fax.Conflict, "the account %s is in use: logged in at node %s from %s since %s; log out there, or wait until that session has ended",
		account, s.Node, from, s.Since.Time().UTC().Format("2006-01-02 15:04 MST"))
}

// displace ends the session s because a new login has taken over its account.
func (d *delta) displace(s Seat, login TakeSeat) {
	d.dropSeat(s)
	why := fmt.Sprintf("the account was taken over by a login at node %s from %s", login.Node, login.Remote)
	r := endedRecord{s.Account, login.At + MaxSessionLife, clip(why, fax.MaxReason)}
	if s.Visitor {
		r.Account = ""
	}
	d.end(s.ID, r)
	d.record(fax.Activity{At: login.At, Who: s.Account, Node: login.Node, What: "take-over", Object: s.ID,
		Detail: fmt.Sprintf("session at node %s from %s, by %s from %s", s.Node, s.Remote, login.ID, login.Remote)})
}

func (d *delta) dropSeat(s Seat) {
	d.delete(inSeats, seatKey(s.Account, s.ID))
	if n := d.number(inMeta, keySeats); n > 0 {
		d.put(inMeta, keySeats, []byte(number64(n-1)))
	}
}

// seats returns an account's session slots, sorted by id, including the delta's own writes.
func (d *delta) seats(account string) (seats []Seat) {
	prefix := seatKey(account, "")
	for _, key := range d.keys(inSeats, prefix) {
		if s := load[Seat](d, inSeats, key); s != nil {
			seats = append(seats, *s)
		}
	}
	return seats
}

// leave releases a session slot. A visitor's account is deleted with its last slot.
func (d *delta) leave(account, id string, at fax.Millis, actor, node, reason string) {
	s := load[Seat](d, inSeats, seatKey(account, id))
	if s == nil {
		return
	}
	d.dropSeat(*s)
	if s.Visitor && len(d.seats(account)) == 0 {
		d.dropVisitor(account, at, actor, node, reason)
	}
}

// apply releases a session slot, unless the session has since reconnected to any node.
func (c LeaveSeat) apply(d *delta) (*fax.Job, error) {
	s := load[Seat](d, inSeats, seatKey(c.Account, c.ID))
	if s == nil {
		return nil, nil
	}
	if s.Taken != c.Taken {
		return nil, fax.RewordedErrorf(fax.Conflict, "session %.80s was not closed, because it has reconnected", c.ID)
	}
	if s.Visitor {
		d.end(c.ID, endedRecord{"", c.At + MaxSessionLife, clip(c.Why, fax.MaxReason)})
	}
	d.leave(c.Account, c.ID, c.At, "", c.Node, c.Why)
	d.record(fax.Activity{At: c.At, Who: s.Account, Node: c.Node, What: "leave", Object: c.ID, Detail: c.Why})
	return nil, nil
}

// Seats returns an account's session slots, or all slots for "", sorted by account and
// session.
func (l *Ledger) Seats(account string) (seats []Seat, err error) {
	prefix := ""
	if account != "" {
		prefix = seatKey(account, "")
	}
	err = l.view(func(st state) error {
		seats, err = scan[Seat](st, inSeats, prefix, 0)
		return err
	})
	return seats, err
}

// Seat returns a session's slot, or a NotFound error.
func (l *Ledger) Seat(account, id string) (Seat, error) {
	return read[Seat](l, inSeats, seatKey(account, id), "seat", id)
}

// Voidings returns a counter that increases whenever an account changes or a session is
// ended. Nodes of the first release recheck their sessions when it changes, so newer nodes
// must still maintain it.
func (l *Ledger) Voidings() (n uint64, err error) {
	return query(l.view, func(d *delta) uint64 { return d.number(inMeta, keyVoidings) })
}
