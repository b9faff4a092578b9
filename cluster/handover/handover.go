// Package handover imports a retired node's unreplicated data after its machine has rejoined
// the cluster.
//
// The retired node's directory is in DIR/former (datadir.Retire). The new node compares it
// with the ledger fax by fax and imports the differences (package former). No progress is
// stored: after a crash the comparison starts again. The handover waits while the former
// node is still a member, because it may be running elsewhere.
package handover

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// handedFile marks a retired directory as completely handed over.
const handedFile = "handed-over.json"

// Timing and limits.
const (
	minBackoff       = 250 * time.Millisecond // before the first attempt
	maxBackoff       = 15 * time.Second       // between attempts
	callPollInterval = 2 * time.Second        // while waiting for another node's call to end
	chunkSize        = 64                     // faxes compared per import
	maxImports       = 5                      // imports for a fax that another node is sending concurrently
	maxCachedHashes  = 10_000                 // uploaded hashes cached, because faxes may share a document
	maxNames         = 8                      // accounts or faxes named in a message
)

// Documents is the cluster's document store.
type Documents interface {
	Put(ctx context.Context, content io.Reader) (doc fax.Document, copies int, err error)
	Open(ctx context.Context, hash string) (*blob.Reader, error)
	// Missing returns the referenced documents for which wanted is true and that no live
	// node has.
	Missing(ctx context.Context, wanted func(hash string) bool) ([]string, error)
}

// Config holds the current node's identity and its access to the cluster.
type Config struct {
	Dir       string // data directory
	ID        *peer.Identity
	Ledger    *ledger.Ledger
	Roaming   *roaming.Store
	Documents Documents
	AtRest    blob.AtRest // encrypts received pages
	CallEnds  CallEnds

	CutOff func() bool                     // reports whether the node has no quorum
	Fresh  func(ctx context.Context) error // read barrier
	Agree  func(ctx context.Context, c ledger.Command) (ledger.Result, error)
	Logger *slog.Logger
}

// Machine imports the data of this machine's retired nodes into the cluster.
type Machine struct {
	cfg  Config
	dirs []string // found by TakeUp
	// started holds this run's handovers by directory, so that a retry keeps the results of
	// earlier attempts.
	started map[string]*handover

	mu      sync.Mutex
	pending map[string]string // pending directories and their last error, if any
}

// New returns a Machine, which imports the data of retired nodes (earlier nodes on this
// machine). Call TakeUp and then Run.
func New(cfg Config) *Machine { return &Machine{cfg: cfg, started: map[string]*handover{}} }

// setPending records why a retired node's directory is not imported yet, and reports
// whether the reason changed.
func (m *Machine) setPending(dir, why string) (changed bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.pending == nil {
		m.pending = map[string]string{}
	}
	changed = m.pending[dir] != why
	m.pending[dir] = why
	return changed
}

func (m *Machine) done(dir string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.pending, dir)
}

// Remains describes the retired nodes' data that is still to be imported, or returns "".
func (m *Machine) Remains() string {
	m.mu.Lock()
	defer m.mu.Unlock()
	if len(m.pending) == 0 {
		return ""
	}
	return "data of retired nodes to hand over: " + strings.Join(slices.Sorted(maps.Keys(m.pending)), ", ")
}

// Warnings returns a warning for each retired node whose data cannot be imported yet.
func (m *Machine) Warnings() (warnings []string) {
	m.mu.Lock()
	defer m.mu.Unlock()
	for _, dir := range slices.Sorted(maps.Keys(m.pending)) {
		if why := m.pending[dir]; why != "" {
			warnings = append(warnings, fmt.Sprintf("the cluster may not have all the faxes of a node that formerly ran on this machine (%s): %s", dir, why))
		}
	}
	return warnings
}

// formerDirs returns the unimported data directories of this machine's earlier nodes in this
// cluster. They may be at any depth below parent, because people copy them there from old disks.
func (m *Machine) formerDirs(parent string) (dirs []string, err error) {
	entries, err := os.ReadDir(parent)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	for _, e := range entries {
		dir := filepath.Join(parent, e.Name())
		if !e.IsDir() && parent != m.formerRoot() {
			continue // at the top, a link is followed, and a file such as an archive is reported
		}
		switch _, of, errOwner := datadir.Owner(dir); {
		case errors.Is(errOwner, fs.ErrNotExist): // not a node's directory
			if e.IsDir() {
				nested, errNested := m.formerDirs(dir)
				dirs, err = append(dirs, nested...), cmp.Or(err, errNested)
			}
		case errOwner != nil || of == m.cfg.ID.Cluster: // keep an unreadable directory so that it is reported
			if _, done := Read(dir); !done {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs, err
}

func (m *Machine) formerRoot() string { return filepath.Join(m.cfg.Dir, datadir.Former) }

// Run imports the retired nodes' directories found by TakeUp. It retries until all are
// imported or ctx is done.
func (m *Machine) Run(ctx context.Context) {
	dirs := m.dirs
	for wait := minBackoff; len(dirs) > 0 && pause.For(ctx, wait) == nil; wait = min(2*wait, maxBackoff) {
		dirs = slices.DeleteFunc(dirs, func(dir string) bool {
			err := m.handOver(ctx, dir)
			if err == nil {
				m.done(dir)
				return true
			}
			level := slog.LevelWarn
			if changed := m.setPending(dir, err.Error()); !changed || fax.KindOf(err) == fax.Unavailable { // normal just after startup
				level = slog.LevelDebug
			}
			m.cfg.Logger.Log(ctx, level, "a retired node's data is not imported into the cluster yet; will retry", "directory", dir, "err", err)
			return false
		})
	}
}

func (m *Machine) handOver(ctx context.Context, dir string) (err error) {
	id, err := peer.Load(filepath.Join(dir, datadir.Own, datadir.Identity))
	if err != nil {
		return err
	}
	stopped, _, err := datadir.ReadStopped(dir)
	if err != nil {
		return err
	}
	if err := m.mayHandOver(ctx, id, stopped.Superseded); err != nil {
		return err
	}
	f, err := openFormer(dir, m.cfg.CallEnds, m.cfg.Ledger.Imported, m.cfg.Logger)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Close()) }()
	h := m.started[dir]
	if h == nil {
		h = &handover{Machine: m, diverged: stopped.Unsound, sum: Handed{Node: id.Name, By: m.cfg.ID.Name}, uploaded: map[string]bool{}}
		m.started[dir] = h
	}
	h.f, h.sum.Refused, h.sum.TooOld = f, nil, nil // recomputed by each attempt
	for _, part := range []func(context.Context) error{
		h.readLostEntries, h.repeatProtections, h.importRoaming, h.importReceived, h.importJobs, h.repeatProtections,
		h.importOthers, h.uploadMissing, h.importLostEntries,
	} {
		if err := part(ctx); err != nil {
			return err
		}
	}
	if err := h.finish(ctx); err != nil {
		return err
	}
	delete(m.started, dir)
	return nil
}

// mayHandOver returns an error if a retired node's data must not be imported yet.
func (m *Machine) mayHandOver(ctx context.Context, id *peer.Identity, superseded bool) error {
	if m.cfg.CutOff() {
		return fax.Errorf(fax.Unavailable, "node %s has no quorum; the handover of the faxes resumes automatically when the node reconnects", m.cfg.ID.Name)
	}
	if err := m.cfg.Fresh(ctx); err != nil {
		return err
	}
	nodes, err := m.cfg.Ledger.Nodes()
	if err != nil {
		return err
	}
	self := false
	for _, n := range nodes {
		self = self || n.Name == m.cfg.ID.Name
		if id.Holds(n.Fingerprint) && !superseded {
			return fax.Errorf(fax.Conflict, "node %s is still a member; if it is no longer running anywhere, remove it: faxmeshd remove %s", n.Name, n.Name)
		}
	}
	if !self {
		return fax.Errorf(fax.Unavailable, "node %s has not caught up with the cluster yet", m.cfg.ID.Name)
	}
	return nil
}
