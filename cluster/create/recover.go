package create

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/internal/history"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/replica"
)

// halfRecovered is the stop reason that prevents a node from starting during a recovery. It
// is stored on disk and compared, so its text must not change.
const halfRecovered = "a recovery of this node has begun and not ended; run faxmeshd recover again"

const (
	probeTimeout = 3 * time.Second
	holdTimeout  = 10 * time.Minute // for commands that include holding the whole queue
)

// Recovery reports the findings or the result of Recover.
type Recovery struct {
	Node      string       `json:"node"`
	Index     uint64       `json:"index"`     // last entry in the local ledger
	Last      fax.Millis   `json:"last"`      // time of the last recorded activity
	Others    []Survivor   `json:"others"`    // the other members
	Jobs      ledger.Tally `json:"jobs"`      // jobs in the local ledger
	Documents int          `json:"documents"` // referenced documents that no reachable node has
	Held      int          `json:"held"`      // jobs that the recovery holds, because the lost nodes may have sent them

	missing []string // hashes of those documents
}

// Survivor is the state of another member, as probed before a recovery.
type Survivor struct {
	Name     string `json:"name"`
	Answers  bool   `json:"answers"`
	Index    uint64 `json:"index"`  // last entry in its ledger, if it responded
	Logged   uint64 `json:"logged"` // last entry in its Raft log
	Leader   string `json:"leader"` // the leader it follows
	PeerAddr string `json:"peer_addr"`
	// Kept reports whether it remains a member, as every node does that responded.
	Kept bool `json:"kept"`

	term uint64 // its Raft term
}

// Recover makes a stopped node the only voter of its cluster after quorum is permanently lost;
// if apply is false, it is a dry run. It fails if another node follows a leader or has a newer
// ledger. Members that respond are kept, and follow this node once it runs. The others are
// removed and their certificates revoked; when they rejoin, they upload any data that this node
// lacks.
func Recover(ctx context.Context, node datadir.Node, apply bool) (r Recovery, err error) {
	id, err := identify(node)
	if err != nil {
		return r, err
	}
	l, err := ledger.Open(filepath.Join(node.Own(), datadir.Ledger), node.Logger)
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, l.Close()) }()
	if r, err = examine(ctx, l, id, node); err != nil {
		return r, err
	}
	for _, o := range r.Others {
		switch {
		case o.Leader != "":
			return r, fax.Errorf(fax.Conflict, "node %s is up and follows the leader %s, so there is a quorum; "+
				"start this node with faxmeshd run, or remove it by running faxmeshd remove on a running node",
				o.Name, o.Leader)
		case o.Index > r.Index:
			return r, fax.Errorf(fax.Conflict, "node %s has a newer ledger (entry %d; this node has entry %d): "+
				"start this node again, then stop that one and run faxmeshd recover there",
				o.Name, o.Index, r.Index)
		}
	}
	if err := r.findMissing(ctx, l, id, node); err != nil {
		return r, err
	}
	r.Held = r.Jobs.Queued + r.Jobs.Running
	if !apply {
		return r, nil
	}
	err = r.force(ctx, l, id, node)
	return r, err
}

// identify loads the node's identity, even if an interrupted recovery has marked the node as
// stopped.
func identify(node datadir.Node) (*peer.Identity, error) {
	if s, is, err := datadir.ReadStopped(node.Dir); err == nil && is && s.Reason == halfRecovered {
		return peer.Load(filepath.Join(node.Own(), datadir.Identity))
	}
	return datadir.Identify(node.Dir, node.Name)
}

// examine inspects the local data and queries the other members, to plan a recovery.
func examine(ctx context.Context, l *ledger.Ledger, id *peer.Identity, node datadir.Node) (r Recovery, err error) {
	r.Node = id.Name
	r.Index, _ = l.Applied()
	if r.Jobs, err = l.Tally(); err != nil {
		return r, err
	}
	for a, err := range l.WholeActivity() {
		if err != nil {
			return r, err
		}
		r.Last = max(r.Last, a.At)
	}
	nodes, err := l.Nodes()
	if err != nil {
		return r, err
	}
	nodes = slices.DeleteFunc(slices.Clone(nodes), func(n fax.Node) bool { return n.Name == id.Name })
	r.Others = make([]Survivor, len(nodes))
	var asking sync.WaitGroup
	for i, n := range nodes {
		asking.Go(func() {
			s := Survivor{Name: n.Name, PeerAddr: n.PeerAddr}
			s.probe(ctx, dialer(node.Network, id, nodes, peer.Request))
			s.Kept = s.Answers
			r.Others[i] = s
		})
	}
	asking.Wait()
	return r, ctx.Err()
}

// findMissing lists the referenced documents that neither this node nor a reachable one has.
func (r *Recovery) findMissing(ctx context.Context, l *ledger.Ledger, id *peer.Identity, node datadir.Node) error {
	key, err := blob.LoadKey(filepath.Join(node.Own(), datadir.DocumentsKey), filepath.Join(node.Own(), datadir.Documents), !node.Plain)
	if err != nil {
		return err
	}
	var stores []*blob.Store
	for _, dir := range []string{datadir.Documents, datadir.Cache} {
		store, err := blob.Open(blob.Config{Dir: filepath.Join(node.Own(), dir), Key: key, Seal: !node.Plain, Logger: node.Logger})
		if err != nil {
			return err
		}
		stores = append(stores, store)
	}
	var notHere, reachable []string
	for hash, err := range l.DocumentHashes("") {
		if err != nil {
			return err
		}
		if !slices.ContainsFunc(stores, func(s *blob.Store) bool { return s.Has(hash) }) && !l.Archived(hash) {
			notHere = append(notHere, hash)
		}
	}
	for _, o := range r.Others {
		if o.Answers {
			reachable = append(reachable, o.Name)
		}
	}
	nodes, err := l.Nodes()
	if err != nil {
		return err
	}
	r.missing, err = replica.Absent(ctx, dialer(node.Network, id, nodes, peer.Blob), reachable, notHere)
	r.Documents = len(r.missing)
	return err
}

type dialFunc = func(ctx context.Context, node string) (net.Conn, error)

// dialer returns a function that opens a stream of type proto to one of nodes.
func dialer(network peer.Network, id *peer.Identity, nodes []fax.Node, proto peer.Proto) dialFunc {
	return func(ctx context.Context, node string) (net.Conn, error) {
		for _, n := range nodes {
			if n.Name == node {
				return peer.DialNode(ctx, network, id, n.PeerAddr, node, n.Fingerprint, proto)
			}
		}
		return nil, net.ErrClosed
	}
}

// probe asks the member for its log position and leader.
func (s *Survivor) probe(ctx context.Context, dial dialFunc) {
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	client := peer.NewClient(dial)
	defer client.Close()
	answer, err := client.CallOnce(ctx, s.Name, position.Method, nil)
	var p position.Position
	if err != nil || json.Unmarshal(answer, &p) != nil {
		return // unreachable
	}
	s.Answers, s.Index, s.Logged, s.Leader, s.term = true, p.Index, p.Logged, p.Leader, p.Term
}

// force makes this node the only voter, removes the members that are not kept, and records the
// missing documents as lost. If it is interrupted, the node refuses to start.
func (r *Recovery) force(ctx context.Context, l *ledger.Ledger, id *peer.Identity, node datadir.Node) (err error) {
	with, term := ledger.RecoverWith{Recover: ledger.Recover{Survivor: id.Name, At: fax.At(time.Now()), Hold: true}}, uint64(0)
	for _, o := range r.Others {
		if o.Kept {
			with.Keep, term = append(with.Keep, o.Name), max(term, o.term)
		}
	}
	if err := datadir.Stop(node.Dir, datadir.Stopped{At: fax.At(time.Now()), Reason: halfRecovered}); err != nil {
		return err
	}
	cfg := consensus.Config{Name: id.Name, Dir: filepath.Join(node.Own(), datadir.Log), Machine: consensus.OverLedger(l), Stream: consensus.Nobody(), Logger: node.Logger}
	if err := consensus.RecoverAbove(cfg, term); err != nil {
		return err
	}
	n, err := consensus.Open(cfg)
	if err != nil {
		return err
	}
	defer func() {
		if err = errors.Join(err, n.Close()); err == nil {
			err = datadir.ClearStop(node.Dir)
		}
	}()
	ctx, cancel := context.WithTimeout(ctx, holdTimeout)
	defer cancel()
	if err := errors.Join(applySingle(ctx, n, with), applySingle(ctx, n, ledger.SkipEventNumbers{At: with.At})); err != nil {
		return fmt.Errorf("commit recovery: %w", err)
	}
	queue := queueOf(n, l, id)
	r.Held = 0
	jobs, err := queue.Pending(func(j fax.Job) bool {
		if j.State != fax.Held {
			r.Held++
		}
		return true
	})
	if err == nil {
		err = queue.Declare(ctx, history.Doubt{Cause: "the cluster was recovered from node " + id.Name, Since: min(r.Last, with.At), Until: with.At, Scope: history.All}, jobs)
	}
	if err != nil {
		return fmt.Errorf("cannot hold the waiting faxes: %w", err)
	}
	for part := range slices.Chunk(r.missing, ledger.MaxGivenUp) {
		if err := applySingle(ctx, n, ledger.GiveUp{Documents: part, By: id.Name, At: fax.At(time.Now())}); err != nil {
			return fmt.Errorf("cannot record the missing documents as lost: %w", err)
		}
	}
	return nil
}

// queueOf returns the queue of a cluster whose only voter is n.
func queueOf(n *consensus.Node, l *ledger.Ledger, id *peer.Identity) history.Queue {
	return history.Queue{Node: id.Name, Ledger: l, Commit: func(ctx context.Context, c ledger.Command) error { return applySingle(ctx, n, c) }}
}
