package main

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"math"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/plug"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/config"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/node/queue"
)

// openModems opens the lines that are not trunks, and adds them to cfg.
func openModems(ctx context.Context, cfg *node.Config, configured []settings.Line) {
	cfg.Lines = openLines(ctx, kinds, configured, cfg.Cluster.Logger)
	if cfg.Retry = retryPolicy(cfg.Lines); len(cfg.Trunks) > 0 {
		cfg.Retry.Minute = time.Minute
	}
}

// openLines opens all modem lines concurrently, so that an unresponsive modem delays no
// other. A line that carries several calls has one channel per call, named line1.1, line1.2
// and so on; see fax.OnLine.
func openLines(ctx context.Context, kinds linekind.Table, configured []settings.Line, log *slog.Logger) []node.Line {
	ctx, cancel := context.WithTimeout(ctx, modemOpenTimeout)
	defer cancel()
	lines := make([][]node.Line, len(configured))
	var plugging sync.WaitGroup
	for i, l := range configured {
		kind, channels := kinds.Of(l), 1
		if kind.OpenTrunk != nil {
			continue // the node opens its trunks
		}
		if kind.Channels != nil {
			channels = kind.Channels(l)
		}
		lines[i] = make([]node.Line, channels)
		for c := range channels {
			name := l.Name
			if kind.Channels != nil {
				name = fmt.Sprintf("%s.%d", l.Name, c+1)
			}
			plugging.Go(func() {
				lines[i][c] = node.Line{Name: name, Number: l.Number, Kind: l.Type, Prefix: linekind.OutsideLine(l.DialPrefix),
					Station: l.StationID, Also: slices.Sorted(maps.Values(l.Rings)),
					Modem: openChannel(ctx, kind, l, c, log.With("line", name))}
			})
		}
	}
	plugging.Wait()
	return slices.Concat(lines...)
}

// channel carries one call at a time on a configured line. Its modem may be unplugged.
type channel struct {
	*plug.Plug
	lastInput
	station string                   // the line's station ID; empty means the node's
	advise  func(fault error) string // the line type's advice for an error; may be nil

	mu    sync.Mutex
	speed float64 // multiple of real time when last open; 0 if never opened
}

func (p *channel) Send(ctx context.Context, out modem.Outgoing) modem.Report {
	out.Station = cmp.Or(out.Station, p.station)
	return p.Plug.Send(ctx, out)
}

func (p *channel) Receive(ctx context.Context, in modem.Incoming) modem.Report {
	if p.station != "" {
		in.Station = p.station
	}
	return p.Plug.Receive(ctx, in)
}

// openChannel opens one modem of telephone line l. If the modem is absent, opening is retried
// on use.
func openChannel(ctx context.Context, kind linekind.Kind, l settings.Line, index int, log *slog.Logger) *channel {
	p := &channel{station: l.StationID, advise: kind.Trouble}
	p.Plug = plug.New(func(ctx context.Context) (modem.Modem, error) {
		c, err := kind.Open(ctx, l, linekind.Opening{Channel: index, Heard: p.touch, Log: log})
		if err != nil {
			return nil, err
		}
		p.mu.Lock()
		defer p.mu.Unlock()
		p.speed = c.Speed
		return c.Modem, nil
	})
	if err := p.Reset(ctx); err != nil {
		log.Warn("cannot open modem; will retry", "device", l.Device, "err", err)
	}
	return p
}

// Advise returns advice on fixing a modem fault, or "". It implements lines.Advisor.
func (p *channel) Advise(fault error) string {
	if p.advise == nil {
		return ""
	}
	return p.advise(fault)
}

// retryPolicy returns the fax retry schedule. If all lines are simulated, the delays are
// divided by the slowest line's speed factor.
func retryPolicy(lines []node.Line) queue.Policy {
	slowest := math.Inf(1)
	for _, l := range lines {
		slowest = min(slowest, l.Modem.(*channel).speedup())
	}
	if len(lines) == 0 {
		slowest = 1
	}
	return queue.Policy{Minute: time.Duration(float64(time.Minute) / slowest)}
}

// speedup returns the line's speed as a multiple of real time.
func (p *channel) speedup() float64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return max(p.speed, 1)
}

// lastInput records when a device last sent any data.
type lastInput struct{ last atomic.Int64 } // Unix milliseconds; 0 means never

func (e *lastInput) touch() { e.last.Store(time.Now().UnixMilli()) }

// Heard returns when the device last sent data. It implements lines.Heard.
func (e *lastInput) Heard() time.Time {
	if last := e.last.Load(); last != 0 {
		return time.UnixMilli(last)
	}
	return time.Time{}
}

// The supported line types, and the keys of NCFXSERVER.DAT.
var kinds, schema = config.Kinds, config.Schema
