package node

import (
	"context"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/desk/naming"
	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/signon"
)

// SignOn configures logins with directory passwords. With the zero value, a node forwards them to
// nodes that have a directory.
type SignOn = signon.Settings

// MethodTestSignOn is the RPC with which a process that has access to the node's data directory
// tests sign-on. It takes a SignOnTest and returns a SignOnDiagnosis.
const MethodTestSignOn = "test-sign-on"

// SignOnTest is a request to test one login or, if Login is empty, a synchronization.
type SignOnTest struct {
	Login    string  `json:"login"`
	Password *string `json:"password"` // nil skips the password check
}

// SignOnDiagnosis is the result of a SignOnTest.
type SignOnDiagnosis = signon.Diagnosis

// The RPCs of the chore.Shared that synchronize accounts and groups.
const (
	methodSync   = "directory-sync"
	methodGroups = "directory-groups"
)

// openSignOn starts synchronizing accounts with the LDAP directory.
func (n *Node) openSignOn() {
	syncing, groups := chore.Share(n.cluster, methodSync), chore.Share(n.cluster, methodGroups)
	n.live.subscribe(func(cfg *Config) {
		n.signOn.Store(&signon.Service{
			Settings:        cfg.SignOn,
			Cluster:         n.cluster,
			Alive:           n.cluster.OtherLiveNodes,
			Log:             n.log,
			SyncedElsewhere: syncing.DoneElsewhere,
			Failing:         syncing.SetFailing,
			Groups:          groups,
		})
	}, "DIRECTORY")
	n.followInward(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
		s := n.signOn.Load()
		syncing.Offer(cfg.Digests["DIRECTORY"])
		groups.Offer("groups") // the same work, whichever servers a node has
		groups.SetFailing(s.Source == nil)
		signon.MethodVerify.Handle(n.cluster, s.ServeVerify)
		n.conditions.Watch(fax.AlarmDirectory, "", s.Problem)
		n.conditions.Watch(fax.AlarmDirectory, "members", s.Skipped)
		n.conditions.Watch(fax.AlarmDirectory, "groups", func() string {
			if n.config().OIDC != nil { // the group may be one of the identity provider
				return ""
			}
			return s.UnknownGroup()
		})
		wg.Go(func() {
			if pause.For(ctx, syncing.FirstDelay()) == nil {
				s.Run(ctx)
			}
		})
	}, "DIRECTORY")
	rpc.HandleOwn(n.cluster, MethodTestSignOn, func(ctx context.Context, t SignOnTest) (SignOnDiagnosis, error) {
		s := n.signOn.Load()
		s.Guard.Resume()
		return s.Diagnose(ctx, naming.Composed(t.Login), t.Password), nil
	})
}

// currentSignOn implements desk.Directory with the settings in force.
type currentSignOn struct{ atomic.Pointer[signon.Service] }

func (s *currentSignOn) Verify(ctx context.Context, login, password string) (ledger.PutExternalAccount, error) {
	return s.Load().Verify(ctx, login, password)
}

func (s *currentSignOn) Identify(ctx context.Context, login string) (fax.External, error) {
	return s.Load().Identify(ctx, login)
}

func (s *currentSignOn) Lookup(ctx context.Context, login string) (fax.External, error) {
	return s.Load().Lookup(ctx, login)
}

// openBookMirror copies the directory into a shared address book while that is configured.
func (n *Node) openBookMirror() {
	n.mirror = bookmirror.New(bookmirror.Config{
		Cluster: n.cluster,
		Changed: n.desk.RoamingChanged,
		Problem: func() string { return n.signOn.Load().Problem() },
		Chores:  n.chores,
		Log:     n.log,
	})
	n.follow(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
		n.mirror.Start(ctx, (*bookmirror.Directory)(cfg.Directory), cfg.Place.Country, cfg.Digests["DIRECTORY"], wg)
	}, "DIRECTORY", "TELEPHONE")
}

// mirrors reports whether the directory is copied into the named address book.
func (n *Node) mirrors(book string) bool {
	d := n.config().Directory
	return d != nil && fax.Fold(d.Book) == fax.Fold(naming.Composed(book))
}
