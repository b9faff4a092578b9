package ledger

import "sync"

// kept is something as it was read last: it is asked for all the time, and seldom changes.
// All who get it share it, so nobody changes it.
type kept[T any] struct {
	mu       sync.Mutex
	last     *T
	changing int    // it may change at any moment
	changed  uint64 // how often it may have changed
}

// get returns what is kept, or else what read returns.
func (k *kept[T]) get(read func() (*T, error)) (*T, error) {
	k.mu.Lock()
	last, changed := k.last, k.changed
	k.mu.Unlock()
	if last != nil {
		return last, nil
	}
	last, err := read()
	if err != nil {
		return nil, err
	}
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.changing == 0 && k.changed == changed {
		k.last = last
	}
	return last, nil
}

// changes is called before it changes for readers of the ledger, done after that.
func (k *kept[T]) changes() (done func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.last = nil
	k.changing++
	return func() {
		k.mu.Lock()
		defer k.mu.Unlock()
		k.changing--
		k.changed++
	}
}
