package position

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// A node cannot tell by itself that its data directory was rolled back, for example to a
// virtual machine snapshot. Each node therefore stores on disk the last log position
// reported by every other node, and a starting node asks its peers for its own. Two nodes
// do not vote for each other until that request has been answered. A node that learns that
// its log was once further ahead stays out of elections until it has caught up with all
// committed entries. Once all members have responded, it may vote for those with the newest
// ledger, so that a rolled-back majority follows the intact minority. Promises made in the last seconds before the rollback, and reported to
// no peer, cannot be detected.

const (
	recallDelay      = 250 * time.Millisecond  // delay before the first request
	recallTimeout    = time.Second             // timeout of one request
	recallMaxBackoff = 2 * time.Second         // maximum backoff between rounds
	recallBurst      = 4                       // requests that any node may start at once
	recallSpread     = 1500 * time.Millisecond // over which a node without a vote starts more than that
)

// peerRecord holds the log positions that another node has reported.
type peerRecord struct {
	Run  uint64               `json:"run"`  // random ID of the node's current process
	Now  consensus.Standpoint `json:"now"`  // latest position in that run
	Past consensus.Standpoint `json:"past"` // furthest position in all earlier runs
}

// before returns the furthest log position that the peer reported before the restart
// identified by runID.
func (r peerRecord) before(runID uint64) consensus.Standpoint {
	if r.Run == runID || r.Now.Before(r.Past) {
		return r.Past
	}
	return r.Now
}

// history holds the positions reported by other nodes and the state of this node's rollback
// check.
type history struct {
	path string
	run  uint64

	mu        sync.Mutex
	peers     map[string]peerRecord // by key fingerprint
	changed   bool
	responded map[string]bool // nodes that have reported this node's earlier position
	lost      consensus.Standpoint
	detected  time.Time // when a rollback was detected; zero if none
	caughtUp  time.Time // after a rollback
	newest    []string  // after a rollback, the peers with the newest ledger, if all have responded
}

func openHistory(path string) (*history, error) {
	m := &history{path: path, run: rand.Uint64(), peers: map[string]peerRecord{}, responded: map[string]bool{}}
	data, err := os.ReadFile(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return m, nil
	case err != nil:
		return nil, fmt.Errorf("cannot read the stored Raft log positions of other nodes: %w", err)
	}
	if err := json.Unmarshal(data, &m.peers); err != nil || m.peers == nil {
		return nil, fmt.Errorf("the file %s, which stores the Raft log positions of other nodes, is corrupt; delete the file and it will be recreated (%v)", path, err)
	}
	return m, nil
}

// record stores the log position of the peer with the given key fingerprint. It returns how
// far that log had reached before the peer last restarted.
func (m *history) record(fingerprint string, run uint64, at consensus.Standpoint) (before consensus.Standpoint) {
	if run == 0 || fingerprint == "" { // run or node unknown
		return before
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	r := m.peers[fingerprint]
	before = r.before(run)
	next := peerRecord{Run: run, Now: at, Past: before}
	if r.Run == run && at.Before(r.Now) {
		next.Now = r.Now
	}
	m.changed = m.changed || next != r
	m.peers[fingerprint] = next
	return before
}

// save writes the members' log positions to disk, if they have changed.
func (m *history) save(member func(fingerprint string) bool) error {
	m.mu.Lock()
	maps.DeleteFunc(m.peers, func(fingerprint string, _ peerRecord) bool { return !member(fingerprint) })
	data, err := json.Marshal(m.peers)
	changed := m.changed
	m.changed = false
	m.mu.Unlock()
	if err != nil || !changed {
		return err
	}
	if err := durable.WriteFile(m.path, data, 0o600); err != nil {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.changed = true // retry on the next call
		return err
	}
	return nil
}

func (m *history) mayVote(with string) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.responded[with] && (m.detected.IsZero() || slices.Contains(m.newest, with))
}

// justRolledBack reports whether this node is catching up after a rollback, or was a moment ago.
func (m *history) justRolledBack() bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	return !m.detected.IsZero() || time.Since(m.caughtUp) < time.Minute
}

// checkRollback reports whether this node's data directory was rolled back. That is the case if
// atStartup, its log position when it started, is behind seenByPeer, the position that it had
// reported to peerName before. Only the first detection returns true.
func (m *history) checkRollback(peerName string, atStartup, seenByPeer consensus.Standpoint) (found bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.responded[peerName] = true
	if !atStartup.Before(seenByPeer) {
		return false
	}
	if m.lost.Before(seenByPeer) {
		m.lost = seenByPeer
	}
	found = m.detected.IsZero()
	if found {
		m.detected = time.Now()
	}
	return found
}

// rollback returns when a rollback of this node's data was detected, and how far its log had
// reached before. The time is zero if there was no rollback or the node has caught up.
func (m *history) rollback() (since time.Time, stood consensus.Standpoint) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.detected, m.lost
}

func (m *history) clearRollback() {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.detected, m.caughtUp, m.newest = time.Time{}, time.Now(), nil
}

// Recall detects a rolled-back data directory by asking each peer how far this node's log
// had reached before the restart. A rolled-back node votes again once it has caught up.
func (x *Exchange) Recall(ctx context.Context) {
	for wait := recallDelay; pause.For(ctx, wait) == nil; wait = min(2*wait, recallMaxBackoff) {
		x.queryPeers(ctx)
		since, _ := x.history.rollback()
		if since.IsZero() {
			continue
		}
		if x.findNewest(ctx); x.cfg.Fresh(ctx) == nil {
			x.history.clearRollback()
			x.cfg.Logger.Info("this node has caught up after the rollback of its data directory and votes again", "after", time.Since(since).Round(time.Second))
		}
	}
}

// findNewest selects the peers for which this rolled-back node may vote: those that no member
// exceeds in its term or its ledger. Such a peer stands in a term in which this node cannot have
// voted. If this node is not exceeded itself, it may exchange votes with all.
func (x *Exchange) findNewest(ctx context.Context) {
	others := x.cfg.Members.Others()
	positions := x.Ask(ctx, others, recallTimeout)
	all := append(slices.Collect(maps.Values(positions)), x.Own())
	exceeded := func(p Position) bool {
		return len(positions) < len(others) || slices.ContainsFunc(all, func(o Position) bool { return o.Term > p.Term || o.Index > p.Index })
	}
	newest := slices.DeleteFunc(slices.Clone(others), func(name string) bool { return exceeded(positions[name]) && exceeded(all[len(all)-1]) })
	x.history.mu.Lock()
	defer x.history.mu.Unlock()
	x.history.newest = newest
}

// recallGap returns the time between the requests to the given number of peers. Each needs a
// handshake, and a dozen at once jam a thin link. A voter cannot wait: elections depend on the responses.
func (x *Exchange) recallGap(peers int) time.Duration {
	servers, err := x.cfg.Raft().Members()
	if err != nil || peers <= recallBurst || slices.Contains(servers, consensus.Member{Name: x.cfg.ID.Name, Voter: true}) {
		return 0
	}
	return recallSpread / time.Duration(peers)
}

// queryPeers asks the peers that have not yet responded how far this node's log had reached,
// to detect lost data.
func (x *Exchange) queryPeers(ctx context.Context) {
	var silent []string
	x.history.mu.Lock()
	for name := range x.cfg.Members.Addresses() {
		if !x.history.responded[name] {
			silent = append(silent, name)
		}
	}
	x.history.mu.Unlock()
	opened := x.cfg.Raft().Opened()
	opened.Index = max(opened.Index, x.applied) // as in Position.Logged
	for name, p := range x.askInTurn(ctx, silent, x.recallGap(len(silent)), recallTimeout) {
		if !x.history.checkRollback(name, opened, p.Before) {
			continue
		}
		x.cfg.Logger.Error("this node's data directory was rolled back to an earlier state: the node stays out of elections until it has caught up. "+
			"Do not restore a node from a copy of its directory; join with a new directory instead",
			"by", name, "term", opened.Term, "entry", opened.Index, "stood_at_term", p.Before.Term, "stood_at_entry", p.Before.Index)
		x.cfg.Note("old-directory", x.cfg.ID.Name, fmt.Sprintf(
			"the log had reached entry %d of term %d, but the node started at entry %d of term %d",
			p.Before.Index, p.Before.Term, opened.Index, opened.Term))
		if x.cfg.RolledBack != nil {
			x.cfg.RolledBack(ctx)
		}
	}
}

// Keep saves the other nodes' log positions to disk.
func (x *Exchange) Keep() {
	nodes, err := x.cfg.Members.Nodes()
	if err == nil {
		keys := map[string]bool{}
		for _, n := range nodes {
			keys[n.Fingerprint], keys[n.Next], keys[n.Was] = true, true, true
		}
		err = x.history.save(func(fingerprint string) bool { return keys[fingerprint] })
	}
	if err != nil {
		x.cfg.Logger.Warn("cannot save the Raft log positions of other nodes", "err", err)
	}
}

// Warnings returns a warning while this node is catching up after a rollback of its data
// directory.
func (x *Exchange) Warnings() []string {
	since, stood := x.history.rollback()
	if since.IsZero() {
		return nil
	}
	opened := x.cfg.Raft().Opened()
	return []string{fmt.Sprintf("this node's data directory was rolled back to an earlier state (entry %d, previously entry %d): the node stays out of elections until it has caught up. "+
		"If the quorum does not return, run recovery on the node with the most recent Raft log entry: faxmeshd recover --help", opened.Index, stood.Index)}
}

// MayVote reports whether this node and peerName may vote for each other. The peer must have
// reported this node's earlier log position, and this node must not be catching up after a
// data rollback.
func (x *Exchange) MayVote(peerName string) bool { return x.history.mayVote(peerName) }
