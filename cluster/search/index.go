package search

import (
	"context"
	"math"
	"slices"
	"sort"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Sizes of an index.
const (
	boxCards = 512       // in a box when it is made; it is divided at twice as many
	maxBytes = 256 << 20 // of all cards: about two million faxes
)

// Span is the places from one on, and before another.
type Span struct{ From, Before fax.Place }

// End is a place that is newer than every fax.
var End = fax.Place{At: math.MaxInt64}

// Source reads the newest faxes in a span of a list, at most limit, the newest first.
type Source func(list string, s Span, limit int) ([]Fax, error)

// Index searches lists of faxes. Its methods may be called from any goroutine.
type Index struct {
	source             Source
	boxCards, maxBytes int

	// filling is held while a box is filled: searches take one processor for that however
	// many there are, and only its holder divides boxes.
	filling chan struct{}

	mu    sync.Mutex
	lists map[string]*list
	bytes int
	clock uint64 // counts the uses of lists
}

// list is boxes that cover all time without a gap, the newest first.
type list struct {
	boxes []*box
	used  uint64
}

type box struct {
	Span
	deck    *deck // nil: it has to be filled
	changed bool  // since its filling began
}

// NewIndex makes an empty index.
func NewIndex(source Source) *Index {
	return &Index{source: source, boxCards: boxCards, maxBytes: maxBytes, filling: make(chan struct{}, 1), lists: map[string]*list{}}
}

// Find gives the newest faxes that fit in a span of some lists, each once, at most limit.
// If ctx ends first, the cards that were made stay for the next search.
func (x *Index) Find(ctx context.Context, lists []string, q Query, s Span, limit int) (all []fax.Place, err error) {
	for _, name := range lists {
		var found []fax.Place
		for left := s; len(found) < limit && Compare(left.From, left.Before) < 0; {
			d, from, err := x.deckBefore(ctx, name, left.Before)
			if err != nil {
				return nil, err
			}
			found = d.find(found, &q, left, limit)
			left.Before = from
		}
		all = append(all, found...)
		slices.SortFunc(all, func(a, b fax.Place) int { return Compare(b, a) })
		if all = slices.Compact(all); len(all) >= limit {
			all, s.From = all[:limit], all[limit-1] // older ones of the other lists would not be shown
		}
	}
	return all, nil
}

// Changed says that a fax of a list has come, gone or changed, after the source shows that.
func (x *Index) Changed(name string, at fax.Place) {
	x.mu.Lock()
	defer x.mu.Unlock()
	if l := x.lists[name]; l != nil {
		b := l.boxes[sort.Search(len(l.boxes)-1, func(i int) bool { return Compare(l.boxes[i].From, at) <= 0 })]
		x.bytes -= b.deck.size()
		b.deck, b.changed = nil, true
	}
}

// Forget says that anything may have changed.
func (x *Index) Forget() {
	x.mu.Lock()
	defer x.mu.Unlock()
	clear(x.lists)
	x.bytes = 0
}

// deckBefore has the cards that are next older than a place, and all of them down to from.
func (x *Index) deckBefore(ctx context.Context, name string, before fax.Place) (d *deck, from fax.Place, err error) {
	if err := ctx.Err(); err != nil {
		return nil, from, err
	}
	x.mu.Lock()
	l, i := x.boxLocked(name, before)
	d, from = l.boxes[i].deck, l.boxes[i].From
	x.mu.Unlock()
	if d != nil {
		return d, from, nil
	}
	select {
	case x.filling <- struct{}{}:
		defer func() { <-x.filling }()
		return x.fill(name, before)
	case <-ctx.Done():
		return nil, from, ctx.Err()
	}
}

// boxLocked finds the box of what is next older than a place.
func (x *Index) boxLocked(name string, before fax.Place) (l *list, i int) {
	if l = x.lists[name]; l == nil {
		l = &list{boxes: []*box{{Span: Span{fax.Place{At: math.MinInt64}, End}}}}
		x.lists[name] = l
	}
	x.clock++
	l.used = x.clock
	return l, sort.Search(len(l.boxes)-1, func(i int) bool { return Compare(l.boxes[i].From, before) < 0 })
}

// fill is deckBefore from the source. Changes do not wait for it: if one comes meanwhile,
// the cards serve this search alone.
func (x *Index) fill(name string, before fax.Place) (*deck, fax.Place, error) {
	x.mu.Lock()
	l, i := x.boxLocked(name, before)
	b := l.boxes[i]
	d, span := b.deck, b.Span
	b.changed = false
	x.mu.Unlock()
	if d != nil { // another search has filled it
		return d, span.From, nil
	}
	parts, err := x.read(name, span, before)
	if err != nil {
		return nil, span.From, err
	}
	d, from := parts[0].deck, parts[0].From
	if Compare(from, before) >= 0 { // the search begins further down: it asks again
		d, from = &deck{}, before
	}
	x.mu.Lock()
	defer x.mu.Unlock()
	if x.lists[name] == l {
		for _, p := range parts {
			if b.changed || !x.roomLocked(p.deck.size(), l) {
				p.deck = nil
			}
			x.bytes += p.deck.size()
		}
		l.boxes = slices.Replace(l.boxes, i, i+1, parts...)
	}
	return d, from, nil
}

// read makes the boxes that take the place of one. Of a span with many faxes it fills the
// newest two. The rest stays empty, and is divided where a search wants to begin in it.
func (x *Index) read(name string, s Span, wanted fax.Place) (parts []*box, err error) {
	faxes, err := x.source(name, s, 2*x.boxCards+1)
	if err != nil {
		return nil, err
	}
	if len(faxes) <= 2*x.boxCards {
		return []*box{{Span: s, deck: deckOf(faxes)}}, nil
	}
	cut := func(at fax.Place, d *deck) {
		parts = append(parts, &box{Span: Span{at, s.Before}, deck: d})
		s.Before = at
	}
	for part := range slices.Chunk(faxes[:2*x.boxCards], x.boxCards) {
		cut(part[len(part)-1].Place, deckOf(part))
	}
	if Compare(wanted, s.Before) < 0 {
		cut(wanted, nil)
	}
	return append(parts, &box{Span: s}), nil
}

// roomLocked makes room for some bytes of a list, at the cost of those that were searched
// longest ago. A list that fills the index alone keeps the cards that it has.
func (x *Index) roomLocked(bytes int, keep *list) bool {
	for x.bytes+bytes > x.maxBytes {
		var oldest *list
		var called string
		for name, l := range x.lists {
			if l != keep && (oldest == nil || l.used < oldest.used) {
				oldest, called = l, name
			}
		}
		if oldest == nil {
			return false
		}
		for _, b := range oldest.boxes {
			x.bytes -= b.deck.size()
		}
		delete(x.lists, called)
	}
	return true
}
