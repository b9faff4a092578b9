package alarm

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// TrunkFaults returns a fault for each stored trunk that no node runs.
func TrunkFaults(all []trunkstate.Trunk) (faults []Condition) {
	for _, t := range all {
		if t.State == trunkstate.Unused {
			faults = append(faults, Condition{Kind: fax.AlarmLine, Subject: calls.IncomingPrefix + t.Name,
				Text: fmt.Sprintf("no server runs SIP trunk %s, so its numbers receive no faxes; add a server to its site, or change or remove the trunk under Lines", t.Name)})
		}
	}
	return faults
}

// MergeTrunk makes the outage of a SIP trunk that several nodes share raise one alarm instead of
// one per node. If all the trunk's surveyed lines are down, it replaces their faults with one
// cluster-wide fault. A line's existing alarm stays, because it may have another cause. If only
// some lines are down, their alarms are delayed in case the others fail too.
//
// Faults for a series of failed calls are always merged, because a node without calls cannot
// observe them. So are those of a daily proof, which every node reports.
func (s *Survey) MergeTrunk(t ledger.Trunk) {
	if len(t.Lines) < 2 {
		return
	}
	for _, l := range t.Lines {
		for _, prefix := range []string{calls.IncomingPrefix, fax.OutgoingPrefix, calls.ProofPrefix} {
			source := fax.AlarmSource{Kind: fax.AlarmLine, Node: l.Node, Subject: prefix + l.Line}
			if text := s.Faults[source]; text != "" {
				delete(s.Faults, source)
				whole, _ := ledger.StoredAlarm(fax.AlarmSource{Kind: fax.AlarmLine, Subject: prefix + t.Name}, "")
				s.Faults[whole] = text
			}
		}
	}
	if t.Holder != "" { // the holder of a registration reports for all lines
		return
	}
	var lines []fax.AlarmSource
	for _, l := range t.Lines {
		lines = append(lines, fax.AlarmSource{Kind: fax.AlarmLine, Node: l.Node, Subject: l.Line})
	}
	s.merge(lines, fax.AlarmSource{Kind: fax.AlarmLine, Subject: t.Name}, func(text string) string {
		return fmt.Sprintf("SIP trunk %s is down on all its nodes; %s", t.Name, text)
	})
}
