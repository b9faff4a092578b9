package courier

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Timing of synchronization over UDP.
const (
	preferUDPFor = time.Minute     // after UDP has worked where TCP failed
	unseenEvery  = 5 * time.Second // between attempts to sync with a member that seems down
)

// call sends a request to node over TCP, or over UDP if TCP gets no response.
func (c *Courier) call(node, method string, body []byte) ([]byte, error) {
	c.mu.Lock()
	udpFirst := time.Now().Before(c.udpUntil[node])
	c.mu.Unlock()
	if udpFirst {
		answer, err := c.callUDP(node, method, body)
		if err != nil {
			c.preferUDP(node, 0)
		}
		return answer, err
	}
	ctx, cancel := context.WithTimeout(c.ctx, callTimeout)
	defer cancel()
	answer, err := c.cfg.Call(ctx, node, method, body)
	var refusal *fax.Error // from the handler, so TCP works
	if err == nil || c.cfg.CallUDP == nil || errors.As(err, &refusal) {
		return answer, err
	}
	answer, udpErr := c.callUDP(node, method, body)
	if udpErr != nil {
		return nil, errors.Join(err, udpErr)
	}
	c.preferUDP(node, preferUDPFor)
	return answer, nil
}

func (c *Courier) callUDP(node, method string, body []byte) ([]byte, error) {
	if method == methodPeek { // errors over UDP have no kind, so an older node's refusal would look like a failure
		method = methodAsk
	}
	return c.cfg.CallUDP(c.ctx, node, method, body)
}

// preferUDP makes requests to node skip TCP for the given time.
func (c *Courier) preferUDP(node string, d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.udpUntil[node] = time.Now().Add(d); d == 0 {
		delete(c.udpUntil, node)
	}
}

// syncUnseenLoop syncs over UDP with members that seem to be down. Gossip needs TCP to admit a
// node, so a node that starts behind a firewall that passes only UDP is never seen alive.
func (c *Courier) syncUnseenLoop() {
	for turn := rand.N(1 << 16); pause.For(c.ctx, unseenEvery) == nil; turn++ {
		alive := c.cfg.Others()
		unseen := slices.DeleteFunc(c.cfg.Members(), func(node string) bool { return slices.Contains(alive, node) })
		if len(unseen) == 0 {
			continue
		}
		node := unseen[turn%len(unseen)]
		err := c.syncDirectly(node, c.callUDP)
		if err != nil && c.ctx.Err() == nil {
			c.cfg.Logger.Debug("cannot fetch profile and address book changes over UDP", "peer", node, "err", err)
		}
	}
}
