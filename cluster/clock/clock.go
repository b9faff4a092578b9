package clock

import (
	"context"
	"encoding/binary"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// warnSkew is the clock offset at which a warning is raised.
const warnSkew = 500 * time.Millisecond

// maxSkew is the clock offset at which a node stops generating keys.
const maxSkew = time.Hour

// medianOffset estimates how far the true time is ahead of the local clock, from the peers'
// clock offsets. It takes the median of all clocks, so that a single wrong clock does not
// affect the other nodes. A node with only one peer trusts that peer.
func medianOffset(peerOffsets []time.Duration) (off time.Duration, known bool) {
	all := slices.Clone(peerOffsets)
	switch len(all) {
	case 0:
		return 0, false
	case 1:
		return all[0], true
	}
	all = append(all, 0)
	slices.Sort(all)
	off = all[len(all)/2]
	if below := all[(len(all)-1)/2]; below.Abs() < off.Abs() {
		off = below
	}
	return off, true
}

// Config holds the node's identity and its access to peers.
type Config struct {
	ID     *peer.Identity
	Others func() []string // live peers
	Voters func() []string // other voters
	Call   func(ctx context.Context, node, method string, body []byte) ([]byte, error)
	Pace   func(farthest time.Duration) error // receives the round-trip time to the farthest voter; may be nil
	Ahead  func(off time.Duration)            // receives how far the peers' clocks are ahead
	Links  *connectivity.Table                // may be nil
	Slack  func(node string) time.Duration    // extends the timeout for a distant node; may be nil
	Logger *slog.Logger

	// Measured receives each round-trip time to a voter. It may be nil.
	Measured func(node string, trip time.Duration)
}

// Clocks tracks the offset between the local clock and the peers' clocks. It is safe for
// concurrent use.
type Clocks struct {
	cfg Config

	mu          sync.Mutex
	others      map[string]time.Duration // last measured offsets; positive if the peer is ahead
	off         time.Duration            // see medianOffset
	warned      bool                     // the offset has been logged
	implausible bool                     // the implausible time has been logged
}

// New returns a monitor that compares the nodes' clocks. Call Run to start it.
func New(cfg Config) *Clocks { return &Clocks{cfg: cfg} }

// update stores the peers' clock offsets and returns their median, if known. changed reports
// whether the local clock has just gone out of or back into sync.
func (c *Clocks) update(peerOffsets map[string]time.Duration) (off time.Duration, known, changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.others = peerOffsets
	if c.off, known = medianOffset(slices.Collect(maps.Values(peerOffsets))); !known {
		return 0, false, false
	}
	wrong := c.off.Abs() >= warnSkew
	changed = wrong != c.warned
	c.warned = wrong
	return c.off, true, changed
}

// Wrong reports whether the local clock is known to be too far off for creating keys and
// certificates.
func (c *Clocks) Wrong() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.off.Abs() >= maxSkew
}

// Own returns the last measured offset of the local clock.
func (c *Clocks) Own() fax.Clock {
	c.mu.Lock()
	defer c.mu.Unlock()
	return fax.Clock{Others: len(c.others), Off: -fax.Millis(c.off.Milliseconds())}
}

// Offset returns how far the clock of a peer is ahead of the local clock. For a peer that has not
// been measured it returns the offset of the peers' median.
func (c *Clocks) Offset(node string) time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	if off, measured := c.others[node]; measured {
		return off
	}
	return c.off
}

// MaxOffset returns how far the fastest peer's clock is ahead of the local clock, or 0 if none is.
func (c *Clocks) MaxOffset() (off time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, peerOffset := range c.others {
		off = max(off, peerOffset)
	}
	return off
}

// setImplausible records whether the local time is outside the CA's validity period, and
// reports whether that changed.
func (c *Clocks) setImplausible(outside bool) (changed bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	changed = outside != c.implausible
	c.implausible = outside
	return changed
}

func wallNow() []byte { return binary.BigEndian.AppendUint64(nil, uint64(fax.At(time.Now()))) }

// clockOff returns how far a peer's clock is ahead, assuming that it was read halfway
// through the round trip. ok is false if the response has no time.
func clockOff(resp []byte, sent time.Time, took time.Duration) (off time.Duration, ok bool) {
	if len(resp) != 8 {
		return 0, false // an older release
	}
	at := fax.Millis(binary.BigEndian.Uint64(resp))
	return at.Time().Sub(sent.Add(took / 2).Round(0)), at > 0
}

// report logs changes in the local clock's offset and passes the offset to Config.Ahead.
func (c *Clocks) report(peerOffsets map[string]time.Duration) {
	now := time.Now()
	if c.setImplausible(c.cfg.ID.WrongTime(now)) {
		from, until := c.cfg.ID.AuthorityTimes()
		if c.cfg.ID.WrongTime(now) {
			c.cfg.Logger.Error("this node's clock is outside the validity period of the cluster's certificates, so the node rejects all peers; correct the clock",
				"clock", now.UTC(), "from", from, "until", until)
		} else {
			c.cfg.Logger.Info("this node's clock is within the validity period of the cluster's certificates again", "clock", now.UTC())
		}
	}
	off, known, changed := c.update(peerOffsets)
	if !known {
		return
	}
	c.cfg.Ahead(off)
	switch {
	case changed && off.Abs() >= warnSkew:
		c.cfg.Logger.Warn("this node's clock differs from the other nodes; synchronize it with NTP", "clock", now.UTC(), "off", -off)
	case changed:
		c.cfg.Logger.Info("this node's clock is in sync again", "off", -off)
	}
}

// Warnings returns a warning for each node whose clock is wrong.
func (c *Clocks) Warnings(now time.Time, peerOffsets map[string]time.Duration) (warnings []string) {
	if c.cfg.ID.WrongTime(now) {
		from, until := c.cfg.ID.AuthorityTimes()
		warnings = append(warnings, fmt.Sprintf("the clock of node %s reads %s, which cannot be right: "+
			"the cluster's certificates are valid from %s to %s; the node rejects all peers until its clock is corrected",
			c.cfg.ID.Name, now.UTC().Format(time.DateTime), from.Format(time.DateOnly), until.Format(time.DateOnly)))
	}
	right, known := medianOffset(slices.Collect(maps.Values(peerOffsets)))
	if !known {
		return warnings
	}
	warn := func(node string, off time.Duration) {
		if off.Abs() < warnSkew {
			return
		}
		side := "ahead of"
		if off < 0 {
			side = "behind"
		}
		warnings = append(warnings, fmt.Sprintf("the clock of node %s is %v %s the other nodes; synchronize it with NTP", node, off.Abs().Round(time.Millisecond), side))
	}
	if warn(c.cfg.ID.Name, -right); len(peerOffsets) == 1 {
		return warnings // two nodes need only one warning
	}
	for _, name := range slices.Sorted(maps.Keys(peerOffsets)) {
		warn(name, peerOffsets[name]-right)
	}
	return warnings
}
