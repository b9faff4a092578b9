package node

import (
	"slices"

	"github.com/faxmesh/faxmesh/node/numbering"
)

// lineNumberSet caches the canonical numbers of the cluster's lines. Every submission needs
// them, and parsing a number is slow.
type lineNumberSet struct {
	place      numbering.Place
	configured []string // as the lines report them
	canonical  []string
}

// lineNumbers returns the canonical numbers of the lines of all live nodes. Callers share the
// result and must not modify it.
func (p *parts) lineNumbers() []string {
	var configured []string
	for _, l := range p.cluster.Presence().Lines() {
		configured = append(configured, l.Number)
	}
	configured = slices.Compact(configured) // the channels of a line share its number
	set, place := p.cachedLineNumbers.Load(), p.config().Place
	if set == nil || set.place != place || !slices.Equal(set.configured, configured) {
		set = &lineNumberSet{place: place, configured: configured}
		for _, number := range configured {
			if n, err := place.Read(number); err == nil {
				set.canonical = append(set.canonical, place.Canonical(n)+n.MarkedAfter())
			}
		}
		p.cachedLineNumbers.Store(set)
	}
	return set.canonical
}
