package directory

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-ldap/ldap/v3"
)

const (
	fullReadEvery = time.Hour
	changeOverlap = 2 * time.Minute // allows for replication and for clocks that differ
	uidsPerSearch = 100
)

// versionAttributes are the attributes that entry.version depends on.
var versionAttributes = []string{
	"objectGUID", "modifyTimestamp", "userAccountControl", "accountExpires", "pwdAccountLockedTime", "nsAccountLock", "shadowExpire",
}

// version returns a text that changes with the entry. It includes the status, because an entry
// expires, or is locked through a role, without being modified.
func (e entry) version(now time.Time) string {
	return fmt.Sprint(e.DN, e.value("modifyTimestamp"), disabled(e, now), statusHidden(e, now))
}

// Roster holds the people of one server. It must not be modified.
type Roster struct {
	People   []Person
	FullRead time.Time // when all entries were last read

	read     time.Time
	fullTook time.Duration
}

// Refresh is like People, but reads only the entries that have changed since old, which is the zero
// Roster or an earlier result from the same server. It reads all entries once an hour, and if they
// fit in one page.
//
// A person who has left is never returned. If the server has a size limit, a person whose uid is
// new to old, but whose entry has no recent change, may be missing until the next full read.
func (c *Conn) Refresh(old Roster) (Roster, error) {
	now := time.Now()
	if len(old.People) > pageSize && now.Sub(old.FullRead) < fullReadEvery {
		if people, err := c.readChanges(old, now); err == nil {
			old.People, old.read = people, now
			return old, nil
		}
	}
	now = time.Now()
	people, err := c.People()
	return Roster{people, now, now, time.Since(now)}, err
}

// readChanges lists the version of every entry, and reads the entries that old lacks. A search by
// time of change alone would miss deletions, which a read-only account cannot search for.
// It gives up after an error, or once it has taken as long as a full read.
func (c *Conn) readChanges(old Roster, now time.Time) (people []Person, err error) {
	known := map[string]int{}
	recent := old.read.Add(-changeOverlap)
	var uids []string
	for i, p := range old.People {
		if p.Stamp < recent.UnixMicro() { // a second change within one second leaves the version as it is
			known[p.version] = i
		}
		for _, uid := range p.names.uids {
			uids = append(uids, "(uid="+ldap.EscapeFilter(uid)+")")
		}
	}
	// OpenLDAP scans all entries for each range of entryUUID, but usually has an index of uid.
	q := c.source.query(personFilter, versionAttributes)
	for some := range slices.Chunk(uids, uidsPerSearch) {
		q.parts = append(q.parts, "(|"+strings.Join(some, "")+")")
	}
	q.parts = append(q.parts, "(modifyTimestamp>="+recent.UTC().Format("20060102150405Z)"))
	q.deadline = now.Add(old.fullTook)
	entries, err := c.search(q)
	if err != nil {
		return nil, err
	}
	for _, e := range entries {
		if i, ok := known[e.version(now)]; ok && e.value("modifyTimestamp") != "" {
			people = append(people, old.People[i])
			continue
		}
		changed, err := c.readPeople(query{at: e.at, base: e.DN, scope: ldap.ScopeBaseObject, filter: q.filter})
		if err != nil || time.Now().After(q.deadline) {
			return nil, errTimeout
		}
		people = append(people, changed...)
	}
	return people, nil
}

// searchParts runs q once for each of its parts. A part that exceeds the size limit is an error.
func searchParts(conn *ldap.Conn, q query) (all ldap.SearchResult, err error) {
	for _, part := range q.parts {
		r, err := searchPages(conn, q, "(&"+q.filter+part+")")
		if err != nil || time.Now().After(q.deadline) {
			return all, errTimeout
		}
		all.Entries, all.Referrals = append(all.Entries, r.Entries...), append(all.Referrals, r.Referrals...)
	}
	return all, nil
}
