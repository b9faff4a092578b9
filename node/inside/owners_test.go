package inside

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/routing"
)

func twoSites(secondCountry string) *Directory {
	r := routing.Rules{Routes: []fax.Route{
		{Number: "0305550101", Accounts: []string{"ida"}, Owned: true, FirstCall: 5},
		{Number: "+49895550102", Accounts: []string{"jon"}, Owned: true},
		{Number: "5550103", Accounts: []string{"kim"}, Owned: true},
		{Number: "+49305550104", Accounts: []string{"leo"}},
		{Number: "+49305550106", Accounts: []string{"ned"}, Owned: true, Unconfirmed: true},
	}}
	rules := []fax.RoutingRule{{Name: "mia", Called: []string{"0305550105"}, Accounts: []string{"mia"}}}
	r.List, r.Owners = routing.NewList(rules), append(fax.NumberOwners(r.Routes, nil, rules),
		fax.NumberOwner{Number: "0305550110", Department: "lab", Owned: true}, fax.NumberOwner{Number: "0305550120", Department: "ward", Owned: true})
	berlin := fax.Location{Country: "DE", Area: "30"}
	return New(Known{Node: "north", Place: numbering.Place(berlin), Rules: r.Indexed(), Offices: []ledger.Office{{Node: "north"}}, Nodes: []fax.Node{
		{Name: "north", Site: "a", Location: berlin}, {Name: "south", Site: "b", Location: fax.Location{Country: secondCountry, Area: "89"}}}})
}

func TestPeopleAreReachedWithoutACall(t *testing.T) {
	for _, c := range [][3]string{ // the second site's country, the number, and its recipient
		{"DE", "+49305550101", "ida"}, {"AT", "+49305550101", ""}, {"DE", "+49305550103", ""}, {"DE", "+49305550104", ""}, {"DE", "+49305550105", "mia"},
		{"DE", "+49305550106", ""},
	} {
		f, ok := twoSites(c[0]).Arrival(&fax.Job{Owner: "jon", Home: "north", To: c[1]}, func(string) time.Time { return time.Time{} })
		if ok != (c[2] != "") || strings.Join(f.Assigned, "") != c[2] || ok && f.Caller != "+49895550102" {
			t.Errorf("%v: internal %t, for %v, from %s", c, ok, f.Assigned, f.Caller)
		}
	}
}

func TestCallerID(t *testing.T) {
	both := []string{"lab", "ward"}
	for j, want := range map[*fax.Job]string{
		{Owner: "Ida", Departments: both}:                          "+49305550101",
		{Owner: "ida", Departments: both, SenderID: "030 5550120"}: "+49305550120",
		{Owner: "ida", SenderID: "030 5550120"}:                    "+49305550101",
		{Owner: "jon", Departments: both[:1]}:                      "+49305550110",
		{Owner: "jon", Departments: both}:                          "",
		{Owner: "leo"}:                                             "",
		{Owner: "ned"}:                                             "",
		{Owner: "mia"}:                                             "",
	} {
		if got := twoSites("DE").CallerID(j, func(n string) bool { return strings.HasPrefix(n, "+4930") }); got != want {
			t.Errorf("%s of %v as %q shows %q, want %q", j.Owner, j.Departments, j.SenderID, got, want)
		}
	}
}

func TestRulesOfABlock(t *testing.T) {
	d := twoSites("DE")
	d.Rules.List = routing.NewList([]fax.RoutingRule{{Name: "every", Continue: true}, {Name: "one", Called: []string{"+49305550120"}}, {Name: "block", Called: []string{"+4930555*"}}})
	if got := d.describe("+4930555012*", 0).Rules; got != "every, block" {
		t.Errorf("the rules are %q", got)
	}
}

func TestFirstCallOutlastsItsFax(t *testing.T) {
	if got := twoSites("DE").describe("+49305550101", 0); got.LastCall != 5 || got.Unconfirmed {
		t.Errorf("the number is listed as %+v", got)
	}
}

func TestLastCallAtAnotherSite(t *testing.T) {
	d := twoSites("DE")
	d.Rules.SharedTrunks = []string{"+49305550100"}
	d.Offices = []ledger.Office{{Node: "south", Lines: []ledger.Answerer{{Line: "line1", Number: "+49305550100"}}}}
	calls := lastCalls{d, map[[3]string]fax.Millis{}, map[numbering.Place]map[string]fax.Millis{}}
	calls.add([]fax.ReceivedFax{{Node: "south", Line: "line1.1", Called: "0305550103", At: 7}})
	if got := calls.last("5550103"); got != 7 {
		t.Errorf("the last call was at %d", got)
	}
}
