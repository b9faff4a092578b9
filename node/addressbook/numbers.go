package addressbook

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
	"github.com/faxmesh/faxmesh/clientlib/phone"
	"github.com/faxmesh/faxmesh/cluster/roaming"
	"github.com/faxmesh/faxmesh/node/addressbook/record"
)

// Limits of what is kept to find numbers soon.
const (
	maxNumbered = 64   // books; another one pushes out the one that was asked for longest ago
	maxCatchUp  = 1000 // changed records that are read; a book that has more is read as a whole
)

// numbers finds entries by their numbers. A book is read once; after that only what
// has changed in it.
type numbers struct {
	mu    sync.Mutex
	books map[record.Book]*numbered
	asked uint64 // how often
}

type numbered struct {
	at    roaming.Vector
	of    map[string][]string // the numbers of each entry, by its id
	to    map[string][]string // the entries of each number
	names map[string]string   // the names of each entry as they look, by its id
	asked uint64              // when, by the count of numbers
}

// Digits are those of a number as they are compared: without the zeros that are
// dialled before area and country codes.
func Digits(number string) string {
	n, err := phone.Read(number)
	if err != nil {
		return ""
	}
	return strings.TrimLeft(strings.TrimPrefix(n.Digits, "+"), "0")
}

// Listed are those of some digits that are a number in a book, each with the id of an
// entry that has it.
func (s *Books) Listed(ctx context.Context, b record.Book, digits []string) (map[string]string, error) {
	s.numbers.mu.Lock()
	defer s.numbers.mu.Unlock()
	n, err := s.numberedLocked(ctx, b)
	if err != nil {
		return nil, err
	}
	found := map[string]string{}
	for _, d := range digits {
		if ids := n.to[d]; len(ids) > 0 {
			found[d] = ids[0]
		}
	}
	return found, nil
}

// NumbersNamed are the Digits of all entries of a book whose name or company has a word in
// it. The word is in the form of likeness.Shape.
func (s *Books) NumbersNamed(ctx context.Context, b record.Book, word string) (numbers []string, err error) {
	s.numbers.mu.Lock()
	defer s.numbers.mu.Unlock()
	n, err := s.numberedLocked(ctx, b)
	if err != nil {
		return nil, err
	}
	for id, name := range n.names {
		if strings.Contains(name, word) {
			numbers = append(numbers, n.of[id]...)
		}
	}
	return numbers, nil
}

// numberedLocked is the numbers of a book as they are now.
func (s *Books) numberedLocked(ctx context.Context, b record.Book) (*numbered, error) {
	n := s.numbers.books[b]
	if n == nil {
		n = &numbered{}
	}
	mine := func(k roaming.Key) bool {
		return k.Kind == b.Kind && k.Owner == b.Owner && strings.HasPrefix(k.ID, record.EntryPrefix)
	}
	keys, now, all, err := s.store.Since(n.at, mine, maxCatchUp)
	if err != nil {
		return nil, err
	}
	if all {
		n = &numbered{of: map[string][]string{}, to: map[string][]string{}, names: map[string]string{}}
		err = s.each(b, record.EntryPrefix, "", func(r roaming.Record) bool {
			n.put(r)
			return ctx.Err() == nil
		})
		if err == nil {
			err = ctx.Err()
		}
		if err != nil {
			return nil, err
		}
	}
	for _, k := range keys {
		r, live, err := s.store.Get(k)
		if err != nil {
			return nil, err
		}
		if n.drop(k.ID); live {
			n.put(r)
		}
	}
	n.at = now
	if len(s.numbers.books) >= maxNumbered && s.numbers.books[b] == nil {
		s.numbers.dropOldest()
	}
	s.numbers.asked++
	s.numbers.books[b], n.asked = n, s.numbers.asked
	return n, nil
}

// dropOldest makes room. Lists of faxes ask for a large shared book and a small one of each
// person: the large one has to stay.
func (x *numbers) dropOldest() {
	var oldest record.Book
	least := x.asked + 1
	for b, n := range x.books {
		if n.asked < least {
			oldest, least = b, n.asked
		}
	}
	delete(x.books, oldest)
}

func (n *numbered) put(r roaming.Record) {
	e := record.Entry(r)
	n.names[r.Key.ID] = likeness.Shape(e.Called() + " " + e.Company)
	for _, has := range e.Numbers {
		if d := Digits(has.Number); d != "" {
			n.of[r.Key.ID] = append(n.of[r.Key.ID], d)
			n.to[d] = append(n.to[d], e.ID)
		}
	}
}

// drop takes an entry out.
func (n *numbered) drop(key string) {
	id, _ := record.Split(key)
	for _, d := range n.of[key] {
		n.to[d] = slices.DeleteFunc(n.to[d], func(has string) bool { return has == id })
		if len(n.to[d]) == 0 {
			delete(n.to, d)
		}
	}
	delete(n.of, key)
	delete(n.names, key)
}
