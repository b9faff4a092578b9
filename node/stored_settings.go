package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodLocalSettings is the RPC that returns a node's nodesettings.Store.Local.
const methodLocalSettings rpc.Method[rpc.None, settings.Layer] = "local-settings"

// openSettings puts cfg into force, and from then on the settings that the cluster stores.
func (n *Node) openSettings(cfg *Config) (err error) {
	n.applySite(cfg)
	n.settings, err = nodesettings.New(nodesettings.Config{
		Dir:      cfg.Cluster.Dir,
		Scope:    fax.SettingScope{Node: n.cluster.Name()},
		Site:     n.cluster.Site,
		Ledger:   n.cluster.Ledger(),
		Key:      n.cluster.Keys().SettingsKey(),
		Machines: n.machineSettings,
		Log:      n.log,
	})
	if err != nil {
		return err
	}
	n.settings.SetLocal(cfg.LocalSettings)
	rpc.Provide(n.cluster, methodLocalSettings, n.settings.Local)
	if _, err := n.settings.Snapshot(); err != nil {
		return err
	}
	cfg.Mail = n.completeMail(cfg.Mail, cfg)
	n.live.current.Store(new(*cfg))
	n.live.subscribe(func(c *Config) { n.cluster.SetRateLimit(c.Values.Int("NETWORK", "SITERATELIMIT") * (1000 / 8)) })
	n.followSettings(cfg.Follow)
	return nil
}

// StoredSettings returns the settings that the cluster holds, as this node sees them.
func (n *Node) StoredSettings() (nodesettings.Snapshot, error) { return n.settings.Snapshot() }

// machineSettings returns the local settings of the nodes that respond, by name. The store compares
// them with the members, and a move names the missing nodes. Listing and changing settings must work
// without those; each node raises its own alarm about a setting that it cannot use.
func (n *Node) machineSettings(ctx context.Context) map[string]settings.Layer {
	machines, _ := methodLocalSettings.All(ctx, n.cluster, n.cluster.OtherLiveNodes(), rpc.None{}, rpc.StatusTimeout)
	machines[n.Name()] = n.settings.Local()
	return machines
}

func (n *Node) handleSettingsConsole(ctx context.Context, q SettingsRequest) (r SettingsResponse, err error) {
	move := func() (planned ledger.SettingsRevision, err error) {
		planned, r.Notes, err = n.settings.PlanMove(ctx, q.Move)
		return planned, err
	}
	switch console := n.desk.SettingsConsole(q.LocalUser); {
	case q.DryRun:
		planned, refusal := move()
		r.Change.Diffs, err = planned.Summary().Diffs, refusal
	case q.Undo != nil:
		r.Change, err = console.Undo(ctx, *q.Undo)
	case q.Move != nil:
		r.Change, err = console.Commit(ctx, move)
	case q.Edits != nil:
		r.Change, err = console.Change(ctx, q.Edits)
	default:
		r.History, err = console.History()
	}
	if err == nil {
		_, err = n.settings.Snapshot() // the next command at the console reads the copy
	}
	return r, err
}

// MethodSettingsConsole is the control RPC that takes a SettingsRequest and returns a SettingsResponse.
const MethodSettingsConsole = "stored-settings"

// SettingsRequest is a command from a node's console. Without Edits, Undo and Move, it lists the history.
type SettingsRequest struct {
	LocalUser string            `json:"local_user"` // for the activity record
	Edits     []fax.SettingEdit `json:"edits"`
	Undo      *uint64           `json:"undo"`
	Move      []settings.Layer  `json:"move"`    // see config.Movable
	DryRun    bool              `json:"dry_run"` // of Move
}

// SettingsResponse is the result of a SettingsRequest.
type SettingsResponse struct {
	Change  fax.SettingsChange   `json:"change"`
	History []fax.SettingsChange `json:"history"`
	Notes   []string             `json:"notes"` // of Move: the differences between the nodes
}
