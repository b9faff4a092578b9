package connectivity

import (
	"encoding/json"
	"maps"
	"slices"
	"sync"
)

// Table holds the last published link of each member, also while the member is down. The zero value
// is empty, and a nil Table can be read. It is safe for concurrent use.
type Table struct {
	// Outposts returns the site of each member that is at a branch and outside the Raft group. It may
	// be nil, and must not change while the Table is in use.
	Outposts func() map[string]string

	mu    sync.Mutex
	links map[string]Link // replaced, never modified
}

// Links returns the graded links by node. The caller must not modify the map.
func (t *Table) Links() map[string]Link {
	if t == nil {
		return nil
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.links
}

// BestFirst sorts nodes by grade, keeping the order of equals, and returns them.
func (t *Table) BestFirst(nodes []string) []string {
	links := t.Links()
	slices.SortStableFunc(nodes, func(a, b string) int { return links[a].Grade - links[b].Grade })
	return nodes
}

// thinRounds is how many rounds of a routine check it takes for one to cross a thin link.
const thinRounds = 5

// Spares reports whether the given round of a routine check between two nodes is to be skipped,
// because one of them has a thin link. Failure detection must not use it.
func (t *Table) Spares(a, b string, round int) bool {
	links := t.Links()
	return round%thinRounds != 0 && (links[a].Thin() || links[b].Thin())
}

// Idles reports whether self skips the given round of a routine that nothing urgent depends on,
// because it is an outpost or has a thin link.
func (t *Table) Idles(self string, round int) bool {
	return round%thinRounds != 0 && (t.Links()[self].Thin() || t.IsOutpost(self))
}

// Learn stores the link that node has published, and reports whether it is new. It ignores anything
// else, such as the empty publication of a node that has just started.
func (t *Table) Learn(node string, published []byte) (changed bool) {
	var l Link
	if json.Unmarshal(published, &l) != nil || !l.Measured() || min(l.RoundTrip, l.Second) < 0 || max(l.RoundTrip, l.Second) > memory {
		return false
	}
	return t.update(func(links map[string]Link) { links[node] = l })
}

// SetMembers drops former members and adds new ones as unmeasured. sites is keyed by member.
func (t *Table) SetMembers(sites map[string]string) {
	t.update(func(links map[string]Link) {
		clear(links)
		for node := range sites {
			links[node] = t.links[node]
		}
	})
}

func (t *Table) update(edit func(map[string]Link)) (changed bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	links := map[string]Link{}
	maps.Copy(links, t.links)
	edit(links)
	grade(links)
	changed, t.links = !maps.Equal(links, t.links), links
	return changed
}
