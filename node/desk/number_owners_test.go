package desk

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// expectOwners compares the list of numbers, in which ? marks an unconfirmed entry.
func (c configured) expectOwners(change error, want string) {
	c.t.Helper()
	owners, err := c.visit.NumberOwners(c.t.Context())
	var got []string
	for _, o := range owners {
		got = append(got, fmt.Sprint(o.Number, "=", o.Name(), map[bool]string{false: "?"}[o.Confirmed()]))
	}
	if change != nil || err != nil || strings.Join(got, " ") != want {
		c.t.Fatalf("got %q (%v, %v), want %s", got, change, err, want)
	}
}

func (c configured) addSite() {
	c.must(ledger.PutNode{Node: fax.Node{
		Name:        "south",
		Site:        "Munich",
		Location:    fax.Location{Country: "DE", Area: "89"},
		Fingerprint: strings.Repeat("b", 64),
		Knows:       ledger.Newest,
	}})
}

func TestNumberHasOneOwner(t *testing.T) {
	c, ctx := newConfigured(t), t.Context()
	c.addSite()
	c.expectOwners(c.visit.GiveNumber(ctx, fax.NumberOwner{Number: "089 5550101..2", Account: "Reception"}), "0895550101=reception 0895550102=reception")
	for _, number := range []string{"0895550101", "+49 89 5550101", "0049895550101", "555-0101"} {
		for way, err := range []error{
			c.visit.GiveNumber(ctx, fax.NumberOwner{Number: number, Account: "admin"}),
			c.visit.PutRoute(ctx, fax.Route{Number: number, Accounts: []string{"admin"}, Owned: true}),
			c.visit.PutDepartment(ctx, "lab", true, fax.DepartmentEdit{Numbers: []string{number}}),
		} {
			if fax.KindOf(err) != fax.Conflict {
				t.Errorf("a second owner for %s, way %d: %v", number, way, err)
			}
		}
	}
	c.expectOwners(c.visit.PutRoute(ctx, fax.Route{Number: "+49 89 5550102", Owned: true}), "0895550101=reception")
	_, err := c.visit.Offboard(ctx, "reception", fax.Offboarding{Successor: "admin"})
	c.expectOwners(err, "0895550101=admin")
	c.expectOwners(c.visit.ReleaseNumber(ctx, "+49895550101", ""), "")
}

func TestImportedNumber(t *testing.T) {
	c, ctx := newConfigured(t), t.Context()
	c.addSite()
	imported := func(number, account string) error {
		return c.visit.PutRoute(ctx, fax.Route{Number: number, Accounts: []string{account}, Owned: true, Unconfirmed: true})
	}
	c.expectOwners(imported("0895550101", "reception"), "0895550101=reception?")
	if found, err := c.visit.FindOwnNumbers(ctx, "reception", 5); err != nil || len(found) > 0 {
		t.Errorf("colleagues are offered %v (%v)", found, err)
	}
	c.apply(`routes: [{number: "0895550101", accounts: reception, owned: true}]`, false) // as exported
	_, err := c.visit.Offboard(ctx, "reception", fax.Offboarding{Successor: "admin"})
	c.expectOwners(err, "0895550101=admin?")
	c.expectOwners(c.visit.GiveNumber(ctx, fax.NumberOwner{Number: "0895550101", Account: "admin"}), "0895550101=admin")
	c.expectOwners(imported("+49895550101", "admin"), "0895550101=admin")
}

// Releases before 0.6 stored numbers without an owner. Giving such a number replaces its entry.
func TestNumbersStoredWithoutOwner(t *testing.T) {
	c, ctx := newConfigured(t), t.Context()
	c.addSite()
	c.apply(`rules: [{name: admin, called: ["0895550101", "0895550102"], accounts: admin}]`, false)
	c.must(ledger.PutDepartment{Name: "lab", New: true, Edit: fax.DepartmentEdit{Numbers: []string{"0895550110"}}, Node: "north", At: 1})
	c.must(ledger.PutRoute{Route: fax.Route{Number: "0895550103", Accounts: []string{"reception"}}, Node: "north", At: 1})
	give := func(number, account, department string) error {
		return c.visit.GiveNumber(ctx, fax.NumberOwner{Number: number, Account: account, Department: department})
	}
	c.expectOwners(nil, "0895550103=reception? 0895550101=admin? 0895550102=admin? 0895550110=@lab?")
	c.expectOwners(errors.Join(give("0895550103", "reception", ""), give("+49895550101", "admin", ""), give("0895550110", "", "lab")),
		"+49895550101=admin 0895550103=reception 0895550102=admin? 0895550110=@lab")
	c.expectOwners(c.visit.ReleaseNumber(ctx, "0895550102", "admin"), "+49895550101=admin 0895550103=reception 0895550110=@lab")
	if rules, err := c.visit.RoutingRules(ctx); err != nil || len(rules) > 0 {
		t.Errorf("a rule without numbers is left: %v, %v", rules, err)
	}
}

func TestConfigurationMovesANumber(t *testing.T) {
	c := newConfigured(t)
	for _, step := range [][2]string{
		{"departments: []\nroutes: [{number: 030123, accounts: admin, owned: true}]", "030123=admin"},
		{"departments: []\nroutes: [{number: 030123, accounts: reception, owned: true}]", "030123=reception"},
		{"departments: [{name: lab, numbers: 030123}]\nroutes: []", "030123=@lab"},
		{"departments: []\nroutes: [{number: 030123, accounts: admin, owned: true}]", "030123=admin"},
	} {
		c.apply(step[0], true)
		c.apply(c.export(), true)
		c.expectOwners(nil, step[1])
	}
}

func TestNewNumberMustReachItsOwner(t *testing.T) {
	c := newConfigured(t)
	c.addSite()
	c.must(ledger.PutNode{Node: fax.Node{Name: "east", Site: "Berlin", Location: fax.Location{Country: "DE", Area: "30"}, Fingerprint: strings.Repeat("c", 64), Knows: ledger.Newest}})
	c.apply(`departments: [{name: lab}]
rules: [{name: holiday, called: ["0305550101", "0305550102"], accounts: reception}]
routes: [{number: "0305550101", accounts: admin, owned: true}]`, false)
	put := func(number string, owner ...string) error {
		return c.visit.PutRoute(t.Context(), fax.Route{Number: number, Accounts: owner, Owned: true})
	}
	for number, want := range map[string]string{"0305550102": "holiday", "305550104": "first 0", "5550105": "area code"} {
		if err := put(number, "admin"); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want a refusal with %q", number, err, want)
		}
	}
	c.expectOwners(errors.Join(put("620", "admin"), put("0305550110..11", "@lab"), put("0305550110")), "0305550101=admin 620=admin 0305550111=@lab")
}

func TestFindOwnNumbers(t *testing.T) {
	c, ctx := newConfigured(t), t.Context()
	err := errors.Join(
		c.visit.GiveNumber(ctx, fax.NumberOwner{Number: "0895550101", Account: "reception"}),
		c.visit.PutDepartment(ctx, "records", true, fax.DepartmentEdit{}),
		c.visit.GiveNumber(ctx, fax.NumberOwner{Number: "0895550102", Department: "records"}),
		c.visit.GiveNumber(ctx, fax.NumberOwner{Number: "089555012*", Department: "records"}),
	)
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string]string{"REC": "reception 0895550101, records 0895550102", "@rec": "records 0895550102", "admin": ""} {
		found, err := c.visit.FindOwnNumbers(ctx, text, 5)
		var got []string
		for _, to := range found {
			got = append(got, to.Name+" "+to.Number)
		}
		if err != nil || strings.Join(got, ", ") != want {
			t.Errorf("%s: got %q (%v), want %s", text, got, err, want)
		}
	}
}
