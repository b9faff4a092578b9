package position

import (
	"context"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// Wait is the timeout for a node to report its position.
const Wait = 2 * time.Second

// Config holds the dependencies of an Exchange.
type Config struct {
	ID      *peer.Identity
	Ledger  *ledger.Ledger
	Members *members.Book
	Heard   string // file that stores the other nodes' last known positions
	Version string // the program's release

	Raft   func() *consensus.Node
	Leader func() string
	Status func() []members.Status
	Keys   func() (ring, trust uint64) // indexes of the entries that hold this node's keys
	Health func() Health
	Call   func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	Fresh  func(ctx context.Context) error // waits until this node has all committed entries
	Note   func(what, object, detail string)
	Astray func(reason string) // stops this node because its ledger has diverged
	Logger *slog.Logger

	// These may be nil.
	Observe    func(node string, p Position)   // receives each position of a peer; must not block
	RolledBack func(context.Context)           // called when a rollback of this node is detected
	Doubts     func() bool                     // see Position.Doubts
	SoleSince  func() uint64                   // see Position.SoleSince
	Stopping   func() bool                     // see Position.Stopping
	Offers     func() bool                     // see Position.Offers
	Routes     func() members.Routes           // see Position.Routes
	Slack      func(node string) time.Duration // extends the timeout for a distant node
}

// Exchange exchanges log positions with the other nodes. It is safe for concurrent use.
type Exchange struct {
	cfg     Config
	history *history
	state   stateCheck
	started fax.Millis
	applied uint64 // at the start
}

// Open loads the stored log positions of the other nodes. It sends no requests.
func Open(cfg Config) (*Exchange, error) {
	m, err := openHistory(cfg.Heard)
	if err != nil {
		return nil, err
	}
	if cfg.Routes == nil {
		cfg.Routes = func() members.Routes { return nil }
	}
	if cfg.SoleSince == nil {
		cfg.SoleSince = func() uint64 { return 0 }
	}
	if cfg.Slack == nil {
		cfg.Slack = func(string) time.Duration { return 0 }
	}
	applied, _ := cfg.Ledger.Applied()
	return &Exchange{cfg: cfg, history: m, started: fax.At(time.Now()), applied: applied}, nil
}

// Own returns this node's log position.
func (x *Exchange) Own() Position {
	index, chain := x.cfg.Ledger.Applied()
	logged, term := x.cfg.Raft().Logged()
	ring, trust := x.cfg.Keys()
	record, _ := x.cfg.Ledger.ActivityMark(0) // zero after an error, which is not compared
	return Position{
		Index:      index,
		Chain:      hex.EncodeToString(chain[:]),
		State:      x.stateAt(index),
		Logged:     max(logged, index),
		Term:       term,
		Leader:     x.cfg.Leader(),
		Run:        x.history.run,
		Ring:       ring,
		Trust:      trust,
		Clock:      fax.At(time.Now()),
		Version:    x.cfg.Version,
		Health:     x.cfg.Health(),
		Routes:     x.cfg.Routes(),
		SoleSince:  x.cfg.SoleSince(),
		Stopping:   x.cfg.Stopping != nil && x.cfg.Stopping(),
		Offers:     x.cfg.Offers != nil && x.cfg.Offers(),
		Record:     record,
		SoleVoter:  x.cfg.Raft().SoleVoter(),
		Started:    x.started,
		RolledBack: x.history.justRolledBack(),
		Doubts:     x.cfg.Doubts != nil && x.cfg.Doubts(),
	}
}

// Answer serves the RPC that asks for this node's Raft log position. body may hold the
// caller's own position.
func (x *Exchange) Answer(_ context.Context, from string, body []byte) ([]byte, error) {
	own := x.Own()
	if len(body) > 0 {
		var theirs Position
		if err := json.Unmarshal(body, &theirs); err != nil {
			return nil, fax.Errorf(fax.Invalid, "malformed Raft log position from node %s", from)
		}
		own.Yours, own.YourState, own.YourRecord = x.compare(theirs), x.compareState(theirs), x.compareRecord(theirs)
		own.Before, own.Abstains = x.record(from, theirs), !x.MayVote(from)
	}
	return json.Marshal(own)
}

// Ask requests the Raft log positions of nodes concurrently. Nodes that do not respond within
// timeout, which slow machines and long round trips extend, are omitted.
func (x *Exchange) Ask(ctx context.Context, nodes []string, timeout time.Duration) map[string]Position {
	return x.askInTurn(ctx, nodes, 0, timeout)
}

// askInTurn is like Ask, but leaves a gap between the starts of the requests.
func (x *Exchange) askInTurn(ctx context.Context, nodes []string, gap, timeout time.Duration) map[string]Position {
	timeout += x.cfg.Raft().Slack()
	var asking sync.WaitGroup
	var mu sync.Mutex
	found := map[string]Position{}
	for i, name := range nodes {
		if i > 0 && gap > 0 && pause.For(ctx, gap) != nil {
			break
		}
		asking.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, timeout+x.cfg.Slack(name))
			defer cancel()
			p, err := x.Of(ctx, name)
			if err != nil {
				x.cfg.Logger.Debug("position request failed", "peer", name, "err", err)
				return
			}
			mu.Lock()
			defer mu.Unlock()
			found[name] = p
		})
	}
	asking.Wait()
	return found
}

// Of requests the log position of one node.
func (x *Exchange) Of(ctx context.Context, node string) (p Position, err error) {
	body, err := json.Marshal(x.Own())
	if err != nil {
		return p, err
	}
	begun := time.Now()
	answer, err := x.cfg.Call(ctx, node, Method, body)
	if err != nil {
		return p, err
	}
	p.Took = time.Since(begun)
	if err := json.Unmarshal(answer, &p); err != nil {
		return p, fmt.Errorf("cannot decode the Raft log position of node %s: %w", node, err)
	}
	p.Ahead = p.Clock.Time().Sub(begun.Add(p.Took / 2).Round(0))
	x.record(node, p)
	return p, nil
}

// record stores node's log position p. It returns how far node's log had reached before node
// last restarted.
func (x *Exchange) record(node string, p Position) consensus.Standpoint {
	if x.cfg.Observe != nil && node != x.cfg.ID.Name {
		x.cfg.Observe(node, p)
	}
	n, _ := x.cfg.Members.Find(node)
	return x.history.record(n.Fingerprint, p.Run, consensus.Standpoint{Term: p.Term, Index: p.Logged})
}
