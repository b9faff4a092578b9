package presence

// departingKey is present for a node that is stopping, or whose disk is nearly full. It has kindLoad
// for the same reason as ownSiteKey.
var departingKey = key{kindLoad, "departing"}

// PutDeparting states whether this node is departing, and returns the change to broadcast, which may be nil.
func (t *Table) PutDeparting(departing bool) ([]byte, error) {
	if !departing {
		return t.drop(departingKey), nil
	}
	return t.put(departingKey, item{})
}

// Departing reports whether a live node has stated that it is departing.
func (t *Table) Departing(node string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.parts[node]; p != nil && t.alive[node] {
		it, stated := p.items[departingKey]
		return stated && !it.deleted
	}
	return false
}
