package threshold

import "math/bits"

// Sizes in cells.
const (
	minFill    = 9  // a smaller patch of one grey is a detail of a photograph
	minPanel   = 30 // a patch that carries writing
	minPicture = 24 // graded cells of a photograph, away from its edges
)

// findPictures returns a mask of the page's photographs. A photograph is a connected area,
// other than paper, whose background varies gradually; tables, charts and highlighted text
// have flat fills.
func (p *page) findPictures(e exposure) grid {
	pictures := newGrid(p.tone.w, p.tone.h, 0)
	if p.tone.isAll(255) {
		return pictures
	}
	candidates := p.tone.mask(func(i int) bool { return int(p.tone.v[i]) < p.paperTone(i, e) })
	flat, panels := pictures.clone(), pictures.clone()
	for _, patch := range candidates.regions(p.continues) {
		if len(patch) < minFill {
			continue
		}
		low, _, high := p.tone.deciles(patch)
		even := high == low || e.onPaper && high-low <= 64
		if len(patch) >= minPanel && even && low >= nearlyBlack && p.isWritten(patch, 20, usualWriting) {
			candidates.set(patch, 0)
			panels.set(patch, 255)
		} else if high-low <= 2 || high-low <= sameTone && (e.adjusted || len(patch) >= 4*minPanel) {
			flat.set(patch, 255)
		}
	}
	// On paper, the streaks of a felt pen must not make it a photograph.
	darkest := uint8(sameTone)
	if e.onPaper {
		darkest = nearlyBlack
	}
	interior, nearFlat := candidates.erode(2, 2), flat.dilate(1, 1)
	for _, area := range candidates.regions(nil) {
		voters, graded := 0, 0
		for _, i := range area {
			if interior.v[i] != 0 && p.tone.v[i] >= darkest {
				voters++
				if nearFlat.v[i] == 0 {
					graded++
				}
			}
		}
		if graded >= minPicture && graded*5 >= voters {
			pictures.set(area, 255)
		}
	}
	// Include the highlights within a photograph, and the cells that its edge crosses.
	pictures = pictures.dilate(4, 4).erode(3, 3)
	for i, is := range panels.erode(1, 1).v {
		pictures.v[i] &^= is
	}
	return pictures
}

// findStrokes returns a mask of the blocks (0.5 mm squares) at or beside thin, high-contrast
// strokes, such as text on a photograph.
func (p *page) findStrokes() grid {
	const (
		contrast = 48
		certain  = 104 // even in a texture, which dense text may be taken for
	)
	behindLight := p.dark.erode(2, 2).dilate(2, 2)      // the background of light strokes
	unscreened := p.unscreened.dilate(1, 1).erode(4, 4) // away from printed halftones
	strokes := newGrid(p.dark.w, p.dark.h, 0)
	for first := 0; first < len(strokes.v); first += 8 {
		darks, lights := load(p.dark.v, first), load(p.light.v, first)
		found := exceeds(lights, darks, contrast*2/3-1) &^ less(lights, lowBits*half)
		if found == 0 {
			continue
		}
		found &= exceeds(load(p.background.v, first), darks, contrast-1) | exceeds(lights, load(behindLight.v, first), contrast-1)
		for ; found != 0; found &= found - 1 {
			i := min(first+bits.TrailingZeros64(found)/8, len(strokes.v)-1)
			depth, cell := max(int(p.background.v[i])-int(p.dark.v[i]), int(p.light.v[i])-int(behindLight.v[i])), p.cellOf(i)
			if depth >= 2*p.noise(cell) || depth >= certain && unscreened.v[cell] != 0 {
				strokes.v[i] = 255
			}
		}
	}
	return strokes.dilate(1, 1)
}
