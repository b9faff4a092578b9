package ledger

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Commands for accounts that an identity provider manages.
type (
	// PutExternalAccount updates the account that is linked to Person.Source and Person.ID, or
	// creates one. It never links an existing account: if a local account has the derived name,
	// the command fails with Exists, and if another external account has it, the new account's
	// name gets a numeric suffix. No account is created for a disabled person.
	PutExternalAccount struct {
		Person fax.External `msgpack:"p"`
		// Grants replaces the memberships from earlier commands, and leaves those that an
		// administrator added. Nil changes none. Unknown names and full departments are skipped.
		Grants *fax.Grants `msgpack:"g,omitempty"`
		// MemberOf lists the provider's groups that Grants derives from. It is stored with Grants.
		MemberOf []string `msgpack:"m,omitempty"`
		// PasswordVersion changes whenever the person's password does, if the provider reveals
		// that. A change erases the cached password and, since Revision9, ends the sessions.
		PasswordVersion string     `msgpack:"v,omitempty"`
		Node            string     `msgpack:"d"`
		At              fax.Millis `msgpack:"t"`
		// Distinct is copied to a new account; see fax.Account. It needs Revision4.
		Distinct bool `msgpack:"ds,omitempty"`
		// Track records skipped memberships for SkippedMembers, marks new mail settings as Undecided,
		// and lets the account take its mail address from a disabled account. It needs Revision4,
		// and so do the fields below.
		Track bool `msgpack:"tr,omitempty"`
		// Readings replaces the person's readings. The command fails with Conflict if they have changed.
		Readings *Readings `msgpack:"r,omitempty"`
		// Existing prevents the creation of an account.
		Existing bool `msgpack:"x,omitempty"`
		// Unseen lists groups that MemberOf lacks because the directory server has yet to replicate
		// the membership. No Removal is recorded for them. It needs Revision9.
		Unseen []string `msgpack:"u,omitempty"`
	}
	// CachePassword stores the hash of a password that the identity provider has just accepted,
	// for logins during an outage. An empty Hash erases the cached password. Sessions stay valid.
	CachePassword struct {
		Source string     `msgpack:"s"`
		ID     string     `msgpack:"i"`
		Hash   string     `msgpack:"h,omitempty"`
		At     fax.Millis `msgpack:"t"`
	}
)

// maxNamesakes limits the external accounts that derive their names from one login name.
const maxNamesakes = 99

// externalState is the part of an external account's record that clients do not see.
type externalState struct {
	Granted         fax.Grants `msgpack:"g"`           // memberships that the provider added
	MemberOf        []string   `msgpack:"m,omitempty"` // the provider's groups
	PasswordVersion string     `msgpack:"v,omitempty"`
	Removals        []Removal  `msgpack:"r,omitempty"` // since Revision9
	// SuspendedMail holds the account's mail settings while the provider's address is unusable.
	SuspendedMail *fax.MailAccount `msgpack:"s,omitempty"`
}

// removalsAfter returns the removals once c has changed the person's groups.
func (s *externalState) removalsAfter(c PutExternalAccount) []Removal {
	all := slices.Clone(s.Removals)
	for _, group := range s.MemberOf {
		if !slices.Contains(c.Unseen, group) {
			all = append(all, Removal{group, c.Readings.Groups})
		}
	}
	return slices.DeleteFunc(all, func(r Removal) bool { return r.Read.Server == "" || slices.Contains(c.MemberOf, r.Group) })
}

func externalKey(source, id string) string { return source + "\x00" + id }

// externalAccount returns the account linked to the user with the given id at the identity
// provider named by source, or nil.
func (d *delta) externalAccount(source, id string) *accountRecord {
	if name := load[string](d, inExternal, externalKey(source, id)); name != nil {
		return load[accountRecord](d, inAccounts, fax.Fold(*name))
	}
	return nil
}

func (c PutExternalAccount) apply(d *delta) (*fax.Job, error) {
	p := c.Person
	if err := p.Check(); err != nil {
		return nil, err
	}
	if c.Readings != nil {
		if err := d.putReadings(p, *c.Readings); err != nil {
			return nil, err
		}
	}
	what, r := "sync-account", d.externalAccount(p.Source, p.ID)
	if r == nil {
		if p.Disabled || c.Existing {
			return nil, nil
		}
		name, err := d.freeName(fax.AccountNameFor(p.Login))
		if err != nil {
			return nil, err
		}
		what = "add-account"
		r = &accountRecord{Account: fax.Account{Name: name, Created: c.At, Epoch: d.index, Distinct: c.Distinct, External: &fax.External{}}, Born: d.index, Sync: &externalState{}}
		d.store(inExternal, externalKey(p.Source, p.ID), name)
	}
	old, oldGroups, oldState, writes := *r.Account.External, r.Groups, *r.Sync, len(d.writes)
	r.Account.External = &p
	d.inheritBlock(r)
	if p.Disabled != old.Disabled {
		d.state.seen.note(inExternal, nil, nil) // see Ledger.Absence
	}
	if p.Disabled && !old.Disabled {
		what = "disable-account"
		d.revokeLogins(r)
		d.returnOpenFaxes(r.owner(), stamp{"", c.Node, c.At})
	}
	if c.PasswordVersion != "" && oldState.PasswordVersion != "" && c.PasswordVersion != oldState.PasswordVersion && d.usesRevision9() {
		d.endSessions(r)
	}
	if p.Disabled || c.PasswordVersion != oldState.PasswordVersion {
		r.Hash, r.Password, r.Sync.PasswordVersion = "", password{}, c.PasswordVersion
	}
	suspended := "" // why the mail settings are suspended, which must not block the rest of the update
	if p.Mail != old.Mail || r.Sync.SuspendedMail != nil && !p.Disabled {
		suspended = d.followMailAddress(r, old.Mail, p.Mail, c.Track)
		if suspended != "" && c.Track && !p.Disabled && d.releaseMailAddress(c, r.Account.Name) {
			suspended = d.followMailAddress(r, p.Mail, p.Mail, c.Track)
		}
	}
	if c.Grants != nil {
		d.grantGroups(r, c.Grants.Groups)
		d.grantDepartments(r, *c.Grants, stamp{"", c.Node, c.At})
		if c.Readings != nil && d.usesRevision9() {
			r.Sync.Removals = r.Sync.removalsAfter(c)
		}
		r.Sync.MemberOf = c.MemberOf
	}
	changed := p != old || len(d.writes) > writes || !slices.Equal(oldGroups, r.Groups)
	if changed || r.Sync.PasswordVersion != oldState.PasswordVersion || !slices.Equal(r.Sync.MemberOf, oldState.MemberOf) {
		d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	}
	if old.Disabled && !p.Disabled {
		d.resumeCover(r.owner(), stamp{"", c.Node, c.At})
	}
	if c.Track && c.Grants != nil {
		d.noteSkipped(r, *c.Grants)
	}
	if changed {
		g := r.Sync.Granted
		detail := fmt.Sprintf("login %s; name %q; mail %q; fax %q; disabled %t; in %s; departments %s; supervises %s",
			p.Login, p.FullName, p.Mail, p.Fax, p.Disabled, listOfGroups(d.groupsOf(r)), list(g.Departments), list(g.Supervises))
		d.record(fax.Activity{At: c.At, Who: "source " + p.Source, Node: c.Node, What: what, Object: r.Account.Name, Detail: clip(detail, maxDetail)})
	}
	if suspended != "" && p.Mail != old.Mail {
		d.record(fax.Activity{At: c.At, Who: "source " + p.Source, Node: c.Node, What: "set-mail", Object: r.Account.Name, Detail: clip("suspended: "+suspended, maxDetail)})
	}
	return nil, nil
}

// freeName returns the name for a new external account: base, with a numeric suffix if another
// external account has that name.
func (d *delta) freeName(base string) (string, error) {
	for n, name := 2, base; n <= maxNamesakes+1; n, name = n+1, fmt.Sprintf("%s-%d", base, n) {
		if err := fax.CheckName("account", name); err != nil {
			return "", err
		}
		r := load[accountRecord](d, inAccounts, fax.Fold(name))
		if r == nil {
			return name, nil
		}
		if name == base && r.Account.External == nil {
			return "", fax.Errorf(fax.Exists, "the name %q belongs to a local account; an administrator must link or remove that account, or change the person's login name", base)
		}
	}
	return "", fax.Errorf(fax.Exists, "%d accounts already derive their names from %q; remove the disabled ones", maxNamesakes, base)
}

// revokeLogins invalidates the sessions and API tokens of an account. The caller stores r.
func (d *delta) revokeLogins(r *accountRecord) {
	d.dropAPITokens(r.owner())
	d.endSessions(r)
}

// endSessions invalidates the sessions of an account. The caller stores r.
func (d *delta) endSessions(r *accountRecord) {
	r.Account.Epoch = d.index
	for _, s := range d.seats(r.Account.Name) {
		d.dropSeat(s)
	}
}

// followMailAddress changes an account's mail address from oldAddress to newAddress, unless an
// administrator has set a different one. If newAddress is empty, invalid or sends for another
// account, it suspends the mail settings until a later call succeeds, and returns the reason.
// oldAddress is given up regardless, because it may now be another person's. The caller stores r.
// New settings get the value undecided; see fax.MailAccount. The reasons go into the activity record
// and must never change.
func (d *delta) followMailAddress(r *accountRecord, oldAddress, newAddress string, undecided bool) (reason string) {
	name := r.Account.Name
	m := *cmp.Or(load[fax.MailAccount](d, inMailAccounts, fax.Fold(name)), r.Sync.SuspendedMail, &fax.MailAccount{Account: name, Address: oldAddress, Undecided: undecided})
	if m.Address != oldAddress {
		return ""
	}
	d.dropMailAccount(name)
	m.Address, r.Sync.SuspendedMail = newAddress, &m
	if newAddress == "" {
		return "the person has no mail address"
	}
	if fax.CheckMailAddress(newAddress) != nil { // the other settings were checked when they were stored
		return fmt.Sprintf("%.80q is not a mail address; use the form name@example.com", newAddress)
	}
	if address, other := d.takenSender(m); other != "" {
		return fmt.Sprintf("%s already sends faxes for the account %s; give one of the two accounts other sender addresses", address, other)
	}
	d.storeMailAccount(m)
	r.Sync.SuspendedMail = nil
	return ""
}

// releaseMailAddress suspends the mail settings of the leaver, if any, whose account has the
// address of c.Person, and reports whether it did. taker is the account of c.Person.
func (d *delta) releaseMailAddress(c PutExternalAccount, taker string) bool {
	name := load[string](d, inMailSenders, strings.ToLower(c.Person.Mail))
	if name == nil {
		return false
	}
	r := load[accountRecord](d, inAccounts, fax.Fold(*name))
	if r == nil || r.Account.External == nil || !r.Account.External.Disabled {
		return false
	}
	r.Sync.SuspendedMail = load[fax.MailAccount](d, inMailAccounts, fax.Fold(*name))
	d.dropMailAccount(*name)
	d.store(inAccounts, fax.Fold(*name), *r)
	d.record(fax.Activity{At: c.At, Who: "source " + c.Person.Source, Node: c.Node, What: "set-mail", Object: *name, Detail: "suspended: the address now belongs to the account " + taker})
	return true
}

// grantGroups replaces the groups that the identity provider has added to r.
func (d *delta) grantGroups(r *accountRecord, granted []string) {
	var names []string
	for _, g := range d.groupsOf(r) {
		if !fax.Names(r.Sync.Granted.Groups, g.Name) {
			names = append(names, g.Name)
		}
	}
	r.Sync.Granted.Groups = nil
	for _, name := range granted {
		if _, err := d.groupRefs([]string{name}); err == nil && !fax.Names(names, name) && len(names) < fax.MaxGroupsOf {
			names, r.Sync.Granted.Groups = append(names, name), append(r.Sync.Granted.Groups, name)
		}
	}
	r.Groups, _ = d.groupRefs(names) // each name has been checked
}

// grantDepartments replaces the department memberships that the identity provider has added
// to r.
func (d *delta) grantDepartments(r *accountRecord, g fax.Grants, s stamp) {
	me, granted, wanted := r.owner(), &r.Sync.Granted, slices.Concat(g.Supervises, g.Departments)
	old, count := granted.Departments, len(d.departmentsOf(me))
	granted.Departments, granted.Supervises = nil, nil
	departments, _ := d.lookupDepartments(slices.Concat(old, wanted)) // unknown names are skipped
	var former []*departmentRecord
	for _, dep := range departments {
		name, i := dep.Department.Name, dep.indexOf(me)
		m, before := departmentMember{Account: me, Supervisor: fax.Names(g.Supervises, name)}, slices.Clone(dep.People)
		switch {
		case i >= 0 && !fax.Names(old, name): // added by an administrator
			continue
		case i >= 0 && !fax.Names(wanted, name):
			dep.People, count = slices.Delete(dep.People, i, i+1), count-1
			d.delete(inMembers, memberKey(me, name))
			former = append(former, dep)
		case i >= 0:
			dep.People[i] = m
		case fax.Names(wanted, name) && count < fax.MaxDepartmentsOf && len(dep.People) < fax.MaxMembers:
			dep.People, count = append(dep.People, m), count+1
			d.mark(inMembers, memberKey(me, name))
		}
		if dep.indexOf(me) >= 0 {
			granted.Departments = append(granted.Departments, name)
			if m.Supervisor {
				granted.Supervises = append(granted.Supervises, name)
			}
		}
		if i < 0 && dep.indexOf(me) >= 0 {
			d.joined(dep, me, s)
		}
		if !slices.Equal(before, dep.People) {
			d.store(inDepartments, fax.Fold(name), *dep)
		}
	}
	for _, dep := range departments { // last, because a new department may have the same faxes
		if fax.Names(old, dep.Department.Name) && dep.indexOf(me) < 0 && (slices.Contains(former, dep) || !d.usesRevision7()) {
			d.left(dep, me, s)
		}
	}
}

func (c CachePassword) apply(d *delta) (*fax.Job, error) {
	r := d.externalAccount(c.Source, c.ID)
	if r == nil || r.Account.Disabled() {
		return nil, errNotFound("account", c.ID)
	}
	r.Hash, r.Password = "", password{}
	if c.Hash != "" {
		if err := checkHash(c.Hash); err != nil {
			return nil, err
		}
		r.Hash, r.Password.Set = c.Hash, c.At
	}
	d.store(inAccounts, fax.Fold(r.Account.Name), *r)
	return nil, nil
}

// isLocal reports whether the named account exists, is not blocked, and no identity provider
// manages it.
func (d *delta) isLocal(name string) bool {
	r := load[accountRecord](d, inAccounts, fax.Fold(name))
	return r != nil && r.Account.External == nil && !r.Account.Blocked
}

// ExternalAccount returns the account linked to the user with the given id at the identity
// provider named by source, or a NotFound error.
func (l *Ledger) ExternalAccount(source, id string) (a fax.Account, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		r := d.externalAccount(source, id)
		if r == nil {
			return cmp.Or(d.fault, errNotFound("account", id))
		}
		a = d.publicAccount(r)
		return d.fault
	})
	return a, err
}

// ExternalGroups returns the provider's groups that a person was in at the last update of the
// account's memberships, or nil if the person has no account.
func (l *Ledger) ExternalGroups(source, id string) (groups []string, err error) {
	err = inspect(l.view, func(d *delta) {
		if r := d.externalAccount(source, id); r != nil {
			groups = r.Sync.MemberOf
		}
	})
	return groups, err
}

// ExternalPreview is the effect that a PutExternalAccount command would have.
type ExternalPreview struct {
	Changes bool        // false if the command is not worth proposing
	Account fax.Account // afterwards; zero if no account would exist
	Skipped []string    // granted groups and departments that do not exist or have no room
	MailErr error       // why the person's mail address cannot become the account's
}

// PreviewExternal returns the effect of c on this node's copy of the ledger, or the error with
// which c would be rejected. It changes nothing.
func (l *Ledger) PreviewExternal(c PutExternalAccount) (p ExternalPreview, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, ^uint64(0)) // an index that no existing account was created at
		if _, err := c.apply(d); err != nil || d.fault != nil {
			return cmp.Or(d.fault, err)
		}
		r := d.externalAccount(c.Person.Source, c.Person.ID)
		p.Changes = len(d.writes) > 0
		if r == nil {
			return d.fault
		}
		p.Account = d.publicAccount(r)
		if m := r.Sync.SuspendedMail; m != nil && m.Address != "" && !c.Person.Disabled {
			p.MailErr = d.addMailAccount(*m)
		}
		missing := d.missingGrants(r, *cmp.Or(c.Grants, &fax.Grants{}))
		for _, name := range missing.Groups {
			p.Skipped = append(p.Skipped, "group "+name)
		}
		for _, name := range missing.Departments {
			p.Skipped = append(p.Skipped, "department "+name)
		}
		return d.fault
	})
	return p, err
}
