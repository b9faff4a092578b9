package node

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Backups configures scheduled backups.
type Backups struct {
	Folder string
	Hour   int // local hour of the first backup of each day, 0 to 23
	Hours  int // time between backups, 1 to 24
	Keep   int // number of newest backups to keep
	// Daily, Weekly and Monthly are the numbers of days, weeks and months of which one backup is kept too.
	Daily, Weekly, Monthly int
	Archived               bool // include the documents in the object store
	// Inputs returns the passphrase and the node's settings files. It is called for each backup.
	Inputs func() (passphrase string, files []backup.File, err error)
}

// backupService is a running backup schedule.
type backupService struct {
	*autobackup.Scheduler
	series *backup.Series
	digest string // of its settings
}

const methodBackups rpc.Method[rpc.None, []fax.Backup] = "backups"

func (n *Node) openBackupList() {
	methodBackups.Handle(n.cluster, func(context.Context, string, rpc.None) ([]fax.Backup, error) {
		if s := n.backups.Load(); s != nil {
			return s.series.List()
		}
		return nil, nil
	})
}

// listBackups returns the nodes that have backups or cannot say.
func (n *Node) listBackups(ctx context.Context) (all []fax.NodeBackups) {
	var nodes []string
	for _, m := range n.cluster.Members() {
		nodes = append(nodes, m.Name)
	}
	lists, missing := methodBackups.All(ctx, n.cluster.Call, nodes, rpc.None{}, rpc.SurveyTimeout)
	for _, node := range nodes {
		if err := missing[node]; err != nil {
			all = append(all, fax.NodeBackups{Node: node, Fault: rpc.Explain(node, err).Error()})
		} else if len(lists[node]) > 0 {
			all = append(all, fax.NodeBackups{Node: node, Backups: lists[node]})
		}
	}
	return all
}

func (n *Node) startBackups(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
	b := cfg.Backups
	if b == nil {
		n.backups.Store(nil)
		n.conditions.Clear(fax.AlarmBackup, "")
		return
	}
	series := n.cluster.BackupSeries(b.Folder)
	series.Archived = b.Archived
	s := autobackup.New(autobackup.Config{
		Schedule: autobackup.Schedule{Hour: b.Hour, Hours: b.Hours}, Existing: series.Times, Warning: series.Warning, Log: n.log,
		Make: func(ctx context.Context, now time.Time) (string, error) { return n.backUp(ctx, b, series, now) },
	})
	n.conditions.Watch(fax.AlarmBackup, "", s.Problem)
	n.backups.Store(&backupService{s, series, cfg.Digests["BACKUP"]})
	tasks.Go(func() { s.Run(ctx) })
}

// lastBackup returns the time of this node's newest scheduled backup, or the zero time.
func (n *Node) lastBackup() time.Time {
	if s := n.backups.Load(); s != nil {
		return s.Newest()
	}
	return time.Time{}
}

// backUp writes a new backup to series. It then deletes the oldest backups, unless the new one
// may be incomplete.
func (n *Node) backUp(ctx context.Context, b *Backups, series *backup.Series, now time.Time) (warning string, err error) {
	passphrase, files, err := b.Inputs()
	if err != nil {
		return "", err
	}
	saved, err := series.Add(ctx, now, passphrase, files)
	if err != nil {
		return "", err
	}
	n.log.Info("wrote and verified a backup", "file", saved.Path, "documents", saved.Documents, "copied", saved.Copied)
	if saved.Warning != "" {
		return saved.Warning, nil
	}
	if err := series.RotateGenerations(backup.Generations{Last: b.Keep, Daily: b.Daily, Weekly: b.Weekly, Monthly: b.Monthly}, saved.Path); err != nil {
		warning = fmt.Sprintf("cannot delete old backups: %v", err)
		if err := series.SetWarning(now, warning); err != nil {
			n.log.Warn("cannot store a warning with the backup", "warning", warning, "err", err)
		}
	}
	return warning, nil
}
