package clientlib

import (
	"cmp"
	"context"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// failbackInterval is how often, ±50%, a client that has failed over checks whether its
// preferred server has recovered.
const failbackInterval = 30 * time.Second

// preferredServer is the first server passed to Dial.
type preferredServer struct {
	node string // "" until it has responded
	addr string // address at which it responded
}

// observe records which node answers at the preferred server's address. If the host name
// resolves to several nodes, the first to respond is kept.
func (o *preferredServer) observe(cn *conn) {
	if cn.endpoint.preferred && o.node == "" {
		o.node, o.addr = cn.node, cn.endpoint.addr
	}
}

// failbackTimer returns a channel that fires when it is time to retry the preferred server.
// The channel is nil if the client is already connected to that server.
func (c *Client) failbackTimer(current *conn) (ch <-chan time.Time, stop func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if current.node == c.preferred.node {
		return nil, func() {}
	}
	timer := time.NewTimer(failbackInterval/2 + rand.N(failbackInterval))
	return timer.C, func() { timer.Stop() }
}

// failBack moves the session to the preferred server if it responds. Requests in flight
// finish on the old connection.
func (c *Client) failBack(oldConn *conn) {
	c.mu.Lock()
	target, node := cmp.Or(c.preferred.addr, c.seeds[0]), c.preferred.node
	c.mu.Unlock()
	cn, err := c.connect(c.ctx, []string{target}, headStart)
	if err != nil {
		return
	}
	if cn.node == oldConn.node || node != "" && cn.node != node { // the same node under another name, or the address now belongs to another node
		c.mu.Lock()
		c.preferred.observe(cn)
		c.mu.Unlock()
		cn.close()
		return
	}
	if err := c.resumeOn(cn); err != nil {
		c.options.Logger.Info("cannot resume the session at the preferred server yet", "node", cn.node, "err", err)
		return
	}
	c.options.Logger.Info("reconnected to the preferred server", "node", cn.node)
	c.retire(oldConn)
}

// retire closes a replaced connection once its requests have finished.
func (c *Client) retire(oldConn *conn) {
	c.wg.Go(func() {
		stop := context.AfterFunc(c.ctx, func() { oldConn.abort(context.Canceled) })
		oldConn.users.Wait()
		stop()
		oldConn.close()
	})
}

// origin returns the preferred server's node name, or that server's address if the name is not
// yet known.
func (c *Client) origin(cn *conn) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	if cn.endpoint.preferred {
		return cmp.Or(c.preferred.node, cn.node)
	}
	return cmp.Or(c.preferred.node, c.seeds[0])
}

// readsAtOtherSite reports whether the session's node may add the wrong area or country code
// to local telephone numbers. After a failover, an older node uses its own site's codes
// instead of the preferred server's.
func readsAtOtherSite(s fax.Session, preferred string) bool {
	home := slices.IndexFunc(s.Nodes, func(n fax.Node) bool { return n.Name == s.Home })
	if s.Origin != "" || home < 0 {
		return false
	}
	candidates := s.Nodes // if own is a host name, it may be any of them
	if i := slices.IndexFunc(s.Nodes, func(n fax.Node) bool { return n.Name == preferred || n.ClientAddr == preferred }); i >= 0 {
		candidates = s.Nodes[i : i+1]
	}
	return slices.ContainsFunc(candidates, func(n fax.Node) bool { return n.Site != s.Nodes[home].Site })
}

// checkSite rejects telephone numbers without a country code if, after a failover, the node
// would complete them with another site's codes.
func (cn *conn) checkSite(numbers ...string) error {
	if !cn.otherSite.Load() {
		return nil
	}
	for _, typed := range numbers {
		if n, err := fax.ReadNumber(typed); err == nil && !strings.HasPrefix(fax.Digits(n), "+") {
			return fax.Errorf(fax.Invalid, "your usual server does not answer, and server %s runs an older release that would dial %s as a local number at its own site; "+
				"type the number with + and the country code, or wait until your server is back", cn.node, fax.RedactNumber(typed))
		}
	}
	return nil
}
