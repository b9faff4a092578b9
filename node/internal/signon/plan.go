package signon

import (
	"cmp"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// alwaysMissing is how many accounts may vanish at once regardless of Settings.MaxMissing.
const alwaysMissing = 5

// plan lists the changes that bring the accounts in step with one directory server.
type plan struct {
	*view
	people   int                         // found in the directory
	changes  []ledger.PutExternalAccount // those that disable an account come first
	warnings []string                    // about single people and groups
	listing  *listing                    // for the next synchronization; nil if the search failed
	// fault explains why changes may be incomplete. The changes are safe to apply regardless.
	fault error

	known         map[string]ledger.ExternalPerson // by ID
	later         []ledger.PutExternalAccount      // changes to enabled accounts, until plan appends them
	mapper        *agreed.Mapper
	decidesGroups bool                  // otherwise only new accounts get their groups from this server
	hidden        []string              // login names of the people whose status is hidden
	unseen        map[string][]string   // by ID, the ledger's groups that the server has never shown
	settled       map[string]bool       // see listing
	members       *directory.Membership // nil if the groups cannot be read
}

// plan computes the account changes that a synchronization with the server would make. If the groups
// are this node's task, the server decides them if it is the first, or ahead of the ledger.
func (v *view) plan(groupsHere, first bool) *plan {
	p := &plan{view: v, decidesGroups: groupsHere && first, settled: map[string]bool{}}
	// The ledger is read first, so that a change made while the server is read causes a conflict.
	if p.known, p.fault = v.ledger().ExternalPeople(fax.SourceDirectory); p.fault != nil {
		return p
	}
	if p.mapper, p.fault = agreed.ReadMapper(v.ledger()); p.fault != nil {
		return p
	}
	previous := cmp.Or(v.previous, &listing{})
	roster, listErr := v.Refresh(previous.roster)
	if roster.FullRead.Equal(previous.roster.FullRead) && reflect.DeepEqual(p.mapper, previous.mapper) {
		maps.Copy(p.settled, previous.settled)
	}
	p.people = len(roster.People)
	people := slices.DeleteFunc(slices.Clone(roster.People), func(p directory.Person) bool { return p.ID == "" })
	if len(people) < p.people {
		listErr = errNoID
	}
	var leavers []report
	if listErr == nil {
		p.listing = &listing{
			people:  make(map[string]fax.External, len(people)),
			awaited: map[string]bool{},
			shown:   map[removal]bool{},
			roster:  roster,
			mapper:  p.mapper,
			settled: p.settled,
		}
		for _, person := range people {
			p.listing.people[person.ID] = v.report(person).person
		}
		leavers, p.fault = p.leavers(previous.people)
	}
	m, groupErr := v.Membership(p.mapper.Sources())
	if p.fault = cmp.Or(listErr, p.fault, groupErr); groupErr == nil || len(m.Unclear) > 0 {
		p.members = &m
	}
	if p.listing != nil && p.members != nil {
		p.listing.members = m
		if p.noteRemovals(people) {
			p.decidesGroups = groupsHere
		}
	}
	p.warnings = append(warnings(m.Unknown, ledger.ExternalPreview{}), primaryGroupWarnings(m, people...)...)
	for _, r := range leavers {
		p.add(r, directory.Person{}, false)
	}
	byLogin := map[string][]directory.Person{}
	for _, person := range people {
		if !person.Disabled {
			byLogin[fax.Fold(person.Login)] = append(byLogin[fax.Fold(person.Login)], person)
		}
	}
	for _, person := range people {
		same := byLogin[fax.Fold(person.Login)]
		if len(same) > 1 && !person.Disabled {
			p.warnings = append(p.warnings, errAmbiguous(same[0].Login, same).Error())
		}
		p.add(v.report(person), person, len(same) == 1 && listErr == nil && !v.service.CreateAtLogin)
	}
	if len(p.hidden) > 0 {
		p.fault = cmp.Or(p.fault, errHidden(p.hidden...))
	}
	p.changes = append(p.changes, p.later...)
	slices.Sort(p.warnings)
	p.warnings = slices.Compact(p.warnings)
	return p
}

// add plans the change, if any, that follows from r. entry is zero for a person outside SIGNON.
func (p *plan) add(r report, entry directory.Person, mayCreate bool) {
	known := p.known[r.person.ID]
	next := r.merge(known)
	if r.hidden {
		p.hidden = append(p.hidden, r.person.Login)
	}
	hasAccount := known.Account != "" || mayCreate && !next.Disabled && !r.hidden
	if !hasAccount && !next.Disabled && !known.Disabled {
		return
	}
	if !next.Disabled && (next.Person.Login != r.person.Login || r.person.Disabled || r.excluded) {
		p.await(next)
	}
	if next.Disabled && !r.person.Disabled && !r.hidden && entry.DN != "" {
		p.warnings = append(p.warnings, fmt.Sprintf("%s stays disabled, because another directory server has newer data; if all servers agree, disable and enable the entry", entry.DN))
	}
	current := r.hidden && entry.DN != "" || next.Disabled == (entry.Disabled || entry.DN == "") && (entry.DN == "" || !next.Deleted)
	regroup := hasAccount && p.members != nil && current
	if regroup && entry.DN == "" {
		next.MemberOf, next.Groups = nil, ledger.Reading{}
	} else if regroup && (p.decidesGroups || known.Account == "") {
		kept := keptGroups(*p.members, next)
		if len(kept) > 0 {
			p.fault = cmp.Or(p.fault, errVanished(kept[0]))
		}
		groups, withheld := p.groupsOf(entry, next, *p.members)
		next, p.warnings = r.withGroups(next, groups, *p.members), append(p.warnings, withheld...)
	}
	if p.settled[r.person.ID] && reflect.DeepEqual(next, known) { // a preview costs more than all the rest
		return
	}
	c := p.service.update(next)
	if c.Existing = !hasAccount; c.Existing && c.Readings == nil {
		return
	}
	if regroup || known.Account == "" && hasAccount {
		c.MemberOf, c.Grants = next.MemberOf, p.mapper.Grants(next.MemberOf)
	}
	if p.decidesGroups && p.ledger().Supports(ledger.Floor) { // see ledger.StoppedFloor
		c.Unseen = p.unseen[r.person.ID]
	}
	preview, err := p.ledger().PreviewExternal(c)
	p.warnings = append(p.warnings, warnings(nil, preview)...)
	p.settled[r.person.ID] = regroup && err == nil && !preview.Changes && warnings(nil, preview) == nil
	switch {
	case fax.KindOf(err) == fax.Conflict:
		p.postpone(r.person.ID)
	case err != nil:
		p.warnings = append(p.warnings, fmt.Sprintf("no account for %s: %v", entry.DN, err))
	case preview.Changes && next.Disabled:
		p.changes = append(p.changes, c)
	case preview.Changes:
		p.later = append(p.later, c)
	}
}

// await notes that the server lags behind the ledger's data about an enabled person.
func (p *plan) await(known ledger.ExternalPerson) {
	if p.listing != nil {
		p.listing.awaited[fax.Fold(known.Person.Login)] = true
	}
}

// postpone keeps a person's previous listing, so that the next synchronization detects the same
// change again.
func (p *plan) postpone(id string) {
	if earlier, listed := p.absence(id).earlier(); listed && p.listing != nil {
		p.listing.people[id] = earlier
	}
}

// keptGroups returns the LDAP groups that a person was in and that are still mapped, but no
// longer exist or are unclear. It returns nil for a disabled person. The caller keeps these
// memberships, so that renaming a group does not cut its members off from their faxes.
func keptGroups(m directory.Membership, p ledger.ExternalPerson) []string {
	return slices.DeleteFunc(slices.Clone(p.MemberOf), func(group string) bool {
		return p.Disabled || !fax.Names(m.Unknown, group) && !fax.Names(m.Unclear, group)
	})
}

func errHidden(logins ...string) error {
	some := slices.Sorted(slices.Values(logins))[:min(len(logins), maxNamed)]
	return fmt.Errorf("the search account cannot see whether some people are disabled (%d, such as %s), so leavers keep their sessions; "+
		"let it read userAccountControl and accountExpires (docs/setup/sign-on.md), at a domain controller rather than a global catalog", len(logins), strings.Join(some, ", "))
}

func errVanished(group string) error {
	return fmt.Errorf("the directory no longer has the group %q; its members keep their groups and departments until you change its mapping", group)
}

// warnings returns a message for each of unknownGroups, the configured groups that the LDAP
// directory lacks, and for each membership or mail address that preview shows cannot be applied to
// an account.
func warnings(unknownGroups []string, preview ledger.ExternalPreview) (all []string) {
	for _, name := range unknownGroups {
		all = append(all, fmt.Sprintf("the directory has no group %q", name))
	}
	for _, name := range preview.Skipped {
		all = append(all, fmt.Sprintf("the %s does not exist or has no room for the account %s", name, preview.Account.Name))
	}
	if preview.MailErr != nil {
		all = append(all, fmt.Sprintf("mail is suspended for the account %s: %v", preview.Account.Name, preview.MailErr))
	}
	return all
}

// primaryGroupWarnings returns a message for each mapped group that enabled people are in only
// through their primary group.
func primaryGroupWarnings(m directory.Membership, people ...directory.Person) (all []string) {
	logins := map[string][]string{} // by group
	for _, p := range people {
		if !p.Disabled {
			for _, group := range m.PrimaryOnly(p) {
				logins[group] = append(logins[group], p.Login)
			}
		}
	}
	for _, group := range slices.Sorted(maps.Keys(logins)) {
		all = append(all, fmt.Sprintf("the group %q leaves out people who are in it only through their primary group "+
			"(%d, such as %s); list them as members of a mapped group",
			group, len(logins[group]), slices.Min(logins[group])))
	}
	return all
}

// leavers returns reports on the people who are missing from p.listing, but have an enabled account
// or were listed before. It confirms each absence by a second search.
//
// If too many are missing, a changed permission or filter is the likelier cause. It then returns an
// error, and only the people whom a search of the whole domain shows as disabled.
func (p *plan) leavers(previous map[string]fax.External) (gone []report, err error) {
	missing, others, enabled := map[string]bool{}, []string{}, 0
	for id, known := range p.known {
		if known.Account == "" || known.Disabled {
			continue
		}
		enabled++
		if _, listed := p.listing.people[id]; listed {
			continue
		}
		if p.absence(id).changesStatus(known) {
			missing[id] = true
		} else {
			p.await(known)
		}
	}
	for id := range previous {
		if _, listed := p.listing.people[id]; !listed && !missing[id] {
			others = append(others, id)
		}
	}
	defer func() {
		for id := range missing {
			p.postpone(id)
			p.listing.roster = directory.Roster{} // it may be incomplete
		}
	}()
	limit := func(total int) int { return max(alwaysMissing, total*p.service.MaxMissing/100) }
	if len(missing) > limit(enabled) || p.people == 0 && len(missing) > 0 {
		elsewhere, _ := p.PeopleInDomain() // after an error, the people not found count as missing
		for _, person := range elsewhere {
			if missing[person.ID] && person.Disabled {
				gone = append(gone, p.report(person))
				delete(missing, person.ID)
			}
		}
	}
	if p.people == 0 {
		return gone, fax.Errorf(fax.NotFound, "the directory returned no people; check [DIRECTORY] SIGNON and the search account's permissions")
	}
	if len(missing) > limit(enabled) {
		return gone, fmt.Errorf("%d of %d accounts are missing from the directory and remain enabled; "+
			"check the search account's permissions, or raise [DIRECTORY] MAXMISSING if these people have left",
			len(missing), enabled)
	}
	if len(others) > limit(len(previous)) {
		others = nil
	}
	for _, id := range slices.AppendSeq(others, maps.Keys(missing)) {
		r, confirmed, err := p.confirmMissing(id)
		if err != nil {
			return gone, err
		}
		if confirmed {
			gone = append(gone, r)
			delete(missing, id)
		}
	}
	return gone, nil
}
