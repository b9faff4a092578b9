package consensus

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/hashicorp/raft"
)

// Recover makes a stopped node the only voter of its cluster, after the quorum is
// permanently lost. Entries that only the lost nodes had are gone, and every entry in the
// local log counts as committed. Recover is idempotent. The other nodes must never return
// with their old data.
func Recover(cfg Config) error { return RecoverAbove(cfg, 0) }

// RecoverAbove is like Recover, but other nodes may return as followers if their terms are at
// most term and they have applied no more than this node. It moves the local term beyond
// theirs, so that Raft cannot mistake their uncommitted entries for new ones of this node.
func RecoverAbove(cfg Config, term uint64) error { return Rebuild(cfg, Standpoint{Term: term}) }

// Rebuild is like RecoverAbove for a node that has lost its log. The new log starts after
// above.Index, so that the followers need not take back an index that they know as committed.
func Rebuild(cfg Config, above Standpoint) (err error) {
	cfg.Timeouts = cfg.Timeouts.orDefaults()
	log := newLogger(cfg.Logger)
	if err := os.MkdirAll(cfg.Dir, 0o700); err != nil {
		return fmt.Errorf("cannot create the Raft directory: %w", err)
	}
	store, err := openStore(filepath.Join(cfg.Dir, logFile))
	if err != nil {
		return fmt.Errorf("cannot open the Raft log in %s: %w", cfg.Dir, err)
	}
	defer func() { err = errors.Join(err, store.Close()) }()
	own, err := store.GetUint64(keyTerm)
	if err != nil && !notFound(err) {
		return fmt.Errorf("cannot read the Raft term: %w", err)
	}
	if own <= above.Term {
		if err := store.SetUint64(keyTerm, above.Term+1); err != nil {
			return fmt.Errorf("cannot store the Raft term: %w", err)
		}
	}
	guard := &guard{fence: newFence(), timeout: func() time.Duration { return followerDiskTimeout }}
	snapshots, err := openSnapshotStore(cfg.Dir, cfg.Machine, newDisk(store, guard), log)
	if err != nil {
		return fmt.Errorf("cannot open the Raft snapshots in %s: %w", cfg.Dir, err)
	}
	snapshots.inPlace = true
	m := &machine{state: cfg.Machine, snapshots: snapshots, guard: guard, installs: newInstalls(), onCommit: func(uint64, uint64) {}}
	alone := raft.Configuration{Servers: []raft.Server{
		{Suffrage: raft.Voter, ID: raft.ServerID(cfg.Name), Address: raft.ServerAddress(cfg.Name)},
	}}
	_, nowhere := raft.NewInmemTransport(raft.ServerAddress(cfg.Name))
	defer nowhere.Close()
	if err := checkpointIfAhead(m, above.Index, store, snapshots, alone, nowhere); err != nil {
		return fmt.Errorf("checkpoint state: %w", err)
	}
	if err := raft.RecoverCluster(raftConfig(cfg.Name, cfg.Timeouts.Over(0), log, false), m, store, store, snapshots, nowhere, alone); err != nil {
		return fmt.Errorf("cannot make this node the cluster's only voting node: %w", err)
	}
	if err := guard.fence.err(); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(cfg.Dir, fedFile)); err != nil && !errors.Is(err, os.ErrNotExist) { // the log has caught up
		return err
	}
	return clearLost(cfg.Dir)
}

// checkpointIfAhead takes a checkpoint and drops the log if the state machine is ahead of the
// log and snapshots, as after Feed. Every dropped entry is either applied or uncommitted. The
// checkpoint's index is higher than after, unless that is 0.
func checkpointIfAhead(m *machine, after uint64, store logStore, snapshots raft.SnapshotStore, soleVoter raft.Configuration, t raft.Transport) error {
	last, err := store.LastIndex()
	if err != nil {
		return err
	}
	metas, err := snapshots.List()
	if err != nil {
		return err
	}
	applied := m.state.Applied()
	term := uint64(1)
	if len(metas) > 0 {
		last, term = max(last, metas[0].Index), max(term, metas[0].Term)
	}
	if applied <= last {
		return nil
	}
	if at, err := store.GetUint64(keyTerm); err == nil {
		term = max(term, at)
	} else if !notFound(err) {
		return err
	}
	snapshot, err := m.Snapshot()
	if err != nil {
		return err
	}
	sink, err := snapshots.Create(raft.SnapshotVersionMax, max(applied, after+1), term, soleVoter, 1, t)
	if err != nil {
		return err
	}
	if err := errors.Join(snapshot.Persist(sink), sink.Close()); err != nil {
		return err
	}
	first, err := store.FirstIndex()
	if err != nil || first == 0 {
		return err
	}
	end, err := store.LastIndex()
	if err != nil {
		return err
	}
	return store.DeleteRange(first, end)
}
