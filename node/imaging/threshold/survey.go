package threshold

import (
	"encoding/binary"
	"math/bits"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// tileWidth is that of a tile in pels: one word of the fax page.
const tileWidth = 32

// Levels of grey.
const (
	deep   = 24  // and under: as good as black
	bright = 232 // and above: as good as white
	even   = 24  // by how much the neighbours of a pel of a picture differ at most
)

// Pels are looked at in words of eight, of which every second one is enough: those that
// would be white if the page were a chessboard, so that no line is missed.
const (
	word      = 8
	everyWord = 2
)

// bins is in how many levels the greys of a tile are counted.
const bins = 16

// tile is what is known of a part of the page.
type tile struct {
	count             [bins]uint16 // pels by level
	white, blank      uint16       // pels that are quite white, and those in words that are
	smooth            uint16       // pels between black and white whose neighbours are like them
	darkest, lightest uint8
	tone              bool  // it belongs to a picture
	written           bool  // it was made black on white, see brighten
	level             uint8 // a pel under it is ink, if it is no picture
	pale              uint8 // a pel under it is, if it is the middle of a thin stroke
}

func (t *tile) pels() (n int) {
	for _, c := range t.count {
		n += int(c)
	}
	return n
}

// survey is a page with its tiles, from left to right and downwards.
type survey struct {
	Gray
	tiles      []tile
	cols, rows int
	tileHeight int
	blank      atomic.Int64 // pels that are white, nearly all of those looked at
	paper      uint8        // see white; 0: not known yet
}

// Row is that of Gray, without a copy of it for each call.
func (s *survey) Row(y int) []uint8 { return s.Pix[y*s.Stride:][:s.Width] }

// look counts greys.
func look(g Gray, res t4.Resolution) *survey {
	s := &survey{Gray: g, cols: (g.Width + tileWidth - 1) / tileWidth}
	s.tileHeight = 32
	if res.X > 0 && res.Y > 0 {
		s.tileHeight = min(max(tileWidth*res.Y/res.X+cellsAcross/2, 8), 128) / cellsAcross * cellsAcross
	}
	s.rows = (g.Height + s.tileHeight - 1) / s.tileHeight
	s.tiles = make([]tile, s.cols*s.rows)
	s.abreast(func(tiles []tile, top, bottom int) {
		s.blank.Add(int64(s.lookAtTiles(tiles, top, bottom)))
	})
	return s
}

// lookAgain is look for a page that has changed in some rows of tiles. There are no fewer
// white pels than before.
func (s *survey) lookAgain(changed []bool) {
	s.paper = 0
	s.abreast(func(tiles []tile, top, bottom int) {
		if changed[top/s.tileHeight] {
			for i, t := range tiles {
				tiles[i] = tile{written: t.written}
			}
			s.lookAtTiles(tiles, top, bottom)
			return
		}
		for i, t := range tiles {
			tiles[i] = tile{count: t.count, white: t.white, blank: t.blank, smooth: t.smooth, darkest: t.darkest, lightest: t.lightest, written: t.written}
		}
	})
}

// lookAtTiles looks at a row of tiles, whose pels go from top to before bottom, and
// returns how many of these are white.
func (s *survey) lookAtTiles(tiles []tile, top, bottom int) (blank int) {
	glances := make([]glance, s.cols)
	for i := range tiles {
		tiles[i].darkest, glances[i].least = 255, allWhite
	}
	for y := top; y < bottom; y++ {
		s.lookAt(y, tiles, glances)
	}
	for i, g := range glances {
		g.tell(&tiles[i])
		white := 8*g.blank + g.white
		tiles[i].white += uint16(white)
		tiles[i].blank = uint16(8 * g.blank)
		blank += white
	}
	return blank
}

// abreast calls do for each row of tiles, whose pels go from top to before bottom, by as
// many goroutines as there are processors.
func (s *survey) abreast(do func(tiles []tile, top, bottom int)) {
	var next atomic.Int32
	var all sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), s.rows) {
		all.Go(func() {
			for i := int(next.Add(1)) - 1; i < s.rows; i = int(next.Add(1)) - 1 {
				do(s.tiles[i*s.cols:][:s.cols], i*s.tileHeight, min((i+1)*s.tileHeight, s.Height))
			}
		})
	}
	all.Wait()
}

const allWhite = ^uint64(0)

// glance is what was seen of a tile's pels that were looked at eight at a time.
type glance struct {
	tally              // of those that are not told yet
	blank       int    // words that are white
	white       int    // pels that are, of the other words
	least, most uint64 // the darkest and the lightest first pel of a word, second pel...
}

// tell adds what was seen to what is known of the tile.
func (g *glance) tell(t *tile) {
	g.tally.tell(&t.count)
	if g.blank > 0 {
		t.count[bins-1] += uint16(8 * g.blank)
		g.most = allWhite
	}
	for i := 0; i < 64; i += 8 {
		t.darkest, t.lightest = min(t.darkest, uint8(g.least>>i)), max(t.lightest, uint8(g.most>>i))
	}
}

// lookAt counts the greys of a row. Most of most pages is white.
func (s *survey) lookAt(y int, tiles []tile, glances []glance) {
	row := s.Row(y)
	above, below := row, row
	if y > 0 {
		above = s.Row(y - 1)
	}
	if y+1 < s.Height {
		below = s.Row(y + 1)
	}
	for i := range tiles {
		t, g := &tiles[i], &glances[i]
		left, end := i*tileWidth, min((i+1)*tileWidth, s.Width)
		for x := left + y%everyWord*word; x+word <= end; x += everyWord * word {
			w := binary.LittleEndian.Uint64(row[x:])
			if w == allWhite {
				g.blank++
				continue
			}
			if g.words == tallyWords {
				g.tally.tell(&t.count)
			}
			g.add(w)
			g.white += bits.OnesCount64(zeros(^w))
			g.least = darker(g.least, w)
			if g.most != allWhite {
				g.most = ^darker(^g.most, ^w)
			}
			between := less(w, bright) &^ less(w, deep+1)
			if between == 0 {
				continue
			}
			if x == 0 || x+8 >= s.Width {
				for u := x; u < x+8; u++ {
					t.smooth += smoothAt(row, above, below, u)
				}
				continue
			}
			left := binary.LittleEndian.Uint64(row[x-1:])
			if between &= alike(w, left) | alike(w>>8, left>>8)<<8; between != 0 { // seldom in text
				t.smooth += smooth(between, w, binary.LittleEndian.Uint64(row[x+1:]), binary.LittleEndian.Uint64(above[x:]), binary.LittleEndian.Uint64(below[x:]))
			}
		}
		for x := end - (end-left)%word; x < end; x++ {
			v := row[x]
			t.count[v/(256/bins)]++
			t.darkest, t.lightest = min(t.darkest, v), max(t.lightest, v)
			t.smooth += smoothAt(row, above, below, x)
			if v == 255 {
				t.white++
			}
		}
	}
}

// tally counts pels by level in octets, those of even and of odd levels apart.
type tally struct {
	even, odd uint64
	words     int // of eight pels that it has counted; at most tallyWords
}

const tallyWords = 255 / 8

// add counts eight greys. Each level has four bits of n, of which it is the number.
func (t *tally) add(w uint64) {
	n := uint64(1)<<(w>>2&60) + 1<<(w>>10&60) + 1<<(w>>18&60) + 1<<(w>>26&60) +
		1<<(w>>34&60) + 1<<(w>>42&60) + 1<<(w>>50&60) + 1<<(w>>58&60)
	t.even += n & (15 * ones)
	t.odd += n >> 4 & (15 * ones)
	t.words++
}

// tell adds what was counted to other counts, and begins anew.
func (t *tally) tell(count *[bins]uint16) {
	if t.words > 0 {
		for b := range count {
			count[b] += uint16(t.at(b))
		}
		*t = tally{}
	}
}

// at returns how many pels of level b there are.
func (t *tally) at(b int) int {
	if b&1 == 1 {
		return int(t.odd >> (4 * (b - 1)) & 255)
	}
	return int(t.even >> (4 * b) & 255)
}

// Eight greys are looked at in one word, each with its highest bit for the answer.
const (
	ones = 0x0101010101010101
	high = 0x8080808080808080
)

// zeros tells which of eight octets are 0.
func zeros(w uint64) uint64 { return ^(w&^high + ^uint64(high) | w) & high }

// less tells which of eight octets are less than level.
func less(w uint64, level uint8) uint64 {
	l := ones * uint64(level)
	d := (w | high) - (l &^ high) // an octet's lower seven bits against those of level
	return (^w&l | ^(w^l)&^d) & high
}

// darker takes the darker ones of two times eight greys.
func darker(a, b uint64) uint64 {
	d := (a | high) - (b &^ high)              // as in less
	m := (^a&b | ^(a^b)&^d) & high >> 7 * 0xff // all bits of those that are darker in a
	return a&m | b&^m
}

// smooth is how many of eight greys, those in between that are neither black nor white
// and like the ones before them, are like all those on their other sides.
func smooth(between, w, right, above, below uint64) uint16 {
	even := alike(w, right) & alike(w, above) & alike(w, below)
	odd := alike(w>>8, right>>8) & alike(w>>8, above>>8) & alike(w>>8, below>>8)
	return uint16(bits.OnesCount64((even | odd<<8) & between))
}

// alike tells which of the first, third, fifth and seventh of eight greys are near.
func alike(a, b uint64) uint64 {
	const lanes, one = 0x00ff00ff00ff00ff, 0x0001000100010001
	a, b = a&lanes, b&lanes
	// Each difference has 256 + even added: its ninth bit says that it is not too low.
	return ((a + (256+even)*one - b) & (b + (256+even)*one - a)) >> 1 & (128 * one)
}

// smoothAt is 1 if pel x lies between black and white, and is like those on each side.
func smoothAt(row, above, below []uint8, x int) uint16 {
	v := row[x]
	if v > deep && v < bright && near(v, row[max(x-1, 0)]) && near(v, row[min(x+1, len(row)-1)]) && near(v, above[x]) && near(v, below[x]) {
		return 1
	}
	return 0
}

// near reports whether two greys are alike.
func near(a, b uint8) bool {
	d := int(a) - int(b)
	return d <= even && d >= -even
}

// white is the grey of the page's paper, or of what is as light: from it on a
// pel of a picture is white. It is 255 where the page has no paper to speak of.
func (s *survey) white() uint8 {
	if s.paper == 0 {
		s.paper = s.findPaper()
	}
	return s.paper
}

func (s *survey) findPaper() uint8 {
	if int(s.blank.Load())*everyWord*2 >= s.Width*s.Height {
		return 255 // no other grey is more frequent
	}
	const around, least = 12, 30 // levels beside the most frequent one; percent of the page
	greys := s.greys()
	best, at := 0, 255
	for v := 255; v >= 160; v-- {
		if greys[v] > best {
			best, at = greys[v], v
		}
	}
	n := 0
	for v := max(at-around, 0); v <= min(at+around, 255); v++ {
		n += greys[v]
	}
	if n*100 < s.Width*s.Height*least || at == 255 {
		return 255
	}
	return uint8(max(at-around, 128))
}

// greys counts the page's pels by level.
func (s *survey) greys() (n [256]int) {
	for y := range s.Height {
		for _, v := range s.Row(y) {
			n[v]++
		}
	}
	return n
}
