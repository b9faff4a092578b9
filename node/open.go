package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/dispatch"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
)

// Open starts a server on a data directory that belongs to a cluster.
func Open(ctx context.Context, cfg Config) (_ *Node, err error) {
	n := newNode(&cfg)
	defer func() {
		if err != nil {
			err = errors.Join(err, n.Close())
		}
	}()
	if err := n.Reload(Reloadable{DrainLimit: cfg.DrainLimit, Web: cfg.Web}); err != nil {
		return nil, err
	}

	// The cluster. The client port comes first, so that a conflict fails before anything has started.
	if err := n.listen(cfg.ClientNetwork, cfg.ClientListen); err != nil {
		return nil, err
	}
	if err := n.openCluster(ctx, &cfg); err != nil {
		return nil, err
	}
	if err := n.openFaxStore(&cfg); err != nil {
		return nil, err
	}

	// The settings. From here on, n.config includes those that the cluster stores. Nothing acts
	// outside the cluster until the node is known to be active.
	if err := n.openSettings(&cfg); err != nil {
		return nil, fmt.Errorf("read the cluster's settings: %w", err)
	}
	if err := n.openActivation(ctx); err != nil {
		return nil, err
	}
	if n.inactive != "" {
		cfg = cfg.inward()
	} else {
		n.openModems(&cfg)
	}
	n.openWebAddr()
	n.openCertificates(cfg)
	n.openObjectStore() // before dispatch, which asks it whether a copy of this cluster is dialling

	// Calls. A trunk registers only once its lines can answer. Dispatch stops before the lines, so
	// that it can end its calls and requeue their jobs.
	if err := n.openLines(cfg); err != nil {
		return nil, err
	}
	n.registerTrunks()
	n.openProofs()
	if err := n.openDispatch(cfg); err != nil {
		return nil, err
	}

	// Background work. Deliveries wait for the text of a fax, and alarms cover the lines and trunks.
	n.openReading()
	if err := n.openOutbox(cfg); err != nil {
		return nil, err
	}
	n.openRetention(cfg)
	n.openHousekeeping()
	n.openBackups()
	n.openMonitor()
	n.openOverview()

	// The desk offers all of the above to those who have the right.
	n.openCallbacks(cfg)
	n.openSignOn()
	n.openConverter(cfg)
	if err := n.openDesk(cfg); err != nil {
		return nil, err
	}
	n.openRoaming()
	n.openBookMirror()
	n.openSelfCheck(cfg)

	// The front ends come last and stop first, so that no user finds a component missing.
	if err := n.openClientServer(cfg); err != nil {
		return nil, err
	}
	n.serveConsole()
	n.openGateways(cfg)
	n.openStatus()
	n.openWeb(cfg) // after the printer, whose address it shows
	return n, nil
}

// newNode fills in the defaults of cfg, and returns a node that owns the modems and trunks of cfg.Lines.
func newNode(cfg *Config) *Node {
	if cfg.Cluster.Logger == nil {
		cfg.Cluster.Logger = slog.New(slog.DiscardHandler)
	}
	if cfg.Values == nil {
		cfg.Values, _, _ = nodesettings.Schema.Resolve() // the defaults are valid
	}
	if cfg.ClientNetwork == nil {
		cfg.ClientNetwork = peer.Machine{}
	}
	n := &Node{log: cfg.Cluster.Logger, configuredSite: cfg.Cluster.Site}
	n.adoptLines(cfg.Lines)
	return n
}

func (n *Node) openCluster(ctx context.Context, cfg *Config) (err error) {
	if cfg.Cluster.ClientAddr == "" {
		cfg.Cluster.ClientAddr = n.listener.Addr().String()
	}
	retry := cfg.Retry
	cfg.Cluster.CallEnds = func(records [][]byte, node string, now fax.Millis) ([]ledger.Finish, error) {
		return dispatch.Ends(records, node, retry, now)
	}
	cfg.Cluster.Location = fax.Location(cfg.Place)
	if cfg.Backups != nil {
		cfg.Cluster.BackupFolder = cfg.Backups.Folder
	}
	if n.cluster, err = cluster.Open(ctx, cfg.Cluster); err != nil {
		return fmt.Errorf("open cluster: %w", err)
	}
	n.onClose(n.cluster.Close)
	n.stopOnClose(func() {
		if n.stopping.Load() {
			n.cluster.PassVote(context.Background())
		}
	})
	n.log = n.log.With("node", n.Name())
	n.chores = chore.Runner{
		Node:       n.Name(),
		Log:        n.log,
		Conditions: &n.conditions,
		Excused:    n.choresExcused,
		Adjust:     cfg.adjustChore,
	}
	return nil
}

func (n *Node) openFaxStore(cfg *Config) (err error) {
	if cfg.Covers == nil {
		if cfg.Covers, err = cover.Open("", nil); err != nil {
			return err
		}
	}
	n.faxes = faxstore.Store{
		Blobs:   faxstore.Blobs{Replica: n.cluster.Blobs().Replica},
		Scratch: filepath.Join(cfg.Cluster.Dir, "scratch"),
		Fonts:   cfg.Covers.Fonts(),
	}
	if err := disk.RemoveAll(n.faxes.Scratch); err != nil {
		return fmt.Errorf("cannot clear the directory for temporary files: %w", err)
	}
	if err := durable.MkdirAll(n.faxes.Scratch, 0o700); err != nil {
		return fmt.Errorf("cannot create the directory for temporary files: %w", err)
	}
	return nil
}
