package ledger

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

// accountsModel is a reference implementation of groups, departments and API tokens,
// written from the commands' doc comments.
type accountsModel struct {
	births      int
	accounts    map[string]*modelUser
	groups      map[string]*modelGroup
	departments map[string]*modelDepartment
	drawers     map[string]map[int]bool // received fax id -> creation numbers of its departments
	tokens      map[string]int          // hash -> creation number of its account
}

type modelUser struct {
	born   int
	own    fax.Rights
	groups []*modelGroup
}

type modelGroup struct {
	rights fax.Rights
	gone   bool
}

type modelDepartment struct {
	born   int
	people map[int]bool // members by creation number; true for supervisors
	number string
}

func newAccountsModel() *accountsModel {
	return &accountsModel{accounts: map[string]*modelUser{}, groups: map[string]*modelGroup{"administrator": {rights: fax.Administrator}},
		departments: map[string]*modelDepartment{}, drawers: map[string]map[int]bool{}, tokens: map[string]int{}}
}

func (a *modelUser) rights() fax.Rights {
	r := a.own
	for _, g := range a.groups {
		if !g.gone {
			r |= g.rights
		}
	}
	return r
}

func (f *accountsModel) administrators() (n int) {
	for _, a := range f.accounts {
		if a.rights().Has(fax.MayAdminister) {
			n++
		}
	}
	return n
}

// try makes a change unless it leaves no administrator.
func (f *accountsModel) try(change, undo func()) fax.Kind {
	before := f.administrators()
	change()
	if before > 0 && f.administrators() == 0 {
		undo()
		return fax.Conflict
	}
	return accepted
}

// apply returns the expected error kind, or accepted.
func (f *accountsModel) apply(c Command) fax.Kind {
	switch c := c.(type) {
	case AddAccount:
		if f.accounts[c.Account.Name] != nil {
			return fax.Exists
		}
		f.births++
		f.accounts[c.Account.Name] = &modelUser{born: f.births, own: c.Account.Rights}
	case SetRights:
		a := f.accounts[c.Name]
		if a == nil {
			return fax.NotFound
		}
		old := a.own
		return f.try(func() { a.own = c.Rights }, func() { a.own = old })
	case DropAccount:
		a := f.accounts[c.Name]
		if a == nil {
			return fax.NotFound
		}
		if kind := f.try(func() { delete(f.accounts, c.Name) }, func() { f.accounts[c.Name] = a }); kind != accepted {
			return kind
		}
		for _, d := range f.departments {
			delete(d.people, a.born)
		}
		maps.DeleteFunc(f.tokens, func(_ string, born int) bool { return born == a.born })
	case PutGroup:
		g := f.groups[c.Group.Name]
		switch {
		case c.New && g != nil:
			return fax.Exists
		case c.New:
			f.groups[c.Group.Name] = &modelGroup{rights: c.Group.Rights}
		case g == nil:
			return fax.NotFound
		default:
			old := g.rights
			return f.try(func() { g.rights = c.Group.Rights }, func() { g.rights = old })
		}
	case DropGroup:
		g := f.groups[c.Name]
		if g == nil {
			return fax.NotFound
		}
		kind := f.try(func() { g.gone = true }, func() { g.gone = false })
		if kind == accepted {
			delete(f.groups, c.Name)
		}
		return kind
	case SetGroups:
		a := f.accounts[c.Name]
		if a == nil {
			return fax.NotFound
		}
		var next []*modelGroup
		for _, name := range c.Groups {
			if f.groups[name] == nil {
				return fax.NotFound
			}
			next = append(next, f.groups[name])
		}
		old := a.groups
		return f.try(func() { a.groups = next }, func() { a.groups = old })
	case PutDepartment:
		return f.putDepartment(c)
	case DropDepartment:
		if f.departments[c.Name] == nil {
			return fax.NotFound
		}
		delete(f.departments, c.Name)
	case Receive:
		if f.drawers[c.Fax.ID] == nil {
			f.drawers[c.Fax.ID] = map[int]bool{}
			for _, name := range c.Fax.Departments {
				if d := f.departments[name]; d != nil {
					f.drawers[c.Fax.ID][d.born] = true
				}
			}
		}
	case PutAPIToken:
		a := f.accounts[c.Token.Account]
		if a == nil {
			return fax.NotFound
		}
		f.tokens[c.Hash] = a.born
	}
	return accepted
}

func (f *accountsModel) putDepartment(c PutDepartment) fax.Kind {
	d := f.departments[c.Name]
	switch {
	case c.New && d != nil:
		return fax.Exists
	case !c.New && d == nil:
		return fax.NotFound
	case d == nil:
		f.births++
		d = &modelDepartment{born: f.births, people: map[int]bool{}}
	}
	people, number := maps.Clone(d.people), d.number
	for _, name := range c.Edit.Out {
		if a := f.accounts[name]; a != nil {
			delete(people, a.born)
		}
	}
	for i, name := range append(slices.Clone(c.Edit.Members), c.Edit.Supervisors...) {
		a := f.accounts[name]
		if a == nil {
			return fax.NotFound
		}
		people[a.born] = i >= len(c.Edit.Members)
	}
	for _, n := range c.Edit.Numbers {
		for name, other := range f.departments {
			if name != c.Name && other.number == n {
				return fax.Conflict
			}
		}
		number = n
	}
	d.people, d.number = people, number
	f.departments[c.Name] = d
	return accepted
}

// someAccountsCommand draws a command.
func someAccountsCommand(t *rapid.T) Command {
	name, group, dep := rapid.SampledFrom([]string{"a", "b", "c"}), rapid.SampledFrom([]string{"g", "h", "administrator"}), rapid.SampledFrom([]string{"d", "e"})
	rights := rapid.SampledFrom([]fax.Rights{0, fax.Individual, fax.MayAdminister, fax.Administrator})
	own := rapid.SampledFrom([]string{"g", "h"})
	few := rapid.SampledFrom([]fax.Rights{0, 0, 0, fax.Individual, fax.Individual, fax.MayAdminister}) // most administrators get the right from a group
	switch rapid.IntRange(0, 12).Draw(t, "command") {
	case 0, 1:
		return AddAccount{Account: fax.Account{Name: name.Draw(t, "name"), Rights: few.Draw(t, "rights"), Created: 1}, Hash: "x"}
	case 2:
		return SetRights{Name: name.Draw(t, "name"), Rights: few.Draw(t, "rights"), At: 1}
	case 3:
		return DropAccount{Name: name.Draw(t, "name"), At: 1}
	case 4, 5:
		return PutGroup{Group: fax.Group{Name: own.Draw(t, "group"), Rights: rights.Draw(t, "rights")}, New: rapid.Bool().Draw(t, "new"), At: 1}
	case 6:
		return DropGroup{Name: own.Draw(t, "group"), At: 1}
	case 7, 8:
		return SetGroups{Name: name.Draw(t, "name"), Groups: rapid.SliceOfN(group, 0, 2).Draw(t, "groups"), At: 1}
	case 9:
		return DropDepartment{Name: dep.Draw(t, "department"), At: 1}
	case 10:
		id := rapid.SampledFrom([]string{"r1", "r2", "r3"}).Draw(t, "id")
		return Receive{fax.ReceivedFax{ID: id, Node: "south", At: 5, Departments: rapid.SliceOfN(dep, 0, 2).Draw(t, "for")}}
	case 11:
		account := name.Draw(t, "name")
		token := fax.APIToken{Name: "t", Account: account, Scopes: fax.ScopeSend, Created: 1}
		return PutAPIToken{Hash: hashOf(int(account[0])), Token: token}
	}
	e := fax.DepartmentEdit{Members: rapid.SliceOfN(name, 0, 2).Draw(t, "in"), Supervisors: rapid.SliceOfN(name, 0, 1).Draw(t, "chiefs"),
		Out: rapid.SliceOfN(name, 0, 1).Draw(t, "out"), Numbers: rapid.SliceOfN(rapid.SampledFrom([]string{"1", "2"}), 0, 1).Draw(t, "number")}
	if len(e.Numbers) > 0 {
		e.NotNumbers = []string{"1", "2"} // one number at a time
	}
	return PutDepartment{Name: dep.Draw(t, "department"), New: rapid.Bool().Draw(t, "new"), Edit: e, At: 1}
}

// Rights, drawers and tokens match the model after each command, a rejected command changes
// nothing, and the last administrator is never lost.
func TestAccountsAgainstModel(t *testing.T) {
	property.Check(t, func(rt *rapid.T) {
		l, f := fresh(t), newAccountsModel()
		defer l.Close()
		had := false
		for i := range rapid.IntRange(1, 90).Draw(rt, "commands") {
			c := someAccountsCommand(rt)
			data, err := Encode(c)
			if err != nil {
				rt.Fatal(err)
			}
			before := dump(t, l, false)
			results, err := l.ApplyBatch([]Entry{{uint64(i + 1), data}})
			if err != nil {
				rt.Fatal(err)
			}
			got, want := accepted, f.apply(c)
			if e := results[0].Err; e != nil {
				got = e.Kind
				if dump(t, l, false) != before {
					rt.Fatalf("%#v was refused and changed the state", c)
				}
			}
			if got != want {
				rt.Fatalf("%#v: %v, want %v (255: taken): %v", c, got, want, results[0].Err)
			}
			checkAccountsModel(rt, l, f)
			if had && f.administrators() == 0 {
				rt.Fatalf("nobody may administer after %#v", c)
			}
			had = had || f.administrators() > 0
		}
	})
}

// checkAccountsModel compares the ledger with the model.
func checkAccountsModel(t *rapid.T, l *Ledger, f *accountsModel) {
	for _, name := range []string{"a", "b", "c"} {
		a := f.accounts[name]
		got, _, err := l.Account(name)
		if (err == nil) != (a != nil) {
			t.Fatalf("account %s: %v, want %+v", name, err, a)
		}
		var sees, wants []string
		var in []fax.Membership
		if a != nil {
			if got.Rights != a.rights() || got.Own != a.own {
				t.Fatalf("account %s may %s, by itself %s, want %s, %s", name, got.Rights, got.Own, a.rights(), a.own)
			}
			for id, births := range f.drawers {
				for _, dep := range f.departments {
					if _, member := dep.people[a.born]; member && births[dep.born] && !slices.Contains(wants, id) {
						wants = append(wants, id)
					}
				}
			}
			for _, dep := range []string{"d", "e"} {
				if d := f.departments[dep]; d != nil {
					if chief, member := d.people[a.born]; member {
						in = append(in, fax.Membership{Department: dep, Supervisor: chief})
					}
				}
			}
		}
		faxes, err := l.ReceivedSeen(name, Page{})
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range faxes {
			sees = append(sees, r.ID)
			if _, err := l.SeenBy(name, r.ID); err != nil {
				t.Fatalf("%s lists %s and does not see it: %v", name, r.ID, err)
			}
		}
		slices.Sort(sees)
		slices.Sort(wants)
		if !slices.Equal(sees, wants) {
			t.Fatalf("%s sees %v, want %v", name, sees, wants)
		}
		if got, err := l.Memberships(name); err != nil || !slices.Equal(got, in) {
			t.Fatalf("%s is in %v, %v, want %v", name, got, err, in)
		}
		_, err = l.APIToken(hashOf(int(name[0])))
		if born, ok := f.tokens[hashOf(int(name[0]))]; (err == nil) != (ok && a != nil && born == a.born) {
			t.Fatalf("the token of %s: %v, made for %d of %+v", name, err, born, a)
		}
	}
	for _, name := range []string{"d", "e"} {
		dep, err := l.Department(name)
		want := f.departments[name]
		if (err == nil) != (want != nil) || want != nil && (len(dep.Members) != len(want.people) || fmt.Sprint(dep.Numbers) != fmt.Sprint(given(want.number))) {
			t.Fatalf("department %s: %+v, %v, want %+v", name, dep, err, want)
		}
	}
}

func given(number string) []string {
	if number == "" {
		return nil
	}
	return []string{number}
}

// The last administrator cannot be demoted, whatever grants the right.
func TestLastAdministrator(t *testing.T) {
	for way, groups := range map[string][]string{"by a standing group": {"administrator"}, "by a group": {"rulers"}} {
		t.Run(way, func(t *testing.T) {
			l := fresh(t)
			must(t, l, PutGroup{Group: fax.Group{Name: "rulers", Rights: fax.MayAdminister}, New: true, At: 1})
			must(t, l, account("first", fax.Administrator))
			must(t, l, account("clerk", fax.Individual))
			must(t, l, SetGroups{Name: "clerk", Groups: groups, At: 1})
			must(t, l, SetRights{Name: "first", Rights: 0, At: 1})
			refused(t, l, fax.Conflict, SetGroups{Name: "clerk", At: 1})
			refused(t, l, fax.Conflict, DropAccount{Name: "clerk", At: 1})
			if groups[0] == "rulers" {
				refused(t, l, fax.Conflict, PutGroup{Group: fax.Group{Name: "rulers", Rights: fax.MaySend}, At: 1})
				refused(t, l, fax.Conflict, DropGroup{Name: "rulers", At: 1})
			}
			refused(t, l, fax.Conflict, DropGroup{Name: "administrator", At: 1})
			refused(t, l, fax.Conflict, PutGroup{Group: fax.Group{Name: "Administrator"}, At: 1})
			must(t, l, SetRights{Name: "first", Rights: fax.MayAdminister, At: 1})
			must(t, l, DropAccount{Name: "clerk", At: 1})
			refused(t, l, fax.Conflict, SetRights{Name: "first", Rights: fax.MaySend, At: 1})
		})
	}
}
