package cluster

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/clock"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// methodPace is the pacer's probe. The response is a uvarint: the rate at which the caller may send.
// Older nodes append a second one, which is optional.
const methodPace = "pace"

// outside stands for a destination that is not a node. It is not a valid node name.
const outside = ""

// SetRateLimit limits the documents and snapshots that this node's site exchanges with other sites,
// in bytes per second for each direction. 0 means no limit.
func (c *Cluster) SetRateLimit(limit int) { c.rateLimit.Store(int64(limit)) }

// rateShare returns this node's part of the site's rate limit.
func (c *Cluster) rateShare() int {
	limit := int(c.rateLimit.Load())
	if limit == 0 {
		return 0
	}
	return limit / (1 + len(slices.DeleteFunc(c.table.Others(), c.atOtherSite)))
}

func (c *Cluster) atOtherSite(node string) bool {
	n, _ := c.roster.Find(node)
	return node != c.id.Name && fax.Fold(n.Site) != fax.Fold(c.Site())
}

// PaceBackground slows the reads from r down like background work between sites. It is for
// transfers that may share the site's link, such as those of an object store.
func (c *Cluster) PaceBackground(ctx context.Context, r io.Reader) io.Reader {
	return c.pacer.Reader(ctx, r, outside)
}

func (c *Cluster) probeDelay(ctx context.Context, node string) (allowed int, err error) {
	if node == outside { // the way to any other site leads through this site's link
		others := c.table.Others()
		slices.SortStableFunc(others, func(a, b string) int { return c.grade(a) - c.grade(b) })
		if i := slices.IndexFunc(others, c.atOtherSite); i >= 0 {
			_, err = c.client.Probe(ctx, others[i], clock.Method)
		}
		return 0, err
	}
	response, err := c.client.Probe(ctx, node, methodPace)
	if err != nil && fax.KindOf(err) != fax.Unsupported { // an older node's refusal is a round trip too
		return 0, err
	}
	limit, _ := binary.Uvarint(response) // 0 if it is missing
	return int(limit), nil
}

func (c *Cluster) answerProbe(_ context.Context, from string, _ []byte) ([]byte, error) {
	return binary.AppendUvarint(nil, uint64(c.pacer.Allow(from))), nil
}

// paced wraps a connection of the given type if it leads to another site.
func (c *Cluster) paced(conn *peer.Conn, proto peer.Proto) net.Conn {
	switch {
	case !c.atOtherSite(conn.Peer):
		return conn
	case proto == peer.Blob:
		return c.pacer.Conn(conn, conn.Peer, pace.Foreground)
	}
	return c.pacer.Conn(conn, conn.Peer, pace.Control)
}

func (c *Cluster) dialPaced(ctx context.Context, node string, proto peer.Proto) (net.Conn, error) {
	conn, err := c.port.mux.Dial(ctx, node, proto)
	if err != nil {
		return nil, err
	}
	return c.paced(conn, proto), nil
}

func (c *Cluster) listenPaced(proto peer.Proto) net.Listener {
	return pacedListener{c.port.mux.Listener(proto), c, proto}
}

type pacedListener struct {
	net.Listener
	cluster *Cluster
	proto   peer.Proto
}

func (l pacedListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return l.cluster.paced(conn.(*peer.Conn), l.proto), nil
}
