// Package documents manages a node's fax documents, combining encrypted storage,
// replication to other nodes and disk space limits.
package documents

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"iter"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sort"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/replica"
)

// DefaultMinFree is the number of bytes that new work leaves free for work in progress.
const DefaultMinFree = 1 << 30

// DefaultCopies is the default number of nodes that store each document.
const DefaultCopies = 2

// defaultCache is the default size of the cache in bytes.
const defaultCache = 1 << 30

// Storage configures document storage.
type Storage struct {
	Copies int              // copies of each document; default DefaultCopies
	Plain  bool             // do not encrypt documents on this node's disk
	Room   diskspace.Limits // MinFree defaults to DefaultMinFree
	Cache  int64            // bytes of documents cached for this node's users; default 1 GiB, negative for none
	// OwnSite makes this node keep no copies for other sites.
	OwnSite bool
}

// Config holds the settings and dependencies of Documents.
type Config struct {
	Name string
	Dir  string // cluster state directory
	Storage
	Ledger *ledger.Ledger
	Island *island.Island

	Listener  net.Listener // accepts document requests from peers
	Dial      func(ctx context.Context, node string) (net.Conn, error)
	Others    func() []string          // live peers
	Members   func() []string          // all other members
	Sites     func() map[string]string // site of each member
	Suspended func(node string) bool   // see replica.Config
	Awaited   func(node string) bool   // likewise
	Branches  func() []string          // likewise
	Traits    func(node string) replica.Traits
	Propose   func(ctx context.Context, c ledger.Command) (ledger.Result, error)
	Resting   func() bool                 // reports whether this node is suspended (disk full)
	Show      func(l presence.Load) error // publishes disk usage to peers
	Logger    *slog.Logger

	BeforeWrite func() error // see cluster.Options
}

// Documents is this node's part of the replicated document store. It is safe for concurrent
// use.
type Documents struct {
	*replica.Replica
	AtRest blob.AtRest // encrypts other fax data with the documents' key
	cfg    Config
	store  *blob.Store
	space  *diskspace.Space
}

// Open opens the document store and starts replication and disk monitoring. The key is
// stored next to the documents, so encryption protects a copy of the documents directory
// but not a discarded disk that holds both.
func Open(cfg Config) (*Documents, error) {
	at := filepath.Join(cfg.Dir, datadir.Documents)
	if err := checkMounted(at, cfg.Ledger); err != nil {
		return nil, err
	}
	key, err := blob.LoadKey(filepath.Join(cfg.Dir, datadir.DocumentsKey), at, !cfg.Plain)
	if err != nil {
		return nil, err
	}
	store, err := blob.Open(blob.Config{Dir: at, Key: key, Seal: !cfg.Plain, Journal: func() bool { return true }, Logger: cfg.Logger})
	if err != nil {
		return nil, err
	}
	cache, err := blob.Open(blob.Config{Dir: filepath.Join(cfg.Dir, datadir.Cache), Key: key, Seal: !cfg.Plain, Logger: cfg.Logger})
	if err != nil {
		return nil, err
	}
	cfg.Room.MinFree = cmp.Or(cfg.Room.MinFree, DefaultMinFree)
	d := &Documents{cfg: cfg, store: store, AtRest: blob.AtRest{Key: key, Seal: !cfg.Plain}}
	d.space = diskspace.Open(diskspace.Config{Node: cfg.Name, Dir: at, Limits: cfg.Room, Used: store.Used, Crossed: d.crossed, Logger: cfg.Logger})
	cacheLimit := func() int64 {
		_, u := d.space.Now()
		return cfg.Room.Spare(u, cache.Used(), cmp.Or(cfg.Cache, defaultCache))
	}
	d.Replica = replica.Open(replica.Config{
		Name: cfg.Name, Store: store, Copies: cfg.Copies, Listener: cfg.Listener, Dial: cfg.Dial, Others: cfg.Others, Members: cfg.Members, Sites: cfg.Sites, Suspended: cfg.Suspended,
		Cache: cache, CacheLimit: cacheLimit, Archived: cfg.Ledger.Archived, Traits: cfg.Traits, Awaited: cfg.Awaited,
		Branches: cfg.Branches, Foreign: d.foreign,
		Alone: d.isIsland, Records: records{d}, Admit: d.admitCopy, Alarm: cfg.Island.Note, Ages: filepath.Join(cfg.Dir, datadir.Orphans), Logger: cfg.Logger,
	})
	return d, nil
}

// Close stops replication and disk monitoring, and empties the store's journal.
func (d *Documents) Close() error {
	defer d.store.Close()
	return errors.Join(d.Replica.Close(), d.space.Close())
}

func (d *Documents) isIsland() bool {
	_, alone := d.cfg.Island.Alone()
	return alone
}

// Admit returns a fax.Full error if this node has no disk space for size more bytes.
func (d *Documents) Admit(size int64) error { return d.space.Admit(size) }

func (d *Documents) admitCopy(size int64) error {
	if d.cfg.BeforeWrite == nil {
		return d.Admit(size)
	}
	return cmp.Or(d.cfg.BeforeWrite(), d.Admit(size))
}

// CanSpare reports whether size bytes of other files leave enough disk space for new documents.
func (d *Documents) CanSpare(size int64) bool { return d.space.CanSpare(size) }

// publishInterval is the time between checks for changed disk usage.
const publishInterval = time.Second

// Run publishes this node's disk usage to its peers until ctx is done.
func (d *Documents) Run(ctx context.Context) {
	var measuring sync.WaitGroup
	defer measuring.Wait()
	loads := make(chan presence.Load, 1)
	measure := func() { loads <- d.load() } // blocks on a stalled network disk, which must still be published
	var shown, measured presence.Load
	for wait, busy := time.Duration(0), false; pause.For(ctx, wait) == nil; wait = publishInterval {
		if !busy {
			measuring.Go(measure)
		}
		select {
		case measured = <-loads:
			busy = false
		case <-time.After(publishInterval / 4):
			busy = true
		}
		now := measured
		if d.cfg.Resting() {
			now.Room = presence.NoRoom
		}
		if now == shown {
			continue
		}
		if err := d.cfg.Show(now); err != nil {
			d.cfg.Logger.Debug("cannot report this node's disk usage to the other nodes", "err", err)
			continue
		}
		if suspended := now.Room == presence.NoRoom; suspended != (shown.Room == presence.NoRoom) {
			d.noteSuspended(suspended)
		}
		shown = now
	}
}

func (d *Documents) load() presence.Load {
	level, u := d.space.Now()
	if u.Total == 0 && d.cfg.Room.Quota == 0 {
		return presence.Load{}
	}
	return presence.Load{Disk: d.cfg.Room.Part(u), Room: level.String()}
}

// crossed logs a change of the disk usage level and adds it to the activity record.
func (d *Documents) crossed(oldLevel, newLevel diskspace.Level, u diskspace.Usage) {
	detail := fmt.Sprintf("documents use %d MiB; the disk has %d of %d MiB free", u.Used>>20, u.Free>>20, u.Total>>20)
	if newLevel > oldLevel {
		d.cfg.Logger.Error("disk is filling up; free some space before new work is rejected", "level", newLevel, "usage", detail)
	} else {
		d.cfg.Logger.Info("disk usage has dropped to a less critical level", "level", newLevel, "usage", detail)
	}
	d.cfg.Island.Note("disk-"+newLevel.String(), d.cfg.Name, detail)
}

// records looks up document references in the ledger and in this node's uncommitted
// commands.
type records struct{ *Documents }

func (r records) Named(hash string) (bool, error) {
	queued, err := r.queuedHashes()
	if err != nil || slices.Contains(queued, hash) {
		return err == nil, err
	}
	return r.cfg.Ledger.NamesDocument(hash)
}

func (r records) Needed(after string) iter.Seq2[string, error] {
	return func(yield func(string, error) bool) {
		queued, err := r.queuedHashes()
		queued = queued[sort.SearchStrings(queued, after+"\x00"):]
		if err != nil {
			yield("", err)
			return
		}
		for hash, err := range r.cfg.Ledger.DocumentHashes(after) {
			for err == nil && len(queued) > 0 && queued[0] <= hash {
				if queued[0] < hash && !yield(queued[0], nil) {
					return
				}
				queued = queued[1:]
			}
			if !yield(hash, err) {
				return
			}
		}
		for _, hash := range queued {
			if !yield(hash, nil) {
				return
			}
		}
	}
}

// queuedHashes returns the sorted hashes of the documents that queued commands reference.
func (d *Documents) queuedHashes() ([]string, error) {
	queued, err := d.cfg.Island.Kept()
	if err != nil {
		return nil, fmt.Errorf("cannot read this node's queue of uncommitted changes: %w", err)
	}
	var hashes []string
	for _, command := range queued {
		switch cmd := command.(type) {
		case ledger.Submit:
			for _, doc := range cmd.Job.Sources() {
				hashes = append(hashes, doc.Hash)
			}
			hashes = append(hashes, cmd.Job.Fax.Hash)
		case ledger.Receive:
			hashes = append(hashes, cmd.Fax.Fax.Hash)
		}
	}
	slices.Sort(hashes)
	return slices.Compact(hashes), nil
}

// Confirm checks that the local ledger is up to date before documents are deleted. It does so
// by committing detail to the activity record, and therefore fails without a quorum.
func (r records) Confirm(ctx context.Context, detail string) error {
	if r.isIsland() {
		return fmt.Errorf("node %s has no quorum, so its ledger may be out of date", r.cfg.Name)
	}
	_, err := r.cfg.Propose(ctx, ledger.Note{Activity: fax.Activity{At: fax.At(time.Now()), Who: r.cfg.Name, Node: r.cfg.Name, What: "documents-removed", Object: r.cfg.Name, Detail: detail}})
	if err == nil && r.isIsland() {
		return fmt.Errorf("node %s lost quorum while confirming that its ledger is up to date", r.cfg.Name)
	}
	return err
}

// noteSuspended records that this node was suspended for a full disk, or has resumed.
func (d *Documents) noteSuspended(suspended bool) {
	if suspended {
		d.cfg.Island.Note("rest", d.cfg.Name, "the disk is full or not responding: the node is suspended from Raft and accepts no new work")
		return
	}
	d.cfg.Island.Note("rested", d.cfg.Name, "the disk accepts writes again")
}
