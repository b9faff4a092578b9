package reading

import "slices"

// inkLevel is the grey level below which a pixel counts as ink.
const inkLevel = 160

// likelyTurn estimates from the shape of the ink which clockwise turn makes the text upright. It
// returns 0 unless the evidence is clear. OCR must confirm the result.
func (g *greyImage) likelyTurn() int {
	const clearly = 1.2
	width, height := g.part.Dx(), g.part.Dy()
	if ratio(g.inkRuns(height, width, width, 1), g.inkRuns(width, 1, height, width)) > clearly {
		if g.turned(90).uprightness() < 1 {
			return 270
		}
		return 90
	}
	if g.uprightness() < 1/clearly {
		return 180
	}
	return 0
}

// ratio returns about a/b, and 1 if both are zero.
func ratio(a, b int) float64 { return float64(a+1) / float64(b+1) }

// inkRuns counts the runs of ink on a sample of the rows or columns, ignoring the gaps between
// letters. Text has about twice as many runs across its lines as along them.
func (g *greyImage) inkRuns(lines, lineStride, length, pixelStride int) (runs int) {
	const sample = 5
	pixels, letterGap := g.pixels(), g.dpi/16
	for line := 0; line < lines; line += sample {
		end := 0
		for i := range length {
			if pixels[line*lineStride+i*pixelStride] < inkLevel {
				if i >= end {
					runs++
				}
				end = i + letterGap
			}
		}
	}
	return runs
}

// uprightness is above 1 for upright Latin text, and below 1 for inverted text. Ascenders decide for
// lower case, and stems for capitals.
func (g *greyImage) uprightness() float64 { return g.ascenderRatio() * g.stemRatio() }

// ascenderRatio divides the ink above the lines of text by the ink below them.
func (g *greyImage) ascenderRatio() float64 {
	strip := g.dpi * 5 / 8                 // in so narrow a strip, skewed lines stay apart
	shortest, tallest := g.dpi/24, g.dpi/4 // of a line of text
	pixels, width := g.pixels(), g.part.Dx()
	var above, below int
	for left := 0; left+strip <= width; left += strip {
		var line []int // ink in each row of the current line
		for y := range g.part.Dy() {
			ink := 0
			for _, level := range pixels[y*width+left:][:strip] {
				if level < inkLevel {
					ink++
				}
			}
			if ink > 0 {
				line = append(line, ink)
				continue
			}
			if len(line) > shortest && len(line) < tallest {
				half := slices.Max(line) / 2 // the rows of the lower-case letters have more
				for i := 0; line[i] <= half; i++ {
					above += line[i]
				}
				for i := len(line) - 1; line[i] <= half; i-- {
					below += line[i]
				}
			}
			line = line[:0]
		}
	}
	return ratio(above, below)
}

// stemRatio divides the length of the straight left edges, as in B, E and R, by that of the straight right edges.
func (g *greyImage) stemRatio() float64 {
	const edgeWidth = 2 // pixels
	pixels, width, minLength := g.pixels(), g.part.Dx(), g.dpi/20
	var left, right int
	edges := make([]int, width) // length so far in each column; negative for a right edge
	for y := range g.part.Dy() {
		row := pixels[y*width:][:width]
		for x := edgeWidth; x < width; x++ {
			switch before, here := row[x-edgeWidth] < inkLevel, row[x] < inkLevel; {
			case before == here:
				edges[x] = 0
			case here:
				if edges[x] = max(edges[x], 0) + 1; edges[x] >= minLength {
					left++
				}
			default:
				if edges[x] = min(edges[x], 0) - 1; -edges[x] >= minLength {
					right++
				}
			}
		}
	}
	return ratio(left, right)
}
