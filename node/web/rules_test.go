package web

import (
	"fmt"
	"html"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// fields parses a URL-encoded form.
func fields(encoded string) url.Values {
	all, err := url.ParseQuery(encoded)
	if err != nil {
		panic(err)
	}
	return all
}

// withRules returns a cluster of two nodes with a dial plan, routes, a routing rule, a department and a group.
func withRules(t *testing.T) *testCluster {
	c, ctx := newCluster(t), t.Context()
	for _, name := range []string{"joel", "mina", "mina b", markupName} {
		c.AddPerson(name, testPassword, fax.MaySend)
	}
	north := must(c.admin.Cluster(ctx))(t)[0].Node
	north.Site, north.PeerAddr = "Berlin", "192.0.2.1:7487"
	south := fax.Node{Name: "south", Site: "Bonn", Fingerprint: strings.Repeat("5", 64), Knows: ledger.Newest}
	c.Apply(ledger.PutNode{Node: north}, ledger.PutNode{Node: south})
	c.setUp(
		c.admin.PutPlanRule(ctx, fax.PlanRule{Name: markupName, Numbers: "+45*", Site: "Berlin", Down: 7, Busy: fax.Stay}),
		c.admin.PutPlanRule(ctx, fax.PlanRule{Name: "last", Numbers: "*"}),
		c.admin.PutPlanRule(ctx, fax.PlanRule{Name: "closed", Numbers: "46*", Site: "Bonn", Inside: "Bonn"}),
		c.admin.PutDialRule(ctx, fax.DialRule{Prefix: "+4930", Node: "north"}),
		c.admin.BlockNumber(ctx, "+49900*", hostile),
		c.admin.PutRoute(ctx, fax.Route{Number: "0301", Accounts: []string{"ana", "joel"}}),
		c.admin.PutRoute(ctx, fax.Route{Number: "0301", Caller: "0401", Accounts: []string{markupName}}),
		c.admin.PutDepartment(ctx, "Wards", true, fax.DepartmentEdit{Members: []string{"joel", "mina"}, Supervisors: []string{"ana"},
			Numbers: []string{"0301"}, Lines: []string{"north/line1"}, Printer: new("hp")}),
		c.admin.PutRoutingRule(ctx, everyField),
		c.admin.PutGroup(ctx, fax.Group{Name: "Night", Rights: fax.MaySeeAll}, true),
		c.admin.SetGroups(ctx, "joel", []string{"night"}),
	)
	south.Site = "Berlin" // the rule "closed" loses its site
	c.Apply(ledger.PutNode{Node: south})
	return c
}

func TestRulePages(t *testing.T) {
	cluster := withRules(t)
	newToken := func() (id string) {
		id, _, _ = strings.Cut(must(cluster.admin.NewToken(t.Context(), 1, 24))(t), "-")
		return id
	}
	unused, used := newToken(), newToken()
	cluster.PutJoin(fax.Join{Node: "west", At: fax.At(time.Now())})
	b := cluster.browser(fax.MayAdminister)
	for _, c := range []struct {
		path string
		has  []string
		not  string
	}{
		{
			"/admin/dialling",
			[]string{
				markupName,
				hostile,
				"site Berlin",
				"Down: next rule after 7 seconds; busy: wait.",
				"Move down: " + markupName,
				`name="prefix" value="+4930"`,
				"+49900*",
			},
			"Move down: closed",
		},
		{
			"/admin/dialling?change=" + url.QueryEscape(markupName),
			[]string{
				`value="site Berlin" selected`,
				`<option value="7" selected>`,
				`name="place" value="1"`,
				`value="` + markupName + `" required readonly`,
				"Remove the rule",
			},
			"",
		},
		{"/admin/dialling?change=closed", []string{`value="site Bonn" selected`, `value="Bonn" selected`}, ""},
		{"/admin/routes", []string{"ana, joel", "Some faxes may stay unassigned", "ana (supervisor), joel, mina", "0301, north/line1"}, "Remove the department"},
		{"/admin/routes", []string{`action="/admin/routes/default"`}, `action="/admin/routes/route"`},
		{"/admin/routes?number=0301&caller=0401", []string{`name="caller" type="tel" autocomplete="off" placeholder="anybody" value="0401"`}, ""},
		{"/admin/routes?department=Wards", []string{`name="members" autocomplete="off" autocapitalize="none" spellcheck="false" value="joel, mina"`, "Remove the department"}, ""},
		{"/admin/groups", []string{"individual", "See everyone's faxes.", `data-is="People">1<`}, "Remove the group"},
		{"/admin/groups?group=Night", []string{"Edit Night", "Remove the group"}, ""},
		{"/admin/join", []string{unused, "Create join command"}, used},
		{"/admin/person?name=joel", []string{`name="group" value="Night" checked`}, `value="individual" checked`},
	} {
		w := b.get(c.path)
		page := w.Body.String()
		if unescaped(page) {
			t.Errorf("%s has a script in it", c.path)
		}
		page = html.UnescapeString(page)
		for _, want := range c.has {
			if !strings.Contains(page, want) {
				t.Errorf("%s: %d, without %q", c.path, w.Code, want)
			}
		}
		if c.not != "" && strings.Contains(page, c.not) {
			t.Errorf("%s has %q", c.path, c.not)
		}
	}
}

func TestDialPlanForms(t *testing.T) {
	c := withRules(t)
	b := c.browser(fax.MayAdminister)
	plan := func() []fax.PlanRule { return must(c.admin.DialPlan(t.Context()))(t) }
	b.submit("/admin/dialling/rule", "name=denmark&numbers=%2B45*&by=site+Berlin&down=5&closed=5&busy=-1")
	equal(t, plan()[3], fax.PlanRule{Name: "denmark", Place: 4, Numbers: "+45*", Site: "Berlin", Down: 5, Closed: 5, Busy: fax.Stay})
	b.submit("/admin/dialling/rule", "name=a&numbers=*&by=node+north&lines=north/line1,+north/line2")
	equal(t, plan()[4], fax.PlanRule{Name: "a", Place: 5, Numbers: "*", Lines: []string{"north/line1", "north/line2"}})
	b.submit("/admin/dialling/move", "name=a&place=2")
	equal(t, plan()[1].Name, "a")
	b.submit("/admin/dialling/remove", "prefix=%2B4930")
	equal(t, slices.ContainsFunc(plan(), func(r fax.PlanRule) bool { return r.Older }), false)
	b.submit("/admin/dialling/block", "number=0900*&why=dear")
	blocked := must(c.admin.BlockedNumbers(t.Context()))(t)[1]
	equal(t, blocked.Number+": "+blocked.Why, "0900*: dear")
}

func TestRouteForms(t *testing.T) {
	c := withRules(t)
	b := c.browser(fax.MayAdminister)
	b.submit("/admin/routes/route", "number=0302&accounts=ana%3B+joel%0D%0Amina+b")
	b.submit("/admin/routes/route", "is=1&number=0301&accounts=ana")
	b.submit("/admin/routes/default", "accounts=ana%2C+joel")
	b.submit("/admin/routes/remove", "number=0301&caller=0401")
	if w := b.post("/admin/routes/route", fields("number=0301&accounts=mina")); w.Code != http.StatusConflict {
		t.Errorf("a new rule takes the place of another one: %d", w.Code)
	}
	equal(t, must(c.admin.Routes(t.Context()))(t), []fax.Route{
		{Accounts: []string{"ana", "joel"}}, {Number: "0301", Accounts: []string{"ana"}}, {Number: "0302", Accounts: []string{"ana", "joel", "mina b"}},
	})

	b.submit("/admin/routes/department", "name=New&members=ana&numbers=0303")
	b.submit("/admin/routes/department", "is=Wards&supervisors=Joel&members=Ana&numbers=0301,0302&printer=hp")
	got := must(c.admin.Departments(t.Context()))(t)
	equal(t, fmt.Sprint(got), fmt.Sprint([]fax.Department{
		{Name: "New", Members: []string{"ana"}, Numbers: []string{"0303"}, Created: got[0].Created},
		{Name: "Wards", Members: []string{"joel", "ana"}, Supervisors: []string{"joel"}, Numbers: []string{"0301", "0302"}, Printer: "hp", Created: got[1].Created},
	}))
}

func TestGroupAndJoinForms(t *testing.T) {
	c := withRules(t)
	b := c.browser(fax.MayAdminister)
	b.submit("/admin/groups/group", "name=Day&right=1")
	b.submit("/admin/groups/group", "is=Night")
	added := slices.DeleteFunc(must(c.admin.Groups(t.Context()))(t), func(g fax.Group) bool { return g.Standing })
	equal(t, added, []fax.Group{{Name: "Day", Rights: fax.MaySend}, {Name: "Night"}})

	page := b.post("/admin/join/token", fields("kind=main")).Body.String()
	if id := must(c.admin.JoinTokens(t.Context()))(t)[0].ID; !strings.Contains(page, "--token "+id+"-1-24 192.0.2.1:7487") {
		t.Errorf("no line to type:\n%s", page)
	}
}

// A rejected form is shown again with the user's input and the error.
func TestRefusedRule(t *testing.T) {
	b := newCluster(t).browser(fax.MayAdminister)
	w := b.post("/admin/dialling/rule", fields("name=denmark&numbers=%2B45&busy=600&lines=north"))
	page := html.UnescapeString(w.Body.String())
	for _, want := range []string{"Invalid line", `value="denmark"`, `<option value="600" selected>`} {
		if w.Code != http.StatusUnprocessableEntity || !strings.Contains(page, want) {
			t.Errorf("%d, without %q", w.Code, want)
		}
	}
}

// A new rule with a duplicate name is rejected. An edited rule keeps its position.
func TestNewRule(t *testing.T) {
	c := withRules(t)
	b := c.browser(fax.MayAdminister)
	if w := b.post("/admin/dialling/rule", fields("name=Last&numbers=%2B45")); !strings.Contains(w.Body.String(), "already") {
		t.Errorf("a duplicate name: %d", w.Code)
	}
	equal(t, c.changes(), "")
	b.submit("/admin/dialling/rule", "name=last&numbers=%2B45*&place=1") // the rule has moved since the form was loaded
	equal(t, must(c.admin.DialPlan(t.Context()))(t)[1], fax.PlanRule{Name: "last", Place: 2, Numbers: "+45*"})
}

func TestRulesAreForAdministrators(t *testing.T) {
	c := withRules(t)
	b := c.browser(fax.Individual)
	for _, path := range []string{"/admin/dialling", "/admin/routes", "/admin/groups", "/admin/join", "/admin/webhooks", "/admin/deliveries"} {
		if w := b.get(path); w.Code != http.StatusForbidden {
			t.Errorf("%s: %d", path, w.Code)
		}
	}
	for path, form := range map[string]string{
		"/admin/routes/remove": "number=0301", "/admin/routes/remove-rule": "name=ward", "/admin/routes/department": "name=New",
		"/admin/dialling/move": "name=last&place=1", "/admin/dialling/block": "number=0900*&why=dear", "/admin/groups/group": "name=Day",
		"/admin/join/token": "", "/admin/webhooks/add": "name=a&address=https://a.example/&event=sent",
	} {
		if w, done := b.post(path, fields(form)), c.changes(); w.Code != http.StatusForbidden || done != "" {
			t.Errorf("%s: %d, done %q", path, w.Code, done)
		}
	}
}
