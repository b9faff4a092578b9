package desk

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// locatedNumbers is the Numbers of a node with a location.
type locatedNumbers struct{ numbering.Place }

func (p locatedNumbers) Read(typed string) (string, error) {
	n, err := phone.Read(typed)
	return p.Canonical(n) + n.After, err
}

func (locatedNumbers) SiteOf(string) string { return "" }

// A dial rule matches and can be removed by its typed prefix, even if it was stored before
// the node had a location.
func TestRulesAsTyped(t *testing.T) {
	d, w := setUp(t)
	member := fax.Node{Name: "north", PeerAddr: "h:1", ClientAddr: "h:2", Fingerprint: strings.Repeat("b", 64), Knows: ledger.Newest}
	w.must(ledger.PutNode{Node: member})
	w.must(ledger.PutDialRule{Rule: fax.DialRule{Prefix: "089", Node: "north"}, Node: "north", At: 1})
	d.office.Numbers = locatedNumbers{numbering.Place{Country: "DE", Area: "30"}}
	boss, ctx := login(t, d, "admin"), t.Context()
	for prefix, number := range map[string]string{"030": "5550102", "0045": "+45 33 12 34 56", "": "11833"} {
		if err := d.VisitOf(boss).PutDialRule(ctx, fax.DialRule{Prefix: prefix, Node: "north"}); err != nil {
			t.Fatal(err)
		}
		rules, err := d.VisitOf(boss).DialRules(ctx)
		if err != nil {
			t.Fatal(err)
		}
		to, err := d.office.Numbers.Read(number)
		if err != nil {
			t.Fatal(err)
		}
		if path := dialplan.New(dialplan.Source{Older: rules}).Path(to, ""); len(path.Steps) == 0 {
			t.Errorf("the rule for %q is kept so that %s does not fit: %+v", prefix, to, rules)
		}
		if err := d.VisitOf(boss).DropDialRule(ctx, prefix); err != nil {
			t.Errorf("drop the rule for %q: %v", prefix, err)
		}
	}
	if err := d.VisitOf(boss).DropDialRule(ctx, "089"); err != nil {
		t.Errorf("drop the rule of before: %v", err)
	}
}

// Dial plan numbers are stored in canonical form, and a blocked number cannot be a rewrite
// target.
func TestPlanAsTyped(t *testing.T) {
	d, w := setUp(t)
	w.must(ledger.PutNode{Node: fax.Node{Name: "north", Site: "Berlin", Fingerprint: strings.Repeat("b", 64), Knows: ledger.Newest}})
	d.office.Numbers = locatedNumbers{numbering.Place{Country: "DE", Area: "30"}}
	boss, ctx := login(t, d, "admin"), t.Context()
	for _, c := range []struct{ typed, inside, rewrite, numbers, dials string }{
		{"+45", "", "", "+45*", ""},
		{"+45 *", "", "", "+45*", ""},
		{"0045", "", "", "+45*", ""},
		{"00", "", "", "+*", ""},
		{"030 555", "", "089 555 *", "+4930555*", "+4989555*"},
		{"(030) 555-01??", "", "", "+493055501??", ""},
		{"*", "", "", "*", ""},
		{"", "", "", "*", ""},
		{"??", "", "", "??", ""},
		{"04", "Berlin", "030 5550 *", "04*", "+49305550*"},
		{"0800", "", "030 5550102", "+49800*", "+49305550102"},
	} {
		if err := d.VisitOf(boss).PutPlanRule(ctx, fax.PlanRule{Name: "a", Numbers: c.typed, Inside: c.inside, Rewrite: c.rewrite}); err != nil {
			t.Errorf("%q: %v", c.typed, err)
			continue
		}
		kept, err := w.ledger.Calling()
		if err != nil {
			t.Fatal(err)
		}
		if r := kept.Plan[0]; r.Numbers != c.numbers || r.Rewrite != c.dials {
			t.Errorf("%q and %q are kept as %q and %q, want %q and %q", c.typed, c.rewrite, r.Numbers, r.Rewrite, c.numbers, c.dials)
		}
	}
}

// A job holds its number both as typed and in canonical form.
func TestNumberOfJob(t *testing.T) {
	d, _ := setUp(t)
	d.office.Numbers = locatedNumbers{numbering.Place{Country: "DE", Area: "30"}}
	for _, c := range []struct{ typed, number, to string }{
		{"030 5550102", "030 5550102", "+49305550102"},
		{"Fax: 030 5550102", "0305550102", "+49305550102"},
		{"030 5550102 ext. 7", "0305550102", "+49305550102,,7"},
	} {
		var j fax.Job
		if err := d.office.Number(&j, c.typed); err != nil || j.Number != c.number || j.To != c.to {
			t.Errorf("%s: got %q, %q, %v; want %q, %q", c.typed, j.Number, j.To, err, c.number, c.to)
		}
	}
}

// A name in another Unicode normalization is the same name.
func TestDestinationIsFoundByName(t *testing.T) {
	d, _ := setUp(t)
	d.rules.Prepare = func(string, string) (string, error) { return "secret", nil }
	ctx, admin := t.Context(), d.VisitOf(login(t, d, "admin"))
	if _, err := admin.AddDestination(ctx, fax.Destination{Name: "Bu\u0308ro", Kind: fax.KindWebhook, Events: []fax.EventKind{fax.EventSent}}); err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"b\u00fcro", "bu\u0308ro"} {
		if _, err := admin.Deliveries(ctx, name); err != nil {
			t.Errorf("deliveries to %+q: %v", name, err)
		}
	}
	if _, err := admin.TestDestination(ctx, "B\u00fcro"); err != nil {
		t.Error(err)
	}
	if err := admin.DropDestination(ctx, "B\u00fcro"); err != nil {
		t.Error(err)
	}
}

// TestJoinTokens checks who may list and revoke join tokens, and which are listed.
func TestJoinTokens(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		d, w := setUp(t)
		ctx := t.Context()
		admin, clerk := login(t, d, "admin"), login(t, d, "clerk")
		hash := func(begin string) string { return begin + strings.Repeat("0", 56) }
		put := func(id string, life time.Duration) {
			w.must(ledger.PutToken{Hash: hash(id), Expires: fax.At(time.Now().Add(life)), Uses: 2, By: "admin", Node: "north", At: now()})
		}
		put("aaaaaaaa", time.Hour)
		put("bbbbbbbb", 2*time.Hour)
		_, err := d.VisitOf(clerk).JoinTokens(ctx)
		wantKind(t, "a list without the right", err, fax.NotAllowed)
		wantKind(t, "a revocation without the right", d.VisitOf(clerk).RevokeToken(ctx, "aaaaaaaa"), fax.NotAllowed)
		wantKind(t, "no such token", d.VisitOf(admin).RevokeToken(ctx, "cccccccc"), fax.NotFound)
		w.cut(true)
		wantKind(t, "without a majority", d.VisitOf(admin).RevokeToken(ctx, "aaaaaaaa"), fax.Unavailable)
		w.cut(false)
		if err := d.VisitOf(admin).RevokeToken(ctx, "aaaaaaaa"); err != nil {
			t.Fatal(err)
		}
		tokens, err := d.VisitOf(admin).JoinTokens(ctx)
		if err != nil || len(tokens) != 2 {
			t.Fatalf("%+v, %v", tokens, err)
		}
		for _, k := range tokens {
			if by := map[string]string{"aaaaaaaa": "admin", "bbbbbbbb": ""}[k.ID]; k.RevokedBy != by {
				t.Errorf("%s is revoked by %q, not %q", k.ID, k.RevokedBy, by)
			}
		}
		time.Sleep(90 * time.Minute)
		admin = login(t, d, "admin")
		if tokens, err := d.VisitOf(admin).JoinTokens(ctx); err != nil || len(tokens) != 1 || tokens[0].ID != "bbbbbbbb" {
			t.Errorf("after one has expired: %+v, %v", tokens, err)
		}
		for _, c := range [][2]int{{0, 1}, {fax.MaxJoins + 1, 1}, {1, 0}, {1, rules.MaxTokenHours + 1}} {
			_, err := d.VisitOf(admin).NewToken(ctx, c[0], c[1])
			wantKind(t, "a token beyond the limits", err, fax.Invalid)
		}
	})
}

func TestRouteNumbers(t *testing.T) {
	d, w := setUp(t)
	d.office.Numbers = locatedNumbers{numbering.Place{Country: "DE", Area: "40"}}
	admin, ctx := d.VisitOf(login(t, d, "admin")), t.Context()
	for _, number := range []string{"55*01", "*555", "*", "555**", "555#", "+45 33 55", "+45 33 12 34 56 78", "5550102,,12", "5550102 / 5550103"} {
		for what, err := range map[string]error{
			"number":     admin.PutRoute(ctx, fax.Route{Number: number, Accounts: []string{"admin"}}),
			"caller":     admin.PutRoute(ctx, fax.Route{Caller: number, Accounts: []string{"admin"}}),
			"department": admin.SetDepartment(ctx, "lab", fax.Department{Numbers: []string{number}}),
		} {
			if fax.KindOf(err) != fax.Invalid {
				t.Errorf("%q as a %s: %v", number, what, err)
			}
		}
	}

	w.must(ledger.PutRoute{Route: fax.Route{Number: "5*5", Accounts: []string{"admin"}}, Node: "north", At: 1}) // by an older release
	for _, c := range []struct {
		route fax.Route
		want  []string
	}{
		{fax.Route{Number: "5*5"}, nil},
		{fax.Route{Number: "040 5550110", Accounts: []string{"admin"}}, []string{"0405550110"}},
		{fax.Route{Number: "+49 (0)40 5550110", Accounts: []string{"clerk"}}, []string{"0405550110"}},
		{fax.Route{Number: "5550110"}, nil},
		{fax.Route{Number: "040 55501*", Accounts: []string{"admin"}}, []string{"04055501*"}},
	} {
		err := admin.PutRoute(ctx, c.route)
		routes, _ := admin.Routes(ctx)
		var got []string
		for _, r := range routes {
			got = append(got, r.Number)
		}
		if err != nil || !slices.Equal(got, c.want) {
			t.Errorf("after %+v the routes are %q, %v; want %q", c.route, got, err, c.want)
		}
	}

	if err := admin.SetDepartment(ctx, "lab", fax.Department{Numbers: []string{"040 5550130"}}); err != nil {
		t.Fatal(err)
	}
	if err := admin.SetDepartment(ctx, "wards", fax.Department{Numbers: []string{"+49 40 5550130"}}); fax.KindOf(err) != fax.Conflict {
		t.Errorf("another department's number in another form: %v", err)
	}
}
