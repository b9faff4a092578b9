package ledger

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const retentionDay = fax.Millis(24 * 60 * 60 * 1000)

// periods maps a department's creation index to its retention rule. The key 0 stands for the cluster.
type periods map[uint64]fax.RetentionRule

func (d *delta) periods() periods {
	p := periods{}
	for _, r := range all[retentionRecord](d, inRetention) {
		p[r.Born] = r.Rule
	}
	return p
}

// outlasts reports whether a keeps faxes for longer than b.
func outlasts(a, b fax.RetentionRule) bool { return b.Days != 0 && (a.Days == 0 || a.Days > b.Days) }

// of returns the rule that decides how long a fax is kept: the longest of its departments. The cluster's
// rule stands in for a department without a rule, and for none. The rules of keptFor can only lengthen that.
func (p periods) of(departments, keptFor []uint64) fax.RetentionRule {
	longest := p[0]
	for i, born := range departments {
		rule, ok := p[born]
		if !ok {
			rule = p[0]
		}
		if i == 0 || outlasts(rule, longest) {
			longest = rule
		}
	}
	for _, born := range keptFor {
		if rule, ok := p[born]; ok && outlasts(rule, longest) {
			longest = rule
		}
	}
	return longest
}

// shortest returns the shortest finite period, or 0 if there is none.
func (p periods) shortest() (days int) {
	for _, rule := range p {
		if rule.Days > 0 && (days == 0 || rule.Days < days) {
			days = rule.Days
		}
	}
	return days
}

// departmentsSince returns the creation indexes of the departments that any of the people has belonged
// to at or after a time.
func (d *delta) departmentsSince(at fax.Millis, people ...owner) (born []uint64) {
	if !d.usesRevision7() {
		return nil
	}
	for _, o := range people {
		born = append(born, creationIndexes(d.departmentsOf(o))...)
		for _, key := range d.keys(inPastMembers, o.prefix()) {
			if m := load[pastMembership](d, inPastMembers, key); m != nil && m.Until >= at {
				born = append(born, m.Department)
			}
		}
	}
	return born
}

// people returns the accounts that have f in their own right.
func (f *receivedRecord) people() []owner {
	return slices.DeleteFunc(f.recipients()[:len(f.Assigned)], func(o owner) bool { return f.isDeputy(o.Name) })
}

// keptFor returns the departments whose periods protect f because of the people who had it while it
// was in no department. Store the result in f.KeptFor before f loses a person or gains a department.
func (d *delta) keptFor(f *receivedRecord) []uint64 {
	if len(f.DepBorn) > 0 {
		return f.KeptFor
	}
	born := append(d.departmentsSince(f.At, f.people()...), f.KeptFor...)
	slices.Sort(born)
	return slices.Compact(born)
}

// ruleFor returns the rule for a fax of the given departments, time and people.
func (d *delta) ruleFor(p periods, departments []uint64, at fax.Millis, people []owner) fax.RetentionRule {
	if len(departments) > 0 {
		return p.of(departments, nil)
	}
	return p.of(nil, d.departmentsSince(at, people...))
}
