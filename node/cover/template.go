// Package cover renders fax cover pages from a template that an administrator can edit.
//
// Each template line is a directive with its arguments. Names in braces are replaced by
// values from the submission. A template is validated as strictly as the settings, and can
// only place text, rules and a logo.
package cover

import (
	_ "embed"
	"fmt"
	"image"
	"strconv"
	"strings"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/node/imaging/lettering"
)

// Limits on a template.
const (
	MaxTemplate = 64 << 10 // bytes
	MaxLines    = 500
)

// Limits on font sizes in points and lengths in millimetres.
const (
	minSize   = 5
	maxLength = 200
	maxMargin = 60
	maxRule   = 5
)

// Template is a parsed cover page layout.
type Template struct {
	margin float64 // mm, on all sides
	items  []item
	logo   image.Image // converted; nil for none
	footer string
}

// item is one directive of a template.
type item struct {
	line  int // line number in the file
	kind  kind
	size  float64 // mm; points for setFont; the alignment for logo
	bold  bool
	label string
	parts []part
}

type kind int

const (
	setFont kind = iota
	setColumn
	space
	rule
	text
	row
	logo
)

// part is literal text or a field name.
type part struct {
	words string
	field string
}

//go:embed standard.cover
var standard string

// Standard returns the built-in template.
func Standard() (*Template, error) { return builtIn("en") }

// Parse parses file, the text of a cover template. The error lists every problem, prefixed
// with name and the line number.
func Parse(name, file string) (*Template, error) {
	if len(file) > MaxTemplate {
		return nil, fmt.Errorf("the cover page template %s has %d bytes; a template has at most %d", name, len(file), MaxTemplate)
	}
	if !utf8.ValidString(file) {
		return nil, fmt.Errorf("the cover page template %s is not UTF-8", name)
	}
	lines := strings.Split(strings.TrimPrefix(file, "\ufeff"), "\n")
	if len(lines) > MaxLines {
		return nil, fmt.Errorf("the cover page template %s has %d lines; a template has at most %d", name, len(lines), MaxLines)
	}
	t := &Template{margin: 20}
	var problems []string
	for i, line := range lines {
		if line = strings.TrimSpace(line); line == "" || line[0] == ';' {
			continue
		}
		if err := t.parseLine(i+1, line); err != nil {
			problems = append(problems, fmt.Sprintf("%s:%d: %v", name, i+1, err))
		}
	}
	if len(problems) > 0 {
		return nil, fmt.Errorf("%s", strings.Join(problems, "\n"))
	}
	if len(t.items) == 0 {
		return nil, fmt.Errorf("the cover page template %s is empty", name)
	}
	return t, nil
}

func (t *Template) parseLine(number int, line string) (err error) {
	word, rest, _ := strings.Cut(line, " ")
	rest = strings.TrimSpace(rest)
	it := item{line: number}
	switch word {
	case "margin":
		t.margin, err = length(rest, maxMargin)
		return err
	case "column":
		it.kind = setColumn
		it.size, err = length(rest, maxLength)
	case "space":
		it.kind = space
		it.size, err = length(rest, maxLength)
	case "rule":
		if rest == "" {
			rest = "0.3"
		}
		it.kind = rule
		it.size, err = length(rest, maxRule)
	case "font":
		size, weight, _ := strings.Cut(rest, " ")
		it.kind = setFont
		if it.bold = weight == "bold"; weight != "" && !it.bold {
			return fmt.Errorf("the font directive takes a size in points, optionally followed by the word bold, not %.40q", weight)
		}
		it.size, err = strconv.ParseFloat(size, 64)
		if err != nil || !(it.size >= minSize && it.size <= lettering.MaxSize) {
			return fmt.Errorf("the font directive takes a size from %d to %d points, not %.40q", minSize, lettering.MaxSize, size)
		}
	case "logo":
		var known bool
		it.kind = logo
		if it.size, known = map[string]float64{"": 0, "left": 0, "center": 0.5, "right": 1}[rest]; !known {
			return fmt.Errorf("the logo directive takes left, center or right, not %.40q", rest)
		}
	case "text":
		it.kind = text
		it.parts, err = split(rest)
	case "row":
		label, value, ok := strings.Cut(rest, "|")
		if !ok {
			return fmt.Errorf("the row directive takes a label and a value, separated by |")
		}
		it.kind, it.label = row, strings.TrimSpace(label)
		it.parts, err = split(strings.TrimSpace(value))
	default:
		return fmt.Errorf("unknown directive %.40q; a line begins with margin, column, space, rule, font, text, row, logo or ;", word)
	}
	if err == nil {
		t.items = append(t.items, it)
	}
	return err
}

func length(s string, most float64) (float64, error) {
	v, err := strconv.ParseFloat(s, 64)
	if err != nil || !(v >= 0 && v <= most) { // also rejects NaN
		return 0, fmt.Errorf("%.40q is not a length from 0 to %v mm", s, most)
	}
	return v, nil
}

// split splits s into literal text and fields. {{ is a literal brace.
func split(s string) (parts []part, err error) {
	for s != "" {
		words, rest, ok := strings.Cut(s, "{")
		if words != "" {
			parts = append(parts, part{words: words})
		}
		if !ok {
			break
		}
		if after, brace := strings.CutPrefix(rest, "{"); brace {
			parts, s = append(parts, part{words: "{"}), after
			continue
		}
		name, after, closed := strings.Cut(rest, "}")
		if !closed {
			return nil, fmt.Errorf("unclosed { in the cover page template; write {{ for a literal brace")
		}
		if !isField(name) {
			return nil, fmt.Errorf("unknown field {%.40s}; the fields are %s", name, strings.Join(Fields(), " "))
		}
		parts, s = append(parts, part{field: name}), after
	}
	return parts, nil
}
