package threshold

// brightenDimText whitens thin grey or coloured strokes within a flat, nearly black panel, such as a pasted
// screenshot in dark mode. Strokes that are nearly black themselves stay. It reports whether it changed a pixel.
func (p *page) brightenDimText() (changed bool) {
	const (
		maxPanel, flatRange = 64, 3
		minPanel            = 1000 // blocks
		minLift, maxDim     = 56, 200
		reach               = 8 // blocks: half the height of a line
	)
	var flat []int
	for i := range p.light.between(0, maxPanel) {
		if p.light.v[i]-p.dark.v[i] <= flatRange {
			flat = append(flat, i)
		}
	}
	if len(flat) < minPanel {
		return false
	}
	panel := newGrid(p.dark.w, p.dark.h, 0) // its grey plus 1
	for _, i := range flat {
		panel.v[i] = p.light.v[i] + 1
	}
	panel = panel.erode(4, 0).dilate(reach+4, reach).erode(reach, reach)
	peaks, solid := p.light.dilate(2, 2), p.dark.erode(1, 1).dilate(3, 3)
	for i := range panel.between(1, maxPanel+1) {
		ground, peak := int(panel.v[i])-1, int(peaks.v[i])
		if peak < max(nearlyBlack, ground+minLift) || peak > maxDim || int(solid.v[i]) > ground+sameTone {
			continue
		}
		x0, y0 := i%panel.w*blockWidth, i/panel.w*p.blockHeight
		for y := y0; y < min(y0+p.blockHeight, p.Height); y++ {
			row := p.Row(y)[x0:min(x0+blockWidth, p.Width)]
			for x, v := range row {
				if lift := int(v) - ground; lift > sameTone {
					row[x], changed = uint8(ground+lift*(255-ground)/(peak-ground)), true
				}
			}
		}
	}
	return changed
}
