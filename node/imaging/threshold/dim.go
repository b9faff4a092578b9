package threshold

import "slices"

// maxPanel is the lightest grey of a dark panel.
const maxPanel = 64

// brightenDimText whitens thin grey or coloured strokes within a flat, nearly black panel, such as a pasted
// screenshot in dark mode. Strokes that are nearly black themselves stay. It reports whether it changed a pixel.
func (p *page) brightenDimText() (changed bool) {
	const minLift, maxDim = 56, 200
	panels, found := p.darkPanels()
	if !found {
		return false
	}
	peaks, solid := p.light.dilate(2, 2), p.dark.erode(1, 1).dilate(3, 3)
	for i := range panels.between(1, maxPanel+1) {
		ground, peak := int(panels.v[i])-1, int(peaks.v[i])
		if peak < max(nearlyBlack, ground+minLift) || peak > maxDim || int(solid.v[i]) > ground+sameTone {
			continue
		}
		for at := range p.pixels(p.block(i)) {
			if lift := int(p.Row(at.Y)[at.X]) - ground; lift > sameTone {
				p.Row(at.Y)[at.X], changed = uint8(ground+lift*(255-ground)/(peak-ground)), true
			}
		}
	}
	return changed
}

// darkPanels returns for each block the grey of its panel plus 1, or 0. It leaves out narrow bands, whose
// letters would be brightened in part, and darker patches, which may be a translucent marker.
func (p *page) darkPanels() (panels grid, found bool) {
	const (
		flatRange = 3    // grey levels
		minBlocks = 1000 // flat ones
		reach     = 8    // blocks: half the height of a line
	)
	var flat []int
	for i := range p.light.between(0, maxPanel) {
		if p.light.v[i]-p.dark.v[i] <= flatRange {
			flat = append(flat, i)
		}
	}
	if len(flat) < minBlocks {
		return panels, false
	}
	panels = newGrid(p.dark.w, p.dark.h, 0)
	for _, i := range flat {
		panels.v[i] = p.light.v[i] + 1
	}
	panels = panels.erode(4, 0).dilate(reach+4, reach).erode(reach, reach)
	around, patches := panels.dilate(0, 2*reach).erode(0, 2*reach), newGrid(panels.w, panels.h, 0)
	patches.set(slices.DeleteFunc(flat, func(i int) bool { return p.light.v[i]+2*flatRange >= around.v[i] }), 255)
	exclude := func(mask grid) {
		for i, v := range mask.v {
			if v > 255-sameTone {
				panels.v[i] = 0
			}
		}
	}
	exclude(p.light.erode(2*reach, 0).dilate(2*reach, 0)) // the paper between bands
	panels = panels.erode(2*reach, 2*reach).dilate(2*reach, 2*reach)
	exclude(patches.dilate(reach, reach))
	return panels, !panels.isAll(0)
}
