package consensus

import (
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/internal/progress"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/hashicorp/raft"
)

const (
	checkpointFile = "mark.json"
	maxCheckpoint  = 1 << 20     // bytes
	receivedDir    = "snapshots" // Raft's name for it
)

// checkpoint is a Raft snapshot without data. The state machine is already on disk, so a
// checkpoint records only that it was durable at a log index.
type checkpoint struct {
	raft.SnapshotMeta
	Applied uint64 `json:"applied"` // the last command at or before Index
	Chain   []byte `json:"chain"`   // the hash chain at Applied
}

// snapshotStore implements raft.SnapshotStore. Local snapshots are checkpoints. A snapshot
// from the leader is kept as a file until it has been restored.
type snapshotStore struct {
	dir      string
	state    StateMachine
	log      *disk
	logger   *slog.Logger
	received *raft.FileSnapshotStore
	ending   <-chan struct{} // closed when the node stops; nil if it is not running
	inPlace  bool            // checkpoints are opened only to restore the local state, so no data is needed

	writeCheckpoint func(data []byte) error // writes durably; replaced in tests
}

func openSnapshotStore(dir string, state StateMachine, log *disk, l *logger) (*snapshotStore, error) {
	received, err := raft.NewFileSnapshotStoreWithLogger(dir, 1, l)
	if err != nil {
		return nil, err
	}
	m := &snapshotStore{dir: dir, state: state, log: log, logger: l.log, received: received}
	m.writeCheckpoint = func(data []byte) error { return durable.WriteFile(filepath.Join(dir, checkpointFile), data, 0o600) }
	return m, m.sweep()
}

// sweep removes partial snapshots left by a crash.
func (s *snapshotStore) sweep() error {
	found, err := os.ReadDir(filepath.Join(s.dir, receivedDir))
	for _, f := range found {
		if strings.HasSuffix(f.Name(), ".tmp") {
			err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, receivedDir, f.Name())))
		}
	}
	return err
}

func (s *snapshotStore) current() (*checkpoint, error) {
	f, err := os.Open(filepath.Join(s.dir, checkpointFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read checkpoint: %w", err)
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, maxCheckpoint))
	if err != nil {
		return nil, fmt.Errorf("read checkpoint: %w", err)
	}
	m := new(checkpoint)
	text, ok := stripChecksum(data, func(text []byte) uint32 { return sumOfValue(nil, text) })
	if !ok || json.Unmarshal(text, m) != nil || len(m.Chain) != len([32]byte{}) || m.Applied > m.Index {
		return nil, fmt.Errorf("%w: checkpoint %s", durable.ErrDamaged, f.Name())
	}
	return m, nil
}

// newCheckpoint returns a checkpoint at meta.Index, given the state machine's applied index
// and chain hash. If the state machine is already past meta.Index, the checkpoint's hash is
// unknown and left zero.
func newCheckpoint(meta raft.SnapshotMeta, applied uint64, chain [32]byte) checkpoint {
	if applied > meta.Index {
		applied, chain = meta.Index, [32]byte{}
	}
	return checkpoint{SnapshotMeta: meta, Applied: applied, Chain: chain[:]}
}

// newest returns either the local checkpoint (a snapshot without data) or the snapshot
// received from the leader, whichever is newer. The other result is nil; both are if neither
// exists.
func (s *snapshotStore) newest() (*checkpoint, *raft.SnapshotMeta, error) {
	m, err := s.current()
	if err != nil {
		return nil, nil, err
	}
	files, err := s.received.List()
	if err != nil {
		return nil, nil, fmt.Errorf("cannot list the received Raft snapshots: %w", err)
	}
	if len(files) > 0 && (m == nil || later(files[0], &m.SnapshotMeta)) {
		return nil, files[0], nil
	}
	return m, nil, nil
}

func later(a, b *raft.SnapshotMeta) bool {
	return a.Term > b.Term || a.Term == b.Term && a.Index > b.Index
}

// List returns only the newest snapshot. Older ones are useless, because the log entries
// after them may have been compacted.
func (s *snapshotStore) List() ([]*raft.SnapshotMeta, error) {
	m, file, err := s.newest()
	switch {
	case err != nil:
		return nil, err
	case m != nil:
		return []*raft.SnapshotMeta{&m.SnapshotMeta}, nil
	case file != nil:
		return []*raft.SnapshotMeta{file}, nil
	}
	return nil, nil
}

// Create starts a snapshot. If the returned sink receives data, it stores a snapshot from the
// leader; otherwise it stores a checkpoint (a snapshot without data).
func (s *snapshotStore) Create(version raft.SnapshotVersion, index, term uint64, members raft.Configuration, membersIndex uint64, t raft.Transport) (raft.SnapshotSink, error) {
	meta := raft.SnapshotMeta{Version: version, ID: fmt.Sprintf("mark-%d-%d", term, index), Index: index, Term: term,
		Configuration: members, ConfigurationIndex: membersIndex}
	receive := func() (raft.SnapshotSink, error) {
		return s.received.Create(version, index, term, members, membersIndex, t)
	}
	return &sink{store: s, meta: meta, receive: receive}, nil
}

// put makes m the current checkpoint. The state machine must be synced up to m's index.
func (s *snapshotStore) put(m checkpoint) error {
	data, err := json.Marshal(m)
	if err != nil {
		return fmt.Errorf("encode checkpoint: %w", err)
	}
	data = binary.BigEndian.AppendUint32(data, sumOfValue(nil, data))
	return s.log.guard.write("write checkpoint", func() error {
		if err := s.writeCheckpoint(data); err != nil {
			return err
		}
		files, err := s.received.List()
		for _, f := range files {
			if !later(f, &m.SnapshotMeta) {
				err = errors.Join(err, os.RemoveAll(filepath.Join(s.dir, receivedDir, f.ID)))
			}
		}
		return err
	})
}

// settle replaces an already restored snapshot from the leader with a checkpoint (a snapshot
// without data).
func (s *snapshotStore) settle(meta raft.SnapshotMeta) error {
	applied, chain, err := s.state.Sync()
	if err != nil {
		return err
	}
	old, err := s.current()
	if err != nil || old != nil && !later(&meta, &old.SnapshotMeta) {
		return err
	}
	meta.ID = fmt.Sprintf("mark-%d-%d", meta.Term, meta.Index)
	return s.put(newCheckpoint(meta, applied, chain))
}

// Open opens a snapshot for reading. If id names a checkpoint, which has no data, Open
// snapshots the current state instead.
func (s *snapshotStore) Open(id string) (*raft.SnapshotMeta, io.ReadCloser, error) {
	if !strings.HasPrefix(id, "mark-") {
		meta, r, err := s.received.Open(id)
		if err != nil {
			return nil, nil, err
		}
		return meta, receivedState{r, *meta}, nil
	}
	m, err := s.current()
	if err != nil {
		return nil, nil, err
	}
	if m == nil {
		return nil, nil, fmt.Errorf("snapshot %s not found", id)
	}
	return s.live(m)
}

// receivedState is the data of a received snapshot.
type receivedState struct {
	io.ReadCloser
	meta raft.SnapshotMeta
}

type sink struct {
	store      *snapshotStore
	meta       raft.SnapshotMeta
	receive    func() (raft.SnapshotSink, error)
	file       raft.SnapshotSink // created at the first Write
	meter      *progress.Meter   // counts the bytes written to file
	stopMeter  func()
	checkpoint *checkpoint
	over       bool
}

func (s *sink) ID() string {
	if s.file != nil {
		return s.file.ID()
	}
	return s.meta.ID
}

func (s *sink) Write(p []byte) (n int, err error) {
	if s.file == nil {
		if s.file, err = s.receive(); err != nil {
			return 0, fmt.Errorf("receive snapshot: %w", err)
		}
		s.meter, s.stopMeter = progress.Log(s.store.logger, "receiving a copy of the ledger from the leader")
		s.meter.Transfer("downloading", ledger.SnapshotSize(p))
	}
	s.meter.Add(int64(len(p)))
	return s.file.Write(p)
}

// Close saves the snapshot durably as the newest one.
func (s *sink) Close() error {
	switch {
	case s.file != nil:
		defer s.stopMeter()
		return s.file.Close()
	case s.over:
		return nil
	case s.checkpoint == nil:
		return errors.New("empty snapshot")
	}
	s.over = true
	return s.store.put(*s.checkpoint)
}

func (s *sink) Cancel() error {
	s.over = true
	if s.file != nil {
		s.stopMeter()
		return s.file.Cancel()
	}
	return nil
}

// syncPoint is the raft.FSMSnapshot of the local state: its index and hash.
type syncPoint struct {
	applied  uint64
	chain    [32]byte
	unsynced *machine // to sync before the checkpoint is written, or nil
}

func (m syncPoint) Persist(to raft.SnapshotSink) error {
	s, ok := to.(*sink)
	if !ok {
		return fmt.Errorf("cannot store a Raft checkpoint: the snapshot sink has the unexpected type %T", to)
	}
	if m.unsynced != nil {
		if _, err := m.unsynced.sync(); err != nil {
			return err
		}
	}
	// A state filled by the feed may be durably ahead of the log.
	made := newCheckpoint(s.meta, m.applied, m.chain)
	s.checkpoint = &made
	return nil
}

func (syncPoint) Release() {}
