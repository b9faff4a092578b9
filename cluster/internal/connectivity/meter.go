package connectivity

import (
	"cmp"
	"context"
	"encoding/json"
	"maps"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// Parameters of the measurement.
const (
	minInterval = time.Second // between the first probes of a peer; it triples each time
	maxInterval = 3 * time.Minute
	memory      = 10 * time.Minute // lifetime of a sample
	confirmTime = 5 * time.Minute  // for a worse result, in which other peers are tried: the fault may be the peer's
	repeats     = 3                // echoes per probe
	trainSize   = 8000             // bytes; delays a call's packets by 64 ms at 1 Mbit/s
	trainRest   = 40               // pause after a train, as a multiple of its time on this link
	maxRest     = 3 * time.Second
)

// Meter measures this node's link. The rate follows from how much longer an echo takes behind a
// train of padding. Queues and busy machines only add delay, so the shortest times count.
type Meter struct {
	Name    string
	Table   *Table
	Sites   func() map[string]string // by member
	Others  func() []string          // live peers
	Echo    func(ctx context.Context, node string, padding int) (time.Duration, bool)
	Publish func([]byte) // leads to Table.Learn on every node
	Limit   func() int64 // the site's rate limit in bytes a second, or 0
}

// path holds the measurements to one peer.
type path struct {
	node, site   string
	plain, train samples
	interval     time.Duration
	due          time.Time
}

// Run probes the peers and publishes significant changes until ctx is done.
func (m Meter) Run(ctx context.Context) {
	paths := map[string]*path{}
	var published Link
	var upheld time.Time // when the samples last did not contradict published
	for pause.For(ctx, minInterval) == nil {
		remote := remoteSites(m.Name, m.Sites())
		maps.DeleteFunc(paths, func(node string, p *path) bool { return remote[node] != p.site })
		var live []*path
		major, _ := m.Table.Split(m.Name, m.Others())
		for _, node := range major {
			if site, ok := remote[node]; ok {
				paths[node] = cmp.Or(paths[node], &path{node: node, site: site})
				live = append(live, paths[node])
			}
		}
		m.probe(ctx, live)
		before := published
		switch l := estimate(paths); {
		case !l.Measured() || published.Measured() && !l.beats(published) && !published.beats(l):
			upheld = time.Now()
		case !published.Measured() || l.beats(published) || time.Since(upheld) > confirmTime:
			published, upheld = l, time.Now()
		}
		published.Broad = published.isBroad(m.Limit())
		if published != before {
			encoded, _ := json.Marshal(published) // cannot fail
			m.Publish(encoded)
		}
	}
}

// remoteSites returns the site of each member outside that of self. In a cluster with one site,
// each node counts as a site.
func remoteSites(self string, sites map[string]string) map[string]string {
	remote, local := map[string]string{}, map[string]string{}
	for node, site := range sites {
		if site != sites[self] {
			remote[node] = site
		} else {
			local[node] = node
		}
	}
	if len(remote) == 0 {
		return local
	}
	return remote
}

// probe measures the paths that are due. A train shows the slower of two links and is costly, so
// only the nearest peer, the fastest one and a random one get it; from an outpost, only the fastest.
func (m Meter) probe(ctx context.Context, live []*path) {
	due := slices.DeleteFunc(slices.Clone(live), func(p *path) bool { return time.Now().Before(p.due) })
	if len(due) == 0 {
		return
	}
	var echoes sync.WaitGroup
	for _, p := range due {
		p.interval = min(max(3*p.interval, minInterval), maxInterval)
		p.due = time.Now().Add(p.interval + rand.N(p.interval/2))
		echoes.Go(func() {
			for range repeats {
				if !p.plain.add(m.Echo(ctx, p.node, 0)) {
					return
				}
			}
		})
	}
	echoes.Wait()
	links := m.Table.Links()
	nearer := func(a, b *path) int { return cmp.Compare(a.plain.shortest(), b.plain.shortest()) }
	faster := func(a, b *path) int { return cmp.Or(cmp.Compare(links[b.node].Rate, links[a.node].Rate), nearer(a, b)) }
	chosen := []*path{slices.MinFunc(live, faster)}
	if !m.Table.IsOutpost(m.Name) {
		chosen = append(chosen, slices.MinFunc(live, nearer), live[rand.N(len(live))])
	}
	for _, p := range due {
		if !slices.Contains(chosen, p) || p.plain.shortest() == never {
			continue
		}
		for i, begun := 0, time.Now(); i < repeats && time.Since(begun) < 2*tolerance; i++ { // once on a thin link
			p.train.add(m.Echo(ctx, p.node, trainSize))
		}
		if own := links[m.Name]; own.Measured() && pause.For(ctx, min(trainRest*trainSize*time.Second/time.Duration(own.Rate), maxRest)) != nil {
			return
		}
	}
}

// estimate returns the link that the samples show, which is unmeasured if there are too few.
func estimate(paths map[string]*path) (best Link) {
	site := ""
	for _, p := range paths {
		plain, train := p.plain.shortest(), p.train.shortest()
		l := Link{RoundTrip: min(plain, train), Rate: min(int64(trainSize*time.Second/max(train-plain, 1)), MaxRate)}
		if max(plain, train) < never && (!best.Measured() || l.delays()[0] < best.delays()[0]) {
			best, site = l, p.site
		}
	}
	best.Second = best.RoundTrip
	second := never
	for _, p := range paths {
		if trip := p.plain.shortest(); p.site != site && trip < second {
			second, best.Second = trip, max(trip, best.RoundTrip)
		}
	}
	return best
}

// never is the shortest of no samples.
const never = time.Hour

type sample struct {
	took time.Duration
	at   time.Time
}

type samples []sample

// add stores the duration of an echo if ok, which it returns.
func (s *samples) add(took time.Duration, ok bool) bool {
	if ok {
		*s = append(*s, sample{took, time.Now()})
	}
	return ok
}

// shortest drops the expired samples and returns the shortest of the others.
func (s *samples) shortest() time.Duration {
	*s = slices.DeleteFunc(*s, func(old sample) bool { return time.Since(old.at) > memory })
	least := never
	for _, each := range *s {
		least = min(least, each.took)
	}
	return least
}
