package search

import (
	"bytes"
	"cmp"
	"runtime"
	"slices"
	"strings"
	"sync"
)

// A near match is a term whose weighted edit distance from a search word is small. The errors that
// OCR typically makes cost less than others.
const (
	lookAlikeCost = 1
	digitCost     = 2 // of one digit for another
	editCost      = 3 // of any wrong, missing or added letter, or of two swapped ones
	closeCost     = 2 // matches up to this cost are listed before the others
	noMatch       = 100
)

// lookAlikes holds groups of strings that OCR confuses in small print. They are normalized, so a
// letter also stands for its accented forms: ü is read as ii, ñ as fi, and ß as B.
var lookAlikes = strings.Fields(`i,l,1,t,j o,0,d,q o,e,a,c,6 s,5,8,g b,8,h,6 z,2,7 g,9,q,y f,t,r u,v,y n,h,r,m u,n u,i
	m,rn,in,ni,nn u,ii,ti,li,il,ui,iu n,fi,ii,ri,ft,fr,f ss,b,r,f,s ss,l d,cl w,vv,v h,li k,x a,ae,aa e,ee i,ii,f o,oe,od,g`)

// similarDigits holds the pairs of digits that OCR confuses.
var similarDigits = strings.Fields("08 06 09 17 14 27 35 38 39 56 58 68 89")

// budgetOf returns the highest cost of a near match of term. A short word has too many neighbours.
func budgetOf(term string) byte {
	switch n := len(term); {
	case n < minPrefix || strings.ContainsFunc(term, unspaced) || isNumber(term) && n < 6:
		return 0
	case n == 3:
		return lookAlikeCost
	case n == 4 || isNumber(term) && n < 8:
		return closeCost
	case isNumber(term):
		return editCost
	case n < 9:
		return editCost + lookAlikeCost
	}
	return 2 * editCost
}

func isNumber(term string) bool { return strings.ContainsFunc(term, isDigit) }

// An automaton accepts the near matches of a term. Its nondeterministic form has a node for each
// position in the term. The deterministic states are built as they are reached.
type automaton struct {
	length, nodes int
	budget        byte
	reading       []edge // consume a byte
	skipping      []edge // consume nothing; in the order of from
	alphabet      []byte // the bytes on the edges, in order
	states        map[string]*state
	start         *state
}

type edge struct {
	from, to int
	on, cost byte
}

const anyByte = 0

// A state holds the lowest cost at which each node is reached.
type state struct {
	costs []byte
	alive bool
	next  [256]*state
	exits []byte // cache of exitsOf
}

// newAutomaton returns the automaton for the matches of a term that cost at most budget and start
// with its first fixed bytes.
func newAutomaton(term string, fixed int, budget byte) *automaton {
	a := &automaton{length: len(term), nodes: len(term) + 1, budget: budget, states: map[string]*state{}}
	for i := range len(term) {
		if a.addPath(i, i+1, term[i:i+1], 0); i < fixed {
			continue
		}
		for _, group := range lookAlikes {
			alike := strings.Split(group, ",")
			for _, meant := range alike {
				for _, read := range alike {
					if strings.HasPrefix(term[i:], meant) && !(isNumber(meant) && isNumber(read)) {
						a.addPath(i, i+len(meant), read, lookAlikeCost)
					}
				}
			}
		}
		for _, pair := range similarDigits {
			if at := strings.IndexByte(pair, term[i]); at >= 0 {
				a.addPath(i, i+1, pair[1-at:2-at], digitCost)
			}
		}
		if strings.HasPrefix(term[i:], "ss") { // a language without ß may read it as punctuation
			a.skipping = append(a.skipping, edge{from: i, to: i + 2, cost: closeCost})
		}
		a.reading = append(a.reading, edge{i, i, anyByte, editCost}, edge{i, i + 1, anyByte, editCost})
		a.skipping = append(a.skipping, edge{from: i, to: i + 1, cost: editCost})
		if i+1 < len(term) {
			a.addPath(i, i+2, term[i+1:i+2]+term[i:i+1], editCost)
		}
	}
	if a.reading = append(a.reading, edge{a.length, a.length, anyByte, editCost}); isNumber(term) {
		a.reading[len(a.reading)-1].cost = 0 // the term of a number runs on into the next group
	}
	slices.Sort(a.alphabet)
	a.alphabet = slices.Compact(a.alphabet)
	costs := bytes.Repeat([]byte{noMatch}, a.nodes)
	costs[0] = 0
	a.start = a.stateOf(costs)
	return a
}

func (a *automaton) addPath(from, to int, text string, cost byte) {
	for a.alphabet = append(a.alphabet, text...); len(text) > 1; text = text[1:] {
		a.reading = append(a.reading, edge{from, a.nodes, text[0], cost})
		from, cost, a.nodes = a.nodes, 0, a.nodes+1
	}
	a.reading = append(a.reading, edge{from, to, text[0], cost})
}

func (a *automaton) follow(e edge, from, to []byte) {
	if cost := from[e.from] + e.cost; cost <= a.budget {
		to[e.to] = min(to[e.to], cost)
	}
}

func (a *automaton) stateOf(costs []byte) *state {
	for _, e := range a.skipping {
		a.follow(e, costs, costs)
	}
	if a.states[string(costs)] == nil {
		a.states[string(costs)] = &state{costs: costs, alive: slices.Min(costs) < noMatch}
	}
	return a.states[string(costs)]
}

func (a *automaton) step(s *state, c byte) *state {
	next := s.next[c]
	if next == nil {
		costs := bytes.Repeat([]byte{noMatch}, a.nodes)
		for _, e := range a.reading {
			if e.on == c || e.on == anyByte {
				a.follow(e, s.costs, costs)
			}
		}
		next = a.stateOf(costs)
		s.next[c] = next
	}
	return next
}

// match returns the cost of a term, or noMatch. It also appends to bound a string that is greater
// than term and not greater than any later match. The result is empty if no match can follow.
func (a *automaton) match(term, bound []byte) (cost byte, _ []byte) {
	path := append(make([]*state, 0, maxTerm+2), a.start)
	for len(path) <= len(term) && path[len(path)-1].alive {
		path = append(path, a.step(path[len(path)-1], term[len(path)-1]))
	}
	if last := path[len(path)-1]; last.alive {
		return last.costs[a.length], append(append(bound, term...), 0)
	}
	for i := len(path) - 2; i >= 0; i-- {
		if a.step(path[i], anyByte).alive && term[i] < 0xff {
			return noMatch, append(append(bound, term[:i]...), term[i]+1)
		}
		for _, c := range a.exitsOf(path[i]) {
			if c > term[i] {
				return noMatch, a.appendLeast(append(append(bound, term[:i]...), c), a.step(path[i], c))
			}
		}
	}
	return noMatch, bound
}

// exitsOf returns the bytes of the alphabet that lead from s to a live state, in order.
func (a *automaton) exitsOf(s *state) []byte {
	if s.exits == nil {
		s.exits = slices.DeleteFunc(slices.Clone(a.alphabet), func(c byte) bool { return !a.step(s, c).alive })
	}
	return s.exits
}

// appendLeast extends a prefix that leads to s towards the least match that starts with it.
func (a *automaton) appendLeast(prefix []byte, s *state) []byte {
	for s.costs[a.length] == noMatch && !a.step(s, anyByte).alive && len(a.exitsOf(s)) > 0 {
		c := a.exitsOf(s)[0]
		prefix, s = append(prefix, c), a.step(s, c)
	}
	return prefix
}

// nearSets holds the texts with a close match of a search word, and those with a more distant one.
// A text may be in both.
type nearSets [2]*textSet

// fixedBytes returns how many bytes at the start of a word must be right, unless the match is close.
// Each one divides the part of the index that a lookup reads by about twenty.
func fixedBytes(indexSize int64) int {
	switch {
	case indexSize < 16<<20:
		return 0
	case indexSize < 64<<20:
		return 1
	}
	return 2
}

// maxScans limits the processors that one lookup uses.
const maxScans = 4

// lookUpNear returns the texts that have a near match of one of the terms.
func (x *TextIndex) lookUpNear(terms []string) (sets nearSets, err error) {
	x.load()
	x.mu.RLock()
	defer x.mu.RUnlock()
	var size int64
	for _, f := range x.files {
		size += f.size
	}
	shares := make([][]*textFile, max(1, min(runtime.GOMAXPROCS(0), maxScans, len(x.files))))
	for i, f := range x.files {
		shares[i%len(shares)] = append(shares[i%len(shares)], f)
	}
	found, errs := make([]nearSets, len(shares)), make([]error, len(shares))
	var scans sync.WaitGroup
	for i, files := range shares {
		found[i] = nearSets{x.newSetLocked(), x.newSetLocked()}
		scans.Go(func() { errs[i] = found[i].scan(files, automataOf(terms, fixedBytes(size))) })
	}
	scans.Wait()
	sets = found[0]
	for _, other := range found[1:] {
		for level := range sets {
			sets[level], _ = sets[level].union(other[level])
		}
	}
	return sets, cmp.Or(errs...)
}

// automataOf returns automata that together accept the near matches of the terms; see fixedBytes.
func automataOf(terms []string, fixed int) (all []*automaton) {
	for _, term := range terms {
		budget := budgetOf(term)
		if all = append(all, newAutomaton(term, 0, min(budget, closeCost))); budget > closeCost {
			all = append(all, newAutomaton(term, fixed, budget))
		}
	}
	return all
}

// scan adds the texts in files that have a term which one of the automata accepts.
func (sets nearSets) scan(files []*textFile, automata []*automaton) error {
	return eachFile(files, func(c *cursor) {
		var cost byte
		var bound []byte
		for _, a := range automata {
			for c.seek(max(firstTerm, string(a.appendLeast(nil, a.start)))); c.term != nil; c.advance(bound) {
				if cost, bound = a.match(c.term, bound[:0]); cost <= closeCost {
					sets[0].addPostings(c)
				} else if cost < noMatch {
					sets[1].addPostings(c)
				}
				if len(bound) == 0 {
					break
				}
			}
		}
	})
}

// nearTerms returns the terms whose near matches count for w.
func (w *searchWord) nearTerms() []string {
	return slices.Compact(slices.Sorted(slices.Values(slices.Concat(w.terms, w.misread))))
}
