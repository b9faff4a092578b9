// Package node assembles one fax server from its components: cluster membership, telephone lines,
// the queue and the front ends.
//
// [Open] lists the components in the order of their start, and [Node.Close] stops them in reverse
// order. Besides those two, this package holds only the public types, the configuration in force,
// the decision to start as an active node, and adapters between components. A feature is a package
// below node/internal, which gets what it uses through its configuration and never sees the Node.
package node

import (
	"errors"
	"log/slog"
	"net"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/dispatch"
	"github.com/faxmesh/faxmesh/node/drawing"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/autobackup"
	"github.com/faxmesh/faxmesh/node/internal/bookareas"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/callbacks"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/faxstore"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/linecontrol"
	"github.com/faxmesh/faxmesh/node/internal/lineproof"
	"github.com/faxmesh/faxmesh/node/internal/monitor"
	"github.com/faxmesh/faxmesh/node/internal/nodesettings"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/internal/outbox"
	"github.com/faxmesh/faxmesh/node/internal/outgoing"
	"github.com/faxmesh/faxmesh/node/internal/overview"
	"github.com/faxmesh/faxmesh/node/internal/reading"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/internal/webaddr"
	"github.com/faxmesh/faxmesh/node/internal/webcert"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/metrics"
)

// Node is a running server.
type Node struct {
	log        *slog.Logger
	conditions alarm.Conditions // faults of this node, which become alarms
	counts     metrics.Since
	chores     chore.Runner

	// The configuration in force.
	live           liveConfig
	reloaded       atomic.Pointer[Reloadable]
	webFiles       webcert.Files
	configuredSite string // [NODE] SITE; Config.Cluster.Site holds the ID in force
	inactive       string // cluster.Inactive at the start

	// The components, in the order of their start.
	listener     net.Listener // the client port
	cluster      *cluster.Cluster
	faxes        faxstore.Store
	settings     *nodesettings.Store
	webAddr      *webaddr.Service
	certificates *webcert.Web
	store        atomic.Pointer[offload.Service]
	ruleCache    filing.RuleCache
	dialling     *dialling.Service
	trunks       *trunks.Set
	control      *linecontrol.Service
	arrivals     *lineproof.Arrivals
	proofs       *lineproof.Service
	lines        *lines.Lines
	outgoing     *outgoing.Queue
	dispatch     *dispatch.Dispatch
	reading      *reading.Service
	mailer       *gateways.Mailer // nil on an inactive node
	outbox       *outbox.Outbox   // nil on an inactive node
	backups      *autobackup.Service
	monitor      *monitor.Monitor
	overview     *overview.Overview
	callbacks    *callbacks.Service
	signOn       currentSignOn
	drawer       *drawing.Drawer
	desk         *desk.Desk
	mirror       *bookmirror.Mirror
	bookAreas    bookareas.Scanner
	gateways     *gateways.Service
	printer      *gateways.Printer // nil without [IPP]

	unstarted []dialling.Line // channels whose modems package lines does not own
	stopping  atomic.Bool     // set by Drain
	serving   sync.WaitGroup
	once      sync.Once
	closers   []func() error // in the order of opening
	err       error
}

// onClose makes Close call f, before it stops the components that were opened earlier.
func (n *Node) onClose(f func() error) { n.closers = append(n.closers, f) }

// stopOnClose is onClose for a function that cannot fail.
func (n *Node) stopOnClose(stop func()) { n.onClose(func() error { stop(); return nil }) }

// Close stops the server: it disconnects clients, ends calls and requeues their jobs, and
// transfers leadership. After Drain, it also passes on the only vote. It may be called more than once.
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

// Desk returns the authorization layer that serves all front ends of the node.
func (n *Node) Desk() *desk.Desk { return n.desk }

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
