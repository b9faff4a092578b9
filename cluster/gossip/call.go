package gossip

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/memberlist"
	"golang.org/x/time/rate"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Call carries a request and its response in gossip packets, for nodes between which only UDP
// is open. The caller drives the exchange in rounds. It repeats the request's fragments until
// the response begins, and in each round asks for a window of the response fragments that it
// lacks. The server sends nothing unasked, and only to members' addresses.

// Limits of calls over UDP.
const (
	fragmentSize    = 1000                   // payload bytes; keeps a packet below the IPv6 minimum MTU
	maxRequestSize  = 64 * fragmentSize      // bytes
	maxResponseSize = 2048 * fragmentSize    // bytes
	window          = 32                     // fragments requested per round
	roundTime       = 250 * time.Millisecond // so one call moves at most 128 kB a second
	serveRate       = 256                    // response fragments a second, for all callers together
	silenceTimeout  = 4 * time.Second        // without a new fragment, after which a call fails
	echoTimeout     = 2 * time.Second
	maxServed       = 16 // calls being served at once
)

// ErrNoResponse means that a call over UDP received no response.
var ErrNoResponse = errors.New("no response over UDP")

// Handler serves a request from the named member.
type Handler = func(ctx context.Context, from string, body []byte) ([]byte, error)

// callTag is the first byte of a fragment. No broadcast may start with it.
const callTag = 'U'

// Kinds of fragment. The values are part of the wire protocol.
const (
	kindRequest  = 1 // part of: length of method u8 · method · body
	kindPull     = 2 // the indexes of the wanted response fragments, as u16
	kindResponse = 3 // part of: 0 · body, or 1 · error text
	kindEcho     = 4 // padding; the last fragment gets an empty response, except from release 0.5
)

// fragment is one packet of a call:
//
//	callTag · kind u8 · call ID u64 · index u16 · count u16 · length of sender u8 · sender · data
type fragment struct {
	kind         byte
	id           uint64
	index, count int
	from         string
	data         []byte
}

const fragmentHeader = 15 // bytes before the sender's name

func (f fragment) encode() []byte {
	b := binary.BigEndian.AppendUint64([]byte{callTag, f.kind}, f.id)
	b = binary.BigEndian.AppendUint16(b, uint16(f.index))
	b = binary.BigEndian.AppendUint16(b, uint16(f.count))
	return append(append(append(b, byte(len(f.from))), f.from...), f.data...)
}

func decodeFragment(b []byte) (f fragment, ok bool) {
	if len(b) < fragmentHeader || b[0] != callTag {
		return f, false
	}
	end := fragmentHeader + int(b[fragmentHeader-1])
	if len(b) < end || len(b) > end+fragmentSize {
		return f, false
	}
	f = fragment{b[1], binary.BigEndian.Uint64(b[2:]), int(binary.BigEndian.Uint16(b[10:])), int(binary.BigEndian.Uint16(b[12:])), string(b[fragmentHeader:end]), b[end:]}
	return f, f.index < f.count
}

// assembly collects the fragments of one message.
type assembly struct {
	parts    [][]byte // nil where missing
	received int
}

// add stores f and reports whether it was new. It ignores a message longer than limit bytes.
func (a *assembly) add(f fragment, limit int) bool {
	if a.parts == nil && f.count <= limit/fragmentSize {
		a.parts = make([][]byte, f.count)
	}
	if f.count != len(a.parts) || a.parts[f.index] != nil || len(f.data) == 0 {
		return false
	}
	a.parts[f.index] = f.data
	a.received++
	return true
}

func (a *assembly) complete() bool { return a.received > 0 && a.received == len(a.parts) }

// missing returns the indexes of the next fragments to request, as big-endian uint16 values.
// The constant window limits their number.
func (a *assembly) missing() (indexes []byte) {
	for i := 0; len(indexes) < 2*window && (a.parts == nil || i < len(a.parts)); i++ {
		if a.parts == nil || a.parts[i] == nil {
			indexes = binary.BigEndian.AppendUint16(indexes, uint16(i))
		}
	}
	return indexes
}

// callKey identifies a call by the other node and the caller's random ID.
type callKey struct {
	node string
	id   uint64
}

// served is a call from another node.
type served struct {
	request  assembly
	response [][]byte // nil until the handler has returned
	used     time.Time
}

// calls holds the calls in progress in both directions.
type calls struct {
	limit *rate.Limiter

	mu     sync.Mutex
	made   map[callKey]chan fragment
	served map[callKey]*served
}

func newCalls() *calls {
	return &calls{limit: rate.NewLimiter(serveRate, 2*window), made: map[callKey]chan fragment{}, served: map[callKey]*served{}}
}

// begin registers a call to node. Its response fragments arrive until end is called.
func (c *calls) begin(node string) (key callKey, arrived chan fragment, end func()) {
	key, arrived = callKey{node, rand.Uint64()}, make(chan fragment, 2*window)
	c.mu.Lock()
	defer c.mu.Unlock()
	c.made[key] = arrived
	return key, arrived, func() {
		c.mu.Lock()
		defer c.mu.Unlock()
		delete(c.made, key)
	}
}

// Echo returns the round-trip time of a packet that is sent to node behind the given bytes of
// padding. Unlike a request over TCP, it does not depend on congestion control. It waits until
// the deadline of ctx, or else for two seconds.
func (g *Gossip) Echo(ctx context.Context, node string, padding int) (took time.Duration, ok bool) {
	timeout := echoTimeout
	if deadline, set := ctx.Deadline(); set {
		timeout = time.Until(deadline)
	}
	key, arrived, end := g.calls.begin(node)
	defer end()
	begun, last := time.Now(), padding/fragmentSize
	for i := range last {
		g.sendFragment(key, kindEcho, i, last+1, make([]byte, fragmentSize))
	}
	g.sendFragment(key, kindEcho, last, last+1, nil)
	select {
	case <-arrived:
		return time.Since(begun), true
	case <-time.After(timeout):
	case <-ctx.Done():
	}
	return 0, false
}

// Call sends a request to a member over UDP and returns the response of its handler in
// Config.Handlers. The member need not be known to be alive. The handler may run twice.
func (g *Gossip) Call(ctx context.Context, node, method string, body []byte) ([]byte, error) {
	request := slices.Concat([]byte{byte(len(method))}, []byte(method), body)
	if len(request) > maxRequestSize {
		return nil, fmt.Errorf("request %s too large for UDP: %d bytes, limit %d", method, len(request), maxRequestSize)
	}
	parts := slices.Collect(slices.Chunk(request, fragmentSize))
	key, arrived, end := g.calls.begin(node)
	defer end()
	var response assembly
	round, silence := time.NewTimer(0), time.NewTimer(silenceTimeout)
	for !response.complete() {
		select {
		case <-round.C:
			round.Reset(roundTime)
			for i := 0; i < len(parts) && response.received == 0; i++ {
				g.sendFragment(key, kindRequest, i, len(parts), parts[i])
			}
			g.sendFragment(key, kindPull, 0, 1, response.missing())
		case f := <-arrived:
			if response.add(f, maxResponseSize) {
				silence.Reset(silenceTimeout)
			}
		case <-silence.C:
			return nil, fmt.Errorf("node %s: %w", node, ErrNoResponse)
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
	whole := bytes.Join(response.parts, nil)
	if whole[0] != 0 {
		return nil, fmt.Errorf("node %s: %s", node, whole[1:])
	}
	return whole[1:], nil
}

func (g *Gossip) sendFragment(key callKey, kind byte, index, count int, data []byte) {
	if at, ok := g.routes.addrs.all()[key.node]; ok {
		f := fragment{kind, key.id, index, count, g.cfg.Name, data}
		_ = g.list.SendToAddress(memberlist.Address{Addr: at.String(), Name: key.node}, f.encode()) // like any lost packet
	}
}

// receiveFragment processes one packet of a call.
func (g *Gossip) receiveFragment(packet []byte) {
	f, ok := decodeFragment(packet)
	if _, member := g.routes.addrs.all()[f.from]; !ok || !member {
		return
	}
	key := callKey{f.from, f.id}
	g.calls.mu.Lock()
	defer g.calls.mu.Unlock()
	switch call := g.calls.served[key]; {
	case f.kind == kindResponse:
		select {
		case g.calls.made[key] <- f:
		default:
		}
	case f.kind == kindEcho && f.index == f.count-1:
		g.sendFragment(key, kindResponse, 0, 1, nil)
	case f.kind == kindRequest:
		if call == nil {
			if call = g.admitCall(key); call == nil {
				return
			}
		}
		if call.request.add(f, maxRequestSize) && call.request.complete() {
			request := bytes.Join(call.request.parts, nil)
			g.work.Go(func() { g.serve(f.from, request, call) })
		}
	case f.kind == kindPull && call != nil:
		call.used = time.Now()
		for index := range slices.Chunk(f.data[:min(len(f.data)&^1, 2*window)], 2) {
			if i := int(binary.BigEndian.Uint16(index)); i < len(call.response) && g.calls.limit.Allow() {
				g.sendFragment(key, kindResponse, i, len(call.response), call.response[i])
			}
		}
	}
}

// admitCall registers a new call, or returns nil if too many are being served. The caller
// must hold g.calls.mu. A call is forgotten once its caller has stopped asking for fragments.
func (g *Gossip) admitCall(key callKey) *served {
	if len(g.calls.served) >= maxServed {
		return nil
	}
	call := &served{used: time.Now()}
	g.calls.served[key] = call
	g.work.Go(func() {
		for idle := time.Duration(0); idle < silenceTimeout; {
			if pause.For(g.ctx, silenceTimeout-idle) != nil {
				return
			}
			g.calls.mu.Lock()
			if idle = time.Since(call.used); idle >= silenceTimeout {
				delete(g.calls.served, key)
			}
			g.calls.mu.Unlock()
		}
	})
	return call
}

// serve runs the handler for a complete request and stores the response in call.
func (g *Gossip) serve(from string, request []byte, call *served) {
	body, err := []byte(nil), errors.New("unknown method")
	if end := 1 + int(request[0]); end <= len(request) && g.cfg.Handlers[string(request[1:end])] != nil {
		body, err = g.cfg.Handlers[string(request[1:end])](g.ctx, from, request[end:])
	}
	if err == nil && len(body) >= maxResponseSize {
		err = fmt.Errorf("response too large for UDP: %d bytes, limit %d", len(body), maxResponseSize)
	}
	response := append([]byte{0}, body...)
	if err != nil {
		response = append([]byte{1}, err.Error()...)
	}
	g.calls.mu.Lock()
	defer g.calls.mu.Unlock()
	call.response = slices.Collect(slices.Chunk(response, fragmentSize))
}
