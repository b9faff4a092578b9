package documents

import "context"

// foreign implements replica.Config.Foreign. A document is the site's own if one of its servers
// accepted or received a fax that references it. The ledger has no index for that, so foreign reads
// every record.
func (d *Documents) foreign(ctx context.Context) (hashes []string, err error) {
	sites := d.cfg.Sites()
	own := map[string]bool{} // by the hash of each stored document
	for cursor, more := []byte(nil), true; more && ctx.Err() == nil; more = cursor != nil {
		uses, next, err := d.cfg.Ledger.DocumentUses(cursor)
		if err != nil {
			return nil, err
		}
		for _, u := range uses {
			if d.store.Has(u.Hash) {
				own[u.Hash] = own[u.Hash] || sites[u.Node] == sites[d.cfg.Name]
			}
		}
		cursor = next
	}
	queued, err := d.queuedHashes()
	if err != nil {
		return nil, err
	}
	for _, hash := range queued {
		own[hash] = true
	}
	for hash, isOwn := range own {
		if !isOwn {
			hashes = append(hashes, hash)
		}
	}
	return hashes, ctx.Err()
}
