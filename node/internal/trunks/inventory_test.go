package trunks

import (
	"fmt"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/queue"
)

var nodes = []fax.Node{{Name: "north", Site: "Berlin"}, {Name: "south", Site: "Munich"}}

func record(name string, nodes ...string) ledger.Trunk {
	t := ledger.Trunk{Name: name, Holder: nodes[0]}
	for _, n := range nodes {
		t.Lines = append(t.Lines, ledger.TrunkLine{Node: n, Line: "line1"})
	}
	return t
}

func TestStoredAccounts(t *testing.T) {
	shared, own := []ledger.Trunk{record("1@pbx", "north", "south")}, []ledger.Trunk{record("1@pbx", "north"), record("2@pbx", "south")}
	for _, c := range []struct {
		stored string // SITE:KEY=VALUE
		trunks []ledger.Trunk
		want   string
	}{
		{":SERVER=pbx :USER=1 Munich:CHANNELS=4", shared, "1@pbx cluster down"},
		{":SERVER=pbx :USER=1 munich:USER=2", own, "1@pbx cluster down, 2@pbx site munich down"},
		{":SERVER=pbx Berlin:USER=1 Munich:USER=2", own, "1@pbx site Berlin down, 2@pbx site Munich down"},
		{":SERVER=pbx :USER=1 Munich:SERVER=", own[:1], "1@pbx cluster down"},
		{":SERVER=pbx :USER=1 Bonn:USER=3", shared, "1@pbx cluster down, 3@pbx site Bonn unused"},
		{":SERVER=pbx :USER=1", nil, "1@pbx cluster unused"},
		{"Bonn:SERVER=pbx", nil, "pbx site Bonn unused"},
	} {
		cluster := Inventory{Nodes: nodes, Trunks: c.trunks}
		for s := range strings.FieldsSeq(c.stored) {
			site, setting, _ := strings.Cut(s, ":")
			key, value, _ := strings.Cut(setting, "=")
			cluster.Settings = append(cluster.Settings, ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: "LINE1." + key, Site: site, Value: value}})
		}
		var got []string
		for _, trunk := range cluster.List() {
			got = append(got, fmt.Sprintf("%s %v %s", trunk.Name, trunk.Scope, trunk.State))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: %q, want %s", c.stored, got, c.want)
		}
	}
}

func TestHolderAndStandby(t *testing.T) {
	trunks := []ledger.Trunk{record("1@pbx", "north", "south")}
	holder := func(state, fault string) []fax.LineState {
		return []fax.LineState{{Node: "north", Name: "line1.1", State: state, Fault: fault}, {Node: "south", Name: "line1.1", State: "answer-only", Fault: fax.FaultStandby}}
	}
	for name, c := range map[string]struct {
		lines []fax.LineState
		state trunkstate.State
		dials string
	}{
		"working":      {holder("free", ""), trunkstate.Working, "north"},
		"suspect":      {holder("free", queue.FaultSuspect), trunkstate.Suspect, "north"},
		"lost":         {holder("", "")[1:], trunkstate.Down, "south"},
		"assumed lost": {queue.Without(holder("free", queue.FaultSuspect), dialplan.Lines{Node: "north"}), trunkstate.Down, "south"},
		"drained":      {holder("down", fax.FaultDrained), trunkstate.Down, "south"},
		"no carrier":   {holder("down", "no response"), trunkstate.Down, "No line of the cluster works at the moment."},
	} {
		if got := (Inventory{Nodes: nodes, Trunks: trunks, Lines: c.lines}).List()[0]; got.State != c.state {
			t.Errorf("%s: %+v", name, got)
		}
		call := queue.TestNumber(1, dialplan.New(dialplan.Source{}), AfterTakeover(trunks, c.lines), "+4940555", "", "north", false).Call
		if call.Node+call.Waits != c.dials {
			t.Errorf("%s: the test of the dial plan gives %+v, want %s", name, call, c.dials)
		}
	}
}
