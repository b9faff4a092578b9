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
	n.followInward(func(ctx context.Context, cfg *Config, wg *sync.WaitGroup) {
		s := offload.New(n.cluster, cfg.ObjectStore, n.log)
		n.cluster.Blobs().SetArchive(s.Read)
		n.conditions.Watch(fax.AlarmStorage, "", s.Problem)
		n.store.Store(s)
		if n.cluster.Inactive() == "" {
			wg.Go(func() { s.Run(ctx, n.chores) })
		}
	}, "OBJECTSTORE")
	var comparer offload.Comparer
	rpc.HandleOwn(n.cluster, MethodCompareStore, func(ctx context.Context, q CompareRequest) (*StoreComparison, error) {
		result, err := comparer.Poll(ctx, n.objectStore(), q.Start, q.DeleteFor)
		return result, storeError(err)
	})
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

// MethodCompareStore is the control RPC for offload.Service.Compare, which may outlast a call. The
// caller repeats its CompareRequest until the response is a StoreComparison instead of null.
const MethodCompareStore = "store-compare"

// CompareRequest is the request of MethodCompareStore.
type CompareRequest struct {
	Start     bool // in the first call
	DeleteFor string
}

// StoreComparison is the response of MethodCompareStore.
type StoreComparison = offload.Comparison
