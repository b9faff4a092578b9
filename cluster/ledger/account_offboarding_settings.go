package ledger

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// replaced returns names without those that match, and with the name with, if it is not empty, in their place.
func replaced(names []string, matches func(string) bool, with string) []string {
	rest := slices.DeleteFunc(slices.Clone(names), matches)
	if len(rest) < len(names) && with != "" && !fax.Names(rest, with) {
		rest = append(rest, with)
	}
	return rest
}

// name returns the account's name, or "" if r is nil.
func (r *accountRecord) name() string {
	if r == nil {
		return ""
	}
	return r.Account.Name
}

func (l *leaver) isName(name string) bool { return fax.Fold(name) == fax.Fold(l.Name) }

func (l *leaver) routes() (found []reference) {
	for _, route := range all[fax.Route](l.d, inRoutes) {
		if !fax.Names(route.Accounts, l.Name) {
			continue
		}
		found = append(found, reference{fax.Reference{Name: cmp.Or(route.Number, "*"), Detail: ofCaller(route) + list(route.Accounts)}, func(to *accountRecord) error {
			route.Accounts = replaced(route.Accounts, l.isName, to.name())
			_, err := PutRoute{Route: route, By: l.By, Node: l.Node, At: l.At}.apply(l.d)
			return err
		}})
	}
	return found
}

// rules returns the routing rules that assign or mail faxes to the leaver, forward them as the
// leaver, or mail or forward them because the leaver saved the rule.
func (l *leaver) rules() (found []reference) {
	addresses := l.d.ownAddresses(l.account)
	isAddress := func(address string) bool { return fax.Names(addresses, address) }
	for _, r := range all[routingRecord](l.d, inRouting) {
		authored := l.is(r.Author) && len(r.Mail)+len(r.Forward) > 0
		if authored || fax.Names(r.Accounts, l.Name) || l.isName(r.ForwardAs) || slices.ContainsFunc(r.Mail, isAddress) {
			found = append(found, reference{fax.Reference{Name: r.Name, Detail: r.Actions()}, func(to *accountRecord) error {
				return l.rewriteRule(r, isAddress, to)
			}})
		}
	}
	return found
}

// rewriteRule puts to in the leaver's place in a rule, or removes the actions that depend on the
// leaver if to is nil. A rule without any action left may be removed; see isSpent.
func (l *leaver) rewriteRule(r routingRecord, isAddress func(string) bool, to *accountRecord) error {
	address, wasPersonal := l.d.receivingAddress(to), r.IsPersonal()
	if to != nil && address == "" && slices.ContainsFunc(r.Mail, isAddress) {
		return fax.Errorf(fax.Conflict, "the rule %s mails faxes to the leaver, and %s has no mail address; set one, or end or keep the kind rules", r.Name, to.name())
	}
	r.Accounts, r.Mail = replaced(r.Accounts, l.isName, to.name()), replaced(r.Mail, isAddress, address)
	switch {
	case !l.isName(r.ForwardAs):
	case to == nil:
		r.Forward = nil
	default:
		if err := l.checkSuccessor(to, fax.MaySend, fax.RefRules); err != nil {
			return err
		}
		r.ForwardAs = to.name()
	}
	switch {
	case !l.is(r.Author):
	case to == nil:
		r.Mail, r.Forward = nil, nil
	default:
		r.Author, r.Exempt = to.owner(), false
		if r.ForwardAs == "" && len(r.Forward) > 0 { // the account was removed
			if err := l.checkSuccessor(to, fax.MaySend, fax.RefRules); err != nil {
				return err
			}
			r.ForwardAs = to.name()
		}
	}
	r.LinkOnly = r.LinkOnly && len(r.Mail) > 0
	if len(r.Forward) == 0 {
		r.ForwardAs = ""
	}
	if l.d.isSpent(r, wasPersonal) {
		_, err := DropRoutingRule{Name: r.Name, By: l.By, Node: l.Node, At: l.At}.apply(l.d)
		return err
	}
	l.d.store(inRouting, fax.Fold(r.Name), r)
	l.record("set-routing-rule", r.Name, r.Conditions()+": "+r.Actions())
	return nil
}

func (l *leaver) webhooks() (found []reference) {
	for _, r := range all[webhookRecord](l.d, inWebhooks) {
		if !l.isName(r.Owner()) {
			continue
		}
		found = append(found, reference{fax.Reference{Name: r.Name, Detail: r.Address}, func(to *accountRecord) error {
			if to == nil || l.d.owningProgram(r) != nil { // with a successor, the program would get every fax
				_, err := DropDestination{Name: r.Name, By: l.By, Node: l.Node, At: l.At}.apply(l.d)
				return err
			}
			r.By, r.Born = to.name(), to.Born
			l.d.store(inWebhooks, fax.Fold(r.Name), r)
			return l.checkSuccessor(to, fax.MayAdminister, fax.RefWebhooks)
		}})
	}
	return found
}

// ending returns a reference that cannot be transferred.
func ending(name, detail string, end func()) reference {
	return reference{fax.Reference{Name: name, Detail: detail}, func(*accountRecord) error { end(); return nil }}
}

// departments omits the memberships from an identity provider, which would add them again.
func (l *leaver) departments() (found []reference) {
	if l.account == nil {
		return nil
	}
	me := l.account.owner()
	for _, r := range l.d.departmentsOf(me) {
		if name := r.Department.Name; l.account.Sync == nil || !fax.Names(l.account.Sync.Granted.Departments, name) {
			found = append(found, ending(name, "", func() {
				l.d.leaveDepartment(r, me)
				l.d.left(r, me, l.stamp())
			}))
		}
	}
	return found
}

func (l *leaver) books() (found []reference) {
	for _, b := range all[fax.AddressBook](l.d, inBooks) {
		if fax.Names(b.Readers, l.Name) || fax.Names(b.Editors, l.Name) {
			found = append(found, ending(b.Name, "", func() { l.d.removeFromBooks(l.Name) }))
		}
	}
	return found
}

func (l *leaver) tokens() (found []reference) {
	if l.account == nil {
		return nil
	}
	me := l.account.owner()
	for name, hash := range l.d.apiTokens(me) {
		if r := load[apiTokenRecord](l.d, inAPITokens, hash); r != nil {
			found = append(found, ending(r.Token.Name, r.Token.Scopes.String(), func() { l.d.dropAPIToken(me, name, hash) }))
		}
	}
	if l.d.has(inPrinters, printerOwnerKey(l.Name)) {
		found = append(found, ending("printer address", "", func() { l.d.dropPrinterSecret(l.Name) }))
	}
	return found
}

func (l *leaver) mailAddresses() (found []reference) {
	m := load[fax.MailAccount](l.d, inMailAccounts, fax.Fold(l.Name))
	if m == nil {
		return nil
	}
	for _, address := range replaced(append([]string{m.Address}, m.Senders...), func(a string) bool { return a == m.Address }, m.Address) {
		found = append(found, ending(address, "", func() { l.d.retireMailAccount(l.Name) }))
	}
	return found
}

// deputations returns the people whose deputy the leaver is. They have no disposal; see fax.RefDeputies.
func (l *leaver) deputations() (found []reference) {
	for _, r := range all[leaveRecord](l.d, inLeaves) {
		if l.is(r.Who.Deputy) && !l.d.attendance().absent(r.Who.For) {
			found = append(found, reference{Reference: fax.Reference{Name: r.Who.For.Name}})
		}
	}
	return found
}

// unstaffed returns the departments in which nobody but the leaver works. Disposing of one adds the successor to it.
func (l *leaver) unstaffed() (found []reference) {
	if l.account == nil || l.account.Account.Program {
		return nil
	}
	stays := func(m departmentMember) bool { return !l.is(m.Account) && l.d.attendance().staffs(m) }
	for _, r := range l.d.departmentsOf(l.account.owner()) {
		if slices.ContainsFunc(r.People, stays) {
			continue
		}
		found = append(found, reference{fax.Reference{Name: r.Department.Name}, func(to *accountRecord) error {
			edit := fax.DepartmentEdit{Members: []string{to.name()}}
			_, err := PutDepartment{Name: r.Department.Name, Edit: edit, By: l.By, Node: l.Node, At: l.At}.apply(l.d)
			return err
		}})
	}
	return found
}
