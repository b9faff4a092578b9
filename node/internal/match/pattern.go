package match

import (
	"fmt"
	"strconv"
	"strings"
)

// RangeMark separates the first and last value of a range.
const RangeMark = ".."

// A Pattern matches a value that starts with Prefix. If open is set, anything may follow;
// otherwise the rest must be as long as first and lie between first and last.
type Pattern struct {
	Prefix      string
	open        bool
	first, last string
}

// Text returns the pattern for a literal value, or for a prefix if value ends in *.
func Text(value string) (p Pattern) {
	p.Prefix, p.open = strings.CutSuffix(value, "*")
	return p
}

// Parse is like Text, but also accepts a range of digits, FIRST..LAST.
func Parse(value string) Pattern {
	first, last, isRange := strings.Cut(value, RangeMark)
	if !isRange {
		return Text(value)
	}
	common := 0
	for common < min(len(first), len(last)) && first[common] == last[common] {
		common++
	}
	return Pattern{Prefix: first[:common], first: first[common:], last: last[common:]}
}

// Matches reports whether p matches value, character by character.
func (p Pattern) Matches(value string) bool {
	rest, ok := strings.CutPrefix(value, p.Prefix)
	if !ok || p.open {
		return ok && value != ""
	}
	return len(rest) == len(p.first) && p.first <= rest && rest <= p.last && strings.Trim(rest, "0123456789") == ""
}

// endingIn returns the only value of p that ends in tail, if tail covers all digits in which the
// values differ.
func (p Pattern) endingIn(tail string) (value string, ok bool) {
	head := len(p.Prefix) + len(p.first) - len(tail)
	if head < 0 || head > len(p.Prefix) {
		return "", false
	}
	value = p.Prefix[:head] + tail
	return value, p.Matches(value)
}

// Expand returns the values of a valid range, or nil if there are more than limit. Any other value
// stands for itself.
func Expand(value string, limit int) (values []string) {
	p := Parse(value)
	if p.first == "" && limit > 0 {
		value, _, _ = strings.Cut(value, RangeMark)
		return []string{value}
	}
	first, _ := strconv.Atoi(p.first) // fails only if the last does
	last, err := strconv.Atoi(p.last)
	if err != nil || last-first >= limit {
		return nil
	}
	for i := range last - first + 1 {
		values = append(values, fmt.Sprintf("%s%0*d", p.Prefix, len(p.first), first+i))
	}
	return values
}
