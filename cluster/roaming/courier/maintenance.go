package courier

import (
	"bytes"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// Intervals and limits of periodic maintenance.
const (
	maintainEvery  = time.Minute     // ±25% jitter
	checkEvery     = time.Hour       // between digest comparisons
	sweepEvery     = time.Hour       // between tombstone purges
	wipeEvery      = 5 * time.Second // minimum time between wipes of deleted data
	maxClockOffset = 5 * time.Second // clock offset at which other nodes may soon hold back writes
)

var errDigests = errors.New("malformed digests")

// maintainLoop compares digests and purges old tombstones. It compares with the other nodes
// round-robin, so that none is skipped for long.
func (c *Courier) maintainLoop() {
	var checked, swept time.Time
	turn := rand.N(1 << 16) // random start, so that nodes do not all pick the same peer
	for pause.For(c.ctx, maintainEvery*3/4+rand.N(maintainEvery/2)) == nil {
		now := time.Now()
		c.mu.Lock()
		soon := c.recheck
		c.mu.Unlock()
		if others := c.cfg.Others(); len(others) > 0 && (soon || now.Sub(checked) >= checkEvery) {
			turn++
			compared, err := c.check(slices.Sorted(slices.Values(others))[turn%len(others)])
			if err != nil && c.ctx.Err() == nil {
				c.cfg.Logger.Debug("cannot compare profiles and address books with another node", "err", err)
			}
			if compared {
				checked = now
			}
		}
		if now.Sub(swept) >= sweepEvery {
			swept = now
			if n, err := c.cfg.Store.Sweep(now, c.knownToAll()); err != nil {
				c.cfg.Logger.Error("cannot purge old deletion markers from profiles and address books", "err", err)
			} else if n > 0 {
				c.cfg.Logger.Info("purged old tombstones", "count", n)
			}
		}
	}
}

// wipeLoop overwrites deleted data on this node's disk soon after each deletion.
func (c *Courier) wipeLoop() {
	for {
		select {
		case <-c.cfg.Store.Deleted():
		case <-c.ctx.Done():
			return
		}
		if err := c.cfg.Store.Wipe(c.ctx); err != nil && c.ctx.Err() == nil {
			c.cfg.Logger.Error("cannot wipe deleted profile and address book data from this node's disk; will retry after the next deletion", "err", err)
		}
		if pause.For(c.ctx, wipeEvery) != nil {
			return
		}
	}
}

// Clock is like SetClockOffsets for other nodes that all have the same offset.
func (c *Courier) Clock(offset time.Duration) { c.SetClockOffsets(offset, offset) }

// SetClockOffsets records how far the median and the fastest of the nodes' clocks are ahead of this
// node's. Once this node agrees with the median, writes that are future-dated by every clock get new
// timestamps.
func (c *Courier) SetClockOffsets(median, fastest time.Duration) {
	if err := c.checkClock(time.Now(), median, fastest); err != nil {
		c.cfg.Logger.Error("cannot correct profile and address book timestamps that were written while the clock was wrong", "err", err)
	}
}

func (c *Courier) checkClock(now time.Time, off, fastest time.Duration) error {
	before := time.Duration(c.clockOffset.Swap(int64(off)))
	if off.Abs() > maxClockOffset {
		if before.Abs() <= maxClockOffset {
			c.cfg.Alarm("clock-wrong", c.cfg.Name, fmt.Sprintf(
				"the other nodes' clocks are %v ahead of this node's; "+
					"profile and address book changes are held back until the clock is corrected",
				off.Round(time.Second)))
		}
		return nil
	}
	// If most clocks are slow, so is the median. Backdated by it, a write would lose to the value it replaced.
	is, err := c.cfg.Store.Ahead(now.Add(max(fastest, 0)))
	if err != nil || !is {
		return err
	}
	c.cfg.Alarm("clock-corrected", c.cfg.Name, "this node's clock was ahead; the changes made in that time get new timestamps")
	return c.cfg.Store.Settle(now)
}

// knownToAll returns a function that reports whether every member is known to have a write.
func (c *Courier) knownToAll() func(roaming.Mark) bool {
	members := c.cfg.Members()
	c.mu.Lock()
	defer c.mu.Unlock()
	var all []roaming.Vector
	for _, node := range members {
		all = append(all, c.seen[node]) // nil covers nothing
	}
	return func(m roaming.Mark) bool {
		return !slices.ContainsFunc(all, func(v roaming.Vector) bool { return !v.Covers(m) })
	}
}

// serveDigests returns the record checksums and the version vector, or nothing if the request is
// the SHA-256 of those checksums. Release 0.5 sends no hash and ignores one.
func (c *Courier) serveDigests(_ context.Context, _ string, theirs []byte) ([]byte, error) {
	all, v, err := c.cfg.Store.Digests()
	if err != nil {
		return nil, err
	}
	if sum := sha256.Sum256(all); bytes.Equal(sum[:], theirs) {
		return nil, nil
	}
	return append(all, roaming.Page{Wall: fax.At(time.Now()), Vector: v}.Encode()...), nil
}

// check compares record checksums with node and repairs any differences, which indicate data
// loss or a bug. It skips the comparison and returns false if the two nodes' version vectors
// differ.
func (c *Courier) check(node string) (compared bool, err error) {
	own, v, err := c.cfg.Store.Digests()
	if err != nil {
		return false, err
	}
	sum := sha256.Sum256(own)
	answer, err := c.call(node, methodDigests, sum[:])
	if err != nil {
		return false, err
	}
	if len(answer) == 0 { // the same as ours
		answer = slices.Concat(own, roaming.Page{Vector: v}.Encode())
	}
	if len(answer) < roaming.MaxDigests {
		return false, errDigests
	}
	p, err := roaming.DecodePage(answer[roaming.MaxDigests:])
	if err != nil || v.Behind(p.Vector) || p.Vector.Behind(v) {
		return false, err
	}
	which, n := roaming.Differing(own, answer[:roaming.MaxDigests])
	c.mu.Lock()
	c.recheck = false
	c.mu.Unlock()
	if n == 0 {
		return true, nil
	}
	c.cfg.Alarm("roaming-repaired", node, fmt.Sprintf(
		"profiles and address books differed between nodes %s and %s (%d of %d checksums did not match) "+
			"and are being merged; check the disks of both nodes",
		c.cfg.Name, node, n, 8*len(which)))
	return true, c.repair(node, which)
}

// repair fetches and merges node's records in the given hash buckets.
func (c *Courier) repair(node string, which *roaming.Buckets) error {
	after := ""
	for c.ctx.Err() == nil {
		p, err := caller(c.call).page(node, methodCopy, roaming.Want{Buckets: which, After: after}.Encode())
		if err != nil {
			return err
		}
		if err := c.merge(p); err != nil {
			return err
		}
		if !p.More {
			return nil
		}
		if p.Last <= after {
			return errNoProgress
		}
		after = p.Last
	}
	return c.ctx.Err()
}
