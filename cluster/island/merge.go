package island

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backlog"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

var errCallCollides = errors.New("a fax that this node is sending gets a new ID in the merge, so its call must end first")

// merge commits the changes made without a quorum, lets any node dial this node's jobs and
// resumes normal operation.
func (n *Island) merge(ctx context.Context) error {
	if err := n.reconcile(ctx, n.backlog); err != nil {
		return err
	}
	var rebased time.Time
	var took time.Duration
	for {
		_, pending := n.backlog.Pending()
		if len(pending) <= finalBatch {
			break
		}
		if err := n.importNext(ctx, n.backlog); err != nil {
			return err
		}
		if time.Since(rebased) > max(minRebaseInterval, 4*took) {
			begun := time.Now()
			if err := n.rebase(); err != nil {
				return err
			}
			rebased, took = time.Now(), time.Since(begun)
		}
	}
	n.gate.Lock()
	defer n.gate.Unlock()
	ctx, cancel := context.WithTimeout(ctx, mergeTimeout)
	defer cancel()
	for {
		if _, pending := n.backlog.Pending(); len(pending) == 0 {
			break
		}
		if err := n.importNext(ctx, n.backlog); err != nil {
			return err
		}
	}
	if collides, err := n.cfg.Ledger.CallCollides(); collides || err != nil {
		return cmp.Or(err, errCallCollides)
	}
	if err := n.releaseJobs(ctx); err != nil {
		return err
	}
	return n.exit()
}

// rebase reapplies the commands stored without a quorum on top of the committed ledger.
func (n *Island) rebase() error {
	n.gate.Lock()
	defer n.gate.Unlock()
	if collides, err := n.cfg.Ledger.CallCollides(); collides || err != nil {
		return err
	}
	return n.rebaseLocked()
}

func (n *Island) rebaseLocked() error {
	d := n.backlog
	first, pending := d.Pending()
	return n.cfg.Ledger.Rebase(first, pending, d.Offered())
}

// releaseJobs lets any node dial the jobs reserved for this node. The caller holds n.gate.
// This node stops dialling them before it sends the request, because the response may be
// lost.
func (n *Island) releaseJobs(ctx context.Context) error {
	for first := true; ; first = false {
		reserved, err := n.cfg.Ledger.Reserved(n.cfg.Name)
		if err != nil || !reserved && (!first || n.backlog.Next() == 1) {
			return err
		}
		d := n.backlog
		if first {
			if err := d.Offer(); err != nil {
				return err
			}
			if err := n.rebaseLocked(); err != nil {
				return err
			}
		}
		if _, err := n.cfg.Agree(ctx, ledger.Ashore{Node: n.cfg.Name, Era: d.Era(), Next: d.Next(), At: fax.At(time.Now())}); err != nil {
			return err
		}
	}
}

// exit returns the node to normal operation after its changes made without a quorum are merged.
// The caller holds n.gate.
func (n *Island) exit() error {
	records := n.backlog.Next() - 1
	if _, err := n.backlog.Clear(); err != nil {
		return err
	}
	if err := n.cfg.Ledger.CloseTail(); err != nil {
		return err
	}
	n.mu.Lock()
	since, open := n.since, n.afterMerge
	n.since, n.afterMerge = time.Time{}, nil
	n.mu.Unlock()
	for _, settle := range open {
		settle()
	}
	n.cfg.Logger.Info("quorum restored; the changes this node made without a quorum are merged", "records", records, "after", time.Since(since).Round(time.Second))
	n.cfg.Changed()
	return nil
}

// reconcile calls d.Reconcile if necessary.
func (n *Island) reconcile(ctx context.Context, d *backlog.Backlog) error {
	if !d.Inherited() || n.cfg.Fresh == nil {
		return nil
	}
	if err := n.cfg.Fresh(ctx); err != nil {
		return err
	}
	next, err := n.cfg.Ledger.Imported(n.cfg.Name, d.Era())
	if err != nil {
		return err
	}
	n.gate.Lock()
	defer n.gate.Unlock()
	if moved, err := d.Reconcile(next); err != nil || !moved || d != n.backlog {
		return err
	}
	return n.rebaseLocked()
}

func (n *Island) importNext(ctx context.Context, d *backlog.Backlog) error {
	if err := n.reconcile(ctx, d); err != nil {
		return err
	}
	batch, ok := d.Batch(fax.At(time.Now()))
	if !ok {
		return nil
	}
	if _, err := n.cfg.Agree(ctx, batch); err != nil {
		return n.recoverImport(d, batch, err)
	}
	d.Taken(batch)
	return nil
}

// answerLoop unblocks jobs that the cluster holds back because this node might have sent them
// while it had no quorum. It commits a ledger.Answer for them once all local changes are
// merged. That is safe because the node never reserves a job that is already in its ledger.
func (n *Island) answerLoop(ctx context.Context) {
	changed, stop := n.cfg.Ledger.WatchState()
	defer stop()
	for {
		left, err := n.answerNext(ctx)
		if err != nil {
			n.cfg.Logger.Debug("cannot release fax jobs that were held because this node might have sent them while it had no quorum; will retry", "err", err)
		}
		if left || err != nil {
			if pause.For(ctx, checkInterval) != nil {
				return
			}
			continue
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return
		}
	}
}

// answerNext unblocks a batch of jobs by confirming that this node did not send them without a
// quorum. It reports whether blocked jobs may remain.
func (n *Island) answerNext(ctx context.Context) (more bool, err error) {
	jobs, err := n.cfg.Ledger.Asked(n.cfg.Name)
	if err != nil || len(jobs) == 0 {
		return false, err
	}
	if _, alone := n.Alone(); alone || n.cfg.Failed() {
		return true, nil
	}
	if _, err := n.cfg.Agree(ctx, ledger.Answer{Node: n.cfg.Name, Jobs: jobs, At: fax.At(time.Now())}); err != nil {
		return true, err
	}
	n.cfg.Logger.Info("released held fax jobs: this node confirmed that it did not send them while it had no quorum", "jobs", len(jobs))
	return len(jobs) == ledger.MaxAnswer, nil
}

// hasJob reports whether the local ledger has the job. It also returns true on a read
// error.
func (n *Island) hasJob(job string) bool {
	_, err := n.cfg.Ledger.Job(job)
	return fax.KindOf(err) != fax.NotFound
}
