package clienttest

import (
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk"
)

// Desk is the state of a test cluster. Tests use it to set up accounts, faxes and faults.
// Each server handles requests with the production authorization layer (node/desk), and all
// share one ledger. Methods that take a session use the first server.
type Desk struct {
	sessionAPI // of the first server

	*sharedLedger
	dir       string
	texts     search.TextIndex // stays empty
	first     string           // name of the first server
	keys      keys
	documents documents

	mu       sync.Mutex
	desks    map[string]*desk.Desk // by server
	online   map[string]presence.Session
	hidden   bool // see ChangeKey
	books    *roaming.Store
	visitors map[string]fax.Login // by folded name
	hashes   map[string]string    // by password
	filed    map[string]bool      // jobs added by PutJob
	orders   []fax.Order

	joinToken string // hash of the newest join token
	clientState
	conditions
	probing probing
}

type clientState struct {
	streams     map[string]*stream     // by folded name
	sessions    map[string]fax.Session // by id
	newest      map[string]fax.Session // by folded name
	lastVisit   map[string]*visit      // the latest login of each session
	loggingIn   int                    // logins in progress
	connections map[*connection]bool
	changed     chan struct{} // closed and replaced by Ack
}

// conditions holds the injected faults and the distributed client settings.
type conditions struct {
	faults  map[string]error // by command; each is returned once
	older   bool             // see Desk.Older
	alone   bool             // the servers report that they have no quorum
	shipped []fax.Shipped
}

// shmDir is used for temporary files if it exists, because it is in memory.
const shmDir = "/dev/shm"

// NewDesk returns an empty test cluster, without accounts or servers. Servers added with
// Desk.At have no address books or background work, so tests can use them with a fake clock.
// Call Close to remove the temporary files.
func NewDesk(cluster string) *Desk {
	d := &Desk{
		keys:  keys{cluster: cluster},
		desks: map[string]*desk.Desk{}, online: map[string]presence.Session{}, visitors: map[string]fax.Login{},
		hashes: map[string]string{}, filed: map[string]bool{},
		clientState: clientState{streams: map[string]*stream{}, sessions: map[string]fax.Session{}, newest: map[string]fax.Session{},
			lastVisit: map[string]*visit{}, connections: map[*connection]bool{}, changed: make(chan struct{})},
		conditions: conditions{faults: map[string]error{}},
		probing:    probing{map[string]tls.Certificate{}, map[string]fax.Reach{}, map[string]time.Duration{}},
	}
	err := errors.New("not in memory")
	if info, missing := os.Stat(shmDir); missing == nil && info.IsDir() {
		d.dir, err = os.MkdirTemp(shmDir, "clienttest")
	}
	if err != nil {
		d.dir, err = os.MkdirTemp("", "clienttest")
	}
	if err == nil {
		d.sharedLedger, err = openLedger(d.dir, func(events []fax.Event) {
			for _, e := range events {
				d.Publish(e)
			}
		})
	}
	if err != nil {
		panic(fmt.Sprintf("clienttest: %v", err))
	}
	d.keys.onCheck = d.flush
	d.Indexing(false)
	return d
}

// Close stops the test servers' request handlers and removes their files.
func (d *Desk) Close() error {
	for _, one := range d.desks {
		one.Close()
	}
	err := d.ledger.Close()
	if d.books != nil {
		err = errors.Join(err, d.books.Close())
	}
	return errors.Join(err, os.RemoveAll(d.dir))
}

// At returns the request handler of the named test server, creating it if necessary.
func (d *Desk) At(node string) *Counter {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.desks[node] == nil {
		one, err := d.openLocked(node)
		if err != nil {
			panic(fmt.Sprintf("clienttest: %v", err))
		}
		if d.desks[node] = one; d.sessionAPI.desk == nil {
			d.sessionAPI, d.first = sessionAPI{one, d}, node
		}
	}
	return &Counter{d, sessionAPI{d.desks[node], d}}
}

func (d *Desk) openLocked(node string) (*desk.Desk, error) {
	m := member{d.sharedLedger, d, node}
	c := desk.Config{
		Node: node, ClusterID: d.keys.cluster, Keys: &d.keys, Dir: filepath.Join(d.dir, node), Ledger: d.ledger, Cluster: m,
		Certificate: d.certificateOf(node), Blobs: &d.documents, Texts: &d.texts, Drawer: drawer{}, Notifier: notifier{d},
		Shipped: d.ships, Probe: d.call, Receipt: d.receipt, Plan: m, Prepare: acceptAnyAddress, Log: slog.New(slog.DiscardHandler),
	}
	if d.books != nil {
		c.Roaming, c.Seating.Presence = sharedRoaming{d.books, m}, m
	}
	store, err := desk.StandaloneSettings(c.Ledger, make([]byte, 32))
	if err != nil {
		return nil, err
	}
	c.Settings = store
	return desk.Open(c)
}

func (d *Desk) certificateOf(node string) func() tls.Certificate {
	certificate, has := d.probing.certificates[node]
	if !has {
		return nil
	}
	return func() tls.Certificate { return certificate }
}

// join adds a test server to the cluster, with address books and background work, and returns
// its request handler.
func (d *Desk) join(node, addr string, certificate tls.Certificate) (*Counter, error) {
	d.mu.Lock()
	d.probing.certificates[node] = certificate
	var err error
	if d.books == nil {
		d.books, err = roaming.Open(filepath.Join(d.dir, "roaming"), "test")
	}
	d.mu.Unlock()
	if err != nil {
		return nil, err
	}
	fingerprint, err := keyOf(certificate)
	if err != nil {
		return nil, err
	}
	d.put(ledger.FinishUpgrade{At: 1, Level: ledger.Revision10})
	d.put(ledger.PutNode{Node: fax.Node{Name: node, ClientAddr: addr, Fingerprint: fingerprint, Knows: ledger.Newest}})
	return d.At(node), nil
}
