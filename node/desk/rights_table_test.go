package desk

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/people"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/test/ground"
)

// persona is a kind of user: a role in the department records, and rights.
type persona struct {
	role   int // an index in roles
	rights fax.Rights
}

var roles = [...]struct {
	name string
	edit fax.DepartmentEdit
}{
	{"", fax.DepartmentEdit{Out: []string{"asker"}}},
	{"a member", fax.DepartmentEdit{Members: []string{"asker"}}},
	{"a supervisor", fax.DepartmentEdit{Supervisors: []string{"asker"}}},
}

// covers reports whether b has at least the role and rights of a.
func (a persona) covers(b persona) bool { return b.role >= a.role && b.rights.Has(a.rights) }

func (a persona) String() string {
	var rights []string
	for right := fax.Rights(1); right&fax.Known != 0; right <<= 1 {
		if a.rights.Has(right) {
			rights = append(rights, "`"+right.String()+"`")
		}
	}
	with := strings.Join(rights, " and ")
	switch {
	case a == persona{}:
		return "everybody"
	case a.role == 0:
		return with
	case a.rights == 0:
		return roles[a.role].name
	}
	return roles[a.role].name + " with " + with
}

// personas returns all personas with at most two rights, least privileged first.
func personas() (all []persona) {
	for _, rights := range [...]int{0, 1, 2} {
		for role := range roles {
			for first := fax.Rights(1); first&fax.Known != 0; first <<= 1 {
				if rights < 2 {
					all = append(all, persona{role, first * fax.Rights(rights)})
					continue
				}
				for second := first << 1; second&fax.Known != 0; second <<= 1 {
					all = append(all, persona{role, first | second})
				}
			}
		}
	}
	return slices.Compact(all)
}

// session returns a valid session of a user or script.
func (o *fixture) session(account, key string) fax.Session {
	o.t.Helper()
	s := fax.Session{ID: o.id("session"), Account: account}
	var err error
	if s.Token, err = o.desk.tokens.Sign(tokens.Token{Account: account, Session: s.ID, Epoch: o.epoch(account), Expires: now() + 1e6, Home: "north", Key: key}); err != nil {
		o.t.Fatal(err)
	}
	return s
}

// may reports whether a request passes authorization, even if it then fails.
func (o *fixture) may(a request, s fax.Session) bool {
	err := a(s)
	if err != nil && fax.KindOf(err) == fax.BadLogin {
		o.t.Fatal(err)
	}
	return err == nil || fax.KindOf(err) != fax.NotAllowed
}

// row is the observed authorization of one request.
type row struct {
	people  []persona // the least privileged personas that are allowed
	scripts []string
}

// becomeLocal gives the local account asker a role and rights.
func (o *fixture) becomeLocal(who persona) {
	o.must(ledger.SetRights{Name: "asker", Rights: who.rights, Node: "north", At: 7})
	o.must(ledger.PutDepartment{Name: "records", Edit: roles[who.role].edit, Node: "north", At: 7})
}

// becomeFromDirectory gives the directory account asker a role and rights through mapped groups.
func (o *fixture) becomeFromDirectory(who persona) {
	c := directoryPerson("1", "asker")
	c.Grants = &fax.Grants{Groups: []string{"mapped"}}
	switch edit := roles[who.role].edit; {
	case edit.Members != nil:
		c.Grants.Departments = []string{"records"}
	case edit.Supervisors != nil:
		c.Grants.Supervises = []string{"records"}
	}
	o.must(ledger.PutGroup{Group: fax.Group{Name: "mapped", Rights: who.rights}, Node: "north", At: 7})
	o.must(c)
}

// table renders the observed authorization in the format of docs/reference/rights.md. become turns the
// account asker into a persona.
func (o *fixture) table(become func(persona)) string {
	all := o.operations()
	found := map[string]*row{} // by operation and request
	each := func(visit func(r *row, a request)) {
		for _, op := range all {
			for name, a := range op.commands {
				key := op.typed + name
				if found[key] == nil {
					found[key] = &row{}
				}
				visit(found[key], a)
			}
		}
	}
	for _, who := range personas() {
		become(who)
		each(func(r *row, a request) {
			if !slices.ContainsFunc(r.people, func(less persona) bool { return less.covers(who) }) && o.may(a, o.session("asker", "")) {
				r.people = append(r.people, who)
			}
		})
	}
	become(persona{len(roles) - 1, fax.Known})
	scopes := 0
	for scope := fax.Scopes(1); scope&fax.KnownScopes != 0; scope <<= 1 {
		scopes++
		key := people.HashOf(scope.String())
		o.must(ledger.PutAPIToken{Hash: key, Token: fax.APIToken{Account: "asker", Name: scope.String(), Scopes: scope}, Node: "north"})
		each(func(r *row, a request) {
			if o.may(a, o.session("asker", key)) {
				r.scripts = append(r.scripts, "`"+scope.String()+"`")
			}
		})
	}
	for _, second := range []fax.Scopes{fax.ScopeAssign, fax.ScopeAdmin} { // for operations that need two scopes at once
		name := "view-" + second.String()
		key := people.HashOf(name)
		o.must(ledger.PutAPIToken{Hash: key, Token: fax.APIToken{Account: "asker", Name: name, Scopes: fax.ScopeView | second}, Node: "north"})
		each(func(r *row, a request) {
			if len(r.scripts) == 0 && o.may(a, o.session("asker", key)) {
				r.scripts = []string{"`view` and `" + second.String() + "`"}
			}
		})
	}
	var b strings.Builder
	b.WriteString("| `faxmesh` | who may | scope of a token |\n|---|---|---|\n")
	for _, op := range all {
		line := ""
		for name := range op.commands {
			r := found[op.typed+name]
			var people []string
			for _, who := range r.people {
				people = append(people, who.String())
			}
			scripts := strings.Join(r.scripts, ", ")
			switch len(r.scripts) {
			case 0:
				scripts = "none"
			case scopes:
				scripts = "any"
			}
			is := fmt.Sprintf("| %s | %s | %s |\n", op.typed, strings.Join(people, ", "), scripts)
			if line != "" && line != is {
				o.t.Errorf("not all may the same of one row, as %s:\n%s%s", name, line, is)
			}
			line = is
		}
		b.WriteString(line)
	}
	return b.String()
}

// TestRightsTable compares the desk with the table in the manual. A new operation needs a
// row.
func TestRightsTable(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	t.Run("local account", func(t *testing.T) { checkRightsTable(t, false) })
	t.Run("directory account", func(t *testing.T) { checkRightsTable(t, true) })
}

func checkRightsTable(t *testing.T, fromDirectory bool) {
	synctest.Test(t, func(t *testing.T) {
		d, w, _ := withBooks(t)
		hash, err := passwordHash()
		if err != nil {
			t.Fatal(err)
		}
		o := &fixture{testCluster: w, desk: d}
		become := o.becomeLocal
		if fromDirectory {
			become = o.becomeFromDirectory
			w.must(ledger.PutGroup{Group: fax.Group{Name: "mapped"}, New: true, Node: "north"})
			w.must(directoryPerson("1", "asker"))
		} else {
			w.must(ledger.AddAccount{Account: fax.Account{Name: "asker"}, Hash: hash, Node: "north"})
		}
		w.must(ledger.AddAccount{Account: fax.Account{Name: "mate"}, Hash: hash, Node: "north"})
		w.must(ledger.PutDepartment{Name: "records", New: true, Edit: fax.DepartmentEdit{Members: []string{"mate"}}, At: 1})
		w.must(ledger.PutBook{ID: "office", Name: "office", Node: "north", At: 1})
		missing := commandsOfClients()
		for _, op := range o.operations() {
			for name := range op.commands {
				command, _, _ := strings.Cut(name, " ")
				delete(missing, command)
			}
		}
		for command, needed := range missing {
			if needed {
				t.Errorf("no row of the table says who may %s", command)
			}
		}
		manual, err := os.ReadFile(filepath.Join("..", "..", "docs", "reference", "rights.md"))
		if err != nil {
			t.Fatal(err)
		}
		if table := o.table(become); !strings.Contains(string(manual), "\n"+table+"\n") {
			t.Errorf("docs/reference/rights.md has another table than the servers keep to:\n%s", table)
		}
	})
}

// commandsOfClients returns the commands that need a row. The last row implicitly covers
// administrator-only commands, whose rights test/scenario checks.
func commandsOfClients() map[string]bool {
	needed := map[string]bool{}
	for _, c := range wire.Commands() {
		needed[c.Name] = c.Who != wire.Who{Rights: fax.MayAdminister, Scopes: fax.ScopeAdmin}
	}
	return needed
}
