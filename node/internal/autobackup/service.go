package autobackup

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Settings configures scheduled backups. It converts from node.Backups, which describes the fields.
type Settings struct {
	Folder                 string
	Hour                   int
	Hours                  int
	Keep                   int
	Daily, Weekly, Monthly int
	Archived               bool
	Inputs                 func() (passphrase string, files []backup.File, err error)
	DefaultFolder          bool
}

const methodBackups rpc.Method[rpc.None, []fax.Backup] = "backups"

// Service makes the scheduled backups of one node. All exported fields are required.
type Service struct {
	Cluster    *cluster.Cluster
	Conditions *alarm.Conditions
	Log        *slog.Logger

	current atomic.Pointer[running] // nil while backups are off
}

// running is a schedule in force.
type running struct {
	*Scheduler
	settings *Settings
	series   *backup.Series
	digest   string // of its settings
}

// Scheduler returns the running scheduler if its settings have the given digest, and otherwise nil.
func (s *Service) Scheduler(digest string) *Scheduler {
	if r := s.current.Load(); r != nil && r.digest == digest {
		return r.Scheduler
	}
	return nil
}

// Serve lets List and Warnings at other nodes include this node.
func (s *Service) Serve() {
	methodRole.Handle(s.Cluster, s.serveRole)
	methodBackups.Handle(s.Cluster, func(context.Context, string, rpc.None) ([]fax.Backup, error) {
		if r := s.current.Load(); r != nil {
			return r.series.List()
		}
		return nil, nil
	})
}

// List returns the nodes that have backups or cannot say.
func (s *Service) List(ctx context.Context) (all []fax.NodeBackups) {
	var nodes []string
	for _, m := range s.Cluster.Members() {
		nodes = append(nodes, m.Name)
	}
	lists, missing := methodBackups.All(ctx, s.Cluster, nodes, rpc.None{}, rpc.SurveyTimeout)
	for _, node := range nodes {
		if err := missing[node]; err != nil {
			all = append(all, fax.NodeBackups{Node: node, Fault: rpc.Explain(node, err).Error()})
		} else if len(lists[node]) > 0 {
			all = append(all, fax.NodeBackups{Node: node, Backups: lists[node]})
		}
	}
	return all
}

// Start runs the schedule b in wg until ctx is done. Nil turns backups off.
func (s *Service) Start(ctx context.Context, b *Settings, digest string, wg *sync.WaitGroup) {
	if b == nil {
		s.current.Store(nil)
		s.Conditions.Clear(fax.AlarmBackup, "")
		return
	}
	series := s.Cluster.BackupSeries(b.Folder)
	series.Archived = b.Archived
	r := New(Config{
		Schedule: Schedule{Hour: b.Hour, Hours: b.Hours},
		Existing: series.Times,
		Warning:  series.Warning,
		Paused:   func() bool { return s.Exempt(b) },
		Log:      s.Log,
		Make:     func(ctx context.Context, now time.Time) (string, error) { return s.backUp(ctx, b, series, now) },
	})
	s.Conditions.Watch(fax.AlarmBackup, "", r.Problem)
	s.current.Store(&running{r, b, series, digest})
	wg.Go(func() { r.Run(ctx) })
}

// Newest returns the time of this node's newest scheduled backup, or the zero time.
func (s *Service) Newest() time.Time {
	if r := s.current.Load(); r != nil {
		return r.Newest()
	}
	return time.Time{}
}

// backUp writes a new backup to series. It then deletes the oldest backups, unless the new one
// may be incomplete.
func (s *Service) backUp(ctx context.Context, b *Settings, series *backup.Series, now time.Time) (warning string, err error) {
	passphrase, files, err := b.Inputs()
	if err != nil {
		return "", err
	}
	saved, err := series.Add(ctx, now, passphrase, files)
	if err != nil {
		return "", err
	}
	s.Log.Info("wrote and verified a backup", "file", saved.Path, "documents", saved.Documents, "copied", saved.Copied)
	if saved.Warning != "" {
		return saved.Warning, nil
	}
	keep := backup.Generations{Last: b.Keep, Daily: b.Daily, Weekly: b.Weekly, Monthly: b.Monthly}
	if err := series.RotateGenerations(keep, saved.Path); err != nil {
		warning = fmt.Sprintf("cannot delete old backups: %v", err)
		if err := series.SetWarning(now, warning); err != nil {
			s.Log.Warn("cannot store a warning with the backup", "warning", warning, "err", err)
		}
	}
	return warning, nil
}

// Probe checks that a backup could be started.
func (b *Settings) Probe() error {
	if _, _, err := b.Inputs(); err != nil {
		return err
	}
	f, err := os.CreateTemp(b.Folder, ".test-*")
	if err != nil {
		return err
	}
	return errors.Join(f.Close(), os.Remove(f.Name()))
}
