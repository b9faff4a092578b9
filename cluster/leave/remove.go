package leave

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

const (
	// MethodRemove is the admin RPC that takes a RemoveOrder and returns a Removal.
	// MethodGone notifies a node of its removal.
	MethodRemove = "remove"
	MethodGone   = "gone"
)

// Timeouts and limits for removing and notifying nodes.
const (
	notifyPoll        = time.Second // between checks for new removals and leadership
	notifyInterval    = 15 * time.Second
	notifyTimeout     = 3 * time.Second     // per call
	notifyPeriod      = 90 * 24 * time.Hour // how long after its removal a node is contacted
	maxNotifyPerRound = 16
	checkTimeout      = 20 * time.Second // for finding the documents that would be lost
	pingTimeout       = 2 * time.Second  // for checking whether the node is up
)

// RemoveOrder is a request to remove a node.
type RemoveOrder struct {
	Node string `json:"node"`
	// Force removes a node even if it is running or may hold the only copy of a document.
	Force bool `json:"force"`
}

// Removal reports the result of removing a node.
type Removal struct {
	Node      string   `json:"node"`
	Jobs      []string `json:"jobs"`      // jobs leased to the node; retried once no call under the lease can be running
	Rules     int      `json:"rules"`     // dial rules that named the node and were removed
	Documents int      `json:"documents"` // documents that no live node has
	Checked   bool     `json:"checked"`   // all documents were checked
	Silent    bool     `json:"silent"`    // the node did not respond and may hold unreplicated faxes
}

// Answer handles the RPC that removes another node (MethodRemove).
func (m *Remover) Answer(ctx context.Context, body []byte) ([]byte, error) {
	var order RemoveOrder
	if err := json.Unmarshal(body, &order); err != nil {
		return nil, fax.Errorf(fax.Invalid, "malformed remove request")
	}
	r, err := m.Remove(ctx, order)
	if err != nil {
		return nil, err
	}
	return json.Marshal(r)
}

// Remover removes other nodes and notifies them.
type Remover struct{ cfg Config }

// NewRemover returns the service that removes other nodes.
func NewRemover(cfg Config) *Remover { return &Remover{cfg} }

// Knocks records connection attempts by nodes that do not know they were removed. It is
// safe for concurrent use, and the zero value is ready.
type Knocks struct {
	mu   sync.Mutex
	keys map[string]time.Time // last attempt by key fingerprint
	last time.Time            // last attempt by any node
}

// Add records that the removed node with this key fingerprint tried to connect.
func (k *Knocks) Add(fingerprint string) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.keys == nil {
		k.keys = map[string]time.Time{}
	}
	k.last = time.Now()
	k.keys[fingerprint] = k.last
}

// anySince reports whether any removed node has tried to connect since t.
func (k *Knocks) anySince(t time.Time) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.last.After(t)
}

// dialledSince reports whether the node with this key has tried to connect since t.
func (k *Knocks) dialledSince(fingerprint string, t time.Time) bool {
	k.mu.Lock()
	defer k.mu.Unlock()
	return k.keys[fingerprint].After(t)
}

// isAware reports whether a removed node knows of its removal: it was notified and has
// stopped connecting. A node can lose the notice if it stops or its disk is full.
func (k *Knocks) isAware(fingerprint string, notified time.Time) bool {
	return !notified.IsZero() && !k.dialledSince(fingerprint, notified.Add(notifyInterval))
}

// pinged returns the members' status, in which node and the voters count as alive only if they answer a
// ping. Gossip is not enough, because it takes seconds to notice a failure or a reused name.
func (m *Remover) pinged(ctx context.Context, node string) []members.Status {
	status := slices.Clone(m.cfg.Status())
	var pings sync.WaitGroup
	for i, s := range status {
		if s.Alive && (s.Voter || s.Name == node) {
			pings.Go(func() { status[i].Alive = m.responds(ctx, s.Name) })
		}
	}
	pings.Wait()
	return status
}

func (m *Remover) responds(ctx context.Context, node string) bool {
	timeout := pingTimeout
	if m.cfg.Slack != nil {
		timeout += m.cfg.Slack(node)
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return m.cfg.Answers(ctx, node)
}

// Remove permanently removes another node from the cluster, on behalf of a local admin
// command.
func (m *Remover) Remove(ctx context.Context, request RemoveOrder) (r Removal, err error) {
	return m.RemoveFor(ctx, m.cfg.ID.Name, request)
}

// RemoveFor is like Remove, and records the removal as an action of the given account.
func (m *Remover) RemoveFor(ctx context.Context, account string, request RemoveOrder) (r Removal, err error) {
	r.Node = request.Node
	if request.Node == m.cfg.ID.Name {
		return r, fax.Errorf(fax.Conflict, "a node cannot remove itself: %s is this node; use faxmeshd leave instead", request.Node)
	}
	if _, err := m.cfg.Ledger.Node(request.Node); err != nil {
		return r, err
	}
	status := m.pinged(ctx, request.Node)
	r.Silent = !slices.ContainsFunc(status, func(s members.Status) bool { return s.Name == request.Node && s.Alive })
	if err := checkQuorumWithout(status, request.Node); err != nil {
		return r, err
	}
	if !r.Silent && !request.Force {
		return r, fax.Errorf(fax.Conflict, "node %s is up; run faxmeshd leave on it, or remove it anyway with --force", request.Node)
	}
	if r.Jobs, err = runningJobs(m.cfg.Ledger, request.Node); err != nil {
		return r, err
	}
	rules, err := m.cfg.Ledger.DialRules()
	if err != nil {
		return r, err
	}
	for _, rule := range rules {
		if rule.Node == request.Node {
			r.Rules++
		}
	}
	lost, err := m.wouldLose(ctx, request.Node)
	r.Documents, r.Checked = len(lost), err == nil
	switch {
	case request.Force:
	case !r.Checked:
		return r, fax.Errorf(fax.Conflict, "cannot check whether the other nodes have all required documents (%v); "+
			"%d documents were not found on the nodes checked; "+
			"retry when all nodes are up, or remove %s anyway with --force",
			err, r.Documents, request.Node)
	case r.Documents > 0:
		return r, fax.Errorf(fax.Conflict, "%d documents needed by faxes are on no other live node: "+
			"%s (not counting documents already recorded as lost); "+
			"bring %s back and run faxmeshd leave on it, or accept their loss with --force",
			r.Documents, listHashes(lost), request.Node)
	}
	all := m.allUp(request.Node)
	nodes, err := m.cfg.Ledger.Nodes()
	if err != nil {
		return r, err
	}
	drop := ledger.DropNode{Name: request.Node, By: account, At: fax.At(time.Now()), Hold: true}
	drop.Hold = ledger.KnownTo(nodes, drop) // a lost member of release 0.1 must be removable too
	if _, err = m.cfg.Agree(ctx, drop); err != nil {
		return r, err
	}
	if r.Checked && all {
		m.giveUp(ctx, lost)
	}
	return r, nil
}

// wouldLose returns the documents that removing node would lose, apart from spare originals
// and those already recorded as lost.
func (m *Remover) wouldLose(ctx context.Context, node string) (lost []string, err error) {
	ctx, cancel := context.WithTimeout(ctx, checkTimeout)
	defer cancel()
	missing, err := m.cfg.Documents.Lost(ctx, node)
	for _, hash := range missing {
		given, bad := m.cfg.Ledger.GivenUp(hash)
		if err = errors.Join(err, bad); !given {
			lost = append(lost, hash)
		}
	}
	_, lost, errSpare := m.cfg.Ledger.SplitSpare(ctx, lost)
	return lost, errors.Join(err, errSpare)
}

// maxListed is the number of document hashes listed in an error.
const maxListed = 4

// listHashes formats the first few hashes, so that an operator can search disks and logs.
func listHashes(hashes []string) string {
	if len(hashes) > maxListed {
		return strings.Join(hashes[:maxListed], ", ") + " …"
	}
	return strings.Join(hashes, ", ")
}

// allUp reports whether all members except the named one are up. A member that is down may
// have documents that the others lack.
func (m *Remover) allUp(except string) bool {
	up := m.cfg.Others()
	for _, name := range m.cfg.Members.Others() {
		if name != except && !slices.Contains(up, name) {
			return false
		}
	}
	return true
}

// giveUp records in the ledger that the given documents were lost when a node was removed.
func (m *Remover) giveUp(ctx context.Context, hashes []string) {
	for part := range slices.Chunk(hashes, ledger.MaxGivenUp) {
		if _, err := m.cfg.Agree(ctx, ledger.GiveUp{Documents: part, By: m.cfg.ID.Name, At: fax.At(time.Now())}); err != nil {
			m.cfg.Logger.Warn("cannot record the missing documents as lost; as a result, the next removal of a node will need --force", "documents", len(hashes), "err", err)
			return
		}
	}
}

// Run notifies removed nodes of their removal, so that they do not go on working alone. It
// acts only on the leader and skips machines that have rejoined. Nodes removed more than
// notifyPeriod ago are notified only if they try to connect. A node that dials the leader is
// notified promptly.
func (m *Remover) Run(ctx context.Context) {
	notified, tries := map[string]time.Time{}, map[string]int{}
	var last time.Time
	for members := 0; pause.For(ctx, notifyPoll) == nil; {
		nodes, err := m.cfg.Members.Nodes()
		due := time.Since(last) >= notifyInterval || len(nodes) < members || m.cfg.Knocks.anySince(last) && time.Since(last) >= notifyTimeout
		if err != nil || !m.cfg.Leads() || !due {
			members = max(members, len(nodes))
			continue
		}
		members, last = len(nodes), time.Now()
		removed, err := m.cfg.Ledger.Removed()
		if err != nil {
			m.cfg.Logger.Warn("cannot list removed nodes", "err", err)
			continue
		}
		removed = slices.DeleteFunc(removed, func(r ledger.Removed) bool {
			taken := slices.ContainsFunc(nodes, func(n fax.Node) bool { return n.PeerAddr == r.PeerAddr })
			return m.cfg.Knocks.isAware(r.Fingerprint, notified[r.Fingerprint]) || r.PeerAddr == "" || taken ||
				time.Since(r.At.Time()) > notifyPeriod && !m.cfg.Knocks.dialledSince(r.Fingerprint, time.Time{})
		})
		for _, r := range leastTried(removed, tries) {
			err := m.Tell(ctx, r)
			if other := (*peer.OtherError)(nil); errors.As(err, &other) {
				notified[r.Fingerprint] = time.Now() // another node has that address now
			}
			if err != nil {
				m.cfg.Logger.Debug("cannot notify a node that it was removed from the cluster", "peer", r.Name, "err", err)
				continue
			}
			notified[r.Fingerprint] = time.Now()
			m.cfg.Logger.Info("notified removed node", "peer", r.Name)
		}
	}
}

// leastTried picks the removed nodes to notify next and counts the attempt. Those with the
// fewest attempts come first, so that unreachable nodes do not starve the others.
func leastTried(removed []ledger.Removed, tries map[string]int) []ledger.Removed {
	slices.SortStableFunc(removed, func(a, b ledger.Removed) int { return cmp.Compare(tries[a.Fingerprint], tries[b.Fingerprint]) })
	round := removed[:min(len(removed), maxNotifyPerRound)]
	for _, r := range round {
		tries[r.Fingerprint]++
	}
	return round
}

// Tell notifies a removed node of its removal.
func (m *Remover) Tell(ctx context.Context, r ledger.Removed) error {
	a, err := m.cfg.Ledger.Activation()
	if err != nil || r.Era > 0 && (a.Inactive != "" || a.Unchecked) {
		return cmp.Or(err, errors.New("an inactive copy leaves the original's nodes alone"))
	}
	body, err := json.Marshal(r)
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, notifyTimeout)
	defer cancel()
	var dialled error
	client := peer.NewClient(func(ctx context.Context, node string) (conn net.Conn, err error) {
		conn, dialled = peer.DialNode(ctx, m.cfg.Network, m.cfg.ID, r.PeerAddr, node, r.Fingerprint, peer.Request)
		return conn, dialled
	})
	defer client.Close()
	_, err = client.CallOnce(ctx, r.Name, MethodGone, body)
	if err != nil && dialled == nil && r.Era > 0 && len(a.Authority) == sha256.Size {
		// A machine from before a restore refuses this node's certificate. Run repeats the notice.
		err = errors.Join(err, join.Successor{Proof: a.Proof, Since: a.Since}.Send(ctx, m.cfg.Network, r.PeerAddr, [sha256.Size]byte(a.Authority)))
	}
	return cmp.Or(dialled, err)
}

// HearGone handles MethodGone, the notice that this node has been removed. Removal is
// final: a revoked certificate never becomes valid again.
func (l *Leaver) HearGone(_ context.Context, from string, body []byte) ([]byte, error) {
	var r ledger.Removed
	if err := json.Unmarshal(body, &r); err != nil || !l.cfg.ID.Holds(r.Fingerprint) {
		return nil, fax.Errorf(fax.Invalid, "removal notice ignored: it is malformed, or the removed node %s is not this node", r.Name)
	}
	if l.markGone() {
		return nil, nil // the node asked to leave
	}
	why := fmt.Sprintf("was removed from the cluster by %s on %s", r.By, r.At.Time().Format("2006-01-02 15:04 MST"))
	if r.Era > 0 {
		why = fmt.Sprintf("was dropped when the cluster was recovered on %s (recovery %d)", r.At.Time().Format("2006-01-02 15:04 MST"), r.Era)
	}
	stopped := datadir.Stopped{Reason: fmt.Sprintf("node %s %s, according to %s; run faxmeshd join --fresh on this machine to rejoin and hand over the faxes that only it has", l.cfg.ID.Name, why, from)}
	select {
	case l.removed <- stopped: // Run stops the node, so that this call can respond first
	default:
	}
	return nil, nil
}
