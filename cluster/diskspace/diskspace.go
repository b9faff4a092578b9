// Package diskspace monitors a node's disk usage and decides whether new work fits.
//
// It checks both the documents' quota and the free space on the disk. New work is rejected
// before either runs out, so that calls in progress can finish. An alarm is raised well
// before that.
package diskspace

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Level classifies disk usage.
type Level int

// Usage levels, from emptiest to fullest.
const (
	Ample  Level = iota
	Tight        // 80% of the quota used, or less than four times MinFree free
	Scarce       // 90% of the quota used, or less than twice MinFree free
	Full         // new work is rejected
)

var levelNames = [...]string{"ample", "tight", "scarce", "full"}

func (l Level) String() string { return levelNames[l] }

// Limits restricts disk usage. MinFree is capped at a twentieth of the disk's size.
type Limits struct {
	Quota   int64 // bytes of documents; 0 for no quota
	MinFree int64 // bytes that new work must leave free
}

const minFreeDivisor = 20

// Level thresholds, in percent of the quota and in multiples of MinFree.
const (
	tightPercent, scarcePercent = 80, 90
	tightFree, scarceFree       = 4, 2
)

// Usage is disk usage in bytes. Total is 0 if the file system cannot be queried.
type Usage struct {
	Used        int64 // by documents
	Free, Total int64 // of the file system
}

// Level rates disk usage u as Ample, Tight, Scarce or Full.
func (l Limits) Level(u Usage) Level {
	level := Ample
	if l.Quota > 0 {
		switch part := float64(u.Used) / float64(l.Quota) * 100; {
		case part >= 100:
			level = Full
		case part >= scarcePercent:
			level = Scarce
		case part >= tightPercent:
			level = Tight
		}
	}
	if least := l.minFree(u); u.Total > 0 {
		switch {
		case u.Free < least:
			level = Full
		case u.Free < scarceFree*least:
			level = max(level, Scarce)
		case u.Free < tightFree*least:
			level = max(level, Tight)
		}
	}
	return level
}

// Spare returns how many bytes, at most limit, a cache may hold without raising the level
// above Ample. cached is the cache's present size, which u.Used does not include.
func (l Limits) Spare(u Usage, cached, limit int64) int64 {
	if l.Quota > 0 {
		limit = min(limit, l.Quota/100*tightPercent-u.Used)
	}
	if u.Total > 0 {
		limit = min(limit, u.Free+cached-(tightFree+1)*l.minFree(u))
	}
	return max(limit, 0)
}

func (l Limits) minFree(u Usage) int64 { return min(l.MinFree, u.Total/minFreeDivisor) }

// Next returns the level for disk usage u, with hysteresis: the previous level is lowered only
// once usage is well below its threshold.
func (l Limits) Next(previous Level, u Usage) Level {
	level := l.Level(u)
	if level >= previous {
		return level
	}
	u.Used += l.Quota / 50
	u.Free -= u.Free / 10
	return min(previous, l.Level(u))
}

// IsFull reports whether err was caused by a full disk.
func IsFull(err error) bool { return fault.DiskFull(err) }

// Explain wraps a disk-full error in a fax.Full error for users. It returns other errors
// unchanged.
func Explain(node string, err error) error {
	if !IsFull(err) {
		return err
	}
	return fmt.Errorf("%w (%w)", fullError(node), err)
}

func fullError(node string) error {
	return fax.Errorf(fax.Full, "the disk of node %s is full; log in at another node, or ask the administrator to free disk space", node)
}

// pollInterval is the time between checks of the disk.
const pollInterval = 10 * time.Second

// Config configures a Space.
type Config struct {
	Node   string // node name, for messages
	Dir    string // a directory on the monitored disk
	Limits Limits
	Used   func() int64 // bytes used by documents
	// Crossed is called when the level changes. It must not block.
	Crossed func(from, to Level, u Usage)
	Logger  *slog.Logger

	free func(dir string) (free, total uint64, err error) // Free, except in tests
}

// Space monitors a disk until it is closed. It is safe for concurrent use.
type Space struct {
	cfg    Config
	cancel context.CancelFunc
	done   sync.WaitGroup

	mu     sync.Mutex
	level  Level
	failed bool // the last query failed and was logged
}

// Open starts monitoring disk usage.
func Open(cfg Config) *Space {
	if cfg.free == nil {
		cfg.free = Free
	}
	if cfg.Crossed == nil {
		cfg.Crossed = func(Level, Level, Usage) {}
	}
	ctx, cancel := context.WithCancel(context.Background())
	s := &Space{cfg: cfg, cancel: cancel}
	s.done.Go(func() { s.watch(ctx) })
	return s
}

// Close stops monitoring the disk. Admit can still be called afterwards.
func (s *Space) Close() error {
	s.cancel()
	s.done.Wait()
	return nil
}

func (s *Space) watch(ctx context.Context) {
	tick := time.NewTicker(pollInterval)
	defer tick.Stop()
	for {
		s.poll()
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// poll updates the disk usage level and calls Config.Crossed if it changed.
func (s *Space) poll() {
	u := s.usage()
	s.mu.Lock()
	from := s.level
	s.level = s.cfg.Limits.Next(from, u)
	to := s.level
	s.mu.Unlock()
	if from != to {
		s.cfg.Crossed(from, to, u)
	}
}

// Now returns the current disk usage and its level.
func (s *Space) Now() (Level, Usage) {
	u := s.usage()
	return s.cfg.Limits.Level(u), u
}

// Part returns how full the disk or the quota is, whichever is fuller, in percent, or 0 if
// unknown.
func (l Limits) Part(u Usage) int {
	part := 0.0
	if u.Total > 0 {
		part = float64(u.Total-u.Free) / float64(u.Total)
	}
	if l.Quota > 0 {
		part = max(part, float64(u.Used)/float64(l.Quota))
	}
	return int(min(max(part, 0), 1) * 100)
}

// usage queries the file system. If that fails, space is assumed to be available, and a
// full disk is noticed only when a write fails.
func (s *Space) usage() Usage {
	u := Usage{Used: s.cfg.Used()}
	free, total, err := s.cfg.free(s.cfg.Dir)
	s.mu.Lock()
	defer s.mu.Unlock()
	if err == nil {
		s.failed = false
		u.Free, u.Total = int64(free), int64(total)
	} else if !s.failed {
		s.failed = true
		if !errors.Is(err, errors.ErrUnsupported) {
			s.cfg.Logger.Warn("cannot read free disk space", "dir", s.cfg.Dir, "err", err)
		}
	}
	return u
}

// Admit returns a fax.Full error if there is no disk space for size more bytes.
func (s *Space) Admit(size int64) error {
	u := s.usage()
	u.Used, u.Free = u.Used+size, u.Free-size
	if s.cfg.Limits.Level(u) < Full {
		return nil
	}
	return fullError(s.cfg.Node)
}

// CanSpare reports whether size bytes that do not count towards the quota can be written before
// free space becomes Scarce.
func (s *Space) CanSpare(size int64) bool {
	u := s.usage()
	u.Free -= size
	return Limits{MinFree: s.cfg.Limits.MinFree}.Level(u) < Scarce
}
