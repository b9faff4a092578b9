package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Reading identifies the directory data from which a fact about a person was taken.
type Reading struct {
	Server string     `msgpack:"s,omitempty"` // empty if the fact has not been read yet
	Stamp  int64      `msgpack:"v,omitempty"` // the directory's time of the change, in Unix microseconds; 0 if unknown
	At     fax.Millis `msgpack:"t,omitempty"` // when a node read the change
}

// Readings records the origin of a person's data, so that nodes can recognize older data from a
// lagging directory server. The ledger only stores it. It outlives the account, and also exists for
// a leaver who never had one.
type Readings struct {
	// Serial counts the changes. In a command, it must equal the stored value.
	Serial   uint64  `msgpack:"n,omitempty"`
	Status   Reading `msgpack:"s"` // enabled or disabled
	Details  Reading `msgpack:"d"` // names, addresses and password version
	Groups   Reading `msgpack:"g"`
	Disabled bool    `msgpack:"o,omitempty"`
	Deleted  bool    `msgpack:"x,omitempty"` // the entry was absent, so Status.Stamp predates the departure
}

// Removal records that a directory server has shown a person's removal from a group.
type Removal struct {
	Group string  `msgpack:"g"`
	Read  Reading `msgpack:"r"`
}

// ExternalPerson is the ledger's data about a person at an identity provider.
type ExternalPerson struct {
	Readings
	Account         string       // name; empty if the person has no account
	Person          fax.External // zero without an account
	PasswordVersion string
	MemberOf        []string
	Removals        []Removal // from groups that the person has not joined again
}

// Keys in the bucket inExternal. Their first byte cannot begin the name of an identity provider.
func readingsKey(source, id string) string { return "\x01" + externalKey(source, id) }
func skippedKey(source, id string) string  { return skippedPrefix + externalKey(source, id) }

const skippedPrefix = "\x02"

func (d *delta) readings(source, id string) Readings {
	return *cmp.Or(load[Readings](d, inExternal, readingsKey(source, id)), &Readings{})
}

// putReadings stores the readings of p. It fails if the stored ones have changed since the
// proposer compared them with the directory.
func (d *delta) putReadings(p fax.External, next Readings) error {
	old := d.readings(p.Source, p.ID)
	if next.Serial != old.Serial {
		return fax.Errorf(fax.Conflict, "the account of %q has just been changed; retry", p.Login)
	}
	if next != old {
		next.Serial++
		d.store(inExternal, readingsKey(p.Source, p.ID), next)
	}
	return nil
}

func (d *delta) externalPerson(source, id string) ExternalPerson {
	p := ExternalPerson{Readings: d.readings(source, id)}
	if r := d.externalAccount(source, id); r != nil {
		p.Account, p.Person, p.PasswordVersion, p.MemberOf = r.Account.Name, *r.Account.External, r.Sync.PasswordVersion, r.Sync.MemberOf
		p.Disabled, p.Removals = p.Person.Disabled, r.Sync.Removals
	}
	return p
}

// ExternalPerson returns the data about the person with the given id at the identity provider
// named by source. It is zero for an unknown person.
func (l *Ledger) ExternalPerson(source, id string) (p ExternalPerson, err error) {
	return query(l.view, func(d *delta) ExternalPerson { return d.externalPerson(source, id) })
}

// ExternalPeople returns, by ID, the people from source who have an account or readings.
func (l *Ledger) ExternalPeople(source string) (people map[string]ExternalPerson, err error) {
	people = map[string]ExternalPerson{}
	err = inspect(l.view, func(d *delta) {
		for _, prefix := range []string{externalKey(source, ""), readingsKey(source, "")} {
			for _, key := range d.keys(inExternal, prefix) {
				id := key[len(prefix):]
				if _, done := people[id]; !done {
					people[id] = d.externalPerson(source, id)
				}
			}
		}
	})
	return people, err
}

// SkippedMember lists the groups and departments that an identity provider grants an account, but
// that do not exist or have no room.
type SkippedMember struct {
	Account string     `msgpack:"a"`
	Missing fax.Grants `msgpack:"m"` // Supervises is empty
}

// missingGrants returns the groups and departments in g that r is not a member of.
func (d *delta) missingGrants(r *accountRecord, g fax.Grants) (missing fax.Grants) {
	groups := d.groupsOf(r)
	for _, name := range g.Groups {
		if !slices.ContainsFunc(groups, func(in fax.Group) bool { return fax.Fold(in.Name) == fax.Fold(name) }) {
			missing.Groups = append(missing.Groups, name)
		}
	}
	for _, name := range slices.Concat(g.Departments, g.Supervises) {
		if !d.has(inMembers, memberKey(r.owner(), name)) && !fax.Names(missing.Departments, name) {
			missing.Departments = append(missing.Departments, name)
		}
	}
	return missing
}

// noteSkipped records which of the memberships in g the account lacks.
func (d *delta) noteSkipped(r *accountRecord, g fax.Grants) {
	key := skippedKey(r.Account.External.Source, r.Account.External.ID)
	old, next := cmp.Or(load[SkippedMember](d, inExternal, key), &SkippedMember{}), d.missingGrants(r, g)
	switch {
	case slices.Equal(old.Missing.Groups, next.Groups) && slices.Equal(old.Missing.Departments, next.Departments) && (old.Account == "" || old.Account == r.Account.Name):
	case len(next.Groups)+len(next.Departments) == 0:
		d.delete(inExternal, key)
	default:
		d.store(inExternal, key, SkippedMember{r.Account.Name, next})
	}
}

// SkippedMembers returns the enabled external accounts that lack a granted membership.
func (l *Ledger) SkippedMembers() (skipped []SkippedMember, err error) {
	err = inspect(l.view, func(d *delta) {
		for _, key := range d.keys(inExternal, skippedPrefix) {
			s := cmp.Or(load[SkippedMember](d, inExternal, key), &SkippedMember{})
			r := load[accountRecord](d, inAccounts, fax.Fold(s.Account))
			if r == nil || r.Account.External == nil || r.Account.Disabled() || skippedKey(r.Account.External.Source, r.Account.External.ID) != key {
				continue
			}
			if s.Missing = d.missingGrants(r, s.Missing); len(s.Missing.Groups)+len(s.Missing.Departments) > 0 {
				skipped = append(skipped, *s)
			}
		}
	})
	return skipped, err
}
