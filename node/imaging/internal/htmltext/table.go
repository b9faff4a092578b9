package htmltext

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

const (
	separator      = " | "
	tightSeparator = "|"  // for a table that is otherwise too wide
	maxSpan        = 1000 // the HTML limit on colspan
	maxTitle       = 40   // columns of a heading that is repeated in each record
	fewWrapped     = 10   // rows for each that wraps
)

// cell is a non-empty table cell.
type cell struct {
	column, span int
	content      *flow
}

// table holds the non-empty cells of each row in column order.
type table struct {
	rows        [][]cell
	least, most []int  // width of each column
	separator   string // between columns
}

// spanned is a cell that continues in the rows below.
type spanned struct {
	rows, span int
	text       bool
}

// table adds an HTML table to the output. A one-column table is treated as page layout, and
// its cells become ordinary blocks.
func (b *builder) table(n *html.Node, s style) {
	b.endLine(false)
	t := &table{separator: separator}
	var footer [][]cell
	b.tables++
	outer, number := b.fills, b.tables
	b.fills = nil
	for group := range n.ChildNodes() {
		if group.Type != html.ElementNode {
			continue
		}
		switch d, shown := b.display(group); {
		case !shown:
		case group.Data == "caption":
			b.block(group, s.inherit(group.Data, d))
		case group.Data == "tfoot":
			footer = append(footer, b.rows(group, s.inherit(group.Data, d))...)
		default:
			t.rows = append(t.rows, b.rows(group, s.inherit(group.Data, d))...)
		}
	}
	t.rows = append(t.rows, footer...)
	// A table that holds other tables only arranges the page.
	b.Coloured = b.Coloured || b.tables == number && len(t.rows) > 1 && hasColouredCells(b.fills)
	b.fills = outer
	if t.measure(); len(t.least) > 1 {
		b.flow.gap = true
		b.flow.add(t)
		b.flow.gap = true
		return
	}
	for _, row := range t.rows {
		b.flow.add(row[0].content)
	}
}

// rows returns the non-empty rows of a row group.
func (b *builder) rows(group *html.Node, s style) (rows [][]cell) {
	above := map[int]spanned{} // by first column
	for tr := range group.ChildNodes() {
		if tr.Type != html.ElementNode || tr.Data != "tr" || b.cellsLeft < 0 {
			continue
		}
		if d, shown := b.display(tr); shown {
			if row := b.row(tr, s.inherit("tr", d), above); len(row) > 0 {
				rows = append(rows, row)
			}
		}
	}
	return rows
}

// row returns the cells of table row tr, or nil if tr has no content of its own. rowSpans
// holds, by column, the cells that extend down from earlier rows. Such cells show "(as
// above)", since a blank would suggest no value.
func (b *builder) row(tr *html.Node, s style, rowSpans map[int]spanned) (row []cell) {
	column, own, mixed := 0, false, b.hasMixedFills(tr, s)
	var fills []colour
	skipSpanned := func() {
		for c := rowSpans[column]; c.rows > 0; c = rowSpans[column] {
			if c.text {
				ditto := &flow{}
				ditto.add(paragraph{text: "(as above)"})
				row = append(row, cell{column, c.span, ditto})
			}
			column += c.span
		}
	}
	for td := range tr.ChildNodes() {
		if td.Type != html.ElementNode || td.Data != "td" && td.Data != "th" {
			continue
		}
		d, shown := b.display(td)
		if !shown {
			continue
		}
		skipSpanned()
		texts, tables, inner := b.texts, b.tables, s.inherit(td.Data, d)
		fills = append(fills, inner.fill)
		c := cell{column, span(td, "colspan"), b.flowOf(td, inner)}
		c.content.trimIndents()
		if name := inner.fill.signal(); name != "" && mixed && inner.fill != s.fill && b.tables == tables && !isThin(d) {
			c.content.add(newParagraph("["+name+"]", false))
		}
		if len(c.content.boxes) > 0 {
			row, own = append(row, c), true
		}
		if rows := span(td, "rowspan"); rows > 1 {
			rowSpans[column] = spanned{rows, c.span, b.texts > texts}
		}
		column += c.span
	}
	last := -1
	for first, c := range rowSpans {
		if c.rows > 0 {
			last = max(last, first)
		}
	}
	b.cellsLeft -= len(rowSpans) + max(0, last-column)
	for ; column <= last; column++ {
		skipSpanned()
	}
	for first, c := range rowSpans {
		if c.rows--; c.rows > 0 {
			rowSpans[first] = c
		} else {
			delete(rowSpans, first)
		}
	}
	if !own {
		return nil
	}
	b.fills = append(b.fills, fills)
	return row
}

func span(td *html.Node, name string) int {
	n, err := strconv.Atoi(value(td, name))
	if err == nil && n == 0 && name == "rowspan" { // to the end of the row group
		return maxNodes
	}
	if name == "colspan" {
		n = min(n, maxSpan)
	}
	return max(n, 1)
}

// measure removes the columns in which no cell starts and computes the column widths.
func (t *table) measure() {
	var starts []int
	for _, row := range t.rows {
		for _, c := range row {
			starts = append(starts, c.column)
		}
	}
	slices.Sort(starts)
	starts = slices.Compact(starts)
	t.least, t.most = slices.Repeat([]int{1}, len(starts)), slices.Repeat([]int{1}, len(starts))
	var wide []cell
	for _, row := range t.rows {
		for i := range row {
			c := &row[i]
			first, _ := slices.BinarySearch(starts, c.column)
			end, _ := slices.BinarySearch(starts, c.column+c.span)
			if i+1 < len(row) { // invalid tables have overlapping cells
				next, _ := slices.BinarySearch(starts, row[i+1].column)
				end = min(end, next)
			}
			if c.column, c.span = first, end-first; c.span == 1 {
				t.widen(*c)
			} else {
				wide = append(wide, *c)
			}
		}
	}
	for _, c := range wide {
		t.widen(c)
	}
}

// widen enlarges the last column that a cell spans until the cell fits.
func (t *table) widen(c cell) {
	end := c.column + c.span
	t.least[end-1] += max(0, c.content.least-t.total(t.least[c.column:end]))
	t.most[end-1] += max(0, c.content.most-t.total(t.most[c.column:end]))
	t.most[end-1] = max(t.most[end-1], t.least[end-1])
}

// total returns the width of adjacent columns with their separators.
func (t *table) total(widths []int) int {
	n := (len(widths) - 1) * len(t.separator)
	for _, w := range widths {
		n += w
	}
	return n
}

func (t *table) widths() (least, most int) { return t.total(t.least), t.total(t.most) }

func (t *table) lines(columns int) (out []string) {
	spare := columns - t.total(t.least)
	if spare < 0 && t.separator != tightSeparator {
		tight := &table{rows: t.rows, separator: tightSeparator}
		tight.measure()
		return tight.lines(columns)
	}
	if spare < 0 {
		return t.records(columns)
	}
	widths := slices.Clone(t.least)
	for grown := true; grown; {
		grown = false
		for i := range widths {
			if spare > 0 && widths[i] < t.most[i] {
				widths[i]++
				spare, grown = spare-1, true
			}
		}
	}
	rows, wrapped := make([][]string, len(t.rows)), 0
	for i, row := range t.rows {
		if rows[i] = t.rowLines(row, widths); len(rows[i]) > 1 {
			wrapped++
		}
	}
	// Without rules, a wrapped cell would read as another row. They would double the length of a list
	// in which few rows wrap, so only those rows get them.
	ruled := wrapped*fewWrapped > len(rows)
	for i, lines := range rows {
		if i > 0 && (ruled || len(lines) > 1 || len(rows[i-1]) > 1) {
			out = append(out, strings.Repeat("-", t.total(widths)))
		}
		out = append(out, lines...)
	}
	return out
}

func (t *table) rowLines(row []cell, widths []int) (out []string) {
	type slot struct {
		width int
		lines []string
	}
	var slots []slot
	height, several := 0, len(row) > 1
	for column := 0; column < len(widths); {
		if len(row) == 0 || row[0].column != column {
			slots = append(slots, slot{width: widths[column]})
			column++
			continue
		}
		s := slot{width: t.total(widths[column : column+row[0].span])}
		var empty map[int]int
		if several { // they align a dose with its drug in the next cell
			empty = row[0].content.dropped
		}
		s.lines = row[0].content.spacedLines(s.width, empty)
		slots, height = append(slots, s), max(height, len(s.lines))
		column, row = column+row[0].span, row[1:]
	}
	for y := range height {
		parts := make([]string, len(slots))
		for i, s := range slots {
			if y < len(s.lines) {
				parts[i] = s.lines[y]
			}
			parts[i] += strings.Repeat(" ", max(0, s.width-widthOf(parts[i])))
		}
		out = append(out, strings.TrimRight(strings.Join(parts, t.separator), " "))
	}
	return out
}

// records lays out a table that is too wide as a list. Each row becomes a block with one
// line per cell, labelled with the column's number and heading.
func (t *table) records(columns int) (out []string) {
	titles := map[int]string{}
	for y, row := range t.rows {
		out = append(out, fmt.Sprintf("Row %d", y+1))
		for _, c := range row {
			label := fmt.Sprintf("  column %d%s: ", c.column+1, titles[c.column])
			if c.span > 1 {
				label = fmt.Sprintf("  columns %d-%d: ", c.column+1, c.column+c.span)
			}
			n := widthOf(label)
			lines := (&indented{label, strings.Repeat(" ", n), c.content}).lines(columns)
			if y == 0 && c.span == 1 && len(lines) == 1 && c.content.most <= maxTitle {
				titles[c.column] = " (" + strings.TrimPrefix(lines[0], label) + ")"
			}
			out = append(out, lines...)
		}
	}
	return out
}
