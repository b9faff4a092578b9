package match

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/node/numbering"
)

// maxExtension is the length of the longest called number that is taken for a PBX extension.
const maxExtension = 5

// Blocks are the numbers that ring a trunk: single numbers and ranges, without separators.
type Blocks []string

// Contain reports whether announced is certainly one of the numbers. An extension must be listed
// as such, because a few digits may end a longer number by chance.
func (b Blocks) Contain(announced string) bool {
	n := Announced(numbering.Place{}, announced)
	full, ok := b.find(n)
	return ok && (!n.isExtension() || full == n.forms[0])
}

// find returns the number in b that n stands for, in international form if that is known. It is
// the number that shares a form with n, or else the only one that ends in n's digits.
func (b Blocks) find(n Number) (full string, ok bool) {
	if n.forms == nil {
		return "", false
	}
	var ending []string
	read := n
	for _, block := range b {
		written := Parse(block)
		site := n.site
		if site.Country == "" { // either side may have the country code that the other lacks
			site = cmp.Or(numbering.PlaceOf(written.Prefix+written.first), numbering.PlaceOf(n.forms[len(n.forms)-1]))
		}
		if site != read.site {
			read = Announced(site, n.forms[0])
		}
		patterns := []Pattern{written}
		if len(written.Prefix+written.first) > maxExtension {
			patterns = Patterns(site, block)
		}
		fullest := patterns[len(patterns)-1]
		for _, p := range patterns {
			if i := slices.IndexFunc(read.forms, p.Matches); i >= 0 {
				return fullest.Prefix + read.forms[i][len(p.Prefix):], true
			}
		}
		if number, ok := fullest.endingIn(n.forms[0]); ok && !slices.Contains(ending, number) {
			ending = append(ending, number)
		}
	}
	if len(ending) != 1 {
		return "", false
	}
	return ending[0], true
}

func (n Number) isExtension() bool { return n.forms != nil && len(n.forms[0]) <= maxExtension }

// CalledOn interprets n as the called number of a call on a line with the given number and, for a
// trunk, blocks. If n stands for a number in the blocks, full is that number, which replaces all
// other readings. Otherwise full is "", and an extension may also be the last digits of a number
// that begins like the line's. The digits as announced always remain a form.
func (n Number) CalledOn(line Number, blocks Blocks) (called Number, full string) {
	if full, ok := blocks.find(n); ok && len(full) > maxExtension {
		return Number{n.site, []string{n.forms[0], full}}, full
	}
	if n.isExtension() && len(line.forms) > 1 {
		if own, digits := line.forms[1], n.forms[0]; strings.HasPrefix(own, "+") && len(own) > 2*len(digits) {
			n.forms = append(slices.Clip(n.forms), own[:len(own)-len(digits)]+digits)
		}
	}
	return n, ""
}

// maxBlockDigits is the number of final digits in which the numbers of one carrier's block differ.
const maxBlockDigits = 4

// Covers reports whether a canonical number is in b, or begins like the number of b's line.
func (b Blocks) Covers(number string, line Number) bool {
	stem := number[:max(0, len(number)-maxBlockDigits)]
	alike := func(form string) bool { return strings.HasPrefix(form, stem) && len(form) <= len(number) }
	return len(number) > maxExtension && b.Contain(number) || len(stem) > maxExtension && slices.ContainsFunc(line.forms, alike)
}
