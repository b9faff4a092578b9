package alarm

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
	"github.com/faxmesh/faxmesh/node/lines"
)

// maxClockOffset is above the error of a measurement on an overloaded node, which can reach
// half the timeout of a clock probe.
const maxClockOffset = 2 * time.Second

// NodeState is the part of a node's state that is checked for faults.
type NodeState struct {
	Name        string
	Lines       []fax.LineState // may include the lines of other nodes
	Disk        presence.Load
	Clock       fax.Clock
	Certificate time.Time // expiry of the node's certificate
	NoQuorum    bool
	Members     []members.Status // needed only with NoQuorum
}

// Faults returns the faults of the node at the given time.
func (n NodeState) Faults(now time.Time) (faults []Condition) {
	add := func(kind fax.AlarmKind, subject, format string, args ...any) {
		faults = append(faults, Condition{kind, subject, fmt.Sprintf(format, args...)})
	}
	down := map[string]bool{}
	for _, l := range n.Lines {
		if name, _ := fax.SplitChannel(l.Name); l.Node == n.Name && l.State == "down" && !l.Drained() && !down[name] {
			down[name] = true
			l.Heard = 0 // the alarm has its own start time
			add(fax.AlarmLine, name, "line %s of node %s is down: %s", name, n.Name, l.Advice(nil))
		}
	}
	switch n.Disk.Room {
	case diskspace.Full.String(), presence.NoRoom:
		add(fax.AlarmDisk, "full", "the disk of node %s is full, so the node accepts no new faxes; free some space", n.Name)
		fallthrough
	case diskspace.Scarce.String():
		add(fax.AlarmDisk, "space", "node %s is running out of disk space (%d%% used); delete old faxes, or enlarge the disk or the quota", n.Name, n.Disk.Disk)
	}
	if off := (time.Duration(n.Clock.Off) * time.Millisecond).Abs(); off >= maxClockOffset {
		add(fax.AlarmClock, "", "the clock of node %s differs from the other nodes by %v; synchronize it with NTP", n.Name, off.Round(time.Second))
	}
	if n.Certificate.Sub(now) < expiry.Notice { // the automatic renewal has been failing for months
		add(fax.AlarmCertificate, "node",
			"the certificate of node %s expires on %s and has not been renewed; faxmeshd status on that node shows why",
			n.Name, n.Certificate.UTC().Format(time.DateOnly))
	}
	if n.NoQuorum {
		add(fax.AlarmQuorum, "", "node %s has no quorum: it sends and receives faxes on its own, but refuses administrative changes; check the other nodes and the network", n.Name)
		faults[len(faults)-1].Text += missingVoters(n.Members)
	}
	return faults
}

// isConnecting reports whether a fault is that of a line which awaits the first response of its SIP server.
func isConnecting(text string) bool { return strings.HasSuffix(text, lines.FaultConnecting) }

// missingVoters returns a clause for each voter that cannot vote. Without a leader, no other alarm names it.
func missingVoters(all []members.Status) (clauses string) {
	for _, m := range all {
		switch {
		case m.Voter && !m.Alive:
			clauses += "; " + voterSilent.With(m.Name).String()
		case m.Voter && m.Resting:
			clauses += "; " + voterResting.With(m.Name).String()
		}
	}
	return clauses
}

// NodeDown returns the fault of a node that does not respond.
func NodeDown(node fax.Node) Condition {
	return Condition{Kind: fax.AlarmNode, Text: fmt.Sprintf("node %s does not respond at %s; check that it is running and reachable", node.Name, node.PeerAddr)}
}

// NodeClosed returns the fault of a node that is running, but which the node from cannot reach.
func NodeClosed(from string, node fax.Node) Condition {
	return Condition{Kind: fax.AlarmNode, Text: nodeClosed.With(from, node.Name, node.PeerAddr).String()}
}

// NodeCongested returns the fault of a node whose responses take too long to reach the node from.
func NodeCongested(from, node string) Condition {
	return Condition{Kind: fax.AlarmNode, Text: nodeCongested.With(from, node).String() + "; " + checkNetwork.With().String()}
}

var (
	voterSilent   = fax.DeclareMessage("voter-silent", "node %s does not respond")
	voterResting  = fax.DeclareMessage("voter-resting", "the disk of node %s is full or not responding")
	nodeCongested = fax.DeclareMessage("node-congested", "a round trip between %s and %s takes more than three seconds")
	nodeClosed    = fax.DeclareMessage("node-closed",
		"node %s cannot connect to node %s at %s, which is running; allow new TCP connections to that port in the firewalls")
	failsOneWay   = fax.DeclareMessage("link-one-way", "connections from %s to %s keep failing")
	failsBothWays = fax.DeclareMessage("link-both-ways", "connections between %s and %s keep failing in both directions")
	checkNetwork  = fax.DeclareMessage("link-remedy", "check the network and the firewalls between them")
)

// LinkFailing returns the fault of the failing links at one node.
func LinkFailing(f members.LinkFault) Condition {
	from, to := strings.Join(f.From, ", "), strings.Join(f.To, ", ")
	var clauses []string
	if from == to {
		clauses = append(clauses, failsBothWays.With(f.Node, to).String())
	}
	if from != to && from != "" {
		clauses = append(clauses, failsOneWay.With(from, f.Node).String())
	}
	if from != to && to != "" {
		clauses = append(clauses, failsOneWay.With(f.Node, to).String())
	}
	return Condition{fax.AlarmNode, members.LinkSubject, strings.Join(append(clauses, checkNetwork.With().String()), "; ")}
}

// QueueFaults returns a fault if a fax has waited too long to be dialled. longestDue is the longest
// current wait since a fax became due. A limit of 0 turns the check off.
func QueueFaults(longestDue, limit time.Duration) []Condition {
	if limit == 0 || longestDue < limit {
		return nil
	}
	return []Condition{{Kind: fax.AlarmQueue, Text: fmt.Sprintf("a fax has been due for more than %v without being dialled; faxmesh status --all shows why faxes wait", limit)}}
}

var eventsGivenUp = fax.DeclareMessage("events-given-up", "events for the webhook %s were given up and must be repeated or cancelled")

// WebhookFaults returns a fault for each destination whose oldest pending event has waited for
// limit, unless that is 0, and one for each with events that were given up.
func WebhookFaults(queues []ledger.DestinationQueue, now time.Time, limit time.Duration) (faults []Condition) {
	for _, q := range queues {
		if q.Failed > 0 {
			faults = append(faults, Condition{fax.AlarmWebhook, q.Name + "/failed", eventsGivenUp.With(q.Name).String()})
		}
		if limit == 0 || q.Age(now) < limit {
			continue
		}
		text := fmt.Sprintf("events for %s %s have been undelivered for more than %v", q.Kind, q.Name, limit)
		if id := q.Oldest.Event.Fax; id != "" {
			text += ", starting with fax " + id
		}
		if q.Oldest.Text != "" {
			text += ": " + q.Oldest.Text
		}
		faults = append(faults, Condition{fax.AlarmWebhook, q.Name, text})
	}
	return faults
}

// ExpiryFaults returns the faults for a result of expiry.Warnings.
func ExpiryFaults(warnings map[string]string) (faults []Condition) {
	for _, subject := range slices.Sorted(maps.Keys(warnings)) {
		faults = append(faults, Condition{fax.AlarmCertificate, subject, warnings[subject]})
	}
	return faults
}
