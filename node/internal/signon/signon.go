// Package signon lets people log in with their LDAP or Active Directory password, and keeps their
// accounts in step with the directory.
//
// Nodes that have directory settings register in the ledger. The other nodes forward logins to
// them, as does a node that cannot reach its own directory servers.
//
// Of the nodes with the same settings, one synchronizes with each of their servers. Servers
// replicate with a delay, so the ledger records where each fact about a person was read, and
// report.merge keeps the newer one. Groups are not merged: the whole cluster follows one server.
package signon

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/directory"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/expiry"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// MethodVerify is the RPC that ServeVerify handles.
const MethodVerify rpc.Method[request, verdict] = "sign-on"

// Time limits of a login.
const (
	attemptTimeout = 6 * time.Second  // at one server
	nodeTimeout    = 7 * time.Second  // at one node's servers, if another node can be tried
	verifyTimeout  = 14 * time.Second // at all nodes together
)

// Settings holds a node's own directory settings.
type Settings struct {
	Source        *directory.Source   // nil if the node has none
	Replicas      []*directory.Source // further servers with the same data
	Guard         *directory.Guard    // of all the node's sources, including the address book's
	CreateAtLogin bool                // synchronization creates no accounts
	Every         time.Duration       // between synchronizations
	MaxMissing    int                 // percentage of accounts that may vanish from the directory at once
}

// Cluster is the part of *cluster.Cluster that sign-on uses.
type Cluster interface {
	Name() string
	Ledger() *ledger.Ledger
	Fresh(ctx context.Context) error
	Propose(ctx context.Context, c ledger.Command) (ledger.Result, error)
	Call(ctx context.Context, node, method string, body []byte) ([]byte, error)
}

// Service provides sign-on at one node. Set the exported fields before use.
type Service struct {
	Settings
	Cluster Cluster
	Alive   func() []string // names of the other nodes that are up
	Log     *slog.Logger
	// SyncedElsewhere reports whether a node with the same settings synchronizes in place of this
	// one. Failing receives the outcome of each round. Both may be nil.
	SyncedElsewhere func(context.Context) bool
	Failing         func(bool)
	// Groups chooses the one node whose server decides group memberships. Nil means this node.
	Groups interface {
		DoneBy(context.Context) string
		SetFailing(bool)
	}

	mu       sync.Mutex
	problem  string
	warnings []string // of the last synchronization
	unknown  []string // mapped groups that the directory lacks, if this node reads the groups

	unreachable  map[*directory.Source]bool // at the last attempt
	histories    map[string]history         // by directory.Conn.Server
	password     expiry.Credential          // of the search account
	certificates map[*directory.Source]expiry.Credential

	groupSource atomic.Pointer[directory.Source] // delivered the groups in the last call of Sync; may be nil
}

// request is the body of MethodVerify.
type request struct {
	Login, Password string
	LookupOnly      bool // for Lookup, which checks no password
	AnyName         bool // for Identify: LookupOnly accepts the names that a login does
}

// verdict is the response to MethodVerify.
type verdict struct {
	Update ledger.PutExternalAccount
	Kind   fax.Kind
	Error  string
}

// Verify checks a password in the directory, and returns the command that creates or updates the
// person's account. The error's kind is NotFound if there is no such person or no directory,
// BadLogin, Expired or NotAllowed if the directory refuses the login, and Unavailable if no node can
// reach it.
func (s *Service) Verify(ctx context.Context, login, password string) (ledger.PutExternalAccount, error) {
	return s.verifyAnywhere(ctx, request{Login: login, Password: password})
}

// Identify returns the person whose password Verify would check. Its errors are those of Verify.
func (s *Service) Identify(ctx context.Context, login string) (fax.External, error) {
	c, err := s.verifyAnywhere(ctx, request{Login: login, LookupOnly: true, AnyName: true})
	return c.Person, err
}

// Lookup returns the enabled person who has exactly this login name or user principal name; account
// names and mail addresses do not count. Its errors are those of Verify.
func (s *Service) Lookup(ctx context.Context, login string) (fax.External, error) {
	c, err := s.verifyAnywhere(ctx, request{Login: login, LookupOnly: true})
	return c.Person, err
}

// verifyAnywhere tries this node's directory servers, and then those of the other nodes.
func (s *Service) verifyAnywhere(ctx context.Context, who request) (c ledger.PutExternalAccount, err error) {
	nodes, err := s.Cluster.Ledger().DirectoryNodes()
	if err != nil {
		return c, err
	}
	if s.Source == nil && len(nodes) == 0 {
		return c, fax.Errorf(fax.NotFound, "no node has the setting [DIRECTORY] SIGNON")
	}
	ctx, cancel := context.WithTimeout(ctx, verifyTimeout)
	defer cancel()
	others, limit := s.alive(nodes), verifyTimeout
	if len(others) > 0 {
		limit = nodeTimeout
	}
	c, err = s.verifyHere(ctx, who, limit)
	for _, node := range others {
		if fax.KindOf(err) != fax.Unavailable {
			break
		}
		c, err = s.verifyAt(ctx, node, who)
	}
	return c, err
}

// alive filters nodes down to the other nodes that are up.
func (s *Service) alive(nodes []string) []string {
	up := s.Alive()
	return slices.DeleteFunc(nodes, func(n string) bool { return !slices.Contains(up, n) })
}

func (s *Service) verifyAt(ctx context.Context, node string, who request) (ledger.PutExternalAccount, error) {
	v, err := MethodVerify.Call(ctx, s.Cluster.Call, node, who)
	if err != nil {
		return v.Update, unavailable(fmt.Errorf("cannot forward the login to node %s: %w", node, err))
	}
	if v.Error != "" {
		return v.Update, fax.Errorf(v.Kind, "%s", v.Error)
	}
	return v.Update, nil
}

// ServeVerify handles MethodVerify.
func (s *Service) ServeVerify(ctx context.Context, _ string, who request) (verdict, error) {
	c, err := s.verifyHere(ctx, who, nodeTimeout)
	if err != nil {
		return verdict{Kind: fax.KindOf(err), Error: err.Error()}, nil
	}
	return verdict{Update: c}, nil
}

// unavailable converts err to an error of kind fax.Unavailable, so that a server failure is never
// mistaken for a refused login.
func unavailable(err error) error { return fax.Errorf(fax.Unavailable, "%v", err) }
