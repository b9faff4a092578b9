package consensus

import (
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/hashicorp/raft"
)

// Entry is a committed command.
type Entry struct {
	Index uint64
	Data  []byte
}

// StateMachine applies commands and persists its own state.
type StateMachine interface {
	// Check validates a command before it is added to the log.
	Check(data []byte) error
	// ApplyBatch applies entries in order and returns one result each. Entries at or below
	// Applied have no effect. An error stops the node, permanently or until the disk has
	// free space.
	ApplyBatch([]Entry) ([][]byte, error)
	// Applied returns the index of the last durably applied entry.
	Applied() uint64
	// Sync makes all applied entries durable, and returns the applied index and the hash
	// chain up to it.
	Sync() (applied uint64, chain [32]byte, err error)
	// Snapshot captures the current state without blocking further commands.
	Snapshot() (Snapshot, error)
	// Restore replaces the state with a snapshot, unless the state is already as new.
	Restore(io.Reader) error
}

// prober is implemented by a StateMachine that can test its disk, to tell a slow call from
// a hung disk.
type prober interface {
	// Probe makes a small synced write to the state's disk.
	Probe() error
}

// probe returns a function that tests the state machine's disk, or nil if there is none. The test
// distinguishes a slow operation from a hung disk.
func (m *machine) probe() func() error {
	if p, ok := m.state.(prober); ok {
		return p.Probe
	}
	return nil
}

// positioner is implemented by a StateMachine whose Sync is slow, and may run beside ApplyBatch.
type positioner interface {
	// position returns the results of Sync without syncing.
	position() (applied uint64, chain [32]byte)
}

var (
	_ prober     = overLedger{}
	_ positioner = overLedger{}
)

// Snapshot is a copy of the state to be sent to another node.
type Snapshot interface {
	io.WriterTo
	Size() int64     // number of bytes that WriteTo writes
	Applied() uint64 // index of the last entry included
	Release()
}

// OverLedger adapts a ledger to StateMachine. Decode its results with ledger.DecodeResult.
func OverLedger(l *ledger.Ledger) StateMachine { return overLedger{l} }

type overLedger struct{ ledger *ledger.Ledger }

func (o overLedger) Sync() (uint64, [32]byte, error) { return o.ledger.Sync() }

func (o overLedger) Probe() error { return o.ledger.Probe() }

func (o overLedger) Check(data []byte) error {
	_, err := ledger.Decode(data)
	return err
}

func (o overLedger) Applied() uint64 {
	index, _ := o.ledger.Applied()
	return index
}

func (o overLedger) position() (uint64, [32]byte) { return o.ledger.Applied() }

func (o overLedger) Restore(r io.Reader) error { return o.ledger.RestoreAhead(r) }

func (o overLedger) Snapshot() (Snapshot, error) { return o.ledger.Snapshot() }

func (o overLedger) ApplyBatch(entries []Entry) ([][]byte, error) {
	commands := make([]ledger.Entry, len(entries))
	for i, e := range entries {
		commands[i] = ledger.Entry(e)
	}
	results, err := o.ledger.ApplyBatch(commands)
	if err != nil {
		return nil, err
	}
	encoded := make([][]byte, len(results))
	for i, r := range results {
		if encoded[i], err = ledger.EncodeResult(r); err != nil {
			return nil, fmt.Errorf("cannot encode the result of Raft log entry %d: %w", r.Index, err)
		}
	}
	return encoded, nil
}

// machine adapts a StateMachine to raft.FSM. An FSM cannot report a failure to Raft, so
// after a failure machine ignores all entries and leaves the stored state unchanged.
type machine struct {
	state     StateMachine
	snapshots *snapshotStore
	guard     *guard
	installs  *installs
	onCommit  func(index, term uint64) // called with a batch's last entry before it is applied
}

// ApplyBatch returns each command's result, or the error that stopped the node.
func (m *machine) ApplyBatch(logs []*raft.Log) []any {
	if last := len(logs) - 1; last >= 0 {
		m.onCommit(logs[last].Index, logs[last].Term)
	}
	answers := make([]any, len(logs))
	var entries []Entry
	var places []int
	for i, l := range logs {
		if l.Type == raft.LogCommand {
			entries = append(entries, Entry{l.Index, l.Data})
			places = append(places, i)
		}
	}
	if len(entries) == 0 {
		return answers
	}
	results, err := m.apply(entries)
	for k, i := range places {
		if err != nil {
			answers[i] = err
		} else {
			answers[i] = results[k]
		}
	}
	return answers
}

func (m *machine) apply(entries []Entry) ([][]byte, error) {
	var results [][]byte
	err := m.guard.writeProbing(m.probe(), "apply commands", func() (err error) {
		results, err = m.state.ApplyBatch(entries)
		return err
	})
	if err != nil {
		return nil, err
	}
	m.installs.progressed()
	return results, nil
}

func (m *machine) Apply(l *raft.Log) any { return m.ApplyBatch([]*raft.Log{l})[0] }

// Snapshot returns a checkpoint of the state. Raft applies no command meanwhile, so the sync is
// left to the checkpoint's Persist if the state machine allows that.
func (m *machine) Snapshot() (raft.FSMSnapshot, error) {
	p, ok := m.state.(positioner)
	if !ok {
		return m.sync()
	}
	at := syncPoint{unsynced: m}
	at.applied, at.chain = p.position()
	return at, nil
}

func (m *machine) sync() (raft.FSMSnapshot, error) {
	var at syncPoint
	err := m.guard.writeProbing(m.probe(), "sync state", func() (err error) {
		at.applied, at.chain, err = m.state.Sync()
		return err
	})
	if err != nil {
		return nil, err
	}
	return at, nil
}

func (m *machine) Restore(r io.ReadCloser) error {
	source := r
	for {
		outer, wrapped := source.(raft.ReadCloserWrapper)
		if !wrapped {
			break
		}
		source = outer.WrappedReadCloser()
	}
	if _, own := source.(*liveState); own {
		return nil // the snapshot is of this very state
	}
	before := m.state.Applied()
	err := m.state.Restore(r)
	if file, ok := source.(receivedState); ok && err == nil {
		err = m.snapshots.settle(file.meta)
	}
	if err != nil {
		m.guard.fence.stop(err)
		return err
	}
	m.installs.installed(before, m.state.Applied())
	return nil
}
