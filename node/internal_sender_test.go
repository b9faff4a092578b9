package node_test

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/inside"
	"github.com/faxmesh/faxmesh/node/routing"
)

// The caller ID of an internal fax leads back to its sender, never to the owner of another number.
func TestInternalSender(t *testing.T) {
	route := func(number, account string) []fax.Route {
		return []fax.Route{{Number: number, Accounts: []string{account}}}
	}
	payroll := route("0305550100", "payroll")
	cardiology, both := []string{"cardiology"}, []string{"cardiology", "ward"}
	for name, c := range map[string]struct {
		routes       []fax.Route
		job          fax.Job
		caller, from string
	}{
		"a department's number":      {payroll, fax.Job{Departments: cardiology}, "0305550177", "ana (cardiology)"},
		"a department's line":        {payroll, fax.Job{Departments: []string{"ward"}}, "0305550101", "ana (ward)"},
		"a personal number":          {route("5550102", "Ana"), fax.Job{Departments: cardiology}, "0305550102", "ana (cardiology)"},
		"two departments":            {nil, fax.Job{Departments: both}, "", "ana (cardiology, ward)"},
		"chosen by the sender ID":    {nil, fax.Job{Departments: both, SenderID: "+49 30 5550177"}, "0305550177", "ana (cardiology, ward)"},
		"another's sender ID":        {payroll, fax.Job{SenderID: "0305550177"}, "", "ana"},
		"another's line":             {payroll, fax.Job{}, "", "ana"},
		"another's default route":    {route("", "payroll"), fax.Job{}, "", "ana"},
		"nobody's line":              {nil, fax.Job{}, "0305550100", "ana"},
		"the reply is routed astray": {[]fax.Route{{Caller: "0305550150", Accounts: []string{"payroll"}}}, fax.Job{Departments: cardiology}, "", "ana (cardiology)"},
	} {
		k := inside.Known{Nodes: []fax.Node{{Name: "north"}}, Node: "north", Place: berlin, Offices: []ledger.Office{lines("north", berlin, "0305550100", "0305550101", "0305550102")},
			Rules: routing.Rules{Routes: c.routes, Departments: []fax.Department{{Name: "records", Numbers: []string{"0305550150"}},
				{Name: "cardiology", Numbers: []string{"0305550177"}}, {Name: "ward", Lines: []string{"north/line2"}}}}}
		c.job.Owner, c.job.Home, c.job.To = "ana", "north", "+49305550150"
		f, ok := inside.New(k).Arrival(&c.job, func(string) time.Time { return time.Unix(0, 0) })
		if !ok || f.Caller != c.caller || f.Name != c.from {
			t.Errorf("%s: from %q at %q, want %q at %q", name, f.Name, f.Caller, c.from, c.caller)
		}
		if direct := c.caller == "" || name == "nobody's line"; direct != (f.ReplyTo == "ana") {
			t.Errorf("%s: a reply goes to the account %q", name, f.ReplyTo)
		}
	}
}
