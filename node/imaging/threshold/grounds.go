package threshold

import "slices"

// Of a ground that is written on, in percent of its cells.
const (
	leastInked = 1
	leastLined = 10 // of one that may be millimetre paper
	mostInked  = 75
	mostHidden = 15 // they have nothing of the ground in them
	leastBare  = 15
	mostSteep  = 6  // the ground changes there
	leastSharp = 65 // of those with ink: its edges are in them
)

// How many cells a ground has at least, if all of it is of one grey as on a screen or it is
// a part of a sheet of paper, and if it is neither.
const (
	smallBox   = 40
	smallPaper = 600
)

// mainPart is how much of what is seen the sheet of paper is that was photographed, in
// percent: what is less may be a part of a picture.
const mainPart = 25

// leastDark is how much darker than white a ground is with something light on it.
const leastDark = 64

// isWritten reports whether there is writing on a ground, and not a picture.
func (l *lights) isWritten(g *ground) bool {
	var spread [256]int // of the greys in a cell
	for _, c := range g.cells {
		spread[max(int(g.ground[c])-int(g.dark[c]), 0)]++
	}
	all := len(g.cells)
	// Cells with nothing but the ground are a tenth of all at least. Among those that are
	// not much unlike the most even ones, the one in the middle counts.
	g.noise = middle(spread[:], all/5)
	most := min(2*g.noise+2, 255)
	few := 0
	for _, n := range spread[:most+1] {
		few += n
	}
	g.noise = middle(spread[:], few)
	if all < smallBox || g.flip != 0 && g.ground[g.cells[0]] < leastDark {
		return false
	}
	hidden, steep := 0, 0
	darkest, lightest := uint8(255), uint8(0)
	for _, c := range g.cells {
		v := g.ground[c]
		darkest, lightest = min(darkest, v), max(lightest, v)
		if int(c)%l.cols > 0 && g.of[c-1] == g.of[c] && abs(int(v)-int(g.ground[c-1])) > apart(v)/4+g.noise/4 {
			steep++
		}
		if int(v)-int(g.light[c]) > apart(v) {
			hidden++
		}
	}
	if hidden*100 > all*mostHidden || steep*100 > all*mostSteep {
		return false
	}
	flat := g.noise <= 2 && lightest-darkest <= 4 // as on a screen
	isMain := all >= smallPaper && all*100 >= l.shown*mainPart
	isPart := l.onPaper && int(lightest)-int(darkest) <= 2*apart(lightest)
	isPaper := g.flip == 0 && darkest >= nearWhite && all >= smallPaper
	if !flat && !isMain && !isPart && !isPaper {
		return false
	}
	n := l.count(g)
	if n.inked*100 >= all*leastLined {
		l.findGrids(g)
		g.lined = true
		n = l.count(g)
	}
	g.weak = n.weak*2 > n.inked
	if isPaper {
		return true // however little is on it
	}
	return n.inked*100 >= all*leastInked && n.inked*100 <= all*mostInked && n.bare*100 >= all*leastBare && n.sharp*100 >= n.inked*leastSharp
}

// tallied is how many cells of a ground have ink in them, ink with its edges, no black ink,
// and nothing.
type tallied struct{ inked, sharp, weak, bare int }

func (l *lights) count(g *ground) (n tallied) {
	for _, c := range g.cells {
		v := g.ground[c]
		switch deep := int(v) - int(g.dark[c]); {
		case int(v)-int(g.light[c]) > apart(v): // nothing of the ground
		case deep <= 2*max(apart(v), l.noiseAt(g, int(c))):
			n.bare++
		case l.isWithin(g, c): // what is at the edge may be another ground
			n.inked++
			if deep*10 >= l.depth(g, int(c)%l.cols, int(c)/l.cols)*7 {
				n.sharp++
			}
			if g.dark[c] >= pale {
				n.weak++
			}
		}
	}
	return n
}

// isWithin reports whether all around a cell is of the same ground.
func (l *lights) isWithin(g *ground, c int32) bool {
	sides := l.around(c)
	return !slices.ContainsFunc(sides[:], func(j int32) bool { return g.of[j] != g.of[c] })
}

// middle is the index up to which there are half of so many.
func middle(counts []int, of int) (i int) {
	for left := of / 2; i < len(counts)-1 && left > counts[i]; i++ {
		left -= counts[i]
	}
	return i
}
