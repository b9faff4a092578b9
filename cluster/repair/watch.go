package repair

import (
	"context"
	"encoding/binary"
	"fmt"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// MethodTakeOut is the RPC with which a node that has lost its log asks the leader to
// remove it from the Raft configuration. The response is the term in which it may rejoin.
const MethodTakeOut = "take-out"

const (
	rejoinInterval = time.Second      // between attempts to reach a leader
	takeOutTimeout = 10 * time.Second // for the leader to remove this node
)

// Watch monitors the files of a running node.
type Watch struct {
	Node   datadir.Node
	Ledger *ledger.Ledger
	Raft   *consensus.Node
	Leader func() string
	Call   func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	// Record adds an entry to the activity record.
	Record func(what, object, detail string)
}

// Seek gradually checks the whole ledger for corruption. It stops this node as soon as this
// check or any other read finds some.
func (w *Watch) Seek(ctx context.Context) {
	var reading sync.WaitGroup
	reading.Go(func() { _ = w.Ledger.Scrub(ctx) }) // corruption is reported through Damaged
	defer reading.Wait()
	select {
	case <-w.Ledger.Damaged():
		w.Raft.Fail(w.Ledger.Damage())
	case <-w.Raft.Failed():
	case <-ctx.Done():
	}
	if err := Note(w.Node, w.Ledger, w.Raft.Err()); err != nil {
		w.Node.Logger.Error("cannot record that a data file is damaged", "err", err)
	}
}

// TakeOut serves a request from a node that has lost its Raft log: it removes that node from
// the Raft configuration.
func (w *Watch) TakeOut(ctx context.Context, from string, _ []byte) ([]byte, error) {
	term, err := w.Raft.TakeOut(ctx, from)
	if err != nil {
		return nil, fax.Errorf(fax.Unavailable, "node %s cannot remove %s from the Raft configuration: %v", w.Node.Name, from, err)
	}
	return binary.BigEndian.AppendUint64(nil, term), nil
}

// Regain makes this node rejoin the Raft group if it has lost its log.
func (w *Watch) Regain(ctx context.Context) {
	for w.Raft.LostLog() && pause.For(ctx, rejoinInterval) == nil {
		leader := w.Leader()
		if leader == "" || leader == w.Node.Name {
			continue
		}
		asking, cancel := context.WithTimeout(ctx, takeOutTimeout)
		answer, err := w.Call(asking, leader, MethodTakeOut, nil)
		cancel()
		if err != nil || len(answer) != 8 {
			w.Node.Logger.Debug("waiting for the leader to drop this node from the Raft configuration, so that it can rejoin with a new log", "leader", leader, "err", err)
			continue
		}
		if w.Raft.Rejoin(binary.BigEndian.Uint64(answer)); w.Raft.LostLog() {
			continue
		}
		w.Node.Logger.Info("node rejoined the Raft group with a new log")
		w.Record("log-damaged", w.Node.Name, "the Raft log of this node was damaged and has been rebuilt from the other nodes")
	}
}

// Warnings returns warnings about a lost Raft log and recent file repairs.
func (w *Watch) Warnings() (warnings []string) {
	if w.Raft.LostLog() {
		warnings = append(warnings, fmt.Sprintf("the Raft log of node %s was damaged and moved aside: the node stays out of elections until a leader has readmitted it. "+
			"Start the other nodes, and upgrade those of an older release. If the quorum does not return, run recovery on the node with the most recent Raft log entry: faxmeshd recover --help", w.Node.Name))
	}
	d, err := readDamage(w.Node.Own())
	if err != nil {
		return append(warnings, err.Error())
	}
	if n := len(d.recent(time.Now())); n > 0 {
		warnings = append(warnings, fmt.Sprintf("files of node %s were damaged %d times in a day: check its disk and memory; the damaged files are in %s",
			w.Node.Name, n, filepath.Join(w.Node.Own(), datadir.Damaged)))
	}
	return warnings
}
