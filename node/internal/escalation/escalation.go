// Package escalation reports neglected faxes to supervisors, reminds people of their tasks, and takes
// faxes back from deputies when an absence ends.
package escalation

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// Timing of the check for neglected faxes.
const (
	neglectedEvery = 15 * time.Minute    // batches many failures into few messages
	neglectedSince = 14 * 24 * time.Hour // faxes overdue for longer than this are ignored
)

// Config holds the dependencies of the chores.
type Config struct {
	Cluster *cluster.Cluster
}

// Chores returns the periodic checks.
func (c Config) Chores() []chore.Chore {
	return []chore.Chore{{
		Name:  "notify-supervisors",
		When:  c.Cluster.Leads,
		Every: neglectedEvery,
		Retry: time.Minute,
		Step: func(ctx context.Context) error {
			return errors.Join(c.NotifySupervisors(ctx, time.Now()), c.Remind(ctx, time.Now()))
		},
	}, {
		Name:  "end-absences",
		When:  func() bool { return c.Cluster.IsIsland() || c.Cluster.Leads() },
		Every: time.Minute,
		Step:  c.endLeaves,
	}}
}

// NotifySupervisors notifies supervisors, once per fax, of faxes that nobody has handled in
// time (see agreed.ToSupervisors). After an error, the next call tries again.
func (c Config) NotifySupervisors(ctx context.Context, now time.Time) error {
	stored, err := c.Cluster.Ledger().Settings()
	after := agreed.ToSupervisors.In(stored)
	if err != nil || after == 0 {
		return err
	}
	before := now.Add(-after)
	for more := true; more && err == nil; {
		var found []ledger.Neglected
		found, err = c.Cluster.Ledger().Neglected(fax.At(before), fax.At(before.Add(-neglectedSince)))
		more = len(found) == ledger.MaxNeglected
		if err == nil && len(found) > 0 {
			_, err = c.Cluster.Propose(ctx, ledger.TellSupervisors{Faxes: found, Node: c.Cluster.Name(), At: fax.At(now)})
		}
	}
	return err
}

// Remind updates everybody's reminder of the tasks that have not moved; see fax.Reminder.
func (c Config) Remind(ctx context.Context, now time.Time) error {
	l := c.Cluster.Ledger()
	stored, err := l.Settings()
	if err != nil {
		return err
	}
	var cutoff fax.Millis
	if after := agreed.ToSupervisors.In(stored); after != 0 {
		cutoff = fax.At(now.Add(-after))
	}
	due, err := l.DueReminders(ctx, cutoff, fax.At(now))
	for batch := range slices.Chunk(due, ledger.MaxReminded) {
		if err == nil {
			_, err = c.Cluster.Propose(ctx, ledger.Remind{Accounts: batch, Node: c.Cluster.Name(), At: fax.At(now)})
		}
	}
	return err
}

// endLeaves takes the faxes from the deputies of people who are back. An island does so for itself.
func (c Config) endLeaves(ctx context.Context) error {
	end := ledger.EndLeaves{Node: c.Cluster.Name(), At: fax.At(time.Now())}
	over, err := c.Cluster.Ledger().LeaveOver(end.At)
	if over {
		_, err = c.Cluster.Propose(ctx, end)
	}
	return err
}
