package trunks

import (
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Inventory holds the facts from which the trunks are described.
type Inventory struct {
	Settings []ledger.SettingValue // sorted by Key
	Nodes    []fax.Node
	Trunks   []ledger.Trunk
	Lines    []fax.LineState // of the live nodes
}

// List returns the trunks that servers run, followed by the unused ones.
func (inv Inventory) List() (all []trunkstate.Trunk) {
	lines, used := fax.MergeChannels(inv.Lines), map[account]bool{}
	for _, record := range inv.Trunks {
		t := trunkstate.Trunk{Name: record.Name, Holder: record.Holder, State: trunkstate.Down}
		for _, l := range record.Lines {
			a := inv.accountOf(l.Node, strings.ToUpper(l.Line))
			if used[a] = true; t.Section == "" {
				t.Section, t.Scope = a.section, a.scope
			}
			t.Add(serverOf(l, lines))
		}
		all = append(all, t)
	}
	return append(all, inv.unused(used)...)
}

func serverOf(l ledger.TrunkLine, lines []fax.LineState) trunkstate.Server {
	s := trunkstate.Server{Node: l.Node, Line: l.Line, State: trunkstate.Working}
	switch i := slices.IndexFunc(lines, func(x fax.LineState) bool { return x.Node == l.Node && x.Name == l.Line }); {
	case i < 0:
		s.State = trunkstate.Unreachable
	case lines[i].State == "down":
		s.State, s.Fault = trunkstate.Down, lines[i].Fault
	case lines[i].Fault == fax.FaultStandby:
		s.State = trunkstate.Standby
	case lines[i].Fault == queue.FaultSuspect:
		s.State = trunkstate.Suspect
	}
	return s
}

// AfterTakeover returns lines as they will be once a node on standby has replaced each holder that
// is lost or drained. A holder that reports a fault stays: a node that could do better would have
// replaced it within seconds.
func AfterTakeover(trunks []ledger.Trunk, lines []fax.LineState) []fax.LineState {
	lines = slices.Clone(lines)
	for _, t := range trunks {
		stays := func(l fax.LineState) bool {
			lost := l.State == "down" && (l.Fault == "" || l.Drained())
			return l.Node == t.Holder && t.Has(l.Node, l.Name) && !lost
		}
		if slices.ContainsFunc(lines, stays) {
			continue
		}
		for i, l := range lines {
			if l.Fault == fax.FaultStandby && t.Has(l.Node, l.Name) {
				lines[i].State, lines[i].Fault = "free", ""
			}
		}
	}
	return lines
}
