package consensus

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// Log size limits in bytes.
const (
	// checkpointBytes is the log growth that triggers a checkpoint regardless of the entry
	// count. Entries after the checkpoint are read into memory at startup. With entries of
	// usual size, snapshotThreshold is reached first.
	checkpointBytes = 32 << 20
	// trailingBytes limits, together with trailingLogs, how much of the log is kept before
	// a checkpoint for slow followers. A follower that needs more gets a snapshot (see
	// transfers).
	trailingBytes = 64 << 20
	// segmentBytes is the granularity of this accounting.
	segmentBytes = 1 << 20
	// entryOverhead is the size of an entry without its command.
	entryOverhead = 64
)

// growth tracks the size of recently written log entries.
type growth struct {
	due chan struct{} // signals that a checkpoint is due

	mu       sync.Mutex
	unmarked int64     // bytes since the last signal
	total    int64     // bytes since startup
	recent   []segment // oldest first; covers at least trailingBytes
}

// segment holds the number and total size of consecutive log entries.
type segment struct {
	entries uint64
	size    int64
}

func newGrowth() *growth { return &growth{due: make(chan struct{}, 1)} }

// stored adds newly written log entries to the size statistics.
func (g *growth) stored(entries []*raft.Log) {
	g.mu.Lock()
	defer g.mu.Unlock()
	for _, e := range entries {
		size := int64(len(e.Data) + len(e.Extensions))
		g.unmarked += size
		g.addLocked(size + entryOverhead)
	}
	if g.unmarked < checkpointBytes {
		return
	}
	g.unmarked = 0
	select {
	case g.due <- struct{}{}:
	default:
	}
}

func (g *growth) addLocked(size int64) {
	g.total += size
	if n := len(g.recent); n == 0 || g.recent[n-1].size >= segmentBytes {
		g.recent = append(g.recent, segment{})
	}
	last := &g.recent[len(g.recent)-1]
	last.entries++
	last.size += size
	if len(g.recent) > 2*trailingBytes/segmentBytes {
		g.recent = append(g.recent[:0], g.recent[len(g.recent)/2:]...)
	}
}

// seed initializes the size statistics for an existing log, assuming equally large entries
// that fill the file. Free pages make this an overestimate.
func (g *growth) seed(entryCount, entriesSinceCheckpoint uint64, fileSize int64) {
	if entryCount == 0 || fileSize <= 0 {
		return
	}
	each := max(fileSize/int64(entryCount), 1)
	g.mu.Lock()
	defer g.mu.Unlock()
	left := min(entryCount, trailingLogs)
	for per := max(uint64(segmentBytes/each), 1); left > 0 && len(g.recent) <= trailingBytes/segmentBytes; {
		n := min(per, left)
		g.recent = append(g.recent, segment{entries: n, size: int64(n) * each})
		left -= n
	}
	g.unmarked = int64(min(entriesSinceCheckpoint, entryCount)) * each
}

// trailing returns how many of the newest log entries compaction keeps, limited by
// trailingLogs and trailingBytes.
func (g *growth) trailing() (entries uint64) {
	g.mu.Lock()
	defer g.mu.Unlock()
	size := int64(0)
	for i := len(g.recent) - 1; i >= 0; i-- {
		if size += g.recent[i].size; size > trailingBytes {
			return min(max(entries, 1), trailingLogs)
		}
		entries += g.recent[i].entries
	}
	return trailingLogs
}

// written returns the bytes added to the log since startup.
func (g *growth) written() int64 {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.total
}

func (n *Node) measureLog(path string) error {
	first, err := n.disk.FirstIndex()
	if err != nil {
		return fmt.Errorf("cannot read the first index of the Raft log: %w", err)
	}
	last, err := n.disk.LastIndex()
	if err != nil {
		return fmt.Errorf("cannot read the last index of the Raft log: %w", err)
	}
	mark, err := n.snapshots.current()
	if err != nil {
		return err
	}
	info, err := os.Stat(path)
	if err != nil {
		return fmt.Errorf("cannot read the size of the Raft log: %w", err)
	}
	if first == 0 || last < first {
		return nil
	}
	marked := first - 1
	if mark != nil {
		marked = min(max(mark.Index, marked), last)
	}
	n.disk.growth.seed(last-first+1, last-marked, info.Size())
	return nil
}

// checkpointLoop takes a checkpoint every checkpointBytes of log growth.
func (n *Node) checkpointLoop() {
	for {
		select {
		case <-time.After(snapshotInterval):
			n.unmarkFed()
		case <-n.disk.growth.due:
			n.updateTrailing()
			n.checkpointNow()
		case <-n.fence.failed:
			return
		case <-n.life.closing:
			return
		}
	}
}

// updateTrailing sets how many entries Raft keeps after compaction (TrailingLogs), based on
// their current sizes.
func (n *Node) updateTrailing() {
	n.life.mu.Lock()
	defer n.life.mu.Unlock()
	if n.life.ended {
		return
	}
	c := n.raft().ReloadableConfig()
	if entries := n.disk.growth.trailing(); entries != c.TrailingLogs {
		c.TrailingLogs = entries
		if err := n.raft().ReloadConfig(c); err != nil {
			n.log.log.Warn("cannot compact the Raft log further", "err", fmt.Errorf("cannot change how many Raft log entries are kept: %w", err))
		}
	}
}

// checkpointNow takes a checkpoint, and returns early if Raft shuts down. A failure is only
// logged, because the next checkpoint makes up for it.
func (n *Node) checkpointNow() {
	r := n.raft()
	made := make(chan error, 1)
	go func() { made <- r.Snapshot().Error() }()
	select {
	case err := <-made:
		if err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) && !errors.Is(err, raft.ErrRaftShutdown) {
			n.log.log.Warn("cannot take a Raft checkpoint; until a later attempt succeeds, this node needs more memory when it restarts", "err", err)
		}
	case <-r.stopped:
	}
}
