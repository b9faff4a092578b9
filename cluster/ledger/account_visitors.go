package ledger

import (
	"encoding/binary"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Limits on visitors, in addition to those in Visit.
const (
	MaxVisitors  = 10_000                         // concurrent visitors, regardless of configuration
	MaxFormer    = 20_000                         // former visitors retained; beyond this, the oldest is dropped
	FormerLife   = fax.Millis(30 * 24 * 3600_000) // how long a former visitor is retained for cleanup
	visitsWindow = fax.Millis(60_000)             // rate limit window for new visitors
	maxFormer    = 64                             // former visitors dropped per command
)

// visitorRecord is the stored form of a logged-in visitor.
type visitorRecord struct {
	Name  string     `msgpack:"n"`
	Alike string     `msgpack:"a"` // the name normalized for look-alike comparison
	From  string     `msgpack:"f"` // the client's address, or its IPv6 network
	At    fax.Millis `msgpack:"t"`
}

// visitsRecord counts recent visitor logins, for rate limiting.
type visitsRecord struct {
	From  fax.Millis `msgpack:"f"`
	Count int        `msgpack:"c"`
}

// formerRecord is the stored form of a visitor who has logged out.
type formerRecord struct {
	Born uint64     `msgpack:"b"`
	At   fax.Millis `msgpack:"t"`
}

// apply creates a visitor's account and session slot atomically, so that a visitor never
// exists without a session.
func (c Visit) apply(d *delta) (*fax.Job, error) {
	name := c.Seat.Account
	if err := fax.CheckName("account", name); err != nil {
		return nil, err
	}
	if err := checkHash(c.Hash); err != nil {
		return nil, err
	}
	if c.Alike == "" || len(c.Alike) > maxAlike {
		return nil, fax.Errorf(fax.Invalid, "a visitor's normalized name must be 1 to %d bytes long, not %d", maxAlike, len(c.Alike))
	}
	if d.has(inAccounts, fax.Fold(name)) {
		return nil, fax.Errorf(fax.Exists, "account %q already exists; choose another name", name)
	}
	if err := c.admit(d); err != nil {
		return nil, err
	}
	a := fax.Account{Name: name, Rights: fax.Individual, Visitor: true, Created: c.Seat.At, Epoch: d.index}
	d.store(inAccounts, fax.Fold(name), accountRecord{Account: a, Hash: c.Hash, Born: d.index})
	d.store(inVisitors, fax.Fold(name), visitorRecord{name, c.Alike, clip(c.From, fax.MaxName), c.Seat.At})
	d.record(fax.Activity{At: c.Seat.At, Who: name, Node: c.Seat.Node, What: "add-account", Object: name,
		Detail: fmt.Sprintf("%s, visitor from %s", a.Rights, c.Seat.Remote)})
	seat := c.Seat
	seat.Epoch = a.Epoch
	return seat.apply(d)
}

// maxAlike limits a normalized name, in which one character may expand to several.
const maxAlike = 4 * fax.MaxName

func (c Visit) admit(d *delta) error {
	if d.hasLookalike(c.Alike) {
		return fax.Errorf(fax.Exists, "the name %q looks like the name of another visitor; choose another name", c.Seat.Account)
	}
	there, near := d.size(inVisitors, ""), d.size(inVisitorIndex, originPrefix(clip(c.From, fax.MaxName)))
	switch {
	case there >= min(c.Most, MaxVisitors):
		return fax.Errorf(fax.Busy, "there are %d visitors at the moment, which is the limit; try again later, or ask the administrator for an account", there)
	case near >= c.MostNear:
		return fax.Errorf(fax.Busy, "%d visitors are logged in from your address, which is the limit; try again later, or ask the administrator for an account", near)
	}
	v := load[visitsRecord](d, inMeta, keyVisits)
	if v == nil || c.Seat.At >= v.From+visitsWindow || c.Seat.At < v.From-visitsWindow {
		v = &visitsRecord{From: c.Seat.At}
	}
	if v.Count >= c.PerMinute {
		return fax.Errorf(fax.Busy, "%d visitors have logged in within a minute, which is the limit; try again in a minute", v.Count)
	}
	v.Count++
	d.store(inMeta, keyVisits, *v)
	return nil
}

// dropVisitor deletes a visitor's account and schedules its profile and address book for
// erasure. Its faxes remain without an owner.
func (d *delta) dropVisitor(name string, at fax.Millis, actor, node, reason string) {
	r := load[accountRecord](d, inAccounts, fax.Fold(name))
	if r == nil || !r.Account.Visitor {
		return
	}
	d.eraseVisitor(r, at)
	d.dropLogin(r, stamp{actor, node, at}, "visitor: "+reason)
}

// eraseVisitor moves a visitor to the list of departed visitors, whose data is to be
// erased.
func (d *delta) eraseVisitor(r *accountRecord, at fax.Millis) {
	key := fax.Fold(r.Account.Name)
	if d.has(inVisitors, key) {
		d.delete(inVisitors, key)
	}
	d.dropFormer(at)
	seq := d.number(inMeta, keyFormer) + 1
	d.put(inMeta, keyFormer, []byte(number64(seq)))
	d.store(inFormer, number64(seq), formerRecord{r.Born, at})
}

// dropFormer deletes the records of departed visitors that are older than FormerLife or
// exceed MaxFormer.
func (d *delta) dropFormer(now fax.Millis) {
	last, dropped := d.number(inMeta, keyFormer), 0
	c := d.state.cursor(inFormer)
	for k, v := c.Seek(nil); len(k) == 8 && dropped < maxFormer; k, v = c.Next() {
		if !d.has(inFormer, string(k)) {
			continue // already deleted by an earlier command of this import
		}
		var f formerRecord
		if err := unmarshal(v, &f); err != nil {
			d.fail(inFormer, string(k), err)
			return
		}
		if f.At+FormerLife > now && last-binary.BigEndian.Uint64(k) < MaxFormer-1 {
			break
		}
		d.delete(inFormer, string(k))
		dropped++
	}
}

// Former is a visitor who has logged out and whose data is to be erased. Seq numbers these
// departures.
type Former struct {
	Seq  uint64
	Born uint64 // identifies the roaming data to erase; see fax.VisitorRoams
}

// Former returns up to MaxList visitors who have logged out, oldest first, with a Seq above
// afterSeq.
func (l *Ledger) Former(afterSeq uint64) (visitors []Former, err error) {
	err = l.view(func(st state) error {
		c := st.cursor(inFormer)
		for k, v := c.Seek([]byte(number64(afterSeq + 1))); len(k) == 8 && len(visitors) < MaxList; k, v = c.Next() {
			var f formerRecord
			if err := unmarshal(v, &f); err != nil {
				return damaged(inFormer, string(k), err)
			}
			visitors = append(visitors, Former{binary.BigEndian.Uint64(k), f.Born})
		}
		return nil
	})
	return visitors, err
}

// Visitors are indexed by normalized name and by origin, so that admitting one does not
// scan all others.

// alikePrefix and originPrefix return the visitor index's key prefixes for a normalized
// name and a client address. Names contain no zero byte.
func alikePrefix(form string) string  { return "a" + form + "\x00" }
func originPrefix(from string) string { return "f" + from + "\x00" }

func (d *delta) hasLookalike(form string) bool {
	prefix := alikePrefix(form)
	c := d.state.cursor(inVisitorIndex)
	for k, _ := c.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = c.Next() {
		if v := load[visitorRecord](d, inVisitors, string(k[len(prefix):])); v != nil && v.Alike == form {
			return true
		}
	}
	return false
}

func (d *delta) indexVisitors() {
	var visitors []string
	for _, w := range d.writes {
		if w.in == inVisitors {
			visitors = append(visitors, string(w.key))
		}
	}
	for _, name := range visitors {
		if value := d.state.get(inVisitors, []byte(name)); value != nil {
			var v visitorRecord
			if err := unmarshal(value, &v); err != nil {
				d.fail(inVisitors, name, err)
				return
			}
			d.delete(inVisitorIndex, alikePrefix(v.Alike)+name)
			d.delete(inVisitorIndex, originPrefix(v.From)+name)
		}
		if v := load[visitorRecord](d, inVisitors, name); v != nil {
			d.mark(inVisitorIndex, alikePrefix(v.Alike)+name)
			d.mark(inVisitorIndex, originPrefix(v.From)+name)
		}
	}
}

func buildVisitorIndex(st state) error {
	c := st.cursor(inVisitors)
	for k, value := c.Seek(nil); k != nil; k, value = c.Next() {
		var v visitorRecord
		if err := unmarshal(value, &v); err != nil {
			return damaged(inVisitors, string(k), err)
		}
		for _, prefix := range []string{alikePrefix(v.Alike), originPrefix(v.From)} {
			if err := st.put(inVisitorIndex, []byte(prefix+string(k)), []byte{}); err != nil {
				return err
			}
		}
	}
	return nil
}
