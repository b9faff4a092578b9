package connectivity

import (
	"encoding/json"
	"maps"
	"sync"
)

// Table holds the last published link of each member, also while the member is down. The zero value
// is empty. It is safe for concurrent use.
type Table struct {
	mu    sync.Mutex
	links map[string]Link // replaced, never modified
}

// Links returns the graded links by node. The caller must not modify the map.
func (t *Table) Links() map[string]Link {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.links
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
