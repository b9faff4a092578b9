// Package cluster lets a node join a faxmesh cluster, take part in it and leave it. It
// wires together the subpackages, which do the work.
//
// Replicated state is changed through Raft (Propose) and read from each node's local
// ledger. Sessions and line states (Presence) and changes to profiles and address books
// (Roaming) spread by gossip. Documents are copied between nodes (Blobs), and Call makes a
// direct RPC to one node. All this traffic shares one port.
package cluster

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"io"
	"log/slog"
	"net"
	"net/netip"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/attend"
	"github.com/faxmesh/faxmesh/cluster/clock"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/documents"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/feed"
	"github.com/faxmesh/faxmesh/cluster/handover"
	"github.com/faxmesh/faxmesh/cluster/internal/address"
	"github.com/faxmesh/faxmesh/cluster/internal/connectivity"
	"github.com/faxmesh/faxmesh/cluster/internal/history"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/internal/reach"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cluster/journal"
	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/link"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/presence/carrier"
	"github.com/faxmesh/faxmesh/cluster/propose"
	"github.com/faxmesh/faxmesh/cluster/repair"
	"github.com/faxmesh/faxmesh/cluster/report"
)

// Storage configures document storage.
type Storage = documents.Storage

// Options configures a node. Init, Join and Open each use only the fields they need.
type Options struct {
	Dir  string // data directory; cluster state is in Dir/cluster
	Name string // node name; optional for Open, which rejects a mismatch

	Site   string // the node's site; "" in a single-site cluster
	NoVote bool   // never make this node a voter

	Location fax.Location // published to the other nodes
	Version  string       // the program's release, shown in status reports

	PeerListen    string // TCP and UDP address of the cluster port; default ":7487"
	PeerAdvertise string // host:port that peers dial; default PeerListen; a wildcard host is discovered
	ClientAddr    string // host:port that clients dial; a wildcard host is discovered
	ClientListen  string // address of the client port; needed only with InheritedAddrs

	// InheritedAddrs means that an earlier release may have copied PeerAdvertise and ClientAddr
	// from the machine. Such copies are replaced once the machine's address or ports change.
	InheritedAddrs bool
	// ProbeJoin makes Join fail unless the cluster can connect back to PeerAdvertise.
	ProbeJoin bool
	// FileRules, if set, receives the admitting node's response to MethodFileRules during Join.
	// Nothing is written if that node has none.
	FileRules io.Writer

	Storage
	Timeouts consensus.Timeouts // minimum Raft timeouts; they grow with the round-trip time and on slow machines
	Network  Network            // default Machine
	Logger   *slog.Logger

	ConnectTimeout time.Duration // minimum time allowed for connecting to a peer; default peer.HandshakeTime

	IslandAfter time.Duration // time without a leader before island mode; default island.DefaultAfter

	Trial        bool   // this machine is a clone, and stays inactive until it is activated
	HoldQueue    bool   // hold the waiting faxes, because the cluster was reverted to snapshots
	BackupFolder string // of the scheduled backups, which can reveal a rollback; default: that of the last one

	CallEnds handover.CallEnds // reads call outcomes left by a retired node on this machine; see package handover

	// BeforeWrite, if not nil, precedes each write to the log or the ledger, and each copy for a peer. A simulation
	// blocks or fails in it, as a disk does.
	BeforeWrite func() error

	wrapMachine func(consensus.StateMachine) consensus.StateMachine // wraps the ledger's state machine in tests
	lookupHost  address.Lookup                                      // replaces DNS in tests
	inspectHost func([]netip.AddrPort) address.Machine              // replaces the host's interfaces in tests

	Admin create.Administrator // first administrator; used by Init
	// NodeSettings are the initial node settings; used by Init. See create.New.
	NodeSettings []fax.SettingEdit
}

// Node returns the subset of o that commands such as init, join and recover need to work on a
// stopped node's data directory. If a host name does not resolve, the result's Network dials its
// last known address.
func (o Options) Node() datadir.Node {
	if o.Logger == nil {
		o.Logger = slog.New(slog.DiscardHandler)
	}
	_, names := o.loadAddresses()
	return datadir.Node{Dir: o.Dir, Name: o.Name, Site: o.Site, NoVote: o.NoVote, PeerAddr: o.PeerAdvertise, ClientAddr: o.ClientAddr,
		Plain: o.Plain, Network: names.Over(o.network()), Logger: o.Logger}
}

// Cluster is this node's handle on the running cluster. It is safe for concurrent use.
type Cluster struct {
	location atomic.Pointer[fax.Location] // see SetLocation

	opt Options
	id  *peer.Identity
	stores
	transports
	peerState
	services
	changes   notifier
	noInodes  atomic.Bool // see watchDisk
	departure departure
	life      lifetime
}

// stores holds this node's on-disk state.
type stores struct {
	ledger    *ledger.Ledger
	roster    *members.Book
	journal   *journal.Journal
	island    *island.Island
	documents *documents.Documents
	roaming   *Roaming
}

// transports holds the components that connect this node to its peers.
type transports struct {
	port      *port
	server    *peer.Server
	client    *peer.Client
	pacer     *pace.Pacer
	rateLimit atomic.Int64 // see SetRateLimit
	raft      *consensus.Node
	measured  lazyRaft
	proposer  *propose.Proposer
	feed      *feed.Feed
	gossip    lazyGossip
	publisher *carrier.Carrier
}

// peerState holds this node's current view of its peers.
type peerState struct {
	reach     *reach.Table
	table     *presence.Table // shows the nodes that reach finds to be up
	positions *position.Exchange
	seen      report.Contacts
	clocks    *clock.Clocks
	links     *link.Links
	names     *address.Names
	finder    *address.Finder

	connectivity connectivity.Table
}

// services holds the background services that this node runs for the cluster.
type services struct {
	keys       *keys.Keys
	attendance *attend.Attendance
	joins      *join.Server
	leaver     *leave.Leaver
	remover    *leave.Remover
	knocks     leave.Knocks
	former     *handover.Machine // data of retired nodes on this machine
	repair     repair.Watch
	history    *history.Guard
}

// Init creates a new cluster in dir, with this node as its only member.
func Init(dir string, opt Options) error {
	opt.Dir = dir
	return create.New(opt.Node(), opt.Admin, opt.NodeSettings)
}

// MethodFileRules is the RPC that returns the login rules and client settings in a node's own
// files, as JSON. The caller of Open registers its handler.
const MethodFileRules = "file-rules"

// fileRules returns the login and client settings in this node's own files as JSON, or nil if they
// are unavailable; see MethodFileRules.
func (c *Cluster) fileRules(ctx context.Context) []byte {
	rules, _ := c.Call(ctx, c.Name(), MethodFileRules, nil) // the joining node reports their absence
	return rules
}

// Join joins the cluster through the node at addr, using a join token, and stores the
// membership in dir; see join.Join. Call Open to start the node.
func Join(ctx context.Context, dir, token, addr string, opt Options) error {
	opt.Dir = dir
	node := opt.Node()
	node.FileRules = opt.FileRules
	if opt.ProbeJoin {
		node.ProbeListen = opt.PeerListen
	}
	return join.Join(ctx, node, token, addr)
}

// Open starts the node stored in opt.Dir. It waits at most a moment for other nodes, unless the
// local ledger is damaged or rolled back, and must be replaced with a peer's copy.
func Open(ctx context.Context, opt Options) (*Cluster, error) {
	id, err := datadir.Identify(opt.Dir, opt.Name)
	if err != nil {
		return nil, err
	}
	if opt.Copies < 1 {
		opt.Copies = documents.DefaultCopies
	}
	if opt.Logger == nil {
		opt.Logger = slog.New(slog.DiscardHandler)
	}
	opt.Logger = opt.Logger.With("node", id.Name)
	opt.Name = id.Name
	for {
		if err := cmp.Or(history.Replace(opt.Node()), history.NoteMissing(opt.Node().Own())); err != nil {
			return nil, err
		}
		if err := repair.Heal(ctx, opt.Node(), id); err != nil {
			return nil, err
		}
		c, err := open(ctx, opt, id)
		if !errors.Is(err, durable.ErrDamaged) && !errors.Is(err, ErrReopen) {
			return c, err
		}
	}
}

// Close transfers leadership, announces the shutdown to peers and stops all components in
// the reverse order of Open. If the node has failed or its disk is stalled, Close may abandon
// components that are blocked on the disk.
func (c *Cluster) Close() error {
	if c.raft.Strain().Stalled {
		c.raft.Fail(consensus.ErrStalled)
	}
	if c.raft.IsLeader() {
		if err := c.raft.Transfer(); err != nil { // for example, there is no other voter
			c.opt.Logger.Debug("leadership transfer failed", "err", err)
		}
	}
	return c.life.closeOrAbandon(c.raft.Failed())
}

// Name returns the node name.
func (c *Cluster) Name() string { return c.id.Name }

// ID returns the cluster ID.
func (c *Cluster) ID() string { return c.id.Cluster }

// PeerAddr returns the listen address of the cluster port.
func (c *Cluster) PeerAddr() *net.TCPAddr { return c.port.mux.Addr() }

// Ledger returns the local ledger for reading. Use Propose to change it.
func (c *Cluster) Ledger() *ledger.Ledger { return c.ledger }

// Journal returns this node's append-only file of calls in progress and confirmed pages.
func (c *Cluster) Journal() *journal.Journal { return c.journal }

// Keys returns the service that loads and rotates the cluster's cryptographic keys.
func (c *Cluster) Keys() *keys.Keys { return c.keys }

// Blobs returns the replicated document store.
func (c *Cluster) Blobs() *documents.Documents { return c.documents }

// Roaming returns the store of profiles and address books.
func (c *Cluster) Roaming() *Roaming { return c.roaming }

// Clock returns the last measured offset of this node's clock from its peers' clocks.
func (c *Cluster) Clock() fax.Clock { return c.clocks.Own() }

// LeaderAhead returns how far the leader's clock is ahead of this node's. It returns 0 on the
// leader and on an island, which schedule by their own clocks.
func (c *Cluster) LeaderAhead() time.Duration {
	if _, alone := c.Alone(); alone || c.IsLeader() {
		return 0
	}
	return c.clocks.Offset(c.Leader())
}

// NewToken creates a token with which up to maxUses nodes can join within lifetime. The caller
// must have checked that account may create one.
func (c *Cluster) NewToken(ctx context.Context, account string, maxUses int, lifetime time.Duration) (string, error) {
	return c.joins.NewToken(ctx, account, maxUses, lifetime)
}

// AcceptSecret lets nodes join with a shared secret; see join.Server.AcceptSecret.
func (c *Cluster) AcceptSecret(ctx context.Context, secret join.Secret, maxUses int, lifetime time.Duration) error {
	return c.joins.AcceptSecret(ctx, secret, maxUses, lifetime)
}

// Leaver returns the service that makes this node leave the cluster.
func (c *Cluster) Leaver() *leave.Leaver { return c.leaver }

// Remover returns the service that removes other nodes.
func (c *Cluster) Remover() *leave.Remover { return c.remover }

// Certificate returns this node's TLS certificate for connections to and from clients. It is
// signed by the cluster CA and has the DNS name peer.ServerName.
func (c *Cluster) Certificate() tls.Certificate { return c.id.Certificate() }

// Handle registers the handler for an RPC method that other nodes invoke with Call.
func (c *Cluster) Handle(method string, f func(ctx context.Context, from string, body []byte) ([]byte, error)) {
	c.server.Handle(method, f)
}

// HandleOwn registers the handler for an RPC method that only callers with access to this
// node's data directory may invoke (see package control).
func (c *Cluster) HandleOwn(method string, f func(ctx context.Context, body []byte) ([]byte, error)) {
	c.server.Handle(method, func(ctx context.Context, from string, body []byte) ([]byte, error) {
		if from != c.id.Name {
			return nil, fax.Errorf(fax.NotAllowed, "only a client with access to the data directory of node %s may call %s", c.id.Name, method)
		}
		return f(ctx, body)
	})
}

// Call makes an RPC to a node, which may be this one. The method may run twice if a
// connection breaks. An error that wraps peer.ErrUnsent or peer.ErrUnanswered means that no
// response arrived; any other error came from the handler.
func (c *Cluster) Call(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	begun := time.Now()
	response, err := c.client.Call(ctx, node, method, body)
	if !errors.Is(err, context.Canceled) {
		c.reach.Requested(node, begun, responded(err))
	}
	return response, err
}

var _ io.Closer = (*Cluster)(nil)
