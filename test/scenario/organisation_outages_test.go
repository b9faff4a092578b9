//go:build linux

package scenario

import (
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
)

// An outage is one failure of the link between two servers.
type outage struct {
	ends     []*debianHost
	repaired time.Time // both servers have noticed the failure by then
}

// noteOutage records that the links of s have just been repaired.
func (o *organisation) noteOutage(s *site) {
	for _, other := range o.running() {
		if other != s {
			o.outages = append(o.outages, outage{[]*debianHost{s.server, other.server}, time.Now()})
		}
	}
}

// recentOutages returns the most outages that one link of h has had in the last ten minutes.
func (o *organisation) recentOutages(h *debianHost) (most int) {
	byPeer := map[*debianHost]int{}
	for _, past := range o.outages {
		i := slices.Index(past.ends, h)
		if i >= 0 && time.Since(past.repaired) < 10*time.Minute {
			peer := past.ends[1-i]
			byPeer[peer]++
			most = max(most, byPeer[peer])
		}
	}
	return most
}

// withoutThirdOutages removes from alarms one active link alarm for each server in o.flapping.
func (o *organisation) withoutThirdOutages(alarms []fax.Alarm) []fax.Alarm {
	for _, server := range o.flapping {
		i := slices.IndexFunc(alarms, func(a fax.Alarm) bool {
			aboutLink := a.Kind == fax.AlarmNode && a.Subject == members.LinkSubject
			return a.Active() && aboutLink && strings.Contains(a.Text, server)
		})
		if i >= 0 {
			alarms = slices.Delete(alarms, i, i+1)
		}
	}
	return alarms
}
