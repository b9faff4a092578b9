package courier

import (
	"context"
	"sync"
	"time"
)

// flushTimeout bounds Flush. It allows for a TLS handshake in each direction between distant sites.
const flushTimeout = 2 * time.Second

// Flush requests every live node to sync from this one now. It returns when each has stored this
// node's writes or has failed, or after flushTimeout. A node that fails receives the writes later,
// by gossip; so does a node too old for the request.
func (c *Courier) Flush(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, flushTimeout)
	defer cancel()
	var calls sync.WaitGroup
	for _, node := range c.cfg.Others() {
		calls.Go(func() {
			if _, err := c.cfg.Call(ctx, node, methodSync, nil); err != nil {
				c.cfg.Logger.Debug("another node did not confirm profile and address book changes", "peer", node, "err", err)
			}
		})
	}
	calls.Wait()
}

// serveSync fetches the caller's writes. It bypasses syncLoop, which may be waiting for an
// unresponsive node.
func (c *Courier) serveSync(ctx context.Context, from string, _ []byte) ([]byte, error) {
	return nil, c.syncFrom(ctx, from, func(node, method string, body []byte) ([]byte, error) {
		return c.cfg.Call(ctx, node, method, body)
	})
}
