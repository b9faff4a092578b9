package access

import (
	"maps"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// repeatPeriod is how long repeats of an action count as one.
const repeatPeriod = 10 * time.Minute

// NoteOnce is Note for an action that clients repeat by themselves. It omits the entry if this node
// has recorded the same action on the same version of the object in the last ten minutes.
func (o *Office) NoteOnce(a fax.Activity, version string) {
	if o.noted.first(a.Who + "\x00" + a.What + "\x00" + a.Object + "\x00" + version) {
		o.Note(a)
	}
}

// recentKeys is a set whose keys expire after repeatPeriod.
type recentKeys struct {
	mu    sync.Mutex
	added map[string]time.Time
}

// first adds key, and reports whether it was absent.
func (r *recentKeys) first(key string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.added, func(_ string, at time.Time) bool { return time.Since(at) >= repeatPeriod })
	if _, ok := r.added[key]; ok {
		return false
	}
	if r.added == nil {
		r.added = map[string]time.Time{}
	}
	r.added[key] = time.Now()
	return true
}
