package sim

import (
	"net/netip"
	"slices"
	"sync"
	"time"
)

// A link is one direction of the network between two hosts.
type link struct{ from, to *host }

// outageLog records when the story has broken each link.
type outageLog struct {
	cut []link // by the present partition

	mu    sync.Mutex
	begun map[link][]time.Time
}

func (o *outageLog) add(l link) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.begun == nil {
		o.begun = map[link][]time.Time{}
	}
	o.begun[l] = append(o.begun[l], time.Now())
}

// notePartition adds an outage for each working link that leaves or enters one of the groups.
func (o *outageLog) notePartition(hosts []*host, groups [][]netip.Addr) {
	groupOf := func(h *host) int {
		return slices.IndexFunc(groups, func(g []netip.Addr) bool { return slices.Contains(g, h.addr) })
	}
	var cut []link
	for _, from := range hosts {
		for _, to := range hosts {
			if groupOf(from) != groupOf(to) {
				cut = append(cut, link{from, to})
			}
		}
	}
	for _, l := range cut {
		if !slices.Contains(o.cut, l) {
			o.add(l)
		}
	}
	o.cut = cut
}

// recent returns the most outages that one link of h has had in the last ten minutes.
func (o *outageLog) recent(h *host) (most int) {
	o.mu.Lock()
	defer o.mu.Unlock()
	for l, times := range o.begun {
		first := slices.IndexFunc(times, func(at time.Time) bool { return time.Since(at) < 10*time.Minute })
		if l.from == h && first >= 0 {
			most = max(most, len(times)-first)
		}
	}
	return most
}
