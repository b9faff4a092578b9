package threshold

import (
	"encoding/binary"
	"image"
	"math/bits"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// What touches each other on paper is a shape. One of a single grey with sharp
// edges is ink, as a coloured headline, if its strokes are at most an inch by this
// wide: what is wider, as a bar of a chart, is told from others by its grey.
const widest = 5

// Of a shape that is ink, in percent: pels of its one grey at least, and darker ones
// at most, which are something else that lies on it.
const (
	oneGrey = 40
	onIt    = 5
)

// Of a shape that is a ground for black letters, as the head of a table: its one grey
// and what lies on it, in percent, and how high it is in rows, in quarters of an inch.
const (
	groundGrey = 55
	leastOnIt  = 2
	mostOnIt   = 42
	boxy       = 75 // of the box around it: letters of a watermark are less
	lightMark  = 11 // the level of one that is faxed as a few dots, at least
	highest    = 3
)

// shape is what is known of one.
type shape struct {
	size, free   int       // pels, and those with paper above
	count        [bins]int // pels by level
	across, down int       // pels that begin a run, in a row and in a column
	box          image.Rectangle
	ink          greys
	around       bool // it is a picture with ink in its box
	mark         bool // it is a watermark, which stays as dots between what is on it
}

// greys are those that become black and white; none if they are the same.
type greys struct{ black, white int }

// area is how many pels a shape has at least of a grey on which something is written.
const area = 5000

// cutOff reports whether a shape of one grey is a part of another that light letters
// have cut off, as the inside of an o.
func (sh *shape) cutOff(level int, from *shape) bool {
	return from.count[level/(256/bins)] >= area && sh.box.In(from.box)
}

// blacken makes what is coloured ink black, with edges as dark as those of black ink,
// and what black letters stand on white. It reports whether there were such grounds. On
// those is no other: again, all is ink.
func (s *survey) blacken(res t4.Resolution, again bool) (grounds bool) {
	m := spare.Get().(*memory)
	defer spare.Put(m)
	m.runs = s.runs(m.runs[:0], uint8(min(int(s.white()), bright)))
	m.shapes = shapesOf(m.shapes[:0], m.runs)
	runs, shapes := m.runs, m.shapes
	count := func(these func(sh *shape) bool) {
		chosen := make([]bool, len(shapes))
		for i := range shapes {
			chosen[i] = these(&shapes[i])
		}
		for _, r := range runs {
			if chosen[r.of] {
				s.count(&shapes[r.of], r)
			}
		}
	}
	count(func(sh *shape) bool { return !sh.isPicture(res) || sh.isLetter() })
	var ink, areas []*shape
	for i := range shapes {
		sh := &shapes[i]
		if level := sh.grey(); level > 0 && sh.isStrokes(res) {
			sh.ink = greys{level, 255}
		} else if level := sh.ground(res); level > 0 && !again && s.white() == 255 { // scanned paper is seen to by tiles
			sh.ink = greys{0, level}
			sh.mark = sh.isLetter()
		}
		if sh.ink != (greys{}) {
			ink = append(ink, sh)
		} else if sh.size >= area {
			areas = append(areas, sh)
		}
	}
	// Pictures around ink may have cut it off, and so have to be counted, too.
	around := false
	for _, a := range areas {
		a.around = a.isPicture(res) && slices.ContainsFunc(ink, func(sh *shape) bool { return sh.box.In(a.box) })
		around = around || a.around
	}
	if around {
		count(func(sh *shape) bool { return sh.around })
	}
	for _, sh := range ink {
		if slices.ContainsFunc(areas, func(a *shape) bool { return sh.cutOff(sh.ink.black, a) }) {
			sh.ink = greys{}
		}
	}
	var changed []bool // rows of tiles
	for _, r := range runs {
		g := shapes[r.of].ink
		if g == (greys{}) {
			continue
		}
		grounds = grounds || g.white < 255
		if changed == nil {
			changed = make([]bool, s.rows)
		}
		for y := max(int(r.y)-1, 0); y <= min(int(r.y)+1, s.Height-1); y++ { // pels are compared with those beside
			changed[y/s.tileHeight] = true
		}
		row := s.Row(int(r.y))[r.first:r.end]
		for x, v := range row {
			row[x] = uint8(min(255, max(0, int(v)-g.black)*255/(g.white-g.black)))
			if shapes[r.of].mark && int(v) >= g.white && isDotOfMark(int(r.first)+x, int(r.y)) {
				row[x] = 0
			}
		}
	}
	if changed != nil {
		s.lookAgain(changed)
		s.findPictures()
	}
	return grounds
}

// isDotOfMark tells where a watermark has its dots, in all resolutions: sparse enough to
// read what is on it, and below each other, which costs least on the line.
func isDotOfMark(x, y int) bool { return x%8 == 0 && y%4 == 0 }

// add adds a run to its shape. They come from the top down.
func (sh *shape) add(r run) {
	sh.across++
	sh.size += int(r.end - r.first)
	sh.free += int(r.free)
	b := &sh.box
	if sh.across == 1 {
		b.Min = image.Pt(int(r.first), int(r.y))
	}
	b.Min.X, b.Max.X, b.Max.Y = min(b.Min.X, int(r.first)), max(b.Max.X, int(r.end)), int(r.y)+1
}

// isPicture reports whether a shape is too large to be strokes or a ground, whatever its
// greys are.
func (sh *shape) isPicture(res t4.Resolution) bool {
	return sh.size*widest > max(sh.across*res.X, sh.free*res.Y) && sh.size*4 > sh.free*res.Y*highest
}

// count counts the greys of a run for its shape.
func (s *survey) count(sh *shape, r run) {
	row := s.Row(int(r.y))[r.first:r.end]
	above := row // which has nothing bright
	if r.y > 0 {
		above = s.Row(int(r.y) - 1)[r.first:r.end]
	} else {
		sh.down += len(row)
	}
	for len(row) >= 4*word { // fewer are counted sooner one by one
		var t tally
		for ; len(row) >= 8 && t.words < tallyWords; row, above = row[8:], above[8:] {
			t.add(binary.LittleEndian.Uint64(row))
			sh.down += bits.OnesCount64(high &^ less(binary.LittleEndian.Uint64(above), bright))
		}
		for b := range sh.count {
			sh.count[b] += t.at(b)
		}
	}
	down := 0
	for x, v := range row {
		sh.count[v/(256/bins)]++
		if above[x] >= bright {
			down++
		}
	}
	sh.down += down
}

// ground is the level of a tinted field on which something black is written, 0 of any
// other shape.
func (sh *shape) ground(res t4.Resolution) int {
	at, all, darker := sh.most(), sh.size, 0
	for b := range max(at-3, 0) {
		darker += sh.count[b]
	}
	own := sh.count[at] + sh.count[at-min(at, 1)]
	if at < bins/2 || own*100 < all*groundGrey || darker*100 > all*mostOnIt {
		return 0
	}
	if mark := at >= lightMark && sh.isLetter(); !mark && (darker*100 < all*leastOnIt || all*4 > sh.down*res.Y*highest) {
		return 0
	}
	return at * (256 / bins)
}

// isLetter reports whether a shape is none that fills a box.
func (sh *shape) isLetter() bool { return sh.size*100 < sh.box.Dx()*sh.box.Dy()*boxy }

// most is the index of the most frequent grey.
func (sh *shape) most() (at int) {
	for b, n := range sh.count {
		if n > sh.count[at] {
			at = b
		}
	}
	return at
}

// isStrokes reports whether a shape is as thin as strokes are.
func (sh *shape) isStrokes(res t4.Resolution) bool {
	all := sh.size
	return all*widest <= sh.across*res.X || all*widest <= sh.down*res.Y
}

// grey is the level of a shape that has one grey and sharp edges, 0 of any other:
// black ink needs no help.
func (sh *shape) grey() int {
	at, all, darker := sh.most(), sh.size, 0
	for b := range at - 1 {
		darker += sh.count[b]
	}
	own := sh.count[at] + sh.count[min(at+1, bins-1)]
	if at > 0 {
		own += sh.count[at-1]
	}
	middle := at*(256/bins) + 256/bins/2
	if middle < deep || middle > bright-faint || own*100 < all*oneGrey || darker*100 > all*onIt {
		return 0
	}
	return at*(256/bins) + 256/bins - 1
}
