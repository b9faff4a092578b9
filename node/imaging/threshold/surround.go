package threshold

import "bytes"

// findSurround returns the mask of the empty background, such as a desk, around a
// photographed sheet. It returns false unless that background runs along three edges of the
// image. The mask excludes writing and objects beside the sheet, with a margin.
func (p *page) findSurround(sheet []int) (grid, bool) {
	inside := p.hull(sheet)
	lightest := p.light.halve(allWhite)
	empty := p.tone.mask(func(i int) bool {
		return inside.v[i] == 0 && int(lightest.v[i])-int(p.darkest.v[i]) <= p.surroundNoise(i)
	})
	edges, border := empty.sides(), newGrid(empty.w, empty.h, 0)
	for _, side := range edges {
		border.set(side, 255)
	}
	surround := newGrid(empty.w, empty.h, 0)
	for _, region := range empty.regions(func(from, to int) bool { return abs(int(p.tone.v[from])-int(p.tone.v[to])) <= 2*sameTone }) {
		if border.count(region) > 0 {
			surround.set(region, 255)
		}
	}
	seen := 0
	for _, side := range edges {
		if surround.count(side)*10 >= len(side)*6 {
			seen++
		}
	}
	if seen < 3 {
		return grid{}, false
	}
	rim := inside.dilate(2, 2)
	objects := rim.mask(func(i int) bool { return rim.v[i] == 0 && surround.v[i] == 0 })
	lines := objects.dilate(1, 1) // joins the letters of a word
	for _, object := range lines.regions(nil) {
		if objects.count(object) < 4 { // a speck
			objects.set(object, 0)
		}
	}
	// A small light area among other objects is part of a scene, such as a sign beside people.
	// The dark areas of a scene are not a background: they may be clothes or hair.
	area := bytes.Count(inside.v, []uint8{255})
	if area*4 < len(inside.v) && bytes.Count(objects.v, []uint8{255})*8 > area {
		return grid{}, false
	}
	// Ornaments around a perfectly even sheet, on a background without grain, are a designed border.
	grainy := surround.mask(func(i int) bool { return surround.v[i] != 0 && lightest.v[i]-p.darkest.v[i] > 2 })
	if low, _, high := p.tone.deciles(sheet); high-low <= 2 && !objects.isAll(0) && 2*bytes.Count(grainy.v, []uint8{255}) < bytes.Count(surround.v, []uint8{255}) {
		return grid{}, false
	}
	objects = objects.dilate(3, 3)
	near := surround.dilate(2, 2)
	return rim.mask(func(i int) bool {
		return near.v[i] != 0 && objects.v[i] == 0 && (inside.v[i] == 0 || p.depth(i) <= p.surroundNoise(i))
	}), true
}

// surroundNoise returns the highest contrast that does not count as writing in cell i (1 mm
// square) outside a photographed sheet.
func (p *page) surroundNoise(i int) int { return min(max(32, 2*p.noise(i)), 64) }

// hull returns a mask of the cells (1 mm squares) in sheet, plus all cells between two of them
// in a row or column.
func (p *page) hull(sheet []int) grid {
	w, h := p.tone.w, p.tone.h
	paper, hull := newGrid(w, h, 0), newGrid(w, h, 0)
	paper.set(sheet, 255)
	fill := func(first, last, step int) {
		for first <= last && paper.v[first] == 0 {
			first += step
		}
		for first <= last && paper.v[last] == 0 {
			last -= step
		}
		for i := first; i <= last; i += step {
			hull.v[i] = 255
		}
	}
	for y := range h {
		fill(y*w, y*w+w-1, 1)
	}
	for x := range w {
		fill(x, (h-1)*w+x, w)
	}
	return hull
}

// clearSurround whitens the area that the mask surround covers, except for strokes darker than
// their background.
func (p *page) clearSurround(surround grid) {
	for i, is := range surround.v {
		if is == 0 {
			continue
		}
		noise := p.surroundNoise(i)
		for at := range p.pixels(p.cell(i)) {
			if int(p.Row(at.Y)[at.X]) >= int(p.ground.v[p.blockAt(at.X, at.Y)])-noise {
				p.Row(at.Y)[at.X] = 255
			}
		}
	}
}
