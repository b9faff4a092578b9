package node

import (
	"context"
	"errors"
	"io"
	"net/netip"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/metrics"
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

// MethodPolicyWarnings is the control RPC that lists the differences between the nodes' settings
// files, and between these files and the policy. The response is a JSON array of warnings.
const MethodPolicyWarnings = "policy-warnings"

func (n *Node) openStatus() {
	rpc.HandleOwn(n.cluster, MethodStatus, n.status)
	rpc.HandleOwn(n.cluster, MethodPolicyWarnings, func(ctx context.Context, _ rpc.None) ([]string, error) {
		return n.overview.PolicyWarnings(ctx), nil
	})
}

func (n *Node) status(ctx context.Context, _ rpc.None) (s Status, err error) {
	s.Warnings, err = n.overview.StatusWarnings(ctx)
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
	return s, err
}

// health provides the readiness check and the metrics.
type health struct{ node *Node }

func (h health) Ready() error {
	n := h.node
	if err := n.cluster.Err(); err != nil {
		return err
	}
	if n.stopping.Load() {
		return errors.New("the node is stopping")
	}
	if n.cluster.Sheds() {
		return errors.New("the disk is full or not responding")
	}
	if n.cluster.Leader() == "" && !n.cluster.IsIsland() {
		return errors.New("no cluster leader is known yet")
	}
	return nil // an island still accepts faxes
}

func (h health) Metrics(ctx context.Context, w io.Writer) (err error) {
	n := h.node
	s, l := metrics.State{Raft: n.cluster.Position()}, n.cluster.Ledger()
	s.WebCertificate = n.certificates.Expiry()
	if s.Report, err = n.cluster.Report(ctx); err != nil {
		return err
	}
	if s.LongestDue, err = l.LongestDue(time.Now()); err != nil {
		return err
	}
	if s.Alarms, err = l.ActiveAlarms(); err != nil {
		return err
	}
	s.Alarms = n.monitor.AddUnstored(s.Alarms)
	if s.Destinations, err = l.DestinationQueues(); err != nil {
		return err
	}
	if s.PendingDeliveries, s.FailedDeliveries, err = l.DeliveryCounts(); err != nil {
		return err
	}
	if s.Reading, err = l.ReadingProgress(); err != nil {
		return err
	}
	trunks, err := n.trunks.List()
	if err != nil {
		return err
	}
	s.TrunksUp, s.TrunkLines = trunkMetrics(trunks)
	return s.Write(w, &n.counts)
}

func trunkMetrics(trunks []trunkstate.Trunk) (up map[string]bool, lines []metrics.TrunkLine) {
	up = map[string]bool{}
	for _, t := range trunks {
		if t.State != trunkstate.Unused {
			up[t.Name] = t.State == trunkstate.Working
		}
		for _, server := range t.Servers {
			lines = append(lines, metrics.TrunkLine{Trunk: t.Name, Node: server.Node, State: string(server.State)})
		}
	}
	return up, lines
}

func (health) MetricsType() string { return metrics.ContentType }
