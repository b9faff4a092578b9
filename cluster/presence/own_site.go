package presence

// ownSiteKey is present for a node that keeps no copies for other sites. It has kindLoad because
// older nodes reject a new kind, but pass on a new ID.
var ownSiteKey = key{kindLoad, "own-site"}

// PutOwnSite states that this node keeps no copies for other sites. Call it before gossip starts.
func (t *Table) PutOwnSite() error {
	_, err := t.put(ownSiteKey, item{})
	return err
}

// OwnSite reports whether a node, which may be down, has called PutOwnSite in its latest run.
func (t *Table) OwnSite(node string) (stated bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.parts[node]; p != nil {
		_, stated = p.items[ownSiteKey]
	}
	return stated
}
