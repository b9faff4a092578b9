package threshold

import (
	"image"
	"slices"

	"github.com/faxmesh/faxmesh/modem/t4"
)

// A stamp or watermark has wide, grey strokes that cross darker ink. As shading it would vanish, because shading
// keeps far from text, and in black it would cover that text. So it gets a dot pattern of its own.

// Widths of a shape in pixels.
const (
	narrowStroke = 7  // a narrower one may be bold type, and needs the densest pattern
	broadStroke  = 40 // a broader, dark one is a figure
)

// stampReach is the greatest distance between the parts of a stamp, in blocks.
const stampReach = 16

// shape is a connected area of tinted blocks.
type shape struct {
	blocks   []int
	grey     int  // the median
	width    int  // of its strokes in pixels, too low by up to a block
	length   int  // of its strokes, in multiples of their width; 0 if they may be cells
	crossed  int  // blocks with darker ink
	outline  int  // its length in sides of blocks
	entered  int  // the part of the outline where darker ink continues outside, as text does and specks do not
	solid    bool // it is one dark character, and any darker ink is its own
	reversed bool // it may be the fill behind white text, and is never lightened
	letter   bool // it is bent or slanted, unlike highlighter and shaded cells
}

// findTints returns a mask of the blocks that may belong to a stamp, and the grey behind each. Shaded rows and
// columns are too long for a letter, and count as background.
func (p *page) findTints(photoMask grid) (tinted, behind grid) {
	const halfRow, halfColumn = 30, 50                   // blocks
	behind = p.dark.dilate(halfRow, 2).erode(halfRow, 2) // not p.light, which has the fringes of JPEG
	columns := p.dark.dilate(2, halfColumn).erode(2, halfColumn)
	tinted = newGrid(behind.w, behind.h, 0)
	for i := range p.light.between(nearlyBlack, 255-sameTone) {
		behind.v[i] = min(behind.v[i], columns.v[i])
		if int(behind.v[i])-int(p.light.v[i]) > sameTone && photoMask.v[p.cellOf(i)] == 0 {
			tinted.v[i] = 255
		}
	}
	return tinted, behind
}

// findFlats returns a mask of the flat, grey blocks outside photographs. Ordinary text has none.
func (p *page) findFlats(photoMask grid) grid {
	flats := newGrid(p.light.w, p.light.h, 0)
	for i := range p.light.between(nearlyBlack, 255-sameTone) {
		if p.light.v[i]-p.dark.v[i] < faintStroke && photoMask.v[p.cellOf(i)] == 0 {
			flats.v[i] = 255
		}
	}
	return flats
}

// findPlateaus returns the centres of flat, grey strokes that are too narrow to cover every block on their way.
// It searches around flats, but not in enlarged images, where black text has such strokes too.
func (p *page) findPlateaus(flats, enlarged grid) (plateaus []image.Point) {
	for i, near := range flats.dilate(stampReach, stampReach).v {
		palest := int(p.wide.v[i]) - faintStroke
		if near == 0 || enlarged.v[i] != 0 || int(p.dark.v[i]) > palest {
			continue
		}
		for at := range p.pixels(p.block(i).Intersect(p.bounds().Inset(1))) {
			v := int(p.Row(at.Y)[at.X])
			if v >= nearlyBlack && v <= palest && p.isPlateau(at) {
				plateaus = append(plateaus, at)
			}
		}
	}
	return plateaus
}

// isPlateau reports whether the eight neighbours of a pixel have its grey, unlike those on the edge of a stroke.
func (p *page) isPlateau(at image.Point) bool {
	for k := range 9 {
		if abs(int(p.Row(at.Y + k/3 - 1)[at.X+k%3-1])-int(p.Row(at.Y)[at.X])) > sameTone {
			return false
		}
	}
	return true
}

// measureShape describes the shape that consists of blocks. It returns false if the shape is no tint, but
// the haze within blurred text or the edge of dark ink. open holds the grey of the
// lightest area nearby that is wider than a stroke of text.
func (p *page) measureShape(blocks []int, behind, open grid) (shape, bool) {
	const minSide, maxGlyph = 4, 100 // blocks; a longer outline may include blurred text
	flat := slices.DeleteFunc(slices.Clone(blocks), func(i int) bool {
		return p.light.v[i]-p.dark.v[i] >= min(behind.v[i]-p.light.v[i], wideStroke)
	})
	if len(flat) == 0 {
		return shape{}, false
	}
	low, median, high := p.dark.deciles(flat)
	s, ink := shape{blocks: blocks, grey: median}, uint8(low*3/4)
	isEvenInk := median < lightPaper && high-median <= sameTone // unlike a shadow; grey text is darker only where it overlaps
	var box image.Rectangle
	area, outline := 0, 0 // in blocks and their sides
	slanted, meetsInk := 0, false
	ruled, enclosed := 0, 0 // the parts of the outline along ink, and along thin light strokes
	for _, i := range blocks {
		edge := uint8((s.grey + int(behind.v[i])) / 2)
		if p.light.v[i] > edge {
			continue
		}
		area++
		box = box.Union(p.block(i))
		if p.dark.v[i] < ink {
			s.crossed++
		}
		if p.isSlantedEdge(i, s.grey, int(behind.v[i])) {
			slanted++
		}
		for _, k := range [...]int{i - 1, i + 1, i - behind.w, i + behind.w} {
			if k >= 0 && k < len(behind.v) && p.light.v[k] > edge {
				outline++
				beyond := min(max(3*k-2*i, 0), len(behind.v)-1) // two blocks further out
				outside := max(p.dark.v[k], p.dark.v[beyond])
				isGreyText := isEvenInk && p.dark.v[i] < ink && max(outside, p.dark.v[(k+beyond)/2]) < behind.v[i]/4*3
				if (outside < ink || isGreyText) && p.light.v[beyond] > edge {
					s.entered++
					meetsInk = meetsInk || outside < ink
				}
				if min(p.dark.v[i], p.dark.v[k]) < ink {
					ruled++
				} else if open.v[k] <= edge {
					enclosed++
				}
			}
		}
	}
	// The mean width of a shape is twice its area over its outline. That of a rectangle is at least half its side.
	s.width = 2 * blockWidth * area / max(outline-ruled/3, 1) // text frays the outline
	s.length = outline * outline / max(4*area, 1)
	// Adjacent table cells are bent too, but have no slanted edges, and are wider or longer than the strokes of an E.
	if 50*slanted < outline && (s.width > broadStroke/2 || s.length > 20) {
		s.length = 0
	}
	side := min(box.Dx()/blockWidth, box.Dy()/p.blockHeight)
	isBent := side >= minSide && 5*area <= outline*side
	isFill := s.width >= broadStroke && low < half // a dark figure
	isGround := slices.ContainsFunc(flat, func(i int) bool { return p.ground.v[i] <= p.light.v[i]+sameTone })
	s.reversed = isGround && 5*enclosed > outline-ruled || isBent && p.isLabel(box, s.grey)
	s.letter = isBent && !isFill && !s.reversed && 2*enclosed <= outline-ruled && 6*len(flat) >= len(blocks)
	s.outline = outline
	s.solid = isBent && !isGround && s.grey < lightPaper && !meetsInk && s.width > blockWidth && outline < maxGlyph
	return s, s.grey >= nearlyBlack
}

// isSlantedEdge reports whether block i is a step in the sharp outline of a tint, away from ink. The corner
// of a rectangle is none.
func (p *page) isSlantedEdge(i, grey, ground int) bool {
	const maxRun = 3 // blocks to the next step
	w, quarter := p.dark.w, (ground-grey)/4
	if i <= maxRun*w || i+maxRun*w+1 >= len(p.dark.v) {
		return false
	}
	inside := func(k int) bool { return int(p.light.v[k]) <= grey+2*quarter }
	ends := func(d int) bool {
		return !inside(i+d) && int(min(p.dark.v[i], p.dark.v[i+d], p.dark.v[i+2*d])) >= grey-quarter-sameTone &&
			int(max(p.light.v[i+d], p.light.v[i+2*d]))-int(p.dark.v[i]) >= 3*quarter
	}
	for _, d := range [...]image.Point{{-1, -w}, {1, -w}, {-1, w}, {1, w}} {
		for run := 1; run <= maxRun && ends(d.X) && ends(d.Y); run++ {
			if inside(i+d.X-run*d.Y) || inside(i+d.Y-run*d.X) {
				return true
			}
		}
	}
	return false
}

// isLabel reports whether box is larger than a small letter, and has the given grey or ink in almost every block.
func (p *page) isLabel(box image.Rectangle, grey int) bool {
	const minBlocks = 100
	all, blank := 0, 0
	for y := box.Min.Y; y < box.Max.Y; y += p.blockHeight {
		for _, v := range p.dark.v[p.blockAt(box.Min.X, y):p.blockAt(box.Max.X, y)] {
			all++
			if int(v) > (grey+255)/2 {
				blank++
			}
		}
	}
	return all >= minBlocks && 50*blank < all
}

// findStamps returns the shapes of all stamps: adjacent letters that cross text, and what has their grey around them.
// Of letters that cross no text, it returns the solid ones.
func (p *page) findStamps(tinted, behind grid) (found, solid []shape) {
	const minLength = 20 // about two letters
	const maxGap = 64    // blocks of outline for each stroke of text; the shadow of a crease meets fewer
	open := p.dark.erode(1, 0).dilate(4, 3)
	for i := range p.dark.erode(1, 1).between(0, nearlyBlack) {
		open.v[i] = 255 // dense text leaves no such area, but is no sign of white text
	}
	shapes, letters := map[int]shape{}, newGrid(behind.w, behind.h, 0) // shapes by their first block
	for _, blocks := range tinted.regions(nil) {
		s, ok := p.measureShape(blocks, behind, open)
		if !ok {
			continue
		}
		shapes[blocks[0]] = s
		if s.letter {
			letters.set(blocks, 255)
		}
	}
	if letters.isAll(0) {
		return nil, nil
	}
	words := letters.dilate(stampReach, stampReach)
	for _, s := range shapes {
		words.set(s.blocks, 255)
	}
	for _, word := range words.regions(nil) {
		word = slices.DeleteFunc(word, func(i int) bool { return shapes[i].blocks == nil })
		var greys []int
		length, crossed, widths, bare := 0, 0, 0, 0
		for _, i := range word {
			s := shapes[i]
			if s.letter && min(s.length, s.crossed) > 0 {
				length += min(s.length, s.crossed) // a heading may just touch a line
				crossed += s.crossed
				greys = append(greys, s.grey)
				widths += s.crossed * s.width
				bare += s.outline - maxGap*s.entered
			}
		}
		if length < minLength || bare > 0 {
			greys = nil // no text crosses the word
		}
		for _, i := range word {
			s := shapes[i]
			if slices.ContainsFunc(greys, func(grey int) bool { return abs(s.grey-grey) <= sameTone }) {
				s.width = min(widths/crossed, s.width*3/2) // one pattern for all, except much narrower shapes
				found = append(found, s)
			} else if s.solid {
				solid = append(solid, s)
			}
		}
	}
	return found, solid
}

// hasDot reports whether the shape's pattern is black at a pixel. Dots are slow to send, so wide strokes get
// fewer and longer ones. No dot is as large as a decimal point.
func (s shape) hasDot(at image.Point) bool {
	switch {
	case s.width < narrowStroke:
		return (at.X+at.Y)%2 == 0
	case s.width < broadStroke/2:
		return (at.X+2*at.Y)%4 == 0
	}
	return at.Y%3 == 0 && (at.X+2*at.Y)%4 < 2
}

// withoutText returns the page's pixels without thin strokes, except those around plateaus.
func (p *page) withoutText(plateaus []image.Point) grid {
	tint := p.packed().dilate(blockWidth/2, p.blockHeight/2).erode(blockWidth/2, p.blockHeight/2)
	for _, c := range plateaus {
		for at := range p.pixels(image.Rect(-2, -2, 3, 3).Add(c)) {
			tint.row(at.Y)[at.X] = max(p.Row(at.Y)[at.X], p.Row(c.Y)[c.X])
		}
	}
	return tint
}

// drawStamps redraws the stamps in b. The text that they cross stays black.
func (p page) drawStamps(b *t4.Bitmap, photoMask, enlarged grid) {
	flats := p.findFlats(photoMask)
	if p.zoom > 1 || flats.isAll(0) {
		return
	}
	plateaus := p.findPlateaus(flats, enlarged)
	p.light = p.light.clone() // in this copy of the page, a narrow stroke covers its blocks
	for _, at := range plateaus {
		p.light.v[p.blockAt(at.X, at.Y)] = p.Row(at.Y)[at.X]
	}
	tinted, behind := p.findTints(photoMask)
	shapes, solid := p.findStamps(tinted, behind)
	for _, s := range solid { // beside a speck, drawInk has taken them for highlighter
		for i, edge := range s.extent(behind) {
			pitch := int(enlarged.v[i]) // in an enlarged image, the counter of a 0 is as grey as the stem of a 1
			for at := range p.pixels(p.block(i)) {
				if int(p.Row(at.Y)[at.X]) < edge && (pitch == 0 || p.isStroke(at, pitch, int(p.ground.v[i]))) {
					setInk(b, at)
				}
			}
		}
	}
	if shapes == nil {
		return
	}
	tint := p.withoutText(plateaus)
	inks, dots := p.dark.erode(1, 1), make([][]image.Point, len(shapes))
	for k, s := range shapes {
		isCrossed := s.crossed > 0 || slices.ContainsFunc(s.blocks, func(i int) bool { return int(p.dark.v[i]) < s.grey*2/3 })
		for i, edge := range s.extent(behind) {
			for at := range p.pixels(p.block(i)) {
				tone := int(tint.row(at.Y)[at.X])
				if tone >= edge || tone < nearlyBlack {
					continue
				}
				tone = max(tone, s.grey)
				isText := tone-int(p.Row(at.Y)[at.X]) >= max(faintStroke, (tone-int(inks.v[i]))/4)
				if !isText && !s.reversed && (isCrossed || s.width > narrowStroke) {
					clearInk(b, at)
				}
				if s.hasDot(at) {
					dots[k] = append(dots[k], at)
				}
			}
		}
	}
	for k, s := range shapes {
		// A wide, pale watermark can spare the spaces between words, which helps OCR.
		dots[k] = p.clearOfText(b, dots[k], s.width*s.width/(288-s.grey))
	}
	spared := p.aroundPunctuation(b, tint)
	for _, at := range slices.Concat(dots...) {
		if !isInk(spared, at) {
			setInk(b, at)
		}
	}
}

// aroundPunctuation returns the surroundings of the points, commas and dashes in b, which a pattern would hide.
func (p *page) aroundPunctuation(b *t4.Bitmap, tint grid) *t4.Bitmap {
	ink, around := newGrid(p.Width, p.Height, 0), t4.NewBitmap(p.Width, p.Height)
	for at := range p.pixels(p.bounds()) {
		if isInk(b, at) && int(p.Row(at.Y)[at.X])+faintStroke < int(tint.row(at.Y)[at.X]) {
			ink.row(at.Y)[at.X] = 255
		}
	}
	margin := image.Pt(blockWidth, 2*p.blockHeight)
	for _, region := range ink.regions(nil) {
		var box image.Rectangle
		for _, i := range region {
			box = box.Union(image.Rect(0, 0, 1, 1).Add(image.Pt(i%ink.w, i/ink.w)))
		}
		if len(region) > p.blockHeight && box.Dy() <= margin.Y && box.Dx() <= 5*blockWidth {
			stipple(around, image.Rectangle{box.Min.Sub(margin), box.Max.Add(margin)}.Intersect(p.bounds()), 1)
		}
	}
	return around
}

// clearOfText returns the dots that are over margin pixels beside the ink of b. In dense text it narrows the
// margin until half of them remain.
func (p *page) clearOfText(b *t4.Bitmap, dots []image.Point, margin int) []image.Point {
	margin = min(max(margin, 1), 3*blockWidth)
	rows := (min(margin, blockWidth)*p.blockHeight + blockWidth/2) / blockWidth
	kept := slices.DeleteFunc(slices.Clone(dots), func(at image.Point) bool { return !isUniform(b, at.X, at.Y, margin, rows, 0) })
	if margin > 1 && 2*len(kept) < len(dots) {
		return p.clearOfText(b, dots, margin/2)
	}
	return kept
}

// extent returns the blocks in and beside the shape, each with the grey of the shape's edge.
func (s shape) extent(behind grid) map[int]int {
	edges := map[int]int{}
	for _, i := range s.blocks {
		edge := (s.grey + int(behind.v[i])) / 2
		for k := range 9 {
			beside := i + (k/3-1)*behind.w + k%3 - 1
			if beside >= 0 && beside < len(behind.v) {
				edges[beside] = max(edges[beside], edge)
			}
		}
	}
	return edges
}
