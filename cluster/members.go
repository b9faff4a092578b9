package cluster

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/clock"
	"github.com/faxmesh/faxmesh/cluster/gossip"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/presence/carrier"
	"github.com/faxmesh/faxmesh/cluster/roaming/courier"
)

// Members returns the status of all members, sorted by name.
func (c *Cluster) Members() []members.Status {
	nodes, err := c.roster.Nodes()
	if err != nil {
		c.opt.Logger.Warn("cannot list cluster members", "err", err)
		return nil
	}
	alive, leader, voters := c.table.Alive(), c.Leader(), c.feed.Parts()
	branches := c.Branches()
	status := make([]members.Status, 0, len(nodes))
	for _, n := range nodes {
		votes, known := voters[n.Name]
		status = append(status, members.Status{
			Node:      n,
			Alive:     slices.Contains(alive, n.Name),
			Running:   n.Name == c.id.Name || c.reach.Of(n.Name).Gossip,
			Congested: c.reach.Of(n.Name).Congested(),
			Resting:   c.Resting(n.Name),
			Departing: c.table.Departing(n.Name),
			Branch:    branches[n.Name],
			Voter:     votes,
			Standby:   known && !votes,
			Leader:    n.Name == leader,
			Link:      c.Links()[n.Name],
		})
	}
	return status
}

// IsLeader reports whether this node is the Raft leader.
func (c *Cluster) IsLeader() bool { return c.raft.IsLeader() }

// Leader returns the name of the leader, or "" if none is known.
func (c *Cluster) Leader() string { return c.feed.Leader() }

// Presence returns the cluster-wide table of sessions and line states.
func (c *Cluster) Presence() *presence.Table { return c.table }

// Show returns the publisher that sends this node's sessions and line states to its peers.
func (c *Cluster) Show() *carrier.Carrier { return c.publisher }

// Changed returns a channel that is signalled when the ledger, presence or leadership may
// have changed. Call stop to unsubscribe.
func (c *Cluster) Changed() (changed <-chan struct{}, stop func()) { return c.changes.subscribe(true) }

// StateChanged is like Changed, but ignores the commands that ledger.Ledger.WatchState ignores.
func (c *Cluster) StateChanged() (changed <-chan struct{}, stop func()) {
	return c.changes.subscribe(false)
}

func (c *Cluster) merge(message []byte) {
	if len(message) > 0 && message[0] == courier.First {
		c.roaming.courier.Hear(message)
		return
	}
	c.publisher.Hear(message)
}

// setAlive applies the decision of package reach that a peer is up or down. It does not block.
func (c *Cluster) setAlive(node string, alive bool) {
	if c.table.SetAlive(node, alive) {
		c.seen.Changed(node)
		c.opt.Logger.Info("peer liveness changed", "peer", node, "alive", alive)
		c.changes.notify()
		c.documents.Repair()
		if alive {
			c.roaming.courier.Alive(node)
			c.publisher.Alive(node)
		}
	}
}

// watch forwards ledger changes to subscribers and disconnects removed nodes.
func (c *Cluster) watch(ctx context.Context) {
	applied, stop := c.ledger.Watch()
	defer stop()
	changed, stop := c.ledger.WatchState()
	defer stop()
	var known []fax.Node
	for {
		select {
		case <-applied:
			c.changes.signal(false)
		case <-changed:
			c.changes.notify()
			continue // applied is signalled, too
		case <-ctx.Done():
			return
		}
		if err := c.keys.Install(); err != nil {
			c.opt.Logger.Warn("cannot install new cluster keys; will retry at the next change in the cluster", "err", err)
		}
		nodes, err := c.roster.Nodes()
		if err == nil && !slices.Equal(nodes, known) {
			c.port.mux.Expel()
			c.connectivity.SetMembers(c.sites())
			c.documents.Repair()
			known = slices.Clone(nodes)
			if err := c.roster.Keep(); err != nil {
				c.opt.Logger.Warn("cannot save the list of cluster members", "err", err)
			}
		}
	}
}

// lazyGossip lets callbacks broadcast while gossip.Open is still running. It drops those
// early broadcasts; peers catch up at the next periodic sync.
type lazyGossip struct{ atomic.Pointer[gossip.Gossip] }

func (l *lazyGossip) broadcast(name string, message []byte) error {
	if g := l.Load(); g != nil {
		return g.Broadcast(name, message)
	}
	return nil
}

func (l *lazyGossip) call(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	if g := l.Load(); g != nil {
		return g.Call(ctx, node, method, body)
	}
	return nil, gossip.ErrNoResponse
}

func (l *lazyGossip) queued() int {
	if g := l.Load(); g != nil {
		return g.Waiting()
	}
	return 0
}

// Advertise publishes the host:port at which clients reach this node. Use it if the address
// was not known before Open.
func (c *Cluster) Advertise(clientAddr string) {
	c.port.mu.Lock()
	defer c.port.mu.Unlock()
	c.port.clientAddr = clientAddr
}

// SetLocation replaces Options.Location.
func (c *Cluster) SetLocation(l fax.Location) { c.location.Store(&l) }

// self returns this node's up-to-date member record, to be stored in the ledger.
func (c *Cluster) self() fax.Node {
	n, _ := c.roster.Find(c.id.Name)
	n.Name, n.Fingerprint, n.PeerAddr = c.id.Name, c.id.Fingerprint(), c.PeerAdvertised()
	n.Site, n.NoVote, n.Leaving = c.Site(), c.opt.NoVote, c.leaver.UnderWay()
	n.Next, n.Knows = c.id.Next(), ledger.Newest
	n.Location = *cmp.Or(c.location.Load(), &c.opt.Location)
	if !c.Understood(ledger.PutNode{Node: n}) { // otherwise no member of release 0.2 could record its upgrade
		n.Location = fax.Location{}
	}
	n.ClientAddr = cmp.Or(c.ClientAdvertised(), n.ClientAddr)
	return n
}

// Understood reports whether every member runs a release that supports the given command and
// all its fields.
func (c *Cluster) Understood(command ledger.Command) bool {
	return c.ledger.SupportsCommand(command)
}

// ReleaseFault names the members whose release is too old for this node to commit changes, or returns "".
func (c *Cluster) ReleaseFault() string {
	if err := members.CheckFloor(c.ledger, c.table.Alive); err != nil {
		return err.Error()
	}
	return ""
}

// AwaitsUpgrade reports whether a ReleaseFault stops this node's work. An island goes on alone.
func (c *Cluster) AwaitsUpgrade() bool {
	_, alone := c.Alone()
	return !alone && c.ReleaseFault() != ""
}

// Answers reports whether node responds before ctx is done, and is neither Detached nor suspended
// by a full or stalled disk.
func (c *Cluster) Answers(ctx context.Context, node string) bool {
	return !c.Resting(node) && !c.Detached(node) && c.ping(ctx, node)
}

// ping reports whether node responds before ctx is done. It returns true for the local
// node.
func (c *Cluster) ping(ctx context.Context, node string) bool {
	if node == c.id.Name {
		return true
	}
	_, err := c.Call(ctx, node, clock.Method, nil)
	return err == nil
}

// otherVoters returns nothing on a node outside the Raft group, whose configuration is outdated.
func (c *Cluster) otherVoters() (names []string) {
	parts := c.feed.Parts()
	if _, inside := parts[c.id.Name]; !inside {
		return nil
	}
	for name, votes := range parts {
		if votes && name != c.id.Name {
			names = append(names, name)
		}
	}
	return names
}

// OtherNodes returns the names of the other members, in order.
func (c *Cluster) OtherNodes() (names []string) {
	for _, m := range c.Members() {
		if m.Name != c.Name() {
			names = append(names, m.Name)
		}
	}
	return names
}

// OtherLiveNodes returns the names of the other members that are up.
func (c *Cluster) OtherLiveNodes() []string {
	alive := c.Presence().Alive()
	return slices.DeleteFunc(c.OtherNodes(), func(name string) bool { return !slices.Contains(alive, name) })
}

// HasQuorum reports whether this node can commit any command.
func (c *Cluster) HasQuorum() bool {
	return !c.IsIsland() && c.Leader() != "" && c.ReleaseFault() == ""
}

// Leads reports whether this node is the leader and has a quorum, and so does the chores of the whole cluster.
func (c *Cluster) Leads() bool { return c.IsLeader() && c.HasQuorum() }
