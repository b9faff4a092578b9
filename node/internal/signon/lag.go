package signon

import (
	"cmp"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// maxLag is how long a change may take to reach every directory server. It matters only where the
// directory's times of change cannot order two reports.
const maxLag = 24 * time.Hour

// listing is one server's data at the previous synchronization of this node. It is immutable.
//
// A directory's time of change covers a whole entry, so an unrelated change at a lagging server
// makes old data look new. The listing shows which facts have changed at that server.
type listing struct {
	people  map[string]fax.External // by ID
	awaited map[string]bool         // folded login names that the ledger has and the server lacks
	roster  directory.Roster        // zero if the next synchronization must read all entries
	mapper  *agreed.Mapper
	members directory.Membership
	shown   map[removal]bool    // whether the server has replicated each removal
	dropped map[membership]bool // the ledger's that the server may once have had; nil if the groups were not read
	settled map[string]bool     // IDs of the accounts that needed no change and caused no warning
}

// report is one server's data about a person.
type report struct {
	ledger.Reading
	person          fax.External
	passwordVersion string
	absent          bool     // the server has no such entry; only person.Source and ID are set
	excluded        bool     // the entry is outside the base or filter of SIGNON
	hidden          bool     // see directory.Person.StatusHidden
	previous        *listing // nil before this node's first synchronization with the server
}

// earlier returns the person as the server listed it before.
func (r report) earlier() (p fax.External, listed bool) {
	if r.previous != nil {
		p, listed = r.previous.people[r.person.ID]
	}
	return p, listed
}

// follows reports whether r was certainly read after the change that old records: a server does
// not go back in time, and all servers have a change after maxLag.
func (r report) follows(old ledger.Reading) bool {
	return old.Server == "" || old.Server == r.Server || r.At.Time().Sub(old.At.Time()) >= maxLag
}

// merge returns known, updated with the facts of r that are not older. Groups are left to
// withGroups.
func (r report) merge(known ledger.ExternalPerson) ledger.ExternalPerson {
	next, disabled := known, r.person.Disabled || r.absent || r.excluded
	switch status := known.Status; {
	case r.hidden:
	case disabled != known.Disabled && !r.changesStatus(known):
	case r.absent:
		if !known.Deleted {
			next.Status, next.Disabled, next.Deleted = ledger.Reading{Server: r.Server, Stamp: status.Stamp, At: r.At}, true, true
		}
	case disabled != known.Disabled, status.Server == "", disabled && r.Stamp > lastKnown(known):
		next.Status, next.Disabled, next.Deleted = r.Reading, disabled, false
	case !disabled && r.Server == status.Server:
		next.Status.Stamp = max(status.Stamp, r.Stamp)
	}
	if known.Account == "" {
		next.Groups = ledger.Reading{}
	}
	r.person.Disabled, r.passwordVersion = known.Person.Disabled, cmp.Or(r.passwordVersion, known.PasswordVersion)
	if r.hidden { // other attributes may be hidden too
		r.person.Mail, r.person.Fax = cmp.Or(r.person.Mail, known.Person.Mail), cmp.Or(r.person.Fax, known.Person.Fax)
	}
	same := r.person == known.Person && r.passwordVersion == known.PasswordVersion
	switch {
	case known.Account == "" && (r.absent || next.Disabled): // there is no account to describe
		next.Person = r.person
	case r.absent:
	case known.Account == "", known.Details.Server == "", !same && r.changesDetails(known):
		next.Details, next.Person, next.PasswordVersion = r.Reading, r.person, r.passwordVersion
	case same && r.Server == known.Details.Server:
		next.Details.Stamp = max(known.Details.Stamp, r.Stamp)
	}
	next.Person.Disabled = next.Disabled
	return next
}

// lastKnown returns the stamp up to which an entry may predate the person's known status.
func lastKnown(known ledger.ExternalPerson) int64 {
	if known.Deleted {
		return max(known.Status.Stamp, known.Status.At.Time().UnixMicro())
	}
	return known.Status.Stamp
}

// changesStatus reports whether r, which contradicts the known status, is the newer of the two. In
// doubt, a person is disabled rather than enabled.
func (r report) changesStatus(known ledger.ExternalPerson) bool {
	earlier, listed := r.earlier()
	old := known.Status
	switch {
	case r.absent: // a leaver, or a joiner who has not arrived at this server
		return listed || r.follows(old)
	case r.Stamp != 0 && r.Stamp < old.Stamp:
		return false
	case !known.Disabled: // an entry expires, or leaves a group in the filter, without a new stamp
		return r.person.Disabled || r.Stamp > old.Stamp || listed || r.follows(old)
	case known.Deleted:
		return r.Server == old.Server || r.Stamp > lastKnown(known)
	}
	showedDeparture := r.previous != nil && (!listed || earlier.Disabled)
	return r.follows(old) || r.Stamp > old.Stamp && showedDeparture
}

// changesDetails reports whether the names and addresses in r, which differ from the known ones,
// are newer.
func (r report) changesDetails(known ledger.ExternalPerson) bool {
	old := known.Details
	if r.Stamp != 0 && r.Stamp < old.Stamp {
		return false
	}
	earlier, listed := r.earlier()
	lags := func(before, now, stored string) bool { return listed && now == before && now != stored }
	p, stored := r.person, known.Person
	return r.follows(old) || r.Stamp > old.Stamp && !lags(earlier.Login, p.Login, stored.Login) && !lags(earlier.Mail, p.Mail, stored.Mail) &&
		!lags(earlier.FullName, p.FullName, stored.FullName) && !lags(earlier.Fax, p.Fax, stored.Fax)
}

// withGroups returns known with the groups that r's server reports.
func (r report) withGroups(known ledger.ExternalPerson, memberOf []string, m directory.Membership) ledger.ExternalPerson {
	if known.Groups.Server == "" || !slices.Equal(known.MemberOf, memberOf) {
		known.Groups, known.MemberOf = ledger.Reading{Server: r.Server, Stamp: m.Newest(), At: r.At}, memberOf
	}
	return known
}
