package monitor

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

// unstoredAlarms holds the disk alarms of a node whose full or stalled disk keeps them out of its
// ledger. The zero value is empty. It is safe for concurrent use.
type unstoredAlarms struct {
	mu     sync.Mutex
	alarms []fax.Alarm
}

// noteUnstored brings the node's unstored alarms up to date.
func (m *Monitor) noteUnstored(context.Context) error {
	var current []fax.Alarm
	if now := time.Now(); m.Cluster.CannotStore() {
		for _, f := range m.Faults() {
			if f.Kind == fax.AlarmDisk {
				ref := fax.AlarmRef{ID: ids.New(now), AlarmSource: fax.AlarmSource{
					Kind:    f.Kind,
					Node:    m.Cluster.Name(),
					Subject: f.Subject,
				}}
				current = append(current, fax.Alarm{AlarmRef: ref, Text: f.Text, Started: fax.At(now), Raised: fax.At(now), Count: 1})
			}
		}
	}
	m.unstored.set(current)
	return nil
}

// set replaces the alarms. One that was active before keeps its ID and start.
func (u *unstoredAlarms) set(current []fax.Alarm) {
	u.mu.Lock()
	defer u.mu.Unlock()
	for i, a := range current {
		if known := alarm.IndexActive(u.alarms, a.AlarmSource); known >= 0 {
			current[i] = u.alarms[known]
		}
	}
	u.alarms = current
}

// AddUnstored returns the ledger's alarms, preceded by the unstored ones that they lack.
func (m *Monitor) AddUnstored(stored []fax.Alarm) []fax.Alarm {
	u := &m.unstored
	u.mu.Lock()
	defer u.mu.Unlock()
	for _, a := range slices.Backward(u.alarms) {
		if alarm.IndexActive(stored, a.AlarmSource) < 0 {
			stored = slices.Insert(stored, 0, a)
		}
	}
	return stored
}
