// Package desk is the authentication and authorization layer between a node's front ends
// and the cluster.
//
// A front end calls [Desk.Login] and sends every request to the resulting [Visit], a
// session handle. It needs no logic of its own for rights, presence or notifications. This
// package manages sessions; the operations are in the subpackages sending, drawers, books,
// people, rules and reports.
//
// Invariants:
//   - Every request is authorized here, once, against the account as it is in the ledger at
//     that moment.
//   - An API token never grants more than its account's rights and its own scopes.
//   - A fax that an account may not see is indistinguishable from one that does not exist.
//   - A session token is valid at every node until it expires or the session is ended.
//   - Errors meant for users are *fax.Error. Any other error is an internal fault, which
//     the front end logs and reports as such.
package desk

import (
	"cmp"
	"context"
	"crypto/tls"
	"fmt"
	"log/slog"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/cluster/search"
	"github.com/faxmesh/faxmesh/node/desk/access"
	"github.com/faxmesh/faxmesh/node/desk/attendance"
	"github.com/faxmesh/faxmesh/node/desk/books"
	"github.com/faxmesh/faxmesh/node/desk/drawers"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/news"
	"github.com/faxmesh/faxmesh/node/desk/pages"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/desk/people"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/desk/sending"
	"github.com/faxmesh/faxmesh/node/desk/tokens"
	"github.com/faxmesh/faxmesh/node/desk/uploads"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/recording"
	"github.com/faxmesh/faxmesh/node/internal/segments"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// SessionGrace is how long a session without a connection is still notified by callback.
const SessionGrace = time.Minute

// Cluster is the desk's interface to the cluster: ledger commands, session presence and
// node status.
type Cluster interface {
	access.Cluster
	// Kept returns the commands passed to Keep that are not in the ledger yet.
	Kept() ([]ledger.Command, error)
	PutSession(s presence.Session) error
	DropSession(id string)
	guesses.Tries
	// NewToken creates a join token.
	NewToken(ctx context.Context, by string, uses int, life time.Duration) (string, error)
}

// Notifier delivers events to the clients that are connected to this node.
type Notifier interface {
	Attach(session, run, account string, seen uint64, push func([]fax.Event) error) (detach func())
	Ack(session, run string, seqs []uint64)
}

// Config holds the arguments of Open.
type Config struct {
	Node        string
	ClusterID   string
	Keys        tokens.Keys   // cluster keys that sign session tokens
	Dir         string        // directory for uploads
	UploadPeers uploads.Peers // the zero value confines uploads to this node
	Ledger      *ledger.Ledger
	Cluster     Cluster
	Blobs       pages.Blobs
	Drawer      pages.Drawer
	Notifier    Notifier
	Log         *slog.Logger
	CheckDisk   func() error         // see sending.Config; it also refuses logins
	InDoubt     func(id string) bool // see sending.Config

	// The remaining fields are optional.

	// ClientRejected is called when the identity provider rejects the client ID or secret during a sign-on.
	ClientRejected func(error)
	// Certificate returns the node's current certificate and its CA. The key signs exports
	// and login proofs; nil disables both.
	Certificate func() tls.Certificate
	Seal        uploads.Sealer                                        // encrypts persistent files in Dir; nil: no encryption
	Admit       func(octets int64) error                              // checks for free disk space; nil: no check
	Numbers     access.Numbers                                        // nil: numbers are used as typed
	NumbersOf   func(origin fax.Node) access.Numbers                  // Numbers for users who logged in at another node; nil: the same
	Roaming     books.Roaming                                         // nil: no profiles or address books
	Mirrored    func(book string) bool                                // see books.All
	Waits       func([]fax.Job)                                       // fills in fax.Job.Waits
	Abandon     sending.Abandon                                       // nil: a job always waits for the node of its call
	LeaderAhead func() time.Duration                                  // see sending.Config
	LineNumbers func() []string                                       // canonical numbers of the live lines; may be nil
	MakesFax    func(address string) bool                             // see access.Office
	Plan        rules.Planner                                         // the dial plan
	Prepare     func(kind, address string) (secret string, err error) // see rules.Config
	Activator   rules.Activator                                       // see rules.Config
	AddAlarms   func([]fax.Alarm) []fax.Alarm                         // see rules.Config
	HasOwner    func(canonical string) bool                           // see access.Office
	OwnNumbers  func() ([]fax.OwnNumber, error)                       // see rules.Config
	Folders     func(context.Context) map[string][]string             // see rules.Config
	Settings    rules.SettingsStore                                   // see rules.Config
	Sites       rules.SiteManager                                     // see rules.Config
	Receipt     drawers.ReceiptMaker                                  // nil: no fax receipts
	Dialogues   drawers.Dialogues                                     // call logs; nil: none are stored
	Trunks      drawers.TrunkSource                                   // nil: there are none
	Backups     func(context.Context) []fax.NodeBackups               // see rules.Config
	Recorders   recording.Cluster                                     // zero: no call can be recorded
	Calls       drawers.CallSource                                    // recent calls; nil: none are stored
	Headed      drawers.HeaderWriter                                  // adds page headers to faxes delivered without a call
	Shipped     func() []fax.Shipped                                  // the settings that this node distributes to clients
	Reached     func([]fax.Node) []fax.Node                           // maps cluster members to the node list sent to clients
	Directory   Directory                                             // nil: no logins with directory passwords
	Probe       Prober                                                // nil: callback probes are unsupported
	Used        func(fax.Account)                                     // called with the account of each request; must not block
	Texts       *search.TextIndex                                     // nil: searches ignore the text of pages
	Seating     Seating                                               // without Presence: no session limits and no visitors
	OIDC        *OIDC                                                 // nil: no single sign-on
	Tasks       chore.Runner                                          // runs the chores; zero: their failures are only logged
}

// Desk authenticates users and manages their sessions. It is safe for concurrent use.
type Desk struct {
	cfg    Config
	office *access.Office

	hashes   passwords.Hasher
	guesses  *guesses.Guesses
	tokens   *tokens.Signer
	clients  *attendance.Attendance
	sessions sessionTable
	logouts  *pendingLogouts
	visits   visitCache
	limits   logLimits

	directoryLogins nameLocks
	lastServers     atomic.Pointer[[]fax.Node] // see servers

	islandCodes islandCodes
	oidc        atomic.Pointer[relyingParty] // nil without single sign-on

	uploads *uploads.Table
	pages   *pages.Maker
	news    *news.News
	books   *books.All

	sending sending.Config
	drawers drawers.Config
	people  people.Config
	rules   rules.Config
}

// Open starts the desk, the authorization layer that all front ends use. The caller must close
// it.
func Open(cfg Config) (*Desk, error) {
	if _, key := cfg.Keys.SessionKey(); len(key) < 16 {
		return nil, fmt.Errorf("the session key has %d bytes; at least 16 are required", len(key))
	}
	d := &Desk{cfg: cfg, limits: newLogLimits(), directoryLogins: newNameLocks(), guesses: guesses.New(cfg.Cluster, cfg.Log)}
	d.SetOIDC(cfg.OIDC)
	d.office = access.New(access.Office{Node: cfg.Node, ClusterID: cfg.ClusterID, Certificate: cfg.Certificate, Ledger: cfg.Ledger, Cluster: cfg.Cluster,
		Numbers: cfg.Numbers, Alone: d.alone, Waits: cfg.Waits, LineNumbers: cfg.LineNumbers, HasOwner: cfg.HasOwner, MakesFax: cfg.MakesFax, Log: cfg.Log,
		Record: &segments.Reader{Ledger: cfg.Ledger, Documents: cfg.Blobs}})
	var err error
	if d.hashes, err = passwords.NewHasher(); err != nil {
		return nil, err
	}
	if d.uploads, err = uploads.Open(filepath.Join(cfg.Dir, "uploads"), cfg.Node, cfg.Seal, cfg.Log); err != nil {
		return nil, fmt.Errorf("cannot open the upload directory: %w", err)
	}
	d.uploads.ShareWith(cfg.UploadPeers)
	if cfg.Admit != nil {
		d.uploads.AdmitBy(cfg.Admit)
	}
	kept, err := cfg.Cluster.Kept()
	if err != nil {
		return nil, fmt.Errorf("cannot read the logouts that are not yet reported to the cluster: %w", err)
	}
	d.logouts = newPendingLogouts(cfg.Ledger.SessionEnded, kept)
	d.clients = attendance.New(d.clientGone)
	d.tokens = tokens.New(tokens.Config{Node: cfg.Node, Keys: cfg.Keys, Certificate: cfg.Certificate, Nodes: cfg.Ledger.Nodes, Online: d.online, Log: cfg.Log})
	d.pages = pages.New(pages.Config{Node: cfg.Node, Dir: d.uploads.Dir(), Blobs: cfg.Blobs, Drawer: cfg.Drawer, Log: cfg.Log})
	d.news = news.New(cfg.Ledger)
	d.books = books.New(d.office, d.news)
	d.books.Texts, d.books.Mirrored = cfg.Texts, cfg.Mirrored
	if cfg.Roaming != nil {
		d.books.Fill(cfg.Roaming)
	}
	d.sending = sending.Config{Uploads: d.uploads, Pages: d.pages, Books: d.books, Abandon: cfg.Abandon, Headed: cfg.Headed, LeaderAhead: cfg.LeaderAhead}
	d.sending.InDoubt, d.sending.CheckDisk = cfg.InDoubt, cfg.CheckDisk
	d.drawers = drawers.Config{
		Dir:       d.uploads.Dir(),
		Blobs:     cfg.Blobs,
		Pages:     d.pages,
		Books:     d.books,
		Headed:    cfg.Headed,
		Receipt:   cfg.Receipt,
		Dialogues: cfg.Dialogues,
		Calls:     cfg.Calls,
		Trunks:    cfg.Trunks,
		Recorders: cfg.Recorders,
	}
	d.people = people.Config{Hashes: d.hashes, Guesses: d.guesses, Books: d.books}
	d.rules = rules.Config{
		Reading:    d.drawers.LoadReading,
		Plan:       cfg.Plan,
		OwnNumbers: cfg.OwnNumbers,
		Prepare:    cfg.Prepare,
		Folders:    cfg.Folders,
		Backups:    cfg.Backups,
		AddAlarms:  cfg.AddAlarms,
		Settings:   cfg.Settings,
		NewToken:   cfg.Cluster.NewToken,
	}
	d.drawers.Lookups = newLookups(cfg)
	d.rules.Lookups = d.drawers.Lookups
	d.rules.Sites, d.rules.Activator = cfg.Sites, cfg.Activator
	d.rules.Drainer, _ = cfg.Cluster.(rules.Drainer)
	d.rules.Tester, _ = cfg.Cluster.(rules.SettingsTester)
	d.rules.Prover, _ = cfg.Cluster.(rules.Prover)
	if cfg.Seating.Presence != nil {
		d.enforcePolicy(cfg.Seating)
	}
	return d, nil
}

// Close stops the desk's background work. Sessions stay valid at other nodes.
func (d *Desk) Close() {
	d.visits.close()
	d.sessions.close()
	d.clients.Close()
	d.news.Close()
	d.uploads.Close()
}

// alone reports whether this node has no quorum.
func (d *Desk) alone() bool {
	return d.sessions.presence != nil && d.sessions.presence.Alone()
}

// account validates a session and returns its account. For a script, the rights are limited
// to the scopes of its API token.
func (d *Desk) account(s fax.Session) (fax.Account, error) {
	t, _, err := d.tokens.Verify(s.Token, s.Holder)
	if fax.KindOf(err) == fax.Unavailable && err != nil {
		return fax.Account{}, err
	}
	if err != nil || t.Session != s.ID || t.Account != fax.Fold(s.Account) {
		return fax.Account{}, errSessionInvalid
	}
	if why, err := d.endReason(s.ID); why != nil || err != nil {
		return fax.Account{}, cmp.Or(err, why)
	}
	a, _, err := d.office.Ledger.Account(s.Account)
	if fax.KindOf(err) == fax.NotFound {
		return a, errSessionInvalid
	}
	if err != nil {
		return a, err
	}
	if a.Epoch != t.Epoch {
		return a, errSessionInvalid
	}
	if a, err = d.withTokenScopes(a, t.Key); err == nil && lacksFactor(a) {
		err = errFactorMissing
	}
	if err == nil && d.cfg.Used != nil {
		d.cfg.Used(a)
	}
	return a, err
}

// Pass decrypts a handover token, with which a web page moves between nodes, and returns the
// session token inside. The caller must still pass the session token to Login.
func (d *Desk) Pass(sealed string) (token string, err error) { return d.tokens.Pass(sealed) }

// Seal encrypts the state of an unfinished login; see tokens.Signer.Seal.
func (d *Desk) Seal(purpose string, state any) (string, error) { return d.tokens.Seal(purpose, state) }

// Unseal decrypts the result of Seal, from any node.
func (d *Desk) Unseal(purpose, sealed string, state any) error {
	return d.tokens.Unseal(purpose, sealed, state)
}

// RoamingChanged notifies clients that other nodes have changed profiles or address books.
// It does not block.
func (d *Desk) RoamingChanged(keys []roaming.Key) { d.news.Changed(keys, "") }

// SweepOrphans erases the profiles and address books whose owner no longer exists. The
// leader calls it.
func (d *Desk) SweepOrphans(ctx context.Context) error { return d.books.Sweep(ctx) }

// IndexBooks builds the search indexes of the shared address books, so that no user's search
// has to wait for that.
func (d *Desk) IndexBooks(ctx context.Context) error { return d.books.Index(ctx) }

// CompleteNumbers adds area codes in all address books; see books.All.CompleteNumbers.
func (d *Desk) CompleteNumbers(ctx context.Context, areas numbering.Areas, edit bool) ([]string, error) {
	return d.books.CompleteNumbers(ctx, areas, edit)
}

var errSessionInvalid = fax.Errorf(fax.BadLogin, "the session is no longer valid; log in again")

// errLoggedOut is sent to the other clients of a session when one client logs out.
var errLoggedOut = fax.Errorf(fax.BadLogin, "the session was logged out by another client; log in again")

func now() fax.Millis { return access.Now() }

// ServeUploads handles the RPC method uploads.Method.
func (d *Desk) ServeUploads(ctx context.Context, from string, body []byte) ([]byte, error) {
	return d.uploads.Serve(ctx, from, body)
}
