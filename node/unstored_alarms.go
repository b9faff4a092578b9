package node

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/ids"
)

// unstoredAlarms holds the disk alarms of a node whose full or stalled disk keeps them out of its
// ledger. The zero value is empty. It is safe for concurrent use.
type unstoredAlarms struct {
	mu     sync.Mutex
	alarms []fax.Alarm
}

// noteUnstored brings the node's unstored alarms up to date.
func (n *Node) noteUnstored(context.Context) error {
	var current []fax.Alarm
	if now := time.Now(); n.cluster.Resting(n.Name()) {
		for _, f := range n.faults() {
			if f.Kind == fax.AlarmDisk {
				ref := fax.AlarmRef{ID: ids.New(now), AlarmSource: fax.AlarmSource{Kind: f.Kind, Node: n.Name(), Subject: f.Subject}}
				current = append(current, fax.Alarm{AlarmRef: ref, Text: f.Text, Started: fax.At(now), Raised: fax.At(now), Count: 1})
			}
		}
	}
	n.unstored.set(current)
	return nil
}

// set replaces the alarms. One that was active before keeps its ID and start.
func (u *unstoredAlarms) set(current []fax.Alarm) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for i, a := range current {
		if known := indexActive(u.alarms, a.AlarmSource); known >= 0 {
			current[i] = u.alarms[known]
		}
	}
	u.alarms = current
}

// addTo returns the ledger's alarms, preceded by the unstored ones that they lack.
func (u *unstoredAlarms) addTo(stored []fax.Alarm) []fax.Alarm {
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, a := range slices.Backward(u.alarms) {
		if indexActive(stored, a.AlarmSource) < 0 {
			stored = slices.Insert(stored, 0, a)
		}
	}
	return stored
}

func indexActive(alarms []fax.Alarm, source fax.AlarmSource) int {
	return slices.IndexFunc(alarms, func(a fax.Alarm) bool { return a.Active() && a.AlarmSource == source })
}
