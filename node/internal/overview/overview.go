// Package overview collects what administrators see of the whole cluster: the warnings of the status
// command and the overview page, and the state of each node and site.
package overview

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/monitor"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// Overview describes the cluster as one node sees it. It implements rules.SiteManager. All fields are required.
type Overview struct {
	Cluster   *cluster.Cluster
	Monitor   *monitor.Monitor
	Trunks    func() ([]trunkstate.Trunk, error)
	Backups   func(context.Context) (warnings []string)
	FileRules func() policy.Rules // returns the rules in this node's settings files
}

// StatusWarnings returns the warnings of faxmeshd status that the cluster's report lacks.
func (o *Overview) StatusWarnings(ctx context.Context) ([]string, error) {
	alarms, err := o.Cluster.Ledger().ActiveAlarms()
	if err != nil {
		return nil, err
	}
	warnings := o.faultWarnings(ctx, nil)
	for _, a := range alarms {
		// Only the leader checks for these. The nodes have reported a fault of the object store themselves.
		if a.Node == "" && !slices.Contains(reportedKinds, a.Kind) && a.AlarmSource != alarm.SharedStorage {
			warnings = append(warnings, a.Text)
		}
	}
	return warnings, nil
}

// reportedKinds are the faults of which the cluster's report warns itself.
var reportedKinds = []fax.AlarmKind{fax.AlarmNode, fax.AlarmLine, fax.AlarmQuorum, fax.AlarmDisk, fax.AlarmClock}

var faultsUnknown = fax.DeclareMessage("faults-unknown", "cannot check node %s for faults")

// faultWarnings returns the current faults of the live nodes, without waiting for the alarm delay,
// and the gaps in their settings and backups. It omits reportedKinds and the faults of the given alarms.
func (o *Overview) faultWarnings(ctx context.Context, except []fax.Alarm) (warnings []string) {
	survey := alarm.Survey{Faults: map[fax.AlarmSource]string{}}
	var calls sync.WaitGroup
	var backups []string
	calls.Go(func() { warnings = o.SettingsGaps(ctx) })
	calls.Go(func() { backups = o.Backups(ctx) })
	missing := o.Monitor.SurveyNodes(ctx, &survey, o.Cluster.OtherLiveNodes()) // the report names the nodes that are down
	calls.Wait()
	warnings = slices.Concat(warnings, backups, missingWarnings(faultsUnknown, missing))
	survey.MergeCauses(except)
	for _, a := range except {
		delete(survey.Faults, a.AlarmSource)
	}
	storageAlarmed := alarm.IndexActive(except, alarm.SharedStorage) >= 0
	for source, text := range survey.Faults {
		merged := storageAlarmed && source.Kind == fax.AlarmStorage && source.Subject == ""
		if !merged && !slices.Contains(reportedKinds, source.Kind) {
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

// Warnings returns the warnings of faxmeshd status, for a page that lists the alarms too.
func (o *Overview) Warnings(ctx context.Context) []string {
	var faults, differences []string
	var calls sync.WaitGroup
	alarms, _ := o.Cluster.Ledger().ActiveAlarms() // after an error, a fault is listed twice
	calls.Go(func() { faults = o.faultWarnings(ctx, alarms) })
	calls.Go(func() { differences = o.PolicyWarnings(ctx) })
	r, err := o.Cluster.Report(ctx)
	calls.Wait()
	if err != nil {
		r.Warnings = append(r.Warnings, "cannot check the cluster: "+err.Error())
	}
	r.Warnings = slices.DeleteFunc(r.Warnings, func(w string) bool { return alarm.IndexActive(alarms, r.Sources[w]) >= 0 })
	return slices.Concat(r.PageWarnings(), differences, faults)
}

// MethodFileRules returns Overview.FileRules of a node.
const MethodFileRules rpc.Method[rpc.None, policy.Rules] = cluster.MethodFileRules

var filesUnknown = fax.DeclareMessage("settings-files-unknown", "cannot compare the settings files of node %s")

// PolicyWarnings returns warnings about settings in the nodes' own files that differ between
// nodes or that the cluster's policy overrides. The cluster's report names the nodes that are down.
func (o *Overview) PolicyWarnings(ctx context.Context) []string {
	stored, err := o.Cluster.Ledger().Policy()
	if err != nil {
		return []string{"cannot read the policy: " + err.Error()}
	}
	byNode, missing := MethodFileRules.All(ctx, o.Cluster, o.Cluster.OtherLiveNodes(), rpc.None{}, rpc.StatusTimeout)
	byNode[o.Cluster.Name()] = o.FileRules()
	var files []policy.NodeFiles
	for _, m := range o.Cluster.Members() {
		if rules, ok := byNode[m.Name]; ok {
			files = append(files, policy.NodeFiles{Node: m.Name, Site: m.Site, Rules: rules})
		}
	}
	return append(policy.Differences(stored, files), missingWarnings(filesUnknown, missing)...)
}

var (
	oneMailer = fax.DeclareMessage("one-mailer",
		"only node %s can send mail, so faxes and alarms are not mailed while it is down; store [MAIL] for the whole cluster with faxmesh admin setting set")
	noCountry = fax.DeclareMessage("no-country",
		"node %s has no country, so it reads numbers differently from the others; set one with faxmesh admin setting set TELEPHONE.COUNTRY")
)

// SettingsGaps returns warnings about settings that every node needs, but only some have.
func (o *Overview) SettingsGaps(ctx context.Context) (warnings []string) {
	all, live := o.Cluster.Members(), append(o.Cluster.OtherLiveNodes(), o.Cluster.Name())
	sendsMail, missing := gateways.MethodSendsMail.All(ctx, o.Cluster, live, rpc.None{}, rpc.StatusTimeout)
	senders := slices.DeleteFunc(live, func(node string) bool { return !sendsMail[node] })
	if len(senders) == 1 && len(sendsMail) > 1 && len(missing) == 0 { // a missing node may send mail too; faultWarnings names a silent one
		warnings = append(warnings, oneMailer.With(senders[0]).String())
	}
	located := func(m members.Status) bool { return m.Location.Country != "" }
	for _, m := range all {
		if !located(m) && slices.ContainsFunc(all, located) {
			warnings = append(warnings, noCountry.With(m.Name).String())
		}
	}
	return warnings
}
