package threshold

import "slices"

// Millimetre paper has fine lines in both directions, all over. They are a part of what
// is written on: as ink they would be as black as the curve on them. Its stronger lines,
// which show the scale, become dots.

// grid is the lines of millimetre paper in a tile, by how much they are darker than the
// paper; 0 if there is none.
type grid struct{ fine, strong uint8 }

const (
	leastLines  = 3  // in each direction, in a tile of 4 mm
	leastLine   = 16 // by how much one is darker than the paper, of 255
	mostLine    = 55 // of the paper's grey, in percent: what is darker is ink
	leastBeside = 2  // tiles with lines at the sides of one that is to have them
	everyDot    = 8  // pels from a dot of a strong line to the next
)

// findGrids finds the tiles with such lines, among those that a ground has something on.
func (l *lights) findGrids(g *ground) {
	if l.lines == nil {
		l.lines, l.looked = make([]grid, len(l.tiles)), make([]bool, len(l.tiles))
	}
	for _, c := range g.cells {
		if t := l.tileAt(int(c)); !l.looked[t] && int(g.ground[c])-int(g.dark[c]) >= leastLine {
			l.looked[t], l.lines[t] = true, l.gridIn(t)
		}
	}
	own := l.lines
	l.grids = make([]grid, len(own))
	for i := range own {
		// Letters may look like lines in a single tile.
		n, all := 0, own[i]
		l.beside(i, func(j int) {
			if g := own[j]; g.fine > 0 {
				n++
				all.fine, all.strong = max(all.fine, g.fine), max(all.strong, g.strong)
			}
		})
		if own[i].fine == 0 || n < leastBeside {
			continue
		}
		// Not each tile has a strong line in it, and ink may hide what there is.
		add := func(j int) {
			g := &l.grids[j]
			g.fine, g.strong = max(g.fine, all.fine), max(g.strong, all.strong)
		}
		add(i)
		l.beside(i, add)
	}
}

// gridIn looks for lines across the whole of a tile.
func (l *lights) gridIn(tile int) (g grid) {
	if t := &l.tiles[tile]; int(t.blank)*leastBlank >= t.pels() {
		return g
	}
	x0, y0 := tile%l.survey.cols*tileWidth, tile/l.survey.cols*l.tileHeight
	x1, y1 := x0+tileWidth, y0+l.tileHeight
	if x1 > l.Width || y1 > l.Height {
		return g
	}
	var across, down [128]uint8 // the lightest pel of each row and column
	for y := y0; y < y1; y++ {
		for x, v := range l.Row(y)[x0:x1] {
			across[y-y0], down[x] = max(across[y-y0], v), max(down[x], v)
		}
	}
	paper := slices.Max(across[:])
	var lines [256]int // by how much they are darker
	for _, lightest := range [][]uint8{across[:y1-y0], down[:x1-x0]} {
		n, dark, before := 0, 0, 0
		for _, v := range lightest {
			d := max(int(paper)-int(v), 0)
			if d*100 > int(paper)*mostLine {
				d = 0
			}
			if d >= leastLine && before < leastLine {
				n++
			}
			if d >= leastLine {
				lines[d]++
				dark++
			}
			before = d
		}
		if n < leastLines || dark*2 > len(lightest) {
			return grid{}
		}
	}
	all := 0
	for d, n := range lines {
		if all += n; n > 0 {
			g.strong = uint8(d)
		}
	}
	g.fine = uint8(middle(lines[:], all))
	return g
}

// isDot reports whether a pel that is so much darker than the paper is a dot of a strong
// line.
func (g grid) isDot(x, y, depth int) bool {
	return g.fine > 0 && int(g.strong)*2 >= int(g.fine)*3 && depth*2 > int(g.fine)+int(g.strong) && (x+y)%everyDot == 0
}
