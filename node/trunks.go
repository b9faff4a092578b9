package node

import (
	"cmp"
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/queue"
)

func (n *Node) superviseTrunks(p *parts) {
	s := trunks.Start(trunks.Config{Node: n.Name(), Cluster: trunkCluster{n.cluster}, SetState: n.lines.SetTrunk, Log: n.log,
		SetDisplaced: n.setDisplaced, Refused: n.lastCallRefused, InService: n.control.InService})
	n.closers = append(n.closers, closeFunc(s.Close))
	n.trunks.supervisor = s
	for _, l := range p.dialling.Table().Lines {
		if l.Trunk != nil {
			n.trunks.supervise(l)
		}
	}
	trunks.Method.Handle(n.cluster, s.Handle)
	n.background(n.trunks.run)
	n.background(n.acquitTrunks)
	n.background(n.trunks.shareLessons)
}

// trunkCluster implements trunks.Cluster.
type trunkCluster struct{ *cluster.Cluster }

func (c trunkCluster) Trunks() ([]ledger.Trunk, error) { return c.Ledger().Trunks() }

func (c trunkCluster) Alive() []string { return c.Presence().Alive() }

func (n *Node) lastCallRefused(line string) bool {
	f, _ := n.control.History.Failure(line, calls.Out)
	return f.Status == status.TrunkRefused
}

func (n *Node) setDisplaced(line string, displaced bool) {
	subject := calls.IncomingPrefix + line + "/registration"
	if !displaced {
		n.conditions.Clear(fax.AlarmLine, subject)
		return
	}
	n.conditions.Raise(fax.AlarmLine, subject, fmt.Sprintf("line %s of node %s sends faxes but receives none, because its registration is refused; a server that is cut off may hold it", line, n.Name()))
}

// listTrunks describes the cluster's trunks, as far as this node has their state.
func (n *Node) listTrunks() ([]trunkstate.Trunk, error) {
	stored, storedErr := n.StoredSettings()
	nodes, nodesErr := n.cluster.Ledger().Nodes()
	records, err := n.cluster.Ledger().Trunks()
	c := trunks.Inventory{Settings: stored.Values, Nodes: nodes, Trunks: records, Lines: n.cluster.Presence().Lines()}
	return c.List(), cmp.Or(storedErr, nodesErr, err)
}

// afterTakeover applies trunks.AfterTakeover to lines.
func (p *parts) afterTakeover(lines []fax.LineState) []fax.LineState {
	records, _ := p.cluster.Ledger().Trunks() // sharedTrunks logs the error
	return trunks.AfterTakeover(records, lines)
}

// sharedTrunks returns the trunks that have more than one line.
func (p *parts) sharedTrunks() (shared []queue.Trunk) {
	all, err := p.cluster.Ledger().Trunks()
	if err != nil {
		p.log.Warn("cannot read the SIP trunks; their channel limits apply to each node separately", "err", err)
	}
	for i := range all {
		if len(all[i].Lines) > 1 {
			shared = append(shared, &all[i])
		}
	}
	return shared
}

// checkTrunkLimit returns an error if answering on a channel of this node would exceed the limit
// of its trunk. It counts the calls known from gossip, so that no call waits for the cluster.
func (p *parts) checkTrunkLimit(channel string) error {
	self := p.cluster.Name()
	for _, t := range p.sharedTrunks() {
		if !t.Has(self, channel) {
			continue
		}
		calls := 0
		for _, l := range p.cluster.Presence().Lines() {
			if l.InCall() && t.Has(l.Node, l.Name) && (l.Node != self || l.Name != channel) {
				calls++
			}
		}
		if calls >= t.Limit() {
			return fmt.Errorf("all %d channels of the SIP trunk are in use in the cluster", t.Limit())
		}
	}
	return nil
}
