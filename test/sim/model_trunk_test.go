package sim

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/linekind"
)

const registersOnce rule = "one node of each side of a partition registers a shared trunk"

// trunkSettings are the four fields of the checklist's form, stored for the whole cluster.
var trunkSettings = []fax.SettingEdit{{Name: "LINE1.SERVER", Value: "127.0.2.1"}, {Name: "LINE1.USER", Value: "620"},
	{Name: "LINE1.PASSWORD", Value: "secret"}, {Name: "LINE1.NUMBER", Value: "+493090000"}}

const (
	trunkChannels = 6
	// noticeTime is the longest that a SIP trunk takes to notice a silent server.
	noticeTime = 43 * time.Second
)

// A pbx simulates the server of the shared trunk.
type pbx struct {
	site       string // "" if all sites reach it in a partition
	oneContact bool   // it refuses a second registration

	mu        sync.Mutex
	lost      map[*host]time.Time // since when a host cannot reach it
	contacts  []*host             // that want to be registered, oldest first
	registers int
	failure   status.Code // of all outgoing calls
}

// connect sets which hosts reach the PBX.
func (p *pbx) connect(hosts []*host, reaches func(*host) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.lost == nil {
		p.lost = map[*host]time.Time{}
	}
	for _, h := range hosts {
		if reaches(h) {
			delete(p.lost, h)
		} else if p.lost[h].IsZero() {
			p.lost[h] = time.Now()
		}
	}
}

// registered returns the hosts that get incoming calls.
func (p *pbx) registered() []*host {
	p.mu.Lock()
	defer p.mu.Unlock()
	live := slices.DeleteFunc(slices.Clone(p.contacts), func(h *host) bool { return !p.lost[h].IsZero() })
	if p.oneContact && len(live) > 1 {
		return live[len(live)-1:] // it has withdrawn the earlier contact
	}
	return live
}

func (p *pbx) registrations() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.registers
}

// A trunk is one node's end of the shared trunk.
type trunk struct {
	linekind.Trunk // the methods that the node does not call
	pbx            *pbx
	host           *host
	channels       int
}

func (t *trunk) Info() linekind.TrunkInfo {
	return linekind.TrunkInfo{Name: "620@127.0.2.1", Channels: trunkChannels, Registers: true}
}

func (t *trunk) Channel() modem.Modem {
	t.channels++
	return channel{t.host.lines[t.channels-1], t.pbx}
}

func (t *trunk) Err() error {
	registered := slices.Contains(t.pbx.registered(), t.host)
	t.pbx.mu.Lock()
	defer t.pbx.mu.Unlock()
	switch since, lost := t.pbx.lost[t.host]; {
	case lost && time.Since(since) >= noticeTime:
		return errors.New("no response")
	case !lost && !registered && slices.Contains(t.pbx.contacts, t.host):
		return linekind.ErrUnregistered
	}
	return nil
}

func (t *trunk) SetStandby(standby bool) {
	p := t.pbx
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.contacts = slices.DeleteFunc(p.contacts, func(h *host) bool { return h == t.host }); !standby {
		p.contacts, p.registers = append(p.contacts, t.host), p.registers+1
	}
}

func (t *trunk) SetOverflow(modem.Refusal) {}
func (t *trunk) Close() error              { t.SetStandby(true); return nil }

type channel struct {
	*line
	pbx *pbx
}

func (c channel) Send(ctx context.Context, out modem.Outgoing) modem.Report {
	c.pbx.mu.Lock()
	failure := c.pbx.failure
	if _, lost := c.pbx.lost[c.host]; lost {
		failure = status.TrunkUnavailable
	}
	c.pbx.mu.Unlock()
	if failure != status.OK {
		return modem.Report{Status: failure}
	}
	return c.line.Send(ctx, out)
}

// side names the side of the partition on which a site is.
func (w *world) side(site string) string {
	if w.cut[site] {
		return site
	}
	return "the rest"
}

func (w *world) reachesPBX(h *host) bool {
	return w.pbx.site == "" || w.side(h.site) == w.side(w.pbx.site)
}

// checkRegistrations checks the rule registersOnce, for a PBX that accepts several contacts.
func (w *world) checkRegistrations() {
	if w.pbx == nil {
		return
	}
	err := w.retry(time.Minute, func() error {
		count := map[string]int{}
		for _, h := range w.pbx.registered() {
			count[w.side(h.site)]++
		}
		for _, h := range w.up() {
			if side := w.side(h.site); w.reachesPBX(h) && count[side] != 1 {
				return fmt.Errorf("%d nodes of %s are registered", count[side], side)
			}
		}
		return nil
	})
	if err != nil {
		w.fault(registersOnce, "%v", err)
	}
}
