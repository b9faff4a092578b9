package node

import (
	"context"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// Control RPCs for the object store, with bodies in JSON.
const (
	MethodAdoptStore  = "store-adopt"  // see Node.Activate
	MethodVerifyStore = "store-verify" // a cursor; see offload.Service.Verify
)

func (n *Node) openObjectStore() {
	n.followInward(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
		s := offload.New(n.cluster, cfg.ObjectStore, n.log)
		n.cluster.Blobs().SetArchive(s.Read)
		n.conditions.Watch(fax.AlarmStorage, "", s.Problem)
		if n.store.Store(s); n.cluster.Inactive() == "" {
			tasks.Go(func() { s.Run(ctx, n.tasks) })
		}
	}, "OBJECTSTORE")
	n.openStoreComparison()
	rpc.HandleOwn(n.cluster, MethodVerifyStore, func(ctx context.Context, cursor string) (string, error) {
		next, err := n.objectStore().Verify(ctx, cursor)
		return next, storeError(err)
	})
}

// objectStore returns a service for one request, which has the latest settings and knows of no outage.
func (n *Node) objectStore() *offload.Service {
	return offload.New(n.cluster, n.config().ObjectStore, n.log)
}

func storeError(err error) error {
	if err == nil {
		return nil
	}
	return fax.Errorf(fax.Unavailable, "%v", err)
}

func (t *trial) storage(ctx context.Context) {
	if s := offload.New(t.node.cluster, t.cfg.ObjectStore, t.node.log); s.Bucket == nil {
		t.lacks("object store", "URL")
	} else {
		s.Test(ctx, t.add)
	}
}
