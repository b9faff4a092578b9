package node

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// The older node is simulated by its member record.
func TestObjectStoreWaitsForOlderNode(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		north, bucket := w.nodes["north"], &storetest.Bucket{}
		for _, level := range []int{ledger.Revision4, ledger.Newest} {
			other := fax.Node{Name: "other", Fingerprint: strings.Repeat("1", 64), PeerAddr: "127.0.1.9:7487", Knows: level}
			must(north.cluster.Propose(testContext(t), ledger.PutNode{Node: other}))(t)
			older := level < ledger.Newest
			if older {
				reconfigure(t, north, "OBJECTSTORE", func(c *Config) { c.ObjectStore.Bucket = bucket })
			}
			time.Sleep(time.Minute)
			status, problems := must(north.cluster.Ledger().ObjectStore())(t), fmt.Sprint(north.conditions.Current())
			if (status.Folder == "") != older || (bucket.Changes.Load() == 0) != older || strings.Contains(problems, "upgraded") != older {
				t.Errorf("level %d: %+v, %s", level, status, problems)
			}
		}
	})
}
