// Package feed replicates the ledger to nodes that are not Raft members.
//
// A follower connects to a Raft member, sends its last applied index and receives later
// entries as they are committed, so a hundred nodes do not overload the leader. Every node
// serves the feed, and follows it whenever it has no Raft leader.
package feed

import (
	"context"
	"io"
	"log/slog"
	"net"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Agreement is the local Raft node, normally a *consensus.Node.
type Agreement interface {
	Leader() string
	Members() ([]consensus.Member, error)
	source
	sink
}

// source supplies committed entries for followers.
type source interface {
	Entries(after uint64, maxEntries, maxBytes int) ([]consensus.Entry, error)
	Keep(index uint64, size int64) (end func())
}

// sink applies entries and snapshots received from the feed.
type sink interface {
	Feed([]consensus.Entry) error
	FeedSnapshot(io.Reader) error
}

// Config configures a Feed.
type Config struct {
	Name      string
	Agreement Agreement
	Ledger    *ledger.Ledger
	Listener  net.Listener // accepts followers; closed by Close
	// Dial connects to a node's feed.
	Dial func(ctx context.Context, node string) (net.Conn, error)
	// Others returns the live peers.
	Others func() []string
	Links  *connectivity.Table // may be nil
	Logger *slog.Logger
}

// Feed streams committed entries to and from nodes outside the Raft group. It is safe for
// concurrent use.
type Feed struct {
	cfg      Config
	upstream upstream
	warnings throttle // limits warnings from sendLedger
	ctx      context.Context
	cancel   context.CancelFunc
	work     sync.WaitGroup
}

// Open starts sending and receiving committed entries, until Close.
func Open(cfg Config) *Feed {
	f := &Feed{cfg: cfg}
	f.ctx, f.cancel = context.WithCancel(context.Background())
	f.work.Go(f.serve)
	f.work.Go(f.run)
	return f
}

// Close stops sending and receiving entries.
func (f *Feed) Close() error {
	f.cancel()
	f.work.Wait()
	return nil
}

// Leader returns the leader's name, or "" if unknown. A node outside the Raft group learns it
// from the member that streams entries to it.
func (f *Feed) Leader() string {
	if leader := f.cfg.Agreement.Leader(); leader != "" {
		return leader
	}
	n, fresh := f.upstream.current()
	if !fresh {
		return ""
	}
	return n.Leader
}

// Parts maps each Raft member's name to whether it is a voter. It also works on a node outside
// the Raft group.
func (f *Feed) Parts() map[string]bool {
	if n, fresh := f.upstream.current(); fresh && f.cfg.Agreement.Leader() == "" {
		return n.Parts
	}
	members, err := f.cfg.Agreement.Members()
	if err != nil {
		f.cfg.Logger.Warn("cannot read the Raft configuration", "err", err)
	}
	parts := map[string]bool{}
	for _, m := range members {
		parts[m.Name] = m.Voter
	}
	return parts
}

// Learn sets the Raft members from which this node may stream entries; isVoter is keyed by
// node name. It has no effect while a stream is active.
func (f *Feed) Learn(isVoter map[string]bool) { f.upstream.learn(isVoter) }

func (f *Feed) status() status { return status{Leader: f.cfg.Agreement.Leader(), Parts: f.Parts()} }
