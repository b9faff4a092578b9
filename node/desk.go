package node

import (
	"context"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/clientconn"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/internal/extension"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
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

// methodActive returns a node's desk.Desk.Actives.
const methodActive rpc.Method[rpc.None, map[string]fax.Millis] = "active"

// Active returns the time of the last user activity in each session at a node, by session id.
func (p *parts) Active(ctx context.Context, node string) (map[string]fax.Millis, error) {
	return methodActive.Call(ctx, p.cluster.Call, node, rpc.None{})
}
