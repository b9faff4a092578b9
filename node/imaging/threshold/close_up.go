package threshold

// fitCloseUp sets p.zoom. In a close-up, such as a photograph of a card, it removes the wide strokes from
// the background bg. They would otherwise pass for shading or photographs.
func (p *page) fitCloseUp(bg grid) {
	const maxZoom, usualStroke = 6, 3 // a factor, and pixels
	closed := func(zoom int) grid { return bg.dilate(2*zoom, 2*zoom).erode(2*zoom, 2*zoom) }
	strokes, widths := p.wideStrokes(closed(maxZoom))
	if strokes == nil {
		return
	}
	_, width, _ := widths.deciles(strokes)
	p.zoom = min(width/usualStroke, maxZoom)
	paper := closed(p.zoom)
	_, usual, _ := paper.deciles(strokes)
	for i, darkest := range paper.erode(2*p.zoom, 2*p.zoom).v {
		if int(darkest) >= usual*3/4 && paper.v[i]-darkest <= 2*sameTone && paper.v[i]-bg.v[i] > sameTone/2 { // not in a portrait
			bg.v[i] = paper.v[i]
		}
	}
}

// wideStrokes returns the blocks and widths of the soft-edged strokes of over 1 mm in a sample of rows. It
// returns none unless they are the majority, weighted by contrast.
func (p *page) wideStrokes(paper grid) (blocks []int, widths grid) {
	const minWidth, minStrokes, spacing = 8, 40, 5 // pixels, a number, and blocks
	nearby, widths, balance := p.dark.erode(4, 4), newGrid(paper.w, paper.h, 0), 0
	for r := 0; r*p.blockHeight < p.Height; r += spacing {
		row, grounds, inks := p.Row(r*p.blockHeight), paper.row(r), nearby.row(r)
		width := 0
		for x, v := range row {
			ground := int(grounds[x/blockWidth])
			depth := ground - int(inks[x/blockWidth])
			switch {
			case depth >= wideStroke && int(v) < ground-depth/2:
				width++
			case width >= minWidth && row[x-2] > row[x-3]:
				i := r*paper.w + x/blockWidth
				blocks, widths.v[i] = append(blocks, i), uint8(min(width, 255))
				balance, width = balance+depth*depth, 0
			case width > 0:
				balance, width = balance-depth*depth, 0
			}
		}
	}
	if balance <= 0 || len(blocks) < minStrokes {
		return nil, widths
	}
	return blocks, widths
}
