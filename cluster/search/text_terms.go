package search

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

// The text of a fax is indexed as terms. A term is the rest of a word from its start or from a
// punctuation mark in it, folded and without punctuation: "DOB:12.03.61" has the terms dob120361,
// 120361, 0361 and 61. A search word matches the terms of which it is a prefix. Chinese and
// Japanese have no spaces, so there a term starts at every character and continues in the next word.
// A term also continues after a final hyphen, which may be a line break: "solu- tion" has solution and tion.
// It continues in the next group of a number too: "A 943 476" has a943476, 943476 and 476. Müller has
// the further term mueller, and a date has one that is the same in every notation.

// Lengths of terms, in bytes.
const (
	maxTerm   = 24 // the rest of a longer word is ignored
	minPrefix = 3  // a shorter search word matches only whole terms

	maxNumberPrefix = 3 // capitals before a number that may belong to it
)

// firstTerm is not greater than any term.
const firstTerm = "#"

// continuesNumber reports whether word may be the next group of a number that ends with previous.
func continuesNumber(previous, word string) bool {
	if previous == "" || word == "" {
		return false
	}
	last := previous[len(previous)-1]
	if isSeparator(word) {
		return isDigit(last)
	}
	return isDigit(word[0]) && (isDigit(last) || last == ')' || isSeparator(previous) ||
		len(previous) <= maxNumberPrefix && strings.Trim(previous, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "")
}

func isSeparator(word string) bool { return word == "-" || word == "/" }

func isWordChar(r rune) bool { return unicode.IsLetter(r) || unicode.IsDigit(r) || unicode.IsMark(r) }

// isPlain reports whether a word consists of ASCII letters and digits.
func isPlain(word string) bool {
	for _, c := range []byte(word) {
		if lower := c | 0x20; (lower < 'a' || lower > 'z') && (c < '0' || c > '9') {
			return false
		}
	}
	return word != ""
}

// Hyphenated reports whether a word ends in a hyphen, and so may continue on the next line.
func Hyphenated(word string) bool {
	last, size := utf8.DecodeLastRuneInString(word)
	if last != '-' && last != '\u2010' && last != '\u00ad' {
		return false
	}
	last, _ = utf8.DecodeLastRuneInString(word[:len(word)-size])
	return isWordChar(last)
}

func unspaced(r rune) bool {
	return r >= 0x2e80 && (r == 'ー' || unicode.In(r, unicode.Han, unicode.Hiragana, unicode.Katakana))
}

// termOf returns the term to look up for a normalized search word, or "" if it has no letter or digit.
func termOf(word string) string {
	term := strings.Join(strings.FieldsFunc(word, func(r rune) bool { return !isWordChar(r) }), "")
	return term[:min(len(term), maxTerm)]
}

// termMatches reports whether a term of a text matches the result of termOf.
func termMatches(term []byte, wanted string) bool {
	if len(wanted) >= minPrefix && len(term) > len(wanted) {
		term = term[:len(wanted)]
	}
	return string(term) == wanted
}

// eachTerm calls fn for each term in words. from[i] is the index of the word that supplied
// term[i]. fn must not retain its arguments.
func eachTerm(words []string, fn func(term []byte, from []int)) {
	eachSpelledTerm(words, fn)
	for n, word := range words {
		if !isPlain(word) && strings.ContainsAny(word, transcribedLetters) {
			eachSpelledTerm([]string{transcriptions.Replace(strings.ToLower(word))}, func(term []byte, _ []int) { fn(term, slices.Repeat([]int{n}, len(term))) })
		}
	}
	eachDate(words, func(d date, first, last int) {
		term := []byte(d.term())
		from := slices.Repeat([]int{last}, len(term))
		for i := range min(last-first, len(from)) {
			from[i] = first + i
		}
		fn(term, from)
	})
}

// eachSpelledTerm is eachTerm for the terms that consist of the words' own letters.
func eachSpelledTerm(words []string, fn func(term []byte, from []int)) {
	var run []byte // the letters and digits of a word, or of adjacent words without spacing
	var from, starts []int
	flush := func() {
		for i, start := range starts {
			end := min(len(run), start+maxTerm)
			fn(run[start:end], from[start:end])
			// Short words and near matches need whole terms, such as Li in Li-Wang.
			if i+1 < len(starts) && starts[i+1] < end && (starts[i+1]-start < minPrefix || 'a' <= run[start] && run[start] <= 'z') {
				fn(run[start:starts[i+1]], from[start:starts[i+1]])
			}
			// A letter that is misread as punctuation splits such a term, as in Gro&mann-Weber.
			if i+2 < len(starts) && starts[i+2] < end && starts[i+2]-start >= minPrefix && 'a' <= min(run[start], run[starts[i+1]]) && run[start] <= 'z' {
				fn(run[start:starts[i+2]], from[start:starts[i+2]])
			}
		}
		run, from, starts = run[:0], from[:0], starts[:0]
	}
	previous := ' '
	for n, word := range words {
		continued := n > 0 && (Hyphenated(words[n-1]) || continuesNumber(words[n-1], word))
		if continued {
			previous = ' '
		}
		if !continued && isPlain(word) { // most words are, and need no Unicode tables
			flush()
			for _, c := range []byte(word) {
				run, from = append(run, c|0x20), append(from, n) // in lower case; digits have that bit
			}
			starts, previous = append(starts, 0), 'a'
			continue
		}
		for i, r := range likeness.Shape(word) {
			if i == 0 && !continued && !(unspaced(previous) && unspaced(r)) {
				flush()
				previous = ' '
			}
			if isWordChar(r) {
				if !isWordChar(previous) || unspaced(previous) || unspaced(r) {
					starts = append(starts, len(run))
				}
				for run = utf8.AppendRune(run, r); len(from) < len(run); {
					from = append(from, n)
				}
			}
			previous = r
		}
	}
	flush()
}

// Hits returns, for each word of a page, the set of search words that match it. Bit i stands for
// search word i, and bit 63 also for all later ones.
func Hits(search string, words []string) []uint64 { return NewMarker(search, "").Hits(words) }
