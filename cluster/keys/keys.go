package keys

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
)

// Config holds the node's identity and its access to the cluster.
type Config struct {
	ID      *peer.Identity
	Dir     string // directory that stores ID
	Ledger  *ledger.Ledger
	Members *members.Book

	Alive  func() []string // live nodes, including this one
	Others func() []string // live peers
	Leader func() string
	Leads  func() bool // reports whether this node is the leader
	Ask    func(ctx context.Context, nodes []string, wait time.Duration) map[string]position.Position
	Agree  func(ctx context.Context, c ledger.Command) (ledger.Result, error)

	WrongClock func() bool               // reports whether the local clock is too far off to create keys
	SetGossip  func(keys [][]byte) error // the first key encrypts
	Logger     *slog.Logger
}

// Keys manages one node's keys. It is safe for concurrent use.
type Keys struct {
	cfg     Config
	gossip  gossipState
	trust   trust // session keys and CAs
	renewal renewal
}

// New returns the node's key manager, with the current session keys and CAs loaded.
func New(cfg Config) (*Keys, error) {
	k := &Keys{cfg: cfg}
	return k, k.installTrust()
}

// Install makes this node use the cluster's current gossip keys, session keys and CAs.
func (k *Keys) Install() error { return errors.Join(k.installGossip(), k.installTrust()) }

// Run rotates and renews keys when due, until ctx is done.
func (k *Keys) Run(ctx context.Context) {
	var work sync.WaitGroup
	for _, part := range []func(context.Context){k.renewLoop, k.rotateGossip, k.rotateTrust} {
		work.Go(func() { part(ctx) })
	}
	work.Wait()
}

// SettingsKey returns the key that encrypts the secrets among the cluster's settings.
func (k *Keys) SettingsKey() []byte { return k.cfg.ID.SettingsKey() }

// Entries returns the ledger indexes at which the keys in use were set: ring for the gossip
// keys, trust for the session keys and CAs.
func (k *Keys) Entries() (ring, trust uint64) {
	return k.gossip.index.Load(), k.trust.current.Load().Index
}

// liveMembers returns the members that are alive. It omits removed nodes, which gossip may
// still list.
func (k *Keys) liveMembers() []string {
	return slices.DeleteFunc(k.cfg.Alive(), func(name string) bool {
		_, member := k.cfg.Members.Find(name)
		return !member
	})
}
