package node

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/node/internal/offload"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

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

func (n *Node) openStoreComparison() {
	type job struct {
		done   chan struct{}
		lease  *time.Timer // ends the work once nobody waits for it
		result *StoreComparison
		err    error
	}
	var latest atomic.Pointer[job]
	rpc.HandleOwn(n.cluster, MethodCompareStore, func(ctx context.Context, q CompareRequest) (*StoreComparison, error) {
		j := latest.Load()
		if q.Start || j == nil {
			work, cancel := context.WithCancel(context.WithoutCancel(ctx))
			j = &job{done: make(chan struct{}), lease: time.AfterFunc(peer.CallTime, cancel)}
			latest.Store(j)
			go func() {
				defer close(j.done)
				j.result, j.err = n.objectStore().Compare(work, q.DeleteFor)
			}()
		}
		j.lease.Reset(peer.CallTime / 2)
		select {
		case <-j.done:
			return j.result, storeError(j.err)
		case <-time.After(time.Second):
			return nil, nil
		}
	})
}
