package disclosure

import (
	"fmt"
	"hash/maphash"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A Recorder adds disclosures to the activity record, and omits repeats. It is safe for concurrent use.
type Recorder struct {
	Node string
	// Store returns nil once an entry is durable. It must not need a quorum.
	Store func(fax.Activity) error

	shards [64]repeats // by recipient, so that people seldom wait for each other's entries
}

// Record records that who gets content of the fax id. After an error, the content must be withheld.
func (r *Recorder) Record(who fax.Account, how Way, id string) error {
	seen := r.lock(who)
	defer seen.Unlock()
	if seen.has(who, how, id) {
		return nil
	}
	return r.store(seen, who, fax.Activity{Object: id, Detail: how.detail}, how, id)
}

// RecordListing is Record for the ways Listed and Found. It adds at most one entry, whose detail has
// at most limit bytes. Only the first n faxes fit, and the content of the others must be withheld.
func (r *Recorder) RecordListing(who fax.Account, how Way, ids []string, limit int) (n int, err error) {
	seen := r.lock(who)
	defer seen.Unlock()
	var fresh []string
	for ; n < len(ids); n++ {
		if seen.has(who, how, ids[n]) {
			continue
		}
		if limit -= len(ids[n]) + 1; limit < 0 {
			break
		}
		fresh = append(fresh, ids[n])
	}
	if len(fresh) == 0 {
		return n, nil
	}
	if err := r.store(seen, who, fax.Activity{Detail: strings.Join(fresh, " ")}, how, fresh...); err != nil {
		return 0, err
	}
	return n, nil
}

// lock returns the locked shard of who. A repeat thus waits until the first entry is durable.
func (r *Recorder) lock(who fax.Account) *repeats {
	s := &r.shards[maphash.String(seed, who.Name)%uint64(len(r.shards))]
	s.Lock()
	return s
}

func (r *Recorder) store(seen *repeats, who fax.Account, a fax.Activity, how Way, ids ...string) error {
	a.At, a.Who, a.Node, a.What = fax.At(time.Now()), who.By(), r.Node, how.action
	a.Values = &fax.ActivityValues{Target: how.target}
	if err := r.Store(a); err != nil {
		return fmt.Errorf("%w (%v)", fax.Errorf(fax.Unavailable, "node %s cannot record the access to this fax; try again later, or log in at another node", r.Node), err)
	}
	for _, id := range ids {
		seen.add(who, how, id)
		seen.add(who, Listed, id) // a thumbnail reveals nothing more
	}
	return nil
}

// generationSize bounds the memory of a shard. A forgotten disclosure only costs another entry.
const generationSize = 8192

var seed = maphash.MakeSeed()

// repeats holds the times until which recent disclosures need no new entry.
type repeats struct {
	sync.Mutex
	current, previous map[uint64]time.Time
}

func repeatKey(who fax.Account, how Way, id string) uint64 {
	return maphash.Comparable(seed, [...]string{who.By(), how.action, how.detail, how.instance, id}) ^ who.Born
}

func (r *repeats) has(who fax.Account, how Way, id string) bool {
	key, now := repeatKey(who, how, id), time.Now()
	return now.Before(r.current[key]) || now.Before(r.previous[key])
}

func (r *repeats) add(who fax.Account, how Way, id string) {
	if r.current == nil || len(r.current) == generationSize {
		r.previous, r.current = r.current, map[uint64]time.Time{}
	}
	r.current[repeatKey(who, how, id)] = time.Now().Add(how.period)
}

// Identifying returns a recorder like r that has identify add the people to each entry.
func (r *Recorder) Identifying(identify func(fax.Activity) fax.Activity) *Recorder {
	return &Recorder{Node: r.Node, Store: func(a fax.Activity) error { return r.Store(identify(a)) }}
}
