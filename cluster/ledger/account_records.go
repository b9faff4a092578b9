package ledger

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxHash is the maximum length of a password's PHC string in bytes.
const maxHash = 512

// accountRecord is the stored form of an account.
type accountRecord struct {
	Account  fax.Account `msgpack:"a"` // Rights excludes those granted by groups
	Hash     string      `msgpack:"h"`
	Born     uint64      `msgpack:"b"` // creation index; see owner
	Groups   []groupRef  `msgpack:"g,omitempty"`
	Password password    `msgpack:"p,omitempty"`
	TOTP     *TOTP       `msgpack:"f,omitempty"`
	SignedOn fax.Millis  `msgpack:"so,omitempty"` // see NoteSignOn

	NeedsTOTP bool `msgpack:"nf,omitempty"` // ExpireCredentials has removed the second factor, which must be replaced

	Manages     []owner `msgpack:"hd,omitempty"` // departments; see SetHelpdesk
	SendsFor    []owner `msgpack:"sf,omitempty"` // departments that limit fax.MaySendForOthers; deleted ones stay listed
	SignOnLogin string  `msgpack:"sl,omitempty"` // see PrepareLink

	FormerMail []string `msgpack:"fm,omitempty"` // mail addresses that offboarding has ended, while the account is blocked

	Sync *externalState `msgpack:"x,omitempty"` // set if Account.External is; Hash is then a cached password or empty
}

// owner identifies the account or department that a fax belongs to. Born is the log index
// at which it was created, and tells apart accounts that reuse a name. The zero value
// stands for everybody.
type owner struct {
	Name string `msgpack:"n"` // in the account's own spelling
	Born uint64 `msgpack:"b"` // 0 if no account had the name
}

func (r *accountRecord) account() fax.Account {
	a := r.Account
	a.Born = r.Born
	return a
}

func (r *accountRecord) owner() owner { return owner{r.Account.Name, r.Born} }

func (o owner) is(p owner) bool { return o.Born == p.Born && fax.Fold(o.Name) == fax.Fold(p.Name) }

// owner returns the named account's name and Born, the log index at which it was created. Born
// is 0 if there is no such account.
func (d *delta) owner(name string) owner {
	if r := load[accountRecord](d, inAccounts, fax.Fold(name)); r != nil {
		return r.owner()
	}
	return owner{Name: name}
}

func (c AddAccount) apply(d *delta) (*fax.Job, error) {
	a := c.Account
	if err := fax.CheckName("account", a.Name); err != nil {
		return nil, err
	}
	if err := checkHash(c.Hash); err != nil {
		return nil, err
	}
	if d.has(inAccounts, fax.Fold(a.Name)) {
		return nil, fax.Errorf(fax.Exists, "account %q already exists; choose another name", a.Name)
	}
	groups, err := d.groupRefs(a.Groups)
	if err != nil {
		return nil, err
	}
	if a.Visitor && len(groups) > 0 {
		return nil, fax.Errorf(fax.Conflict, "a visitor account has fixed rights and cannot be added to groups")
	}
	a.Groups, a.Own = nil, 0
	// The epoch is the log index. An earlier account with this name had a lower epoch, so
	// its session tokens stay invalid.
	a.Epoch = d.index
	r := accountRecord{Account: a, Hash: c.Hash, Born: d.index, Groups: groups, Password: password{Set: a.Created, Must: c.Must}}
	d.store(inAccounts, fax.Fold(a.Name), r)
	detail := a.Rights.String()
	if len(groups) > 0 {
		detail += ", in " + listOfGroups(d.groupsOf(&r))
	}
	if a.Visitor {
		detail += ", visitor"
	}
	d.record(fax.Activity{At: a.Created, Who: who(c.By, c.Node), Node: c.Node, What: "add-account", Object: a.Name, Detail: detail})
	return nil, nil
}

func (c SetPassword) apply(d *delta) (*fax.Job, error) {
	if err := checkHash(c.Hash); err != nil {
		return nil, err
	}
	r, err := d.account(c.Name)
	if err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	if r.Account.Program {
		return nil, errProgram(r.Account.Name)
	}
	if err := r.Account.CheckOwnsPassword(); err != nil {
		return nil, err
	}
	d.setPassword(r, c.Hash, c.Must, c.At)
	if c.By != r.Account.Name {
		d.removeSignature(r.owner(), c.By, c.Node, c.At)
		if old := load[leaveRecord](d, inLeaves, r.owner().prefix()); old != nil && !old.Arranged { // an intruder may have named the deputy
			d.endLeave(old.Who, stamp{c.By, c.Node, c.At})
		}
	}
	if c.Notify {
		d.alert(r.owner(), passwordReset.With(r.Account.Name), c.By, c.Node, c.At)
	}
	var detail []string
	if c.Must {
		detail = append(detail, "must be changed at the next login")
	}
	if c.Tokens {
		detail = append(detail, fmt.Sprintf("%d API tokens are void", d.dropAPITokens(r.owner())))
	}
	for _, s := range d.seats(c.Name) {
		d.dropSeat(s)
	}
	d.store(inAccounts, fax.Fold(c.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-password", Object: r.Account.Name, Detail: strings.Join(detail, "; ")})
	return nil, nil
}

func (c SetRights) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	if err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		return nil, errVisitor(r.Account.Name)
	}
	if r.Account.Program && !fax.ApplicationRights.Has(c.Rights) {
		return nil, errProgram(r.Account.Name)
	}
	if r.Account.Rights == c.Rights {
		return nil, nil
	}
	next := *r
	next.Account.Rights = c.Rights
	if err := d.keepAdministrator(d.rights(r), d.rights(&next), r.Account.Name); err != nil {
		return nil, err
	}
	detail := r.Account.Rights.String() + " -> " + c.Rights.String()
	r.Account.Rights = c.Rights
	d.store(inAccounts, fax.Fold(c.Name), *r)
	d.record(fax.Activity{At: c.At, Who: who(c.By, c.Node), Node: c.Node, What: "set-rights", Object: r.Account.Name, Detail: detail})
	return nil, nil
}

func (c DropAccount) apply(d *delta) (*fax.Job, error) {
	r, err := d.account(c.Name)
	if err != nil {
		return nil, err
	}
	if err := d.keepAdministrator(d.rights(r), 0, r.Account.Name); err != nil {
		return nil, err
	}
	if c.Hold {
		d.holdJobsOf(r, ownerRemoved, c.By, c.Node, c.At)
		if d.usesRevision10() {
			if err := d.endRulesAndAddresses(r, stamp{c.By, c.Node, c.At}); err != nil {
				return nil, err
			}
		} else if r.Account.Disabled() {
			d.removeAddressesFromRules(r)
		}
	}
	if err := d.dropWebhooksOfProgram(r, stamp{c.By, c.Node, c.At}); err != nil {
		return nil, err
	}
	if r.Account.Visitor {
		d.eraseVisitor(r, c.At)
	}
	d.dropLogin(r, stamp{c.By, c.Node, c.At}, "")
	return nil, nil
}

// dropLogin deletes an account and all references to it, but keeps its personal faxes. detail is
// for the activity record.
func (d *delta) dropLogin(r *accountRecord, s stamp, detail string) {
	name := r.Account.Name
	// A leftover route would deliver faxes to the next account with this name.
	d.removeFromRoutes(name)
	d.removeFromRules(name, "", s)
	d.removeFromBooks(name)
	for _, s := range d.seats(name) {
		d.dropSeat(s)
	}
	d.returnOpenFaxes(r.owner(), s)
	if leave := load[leaveRecord](d, inLeaves, r.owner().prefix()); leave != nil && d.usesRevision7() {
		d.endLeave(leave.Who, s)
	}
	for _, department := range d.departmentsOf(r.owner()) {
		d.leaveDepartment(department, r.owner())
		if d.usesRevision7() {
			d.left(department, r.owner(), s)
		}
	}
	d.dropAPITokens(r.owner())
	d.dropDraftsAndPrinter(r.owner())
	d.delete(inAnswers, reminders+r.owner().prefix())
	d.dropEvents(name)
	d.dropMailAccount(name)
	d.bequeathBlock(r)
	d.cancelPreparedLink(r)
	if e := r.Account.External; e != nil {
		d.delete(inExternal, externalKey(e.Source, e.ID))
	}
	d.record(s.entry("drop-account", name, detail))
	d.delete(inAccounts, fax.Fold(name))
}

// removeFromRoutes removes an account from all routes. name must be spelled exactly as in the
// account, because for speed only routes whose bytes contain it are decoded.
func (d *delta) removeFromRoutes(name string) {
	c := d.state.cursor(inRoutes)
	for k, value := c.Seek(nil); k != nil; k, value = c.Next() {
		if !bytes.Contains(value, []byte(name)) {
			continue
		}
		var route fax.Route
		if err := unmarshal(value, &route); err != nil {
			d.fail(inRoutes, string(k), err)
			return
		}
		d.withoutAccount(route, name)
	}
}

func (d *delta) withoutAccount(route fax.Route, name string) {
	kept := slices.DeleteFunc(slices.Clone(route.Accounts), func(a string) bool { return fax.Fold(a) == fax.Fold(name) })
	switch len(kept) {
	case len(route.Accounts):
	case 0:
		d.delete(inRoutes, routeKey(route))
	default:
		route.Accounts = kept
		d.store(inRoutes, routeKey(route), route)
	}
}

func (d *delta) account(name string) (*accountRecord, error) {
	r := load[accountRecord](d, inAccounts, fax.Fold(name))
	if r == nil {
		return nil, fax.Errorf(fax.NotFound, "there is no account %q", name)
	}
	return r, nil
}

// lookupAccounts returns the named accounts in the given order, without duplicates. missing
// is the last name that has no account. A merge skips the accounts that the author did not see.
func (d *delta) lookupAccounts(names []string) (found []owner, missing string) {
	for _, name := range names {
		r := load[accountRecord](d, inAccounts, fax.Fold(name))
		switch {
		case !d.sawRecipient(name, d.owner(name).Born):
		case r == nil:
			missing = name
		case !slices.Contains(found, r.owner()):
			found = append(found, r.owner())
		}
	}
	return found, missing
}

func namesOf(owners []owner) (names []string) {
	for _, o := range owners {
		names = append(names, o.Name)
	}
	return names
}

func errVisitor(name string) error {
	return fax.Errorf(fax.Conflict, "%q is a visitor account, which ends with its session and cannot be changed; create a regular account instead", name)
}

func checkHash(hash string) error {
	if hash == "" || len(hash) > maxHash {
		return fax.Errorf(fax.Invalid, "password hash must be 1 to %d bytes long, not %d", maxHash, len(hash))
	}
	return nil
}
