package htmltext

import (
	"strings"

	"golang.org/x/text/unicode/norm"
	"golang.org/x/text/width"
)

// box is a block of content.
type box interface {
	// widths returns the width of the longest word and the width without any wrapping.
	widths() (least, most int)
	// lines lays out the content in a width of at least one column.
	lines(columns int) []string
}

// longWord is the length from which a word, such as a URL, may be broken to fit a column.
const longWord = 24

// widthOf returns the width of text in columns. East Asian characters take two.
func widthOf(text string) (n int) {
	for _, r := range text {
		n += runeWidth(r)
	}
	return n
}

func runeWidth(r rune) int {
	if r >= 0x1100 {
		if k := width.LookupRune(r).Kind(); k == width.EastAsianWide || k == width.EastAsianFullwidth {
			return 2
		}
	}
	return 1
}

// paragraph is text between two line breaks.
type paragraph struct {
	text string
	// keep is the page width if the text is preformatted. At that width it is not wrapped,
	// so that the caller can turn the page for a wide listing.
	keep int
}

func newParagraph(text string, pre bool) paragraph {
	if !pre {
		text = strings.TrimLeft(text, " ")
	}
	var b strings.Builder
	column := 0
	for _, r := range norm.NFC.String(strings.TrimRight(text, " \t\u00a0")) {
		if r == '\t' {
			b.WriteString("        "[column%8:])
			column = 0
			continue
		}
		b.WriteRune(r)
		column += runeWidth(r)
	}
	return paragraph{text: b.String()}
}

func (p paragraph) widths() (least, most int) {
	for word := range strings.SplitSeq(p.text, " ") {
		least = max(least, min(widthOf(word), longWord))
	}
	return least, widthOf(p.text)
}

func (p paragraph) lines(columns int) (out []string) {
	if columns == p.keep {
		return []string{p.text}
	}
	for text := p.text; text != ""; {
		end, space, used := len(text), 0, 0
		for i, r := range text {
			if r == ' ' {
				space = i
			}
			if used += runeWidth(r); used > columns && i > 0 {
				if end = i; space > 0 {
					end = space
				}
				break
			}
		}
		out = append(out, strings.TrimRight(text[:end], " "))
		text = strings.TrimLeft(text[end:], " ")
	}
	return out
}

// flow is a sequence of boxes.
type flow struct {
	boxes       []box
	gap         bool // an empty line precedes the next box
	least, most int

	typed   int         // empty lines that the author typed before the next box
	dropped map[int]int // those that boxes lacks, by the index that they precede
}

func (f *flow) add(b box) {
	if f.gap && len(f.boxes) > 0 {
		f.boxes, f.typed = append(f.boxes, nil), f.typed-1
	}
	if f.typed > 0 {
		if f.dropped == nil {
			f.dropped = map[int]int{}
		}
		f.dropped[len(f.boxes)] = f.typed
	}
	f.boxes, f.gap, f.typed = append(f.boxes, b), false, 0
	least, most := b.widths()
	f.least, f.most = max(f.least, least), max(f.most, most)
}

// trimIndents removes the no-break spaces with which authors centre the only line of a cell. They would count
// as one long word.
func (f *flow) trimIndents() {
	const maxIndent = 16 // a shorter one may mark a subordinate row
	if len(f.boxes) != 1 {
		return
	}
	if p, ok := f.boxes[0].(paragraph); ok && p.keep == 0 {
		if text := strings.TrimLeft(p.text, " \u00a0"); widthOf(p.text)-widthOf(text) > maxIndent {
			p.text = text
			f.boxes[0] = p
			f.least, f.most = p.widths()
		}
	}
}

func (f *flow) widths() (least, most int) { return f.least, f.most }

func (f *flow) lines(columns int) []string { return f.spacedLines(columns, nil) }

// spacedLines is like lines, with the given number of empty lines before the box at each index.
func (f *flow) spacedLines(columns int, empty map[int]int) (out []string) {
	for i, b := range f.boxes {
		out = append(out, make([]string, empty[i])...)
		if b == nil {
			out = append(out, "")
		} else {
			out = append(out, b.lines(columns)...)
		}
	}
	return out
}

// indented is a list item or a quotation: content with a prefix on each line.
type indented struct {
	first, rest string // of equal width; rest is ASCII
	content     *flow
}

func (in *indented) widths() (least, most int) {
	return in.content.least + len(in.rest), in.content.most + len(in.rest)
}

func (in *indented) lines(columns int) []string {
	if columns-len(in.rest) < max(in.content.least, 1) { // no room to indent further
		return append([]string{strings.TrimSpace(in.first)}, in.content.lines(columns)...)
	}
	out := in.content.lines(columns - len(in.rest))
	if len(out) == 0 {
		out = []string{""}
	}
	prefix := in.first
	for i, line := range out {
		out[i], prefix = strings.TrimRight(prefix+line, " "), in.rest
	}
	return out
}
