package news

import (
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// countWatcher watches the ledger for changes to the number of faxes in each cabinet.
type countWatcher struct {
	stop func()
	quit chan struct{}
	once sync.Once
	done chan struct{}
}

// watchCounts calls notify with the names of the cabinets (per-owner fax collections) whose
// fax counts have changed. If known is false, any count may have changed.
func watchCounts(l *ledger.Ledger, notify func(names []string, known bool)) *countWatcher {
	changes, stop := l.WatchState()
	c := &countWatcher{stop: stop, quit: make(chan struct{}), done: make(chan struct{})}
	_, last, _ := l.ChangedCabinets(0)
	go func() {
		defer close(c.done)
		for {
			select {
			case <-changes:
			case <-c.quit:
				return
			}
			var names []string
			var known bool
			if names, last, known = l.ChangedCabinets(last); !known || len(names) > 0 {
				notify(names, known)
			}
		}
	}()
	return c
}

func (c *countWatcher) close() {
	c.once.Do(func() {
		close(c.quit)
		<-c.done
		c.stop()
	})
}

// watchLocked subscribes client x to the fax counts of the named cabinets (fax collections)
// only.
func (f *News) watchLocked(x *follower, names []string) {
	for _, name := range x.watched {
		delete(f.byCabinet[name], x)
		if len(f.byCabinet[name]) == 0 {
			delete(f.byCabinet, name)
		}
	}
	x.watched = slices.Clone(names)
	for _, name := range x.watched {
		if f.byCabinet[name] == nil {
			f.byCabinet[name] = map[*follower]bool{}
		}
		f.byCabinet[name][x] = true
	}
}

// countsChanged schedules sending fresh fax counts to the subscribers of the named cabinets
// (fax collections). If known is false, all clients get the counts.
func (f *News) countsChanged(names []string, known bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed {
		return
	}
	if !known {
		for _, sessions := range f.byOwner {
			f.scheduleLocked(sessions, Counts, "")
		}
		return
	}
	for _, name := range names {
		for x := range f.byCabinet[name] {
			x.counts = nil // send even equal counts: the client's list has changed
		}
		f.scheduleLocked(f.byCabinet[name], Counts, "")
	}
}
