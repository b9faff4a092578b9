package threshold

import (
	"cmp"
	"image"
	"math"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// samples is the number of an image's cells that are examined pixel by pixel.
const samples = 200

// scan is an image on a page. Images that touch count as one, because some programs cut a scan into strips.
type scan struct {
	*page
	cells    []int
	paper    int   // the grey of its light parts; anything half as light may be a redaction
	minor    int   // the depth of the minor lines of graph paper, or 0
	strokes  []int // the cells with a dark stroke
	faintest int   // the least depth of ink on white; paler strokes may show through from the back
	deepest  int   // the depth on white of its darkest word or trace
	darker   bool  // the sender has asked for its pale writing
}

// checkImages compares the images in b with the grey page, and redraws those that have lost most of their writing.
// Mode Darker redraws them all.
func (p *page) checkImages(b *t4.Bitmap, images []Image, photoMask grid, mode Kind, e *exposure) {
	covered := newGrid(p.tone.w, p.tone.h, 0)
	for _, img := range images {
		box := img.Box.Intersect(p.bounds())
		for y := box.Min.Y / (2 * p.blockHeight); y*2*p.blockHeight < box.Max.Y; y++ {
			for x := box.Min.X / cellWidth; x*cellWidth < box.Max.X; x++ {
				covered.row(y)[x] = 255
			}
		}
	}
	broad := p.light.dilate(2, 2).erode(4, 4).halve(0) // a redaction is no stroke, even among large type
	dithered, all := 0, 0
	for _, cells := range covered.regions(nil) {
		s := p.measureScan(cells, broad, mode, *e)
		switch {
		case s.darker:
			s.redraw(b)
			e.Illegible = e.Illegible || s.isLost(b)
		case s.isLost(b):
			s.redraw(b)
			e.Redrawn = true
			e.Illegible = e.Illegible || s.isLost(b)
		default:
			dithered += photoMask.count(cells)
		}
		all += len(cells)
	}
	typed := 0 // cells with ink beside the images; more than a caption has makes them the illustrations of a text
	for i := range p.darkest.between(0, half) {
		typed += int(^covered.v[i] & 1)
	}
	e.Halftone = e.Scanned && 2*dithered > all && 50*typed < all
}

// measureScan finds the strokes in cells. Only those that would count as ink on paper can cause redrawing, which then
// also keeps paler ones, down to a fifth of the depth of the strong ones. broad holds the darkest broad area near each cell.
func (p *page) measureScan(cells []int, broad grid, mode Kind, e exposure) *scan {
	const wordCells = 50
	s := &scan{page: p, cells: cells, faintest: max(e.faintest(), scannedStroke), darker: mode == Darker}
	_, _, s.paper = p.tone.deciles(cells)
	if s.isGraphPaper() {
		_, _, s.minor = p.grain.deciles(cells)
	}
	var depths [256]int
	for _, i := range cells {
		tone := int(p.tone.v[i])
		if 2*min(tone, int(broad.v[i])) > s.paper && p.depth(i) > s.minDepth(i) {
			s.strokes = append(s.strokes, i)
			depths[255*p.depth(i)/tone]++
		}
	}
	strongest := 255
	for n := 0; n < len(s.strokes)/5; strongest-- { // a signature or an adjacent caption does not decide
		if n < wordCells {
			s.deepest = strongest
		}
		n += depths[strongest]
	}
	switch {
	case e.Inverted:
	case s.darker: // black print must not raise the limit, but noise would become specks that pass for decimal points
		s.faintest = max(scannedStroke/2, min(2*s.medianDepth(), strongest/2))
		if s.paper > palestTint && !e.adjusted { // on a screenshot, anything fainter may have been painted over
			s.faintest = max(s.faintest, faintStroke)
		}
	default:
		s.faintest = max(scannedStroke/2, strongest/5)
	}
	s.strokes = slices.DeleteFunc(s.strokes, func(i int) bool { return p.depth(i) <= s.minDepth(i) })
	return s
}

// medianDepth returns the depth on white of the image's typical cell, which is usually blank paper.
func (s *scan) medianDepth() int {
	depths := newGrid(s.tone.w, s.tone.h, 0)
	for _, i := range s.cells {
		depths.v[i] = uint8(255 * max(s.depth(i), 0) / max(int(s.tone.v[i]), 1))
	}
	_, median, _ := depths.deciles(s.cells)
	return median
}

// isGraphPaper reports whether the image's texture consists mostly of level and upright lines.
func (s *scan) isGraphPaper() bool {
	votes := 0
	for run := range slices.Chunk(s.cells, len(s.cells)/samples+1) {
		i := run[0]
		grain, sums := int(s.grain.v[i]), s.sumCell(i)
		if grain > sameTone/2 {
			votes += cmp.Compare(2*sums.lineDepth(s.cell(i).Dx(), s.cell(i).Dy())+1, grain)
		}
	}
	return votes > samples/10
}

// minDepth returns the depth that ink exceeds in cell i. On graph paper, the major lines do.
func (s *scan) minDepth(i int) int {
	if s.minor > 0 {
		return max(faintStroke, s.minor*3/2)
	}
	return max(s.faintest*int(s.tone.v[i])/255, 3*int(s.grain.v[i]))
}

// isLost reports whether most strokes are writing, unlike those of a picture, and b lacks most of that writing.
func (s *scan) isLost(b *t4.Bitmap) bool {
	const minCells = 200 // a few words
	written, lost := 0, 0
	for run := range slices.Chunk(s.strokes, len(s.strokes)/samples+1) {
		isWriting, isKept := s.compare(b, run[0])
		if isWriting {
			written += len(run)
			if !isKept {
				lost += len(run)
			}
		}
	}
	return 2*written > len(s.strokes) && 2*lost > written && lost > max(minCells, len(s.cells)/100)
}

// compare examines the 3 mm around cell i. Writing has thin, dark strokes in several directions, on an even
// background. It is kept if its correlation with b is over 0.7, or if it is a texture and b has dots for it.
func (p *page) compare(b *t4.Bitmap, i int) (isWriting, isKept bool) {
	c, margin := p.cell(i), image.Pt(cellWidth, 2*p.blockHeight)
	box := image.Rectangle{c.Min.Sub(margin), c.Max.Add(margin)}.Intersect(p.bounds().Inset(margin.Y))
	var n, sum, squares, cubes, xx, yy, xy, black, inked int64
	low, high := 255, 0 // of the background
	for y := box.Min.Y; y < box.Max.Y; y++ {
		row, below, grounds := p.Row(y), p.Row(y+p.rowsPerDot()), p.background.row(y/p.blockHeight)
		for x := box.Min.X + y%3; x < box.Max.X; x += 3 { // every third diagonal
			v, ground := int64(row[x]), int(grounds[x/blockWidth])
			dx, dy := int64(row[x+2])-v, int64(below[x])-v
			xx, yy, xy = xx+dx*dx, yy+dy*dy, xy+dx*dy
			n, sum, squares, cubes = n+1, sum+v, squares+v*v, cubes+v*v*v
			low, high = min(low, ground), max(high, ground)
			if isInk(b, image.Pt(x, y)) {
				black, inked = black+1, inked+v
			}
		}
	}
	variance, cov := n*squares-sum*sum, black*sum-n*inked
	// Ink covers the smaller part of paper, which skews the greys. Those of noise are symmetrical.
	skewed := 3*n*sum*squares-n*n*cubes-2*sum*sum*sum > variance*int64(math.Sqrt(float64(variance)))/4
	return skewed && 8*(xx*yy-xy*xy) > (xx+yy)*(xx+yy) && 3*(high-low) < p.depth(i),
		cov > 0 && (p.texture.v[i] >= faintStroke || 2*cov*cov > variance*black*(n-black))
}

// findBroadAreas returns, for the cells in and beside a redaction, large letter or picture, the grey at which it begins:
// a tenth below the paper around it. Unlike uneven light, such an area has an edge.
func (s *scan) findBroadAreas(grounds grid) grid {
	const reach = 40 // cells
	tones, limits := newGrid(s.tone.w, s.tone.h, 0), newGrid(s.tone.w, s.tone.h, 0)
	for _, i := range s.cells {
		at := s.cell(i).Min
		tones.v[i] = min(grounds.row(at.Y)[at.X], s.tone.v[i], uint8(s.paper))
	}
	around, beside := tones.dilate(reach, reach).erode(reach, reach).withoutValleys(), tones.dilate(3, 3)
	isDarker := func(i int, paper grid) bool { return tones.v[i] > 0 && tones.v[i] < paper.v[i]-paper.v[i]/10 }
	for _, area := range tones.mask(func(i int) bool { return isDarker(i, around) }).regions(nil) {
		if slices.ContainsFunc(area, func(i int) bool { return isDarker(i, beside) }) {
			for _, i := range area {
				limits.v[i] = around.v[i] - around.v[i]/10
			}
		}
	}
	return limits.dilate(1, 1)
}

// findLines returns the pixels with only their level, and only their upright lines of at least 8 mm. These are a grid
// if they make up most strokes, unlike lines that strike out words.
func (s *scan) findLines(pixels grid) (level, upright grid, isGrid bool) {
	level = pixels.erode(0, 1).dilate(4*cellWidth, 0).erode(4*cellWidth, 0)
	upright = pixels.erode(1, 0).dilate(0, 8*s.blockHeight).erode(0, 8*s.blockHeight)
	rows, columns, votes := level.erode(0, 2*s.blockHeight), upright.erode(cellWidth, 0), 0
	for _, i := range s.strokes {
		k := s.cell(i).Min.Y*s.Width + s.cell(i).Min.X
		votes += cmp.Compare(int(s.tone.v[i])-int(min(rows.v[k], columns.v[k])), s.depth(i)/2)
	}
	return level, upright, votes > 0
}

// redraw applies a local threshold. The background is a closing over 2 mm, and ink is whatever reaches 45 % of
// the greatest depth within 0.5 mm. Broad or nearly black areas are neither lightened nor searched for strokes.
// A grid that is paler than the writing is dotted, and no longer counts as strokes. Otherwise white paper only gains
// ink. Unless the sender has asked, it gains none in or beside a block of black text, where a piece of a line could pass for a dash.
func (s *scan) redraw(b *t4.Bitmap) {
	const dotPitch = 5
	pixels, grounds := s.packed(), s.packed()
	for y := range s.Height {
		copy(grounds.row(y), pixels.around(y)) // noise would lighten the background
	}
	grounds = grounds.dilate(cellWidth, 2*s.blockHeight).erode(cellWidth, 2*s.blockHeight)
	inks, nearby := pixels.erode(blockWidth, s.blockHeight), s.darkest.erode(4, 4).dilate(3, 3)
	level, upright, hasGrid := s.findLines(pixels)
	broad, isWhite := s.findBroadAreas(grounds), s.paper > palestTint
	var dots []image.Point
	dotted := map[int]bool{} // by cell
	for _, i := range s.cells {
		least := s.minDepth(i)
		for at := range s.pixels(s.cell(i)) {
			k := at.Y*s.Width + at.X
			v, ground := int(pixels.v[k]), int(grounds.v[k])
			depth := ground - int(inks.v[k])
			isDot := level.v[k] <= upright.v[k] && at.X%dotPitch == 0 || level.v[k] > upright.v[k] && at.Y%dotPitch == 0
			isStroke := depth > least && ground-v > max(s.minor, depth*45/100)
			isGrid := hasGrid && 5*(ground-int(min(level.v[k], upright.v[k]))) > 3*(ground-v) && 255*(ground-v) < s.deepest*ground*2/3
			switch {
			case isWhite && !s.darker && nearby.v[i] < half && (s.minor == 0 || !isGrid):
			case ground < int(broad.v[i]) && 2*ground >= s.paper:
			case 2*v < s.paper:
				setInk(b, at)
			case ground < nearlyBlack:
			case isStroke && !isGrid:
				setInk(b, at)
			default:
				if !isWhite || isGrid && ground-v > sameTone && ground-v < wideStroke {
					clearInk(b, at)
				}
				if isStroke && ground-v > depth*2/3 && isDot {
					dots, dotted[i] = append(dots, at), true
				}
			}
		}
	}
	for _, at := range s.clearOfText(b, dots, cellWidth) {
		setInk(b, at)
	}
	s.strokes = slices.DeleteFunc(s.strokes, func(i int) bool { return dotted[i] })
}
