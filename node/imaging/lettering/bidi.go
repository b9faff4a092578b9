package lettering

import (
	"cmp"
	"slices"

	uax9 "github.com/go-text/typesetting/bidi"
	"golang.org/x/text/unicode/bidi"
	"golang.org/x/text/unicode/norm"
)

// mirrored maps brackets and comparison signs to their right-to-left forms.
var mirrored = map[rune]rune{'(': ')', ')': '(', '[': ']', ']': '[', '{': '}', '}': '{', '<': '>', '>': '<', '«': '»', '»': '«',
	'‹': '›', '›': '‹', '≤': '≥', '≥': '≤', '≦': '≧', '≧': '≦', '⩽': '⩾', '⩾': '⩽', '≪': '≫', '≫': '≪'}

// Visual reorders a line from logical to visual order: right-to-left runs are reversed,
// except for numbers within them. It implements UAX 9 for a left-to-right line without
// explicit directional formatting.
func Visual(line string) string { return VisualAs(line, false) }

// RightToLeft reports whether the first letter of text is written from right to left.
func RightToLeft(text string) bool {
	for _, r := range text {
		if p, _ := bidi.LookupRune(r); p.Class() == bidi.L || p.Class() == bidi.R || p.Class() == bidi.AL {
			return p.Class() != bidi.L
		}
	}
	return false
}

// VisualAs is like Visual for a line of a paragraph with the given direction.
func VisualAs(line string, rightToLeft bool) string {
	runes := []rune(norm.NFC.String(line))
	var out []rune
	for _, run := range visualRuns(runes, rightToLeft) {
		if run.IsLeftToRight() {
			out = append(out, runes[run.Start:run.End]...)
			continue
		}
		for _, r := range slices.Backward(runes[run.Start:run.End]) {
			out = append(out, cmp.Or(mirrored[r], r))
		}
	}
	return string(out)
}

// visualRuns divides a line into runs of one direction, and orders them from left to right.
func visualRuns(line []rune, rightToLeft bool) (runs []uax9.Run) {
	direction := uax9.LeftToRight
	if rightToLeft {
		direction = uax9.RightToLeft
	}
	plain := slices.Clone(line)
	for i, r := range plain {
		if class := classOf(r); class == bidi.B || class >= bidi.Control { // Segment would stop at the end of a paragraph
			plain[i] = ' '
		}
	}
	all := new(uax9.Paragraph).Segment(plain, direction)
	for i := range all.NumRuns() {
		run := all.Run(i)
		if run.Level > 1 && !rightToLeft { // Segment joins a number after right-to-left text with the text that follows
			end := run.Start + numberLength(plain[run.Start:run.End])
			if end < run.End {
				runs = append(runs, uax9.Run{Start: run.Start, End: end, Level: run.Level})
				run.Start, run.Level = end, 0
			}
		}
		runs = append(runs, run)
	}
	for start, end := 0, 0; start < len(runs); start = end + 1 {
		for end = start; end < len(runs) && runs[end].Level > 0; {
			end++
		}
		slices.Reverse(runs[start:end])
	}
	return runs
}

// numberLength returns the length of the number at the start of text, with signs such as %.
func numberLength(text []rune) (n int) {
	for i, r := range text {
		switch classOf(r) {
		case bidi.EN, bidi.AN, bidi.ET:
			n = i + 1
		case bidi.CS, bidi.ES:
		default:
			return n
		}
	}
	return n
}

func classOf(r rune) bidi.Class {
	p, _ := bidi.LookupRune(r)
	return p.Class()
}
