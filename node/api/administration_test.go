package api

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func (o *fakeDesk) note(format string, args ...any) error {
	o.said = append(o.said, fmt.Sprintf(format, args...))
	return nil
}
func (o *fakeDesk) PreviewConfiguration(_ context.Context, file []byte, prune bool) ([]fax.ConfigurationChange, error) {
	return nil, o.note("preview %s, prune %t", file, prune)
}
func (o *fakeDesk) EndSessions(_ context.Context, who, reason string) (int, error) {
	return 1, o.note("out %s: %s", who, reason)
}
func (o *fakeDesk) Tell(_ context.Context, to []string, all bool, text string) (int, error) {
	return 7, o.note("tell %v %v %s", to, all, text)
}
func (o *fakeDesk) Activity(_ context.Context, f fax.ActivityFilter) ([]fax.Activity, uint64, error) {
	return []fax.Activity{{Seq: f.After + 1}}, f.After + 1, o.note("activity of %s until %d, %d at most", f.Account, f.Until, f.Limit)
}
func (o *fakeDesk) Report(_ context.Context, f fax.ReportFilter) (fax.Report, error) {
	return fax.Report{Rows: []fax.ReportRow{{Of: "ana", Traffic: fax.Traffic{Sent: 1}}}}, o.note("report by %s from %d until %d", f.By, f.From, f.Until)
}
func (o *fakeDesk) Entries(_ context.Context, book, _ string, _ int, only []string) ([]fax.Entry, error) {
	if len(only) == 1 && only[0] == "old" {
		return []fax.Entry{{ID: "old", Name: "Before"}}, nil
	}
	return nil, nil
}
func (o *fakeDesk) EditBook(_ context.Context, book string, changes []fax.EntryChange) error {
	was, now := "nothing", "nothing"
	if c := changes[0]; c.Was != nil {
		was = c.Was.ID + " " + c.Was.Name
	}
	if c := changes[0]; c.Now != nil {
		now = c.Now.ID + " " + c.Now.Name
	}
	return o.note("%s: %s becomes %s", book, was, now)
}
func (o *fakeDesk) ChangeJob(_ context.Context, id string, c fax.JobChange) (fax.Job, error) {
	if c.Number == "" {
		return fax.Job{ID: id, Effort: &fax.Effort{Priority: fax.Urgent, Tries: 3, Before: 9}}, nil
	}
	return fax.Job{ID: id}, o.note("%s goes to %s at %d, %s, in %d tries before %d", id, c.Number, *c.NotBefore, c.Effort.Priority, c.Effort.Tries, c.Effort.Before)
}
func (o *fakeDesk) AssignTo(_ context.Context, id string, accounts, departments []string) error {
	return o.note("%s for %v and %v", id, accounts, departments)
}

// Each request results in the expected call to the desk.
func TestOperations(t *testing.T) {
	for _, c := range []struct {
		method, path, body string
		code               int
		said               string
	}{
		{"POST", "/configuration/preview?prune=1", "rules: []", 200, "preview rules: [], prune true"},
		{"DELETE", "/sessions/ana?reason=painting", "", 204, "out ana: painting"},
		{"POST", "/messages", `{"all":true,"text":"hello"}`, 200, "tell [] true hello"},
		{"GET", "/activity?who=ana&until=5&limit=3", "", 200, "activity of ana until 5, 3 at most"},
		{"GET", "/report?by=line&from=3&until=5", "", 200, "report by line from 3 until 5"},
		{"GET", "/report", "", 200, "report by account from 0 until 0"},
		{"PUT", "/entries/old?book=shared", `{"name":"After"}`, 204, "shared: old Before becomes old After"},
		{"PUT", "/entries/new", `{"name":"First"}`, 204, ": nothing becomes new First"},
		{"DELETE", "/entries/old", "", 204, ": old  becomes nothing"},
		{"PATCH", "/faxes/j1", `{"to":"0402","not_before":0,"priority":"low"}`, 200, "j1 goes to 0402 at 0, low, in 3 tries before 9"},
		{"POST", "/faxes/in1/assign", `{"departments":["wards"]}`, 204, "in1 for [] and [wards]"},
	} {
		o := &fakeDesk{}
		if code, got := request(t, o, c.method, c.path, c.body); code != c.code || strings.Join(o.said, "; ") != c.said {
			t.Errorf("%s %s: %d %v, %q; want %d, %q", c.method, c.path, code, got, o.said, c.code, c.said)
		}
	}
}

func TestAccountsAndGroups(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("ada", "right", 0)
	c.administer("PUT /accounts/ada/rights", `{"rights":"send, see-all"}`, 204)
	c.call(c.admin, "PUT /accounts/ada/rights", `{"rights":"fly"}`, 422)
	c.call(c.admin, "PUT /accounts/ada/rights", "", 422)
	c.administer("PUT /groups/Night%20shift", `{"rights":"assign"}`, 204)
	c.administer("PUT /accounts/ada/groups", `{"groups":["Night shift"]}`, 204)
	c.call(c.clerk, "GET /accounts", "", 403)
	c.shows("/accounts?limit=1", `{"items":[{"rights":"send,assign,see-all","own_rights":"send,see-all"}],"next":"ada"}`)
	c.shows("/accounts?limit=5&after=ada", `{"items":[{"name":"admin"},{"name":"clerk"}],"next":""}`)
	c.administer("PUT /groups/night%20shift", `{"rights":"none"}`, 204)
	c.shows("/accounts?limit=1", `{"items":[{"rights":"send,see-all"}]}`)
}

// A PUT replaces a department, but keeps the directory groups that it does not name.
func TestDepartments(t *testing.T) {
	c := newCluster(t)
	c.administer("PUT /departments/Lab", `{"directory_group":"Staff","supervisor_group":"Leads"}`, 204)
	c.administer("PUT /departments/lab", `{"members":["clerk"],"numbers":["0301"],"printer":"ward"}`, 204)
	c.shows("/departments", `{"items":[{"members":["clerk"],"numbers":["0301"],"printer":"ward","directory_group":"Staff","supervisor_group":"Leads"}]}`)
	c.administer("PUT /departments/lab", `{"supervisor_group":""}`, 204)
	c.shows("/departments", `{"items":[{"members":[],"numbers":[],"printer":"","directory_group":"Staff","supervisor_group":null}]}`)
}

func TestRulesAndSettings(t *testing.T) {
	c := newCluster(t)
	c.Apply(ledger.PutNode{Node: fax.Node{Name: "south", Site: "Copenhagen", Fingerprint: strings.Repeat("5", 64), Knows: ledger.Newest}})
	c.administer("PUT /dialplan/denmark", `{"numbers":"+45*","site":"Copenhagen","busy":-1}`, 204)
	c.shows("/dialplan", `{"items":[{"name":"denmark","numbers":"+45*","site":"Copenhagen","busy":-1}]}`)

	c.administer("PUT /routes/*", `{"accounts":["clerk"]}`, 204)
	c.call(c.admin, "PUT /routes/0301", `{}`, 422)
	c.administer("PUT /routes/+4930*?caller=0401", `{"accounts":["admin"]}`, 204)
	c.shows("/routes", `{"items":[{"number":"","caller":null,"accounts":["clerk"]},{"number":"+4930*","caller":"0401"}]}`)
	c.administer("DELETE /routes/+4930*?caller=0401", "", 204)
	c.shows("/routes", `{"items":[{"accounts":["clerk"]}]}`)

	c.administer("PUT /blocked/0900*", `{"why":"dear"}`, 204)
	c.shows("/blocked", `{"items":[{"number":"0900*","why":"dear"}]}`)

	c.administer("PUT /settings/call-own-numbers", `{"value":"*"}`, 204)
	all, err := c.admin.ClusterSettings(t.Context())
	if !slices.ContainsFunc(all, func(s fax.ClusterSetting) bool { return s.Name == "call-own-numbers" && s.Value == "*" }) {
		t.Errorf("the settings are %+v, %v", all, err)
	}
	if token, _ := c.administer("POST /tokens", `{"uses":2}`, 200)["token"].(string); !strings.HasSuffix(token, "-2-24") {
		t.Errorf("the join token %q is not for 2 uses within 24 hours", token)
	}
}
