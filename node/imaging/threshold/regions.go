package threshold

// Shares of a tile's pels that are smooth: of one that makes a picture, and of
// one that goes with a neighbour that does; as 1/n.
const (
	sureTone  = 8
	maybeTone = 64
)

// fewTiles is how many tiles a picture has at least: 1 square centimetre is six.
const fewTiles = 4

// shadow is how dark all of a tile beside a picture is that belongs to it. So
// does a light one where the paper is white.
const shadow = 64

// findPictures marks the tiles that belong to pictures, and reports whether there is
// anything that may be one or a part of one, as a line in grey.
func (s *survey) findPictures() (any bool) {
	state := make([]uint8, len(s.tiles)) // 0: no picture, 1: maybe, 2: surely, 3: seen
	white := int(s.white())
	for i := range s.tiles {
		t := &s.tiles[i]
		n := t.pels()
		paper := s.paperIn(t, white)
		dots := t.dots() - paper
		switch smooth := int(t.smooth) - paper; {
		case smooth > 0 && smooth*sureTone >= n, dots*4 >= 3*n:
			state[i] = 2
		case smooth > 0 && smooth*maybeTone >= n, dots*2 >= n, t.lightest <= shadow, white == 255 && t.darkest >= bright && t.darkest < 255:
			state[i] = 1
		}
		any = any || state[i] > 0
		if t.written {
			state[i] = 0
		}
	}
	var region []int
	for i := range state {
		if state[i] != 2 {
			continue
		}
		region = append(region[:0], i)
		state[i] = 3
		for k := 0; k < len(region); k++ {
			s.beside(region[k], func(j int) {
				if state[j] == 1 || state[j] == 2 {
					state[j] = 3
					region = append(region, j)
				}
			})
		}
		if len(region) < fewTiles {
			continue
		}
		for _, j := range region {
			s.tiles[j].tone = true
		}
	}
	return any
}

// dots is how many of a tile's pels are neither as good as black nor as white: most of
// them in a picture that was made of dots before, which are not smooth.
func (t *tile) dots() (n int) {
	for _, c := range t.count[2 : bins-2] {
		n += int(c)
	}
	return n
}

// paperIn is how many of a tile's pels are the page's paper though they are
// darker than white.
func (s *survey) paperIn(t *tile, white int) (n int) {
	if white >= bright {
		return 0
	}
	for b := white / (256 / bins); b <= bright/(256/bins); b++ {
		n += int(t.count[b])
	}
	return n
}

// beside calls f for the tiles at the sides of tile i.
func (s *survey) beside(i int, f func(j int)) {
	x, y := i%s.cols, i/s.cols
	if x > 0 {
		f(i - 1)
	}
	if x+1 < s.cols {
		f(i + 1)
	}
	if y > 0 {
		f(i - s.cols)
	}
	if y+1 < s.rows {
		f(i + s.cols)
	}
}
