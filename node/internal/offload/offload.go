// Package offload moves old documents from the nodes to an object store, and back.
//
// The ledger records each step before and after it touches the store (see ledger.ObjectState), so a
// crash leaves a surplus copy, never a gap. Each node uploads and drops its own copies, and recalls
// its share of documents. The leader deletes objects, checks samples and compares listings.
// Only reads work without a quorum.
package offload

import (
	"cmp"
	"context"
	"errors"
	"io"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/replica"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/objectstore"
)

const (
	tick       = 2 * time.Second
	restFactor = 10 // a chore rests this many times as long as it worked, up to maxRest
	maxRest    = 10 * time.Minute
	maxBackoff = time.Minute
	transfers  = 8 // in parallel, per chore

	// batchTime limits the requests for a batch. After settleTime none of them can still take effect:
	// S3 rejects a signature after 15 minutes, and the remainder allows for the nodes' clocks.
	batchTime  = 20 * time.Minute
	settleTime = time.Hour
)

// Settings configures the use of an object store.
type Settings struct {
	Bucket objectstore.BasicBucket // nil if there is no store
	Age    time.Duration           // for which documents stay on the nodes
	Recall bool                    // bring all documents back, and delete their objects
}

// Service is one node's part of the work, under one version of the settings.
type Service struct {
	Settings
	extended objectstore.Bucket // Settings.Bucket with all methods
	cluster  *cluster.Cluster
	ledger   *ledger.Ledger
	log      *slog.Logger
	run      uint64 // identifies this node's process

	judged   atomic.Bool // see MayDial
	owned    atomic.Bool // the counter has been that of this node's leader
	health   atomic.Pointer[health]
	compared atomic.Pointer[Comparison] // the last one, while this node leads
	suspects chan string                // documents whose objects a reader has found lost
}

// New returns a Service, which does no work of its own before Run.
func New(c *cluster.Cluster, settings Settings, log *slog.Logger) *Service {
	s := &Service{Settings: settings, cluster: c, ledger: c.Ledger(), log: log, run: c.Position().Run, suspects: make(chan string, ledger.MaxObjects)}
	s.extended = objectstore.Extend(settings.Bucket)
	s.health.Store(&health{})
	return s
}

// Run works until ctx is done.
func (s *Service) Run(ctx context.Context, r chore.Runner) {
	var wg sync.WaitGroup
	defer wg.Wait()
	if s.Bucket != nil {
		wg.Go(func() { s.keepCounter(ctx, r) })
		wg.Go(func() { r.Run(ctx, s.chore("archive-objects", (&archiver{Service: s}).step)) })
		wg.Go(func() { r.Run(ctx, s.chore("recall-objects", (&recaller{Service: s}).step)) })
		wg.Go(func() { r.Run(ctx, s.chore("verify-objects", (&sampler{Service: s}).step)) })
		wg.Go(func() { r.Run(ctx, s.chore("compare-objects", (&comparer{Service: s}).step)) })
		wg.Go(func() { r.Run(ctx, s.chore("delete-objects", s.purge)) })
	}
	s.watch(ctx)
}

// chore returns a chore that runs while the node has a quorum and the store works.
func (s *Service) chore(name string, step func(context.Context, objectstore.Folder) error) chore.Chore {
	usable := func(h *health) bool { _, alone := s.cluster.Alone(); return !alone && h.Folder != "" && h.err == nil }
	return chore.Chore{Name: name, Kind: fax.AlarmStorage, Every: tick, Retry: maxBackoff,
		When: func() bool { return usable(s.health.Load()) },
		Pace: func(took time.Duration) time.Duration { return min(max(tick, restFactor*took), maxRest) },
		Step: func(ctx context.Context) error {
			if h := s.health.Load(); usable(h) { // a probe may have ended since When
				f := s.folder(h.Folder)
				f.Bucket = pacedBucket{f.Bucket, s.cluster}
				return step(replica.InBackground(ctx), f)
			}
			return nil
		}}
}

func (s *Service) folder(name string) objectstore.Folder {
	return objectstore.Folder{Bucket: s.extended, Name: name, Key: s.cluster.Keys().SettingsKey()}
}

// readable returns the cluster's folder. It fails at once during a known outage.
func (s *Service) readable() (objectstore.Folder, error) {
	status, err := s.ledger.ObjectStore()
	if s.Bucket == nil || status.Folder == "" {
		err = cmp.Or(err, errNoStore)
	}
	return s.folder(status.Folder), cmp.Or(err, s.health.Load().err)
}

// Read implements replica.Archive.
func (s *Service) Read(ctx context.Context, hash string, use func(io.Reader, int64) error) error {
	f, err := s.readable()
	if err != nil {
		return err
	}
	if replica.IsBackground(ctx) {
		f.Bucket = pacedBucket{f.Bucket, s.cluster}
	}
	if err = f.Read(ctx, hash, use); errors.Is(err, objectstore.ErrLost) {
		select {
		case s.suspects <- hash:
		default: // a later reader or sample finds it
		}
		return blob.ErrNotFound
	} else if err != nil && ctx.Err() == nil {
		s.log.Warn("cannot fetch a document from the object store", "hash", hash, "err", err)
	}
	return err
}

// A batch holds objects that were read from the ledger at one moment.
type batch []ledger.Object

func (b batch) hashes() (hashes []string) {
	for _, o := range b {
		hashes = append(hashes, o.Hash)
	}
	return hashes
}

func (b batch) where(keep func(ledger.Object) bool) batch {
	return slices.DeleteFunc(slices.Clone(b), func(o ledger.Object) bool { return !keep(o) })
}

func (b batch) in(state ledger.ObjectState) batch {
	return b.where(func(o ledger.Object) bool { return o.State == state })
}

func (b batch) among(hashes []string) batch {
	return b.where(func(o ledger.Object) bool { return slices.Contains(hashes, o.Hash) })
}

// each calls do for the objects in parallel, and divides them by the result: nil or ErrLost. It
// returns the first other error, and gives up after several.
func (b batch) each(ctx context.Context, do func(ctx context.Context, hash string) error) (done, lost batch, err error) {
	ctx, cancel := context.WithTimeout(ctx, batchTime)
	defer cancel()
	var mu sync.Mutex
	var workers sync.WaitGroup
	var next atomic.Int64
	for range min(transfers, len(b)) {
		workers.Go(func() {
			for failed := false; !failed; {
				i := int(next.Add(1)) - 1
				if i >= len(b) {
					return
				}
				result := do(ctx, b[i].Hash)
				mu.Lock()
				switch {
				case result == nil:
					done = append(done, b[i])
				case errors.Is(result, objectstore.ErrLost):
					lost = append(lost, b[i])
				default:
					err, failed = cmp.Or(err, result), true
				}
				mu.Unlock()
			}
		})
	}
	workers.Wait()
	return done, lost, err
}

// move commits a new state for those of the objects that have not changed since they were read.
func (s *Service) move(ctx context.Context, f objectstore.Folder, b batch, to ledger.ObjectState) error {
	if len(b) == 0 {
		return nil
	}
	c := ledger.MoveObjects{Folder: f.Name, Documents: b.hashes(), To: to, At: fax.At(time.Now())}
	c.Again = to == ledger.ObjectDeleting && b[0].State == ledger.ObjectDeleted
	for _, o := range b {
		c.Seen = max(c.Seen, o.Index)
	}
	_, err := s.cluster.Propose(ctx, c)
	if err == nil && to == ledger.ObjectLost {
		s.log.Error("objects are missing or altered in the object store", "documents", len(b))
		s.cluster.Blobs().ReportMisses(c.Documents...)
	}
	return err
}

// walk calls do for each batch of the objects in a state.
func (s *Service) walk(state ledger.ObjectState, do func(batch) error) error {
	for after := ""; ; {
		b, err := s.ledger.ObjectsIn(state, after)
		if len(b) == 0 || err != nil {
			return err
		}
		if err := do(b); err != nil {
			return err
		}
		after = b[len(b)-1].Hash
	}
}
