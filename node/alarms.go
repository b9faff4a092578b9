package node

import (
	"context"
	"fmt"
	"maps"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/monitor"
	"github.com/faxmesh/faxmesh/node/internal/overview"
)

func (n *Node) openMonitor() {
	n.monitor = monitor.New(monitor.Config{
		Cluster:           n.cluster,
		Conditions:        &n.conditions,
		Trunks:            n.trunks.List,
		Undelivered:       n.lines.Undelivered,
		Expiries:          n.expiries,
		LeavesQuorumAlarm: func() bool { return n.mailer != nil && n.mailer.LeavesQuorumAlarm() },
		BookFaults:        n.bookAreas.Faults,
		Inactive:          n.inactive != "",
		Log:               n.log,
	})
	n.repeat(n.monitor.Chores()...)
	n.watchOff()
}

func (n *Node) openOverview() {
	n.overview = &overview.Overview{
		Cluster:   n.cluster,
		Monitor:   n.monitor,
		Trunks:    n.trunks.List,
		Backups:   n.backups.Warnings,
		FileRules: func() policy.Rules { return n.desk.FileRules() }, // the desk opens later
	}
}

// watchOff keeps an alarm raised for each entry of Config.Off.
func (n *Node) watchOff() {
	var raised map[string]error
	n.live.subscribe(func(cfg *Config) {
		for section := range raised {
			if cfg.Off[section] == nil {
				n.conditions.Clear(fax.AlarmGateway, section)
			}
		}
		for section, why := range cfg.Off {
			state := "is off"
			if cfg.Digests[section] != "" {
				state = "keeps its earlier settings"
			}
			if raised[section] == nil {
				n.log.Error("a part of the node "+state, "section", section, "err", why)
			}
			n.conditions.Raise(fax.AlarmGateway, section, fmt.Sprintf("[%s] %s: %v; the node keeps retrying", section, state, why))
		}
		raised = cfg.Off
	})
}

// settingsCheckInterval is the time between comparisons of the settings with the machine.
const settingsCheckInterval = 10 * time.Second

// CheckSettings calls check periodically until ctx is done, and keeps an alarm raised for each
// finding, which check returns by setting.
func (n *Node) CheckSettings(ctx context.Context, check func(context.Context) map[string]string) {
	var last map[string]string
	for ; ctx.Err() == nil; _ = pause.For(ctx, settingsCheckInterval) {
		found := check(ctx)
		for setting := range last {
			if found[setting] == "" {
				n.conditions.Clear(fax.AlarmSettings, setting)
			}
		}
		for setting, text := range found {
			n.conditions.Raise(fax.AlarmSettings, setting, text)
		}
		last = found
	}
}

// WatchBackupDisk keeps an alarm raised, until ctx is done, while an active cluster has all its data on this node's disk.
func (n *Node) WatchBackupDisk(ctx context.Context) {
	if n.inactive == "" {
		n.backups.WatchDisk(ctx, n.config().Cluster.Dir)
	}
}

func (n *Node) expiries() map[string]string {
	warnings := map[string]string{}
	if signOn := n.signOn.Load(); signOn != nil {
		warnings = signOn.Expiries(time.Now())
	}
	if cfg := n.config(); cfg.Expiries != nil {
		maps.Copy(warnings, cfg.Expiries(n.Name(), time.Now()))
	}
	return warnings
}
