package courier

import (
	"context"
	"errors"
	"maps"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/roaming"
)

// RPC methods.
const (
	methodAsk     = "roaming-ask"
	methodPeek    = "roaming-peek"  // like methodAsk, but a large page comes without records, and with More set
	methodRelay   = "roaming-relay" // a node's name, a zero byte and an Ask; returns a page compressed with DEFLATE
	methodCopy    = "roaming-copy"
	methodDigests = "roaming-digests"
	methodSync    = "roaming-sync"
)

var errNoProgress = errors.New("profile and address book sync is stuck: the peer's responses contain nothing new")

// Handle registers the Courier's RPC handlers.
func (c *Courier) Handle(handle func(method string, f func(ctx context.Context, from string, body []byte) ([]byte, error))) {
	handle(methodAsk, c.serveAsk)
	handle(methodPeek, c.servePeek)
	handle(methodRelay, c.serveRelay)
	handle(methodCopy, c.serveCopy)
	handle(methodDigests, c.serveDigests)
	handle(methodSync, c.serveSync)
}

// pageFor returns the response to a node's encoded Ask.
func (c *Courier) pageFor(node string, body []byte) (roaming.Page, error) {
	ask, err := roaming.DecodeAsk(body)
	if err != nil {
		return roaming.Page{}, fax.Errorf(fax.Invalid, "%v", err)
	}
	c.noteVector(node, ask.Vector)
	return c.cfg.Store.Page(time.Now(), ask)
}

func (c *Courier) serveAsk(_ context.Context, from string, body []byte) ([]byte, error) {
	p, err := c.pageFor(from, body)
	if err != nil {
		return nil, err
	}
	return p.Encode(), nil
}

func (c *Courier) serveCopy(_ context.Context, _ string, body []byte) ([]byte, error) {
	want, err := roaming.DecodeWant(body)
	if err != nil {
		return nil, fax.Errorf(fax.Invalid, "%v", err)
	}
	p, err := c.cfg.Store.Copy(time.Now(), want)
	if err != nil {
		return nil, err
	}
	return p.Encode(), nil
}

// noteVector stores a node's version vector, which decides when tombstones can be purged.
func (c *Courier) noteVector(node string, v roaming.Vector) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.seen[node] != nil || len(c.seen) < maxWanted {
		c.seen[node] = v
	}
}

// syncLoop fetches missing writes promptly and periodically syncs with a random node. A
// node that does not respond, perhaps because it has just started, is retried a few times.
func (c *Courier) syncLoop() {
	failed := map[string]int{} // failures per node to retry
	for {
		var again <-chan time.Time
		if len(failed) > 0 {
			again = time.After(fetchRetry)
		}
		select {
		case <-c.wake:
			if pause.For(c.ctx, rand.N(fetchJitter)) != nil {
				return
			}
			for _, node := range c.due() {
				c.try(node, failed)
			}
		case <-again:
			others := c.cfg.Others()
			for node := range maps.Clone(failed) {
				if slices.Contains(others, node) {
					c.try(node, failed)
				} else {
					delete(failed, node)
				}
			}
		case <-time.After(syncEvery*3/4 + rand.N(syncEvery/2)):
			if others := c.routinePeers(); len(others) > 0 {
				c.try(others[rand.N(len(others))], failed)
			}
		case <-c.ctx.Done():
			return
		}
	}
}

// routinePeers returns the nodes from which a routine sync picks one.
func (c *Courier) routinePeers() []string {
	if c.cfg.Major != nil {
		if major := c.cfg.Major(); len(major) > 0 {
			return major
		}
	}
	return c.cfg.Others()
}

// try fetches missing writes from node. failures counts the consecutive failed attempts per
// node, up to maxAttempts.
func (c *Courier) try(node string, failures map[string]int) {
	err := c.syncFrom(c.ctx, node, c.call)
	if err == nil || c.ctx.Err() != nil {
		delete(failures, node)
		return
	}
	c.cfg.Logger.Debug("cannot fetch profile and address book changes from another node", "peer", node, "err", err)
	if failures[node]++; failures[node] >= maxAttempts {
		delete(failures, node)
	}
}

// due returns the nodes to sync from now: those whose writes are still missing, and a few
// that have just come up.
func (c *Courier) due() []string {
	v, err := c.cfg.Store.Vector()
	if err != nil {
		c.cfg.Logger.Error("cannot read profiles and address books", "err", err)
		return nil
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	var due []string
	for node, covered := range c.wanted {
		if v.Behind(covered) {
			due = append(due, node)
		}
	}
	rand.Shuffle(len(c.returned), func(i, j int) { c.returned[i], c.returned[j] = c.returned[j], c.returned[i] })
	due = append(due, c.returned[:min(maxReturned, len(c.returned))]...)
	clear(c.wanted)
	c.returned = nil
	slices.Sort(due)
	return slices.Compact(due)
}

// syncFrom fetches all writes that node has and this node lacks.
func (c *Courier) syncFrom(ctx context.Context, node string, call caller) error {
	v, err := c.cfg.Store.Vector()
	if err != nil {
		return err
	}
	p, err := call.page(node, methodPeek, askFor(v))
	if fax.KindOf(err) == fax.Unsupported || err == nil && p.Cut {
		return c.syncDirectly(node, call)
	}
	if err != nil {
		return err
	}
	c.noteVector(node, p.Vector)
	if !p.More {
		return c.merge(p)
	}
	err = c.fetchLarge(ctx, node, func(own roaming.Vector) bool { return !own.Behind(p.Vector) })
	if err == nil || ctx.Err() != nil {
		return err
	}
	c.cfg.Logger.Debug("cannot fetch profile and address book changes through a relay", "peer", node, "err", err)
	return c.syncDirectly(node, call)
}

func askFor(v roaming.Vector) []byte {
	return roaming.Ask{Wall: fax.At(time.Now()), Vector: v}.Encode()
}

func (c *Courier) merge(p roaming.Page) error {
	m, err := c.cfg.Store.Merge(time.Now(), p)
	if err == nil {
		c.merged(m)
	}
	return err
}

// syncDirectly is like syncFrom without relays. It also copes with older nodes, purged tombstones and
// future-dated writes.
func (c *Courier) syncDirectly(node string, call caller) error {
	ask := roaming.Ask{Skip: roaming.Vector{}}
	copied := false
	for c.ctx.Err() == nil {
		v, err := c.cfg.Store.Vector()
		if err != nil {
			return err
		}
		ask.Wall, ask.Vector = fax.At(time.Now()), v
		p, err := call.page(node, methodAsk, ask.Encode())
		if err != nil {
			return err
		}
		c.noteVector(node, p.Vector)
		if p.Cut && !copied {
			if err := c.fullCopy(node, call); err != nil {
				return err
			}
			copied = true
			continue
		}
		m, err := c.cfg.Store.Merge(time.Now(), p)
		if err != nil {
			return err
		}
		c.merged(m)
		maps.Copy(ask.Skip, m.Held)
		if !p.More {
			return nil
		}
		if len(m.Held) == 0 && !v.Behind(p.Covered) {
			return errNoProgress
		}
	}
	return c.ctx.Err()
}

// caller sends a request to node and returns the response.
type caller func(node, method string, body []byte) ([]byte, error)

// page requests one batch of records from node.
func (call caller) page(node, method string, body []byte) (roaming.Page, error) {
	answer, err := call(node, method, body)
	if err != nil {
		return roaming.Page{}, err
	}
	return roaming.DecodePage(answer)
}

// fullCopy copies all records from peerName. It is needed when the local store is empty, or
// has missed deletions that the peer no longer has tombstones for.
func (c *Courier) fullCopy(peerName string, call caller) error {
	var first roaming.Vector
	held, after := roaming.Vector{}, ""
	for c.ctx.Err() == nil {
		p, err := call.page(peerName, methodCopy, roaming.Want{After: after}.Encode())
		if err != nil {
			return err
		}
		if first == nil {
			first = p.Vector
		}
		m, err := c.cfg.Store.MergeCopy(time.Now(), after, p)
		if err != nil {
			return err
		}
		c.merged(m)
		for o, seq := range m.Held {
			if h := held[o]; h == 0 || seq < h {
				held[o] = seq
			}
		}
		if !p.More {
			c.cfg.Logger.Info("copied all profiles and address books from another node", "peer", peerName)
			return c.cfg.Store.EndCopy(first, held)
		}
		if p.Last <= after {
			return errNoProgress
		}
		after = p.Last
	}
	return c.ctx.Err()
}
