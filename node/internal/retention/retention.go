// Package retention deletes expired faxes in the background, erases the text that deleted faxes
// leave behind, and returns the space that they took in the ledger's file. It also archives and
// expires old activity entries, and expires tombstones. Package ledger decides what has expired;
// package replica removes the documents.
package retention

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

const (
	// interval is the time before each round, including the first, so that a new node's clock
	// has been set and compared with the others.
	interval = time.Hour
	// maxClockOffset is the offset from the other nodes at which this node stops purging and archiving.
	maxClockOffset = time.Hour
	retryInterval  = 5 * time.Minute
	commitTimeout  = time.Minute
)

// Config holds the dependencies of Chores.
type Config struct {
	Node      string
	Ledger    *ledger.Ledger
	Leads     func() bool // reports whether this node is the leader
	HasQuorum func() bool
	Clock     func() fax.Clock // compares this node's clock with the other nodes' clocks
	Propose   func(context.Context, ledger.Command) (ledger.Result, error)
	// NextSegment is segments.Archiver.Next, and Merged is cluster.Cluster.Merged.
	NextSegment func(ctx context.Context, now fax.Millis, age time.Duration) (ledger.Command, error)
	Merged      func() (eras []string, merged bool)
	Log         *slog.Logger
}

// Chores returns the hourly work. Archiving and compaction write large files, so they are not retried sooner.
func (c Config) Chores() []chore.Chore {
	return []chore.Chore{
		{Name: "delete-expired-records", Every: interval, Retry: retryInterval, When: c.leadsOnTime, Step: c.sweep},
		{Name: "expire-deletion-markers", Every: interval, Retry: retryInterval, When: c.HasQuorum, Step: (&tombstones{Config: c}).expire},
		{Name: "archive-activity", Every: interval, When: c.leadsOnTime, Step: c.archive},
		{Name: "compact-ledger", First: interval + time.Minute, Every: interval, Step: c.shrink}, // after the deletions
	}
}

// leadsOnTime reports whether this node leads, and its clock agrees with the others. A wrong clock
// has its own alarm.
func (c Config) leadsOnTime() bool {
	return c.Leads() && (time.Duration(c.Clock().Off)*time.Millisecond).Abs() < maxClockOffset
}

// Problem returns the text of an alarm if this node is the leader and purging waits for an
// administrator's confirmation. Otherwise it returns "".
func (c Config) Problem() string {
	const remedy = `then resume it by setting a rule again with "faxmesh admin retention set"`
	clock, err := c.retentionClock()
	switch now := time.Now(); {
	case err != nil || !c.Leads() || !clock.Active || clock.Trusts(fax.At(now)):
		return ""
	case clock.At == 0:
		return "retention is paused because a backup was restored; hold the expired faxes that you need, " + remedy
	default:
		return fmt.Sprintf("retention is paused because it last ran on %s and this node's date is %s; check the date, %s",
			clock.At.Time().Local().Format(time.DateOnly), now.Format(time.DateOnly), remedy)
	}
}

func (c Config) sweep(ctx context.Context) error {
	now := fax.At(time.Now())
	if clock, err := c.retentionClock(); err != nil || !clock.Active || !clock.Trusts(now) {
		return err // Problem reports a pause
	}
	return errors.Join(c.purge(ctx, now), c.expireActivity(ctx, now))
}

// purge deletes, in batches, all expired faxes that are not under a hold.
func (c Config) purge(ctx context.Context, now fax.Millis) error {
	batch, size := ledger.Purge{Node: c.Node, At: now}, 0
	flush := func() error {
		err := commit(ctx, c.Propose, batch)
		batch.Received, batch.Jobs, size = nil, nil, 0
		return err
	}
	for f, err := range c.Ledger.Expired(now, nil) {
		switch {
		case err != nil:
			return err
		case f.Held:
			continue
		case f.Received:
			batch.Received = append(batch.Received, f.ID)
		default:
			batch.Jobs = append(batch.Jobs, f.ID)
		}
		if size++; size == ledger.MaxPurge {
			if err := flush(); err != nil {
				return err
			}
		}
	}
	return flush() // even an empty batch advances the retention clock
}

// commit proposes a command with a timeout.
func commit(ctx context.Context, propose func(context.Context, ledger.Command) (ledger.Result, error), c ledger.Command) error {
	ctx, cancel := context.WithTimeout(ctx, commitTimeout)
	defer cancel()
	_, err := propose(ctx, c)
	return err
}

func (c Config) shrink(ctx context.Context) error {
	before, err := c.Ledger.Usage()
	if err != nil || !before.Wasteful() {
		return err
	}
	if err = c.Ledger.Shrink(ctx); err == nil {
		c.Log.Info("compacted the ledger file to free disk space", "size", before.Size, "unused", before.Unused)
	}
	return err
}
