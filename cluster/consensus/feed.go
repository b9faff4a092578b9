package consensus

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/hashicorp/raft"
)

// A node outside the Raft configuration receives committed entries or snapshots through the
// feed. Raft and the feed deliver the same entries in the same order, and the state machine
// applies each once, so a node can switch between them at any time.

// The presence of fedFile means that the state may be ahead of the log.
const (
	fedFile = "fed"
	fedText = "this node's state may be ahead of its log\n"
)

// ErrNotLogged is returned for entries that are not in the local log.
var ErrNotLogged = errors.New("the requested entries are no longer in the Raft log, which has been compacted")

// Entries returns the commands that this node has applied after afterIndex, oldest first. The
// result is capped by maxEntries and maxBytes, but has at least one entry if there is any.
func (n *Node) Entries(afterIndex uint64, maxEntries, maxBytes int) (entries []Entry, err error) {
	r := n.raft()
	end := min(r.CommitIndex(), n.machine.state.Applied())
	if afterIndex >= end {
		return nil, nil
	}
	first, err := r.log.FirstIndex()
	if err != nil {
		return nil, fmt.Errorf("cannot read the first index of the Raft log: %w", err)
	}
	if first == 0 || first > afterIndex+1 {
		return nil, ErrNotLogged
	}
	for index := afterIndex + 1; index <= end && len(entries) < maxEntries; index++ {
		var entry raft.Log
		if err := r.log.GetLog(index, &entry); notFound(err) {
			return nil, ErrNotLogged
		} else if err != nil {
			return nil, fmt.Errorf("cannot read Raft log entry %d: %w", index, err)
		}
		if entry.Type != raft.LogCommand {
			continue
		}
		if maxBytes -= len(entry.Data); maxBytes < 0 && len(entries) > 0 {
			break
		}
		entries = append(entries, Entry{entry.Index, entry.Data})
	}
	return entries, nil
}

// Feed applies committed commands that were fetched from other nodes outside Raft. They
// must follow the applied index in order and without gaps.
func (n *Node) Feed(entries []Entry) error {
	n.feeding.RLock()
	defer n.feeding.RUnlock()
	if err := n.markFed(); err != nil {
		return err
	}
	_, err := n.machine.apply(entries)
	return err
}

// FeedSnapshot replaces the state with another node's snapshot, if that is newer.
func (n *Node) FeedSnapshot(r io.Reader) error {
	n.feeding.RLock()
	defer n.feeding.RUnlock()
	if err := n.markFed(); err != nil {
		return err
	}
	return n.machine.state.Restore(r) // an error leaves the state unchanged
}

func (n *Node) markFed() error {
	if err := errors.Join(n.fence.err(), n.fence.suspended()); err != nil {
		return err
	}
	return MarkFed(n.cfg.Dir)
}

// MarkFed records that the state machine may be ahead of the Raft log in dir, for example
// because its state was copied from another node.
func MarkFed(dir string) error {
	if fed, err := fileExists(filepath.Join(dir, fedFile)); fed || err != nil {
		return err
	}
	if err := durable.WriteFile(filepath.Join(dir, fedFile), []byte(fedText), 0o600); err != nil {
		return fmt.Errorf("cannot mark the ledger as possibly ahead of the Raft log: %w", err)
	}
	return nil
}

// unmarkFed removes fedFile once the committed log has caught up, so that a later loss of the log
// is noticed again.
func (n *Node) unmarkFed() {
	if fed, _ := n.wasFed(); !fed || !n.feeding.TryLock() { // after an error, the next call retries
		return
	}
	defer n.feeding.Unlock()
	if committed := n.raft().CommitIndex(); committed > 0 && n.machine.state.Applied() <= committed {
		_ = os.Remove(filepath.Join(n.cfg.Dir, fedFile)) // likewise
	}
}

func (n *Node) wasFed() (bool, error) {
	return fileExists(filepath.Join(n.cfg.Dir, fedFile))
}
