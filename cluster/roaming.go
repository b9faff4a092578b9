package cluster

import (
	"context"
	"path/filepath"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/cluster/roaming/courier"
)

// Roaming is the local replica of the profiles and address books, together with its
// replication. It is safe for concurrent use.
type Roaming struct {
	*roaming.Store // remote changes signal Cluster.Changed
	courier        *courier.Courier
	changed        func() // called after any change to the replica

	mu       sync.Mutex
	onRemote func([]roaming.Key) // set by Tell
}

// Edit applies edits to profiles and address books atomically. They are on the local disk
// when Edit returns, and are replicated asynchronously; a partitioned node receives them
// when it reconnects.
func (r *Roaming) Edit(edits ...roaming.Edit) error {
	if err := r.courier.Write(edits...); err != nil {
		return err
	}
	r.changed()
	return nil
}

// Flush waits until the live nodes have stored all earlier edits, for at most two seconds.
func (r *Roaming) Flush(ctx context.Context) { r.courier.Flush(ctx) }

// Erase deletes an account's profile and personal address book on every node.
func (r *Roaming) Erase(account string) error {
	for _, kind := range []roaming.Kind{roaming.Profile, roaming.Personal} {
		if err := r.courier.Erase(kind, fax.Fold(account)); err != nil {
			return err
		}
	}
	r.changed()
	return nil
}

// EraseBook deletes all entries of a shared address book on every node.
func (r *Roaming) EraseBook(id string) error {
	err := r.courier.Erase(roaming.Shared, id)
	r.changed()
	return err
}

// Tell registers fn to receive the keys of profile and address book records that other nodes
// change. fn must not block; nil unregisters it.
func (r *Roaming) Tell(fn func([]roaming.Key)) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.onRemote = fn
}

func (r *Roaming) remoteChanged(keys []roaming.Key) {
	r.mu.Lock()
	fn := r.onRemote
	r.mu.Unlock()
	if fn != nil {
		fn(keys)
	}
	r.changed()
}

// openRoaming opens the local replica and starts replication. It must run before gossip and
// RPCs are served.
func (c *Cluster) openRoaming(dir string) error {
	store, err := roaming.Open(filepath.Join(dir, datadir.Roaming), c.id.Name)
	if err != nil {
		return err
	}
	c.life.onClose(store.Close)
	c.roaming = &Roaming{Store: store, changed: c.changes.notify}
	c.roaming.courier = courier.Open(courier.Config{
		Name:      c.id.Name,
		Store:     store,
		Others:    c.table.Others,
		Major:     c.majorPeers,
		Members:   c.roster.Others,
		Place:     c.siteAndGrade,
		Call:      c.Call,
		CallUDP:   c.gossip.call,
		Broadcast: c.gossip.broadcast,
		Changed:   c.roaming.remoteChanged,
		Alarm:     c.island.Note,
		Logger:    c.opt.Logger,
	})
	c.life.onClose(c.roaming.courier.Close)
	return nil
}

func (c *Cluster) siteAndGrade(node string) (site string, grade int) {
	n, _ := c.roster.Find(node)
	return fax.Fold(n.Site), c.grade(node)
}
