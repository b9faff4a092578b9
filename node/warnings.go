package node

import (
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// MethodStatus is the control RPC that returns a Status as JSON.
const MethodStatus = "node-status"

// Status complements the cluster's report with the state of the parts above the cluster.
type Status struct {
	Services
	Faults   []string `json:"faults"`   // of this node
	Warnings []string `json:"warnings"` // all faults that the cluster's report lacks
}

// Services describes the services of one node.
type Services struct {
	Web        string     `json:"web"`         // URL of the web client; "" if this node does not serve it
	LastBackup fax.Millis `json:"last_backup"` // its newest scheduled backup; 0 if none is known
}

// reportedKinds are the faults of which the cluster's report warns itself.
var reportedKinds = []fax.AlarmKind{fax.AlarmNode, fax.AlarmLine, fax.AlarmQuorum, fax.AlarmDisk, fax.AlarmClock}

var faultsUnknown = fax.DeclareMessage("faults-unknown", "cannot check node %s for faults")

func (n *Node) openStatus() {
	rpc.HandleOwn(n.cluster, MethodStatus, func(ctx context.Context, _ rpc.None) (Status, error) {
		alarms, err := n.cluster.Ledger().ActiveAlarms()
		if err != nil {
			return Status{}, err
		}
		s := Status{Warnings: n.faultWarnings(ctx, nil)}
		for _, a := range alarms {
			if a.Node == "" && !slices.Contains(reportedKinds, a.Kind) { // only the leader checks for these
				s.Warnings = append(s.Warnings, a.Text)
			}
		}
		for _, f := range n.monitor.Faults() {
			s.Faults = append(s.Faults, f.Text)
		}
		slices.Sort(s.Faults)
		if n.webAddr.Bound() != "" {
			s.Web = n.webAddr.URL("", netip.IPv6Loopback())
		}
		if at := n.backups.Newest(); !at.IsZero() {
			s.LastBackup = fax.At(at)
		}
		return s, nil
	})
}

// faultWarnings returns the current faults of the live nodes, without waiting for the alarm delay,
// and the gaps in their settings. It omits reportedKinds and the faults of the given alarms.
func (n *Node) faultWarnings(ctx context.Context, except []fax.Alarm) (warnings []string) {
	survey := alarm.Survey{Faults: map[fax.AlarmSource]string{}}
	var calls sync.WaitGroup
	calls.Go(func() { warnings = n.settingsGaps(ctx) })
	missing := n.monitor.SurveyNodes(ctx, &survey, n.cluster.OtherLiveNodes()) // the report names the nodes that are down
	calls.Wait()
	warnings = append(warnings, missingWarnings(faultsUnknown, missing)...)
	for _, a := range except {
		delete(survey.Faults, a.AlarmSource)
	}
	for source, text := range survey.Faults {
		if !slices.Contains(reportedKinds, source.Kind) {
			warnings = append(warnings, "node "+source.Node+": "+text)
		}
	}
	slices.Sort(warnings)
	return warnings
}

// missingWarnings returns a warning for each node that a call has missed. The value of code is the node.
func missingWarnings(code fax.MessageCode, missing map[string]error) (warnings []string) {
	for _, node := range slices.Sorted(maps.Keys(missing)) {
		warnings = append(warnings, fmt.Sprintf("%s: %v", code.With(node), rpc.Explain(node, missing[node])))
	}
	return warnings
}

// overviewWarnings returns the warnings of faxmeshd status, for a page that lists the alarms too.
func (n *Node) overviewWarnings(ctx context.Context) []string {
	var faults, differences []string
	var calls sync.WaitGroup
	alarms, _ := n.cluster.Ledger().ActiveAlarms() // after an error, a fault is listed twice
	calls.Go(func() { faults = n.faultWarnings(ctx, alarms) })
	calls.Go(func() { differences = n.policyWarnings(ctx) })
	r, err := n.cluster.Report(ctx)
	if calls.Wait(); err != nil {
		r.Warnings = append(r.Warnings, "cannot check the cluster: "+err.Error())
	}
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w string) bool { return alarm.IndexActive(alarms, r.Sources[w]) >= 0 })
	return slices.Concat(r.Warnings, differences, faults)
}
