package threshold

import (
	"image"
	"math/bits"
	"runtime"
	"sync"
	"sync/atomic"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// A page is measured in square blocks of 0.5 mm, and in cells of two by two blocks. A row
// of a cell is one word of the grey page and one byte of the bitmap.
const (
	blockWidth = 4
	cellWidth  = 2 * blockWidth
)

// usualCells is the width of an A4 page at fine resolution. Buffers for such rows stay on the stack.
const usualCells = 1728 / cellWidth

// blockHeight returns the height in pixel rows of a block, the 0.5 mm square in which a
// page is measured.
func blockHeight(res t4.Resolution) int {
	if res.X <= 0 || res.Y <= 0 {
		return blockWidth
	}
	return min(max((blockWidth*res.Y+res.X/2)/res.X, 1), 4*blockWidth)
}

// page is a grey page with its measurements.
type page struct {
	Gray
	blockHeight int
	zoom        int  // how many times wider than usual the strokes are
	hasFills    bool // the background is not white everywhere

	// By block.
	dark, light grid // the darkest and the lightest pixel
	wide        grid // the darkest shape nearby that is at least 1.5 mm wide
	background  grid // the grey that remains when strokes are removed
	ground      grid // background, extended over the blocks that the edge of a fill crosses

	// By cell.
	tone       grid // background
	darkest    grid // dark
	bars       grid // mask of the cells with upright stripes
	unscreened grid // mask of the cells that are not a halftone screen
	texture    grid // depth of the noise, halftone screen or graph paper that covers the area
	grain      grid // texture as measured, which is less on graph paper
}

func measure(g Gray, blockHeight int) *page {
	cols, rows := (g.Width+cellWidth-1)/cellWidth, (g.Height+2*blockHeight-1)/(2*blockHeight)
	p := &page{Gray: g, blockHeight: blockHeight, zoom: 1, dark: newGrid(2*cols, 2*rows, 255), light: newGrid(2*cols, 2*rows, 255)}
	cleanest := newGrid(cols, rows, 0)
	parallel(rows, func(r int) {
		p.measureBlocks(2*r, cleanest.v[r*cols:][:cols])
		p.measureBlocks(2*r+1, cleanest.v[r*cols:][:cols])
	})
	p.findBackground()
	p.tone, p.darkest = newGrid(cols, rows, 255), p.dark.halve(0)
	if p.hasFills {
		p.tone = p.background.halve(0)
	}

	// Text leaves clean rows between its lines. A texture leaves none in 7 by 5 mm.
	for i := 0; i < len(cleanest.v); i += 8 {
		store(cleanest.v, i, excess(load(p.tone.v, i), load(cleanest.v, i)))
	}
	p.texture = cleanest.erode(3*p.zoom, 2*p.zoom).dilate(3*p.zoom+1, 2*p.zoom+1)
	p.unscreened, p.bars = newGrid(cols, rows, 255), newGrid(cols, rows, 0)
	p.grain = p.texture
	p.classifyTexture()
	return p
}

// measureBlocks records the darkest and lightest pixel of each block (0.5 mm square) in block row
// r. It also updates lightestRowMin, which has one value per cell (2 x 2 blocks): it takes the
// darkest pixel of each of the cell's pixel rows, and keeps the lightest of those.
func (p *page) measureBlocks(r int, lightestRowMin []uint8) {
	top := min(r*p.blockHeight, p.Height-1)
	var buffer [4 * blockWidth][]uint8
	rows := buffer[:0]
	for y := top; y < min(top+p.blockHeight, p.Height); y++ {
		rows = append(rows, p.Row(y))
	}
	dark, light := p.dark.v[r*p.dark.w:], p.light.v[r*p.dark.w:]
	done := measureBlocksVector(dark, light, lightestRowMin, p.Pix[top*p.Stride:], p.Width, p.Stride, len(rows))
	for c := done; c < len(lightestRowMin); c++ {
		least, most := allWhite, allWhite // most is inverted
		for _, row := range rows {
			w := load(row, c*cellWidth)
			if w == allWhite {
				most, lightestRowMin[c] = 0, 255
				continue
			}
			if least = darker(least, w); most != 0 {
				most = darker(most, ^w)
			}
			if v := lightestRowMin[c]; v != 255 && less(w, lowBits*uint64(v+1)) == 0 {
				lightestRowMin[c] = min(darkestHalves(w))
			}
		}
		if least != allWhite {
			dark[2*c], dark[2*c+1] = darkestHalves(least)
		}
		if most != 0 {
			left, right := darkestHalves(most)
			light[2*c], light[2*c+1] = ^left, ^right
		}
	}
}

// sameTone is the largest difference between two greys of one fill.
const sameTone = 12

// findBackground estimates the page background by removing strokes up to 2.5 mm wide
// (morphological closing). Wider shapes count as background, including any narrow parts of the
// same grey.
func (p *page) findBackground() {
	solid := p.light.dilate(1, 1)
	if solid.isAll(255) { // ordinary text
		p.wide, p.background, p.ground = solid, solid, solid
		return
	}
	p.wide = solid.erode(4, 4)
	bg := solid.dilate(1, 1).erode(2, 2)
	p.background, p.ground = bg, bg
	if p.hasFills = !bg.isAll(255); !p.hasFills {
		return
	}
	enter := func(from, to int) bool {
		v := int(bg.v[from])
		if int(bg.v[to]) <= v+2*sameTone || abs(int(p.light.v[to])-v) > sameTone {
			return false
		}
		bg.v[to] = uint8(v)
		return true
	}
	// Fills are large, so the search starts from the few narrow parts instead.
	var reached []int
	for first := 0; first < len(bg.v); first += 8 {
		w := load(bg.v, first)
		narrow := exceeds(w, load(p.light.v, first), sameTone)
		if narrow == 0 {
			continue
		}
		if first >= bg.w && first+bg.w < len(bg.v) { // eight at a time, rule out those without a darker neighbour
			lowest := darker(darker(load(bg.v, first-1), load(bg.v, first+1)), darker(load(bg.v, first-bg.w), load(bg.v, first+bg.w)))
			if narrow&exceeds(w, lowest, 2*sameTone) == 0 {
				continue
			}
		}
		for ; narrow != 0; narrow &= narrow - 1 {
			i := first + bits.TrailingZeros64(narrow)/8
			x, _ := bg.position(i)
			for _, j := range [...]int{i - min(x, 1), i + min(bg.w-1-x, 1), i - bg.w, i + bg.w} {
				if j >= 0 && max(i, j) < len(bg.v) && enter(j, i) {
					reached = append(reached, i)
					break
				}
			}
		}
	}
	bg.spread(reached, enter)
	p.fitCloseUp(bg)
	p.ground = bg.erode(1, 1)
}

func (p *page) cell(i int) image.Rectangle {
	column, row := p.tone.position(i)
	x, y := column*cellWidth, row*2*p.blockHeight
	return image.Rect(x, y, min(x+cellWidth, p.Width), min(y+2*p.blockHeight, p.Height))
}

// blockAt returns the index of the block (0.5 mm square) at pixel x, y.
func (p *page) blockAt(x, y int) int { return y/p.blockHeight*p.dark.w + x/blockWidth }

// firstBlock returns the index of the top left block (0.5 mm square) of cell i (1 mm square).
func (p *page) firstBlock(i int) int {
	x, y := p.tone.position(i)
	return 2*y*p.dark.w + 2*x
}

// cellOf returns the index of the cell (1 mm square) that holds block i (0.5 mm square).
func (p *page) cellOf(i int) int {
	x, y := p.dark.position(i)
	return y/2*p.tone.w + x/2
}

// block returns the bounds of block i (0.5 mm square), which may exceed the page.
func (p *page) block(i int) image.Rectangle {
	x, y := p.dark.position(i)
	return image.Rect(x*blockWidth, y*p.blockHeight, (x+1)*blockWidth, (y+1)*p.blockHeight)
}

// depth returns the contrast between the background and the darkest pixel of cell i (1 mm
// square).
func (p *page) depth(i int) int { return int(p.tone.v[i]) - int(p.darkest.v[i]) }

// noise returns the highest contrast that may be mere background texture in cell i (1 mm
// square).
func (p *page) noise(i int) int { return int(p.texture.v[i]) * 5 / 2 }

// continues reports whether two adjacent cells (1 mm squares) have the same background,
// allowing for uneven lighting.
func (p *page) continues(cellA, cellB int) bool {
	return abs(int(p.tone.v[cellA])-int(p.tone.v[cellB])) <= drift(p.tone.v[cellA])
}

// drift returns the largest change in grey that uneven lighting causes between adjacent
// cells.
func drift(grey uint8) int { return 4 + int(grey)/64 }

// The contrast of writing, in percent. The lower one also fits the safety pattern of a card, so only the sender can choose it.
const (
	usualWriting = 30
	paleWriting  = 10
)

// isWritten reports whether an area, given as cells (1 mm squares), has writing on it. At
// least minPerMille thousandths of the cells must have a contrast of minContrast percent, and cells with less
// must not dominate, as they do in a photograph.
func (p *page) isWritten(cells []int, minPerMille, minContrast int) bool {
	marked, strong := 0, 0
	for _, i := range cells {
		if depth, tone := p.depth(i), int(p.tone.v[i]); depth > max(sameTone, tone/12, min(p.noise(i)+4, tone/2)) {
			marked++
			if depth*100 >= tone*minContrast {
				strong++
			}
		}
	}
	return strong*1000 >= len(cells)*minPerMille && strong*3 >= marked && marked*5 <= len(cells)*4
}

// parallel calls fn(i) for each i from 0 to n-1, using all processors.
func parallel(n int, fn func(i int)) {
	const batch = 8 // adjacent rows share cache lines
	var next atomic.Int32
	var all sync.WaitGroup
	for range min(runtime.GOMAXPROCS(0), n) {
		all.Go(func() {
			for first := int(next.Add(batch)) - batch; first < n; first = int(next.Add(batch)) - batch {
				for i := first; i < min(first+batch, n); i++ {
					fn(i)
				}
			}
		})
	}
	all.Wait()
}
