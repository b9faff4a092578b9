package threshold

import (
	"encoding/binary"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// What is written on grey paper, in bad light or on a dark screen is made black on white
// before anything else is asked about the page. What it is written on is found in cells
// of 1 mm: the lightest grey around that is more than a few millimetres wide. A pel is as
// black as it differs from that, measured by the darkest one close by: so weak pencil
// is as good as ink, and each stroke keeps its width. On a dark ground all is the other
// way round: there the page is seen with every grey turned round.

// A tile is as many cells wide as high.
const (
	cellWidth   = word // pels
	cellsAcross = tileWidth / cellWidth
)

// reach is how many cells around one are looked at for its ground: strokes are narrower
// than twice that and one.
const reach = 2

// side is one way to see the page: dark on light, or light on dark.
type side struct {
	flip   uint8   // of each grey; 0 or 255
	light  []uint8 // of each cell the lightest grey that is not of a single pel
	dark   []uint8 // the darkest one
	ground []uint8 // what is written on
	of     []int32 // the region
}

// ground is cells beside each other with one grey to write on, which may become lighter
// and darker slowly.
type ground struct {
	*side
	cells []int32
	noise int   // how far greys of the ground itself are apart
	lined bool  // it may be millimetre paper: there are grids
	weak  bool  // most of what is on it is not black
	paper uint8 // what it becomes
}

// lights is a page in cells.
type lights struct {
	*survey
	cols, rows int
	height     int // of a cell, in rows
	sides      [2]side
	seen       []side // of these: only the first where nothing is dark enough to write on in light letters
	grounds    []ground
	grids      []grid // by tile, from what is seen in it and beside it
	lines      []grid // what is seen in a tile
	looked     []bool // tiles that were looked at for that
	margin     []bool // cells of the sheet around what is on it
	shown      int    // cells within that
	onPaper    bool   // most of what is seen is a sheet of paper with writing
	settled    []bool // cells whose ground is known
	written    []bool // those that are black on white now, and were not before
}

// brighten makes writing on grounds that are not white black on white. With all, what
// may be a picture is writing, too.
func (s *survey) brighten(res t4.Resolution, all bool) {
	if s.Width < cellWidth || !s.isUneasy() {
		return
	}
	l := s.lights(res)
	for i := range l.seen {
		l.seen[i].ground = l.level(&l.seen[i])
		l.findGrounds(&l.seen[i])
	}
	var found []*ground
	for i := range l.grounds {
		if g := &l.grounds[i]; all || len(g.cells) >= smallBox {
			found = append(found, g)
		}
	}
	slices.SortStableFunc(found, func(a, b *ground) int { return len(b.cells) - len(a.cells) })
	dark := 0
	found = slices.DeleteFunc(found, func(g *ground) bool {
		is := l.isWritten(g)
		l.onPaper = l.onPaper || is && g.flip == 0 && len(g.cells)*100 >= l.shown*mainPart
		if is = is || all; is && g.flip != 0 {
			dark += len(g.cells)
		}
		return !is
	})
	for _, g := range found {
		l.write(g, dark*100 >= len(l.written)*darkPage)
	}
	if !all && len(found) > 0 {
		l.clear(found[0])
	}
	l.settle()
}

// darkPage is how much of a page is dark, in percent, that becomes black on white. Less of
// it, as the head of a table, stays white on black.
const darkPage = 25

// lights measures the cells.
func (s *survey) lights(res t4.Resolution) *lights {
	l := &lights{survey: s, cols: (s.Width + cellWidth - 1) / cellWidth, height: s.tileHeight / cellsAcross}
	l.rows = (s.Height + l.height - 1) / l.height
	n := l.cols * l.rows
	l.written, l.settled = make([]bool, n), make([]bool, n)
	for i := range l.sides {
		l.sides[i] = side{light: make([]uint8, n), dark: make([]uint8, n), of: make([]int32, n)}
	}
	l.sides[1].flip = 255
	s.abreast(func(_ []tile, top, bottom int) {
		for y := top; y < bottom; y += l.height {
			l.measure(y, min(y+l.height, bottom))
		}
	})
	l.findMargin()
	if l.seen = l.sides[:]; !s.hasDark() {
		l.seen = l.sides[:1]
	}
	return l
}

// hasDark reports whether most of some tiles is much darker than white.
func (s *survey) hasDark() bool {
	dark := 0
	for i := range s.tiles {
		t := &s.tiles[i]
		n := 0
		for _, c := range t.count[:(255-leastDark)/(256/bins)+1] {
			n += int(c)
		}
		if n*2 > t.pels() {
			dark++
		}
	}
	return dark >= fewTiles
}

// findMargin finds what is white from the edge of the sheet on.
func (l *lights) findMargin() {
	l.margin = make([]bool, len(l.settled))
	var next []int32
	add := func(i int32) {
		if !l.margin[i] && l.sides[0].dark[i] == 255 {
			l.margin[i] = true
			next = append(next, i)
		}
	}
	for i := range l.margin {
		if x := i % l.cols; x == 0 || x == l.cols-1 || i < l.cols || i >= len(l.margin)-l.cols {
			add(int32(i))
		}
	}
	for len(next) > 0 {
		i := next[len(next)-1]
		next = next[:len(next)-1]
		sides := l.around(i)
		for _, j := range &sides {
			add(j)
		}
	}
	for _, is := range l.margin {
		if !is {
			l.shown++
		}
	}
}

// measure measures a row of cells.
func (l *lights) measure(top, bottom int) {
	pix, stride, cells := l.Pix, l.Stride, top/l.height*l.cols
	for c := range l.cols {
		x := max(0, min(c*cellWidth, l.Width-cellWidth))
		least, most := allWhite, allWhite
		for at := top*stride + x; at < bottom*stride; at += stride {
			w := binary.LittleEndian.Uint64(pix[at : at+8])
			if w == allWhite {
				most = 0
				continue
			}
			least, most = darker(least, w), darker(most, ^w)
		}
		i := cells + c
		if least == allWhite {
			l.sides[0].light[i], l.sides[0].dark[i] = 255, 255
			continue
		}
		first, dark := third(least)
		last, light := uint8(0), uint8(0)
		if most != 0 {
			last, light = third(most)
		}
		l.sides[0].light[i], l.sides[0].dark[i] = 255-light, first
		l.sides[1].light[i], l.sides[1].dark[i] = 255-dark, last
	}
}

// third returns the darkest and the third darkest of eight greys.
func third(w uint64) (first, third uint8) {
	a, b, c := 255, 255, 255 // of bytes, min and max would be branches
	for range word {
		v := int(w & 255)
		c = max(b, min(c, v))
		b = max(a, min(b, v))
		a = min(a, v)
		w >>= 8
	}
	return uint8(a), uint8(c)
}

// ink is how much darker than the ground beside it something large is that is ink, as the
// black head of a table, in percent of it. On a dark ground there is none: what is light
// and large there is another ground.
const ink = 70

// level finds the ground of each cell. What is dark and narrow is filled. Where two
// grounds meet it is the darker one, so that this is not taken for something that is
// written on the other.
func (l *lights) level(s *side) []uint8 {
	filled := invert(darkest(invert(slices.Clone(s.light)), l.cols, reach))
	filled = darkest(filled, l.cols, reach)
	for i, is := range l.margin {
		if is {
			filled[i] = s.light[i] // though it may be as narrow as a stroke
		}
	}
	low := darkest(filled, l.cols, 1)
	for i, v := range filled {
		if d := int(v) - int(low[i]); d > apart(v) && (d*100 < int(v)*ink || s.flip != 0) {
			filled[i] = low[i]
		}
	}
	return filled
}

func invert(greys []uint8) []uint8 {
	for i := range greys {
		greys[i] ^= 255
	}
	return greys
}

// darkest gives each of cells in rows the darkest grey of those within reach, eight at a
// time: what is written beyond the end of a row the next one replaces.
func darkest(in []uint8, cols, reach int) []uint8 {
	rows := len(in) / cols
	across, out := make([]uint8, len(in)+word), make([]uint8, len(in)+word)
	line := make([]uint8, cols+2*reach+word) // with white at both ends
	for i := range line {
		line[i] = 255
	}
	at := func(b []uint8) uint64 { return binary.LittleEndian.Uint64(b) }
	for y := range rows {
		copy(line[reach:], in[y*cols:][:cols])
		for x := 0; x < cols; x += word {
			w := at(line[x:])
			for k := 1; k <= 2*reach; k++ {
				w = darker(w, at(line[x+k:]))
			}
			binary.LittleEndian.PutUint64(across[y*cols+x:], w)
		}
	}
	for y := range rows {
		for x := 0; x < cols; x += word {
			w := allWhite
			for k := max(y-reach, 0); k <= min(y+reach, rows-1); k++ {
				w = darker(w, at(across[k*cols+x:]))
			}
			binary.LittleEndian.PutUint64(out[y*cols+x:], w)
		}
	}
	return out[:len(in)]
}

// apart is by how much two greys of one ground differ at most: light falls off slowly.
func apart(v uint8) int { return 6 + int(v)/20 }

// around are the cells at the sides of one. Beyond the edge of the page it is the cell itself.
func (l *lights) around(i int32) [4]int32 {
	cols := int32(l.cols)
	x := i % cols
	left, right, above, below := i-min(x, 1), i+min(cols-1-x, 1), i-cols, i+cols
	if above < 0 {
		above = i
	}
	if int(below) >= len(l.written) {
		below = i
	}
	return [4]int32{left, right, above, below}
}

// step is by how much a ground changes from one cell to the next at most. A picture on a
// sheet begins with more.
func step(v uint8) int { return 3 + int(v)/50 }

// nearWhite is a ground that adjoins white paper and is the same: what is darker is a
// tinted box, or a picture that fades.
const nearWhite = 240

// findGrounds finds those of one side.
func (l *lights) findGrounds(s *side) {
	all := make([]int32, 0, len(s.of))
	for i := range s.of {
		if s.of[i] != 0 {
			continue
		}
		from, n := len(all), int32(len(l.grounds)+1)
		all, s.of[i] = append(all, int32(i)), n
		white := s.ground[i] == 255
		for k := from; k < len(all); k++ {
			own := s.ground[all[k]]
			sides := l.around(all[k])
			for _, j := range &sides {
				if v := s.ground[j]; s.of[j] == 0 && abs(int(v)-int(own)) <= step(own) && (!white || v >= nearWhite) {
					all, s.of[j] = append(all, j), n
				}
			}
		}
		l.grounds = append(l.grounds, ground{side: s, cells: all[from:len(all):len(all)]})
	}
}

func abs(v int) int { return max(v, -v) }
