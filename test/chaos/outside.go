//go:build linux

package main

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"net/netip"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/class1"
	"github.com/faxmesh/faxmesh/modem/exchange"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// Parameters of the telephone exchange and its outside fax machines.
const (
	machines      = 8 // receivers
	callers       = 2 // senders
	machinePrefix = "09"
	exchangePort  = 7499
)

var exchangeAddr = netip.AddrPortFrom(netlab.HostAddr(netlab.OutsideHost), exchangePort)

// outside is the telephone exchange and the fax machines that belong to no node.
type outside struct {
	exchange *exchange.Exchange
	history  *history
	curfew   *curfew
	nodes    int
	speed    float64 // line seconds per wall-clock second
	done     sync.WaitGroup

	mu   sync.Mutex
	busy map[string]bool // numbers of the lines in a call
	open map[uint64]bool // calls that were dialled and have not ended
}

// openOutside runs the exchange and the receiving machines until ctx is done.
func openOutside(ctx context.Context, nodes int, speed float64, seed uint64, h *history, c *curfew) (*outside, error) {
	o := &outside{history: h, curfew: c, nodes: nodes, speed: speed, busy: map[string]bool{}, open: map[uint64]bool{}}
	o.exchange = exchange.New(exchange.Config{Speed: speed, Seed: seed, Observe: o.observe})
	ln, err := net.Listen("tcp", exchangeAddr.String())
	if err != nil {
		return nil, err
	}
	o.done.Go(func() { _ = exchange.Serve(ctx, ln, o.exchange) }) // returns when ctx is done
	var numbers []string
	for i := range machines {
		number := fmt.Sprintf("8%03d", i)
		numbers = append(numbers, number)
		m, err := o.machine(ctx, number)
		if err != nil {
			return nil, err
		}
		o.done.Go(func() { o.receive(ctx, m, number) })
	}
	o.exchange.Block(machinePrefix, numbers...)
	return o, nil
}

// callIn makes outside callers send faxes to the nodes until ctx is done.
func (o *outside) callIn(ctx context.Context, seed uint64) error {
	for i := range callers {
		m, err := o.machine(ctx, fmt.Sprintf("7%03d", i))
		if err != nil {
			return err
		}
		rng := rand.New(rand.NewPCG(seed, uint64(i)))
		o.done.Go(func() { o.call(ctx, m, rng) })
	}
	return nil
}

func (o *outside) machine(ctx context.Context, number string) (modem.Modem, error) {
	port, err := o.exchange.Plug(number)
	if err != nil {
		return nil, err
	}
	phone, err := class1.Open(ctx, port, class1.Config{Speed: o.speed, Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	return modem.New(phone, modem.Options{}), nil
}

// observe tracks which lines are in a call.
func (o *outside) observe(e exchange.Event) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch e.Stage {
	case exchange.Dialled:
		o.open[e.Call] = true
		o.dials(e)
	case exchange.Answered:
		o.busy[e.From], o.busy[e.Line] = true, true
	case exchange.Rejected, exchange.Released:
		delete(o.open, e.Call)
		o.hangsUp(e)
		if e.Stage == exchange.Released {
			delete(o.busy, e.From)
			delete(o.busy, e.Line)
		}
	}
}

// dials and hangsUp record the calls made by nodes' lines.
func (o *outside) dials(e exchange.Event) {
	if _, ok := lineOwner(e.From); ok {
		o.history.add(func(h *history) {
			h.dialled = append(h.dialled, dialling{Call: e.Call, From: e.From, Number: e.Dialed, Begun: h.now()})
		})
	}
}

func (o *outside) hangsUp(e exchange.Event) {
	if _, ok := lineOwner(e.From); !ok {
		return
	}
	o.history.add(func(h *history) {
		for i := len(h.dialled) - 1; i >= 0; i-- {
			if h.dialled[i].Call == e.Call {
				h.dialled[i].Ended = h.now()
				return
			}
		}
	})
}

// quiet reports whether no call is active.
func (o *outside) quiet() bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	return len(o.open) == 0
}

// maxNodeNumber is the highest node number that calling considers.
const maxNodeNumber = 32

// calling returns the lines of node number that are in a call, or those of all nodes if
// number is 0.
func (o *outside) calling(number int) (lines []string) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for n := range maxNodeNumber {
		for l := range linesPerNode {
			if line := lineNumber(n+1, l+1); o.busy[line] && (number == 0 || number == n+1) {
				lines = append(lines, line)
			}
		}
	}
	return lines
}

// receive runs a machine that receives faxes.
func (o *outside) receive(ctx context.Context, m modem.Modem, number string) {
	defer m.Close()
	for ctx.Err() == nil {
		if _, err := m.WaitRing(ctx); err != nil {
			if ctx.Err() == nil {
				_ = m.Reset(ctx) // a failure shows at the next ring
			}
			continue
		}
		r := reception{Line: number, From: o.history.now()}
		var stored []mark
		report := m.Receive(ctx, modem.Incoming{Station: outsideStation, Store: func(_ context.Context, p modem.ReceivedPage) error {
			got, ok := readMark(p.Image)
			if !ok {
				return fmt.Errorf("page %d has no mark", p.Index+1) // not confirmed
			}
			stored = append(stored, got)
			return nil
		}})
		r.To = o.history.now()
		r.Confirmed = stored[:min(report.Pages, len(stored))]
		r.Ended = report.Status.String()
		o.history.add(func(h *history) { h.calls = append(h.calls, r) })
	}
}

// call runs a machine that sends faxes to the nodes' lines.
func (o *outside) call(ctx context.Context, m modem.Modem, rng *rand.Rand) {
	defer m.Close()
	for ctx.Err() == nil {
		select {
		case <-time.After(time.Duration(500+rng.IntN(1500)) * time.Millisecond): // between two faxes
		case <-ctx.Done():
			return
		}
		if !o.curfew.wait(ctx) {
			return
		}
		fax, pages := rng.Uint64(), 1+rng.IntN(4)
		report := m.Send(ctx, modem.Outgoing{
			Number: lineNumber(1+rng.IntN(o.nodes), 1+rng.IntN(linesPerNode)),
			Pages:  sheets{fax, pages},
			Confirmed: func(page int) error {
				o.history.add(func(h *history) { h.confirmedIn = append(h.confirmedIn, mark{fax, uint16(page)}) })
				return nil
			},
		})
		if report.Err != nil && ctx.Err() == nil {
			_ = m.Reset(ctx) // a failure shows at the next call
		}
	}
}

// outsideStation is the station ID of every outside line. Any line may answer a number, and
// a partly sent fax is held if its next call reaches a different station.
const outsideStation = "8000"
