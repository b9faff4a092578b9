// Package fineprint measures very small type in the pixels of a page, without reading it.
//
// It divides the page into narrow columns and counts the strokes that each row of a column crosses.
// A line of type is a band of rows with many strokes between rows with none. Its strokes are
// taller than they are apart, unlike the dots of a leader or a halftone, and the background shows
// between them, unlike the ripples of a scanned rule.
package fineprint

import (
	"bytes"
	"slices"
)

const (
	columnWidth = 4  // mm
	minContrast = 24 // grey levels between a stroke and its background
	minStrokes  = 4  // in a column
	maxGap      = 1  // strokes in a row between two lines: a table's rule
)

// Meter collects the rows of a page.
type Meter struct {
	width, step int     // of the columns, in pixels
	rowHeight   float64 // mm
	maxRows     int     // of a line, without ascenders
	columns     []band  // the open band of each column
	lines       []line
}

// segment summarizes one row of a column.
type segment struct{ strokes, darkest, lightest uint8 }

// band is a run of segments with strokes.
type band []segment

// line is a band that may be type.
type line struct{ column, rows, strokes int }

// NewMeter returns a Meter for rows of width pixels, with the given pixels per mm. It examines every
// nth column for lines whose letters, without ascenders, are at most height mm high.
func NewMeter(width int, across, down, height float64, nth int) *Meter {
	m := &Meter{width: max(1, int(columnWidth*across)), rowHeight: 1 / down, maxRows: int(height * down)}
	m.step = nth * m.width
	m.columns = make([]band, (width+m.step-m.width)/m.step)
	return m
}

// Add appends a row of grey pixels.
func (m *Meter) Add(row []uint8) {
	for i, open := range m.columns {
		pixels := row[i*m.step:][:m.width]
		if len(open) > 2*m.maxRows { // too tall for a line, so only its end matters
			if summarize(pixels, maxGap+1).strokes <= maxGap {
				m.columns[i] = open[:0]
			}
		} else if s := summarize(pixels, len(pixels)); s.strokes > maxGap {
			m.columns[i] = append(open, s)
		} else if len(open) > 0 {
			if l, ok := open.line(); ok && l.rows <= m.maxRows {
				l.column = i
				m.lines = append(m.lines, l)
			}
			m.columns[i] = open[:0]
		}
	}
}

// summarize counts the dark or light strokes in pixels, up to limit.
func summarize(pixels []uint8, limit int) segment {
	if bytes.Equal(pixels[1:], pixels[:len(pixels)-1]) {
		return segment{}
	}
	first := int(pixels[0])
	start := slices.IndexFunc(pixels, func(p uint8) bool { return uint(int(p)-first+minContrast/2) > minContrast })
	if start < 0 {
		return segment{}
	}
	// While the greys fall, flip inverts them, so that every turn is a peak.
	edges, peak, flip := 1, 0, 0
	if int(pixels[start]) < first {
		flip = 255
	}
	darkest, lightest := first, first
	for _, p := range pixels[start:] {
		v := int(p) ^ flip
		if peak = max(peak, v); peak-v <= minContrast {
			continue
		}
		darkest, lightest = min(darkest, peak^flip), max(lightest, peak^flip)
		peak, flip = v^255, flip^255
		if edges++; edges == 2*limit {
			break
		}
	}
	return segment{uint8(edges / 2), uint8(min(darkest, peak^flip)), uint8(max(lightest, peak^flip))}
}

// line measures b without its sparse outer rows, which hold ascenders and descenders.
func (b band) line() (l line, ok bool) {
	fewest := int(b[0].strokes)
	for _, s := range b {
		l.strokes, fewest = max(l.strokes, int(s.strokes)), min(fewest, int(s.strokes))
	}
	core := b
	for 2*int(core[0].strokes) < l.strokes {
		core = core[1:]
	}
	for 2*int(core[len(core)-1].strokes) < l.strokes {
		core = core[:len(core)-1]
	}
	from, to := uint8(0), uint8(255) // the greys that all rows share
	for _, s := range core {
		from, to = max(from, s.darkest), min(to, s.lightest)
	}
	l.rows = len(core)
	regular := l.strokes-fewest <= 1 // hatching, or the ticks of a scale
	return l, !regular && l.strokes >= minStrokes && l.rows > 1 && len(b) <= 2*l.rows && from < to
}

// Length returns the total length in mm of the lines whose letters are distinct.
func (m *Meter) Length() int {
	const minRows, maxTexture = 4, 4
	distinct := m.length(minRows, 1)
	if distinct*maxTexture < m.length(0, 0) { // some rows of a halftone look like type by chance
		return 0
	}
	return distinct
}

// BlurredLength is like Length for pixels that are too coarse for the letters. It includes some textures.
func (m *Meter) BlurredLength() int {
	const minHeight, minAspect = 0.3, 0.7
	return m.length(int(minHeight/m.rowHeight)+1, minAspect)
}

// length adds up the lines of at least minRows rows whose strokes are at least aspect times as high
// as they are apart. It returns 0 unless some lie above each other: the microprint of a cheque is only a rule.
func (m *Meter) length(minRows int, aspect float64) (total int) {
	const minStack = 3
	stacks, highest := make([]int, len(m.columns)), 0
	for _, l := range m.lines {
		if h := float64(l.rows) * m.rowHeight; l.rows >= minRows && h*float64(l.strokes) >= aspect*columnWidth {
			stacks[l.column]++
			total, highest = total+columnWidth, max(highest, stacks[l.column])
		}
	}
	if highest < minStack {
		return 0
	}
	return total
}
