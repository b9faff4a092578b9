package search

import (
	"cmp"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

type bitSet []uint64

func (s bitSet) add(n uint32)      { s[n/64] |= 1 << (n % 64) }
func (s bitSet) has(n uint32) bool { return int(n/64) < len(s) && s[n/64]&(1<<(n%64)) != 0 }

// union returns the members of s and of other.
func (s bitSet) union(other bitSet) bitSet {
	all := make(bitSet, max(len(s), len(other)))
	copy(all, s)
	for i, bits := range other {
		all[i] |= bits
	}
	return all
}

// textSet is the set of texts that contain a search word.
type textSet struct {
	index     *TextIndex
	ordinals  bitSet
	filter    bitSet   // of the low bits of the keys; saves most lookups of an ordinal
	positions []uint32 // buffer of addPostings
}

const filterBits = 1 << 20

func (x *TextIndex) newSetLocked() *textSet {
	return &textSet{index: x, ordinals: make(bitSet, len(x.homes)/64+1), filter: make(bitSet, filterBits/64)}
}

// addPostings adds the texts of the cursor's entry.
func (s *textSet) addPostings(c *cursor) {
	s.positions = appendPostings(s.positions[:0], c.postings)
	for _, p := range s.positions {
		s.ordinals.add(c.ordinals[p])
		s.filter.add(uint32(c.keys[p] % filterBits))
	}
}

// union returns the texts of s and of other, and reports whether they are more than those of s.
func (s *textSet) union(other *textSet) (all *textSet, more bool) {
	all = &textSet{index: s.index, ordinals: s.ordinals.union(other.ordinals), filter: s.filter.union(other.filter)}
	return all, !slices.Equal(all.ordinals, s.ordinals)
}

func (s *textSet) mayHave(key TextKey) bool { return s.filter.has(uint32(key % filterBits)) }

func (s *textSet) has(key TextKey) bool {
	s.index.mu.RLock()
	defer s.index.mu.RUnlock()
	n, ok := s.index.ordinals[key]
	return ok && s.ordinals.has(n)
}

// eachFile calls fn with a cursor for each file. The caller holds the lock of their index.
func eachFile(files []*textFile, fn func(*cursor)) error {
	for _, f := range files {
		c, err := f.openCursor()
		if err == nil {
			fn(c)
			err = cmp.Or(c.err, c.file.Close())
		}
		if err != nil {
			return fax.Errorf(fax.Unavailable, "this node cannot read its search index; retry in a minute")
		}
	}
	return nil
}

// lookUp returns the texts that match one of the terms.
func (x *TextIndex) lookUp(terms ...string) (*textSet, error) {
	x.load()
	x.mu.RLock()
	defer x.mu.RUnlock()
	s := x.newSetLocked()
	return s, eachFile(x.files, func(c *cursor) {
		for _, term := range terms {
			for c.seek(term); c.term != nil && termMatches(c.term, term); c.next() {
				s.addPostings(c)
			}
		}
	})
}
