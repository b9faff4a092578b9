package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"runtime/debug"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cmd/internal/gcpace"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
	"github.com/spf13/cobra"
)

// modemOpenTimeout is how long a starting node waits for its modems. Slower modems come
// into service later.
const modemOpenTimeout = 10 * time.Second

// catchUpTimeout is how long a newly joined node waits for the cluster's state if no other node is
// reachable.
const catchUpTimeout = 15 * time.Second

// freeMemoryInterval is how often a node returns unused memory to the operating system. The
// Go runtime otherwise retains about twice the live heap, or all of a past peak.
const freeMemoryInterval = 30 * time.Second

// prepareDelay is how long a ready node waits before it compiles the PDF renderer, so that its returning
// clients come first, and a node that is stopped at once does not compile at all.
const prepareDelay = 3 * time.Second

// noPrepareVariable names an environment variable that leaves compiling to the first PDF. Tests that run
// many nodes on one machine set it.
const noPrepareVariable = "FAXMESH_PDF_ON_DEMAND"

type runFlags struct {
	dir   string
	ready string
	log   string
	level string
	hold  bool
	trial bool
}

func (a *app) runCommand() *cobra.Command {
	var r runFlags
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run a server",
		Long: `Run a server until it receives SIGINT or SIGTERM. It then starts no new calls, lets
calls in progress end for up to [NODE] DRAINLIMIT seconds, and notifies the other
servers. A second signal hangs up at once. Once ready, the server prints its
addresses on standard output and notifies systemd. The log goes to standard error.

With an empty data directory and the settings of [SETUP], run first creates or
joins a cluster; see docs/setup/containers.md.

SIGHUP reloads the settings, as faxmeshd reload does. The server keeps running if
its terminal is closed.`,
		Example: `  faxmeshd run --data /var/lib/faxmesh
  faxmeshd run --data north --log json --ready north.ready`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.run(cmd.Context(), r) },
	}
	dataFlag(cmd, &r.dir)
	f := cmd.Flags()
	f.StringVar(&r.ready, "ready", "", "create this file when the server is ready, and remove it on exit")
	f.BoolVar(&r.hold, "hold-queue", false, "hold the waiting faxes for faxmeshd review; use it after reverting to a snapshot")
	f.BoolVar(&r.trial, "trial", false, "make this clone of a server inactive until faxmeshd activate")
	f.StringVar(&r.log, "log", "text", "log format: text or json")
	f.StringVar(&r.level, "log-level", "info", "minimum log level: debug, info, warn or error")
	return cmd
}

// run runs the node, and starts it again if it has taken another node's ledger, or has become active or inactive.
func (a *app) run(ctx context.Context, r runFlags) error {
	for ; ; r.hold, r.trial = false, false {
		if err := a.runOnce(ctx, r); !errors.Is(err, cluster.ErrReopen) {
			return err
		}
	}
}

func (a *app) runOnce(ctx context.Context, r runFlags) (err error) {
	if err := requireData(r.dir); err != nil {
		return err
	}
	log, err := a.logger(r.log, r.level)
	if err != nil {
		return err
	}
	var started atomic.Pointer[liveSettings]
	defer terminal.StayOn(func() {
		log.Info("SIGHUP: reloading the settings")
		if live := started.Load(); live != nil {
			_, _ = live.reload() // logs the outcome
		} else {
			log.Error("settings not reloaded: the node is still starting; reload again when it is ready")
		}
	})()
	if err := becomeOwner(r.dir, log); err != nil {
		return err
	}
	values, err := a.readSettings(r.dir, nil)
	if err != nil {
		return err
	}
	unlock, err := lockData(r.dir)
	if err != nil {
		return err
	}
	defer unlock()
	if err := r.clearReady(); err != nil {
		return err
	}
	if err := checkPorts(values); err != nil {
		return err
	}
	server := values.Server()
	defer markRunning(r.dir, server.Cluster.Bind, log)()
	cfg, err := nodeConfig(r.dir, values, log)
	if err != nil {
		return err
	}
	if err := setUp(ctx, r.dir, values, log); ctx.Err() != nil {
		return nil // a normal shutdown
	} else if err != nil {
		return err
	}
	cfg.OpenModems = func(c *node.Config) { openModems(ctx, c, server.Lines) }
	local, err := a.localSettings(r.dir, nil)
	if err != nil {
		return err
	}
	following := machine(r.dir).Follow(&cfg, local)
	cfg.Cluster.HoldQueue, cfg.Cluster.Trial, cfg.ShippedDir = r.hold, r.trial, shippedFolder(r.dir)
	n, err := node.Open(ctx, cfg)
	if err != nil && ctx.Err() != nil && errors.Is(err, ctx.Err()) {
		log.Info("stopped during startup", "err", err)
		return nil // a normal shutdown
	}
	if err != nil {
		err = fmt.Errorf("start node: %w", err)
		if left, _ := datadir.HasLeft(r.dir); left { // this status stops the service manager from retrying
			return &terminal.Error{Status: terminal.Left, Err: err}
		}
		return err
	}
	ended := make(chan struct{})
	defer close(ended)
	go forceExit(n.Failed(), ended, func() {
		log.Error("node failed and shutdown timed out; exiting", "err", n.Err())
	}, os.Exit)
	defer func() { err = errors.Join(err, n.Close()) }()
	live := &liveSettings{Live: following, app: a, dir: r.dir, node: n, log: log}
	live.serve()
	started.Store(live)
	if err := finishFounding(ctx, r.dir, values.Setup(), n.Cluster()); err != nil && ctx.Err() == nil {
		return fmt.Errorf("finish creating the cluster: %w", err)
	}
	known := awaitMembership(ctx, joiningNode{n.Cluster()}, log)
	select {
	case <-ctx.Done():
		drainForStop(n, log)
		return nil
	case <-n.Failed():
		return failure(n)
	default:
	}
	if !known {
		log.Warn("no other node is reachable; serving clients from this node's local state, which may be out of date", "after", catchUpTimeout)
	}
	_ = cfg.Follow(n)                      // a new node has only now received the settings; the node logs and retries an error
	go n.CheckSettings(ctx, live.findings) // not awaited: it may hang on a network share
	go n.WatchBackupDisk(ctx)              // likewise
	return a.serve(ctx, n, r, log)
}

// joiner is the part of a node that awaitMembership observes.
type joiner interface {
	Changed() (changed <-chan struct{}, stop func())
	Failed() <-chan struct{}
	isMember() bool // according to the local database
	isAlone() bool  // no other node is alive
}

type joiningNode struct{ *cluster.Cluster }

func (c joiningNode) isAlone() bool { return len(c.Presence().Others()) == 0 }

func (c joiningNode) isMember() bool {
	_, err := c.Ledger().Node(c.Name())
	return err == nil
}

// awaitMembership waits until the local database lists this node as a member, and reports whether
// it does. Until then, a new node has no accounts. A large ledger takes long to copy, so the wait
// lasts as long as another node is alive, or else catchUpTimeout. An established member does not
// wait, even without quorum.
func awaitMembership(ctx context.Context, c joiner, log *slog.Logger) bool {
	changed, stop := c.Changed()
	defer stop()
	begun, check := time.Now(), time.NewTicker(catchUpTimeout)
	defer check.Stop()
	for !c.isMember() {
		select {
		case <-changed:
		case <-check.C:
			if c.isAlone() {
				return false
			}
			log.Info("joining the cluster; this node is ready once it has a copy of the ledger", "elapsed", time.Since(begun).Round(time.Second))
			notifySystemd(log, fmt.Sprintf("STATUS=waiting for a copy of the ledger\nEXTEND_TIMEOUT_USEC=%d", (4*catchUpTimeout).Microseconds()))
		case <-c.Failed():
			return false
		case <-ctx.Done():
			return false
		}
	}
	return true
}

// serve announces that the node is ready and blocks until it stops or fails.
func (a *app) serve(ctx context.Context, n *node.Node, r runFlags, log *slog.Logger) error {
	text := fmt.Sprintf("ready: %s serves clients on TCP %s and nodes on UDP and TCP %s", n.Name(), n.ClientAddr(), n.PeerAddr())
	a.printLine("%s", text)
	if r.ready != "" {
		if err := settings.WriteDurably(r.ready, []byte(text+"\n"), 0o644); err != nil {
			return err
		}
		defer os.Remove(r.ready) // may already be gone
	}
	notifySystemd(log, "READY=1\nSTATUS="+text)
	gcpace.Start()
	if os.Getenv(noPrepareVariable) == "" {
		defer time.AfterFunc(prepareDelay, n.PrepareRenderer).Stop()
	}
	unused := time.NewTicker(freeMemoryInterval)
	defer unused.Stop()
	for {
		select {
		case <-unused.C:
			debug.FreeOSMemory()
		case <-ctx.Done():
			drainForStop(n, log)
			return nil // a normal shutdown
		case <-n.Failed():
			return failure(n)
		}
	}
}

// failure returns the error that stopped the node, or nil if the node left its cluster.
func failure(n *node.Node) error {
	if errors.Is(n.Err(), leave.ErrLeft) {
		return nil
	}
	return fmt.Errorf("node failed: %w", n.Err())
}

// clearReady removes a stale --ready file left by a killed node.
func (r *runFlags) clearReady() error {
	if r.ready == "" {
		return nil
	}
	if err := os.Remove(r.ready); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("cannot remove the old file named by --ready: %w", err)
	}
	return nil
}
