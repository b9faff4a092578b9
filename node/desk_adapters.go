package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/guesses"
	"github.com/faxmesh/faxmesh/node/desk/rules"
	"github.com/faxmesh/faxmesh/node/internal/extension"
	"github.com/faxmesh/faxmesh/node/internal/overview"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/selfcheck"
	"github.com/faxmesh/faxmesh/node/web"
)

// A front end accepts a desk without these methods from other programs, but ours must have them.
var (
	_ extension.Visit         = (*desk.Visit)(nil)
	_ extension.Sealer        = browserDesk{}
	_ extension.SingleSignOn  = browserDesk{}
	_ clientconn.DeviceSignOn = clientDesk{}
)

// Each front end declares its own Visit interface. These types adapt the desk to them.

// clientDesk adapts the desk to the client protocol.
type clientDesk struct{ *desk.Desk }

func (d clientDesk) Login(ctx context.Context, l fax.Login) (clientconn.Visit, error) {
	return d.Desk.Login(ctx, l)
}

// browserDesk adapts the desk to the web client and the HTTP API.
type browserDesk struct{ *desk.Desk }

func (d browserDesk) Login(ctx context.Context, l fax.Login) (web.Visit, error) {
	return d.Desk.Login(ctx, l)
}

func (d browserDesk) Request(ctx context.Context, l fax.Login) (web.Visit, error) {
	return d.Desk.Request(ctx, l)
}

// deskCluster implements desk.Cluster and desk.Presence.
type deskCluster struct {
	*cluster.Cluster
	guesses.Tries
	rules.Drainer
	rules.Prover
	selfcheck.Client
	overview *overview.Overview
}

// The desk finds these methods by type assertions.
var (
	_ rules.SettingsTester = deskCluster{}
	_ rules.ClusterTester  = deskCluster{}
)

func (d deskCluster) PutSession(s presence.Session) error { return d.Show().PutSession(s) }

func (d deskCluster) DropSession(client string) { d.Show().DropSession(client) }

func (d deskCluster) Alone() bool { return d.IsIsland() }

func (d deskCluster) Resting() bool { return d.Cluster.Resting(d.Name()) }

func (d deskCluster) Sessions() []presence.Session { return d.Presence().Sessions("") }

func (d deskCluster) SessionsOf(account string) []presence.Session {
	return d.Presence().Sessions(account)
}

func (d deskCluster) Elsewhere(sessionID string) bool { return d.Presence().Elsewhere(sessionID) }

func (d deskCluster) EraseRoaming(owner string) error { return d.Roaming().Erase(owner) }

func (d deskCluster) Status() ([]fax.NodeStatus, error) { return d.overview.Status() }

// methodActive returns a node's desk.Desk.Actives.
const methodActive rpc.Method[rpc.None, map[string]fax.Millis] = "active"

// Active returns the time of the last user activity in each session at a node, by session id.
func (d deskCluster) Active(ctx context.Context, node string) (map[string]fax.Millis, error) {
	return methodActive.Call(ctx, d.Call, node, rpc.None{})
}
