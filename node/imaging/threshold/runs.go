package threshold

import (
	"encoding/binary"
	"math/bits"
	"sync"
)

// maxRuns is how many runs of pels are looked at; a page with more is a picture.
const maxRuns = 1 << 20

// run is pels of a row that are no paper.
type run struct {
	y, first, end int32
	free          int32 // pels with paper above
	of            int32 // another one of its shape, or its own index; in the end the shape
}

// memory is the runs and shapes of a page: some megabytes, which spare keeps for the next.
type memory struct {
	runs   []run
	shapes []shape
}

var spare = sync.Pool{New: func() any { return new(memory) }}

// shapesOf fills an empty slice with the shapes of runs, which know theirs by its index then.
func shapesOf(shapes []shape, runs []run) []shape {
	for i := range runs {
		r := &runs[i]
		if r.of != int32(i) {
			r.of = runs[r.of].of // that is one before, which knows it
		} else {
			r.of = int32(len(shapes))
			shapes = append(shapes, shape{})
		}
		shapes[r.of].add(*r)
	}
	return shapes
}

// edges appends where a row changes between paper and something else: each two are a run.
func edges(at []int, row []uint8, paper uint8) []int {
	inside, x := uint8(0), 0 // 1 in a run
	for ; x+8 <= len(row); x += 8 {
		w := binary.BigEndian.Uint64(row[x:])
		if w == allWhite && inside == 0 {
			continue
		}
		dark := bits.Reverse8(under(w, paper))
		for changes := dark ^ (dark<<1 | inside); changes != 0; changes &= changes - 1 {
			at = append(at, x+bits.TrailingZeros8(changes))
		}
		inside = dark >> 7
	}
	for ; x <= len(row); x++ {
		if dark := x < len(row) && row[x] < paper; dark != (inside == 1) {
			at, inside = append(at, x), inside^1
		}
	}
	return at
}

// runs fills an empty slice with the runs of a page, and finds which of them touch.
func (s *survey) runs(runs []run, paper uint8) []run {
	before := 0 // the first run of the row above
	var at []int
	for y := range s.Height {
		above, begin := before, len(runs)
		at = edges(at[:0], s.Row(y), paper)
		for i := 0; i < len(at); i += 2 {
			first, x := at[i], at[i+1]
			own := int32(len(runs))
			free := x - first
			for above < begin && int(runs[above].end) < first {
				above++
			}
			runs = append(runs, run{y: int32(y), first: int32(first), end: int32(x), of: own})
			for k := above; k < begin && int(runs[k].first) <= x; k++ {
				free -= max(0, min(int(runs[k].end), x)-max(int(runs[k].first), first))
				if a, b := root(runs, own), root(runs, int32(k)); a != b {
					runs[max(a, b)].of = min(a, b)
				}
			}
			runs[own].free = int32(free)
			if len(runs) > maxRuns {
				return nil
			}
		}
		before = begin
	}
	return runs
}

// root is the run that stands for the shape of run i.
func root(runs []run, i int32) int32 {
	for runs[i].of != i {
		runs[i].of = runs[runs[i].of].of
		i = runs[i].of
	}
	return i
}
