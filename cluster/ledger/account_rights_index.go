package ledger

import (
	"iter"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// maxNotified limits the accounts that are notified of one event because of a right. They
// are chosen in name order.
const maxNotified = 256

// indexedRights are the rights whose holders are notified of events that have no owner,
// such as a received fax or a node joining or leaving.
var indexedRights = [...]fax.Rights{fax.MaySeeReceived, fax.MayAdminister}

// An account holds a right directly or through a group. It is indexed under each of its own
// indexedRights and under all its groups, regardless of their rights. Changing a group's
// rights is therefore one write, with immediate effect, however many members it has.

// rightPrefix returns the index prefix of the accounts that hold a right directly.
func rightPrefix(right fax.Rights) string { return number64(uint64(right)) }

func groupPrefix(ref groupRef) string {
	if ref.Born == 0 {
		return "g" + fax.Fold(ref.Name) + "\x00"
	}
	return "G" + number64(ref.Born)
}

// prefixesOf returns an account's key prefixes in the rights index.
func prefixesOf(r *accountRecord) (prefixes []string) {
	for _, right := range indexedRights {
		if r.Account.Rights.Has(right) {
			prefixes = append(prefixes, rightPrefix(right))
		}
	}
	for _, ref := range r.Groups {
		prefixes = append(prefixes, groupPrefix(ref))
	}
	return prefixes
}

// prefixesFor returns the index prefixes that list the accounts with a right. It ignores
// the delta's own writes.
func (d *delta) prefixesFor(right fax.Rights) (prefixes []string) {
	prefixes = append(prefixes, rightPrefix(right))
	for _, g := range fax.StandingGroups() {
		if g.Rights.Has(right) {
			prefixes = append(prefixes, groupPrefix(groupRef{Name: g.Name}))
		}
	}
	for _, g := range all[groupRecord](d, inGroups) {
		if g.Group.Rights.Has(right) {
			prefixes = append(prefixes, groupPrefix(groupRef{g.Group.Name, g.Born}))
		}
	}
	return prefixes
}

// accountsUnder iterates in order over the distinct case-folded account names under the
// index prefixes. It ignores the delta's own writes.
func (d *delta) accountsUnder(prefixes []string) iter.Seq[string] {
	type place struct {
		cursor *storage.Cursor
		prefix string
		name   string
	}
	return func(yield func(string) bool) {
		var places []*place
		stand := func(p *place, key []byte) {
			p.name = ""
			if hasPrefix(key, p.prefix) {
				p.name = string(key[len(p.prefix):])
				places = append(places, p)
			}
		}
		for _, way := range prefixes {
			p := &place{cursor: d.state.cursor(inRightsIndex), prefix: way}
			key, _ := p.cursor.Seek([]byte(way))
			stand(p, key)
		}
		for len(places) > 0 {
			first := places[0].name
			for _, p := range places {
				first = min(first, p.name)
			}
			if !yield(first) {
				return
			}
			before := places
			places = nil
			for _, p := range before {
				if p.name != first {
					places = append(places, p)
					continue
				}
				key, _ := p.cursor.Next()
				stand(p, key)
			}
		}
	}
}

// withRight returns the enabled accounts that hold a right. It ignores the delta's own changes to
// rights.
func (d *delta) withRight(right fax.Rights) (owners []owner) {
	for name := range d.accountsUnder(d.prefixesFor(right)) {
		if r := load[accountRecord](d, inAccounts, name); r != nil && !r.Account.Disabled() {
			owners = append(owners, r.owner())
		}
		if len(owners) == maxNotified {
			break
		}
	}
	return owners
}

// notifyByRight sends an event to the accounts that hold a right, except those in notified.
func (d *delta) notifyByRight(right fax.Rights, notified []owner, e fax.Event) {
	for _, o := range d.withRight(right) {
		is := false
		for _, t := range notified {
			is = is || t.is(o)
		}
		if !is {
			d.notify(o, e)
		}
	}
}

func (d *delta) indexRights() {
	var accounts []string
	for _, w := range d.writes {
		if w.in == inAccounts {
			accounts = append(accounts, string(w.key))
		}
	}
	for _, key := range accounts {
		d.indexAccountRights(key)
	}
}

func (d *delta) indexAccountRights(account string) {
	var before accountRecord
	if value := d.state.get(inAccounts, []byte(account)); value != nil {
		if err := unmarshal(value, &before); err != nil {
			d.fail(inAccounts, account, err)
			return
		}
	}
	var after accountRecord
	if r := load[accountRecord](d, inAccounts, account); r != nil {
		after = *r
	}
	old, now := prefixesOf(&before), prefixesOf(&after)
	for _, way := range old {
		if !slices.Contains(now, way) {
			d.delete(inRightsIndex, way+account)
		}
	}
	for _, way := range now {
		if !slices.Contains(old, way) {
			d.mark(inRightsIndex, way+account)
		}
	}
}

func buildRightsIndex(st state) error {
	c := st.cursor(inAccounts)
	for k, v := c.Seek(nil); k != nil; k, v = c.Next() {
		var r accountRecord
		if err := unmarshal(v, &r); err != nil {
			return damaged(inAccounts, string(k), err)
		}
		for _, way := range prefixesOf(&r) {
			if err := st.put(inRightsIndex, []byte(way+string(k)), []byte{}); err != nil {
				return err
			}
		}
	}
	return nil
}
