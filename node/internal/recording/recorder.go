// Package recording captures the packets of selected calls as pcap files.
//
// A recording stays on the node that handled the call. It is a directory of encrypted segments,
// and counts only once its index has been written. Plans are not in the ledger either, so a
// cut-off site can record, and no backup or restore brings a recording back.
package recording

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

const (
	lifetime  = 72 * time.Hour
	maxStored = 1 << 30 // bytes; the oldest recordings make room

	// A change of format gets new names, so a release discards the recordings of another.
	planFile, indexFile = "plan.v1", "index.v1"
)

// Config configures a Recorder. All fields are required.
type Config struct {
	Node, Dir string
	KeyDir    string                 // outside Dir
	Admit     func(size int64) error // fails if the disk has no room
	Deleted   func(faxID string) bool
	HasTrunk  func(line string) bool                 // for Plan.Line
	Involves  func(c calls.Call, number string) bool // for Plan.Number
	Log       *slog.Logger
}

// Recorder holds a node's plan and recordings. It is safe for concurrent use.
type Recorder struct {
	cfg     Config
	writing sync.WaitGroup
	saving  sync.Mutex // orders the writes of planFile

	keying sync.Mutex
	key    *blob.Key // nil until first used

	mu     sync.Mutex // never held during a write, since calls wait for it
	plan   calls.ActivePlan
	stored []Index // oldest first
}

// Index describes a stored recording.
type Index struct {
	calls.Recording
	Faxes    []string // whose pages it may hold
	Hash     string   // SHA-256 of the pcap file
	Segments int
}

// Open loads the plan and the recordings, and removes those that a crash left unfinished. Damage
// is only logged, because a diagnostic must not keep a node from starting.
func Open(cfg Config) *Recorder {
	r := &Recorder{cfg: cfg}
	entries, err := os.ReadDir(cfg.Dir)
	if !errors.Is(err, fs.ErrNotExist) {
		r.warn(err)
	}
	for _, e := range entries {
		var x Index
		if e.Name() == planFile {
			r.warn(r.readJSON(planFile, &r.plan))
		} else if r.readJSON(filepath.Join(e.Name(), indexFile), &x) == nil && x.Call.ID == e.Name() {
			r.stored = append(r.stored, x)
		} else {
			r.warn(r.remove(e.Name()))
		}
	}
	if r.key == nil { // damaged, or no longer needed
		r.warn(disk.RemoveAll(cfg.KeyDir))
	}
	return r
}

// Wait returns when the recordings of all calls are on disk.
func (r *Recorder) Wait() { r.writing.Wait() }

// Chore deletes old recordings and those of deleted faxes.
func (r *Recorder) Chore() chore.Chore {
	return chore.Chore{Name: "delete-recordings", First: chore.AtOnce, Every: time.Minute, Step: func(context.Context) error { return r.sweep() }}
}

func (r *Recorder) sweep() (failure error) {
	count, size := 0, int64(0)
	for _, x := range slices.Backward(r.all()) {
		if !r.gone(x) && count < calls.MaxRecordings && size+x.Size <= maxStored {
			count, size = count+1, size+x.Size
		} else if err := r.remove(x.Call.ID); err != nil {
			failure = err
		} else {
			r.mu.Lock()
			r.stored = slices.DeleteFunc(r.stored, func(y Index) bool { return y.Call.ID == x.Call.ID })
			r.mu.Unlock()
		}
	}
	return failure
}

func (r *Recorder) all() []Index {
	r.mu.Lock()
	defer r.mu.Unlock()
	return slices.Clone(r.stored)
}

func (r *Recorder) gone(x Index) bool {
	return !time.Now().Before(x.Expires.Time()) || slices.ContainsFunc(x.Faxes, r.cfg.Deleted)
}

// setPlan replaces the plan. The zero Plan stops recording, except for calls in progress.
func (r *Recorder) setPlan(p calls.Plan) {
	r.mu.Lock()
	r.plan = calls.ActivePlan{Node: r.cfg.Node, Plan: p, Left: p.Calls, Until: fax.At(time.Now().Add(time.Duration(p.Hours) * time.Hour))}
	r.mu.Unlock()
	r.savePlan()
}

func (r *Recorder) activePlan() (calls.ActivePlan, bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.plan, r.plan.Left > 0 && time.Now().Before(r.plan.Until.Time())
}

// savePlan lets the plan outlast a restart. If it cannot, the restart ends recording.
func (r *Recorder) savePlan() {
	r.saving.Lock()
	defer r.saving.Unlock()
	if p, active := r.activePlan(); !active || r.warn(r.writeJSON(planFile, p)) {
		r.warn(r.remove(planFile))
	}
}

// claim reports whether the plan selects c, and if so counts the call.
func (r *Recorder) claim(c calls.Call) bool {
	p, active := r.activePlan()
	if !active || !Selects(p.Plan.Line, c.Node, c.Line) || p.Plan.Number != "" && !r.cfg.Involves(c, p.Plan.Number) {
		return false
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.plan.Plan != p.Plan || r.plan.Left == 0 {
		return false
	}
	r.plan.Left--
	return true
}

// Selects reports whether pattern, the Line of a plan, stands for the given line.
func Selects(pattern, node, line string) bool {
	return slices.ContainsFunc([]string{"", node, line, node + "/" + line}, func(s string) bool { return strings.EqualFold(s, pattern) })
}

func segmentFile(id string, n int) string { return filepath.Join(id, strconv.Itoa(n)) }

// seal loads or creates the key. Recordings have their own, since a node that stores documents
// unencrypted has no other.
func (r *Recorder) seal() (_ blob.AtRest, err error) {
	r.keying.Lock()
	defer r.keying.Unlock()
	if r.key == nil {
		if err = durable.MkdirAll(r.cfg.KeyDir, 0o700); err == nil {
			r.key, err = blob.LoadKey(filepath.Join(r.cfg.KeyDir, "key"), r.cfg.KeyDir, true)
		}
	}
	return blob.AtRest{Key: r.key, Seal: true}, err
}

func (r *Recorder) read(name string) ([]byte, error) {
	data, err := os.ReadFile(filepath.Join(r.cfg.Dir, name))
	if err != nil {
		return nil, fmt.Errorf("cannot read the recording: %w", err)
	}
	seal, err := r.seal()
	if err != nil {
		return nil, err
	}
	return seal.Opened(data)
}

func (r *Recorder) readJSON(name string, v any) error {
	data, err := r.read(name)
	if err != nil {
		return err
	}
	return json.Unmarshal(data, v)
}

func (r *Recorder) write(name string, data []byte) error {
	path := filepath.Join(r.cfg.Dir, name)
	seal, err := r.seal()
	if err != nil {
		return err
	}
	sealed, err := seal.Sealed(data)
	if err = errors.Join(err, durable.MkdirAll(filepath.Dir(path), 0o700)); err != nil {
		return err
	}
	return durable.WriteFile(path, sealed, 0o600)
}

func (r *Recorder) writeJSON(name string, v any) error {
	data, err := json.Marshal(v)
	if err != nil {
		return err
	}
	return r.write(name, data)
}

func (r *Recorder) remove(name string) error { return disk.RemoveAll(filepath.Join(r.cfg.Dir, name)) }

// warn logs err unless it is nil.
func (r *Recorder) warn(err error) (failed bool) {
	if err != nil {
		r.cfg.Log.Warn("cannot access the call recordings", "err", err)
	}
	return err != nil
}
