package accountfile

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// State holds a cluster's accounts, memberships and password rules before an import.
type State struct {
	Accounts    []fax.Account
	Groups      []fax.Group
	Departments []fax.Department
	Mail        []fax.MailAccount
	Numbers     []fax.NumberOwner
	Rules       fax.PasswordRules
	Importer    string // the account that runs the import
	// CheckPassword returns the error with which the server would refuse a new password.
	CheckPassword func(account, password string) error
}

// Plan lists the changes that an import would make.
type Plan struct {
	Changes   []Change `json:"changes"`
	Unchanged int      `json:"unchanged"`
	// Problems names the rows that cannot be imported. If there are any, nothing is applied.
	Problems []string `json:"problems"`
	// Warnings names the fax numbers that are left out. The rest of their rows is imported.
	Warnings []string `json:"warnings,omitempty"`
}

// Change describes the creation or update of one account. Empty fields change nothing.
type Change struct {
	Account     string   `json:"account"`
	New         bool     `json:"new"`
	Rights      string   `json:"rights,omitempty"` // replace the account's own rights
	Groups      []string `json:"groups,omitempty"` // to join
	Departments []string `json:"departments,omitempty"`
	Mail        string   `json:"mail,omitempty"`
	FullName    string   `json:"full_name,omitempty"`
	Numbers     []string `json:"numbers,omitempty"` // fax numbers to add
	// Generated is the initial password of a new account for which the file has none.
	Generated string `json:"-"`

	place, password string
	rights          fax.Rights
	hadGroups       []string
	mail            fax.MailAccount
}

// planner holds a State in maps keyed by case-folded names.
type planner struct {
	accounts            map[string]fax.Account
	groups, departments map[string]string // to the names as stored
	members             map[[2]string]bool
	mail                map[string]fax.MailAccount
	senders             map[string]string // mail address to the account that it sends faxes for
	importer            string
}

func newPlanner(s State) planner {
	p := planner{map[string]fax.Account{}, map[string]string{}, map[string]string{}, map[[2]string]bool{}, map[string]fax.MailAccount{}, map[string]string{}, fax.Fold(s.Importer)}
	for _, a := range s.Accounts {
		p.accounts[fax.Fold(a.Name)] = a
	}
	for _, g := range s.Groups {
		p.groups[fax.Fold(g.Name)] = g.Name
	}
	for _, d := range s.Departments {
		p.departments[fax.Fold(d.Name)] = d.Name
		for _, member := range slices.Concat(d.Members, d.Supervisors) {
			p.members[[2]string{d.Name, fax.Fold(member)}] = true
		}
	}
	for _, m := range s.Mail {
		p.mail[fax.Fold(m.Account)] = m
		for _, address := range m.SenderAddresses() {
			p.senders[address] = m.Account
		}
	}
	return p
}

// MakePlan compares f with the cluster's state. Missing passwords are derived from seed, which
// must be random and secret. If seed is "", new accounts get no password, as API tokens require.
func MakePlan(f *File, s State, seed string) Plan {
	plan := Plan{Changes: []Change{}, Problems: append([]string{}, f.problems...)}
	known, places := newPlanner(s), map[string]string{}
	numbers := newNumberPlanner(s.Numbers, f.rows)
	for _, r := range f.rows {
		c, err := known.change(r)
		key := fax.Fold(c.Account)
		if first, twice := places[key]; twice && err == nil {
			err = fmt.Errorf("the account %.80q is also in %s", c.Account, first)
		} else if !twice {
			places[key] = r.place
		}
		if err == nil {
			var warnings []string
			c.Numbers, warnings = numbers.plan(r)
			plan.Warnings = append(plan.Warnings, warnings...)
		}
		if c.New && seed != "" && err == nil {
			if c.password = r.cells[password]; c.password == "" {
				c.Generated = generatePassword(seed, key, s.Rules.MinLength)
				c.password = c.Generated
			} else if least := max(s.Rules.MinLength, fax.MinPassword); len([]rune(c.password)) < least {
				err = fmt.Errorf("the password has fewer than %d characters; choose a longer one", least)
			} else {
				err = s.CheckPassword(c.Account, c.password)
			}
		}
		switch {
		case err != nil:
			plan.Problems = append(plan.Problems, fmt.Sprintf("%s: %v", r.place, err))
		case c.New || c.Rights != "" || c.Mail != "" || c.FullName != "" || len(c.Groups)+len(c.Departments)+len(c.Numbers) > 0:
			plan.Changes = append(plan.Changes, c)
		default:
			plan.Unchanged++
		}
	}
	return plan
}

// change returns the Change for a row, without the password. Call it for the rows in order.
func (p planner) change(r row) (c Change, err error) {
	c = Change{place: r.place, Account: r.cells[account], rights: fax.Individual}
	if c.Account == "" {
		return c, errors.New("the row has no account name")
	}
	if err := fax.CheckName("account", c.Account); err != nil {
		return c, err
	}
	key := fax.Fold(c.Account)
	old, exists := p.accounts[key]
	onlyJoins := r.cells[groups]+r.cells[departments]+r.cells[faxNumber] != "" && r.cells[password]+r.cells[rights] == "" &&
		(r.cells[mail] == "" || strings.EqualFold(r.cells[mail], p.mail[key].Address))
	if old.Visitor || old.External != nil && !onlyJoins {
		return c, fmt.Errorf("the account %.80q belongs to a visitor or an identity provider; remove the row", c.Account)
	}
	if !exists && c.Account[0] == '-' {
		return c, fmt.Errorf("the name of the %s begins with a minus sign and would look like an option; choose another", "account")
	}
	if c.New, c.hadGroups = !exists, old.Groups; exists {
		c.Account, c.rights = old.Name, old.Own
	}
	if name := r.personName(); name != old.FullName && old.External == nil {
		if err := fax.CheckFullName(name); err != nil {
			return c, err
		}
		c.FullName = name
	}
	if cell := r.cells[rights]; cell != "" {
		if c.rights, err = fax.ParseRights(strings.ToLower(strings.Join(split(cell, commas+separators+" "), ","))); err != nil {
			return c, err
		}
	}
	if key == p.importer && old.Own.Has(fax.MayAdminister) && !c.rights.Has(fax.MayAdminister) {
		return c, errors.New("the row would remove your own right to administer; empty its Rights cell")
	}
	if c.New || c.rights != old.Own {
		c.Rights = c.rights.String()
	}
	if c.Groups, err = resolve(r.cells[groups], p.groups, "there is no group %.80q; create it first"); err != nil {
		return c, err
	}
	if c.Departments, err = resolve(r.cells[departments], p.departments, "there is no department %.80q; create it first"); err != nil {
		return c, err
	}
	c.Groups = slices.DeleteFunc(c.Groups, func(g string) bool { return fax.Names(old.Groups, g) })
	c.Departments = slices.DeleteFunc(c.Departments, func(d string) bool { return p.members[[2]string{d, key}] })
	if address := r.cells[mail]; address != "" && !strings.EqualFold(address, p.mail[key].Address) {
		c.Mail, c.mail = address, p.mail[key]
		c.mail.Undecided = c.mail.Undecided || c.mail.Address == ""
		c.mail.Account, c.mail.Address = c.Account, address
		return c, p.moveSenders(p.mail[key], c.mail)
	}
	return c, nil
}

// moveSenders records a change of an account's mail address, or returns the error with which
// the server would refuse it.
func (p planner) moveSenders(old, changed fax.MailAccount) error {
	if err := changed.Check(); err != nil {
		return err
	}
	for _, address := range old.SenderAddresses() {
		delete(p.senders, address)
	}
	for _, address := range changed.SenderAddresses() {
		if other, taken := p.senders[address]; taken {
			return fmt.Errorf("%s belongs to the account %s; give each account its own address, or empty the cell", address, other)
		}
		p.senders[address] = changed.Account
	}
	return nil
}

// Separators of a list in a cell. A name may itself contain commas.
const (
	commas     = ",、"
	separators = ";|\n"
)

// split returns the values between any of the given characters, without surrounding spaces.
func split(cell, chars string) (values []string) {
	for value := range strings.FieldsFuncSeq(cell, func(r rune) bool { return strings.ContainsRune(chars, r) }) {
		if value = strings.TrimSpace(value); value != "" {
			values = append(values, value)
		}
	}
	return values
}

// resolve returns the stored spelling of each name in a cell. unknown formats the error for
// a name that is not in stored.
func resolve(cell string, stored map[string]string, unknown string) (names []string, err error) {
	var list []string
	for _, part := range split(cell, separators) {
		if _, ok := stored[fax.Fold(part)]; ok {
			list = append(list, part)
		} else {
			list = append(list, split(part, commas)...)
		}
	}
	for _, typed := range list {
		name, ok := stored[fax.Fold(typed)]
		if !ok {
			return nil, fmt.Errorf(unknown, typed)
		}
		if !slices.Contains(names, name) {
			names = append(names, name)
		}
	}
	return names, nil
}
