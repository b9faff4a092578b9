// Package monitor collects the faults of this node and, on the leader, those of all nodes, queues,
// trunks and documents, and starts and ends the alarms for them.
//
// Package alarm makes the decisions. Components import that package to report their faults, and this
// one imports components to examine them.
package monitor

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/audit"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// methodFaults returns the current faults of a node.
const methodFaults rpc.Method[rpc.None, []alarm.Condition] = "faults"

// Timing of the alarm monitor.
const (
	surveyInterval  = 3 * time.Second
	backlogInterval = 30 * time.Second       // between checks of the queues and routing rules, which may be long
	pulseInterval   = time.Second            // between checks for starvation
	maxPulseDelay   = 500 * time.Millisecond // a timer that fires later than this indicates starvation
)

// Config configures New.
type Config struct {
	Cluster     *cluster.Cluster
	Conditions  *alarm.Conditions // the faults that the other components report
	Trunks      func() ([]trunkstate.Trunk, error)
	Undelivered func() int               // returns the number of received faxes that are only on this node's disk
	Expiries    func() map[string]string // returns expiry.Warnings for the settings in force
	BookFaults  func() []alarm.Condition // returns the faults that the leader has found in the address books
	Inactive    bool
	Log         *slog.Logger

	// LeavesQuorumAlarm reports whether this island leaves the quorum alarm to another; see alarm.Islands.
	LeavesQuorumAlarm func() bool
}

// Monitor starts and ends alarms, as package alarm describes.
type Monitor struct {
	Config
	unstored  unstoredAlarms
	documents *documentAudit
	lastPulse atomic.Pointer[time.Time]
	starved   atomic.Bool // a pulse was late since the last survey

	// Owned by the goroutine that calls check:
	bridges   []fax.APIToken // as of backlogAt
	tracker   alarm.Tracker
	backlog   []alarm.Condition // faults of the fax and delivery queues and of the routing rules
	backlogAt time.Time
	ways      uint64 // ledger.Ways at backlogAt
}

// watchDisk registers alarm checks for a slow or stalled disk and for a lack of inodes.
func watchDisk(conditions *alarm.Conditions, node string, health func() position.Health) {
	conditions.Watch(fax.AlarmDisk, "latency", func() string { return health().DiskLatency(node) })
	conditions.Watch(fax.AlarmDisk, "inodes", func() string { return health().Inodes(node) })
}

// New returns a Monitor, and serves this node's faults to the leader. The caller must run its Chores.
func New(cfg Config) *Monitor {
	m := &Monitor{Config: cfg, documents: newDocumentAudit(cfg.Cluster)}
	rpc.Provide(m.Cluster, methodFaults, m.Faults)
	watchDisk(m.Conditions, m.Cluster.Name(), m.Cluster.Health)
	m.Conditions.Watch(fax.AlarmLedger, "", m.Cluster.StateFault)
	m.Conditions.Watch(fax.AlarmRelease, "", m.releaseAlarm)
	m.Conditions.Watch(fax.AlarmHistory, "", m.Cluster.HistoryFault)
	m.lastPulse.Store(new(time.Now()))
	return m
}

// Chores returns the periodic checks.
func (m *Monitor) Chores() []chore.Chore {
	return []chore.Chore{
		{Name: "watch-processor", Every: pulseInterval, Step: m.pulse},
		{Name: "watch-disk", Every: surveyInterval, Step: m.noteUnstored},
		{Name: "report-alarms", Every: surveyInterval, Step: m.check},
		{Name: "find-lost-documents", Every: audit.Interval, Step: m.documents.step},
	}
}

// Faults returns the current faults of this node. It does not access the disk, which may be the
// faulty part.
func (m *Monitor) Faults() []alarm.Condition {
	c := m.Cluster
	state := alarm.NodeState{Name: c.Name(), Lines: c.Presence().Lines(), Clock: c.Clock(), Certificate: c.Certificate().Leaf.NotAfter}
	if health := c.Health(); !health.Stalled && !health.NoInodes { // both look like a full disk, and have their own alarms
		state.Disk, _ = c.Presence().Load(c.Name())
	}
	state.NoQuorum = c.IsIsland() && m.releaseAlarm() == "" // which is then the reason why the island cannot merge
	if state.NoQuorum {
		state.Members = c.Members()
	}
	return slices.Concat(state.Faults(time.Now()), alarm.ExpiryFaults(m.Expiries()), m.Conditions.Current())
}

// pulse detects CPU starvation. It runs periodically and sets m.starved if it runs late.
func (m *Monitor) pulse(context.Context) error {
	if m.pulseOverdue() {
		m.starved.Store(true)
	}
	m.lastPulse.Store(new(time.Now()))
	return nil
}

func (m *Monitor) pulseOverdue() bool {
	return time.Since(*m.lastPulse.Load()) > pulseInterval+maxPulseDelay
}

// check collects the current faults and raises or ends alarms to match. It runs only on the
// leader or on a node without quorum.
func (m *Monitor) check(ctx context.Context) error {
	alone := m.Cluster.IsIsland()
	if !alone && !m.Cluster.IsLeader() {
		m.tracker = alarm.Tracker{}
		return nil
	}
	settings, err := m.Cluster.Ledger().Settings()
	if err != nil {
		return err
	}
	s := alarm.Survey{Faults: map[fax.AlarmSource]string{}}
	if alone {
		m.surveySelf(&s)
	} else if err := m.surveyCluster(ctx, &s, settings); err != nil {
		return err
	}
	s.At, s.Starved = time.Now(), m.pulseOverdue()
	s.Starved = m.starved.Swap(false) || s.Starved
	active, err := m.Cluster.Ledger().ActiveAlarms()
	if err != nil {
		return err
	}
	covers := s.Covers
	s.Covers = func(source fax.AlarmSource) bool { return covers(source) && !m.awaitsReview(source, active) }
	quorum := fax.AlarmSource{Kind: fax.AlarmQuorum, Node: m.Cluster.Name()}
	if alone && alarm.IndexActive(active, quorum) < 0 && m.LeavesQuorumAlarm() {
		delete(s.Faults, quorum)
	}
	// An island can change only its own alarms. Another node's still stands for an expiry, whose text is the same everywhere.
	frozen := func(source fax.AlarmSource) bool { return alone && source.Node != m.Cluster.Name() }
	s.MergeCauses(slices.DeleteFunc(slices.Clone(active), func(a fax.Alarm) bool {
		return frozen(a.AlarmSource) && a.Kind != fax.AlarmCertificate
	}))
	room := ledger.AlarmsKept - len(active)
	for _, c := range m.tracker.Changes(s, active, agreed.AlarmDelay.In(settings)) {
		if frozen(c.Source) {
			continue
		}
		starts := !slices.ContainsFunc(active, func(a fax.Alarm) bool { return a.AlarmSource == c.Source })
		if starts && c.Source.Kind == fax.AlarmQuorum && c.Source.Node != m.Cluster.Name() {
			continue // the island announces it, and webhooks would get it twice
		}
		if starts {
			room--
			if room < 0 {
				continue // the ledger would ignore it; it starts once another alarm has ended
			}
		}
		set := ledger.SetAlarm{Source: c.Source, Text: c.Text, ID: ids.New(s.At), Node: m.Cluster.Name(), At: fax.At(s.At)}
		if _, err := m.Cluster.Propose(ctx, set); err != nil {
			return err
		}
		if starts {
			m.Log.Warn("alarm", "kind", c.Source.Kind, "of", c.Source.Name(), "text", c.Text)
		} else if c.Text == "" {
			m.Log.Info("alarm ended", "kind", c.Source.Kind, "of", c.Source.Name())
		}
	}
	return nil
}

// awaitsReview reports whether an alarm about a lost period still needs an administrator. No survey finds such a fault.
func (m *Monitor) awaitsReview(source fax.AlarmSource, active []fax.Alarm) bool {
	if source == ledger.KeptTokensAlarm {
		return slices.ContainsFunc(active, func(a fax.Alarm) bool { return a.AlarmSource == source && a.Acknowledged == 0 })
	}
	return source == fax.AlarmSource{Kind: fax.AlarmHistory} && !m.Cluster.HistoryReviewed()
}

// addFaults adds the faults of a node to s. node is "" for faults of the whole cluster.
func addFaults(s *alarm.Survey, node string, faults ...alarm.Condition) {
	for _, f := range faults {
		source, text := ledger.StoredAlarm(fax.AlarmSource{Kind: f.Kind, Node: node, Subject: f.Subject}, f.Text)
		s.Faults[source] = text
	}
}

// surveySelf fills s with this node's faults. It leaves this node's "node down" alarm to the
// leader.
func (m *Monitor) surveySelf(s *alarm.Survey) {
	addFaults(s, m.Cluster.Name(), m.Faults()...)
	s.Covers = func(source fax.AlarmSource) bool {
		return source.Node == m.Cluster.Name() && source.Kind != fax.AlarmNode
	}
}

// surveyCluster fills s with the faults of all members and of the queues.
func (m *Monitor) surveyCluster(ctx context.Context, s *alarm.Survey, settings agreed.Stored) error {
	if err := m.checkBacklog(settings); err != nil {
		return err
	}
	bridges, err := gateways.BridgeFaults(ctx, m.Cluster, m.bridges, agreed.AlarmDeliveryAge.In(settings))
	if err != nil {
		return err
	}
	addFaults(s, "", m.backlog...)
	addFaults(s, "", m.BookFaults()...)
	silent := m.SurveyNodes(ctx, s, m.Cluster.OtherNodes())
	for _, member := range m.Cluster.Members() {
		switch {
		case member.Alive:
		case member.Congested:
			addFaults(s, member.Name, alarm.NodeCongested(m.Cluster.Name(), member.Name))
		case member.Running:
			addFaults(s, member.Name, alarm.NodeClosed(m.Cluster.Name(), member.Node))
		default:
			addFaults(s, member.Name, alarm.NodeDown(member.Node))
		}
	}
	for _, f := range m.Cluster.LinkFaults(ctx) {
		addFaults(s, f.Node, alarm.LinkFailing(f))
	}
	audited := m.documents.result.Load()
	addFaults(s, "", audited.Faults...)
	s.Covers = func(source fax.AlarmSource) bool {
		if source.Kind == fax.AlarmDocuments {
			return audited.Conclusive
		}
		if _, down := s.Faults[fax.AlarmSource{Kind: fax.AlarmNode, Node: source.Node}]; down && source.Kind == fax.AlarmHousekeeping {
			return true // its chores have stopped, or have moved here with the leadership
		}
		return silent[source.Node] == nil // includes removed nodes
	}
	s.MergeStorage(append(m.Cluster.OtherNodes(), m.Cluster.Name()))
	trunks, err := m.Cluster.Ledger().Trunks()
	if err != nil {
		return err
	}
	for _, t := range trunks {
		s.MergeTrunk(t)
	}
	described, err := m.Trunks()
	if !m.Inactive { // trunks and bridges stay with the original
		addFaults(s, "", append(bridges, alarm.TrunkFaults(described)...)...)
	}
	return cmp.Or(err, ctx.Err())
}

// SurveyNodes adds the faults of this node and of the others to s.
func (m *Monitor) SurveyNodes(ctx context.Context, s *alarm.Survey, others []string) (missing map[string]error) {
	byNode, missing := methodFaults.All(ctx, m.Cluster, others, rpc.None{}, rpc.SurveyTimeout)
	byNode[m.Cluster.Name()] = m.Faults()
	for node, faults := range byNode {
		addFaults(s, node, faults...)
	}
	return missing
}

// checkBacklog refreshes m.backlog if it is older than backlogInterval, or the routing has changed.
func (m *Monitor) checkBacklog(settings agreed.Stored) error {
	l := m.Cluster.Ledger()
	now, ways := time.Now(), l.Ways()
	if now.Sub(m.backlogAt) < backlogInterval && ways == m.ways {
		return nil
	}
	due, dueErr := l.LongestDue(now)
	queues, queuesErr := l.DestinationQueues()
	undelivered, listErr := l.Undelivered()
	refusing, refusingErr := l.RefusingDestinations()
	bridges, bridgesErr := l.Bridges()
	alarms, alarmsErr := l.Alarms()
	expiring, expiryErr := expiryFaults(l, settings, now)
	leavers, err := leaverFaults(l)
	if err := cmp.Or(dueErr, queuesErr, listErr, refusingErr, bridgesErr, alarmsErr, expiryErr, err); err != nil {
		return err
	}
	m.backlog = slices.Concat(
		alarm.QueueFaults(due, agreed.AlarmQueueAge.In(settings)),
		alarm.WebhookFaults(queues, now, agreed.AlarmWebhookAge.In(settings)),
		alarm.DeliveryFaults(alarm.Unexplained(undelivered, alarms, now), now, agreed.AlarmDeliveryAge.In(settings)),
		alarm.RefusalFaults(refusing), // replaces the fault of a late paper
		leavers,
		expiring,
	)
	m.bridges, m.backlogAt, m.ways = bridges, now, ways
	return nil
}

// expiryFaults returns the faults of the API tokens and sign-ons, and of the CAs of webhooks, filing destinations and lookups.
func expiryFaults(l *ledger.Ledger, settings agreed.Stored, now time.Time) ([]alarm.Condition, error) {
	var all []expiry.Credential
	hooks, hooksErr := l.Destinations()
	for _, d := range hooks {
		all = append(all, expiry.Certificate("webhook/"+d.Name, d.CA, ""))
	}
	targets, targetsErr := l.FilingDestinations("")
	for _, d := range targets {
		all = append(all, expiry.Certificate("destination/"+d.Name, d.CA+"\n"+d.ClientCertificate, ""))
	}
	lookups, lookupsErr := l.FilingLookups()
	for name, lookup := range lookups {
		all = append(all, expiry.Certificate("lookup/"+name, lookup.CA, ""))
	}
	tokens, err := l.AllAPITokens()
	for _, t := range tokens {
		if owner, _, _ := l.Account(t.Account); !owner.Disabled() { // if in doubt, it warns
			all = append(all, expiry.Token(t, now))
		}
	}
	signOns, signOnsErr := signOnFaults(l, settings, now)
	return append(alarm.ExpiryFaults(expiry.Warnings(all, "", now)), signOns...), cmp.Or(hooksErr, targetsErr, lookupsErr, signOnsErr, err)
}

// leaverFaults returns the faults of the rules, routes, webhooks and absences that outlast an account or
// the members of a department.
func leaverFaults(l *ledger.Ledger) ([]alarm.Condition, error) {
	orphans, orphansErr := l.OrphanedRules()
	webhooks, webhooksErr := l.OrphanedDestinations()
	list, listErr := l.RoutingRules()
	now := fax.At(time.Now())
	uncovered, coverErr := l.Uncovered(now)
	unattended, attendanceErr := l.Unattended(now)
	addresses, addressesErr := l.UnconfirmedAddresses()
	rules, err := filing.Rules(l)
	faults := slices.Concat(
		alarm.AddressFaults(addresses),
		alarm.RuleFaults(orphans),
		alarm.DestinationFaults(webhooks),
		alarm.DeadEndFaults(rules.DeadEnds(list)),
		alarm.CoverFaults(uncovered),
		alarm.AttendanceFaults(unattended),
	)
	return faults, cmp.Or(orphansErr, webhooksErr, listErr, coverErr, attendanceErr, addressesErr, err)
}

// releaseAlarm returns the text of fax.AlarmRelease, or "". Without a leader, the releases on record
// may be out of date.
func (m *Monitor) releaseAlarm() string {
	fault := m.Cluster.ReleaseFault()
	if fault == "" || m.Cluster.Leader() == "" {
		return ""
	}
	if waiting := m.Undelivered(); waiting > 0 {
		fault += fmt.Sprintf("; received faxes that wait on its disk: %d", waiting)
	}
	return fmt.Sprintf("node %s %s", m.Cluster.Name(), fault)
}
