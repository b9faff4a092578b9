package htmltext

import (
	"cmp"
	"regexp"
	"strconv"
	"strings"

	"golang.org/x/net/html"
)

// list numbers the items of an ol or ul element.
type list struct {
	kind       string // as the type attribute: 1, a, A, i or I; "-" for bullets, "none" for no marker
	next, step int
}

var listKinds = map[string]string{
	"decimal": "1", "decimal-leading-zero": "1", "lower-alpha": "a", "lower-latin": "a", "upper-alpha": "A", "upper-latin": "A",
	"lower-roman": "i", "upper-roman": "I", "disc": "-", "circle": "-", "square": "-", "none": "none",
}

// literalMarker matches a marker that Outlook spells out, such as "a) ".
var literalMarker = regexp.MustCompile(`list-style-type:\s*["']([\w().]{1,10}) ?["']`)

// kindOf returns the list numbering style that an element's CSS or type attribute selects,
// or "".
func kindOf(n *html.Node, d declarations) string {
	for word := range strings.FieldsSeq(d["list-style-type"]) {
		if kind := listKinds[word]; kind != "" {
			return kind
		}
	}
	if kind := value(n, "type"); len(kind) == 1 && strings.Contains("1aAiI", kind) {
		return kind
	}
	return ""
}

func newList(n *html.Node, d declarations) *list {
	l := &list{kind: "-", next: 1, step: 1}
	if n.Data == "ol" {
		l.kind = "1"
	}
	l.kind = cmp.Or(kindOf(n, d), l.kind)
	if has(n, "reversed") {
		l.next, l.step = 0, -1
		for item := range n.ChildNodes() {
			if item.Type == html.ElementNode && item.Data == "li" {
				l.next++
			}
		}
	}
	if start, err := strconv.ParseInt(value(n, "start"), 10, 32); err == nil {
		l.next = int(start)
	}
	return l
}

// marker returns the marker of the next item. An item outside a list gets a bullet.
func (l *list) marker(item *html.Node, d declarations) string {
	if l == nil {
		return "- "
	}
	if v, err := strconv.ParseInt(value(item, "value"), 10, 32); err == nil {
		l.next = int(v)
	}
	n := l.next
	l.next += l.step
	if own := literalMarker.FindStringSubmatch(value(item, "style")); own != nil {
		return own[1] + " "
	}
	number := strconv.Itoa(n)
	kind := cmp.Or(kindOf(item, d), l.kind)
	switch {
	case kind == "none":
		return "  "
	case kind == "-":
		return "- "
	case strings.EqualFold(kind, "a") && n > 0:
		for number = ""; n > 0; n = (n - 1) / 26 {
			number = string(rune('a'+(n-1)%26)) + number
		}
	case strings.EqualFold(kind, "i") && n > 0 && n < 4000:
		number = roman(n)
	}
	if kind == "A" || kind == "I" {
		number = strings.ToUpper(number)
	}
	return number + ". "
}

func roman(n int) (s string) {
	numerals := strings.Fields("m cm d cd c xc l xl x ix v iv i")
	for i, v := range []int{1000, 900, 500, 400, 100, 90, 50, 40, 10, 9, 5, 4, 1} {
		s += strings.Repeat(numerals[i], n/v)
		n %= v
	}
	return s
}
