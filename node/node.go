// Package node assembles one fax server from its parts: cluster membership, telephone
// lines, the queue and the front ends.
//
// Open starts the parts from the bottom up and Close stops them in reverse order. No other
// code starts or stops a part of a server.
package node

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/disk"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/cover"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/dispatch"
	"github.com/faxmesh/faxmesh/node/drawing"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/imaging/source"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/callbacks"
	"github.com/faxmesh/faxmesh/node/internal/clientconfig"
	"github.com/faxmesh/faxmesh/node/internal/deadlines"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/linecontrol"
	"github.com/faxmesh/faxmesh/node/internal/monitor"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/internal/outbox"
	"github.com/faxmesh/faxmesh/node/internal/outgoing"
	"github.com/faxmesh/faxmesh/node/internal/overview"
	"github.com/faxmesh/faxmesh/node/internal/reading"
	"github.com/faxmesh/faxmesh/node/internal/receiptissuer"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/selfcheck"
	"github.com/faxmesh/faxmesh/node/internal/siterecords"
	"github.com/faxmesh/faxmesh/node/internal/task"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/internal/webaddr"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/metrics"
	"github.com/faxmesh/faxmesh/node/numbering"
	"github.com/faxmesh/faxmesh/node/queue"
)

// Line is a telephone line and its modem. [dialling.Line] describes the fields.
type Line dialling.Line

// Config configures a server.
type Config struct {
	// Cluster configures cluster membership. Its Dir and Logger are also the node's data
	// directory and logger. Its ClientAddr, the address advertised to clients, defaults to
	// the address of ClientListen.
	Cluster      cluster.Options
	ClientListen string // address of the client port; ":7488" if empty
	ClientLimits clientconn.Limits
	Web          *Web            // nil disables the web server
	Station      string          // station ID, at most 20 characters
	Lines        []Line          // closed by Close, and by a failed Open
	Trunks       []TrunkConfig   // further lines
	Place        numbering.Place // dialling location of the lines
	Header       *Header         // nil disables page headers
	Receipts     Receipts
	Inside       bool // deliver faxes to the cluster's own numbers without a call
	Retry        queue.Policy
	Seating      desk.Seating // Open sets its Presence
	OIDC         *desk.OIDC   // nil: no single sign-on
	Documents    Documents
	Reading      Reading
	Directory    *Directory // may be nil
	SignOn       SignOn
	Mail         Mail
	ShippedDir   string            // folder of CLIENTSETTINGS.TXT; default: the data directory
	Backups      *Backups          // nil disables scheduled backups
	ObjectStore  ObjectStore       // for old documents
	Printing     delivery.Program  // print command for departments; default: CUPS lp
	OutFolders   []delivery.Folder // to which received faxes can be written
	InFolders    []settings.InFolder
	IPP          settings.IPP
	Covers       *cover.Press // renders cover pages; nil means the built-in template

	// OpenModems, if set, adds modems to Lines and may set Retry. An inactive node does not call it.
	OpenModems func(*Config)

	// DrainLimit is how long calls may continue during Drain, and by default on a drained line.
	DrainLimit time.Duration

	// Values holds the effective settings; the default is an empty file. A component reads the keys
	// that have no field above from here, and follows their section if they are live.
	Values *settings.Values
	// LocalSettings lists the settings from the node's file, environment and flags, for display.
	LocalSettings settings.Layer

	ClientNetwork peer.Network // network for clients, browsers and mail servers; peer.Machine if nil

	// Off says, by section of the settings, why a gateway or trunk was left out. Each raises an alarm.
	Off map[string]error
	// Digests identifies the settings in force by section, such as MAIL or LINE1. Reload restarts
	// the components whose digest has changed.
	Digests map[string]string
	// Follow, if set, must pass the effective settings to Reload. It is called before the lines
	// start, whenever the cluster's settings have changed, and periodically while Off is not empty.
	Follow func(*Node) error
	// Preview, if set, returns the configuration that other stored settings would result in.
	Preview func(nodesettings.Snapshot) (Config, error)

	adjustTask func(*task.Task) // see task.Runner.Adjust
}

// ObjectStore configures the use of an object store. The zero value means none.
type ObjectStore = offload.Settings

// Documents configures the conversion of submitted documents.
type Documents struct {
	Programs source.Programs
	Workers  int // maximum number of PDF rendering processes; 0 means one per core
}

// DefaultClientListen is the default address of the client port.
const DefaultClientListen = ":7488"

// Node is a running server.
type Node struct {
	log          *slog.Logger
	cluster      *cluster.Cluster
	settings     *nodesettings.Store
	lines        *lines.Lines
	dispatch     *dispatch.Dispatch
	desk         *desk.Desk
	drawer       *drawing.Drawer
	clientServer *clientconn.Server
	scratch      string // directory for temporary files, cleared at startup
	ruleCache    filing.RuleCache
	faxes        faxstore.Store
	dialling     *dialling.Service
	control      *linecontrol.Service
	outgoing     *outgoing.Queue
	callbacks    *callbacks.Service
	webAddr      *webaddr.Service
	certificates *webcert.Web
	webFiles     webcert.Files
	reading      *reading.Service
	mailer       *gateways.Mailer
	gateways     *gateways.Service
	printer      *gateways.Printer
	outbox       *outbox.Outbox
	mirror       *bookmirror.Mirror
	backups      *autobackup.Service
	monitor      *monitor.Monitor
	overview     *overview.Overview
	listener     net.Listener
	counts       metrics.Since
	conditions   alarm.Conditions // faults of this node, which become alarms
	tasks        task.Runner

	inactive       string // cluster.Inactive at the start
	store          atomic.Pointer[offload.Service]
	live           liveConfig
	trunks         *trunks.Set
	signOn         currentSignOn
	reloaded       atomic.Pointer[Reloadable]
	configuredSite string // [NODE] SITE; Config.Cluster.Site holds the ID in force

	stopping atomic.Bool // set by Drain

	serving sync.WaitGroup
	once    sync.Once
	closers []func() error // in the order of opening
	err     error
}

// Open starts a server on a data directory that belongs to a cluster.
func Open(ctx context.Context, cfg Config) (_ *Node, err error) {
	n := &Node{log: cfg.Cluster.Logger}
	if n.log == nil {
		n.log = slog.New(slog.DiscardHandler)
		cfg.Cluster.Logger = n.log
	}
	if cfg.Values == nil {
		cfg.Values, _, _ = nodesettings.Schema.Resolve() // the defaults are valid
	}
	modems := dialling.Channels(ownLines(cfg.Lines)) // closed here on error, until package lines owns them
	for _, l := range cfg.Lines {
		if l.Trunk != nil {
			n.closers = append(n.closers, l.Trunk.Close)
		}
	}
	defer func() {
		if err != nil {
			for _, l := range modems {
				err = errors.Join(err, l.Modem.Close())
			}
			err = errors.Join(err, n.Close())
		}
	}()
	if err := n.Reload(Reloadable{DrainLimit: cfg.DrainLimit, Web: cfg.Web}); err != nil {
		return nil, err
	}
	// Bind the client port first, so that a port conflict fails before anything has
	// started.
	if cfg.ClientNetwork == nil {
		cfg.ClientNetwork = peer.Machine{}
	}
	if err := n.listen(cfg.ClientNetwork, cfg.ClientListen); err != nil {
		return nil, err
	}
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
		return nil, fmt.Errorf("open cluster: %w", err)
	}
	n.closers = append(n.closers, n.cluster.Close)
	n.log = n.log.With("node", n.cluster.Name())
	n.tasks = task.Runner{Node: n.Name(), Log: n.log, Conditions: &n.conditions, Excused: n.tasksExcused, Adjust: cfg.adjustTask}
	n.configuredSite = cfg.Cluster.Site
	n.applySite(&cfg)
	if err := n.openSettings(cfg); err != nil {
		return nil, fmt.Errorf("read the cluster's settings: %w", err)
	}
	n.scratch = filepath.Join(cfg.Cluster.Dir, "scratch")
	n.webAddr = &webaddr.Service{Cluster: n.cluster, Settings: n.webSettings}
	n.backups = &autobackup.Service{Cluster: n.cluster, Conditions: &n.conditions, Log: n.log}
	n.dialling = dialling.New(dialling.Config{Cluster: n.cluster, Rules: &n.ruleCache, Settings: n.diallingSettings})
	if cfg.Covers == nil {
		if cfg.Covers, err = cover.Open("", nil); err != nil {
			return nil, err
		}
	}
	n.faxes = faxstore.Store{
		Blobs:   faxstore.Blobs{Replica: n.cluster.Blobs().Replica},
		Scratch: n.scratch,
		Fonts:   cfg.Covers.Fonts(),
	}
	if err := n.clearScratch(); err != nil {
		return nil, err
	}
	cfg.Mail = n.completeMail(cfg.Mail, &cfg)
	n.live.current.Store(new(cfg))
	n.live.subscribe(func(c *Config) { n.cluster.SetRateLimit(c.Values.Int("NETWORK", "SITERATELIMIT") * (1000 / 8)) })
	n.followSettings(cfg.Follow)
	if err := n.openActivation(ctx); err != nil {
		return nil, err
	}
	if n.inactive != "" {
		for _, l := range modems {
			n.closers = append(n.closers, l.Modem.Close)
		}
		cfg, modems = cfg.inward(), nil
	} else if given := len(cfg.Lines); cfg.OpenModems != nil {
		cfg.OpenModems(&cfg)
		modems = append(modems, ownLines(cfg.Lines[given:])...)
	}
	n.openCertificates(cfg)
	n.openObjectStore()
	trunks := n.openTrunks()
	channels := slices.Concat(modems, dialling.Channels(trunks))
	n.dialling.SetLines(append(ownLines(cfg.Lines), trunks...), channels)
	if err := n.openLines(cfg); err != nil {
		return nil, err
	}
	modems = nil
	n.trunks.Supervise(n.control)
	n.background(n.trunks.Run)
	if err := n.openDispatch(cfg); err != nil {
		return nil, err
	}
	n.repeat(n.dialling.AnnounceTask(n.live.changes()))
	n.openReading()
	if err := n.openDelivery(cfg); err != nil {
		return nil, err
	}
	n.repeat(deadlines.Config{Cluster: n.cluster}.Tasks()...)
	n.openRetention(cfg)
	n.openAlarms()
	n.openNotifier(cfg)
	if err := n.openDesk(cfg); err != nil {
		return nil, err
	}
	if err := n.openClientServer(cfg); err != nil {
		return nil, err
	}
	n.openDirectory()
	n.openBackups()
	n.openSettingsTests(cfg)
	n.repeat(siterecords.Config{Cluster: n.cluster, Settings: n.settings}.Tasks()...)
	n.openSupport()
	n.openGateways(cfg)
	return n, n.openWeb(cfg)
}

func (n *Node) listen(network peer.Network, addr string) (err error) {
	if addr == "" {
		addr = DefaultClientListen
	}
	if n.listener, err = network.Listen(addr); err != nil {
		return fmt.Errorf("cannot open the client port (another program may be using it): %w", err)
	}
	n.closers = append(n.closers, func() error {
		if err := n.listener.Close(); !errors.Is(err, net.ErrClosed) {
			return err
		}
		return nil // the client server has closed it
	})
	return nil
}

func (n *Node) openDispatch(cfg Config) (err error) {
	n.outgoing = outgoing.New(outgoing.Config{
		Cluster:  n.cluster,
		Dialling: n.dialling,
		Inactive: n.inactiveText(),
		Log:      n.log,
	})
	n.dispatch, err = dispatch.Open(dispatch.Config{
		Node: n.cluster.Name(), Cluster: n.outgoing, Journal: n.cluster.Journal(), Changed: n.cluster.StateChanged, MayDial: n.mayDial,
		Dial: n.control.Dial, Standing: n.control.Standing, Drained: n.lines.Drained, Alive: n.outgoing.Alive, Trunks: n.trunks.Shared, Number: n.dialling.DialString, Head: n.dialling.AddHeader, CallerID: n.dialling.CallerID, Document: n.openDocument, Policy: cfg.Retry, Log: n.log,
		Redials: n.outgoing.Redials, Again: n.outgoing.ResendIfUnsure, PageSends: n.outgoing.PageSends, Together: n.outgoing.MayBatch, KeepTranscript: n.lines.KeepTranscript, Inside: n.dialling, Prove: n.outgoing.RecordProof, Proofs: n.cluster.Ledger().Proofs, Clock: n.outgoing.Clock,
		Memory: n.outgoing, Stations: filepath.Join(cfg.Cluster.Dir, "stations.json"),
	})
	if err != nil {
		return fmt.Errorf("start dispatch: %w", err)
	}
	n.closers = append(n.closers, closeFunc(n.dispatch.Close))
	return nil
}

func (n *Node) openNotifier(cfg Config) {
	n.callbacks = callbacks.Open(callbacks.Config{
		Cluster: n.cluster,
		Network: cfg.ClientNetwork,
		Counts:  &n.counts,
		Log:     n.log,
	})
	n.closers = append(n.closers, closeFunc(n.callbacks.Notifier.Close))
}

func (n *Node) openDesk(cfg Config) (err error) {
	n.drawer = drawing.Open(drawing.Config{Programs: cfg.Documents.Programs, Workers: cfg.Documents.Workers, Covers: cfg.Covers,
		Cache: filepath.Join(cfg.Cluster.Dir, "cache", "pdf"), Scratch: n.scratch, Log: n.log})
	n.live.subscribe(func(c *Config) { n.drawer.Reload(c.Covers, n.headerWarnings(c.Header)) }, "HEADER")
	n.closers = append(n.closers, n.drawer.Close)
	members := deskCluster{
		Cluster:  n.cluster,
		Tries:    n.cluster.Show(),
		Drainer:  n.control,
		Client:   selfcheck.Client{Cluster: n.cluster},
		overview: n.overview,
	}
	cfg.Seating.Presence = members
	texts, err := n.openTextIndex(cfg)
	if err != nil {
		return err
	}
	addAddrs, pollAddrs := clientconfig.ShareAddrs(n.cluster, n.listener.Addr())
	n.background(pollAddrs)
	receipts := &receiptissuer.Issuer{
		Cluster: n.cluster,
		Faxes:   n.faxes,
		Style:   func() receiptissuer.Style { return receiptissuer.Style(n.config().Receipts) },
		KeyFile: filepath.Join(cfg.Cluster.Dir, "cluster", "receipts.pem"),
		Log:     n.log,
	}
	n.desk, err = desk.Open(desk.Config{
		Node: n.cluster.Name(), ClusterID: n.cluster.ID(), Keys: n.cluster.Keys(), Dir: cfg.Cluster.Dir, Ledger: n.cluster.Ledger(), Cluster: members,
		Blobs: n.faxes.Blobs, Texts: texts, AddAlarms: n.monitor.AddUnstored, Settings: n.settings, Drawer: n.drawer, Notifier: n.callbacks.Notifier, Tasks: n.tasks, Log: n.log,
		Certificate: n.cluster.Certificate, Seal: n.cluster.Blobs().AtRest, Admit: n.cluster.Blobs().Admit, Numbers: n.dialling, NumbersOf: n.dialling.NumbersOf, Roaming: n.cluster.Roaming(),
		Sites: n.overview, Activator: n,
		Waits: func(jobs []fax.Job) { n.outgoing.ExplainWaits(n.dispatch, jobs) }, Abandon: n.dispatch.Abandon, LeaderAhead: n.cluster.LeaderAhead, LineNumbers: n.dialling.LineNumbers, HasOwner: n.dialling.HasOwner, Plan: n.outgoing, OwnNumbers: n.dialling.OwnNumbers, Prepare: delivery.Prepare, Receipt: receipts.Write, Dialogues: n.control.CallLog, Calls: n.control.Calls, Trunks: n.trunks.List, Backups: n.backups.List, Recorders: n.recorders(), Headed: n.faxes.Download, Shipped: clientconfig.SettingsReader(cmp.Or(cfg.ShippedDir, cfg.Cluster.Dir), n.log),
		MakesFax: func(address string) bool { return n.config().Mail.gateway().MakesFax(address) }, Folders: outbox.ShareFolderNames(n.cluster, cfg.OutFolders), Reached: addAddrs, Probe: n.callbacks.Probe, Directory: n.openSignOn(), Used: n.openPrefetch(cfg), Seating: cfg.Seating, UploadPeers: uploads.Peers{Names: n.cluster.OtherLiveNodes, Call: n.cluster.Call},
	})
	if err != nil {
		return fmt.Errorf("open desk: %w", err)
	}
	n.closers = append(n.closers, closeFunc(n.desk.Close))
	n.live.subscribe(func(c *Config) { n.desk.SetOIDC(c.OIDC) }, "OIDC")
	rpc.Provide(n.cluster, methodActive, n.desk.Actives)
	n.cluster.Handle(uploads.Method, n.desk.ServeUploads)
	n.openRoaming()
	rpc.Provide(n.cluster, overview.MethodFileRules, n.desk.FileRules)
	return nil
}

func (n *Node) openClientServer(cfg Config) (err error) {
	n.clientServer, err = clientconn.New(clientconn.Config{
		Desk: clientDesk{n.desk}, TLS: &tls.Config{GetCertificate: n.certificates.Store.Node},
		WebURL: n.webURL, Logger: n.log, Limits: cfg.ClientLimits, ClientsFrom: n.cluster.Presence().ClientsFrom,
	})
	if err != nil {
		return fmt.Errorf("cannot start the server for client connections: %w", err)
	}
	n.serving.Go(func() {
		if err := n.clientServer.Serve(n.listener); err != nil {
			n.log.Error("the client port has failed; clients cannot connect to this node", "err", err)
		}
	})
	n.closers = append(n.closers, func() error {
		err := n.clientServer.Close()
		n.serving.Wait()
		return err
	})
	n.log.Info("serving", "clients", n.listener.Addr().String(), "nodes", n.cluster.PeerAddr().String(), "lines", len(n.dialling.Table().Lines))
	return nil
}

func closeFunc(f func()) func() error {
	return func() error { f(); return nil }
}

// Close stops the server: it disconnects clients, ends calls and requeues their jobs, and
// transfers leadership. It may be called more than once.
func (n *Node) Close() error {
	n.once.Do(func() {
		for i := len(n.closers) - 1; i >= 0; i-- {
			n.err = errors.Join(n.err, n.closers[i]())
		}
	})
	return n.err
}

// Name returns the node's name.
func (n *Node) Name() string { return n.cluster.Name() }

// Cluster returns the node's handle to the cluster.
func (n *Node) Cluster() *cluster.Cluster { return n.cluster }

// ClientAddr returns the bound address of the client port.
func (n *Node) ClientAddr() net.Addr { return n.listener.Addr() }

// PeerAddr returns the bound address of the cluster port.
func (n *Node) PeerAddr() net.Addr { return n.cluster.PeerAddr() }

// Transcript returns the T.30 call log for a job or received fax, if this node handled its
// last call.
func (n *Node) Transcript(id string) (string, bool) { return n.lines.Transcript(id) }

// Failed returns a channel that is closed on a fatal error. The caller should then close
// the node and exit. Err gives the cause.
func (n *Node) Failed() <-chan struct{} { return n.cluster.Failed() }

// Err returns the fatal error, if any.
func (n *Node) Err() error { return n.cluster.Err() }

func (n *Node) clearScratch() error {
	if err := disk.RemoveAll(n.scratch); err != nil {
		return fmt.Errorf("cannot clear the directory for temporary files: %w", err)
	}
	if err := durable.MkdirAll(n.scratch, 0o700); err != nil {
		return fmt.Errorf("cannot create the directory for temporary files: %w", err)
	}
	return nil
}
