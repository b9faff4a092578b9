// Package metrics writes a node's metrics in the Prometheus text format 0.0.4. Metric names
// are stable across releases.
package metrics

import (
	"io"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/common/expfmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/report"
)

// ContentType is the media type of the output.
const ContentType = "text/plain; version=0.0.4; charset=utf-8"

// State is a node's view of the cluster at the time of a scrape.
type State struct {
	Report       report.Report
	Raft         position.Position
	LongestDue   time.Duration // the longest time that a queued fax has waited since it became due
	Alarms       []fax.Alarm   // the active alarms
	Destinations []ledger.DestinationQueue
	// WebCertificate is when the web certificate from a file or from ACME expires, if there is one.
	WebCertificate time.Time

	TrunksUp   map[string]bool // by name, for the trunks that are in use
	TrunkLines []TrunkLine
	Reading    fax.ReadingProgress
	// PendingDeliveries and FailedDeliveries are counts by kind, without Destinations.
	PendingDeliveries, FailedDeliveries map[string]int
}

// TrunkLine is the line of one node on a trunk.
type TrunkLine struct{ Trunk, Node, State string }

// Write writes the metrics for a status report and the node's counters. maxQueueWait is the
// longest time that a queued fax has waited since it became due.
//
// Deprecated: Use State.Write, which also reports Raft, alarms and webhooks.
func Write(w io.Writer, r report.Report, s *Since, maxQueueWait time.Duration) error {
	return State{Report: r, LongestDue: maxQueueWait}.Write(w, s)
}

// Write writes the metrics for s, the node's counters, the process and the Go runtime.
func (s State) Write(w io.Writer, counters *Since) error {
	r := registry{prometheus.NewRegistry(), s.Report.Node}
	r.MustRegister(counters.collectors()...)
	r.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	r.addNode(s)
	r.addCluster(s.Report)
	r.addAlarms(s.Alarms)
	r.addSites(s)
	r.addDeliveries(s)
	r.gauge("faxmesh_reading_pending", "New faxes in the cluster that wait for text recognition.")(float64(s.Reading.Pending))
	r.addWebhooks(s.Destinations, s.Report.At.Time())
	families, err := r.Gather()
	if err != nil {
		return err
	}
	for _, f := range families {
		if _, err := expfmt.MetricFamilyToText(w, f); err != nil {
			return err
		}
	}
	return nil
}

// registry holds the metrics of one scrape, so that the series of a removed node or webhook
// disappear by themselves.
type registry struct {
	*prometheus.Registry
	node string
}

// gauge registers a gauge and returns a function that adds a value to one of its series.
func (r registry) gauge(name, help string, labels ...string) (add func(value float64, labelValues ...string)) {
	g := prometheus.NewGaugeVec(prometheus.GaugeOpts{Name: name, Help: help}, labels)
	r.MustRegister(g)
	return func(value float64, labelValues ...string) {
		for i, v := range labelValues {
			labelValues[i] = strings.ToValidUTF8(v, "\uFFFD") // the library panics otherwise
		}
		g.WithLabelValues(labelValues...).Add(value)
	}
}

func (r registry) addNode(s State) {
	for _, g := range []struct {
		name  string
		value float64
		help  string
	}{
		{"faxmesh_leader_known", boolValue(s.Report.Leader != ""), "1 if this node knows a leader."},
		{"faxmesh_island", boolValue(s.Report.Island), "1 while this node works on its own, without a quorum."},
		{"faxmesh_warnings", float64(len(s.Report.Warnings)), "Number of warnings shown by faxmeshd status."},
		{"faxmesh_oldest_due_seconds", s.LongestDue.Seconds(), "Longest time that a queued fax has waited since it became due; 0 if none is due."},
		{"faxmesh_disk_free_bytes", float64(s.Report.DiskFree), "Free space on this node's data disk."},
		{"faxmesh_disk_size_bytes", float64(s.Report.DiskSize), "Size of this node's data disk; 0 if unknown."},
		{"faxmesh_certificate_expiry_seconds", float64(s.Report.Certificate) / 1000, "Expiry of this node's certificate as Unix time. It is renewed automatically."},
		{"faxmesh_log_bytes", float64(s.Report.Log), "Size of the Raft log."},
		{"faxmesh_raft_leader", boolValue(s.Report.Leader == r.node), "1 if this node is the Raft leader."},
		{"faxmesh_raft_term", float64(s.Raft.Term), "Current Raft term. It increases with each election."},
		{"faxmesh_raft_last_index", float64(s.Raft.Logged), "Index of the last entry in this node's Raft log."},
		{"faxmesh_raft_applied_index", float64(s.Raft.Index), "Index of the last Raft entry applied to this node's ledger."},
	} {
		r.gauge(g.name, g.help, "node")(g.value, r.node)
	}
	if !s.WebCertificate.IsZero() {
		r.gauge("faxmesh_web_certificate_expiry_seconds", "Expiry of the web certificate from [WEB] CERTIFICATE or ACME, as Unix time.", "node")(float64(s.WebCertificate.Unix()), r.node)
	}
}

func (r registry) addCluster(status report.Report) {
	jobs := r.gauge("faxmesh_jobs", "Unfinished outgoing faxes in the cluster, by state.", "state")
	jobs(float64(status.Jobs.Held), "held")
	jobs(float64(status.Jobs.Queued), "queued")
	jobs(float64(status.Jobs.Running), "running")

	r.gauge("faxmesh_documents_at_one_site", "Documents whose reachable copies are all at one site; 0 in a cluster with one site.")(float64(status.AtOneSite))

	lines := r.gauge("faxmesh_lines", "Telephone lines by node and state.", "node", "state")
	for _, l := range status.Lines {
		if l.Drained() { // not a reason for an alert
			l.State = "drained"
		}
		lines(1, l.Node, l.State)
	}

	up := r.gauge("faxmesh_member_up", "1 if the member is reachable from this node.", "member", "role")
	lag := r.gauge("faxmesh_member_lag_entries", "Number of Raft log entries by which each cluster member lags behind.", "member")
	sessions := r.gauge("faxmesh_member_sessions", "Number of active sessions at each cluster member.", "member")
	for _, m := range status.Members {
		up(boolValue(m.State == "up"), m.Name, string(m.Role))
		sessions(float64(m.Sessions), m.Name)
		if m.Answered {
			lag(float64(m.Lag), m.Name)
		}
	}
}

func (r registry) addSites(s State) {
	info := r.gauge("faxmesh_node_info", "Always 1. Names the site of each cluster member, for joins.", "node", "site")
	up := r.gauge("faxmesh_site_members_up", "Members of each site that are reachable from this node.", "site")
	sites := map[string]string{}
	for _, m := range s.Report.Members {
		sites[m.Name] = m.Site
		info(1, m.Name, m.Site)
		up(boolValue(m.State == "up"), m.Site)
	}
	trunkUp := r.gauge("faxmesh_trunk_up", "1 if the trunk works; 0 if it is down or its calls keep failing.", "trunk")
	lines := r.gauge("faxmesh_trunk_lines", "Lines on each trunk, by site and state.", "trunk", "site", "state")
	for name, works := range s.TrunksUp {
		trunkUp(boolValue(works), name)
	}
	for _, l := range s.TrunkLines {
		lines(1, l.Trunk, sites[l.Node], l.State)
	}
}

func (r registry) addDeliveries(s State) {
	deliveries := r.gauge("faxmesh_deliveries", "Pending and failed deliveries in the cluster, by kind.", "kind", "state")
	for state, counts := range map[string]map[string]int{"pending": s.PendingDeliveries, "failed": s.FailedDeliveries} {
		for _, kind := range fax.DeliveryKinds() {
			deliveries(0, kind, state)
		}
		for kind, n := range counts {
			deliveries(float64(n), kind, state)
		}
	}
	for _, q := range s.Destinations {
		deliveries(float64(q.Waiting), q.Kind, "pending")
		deliveries(float64(q.Failed), q.Kind, "failed")
	}
}

func (r registry) addAlarms(active []fax.Alarm) {
	alarms := r.gauge("faxmesh_alarms", "Active alarms in the cluster, by kind.", "kind")
	for _, kind := range fax.AlarmKinds {
		alarms(0, string(kind))
	}
	for _, a := range active {
		alarms(1, string(a.Kind))
	}
}

func (r registry) addWebhooks(queues []ledger.DestinationQueue, now time.Time) {
	pending := r.gauge("faxmesh_webhook_pending", "Events that wait for delivery to each webhook.", "webhook")
	age := r.gauge("faxmesh_webhook_oldest_pending_seconds", "Age of the oldest event that waits for each webhook; 0 if none waits.", "webhook")
	failed := r.gauge("faxmesh_webhook_failed", "Given-up events of each webhook that nobody has repeated or cancelled.", "webhook")
	for _, q := range queues {
		if q.Kind == fax.KindWebhook {
			pending(float64(q.Waiting), q.Name)
			failed(float64(q.Failed), q.Name)
			age(q.Age(now).Seconds(), q.Name)
		}
	}
}

func boolValue(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
