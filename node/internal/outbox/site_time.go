package outbox

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// methodZoneOffset returns the offset of a node's time zone at a time, in seconds east of UTC.
const methodZoneOffset rpc.Method[time.Time, int] = "zone-offset"

func (o *Outbox) serveZone() {
	methodZoneOffset.Handle(o.Cluster, func(_ context.Context, _ string, at time.Time) (int, error) {
		_, offset := at.In(o.Zone()).Zone()
		return offset, nil
	})
}

// siteTime implements delivery.SiteTime. It asks a node of the site, because only that knows its machine's zone. If the
// site is out of reach, the zone of the node's header line applies, or else this node's.
func (o *Outbox) siteTime(ctx context.Context, node string, at time.Time) time.Time {
	if node == o.Cluster.Name() {
		return at.In(o.Zone())
	}
	sites := map[string]string{}
	for _, m := range o.Cluster.Members() {
		sites[m.Name] = fax.Fold(m.Site)
	}
	elsewhere := func(name string) bool { return name != node && (sites[node] == "" || sites[name] != sites[node]) }
	offsets, _ := methodZoneOffset.All(ctx, o.Cluster, slices.DeleteFunc(o.Cluster.OtherLiveNodes(), elsewhere), at, rpc.SurveyTimeout)
	for _, name := range append([]string{node}, slices.Sorted(maps.Keys(offsets))...) {
		if offset, ok := offsets[name]; ok {
			return at.In(time.FixedZone("", offset))
		}
	}
	offices, _ := o.Cluster.Ledger().Offices() // after an error, this node's zone applies
	for _, office := range offices {
		if office.Node != node || office.Header == nil || office.Header.Zone == "" {
			continue
		}
		if zone, err := time.LoadLocation(office.Header.Zone); err == nil {
			return at.In(zone)
		}
	}
	return at.In(o.Zone())
}
