package retention

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
)

// archive moves old activity entries into segments.
func (c Config) archive(ctx context.Context) error {
	stored, err := c.Ledger.Settings()
	if err != nil {
		return err
	}
	age := agreed.ActivityArchiveAfter.In(stored)
	if period := agreed.ActivityRetention.In(stored); period != 0 {
		age = min(age, period) // only segments expire
	}
	for now := fax.At(time.Now()); ; {
		command, err := c.NextSegment(ctx, now, age)
		if err != nil || command == nil {
			return err
		}
		if err := commit(ctx, c.Propose, command); err != nil {
			return err
		}
	}
}

// expireActivity deletes the segments that have outlived their retention period.
func (c Config) expireActivity(ctx context.Context, now fax.Millis) error {
	stored, err := c.Ledger.Settings()
	period := agreed.ActivityRetention.In(stored)
	if err != nil || period == 0 {
		return err
	}
	command := ledger.ExpireActivity{Before: fax.At(now.Time().Add(-period)), Period: agreed.ActivityRetentionText(stored), Node: c.Node, At: now}
	for {
		if due, err := c.Ledger.ExpiresActivity(command); err != nil || !due {
			return err
		}
		if err := commit(ctx, c.Propose, command); err != nil {
			return err
		}
	}
}

// retentionClock is Ledger.RetentionClock, but is also active if only the activity record has a
// retention period.
func (c Config) retentionClock() (ledger.RetentionClock, error) {
	clock, err := c.Ledger.RetentionClock()
	if err != nil {
		return clock, err
	}
	stored, err := c.Ledger.Settings()
	clock.Active = clock.Active || agreed.ActivityRetention.In(stored) != 0
	return clock, err
}
