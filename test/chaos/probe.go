//go:build linux

package main

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const (
	probeEvery = 200 * time.Millisecond // pause between two writes
	probeTime  = 2 * time.Second        // longest wait for a response before the next write
)

// probe measures write availability by writing dial rules through one node. It keeps its
// session, because hashing a password can take a busy machine longer than a failover.
type probe struct {
	name    string // of the node
	number  int
	addr    string
	options clientlib.Options
	history *history

	client *clientlib.Client // nil while disconnected
	token  string            // of the session, or "" before login
}

func newProbe(n *node, h *history) *probe {
	options := trusting()
	options.Dial = dialBriefly
	return &probe{name: n.name, number: n.number, addr: n.at(clientPort), options: options, history: h}
}

// run writes until ctx is done. A write without a response may be waiting for a failed leader,
// so the next one starts after probeTime. It may also just be slow, so it is not cancelled.
func (p *probe) run(ctx context.Context) {
	defer p.disconnect()
	var pending sync.WaitGroup
	defer pending.Wait()
	for i := 0; pause(ctx, probeEvery); i++ {
		c, err := p.connect(ctx)
		if err != nil {
			continue
		}
		rule := fax.DialRule{Prefix: fmt.Sprintf("07%02d%d", p.number, i%10), Node: p.name}
		waiting, stopWaiting := context.WithTimeout(ctx, probeTime)
		pending.Go(func() {
			defer stopWaiting()
			p.write(ctx, c, rule)
		})
		<-waiting.Done()
	}
}

// write records the time at which rule was committed, if it was.
func (p *probe) write(ctx context.Context, c *clientlib.Client, rule fax.DialRule) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	asked := p.history.now()
	if err := c.PutDialRule(ctx, rule); err != nil {
		return
	}
	through := c.Node()
	p.history.add(func(h *history) {
		now := h.now()
		h.writes = append(h.writes, now)
		if now-asked <= probeTime {
			h.wrote = append(h.wrote, committedWrite{through, now})
		}
	})
}

// connect returns a client that is connected to the probe's node. It replaces a client that is
// not, which would otherwise move to another node or back off for up to 15 s.
func (p *probe) connect(ctx context.Context) (*clientlib.Client, error) {
	if p.client != nil && p.client.Err() == nil && p.client.Node() == p.name {
		return p.client, nil
	}
	p.disconnect()
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	c, err := clientlib.Dial(ctx, []string{p.addr}, p.options)
	if err != nil {
		return nil, err
	}
	if err := p.authenticate(ctx, c); err != nil {
		c.Close()
		return nil, err
	}
	p.client = c
	return c, nil
}

// authenticate resumes the session, or logs in if there is none. It discards a session that the
// cluster has ended.
func (p *probe) authenticate(ctx context.Context, c *clientlib.Client) error {
	if p.token == "" {
		_, err := c.Login(ctx, adminName, adminPassword)
		return err
	}
	_, err := c.Resume(ctx, p.token)
	if fax.KindOf(err) == fax.BadLogin {
		p.token = ""
	}
	return err
}

// disconnect closes the client, and saves its session for the next one.
func (p *probe) disconnect() {
	if p.client == nil {
		return
	}
	p.client.Close()
	p.token, p.options.Key = p.client.Session().Token, p.client.Key()
	p.client = nil
}

// dialBriefly gives up after probeTime, so that TCP's backoff does not delay the first write
// after a partition.
func dialBriefly(ctx context.Context, addr string) (net.Conn, error) {
	dialer := net.Dialer{Timeout: probeTime}
	return dialer.DialContext(ctx, "tcp", addr)
}
