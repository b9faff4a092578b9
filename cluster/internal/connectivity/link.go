// Package connectivity measures how well each node is connected to the other sites.
//
// Each node measures its own link and publishes the result by gossip. Grades are a function of the
// published figures, so all nodes arrive at the same ones. The figures describe the link and not
// its load: they improve at once, and worsen only when no probe has matched them for a long time.
package connectivity

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Rates, in bytes a second.
const (
	MaxRate  = 100e6 / 8 // a probe is too short to tell faster links apart
	thinRate = 5e6 / 8
)

// Limits of a broad link. The round trip is limited because a submission waits for its second copy.
const (
	broadRate      = 10e6 / 8 // bytes a second
	broadRoundTrip = 150 * time.Millisecond
)

// Parameters of grading.
const (
	pageSize  = 32_000                // bytes; weighs the rate against the round trip
	tolerance = 20 * time.Millisecond // a difference that busy machines cause, too
)

// Link describes a node's connection to the other sites or, if there are none, to the other nodes.
type Link struct {
	RoundTrip time.Duration `json:"rtt"`  // to the site that a page reaches soonest
	Rate      int64         `json:"rate"` // towards that site, in bytes a second
	Second    time.Duration `json:"rtt2"` // round trip to the next site, which a quorum of five needs
	Grade     int           `json:"-"`    // 0 for the best-connected nodes; higher is worse

	// Broad means that the link can carry documents for other sites, whatever its grade.
	Broad bool `json:"broad,omitempty"`
}

// Measured reports whether the node has published its figures. Release 0.5 does not.
func (l Link) Measured() bool { return l.Rate > 0 }

// Thin reports whether the link is poor, by comparison or absolutely, and should be spared.
func (l Link) Thin() bool { return l.Grade > 0 || l.Measured() && l.Rate < thinRate }

// BulkGrade is the grade for storing and reading documents, which needs bandwidth more than a short round trip.
func (l Link) BulkGrade() int {
	if l.Broad {
		return 0
	}
	return l.Grade
}

// isBroad returns the value of Broad under a site's rate limit, which is 0 if there is none.
func (l Link) isBroad(limit int64) bool {
	return min(l.Rate, cmp.Or(limit, l.Rate)) >= broadRate && l.Second <= broadRoundTrip
}

// delays returns the time to send a page to the best site and to the next one.
func (l Link) delays() [2]time.Duration {
	transfer := pageSize * time.Second / time.Duration(l.Rate)
	return [2]time.Duration{l.RoundTrip + transfer, l.Second + transfer}
}

// beats reports whether one of l's delays is notably shorter than the other link's. The margin is
// well below a grade.
func (l Link) beats(other Link) bool {
	for i, delay := range l.delays() {
		if other.delays()[i]-delay > (delay+tolerance)/5 {
			return true
		}
	}
	return false
}

// grade sets the Grade of each link. Each grade consists of the best remaining link and those that
// come near it, so no fixed threshold separates similar links. An unmeasured link gets the worst
// grade: a new node attracts no work in a cluster with branches, and is an equal on a LAN.
func grade(links map[string]Link) {
	total := func(node string) time.Duration { return links[node].delays()[0] + links[node].delays()[1] }
	rest := slices.Sorted(maps.Keys(links))
	for g := 0; ; g++ {
		measured := slices.DeleteFunc(slices.Clone(rest), func(node string) bool { return !links[node].Measured() })
		if g > 0 && len(measured) == 0 {
			return
		}
		for _, node := range rest {
			l := links[node]
			l.Grade = g
			links[node] = l
		}
		if len(measured) > 0 {
			best := links[slices.MinFunc(measured, func(a, b string) int { return cmp.Compare(total(a), total(b)) })]
			rest = slices.DeleteFunc(rest, func(node string) bool { return links[node].Measured() && links[node].comesNear(best) })
		}
	}
}

func (l Link) comesNear(best Link) bool {
	for i, delay := range best.delays() {
		if l.delays()[i] > delay+delay/2+tolerance {
			return false
		}
	}
	return true
}
