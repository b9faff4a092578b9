package node

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/escalation"
	"github.com/faxmesh/faxmesh/node/internal/prefetch"
	"github.com/faxmesh/faxmesh/node/internal/retention"
	"github.com/faxmesh/faxmesh/node/internal/segments"
	"github.com/faxmesh/faxmesh/node/internal/siterecords"
)

func (n *Node) openHousekeeping() {
	n.repeat(n.dialling.AnnounceChore(n.live.changes()))
	n.repeat(escalation.Config{Cluster: n.cluster}.Chores()...)
	n.repeat(siterecords.Config{Cluster: n.cluster, Settings: n.settings}.Chores()...)
	n.repeat(chore.Chore{Name: "finish-upgrade", When: n.cluster.Leads, Every: time.Second, Step: n.finishUpgrade})
}

// finishUpgrade puts the rules of this release into force once all members have it.
func (n *Node) finishUpgrade(ctx context.Context) error {
	upgraded, err := n.cluster.Ledger().UpgradeFinished()
	if err != nil || upgraded || !n.cluster.Ledger().Supports(ledger.Revision10) {
		return err
	}
	return n.cluster.Commit(ctx, ledger.FinishUpgrade{At: fax.At(time.Now()), Level: ledger.Revision10, Node: n.cluster.Name()})
}

func (n *Node) openBackups() {
	n.backups = &autobackup.Service{Cluster: n.cluster, Conditions: &n.conditions, Log: n.log}
	n.follow(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
		n.backups.Start(ctx, (*autobackup.Settings)(cfg.Backups), cfg.Digests["BACKUP"], wg)
	}, "BACKUP")
	n.backups.Serve()
}

func (n *Node) openRetention(cfg Config) {
	c := retention.Config{
		Node:        n.cluster.Name(),
		Ledger:      n.cluster.Ledger(),
		Leads:       n.cluster.Leads,
		HasQuorum:   n.cluster.HasQuorum,
		Clock:       n.cluster.Clock,
		Propose:     n.cluster.Propose,
		Log:         n.log,
		NextSegment: n.archiver().Next,
		Merged:      n.cluster.Merged,
	}
	n.conditions.Watch(fax.AlarmClock, "retention", c.Problem)
	n.repeat(c.Chores()...)
	e := retention.Eraser{
		Ledger:    c.Ledger,
		Propose:   c.Propose,
		ExpireLog: n.cluster.ExpireLog,
		Leads:     n.cluster.Leads,
		DropCalls: func(deleted func(string) bool) error {
			return errors.Join(n.lines.DropTranscripts(deleted), n.control.History.Drop(deleted))
		},
	}
	n.repeat(e.LedgerChore(), e.FilesChore(), c.DraftChore(cfg.Cluster.Dir))
}

func (n *Node) archiver() segments.Archiver {
	c := n.cluster
	return segments.Archiver{Node: c.Name(), ClusterID: c.ID(), Certificate: c.Certificate, Ledger: c.Ledger(), Put: n.putSegment}
}

// putSegment stores a segment of the activity record. Unlike a fax, a segment can wait, so it is
// not accepted with fewer copies or sites than a healthy cluster gives it.
func (n *Node) putSegment(ctx context.Context, content io.Reader) (fax.Document, error) {
	doc, _, err := n.cluster.Blobs().Put(ctx, content)
	if err == nil && !n.cluster.Blobs().Replicated(ctx, doc.Hash) {
		err = fmt.Errorf("%w: too few nodes or sites can store a copy now", chore.ErrPostponed)
	}
	return doc, err
}

// Interval and timeout of the leader's sweep for the data of deleted accounts and address
// books.
const (
	sweepEvery   = 10 * time.Minute
	sweepTimeout = 5 * time.Minute
)

// openRoaming tells the desk about profiles and address books that other nodes change, and
// starts their housekeeping.
func (n *Node) openRoaming() {
	n.cluster.Roaming().Tell(n.desk.RoamingChanged)
	n.stopOnClose(func() { n.cluster.Roaming().Tell(nil) })
	n.bookAreas.Cluster, n.bookAreas.Complete = n.cluster, n.desk.CompleteNumbers
	n.repeat(
		chore.Chore{Name: "index-address-books", First: chore.AtOnce, Every: sweepEvery, Step: n.desk.IndexBooks},
		n.bookAreas.Chore(),
		chore.Chore{
			Name:  "erase-deleted-accounts",
			When:  n.cluster.Leads,
			Every: sweepEvery,
			Step: func(ctx context.Context) error {
				ctx, cancel := context.WithTimeout(ctx, sweepTimeout)
				defer cancel()
				return n.desk.SweepOrphans(ctx)
			},
		})
}

// openPrefetch starts caching documents for this node's users. The desk calls the returned
// function for each account that makes a request.
func (n *Node) openPrefetch(cfg Config) (used func(fax.Account)) {
	users := prefetch.OpenUsers(filepath.Join(cfg.Cluster.Dir, datadir.Own, datadir.Users))
	n.background(prefetch.Config{
		Ledger:   n.cluster.Ledger(),
		Users:    users,
		Changed:  n.cluster.StateChanged,
		Prefetch: n.cluster.Blobs().Prefetch,
		Chores:   n.chores,
	}.Run)
	return users.Note
}
