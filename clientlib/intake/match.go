package intake

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// SameName is the policy for an imported entry that matches an existing entry only by name
// and company, not by UID, number or email address.
type SameName string

// The policies. Each is applied only if one entry of the file and one of the book are
// left with that name; otherwise the imported entry is added.
const (
	// SameNameAuto replaces the numbers if they are in the same area and no other
	// detail differs. It reports each decision as a fault.
	SameNameAuto    SameName = "auto"
	SameNameReplace SameName = "replace" // the entry has new numbers
	SameNameAdd     SameName = "add"     // the entry is a namesake
)

// SameNames returns the names of all policies.
func SameNames() []string {
	return []string{string(SameNameAuto), string(SameNameReplace), string(SameNameAdd)}
}

// unmatched marks an item for which the book has no entry.
const unmatched = -1

// maxShared is how many namesakes may share a key that still counts as evidence. The
// branches of a chain all list one central number.
const maxShared = 32

// Keys of an entry other than its numbers and mail addresses.
const (
	keyAny      = ""  // every entry has it
	keyNoNumber = "-" // entries without numbers have it
)

// rule is one criterion for pairing an imported entry with an existing entry of the same
// UID or name.
type rule struct {
	keys   func(in *fax.Entry) []string // a candidate of the same name has one of these
	accept func(have, in *fax.Entry) bool
	unique bool // pair only if neither side has an alternative
}

// matcher pairs imported entries with existing address book entries.
type matcher struct {
	have      []fax.Entry
	items     []Item
	byUID     map[string][]int
	haveNames []string
	itemNames []string
	used      []bool // by index of have
	at        []int  // by index of items: index of have, or unmatched
}

// match returns, for each imported item, the index of the existing entry to update, or the
// constant unmatched. It tries the most reliable criterion on all items before the next
// criterion, so the result does not depend on row order.
func (m *planner) match(items []Item, policy SameName) []int {
	x := &matcher{have: m.have, items: items, byUID: m.byUID, used: make([]bool, len(m.have)), at: slices.Repeat([]int{unmatched}, len(items))}
	if len(m.have) == 0 {
		return x.at
	}
	for i := range m.have {
		x.haveNames = append(x.haveNames, matchName(&m.have[i]))
	}
	for i := range items {
		x.itemNames = append(x.itemNames, matchName(&items[i].Entry))
	}
	x.apply(rule{keys: primaryKey, accept: same})
	x.apply(rule{keys: primaryKey, accept: func(have, in *fax.Entry) bool { now := merged(*have, *in); return same(have, &now) }})
	x.applyUIDs()
	x.apply(rule{keys: faxKeys, accept: func(have, in *fax.Entry) bool { return shareFax(have, in) && !relocated(have, in) }})
	x.apply(rule{keys: faxKeys, accept: shareFax, unique: true})
	x.apply(rule{keys: contactKeys, accept: func(have, in *fax.Entry) bool { return shareContact(have, in) && !relocated(have, in) }, unique: true})
	x.apply(rule{keys: numberlessKey, accept: func(have, in *fax.Entry) bool { return !contradict(have, in) }, unique: true})
	certain := slices.Clone(x.at)
	x.apply(rule{keys: func(*fax.Entry) []string { return []string{keyAny} }, unique: true, accept: func(have, in *fax.Entry) bool {
		return policy == SameNameReplace || policy == SameNameAuto && !contradict(have, in) && sameArea(have, in)
	}})
	if policy != SameNameAdd {
		m.reportNamesakes(x, certain, policy)
	}
	return x.at
}

func (m *planner) reportNamesakes(x *matcher, certain []int, policy SameName) {
	left := x.index()
	for i, in := range x.items {
		switch at := x.at[i]; {
		case certain[i] != unmatched:
		case at != unmatched && policy == SameNameAuto:
			m.plan.Faults = append(m.plan.Faults, Faultf(in.Line,
				"%q matches an existing entry by its name only, and replaces that entry's numbers; "+
					"if they are different contacts, rename one",
				in.Entry.Called(),
			).Suggesting(", or import with ", OptionSameName, string(SameNameAdd)))
		case at == unmatched && slices.ContainsFunc(left[x.itemNames[i]+"\n"+keyAny], func(k int) bool { return uidsAgree(&x.have[k], &in.Entry) }):
			m.plan.Faults = append(m.plan.Faults, Faultf(in.Line,
				"%q is added as a second entry with that name, because the details differ; "+
					"if both are the same contact, remove the old entry",
				in.Entry.Called(),
			).Suggesting(", or import with ", OptionSameName, string(SameNameReplace)))
		}
	}
}

// index builds a lookup table of the existing entries that no imported item has matched
// yet. Each key combines an entry's name with one detail, such as a number; the values are
// indexes into x.have.
func (x *matcher) index() map[string][]int {
	wanted := map[string]bool{}
	for i, at := range x.at {
		if at == unmatched {
			wanted[x.itemNames[i]] = true
		}
	}
	index := map[string][]int{}
	for k, name := range x.haveNames {
		if x.used[k] || !wanted[name] {
			continue
		}
		keys := append(contactKeys(&x.have[k]), keyAny)
		if len(x.have[k].Numbers) == 0 {
			keys = append(keys, keyNoNumber)
		}
		for _, key := range keys {
			index[name+"\n"+key] = append(index[name+"\n"+key], k)
		}
	}
	return index
}

// apply pairs the still unmatched imported items with existing entries, using the matching
// criterion r.
func (x *matcher) apply(r rule) {
	index := x.index()
	found := map[int][]int{} // accepted entries by item
	claims := map[int]int{}  // number of items by entry
	for i := range x.items {
		if x.at[i] != unmatched {
			continue
		}
		for _, k := range x.candidates(i, r, index) {
			if x.used[k] || slices.Contains(found[i], k) || !r.accept(&x.have[k], &x.items[i].Entry) {
				continue
			}
			if !r.unique {
				x.at[i], x.used[k] = k, true
				break
			}
			found[i] = append(found[i], k)
			claims[k]++
		}
	}
	for i, entries := range found {
		if k := entries[0]; len(entries) == 1 && claims[k] == 1 {
			x.at[i], x.used[k] = k, true
		}
	}
}

// candidates returns the indexes of the existing entries that could match imported item i
// under criterion r.
func (x *matcher) candidates(i int, r rule, index map[string][]int) (all []int) {
	in := &x.items[i].Entry
	if twins := x.byUID[in.UID]; len(twins) > 0 {
		return twins
	}
	for _, key := range r.keys(in) {
		sharing := index[x.itemNames[i]+"\n"+key]
		if r.unique && len(sharing) > maxShared {
			continue
		}
		for _, k := range sharing {
			if !x.used[k] && uidsAgree(&x.have[k], in) {
				all = append(all, k)
			}
		}
	}
	return all
}

func (x *matcher) applyUIDs() {
	for i := range x.items {
		twins := x.byUID[x.items[i].Entry.UID]
		if x.at[i] != unmatched || len(twins) == 0 {
			continue
		}
		// None is free if the file has this UID more often than the book.
		k := twins[max(0, slices.IndexFunc(twins, func(k int) bool { return !x.used[k] }))]
		x.at[i], x.used[k] = k, true
	}
}

// uidsAgree reports whether two entries may be matched by name, which requires that at
// least one of them has no UID.
func uidsAgree(existing, imported *fax.Entry) bool { return imported.UID == "" || existing.UID == "" }

// matchName returns the name under which an entry is matched. An entry without a name or
// company uses the digits of its first number.
func matchName(e *fax.Entry) string {
	if e.Name+e.Given+e.Family+e.Company == "" && len(e.Numbers) > 0 {
		return fax.Digits(e.Numbers[0].Number)
	}
	return nameOf(e)
}

// numberKey returns a lookup key that is the same for a number's national and international
// forms.
func numberKey(r fax.Reachable) string {
	digits := fax.Digits(r.Number)
	return digits[max(0, len(digits)-minSubscriber):]
}

func faxKeys(e *fax.Entry) (keys []string) {
	for _, r := range e.Numbers {
		if IsFax(r) {
			keys = append(keys, numberKey(r))
		}
	}
	return keys
}

func contactKeys(e *fax.Entry) (keys []string) {
	for _, r := range e.Numbers {
		keys = append(keys, numberKey(r))
	}
	for _, m := range e.Mails {
		keys = append(keys, strings.ToLower(m.Address))
	}
	return keys
}

// primaryKey returns an entry's most selective lookup key, preferring a fax number.
func primaryKey(e *fax.Entry) []string {
	return slices.Concat(faxKeys(e), contactKeys(e), []string{keyAny})[:1]
}

// numberlessKey returns a lookup key for matching contacts by name alone. Such a match is allowed
// only if e or the other contact has no telephone number.
func numberlessKey(e *fax.Entry) []string {
	if len(e.Numbers) == 0 {
		return []string{keyAny}
	}
	return []string{keyNoNumber}
}
