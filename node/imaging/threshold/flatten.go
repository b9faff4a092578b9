package threshold

import "slices"

// leastDepth is by how much the blackest ink differs from its ground at least, in 255 of
// what there may be at most.
const leastDepth = 90

// quiet is how much of 255 that is black is noise, or the edge of another ground.
const quiet = 64

// write makes a ground and what is on it black on white, or white on black if it is dark
// and not to be turned.
func (l *lights) write(g *ground, turn bool) {
	if g.paper = 255; !turn {
		g.paper ^= g.flip
	}
	white := g.ground[g.cells[0]] == 255 && g.flip == 0 && g.noise == 0
	for _, c := range g.cells {
		if white && g.ground[c] == 255 && !g.weak && l.gridAt(g, int(c)).fine == 0 {
			l.settled[c] = true // it is so
			continue
		}
		l.writeCell(g, int(c))
		for _, j := range l.around(c) {
			if of := g.of[j]; of != g.of[c] && (g.flip != 0 || len(l.grounds[of-1].cells) < smallBox) { // what is between two
				l.writeCell(g, int(j))
			}
		}
	}
}

func (l *lights) writeCell(g *ground, i int) {
	if l.settled[i] {
		return
	}
	l.settled[i], l.written[i] = true, true
	c, r := i%l.cols, i/l.cols
	x0, x1 := c*cellWidth, min((c+1)*cellWidth, l.Width)
	grid, noise := l.gridAt(g, i), l.noiseAt(g, i)
	scale := l.scale(g, c, r, noise)
	for y := r * l.height; y < min((r+1)*l.height, l.Height); y++ {
		row := l.Row(y)[x0:x1]
		level, step := l.between(g.side, c, r, y%l.height)
		for k, v := range row {
			deep := level>>16 - int(v^g.flip)
			depth := min(255, max(0, deep-noise)*scale>>16)
			if depth < quiet {
				depth = 0
				if grid.isDot(x0+k, y, deep) {
					depth = 255
				}
			}
			if g.paper == 0 {
				depth = min(255, depth*3/2) // light strokes keep their width, too
			}
			row[k] = uint8(depth) ^ g.paper
			level += step
		}
	}
}

// between is the ground at the left end of a row in a cell, and by how much it changes to
// the next pel, in 1/65536. Between the middles of cells it changes evenly.
func (l *lights) between(s *side, c, r, row int) (level, step int) {
	over := (2*row+1)*128/l.height - 128 // from the middle of the cell, in 256 of its height
	next := min(r+1, l.rows-1)
	if over < 0 {
		next, over = max(r-1, 0), -over
	}
	own := s.ground[r*l.cols+c]
	near := func(i int) int { // beyond the edge of a ground is something else
		if v := s.ground[i]; abs(int(v)-int(own)) <= apart(own) {
			return int(v)
		}
		return int(own)
	}
	at := func(c int) int {
		c = min(max(c, 0), l.cols-1)
		return near(r*l.cols+c)*(256-over) + near(next*l.cols+c)*over
	}
	before, here, after := at(c-1), at(c), at(c+1)
	return (before + here) << 7, (after - before) << 7 / cellWidth
}

// weak is how deep ink has to be beside deeper one to be as black, in percent: a grey line
// between black letters. Of what is deep only an edge is in the cell.
const weak = 60

// scale is what makes the deepest ink near a cell black, in 1/65536.
func (l *lights) scale(g *ground, c, r, noise int) int {
	i := r*l.cols + c
	own, least := int(g.ground[i])-int(g.dark[i]), leastDepth*int(g.ground[i])/255
	return 255 << 16 / max(max(own, l.depth(g, c, r)*weak/100)-noise, 2*min(noise, int(g.ground[i])/4), least, 1)
}

// depth is that of the deepest ink near a cell.
func (l *lights) depth(g *ground, c, r int) (depth int) {
	for y := max(r-1, 0); y <= min(r+1, l.rows-1); y++ {
		for x := max(c-1, 0); x <= min(c+1, l.cols-1); x++ {
			depth = max(depth, int(g.ground[y*l.cols+x])-int(g.dark[y*l.cols+x]))
		}
	}
	return depth
}

// Of a page on which a photograph shows a sheet of paper and what that lies on, in percent:
// cells of the paper, of those within the margin, and of each of so many sides from which
// on something else is seen.
const (
	leastSheet = 35
	leastAlong = 60
	sidesSeen  = 3
)

// clear makes white what is around a sheet of paper that is photographed on a table.
func (l *lights) clear(paper *ground) {
	if paper.flip != 0 || len(paper.cells)*100 < l.shown*leastSheet {
		return
	}
	var outside []int
	sides := 0
	for _, side := range []struct{ lines, first, across, inwards int }{
		{l.rows, 0, l.cols, 1}, {l.rows, l.cols - 1, l.cols, -1}, {l.cols, 0, 1, l.cols}, {l.cols, (l.rows - 1) * l.cols, 1, -l.cols},
	} {
		n, deep := 0, len(l.written)/side.lines
		for k := range side.lines {
			i := side.first + k*side.across
			for d := 1; d < deep && !l.settled[i] && paper.dark[i] == 255; d++ {
				i += side.inwards
			}
			if !l.settled[i] && paper.dark[i] < 255 {
				n++
				outside = append(outside, i)
			}
		}
		if n*100 >= side.lines*leastAlong {
			sides++
		}
	}
	if sides < sidesSeen {
		return
	}
	for len(outside) > 0 {
		i := outside[len(outside)-1]
		outside = outside[:len(outside)-1]
		if l.settled[i] {
			continue
		}
		l.settled[i], l.written[i] = true, true
		x, y := i%l.cols*cellWidth, i/l.cols*l.height
		for r := y; r < min(y+l.height, l.Height); r++ {
			fill(l.Row(r)[x:min(x+cellWidth, l.Width)])
		}
		for _, j := range l.around(int32(i)) {
			outside = append(outside, int(j))
		}
	}
}

func fill(row []uint8) {
	for i := range row {
		row[i] = 255
	}
}

// noiseAt is how much darker than the ground something is near a cell that is no ink.
func (l *lights) noiseAt(g *ground, i int) int {
	if grid := l.gridAt(g, i); grid.fine > 0 {
		return max(g.noise, int(grid.strong)+leastLine)
	}
	return g.noise
}

// gridAt is the grid around a cell of a ground.
func (l *lights) gridAt(g *ground, i int) grid {
	if !g.lined || g.flip != 0 {
		return grid{}
	}
	return l.grids[l.tileAt(i)]
}

// tileAt is the tile that a cell is in.
func (l *lights) tileAt(i int) int {
	return i/l.cols/cellsAcross*l.survey.cols + i%l.cols/cellsAcross
}

// settle looks at the page again. Tiles with writing alone are no pictures.
func (l *lights) settle() {
	changed, some, other := make([]bool, l.survey.rows), make([]bool, len(l.tiles)), make([]bool, len(l.tiles))
	for i := range l.settled {
		t := l.tileAt(i)
		if l.written[i] {
			some[t], changed[t/l.survey.cols] = true, true
		}
		other[t] = other[t] || !l.settled[i]
	}
	if !slices.Contains(changed, true) {
		return
	}
	l.lookAgain(changed)
	for i := range l.tiles {
		l.tiles[i].written = some[i] && !other[i]
	}
}
