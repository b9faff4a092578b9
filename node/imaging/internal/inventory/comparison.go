package inventory

import (
	"bytes"
	"index/suffixarray"
	"slices"
	"strings"
	"sync"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// comparison indexes the folded texts of a document's source and of its pages.
type comparison struct {
	wanted, drawn *suffixarray.Index
	words         []Word
	ends          []int           // of each word in drawn
	lacking       map[string]bool // a cache
}

func (t *Text) compare(words []Word, fold func(string) string) *comparison {
	c := &comparison{words: words, lacking: map[string]bool{"": false}}
	var source, pages []byte
	for _, w := range words {
		pages = append(pages, fold(w.Text)...)
		c.ends = append(c.ends, len(pages))
	}
	for _, passage := range t.Passages {
		source = append(append(source, fold(passage)...), 0)
	}
	c.wanted, c.drawn = suffixarray.New(source), suffixarray.New(pages)
	return c
}

// lacks reports whether a folded text occurs less often on the pages than in the source.
func (c *comparison) lacks(text string) bool {
	if _, ok := c.lacking[text]; !ok {
		c.lacking[text] = len(c.drawn.Lookup([]byte(text), -1)) < len(c.wanted.Lookup([]byte(text), -1))
	}
	return c.lacking[text]
}

// pageOf returns the page on which a folded text ends, or 0 unless it occurs once.
func (c *comparison) pageOf(text string) int {
	if at := c.drawn.Lookup([]byte(text), 2); len(at) == 1 {
		i, _ := slices.BinarySearch(c.ends, at[0]+len(text))
		return c.words[i].Page
	}
	return 0
}

// spansPages reports whether a folded word begins at the end of a page and continues on the next, after the
// footer and header.
func (c *comparison) spansPages(word string) bool {
	const (
		minPart, maxLength = 3, 3000 // bytes; a Chinese paragraph has no spaces
		maxBetween         = 40      // words
		maxPlaces          = 20
	)
	for k := minPart; k <= len(word)-minPart && len(word) <= maxLength; k++ {
		for _, at := range c.drawn.Lookup([]byte(word[k:]), maxPlaces) {
			before, startsWord := slices.BinarySearch(c.ends, at)
			last, endsWord := slices.BinarySearch(c.ends, at+len(word)-k)
			for i := before; startsWord && endsWord && i >= max(0, before-maxBetween); i-- {
				if c.words[i].Page < c.words[last].Page && bytes.HasSuffix(c.drawn.Bytes()[:c.ends[i]], []byte(word[:k])) && !c.lacks(word[:k]) && !c.lacks(word[k:]) {
					return true
				}
			}
		}
	}
	return false
}

// listAbsent adds the words of the passages that the converter left out. Lines and pages break
// anywhere, so texts are compared without spaces. A word is absent if it occurs less often on the
// pages than in the passages: by itself, with each neighbour, and as a part of its passage.
func (t *Text) listAbsent(list *List, words []Word) {
	letters := t.compare(words, fold)
	lacks := letters.lacks
	// A letter from a fallback font, such as the μ of 50μg, is elsewhere in the text of a PDF. With separate
	// accents, any accented letter may be.
	ascii := sync.OnceValue(func() *comparison { return t.compare(words, foldASCII) })
	decomposed := slices.ContainsFunc(t.Passages, hasCombining)
	scattered := func(word string) bool {
		if strings.ContainsFunc(word, func(r rune) bool { return r > unicode.MaxASCII && lacks(fold(string(r))) }) {
			return false
		}
		rest := foldASCII(word)
		return decomposed && hasCombining(norm.NFD.String(word)) || len(rest) > 1 && rest != fold(word) && !ascii().lacks(rest)
	}
	reported := map[string]bool{}
	for _, passage := range t.Passages {
		if reported[passage] || !lacks(fold(passage)) {
			continue
		}
		reported[passage] = true
		if strings.ContainsFunc(passage, func(r rune) bool { return unicode.Is(unicode.Arabic, r) }) {
			passage = strings.ReplaceAll(passage, "-", " ") // the parts of 2012-2015 run from right to left (UAX #9, W2)
		}
		all := slices.DeleteFunc(strings.Fields(passage), func(w string) bool { return fold(w) == "" })
		span := func(from, to int) string { return strings.Join(all[max(from, 0):min(to, len(all))], " ") }
		// The text of a neighbouring cell may come between the lines of a word that wraps at its hyphen.
		wraps := func(i int) bool {
			const maxWord = 60 // bytes
			for k, r := range all[i][:min(len(all[i]), maxWord)] {
				if r == '-' && !lacks(fold(span(i-1, i)+all[i][:k])) && !lacks(fold(all[i][k:]+span(i+1, i+2))) && i > 0 {
					return true
				}
			}
			return false
		}
		absent := func(i int) bool {
			return lacks(fold(all[i])) && lacks(fold(span(i-1, i+1))) && lacks(fold(span(i, i+2))) && !scattered(all[i]) && !wraps(i) && !letters.spansPages(fold(all[i]))
		}
		for i := 0; i < len(all); i++ {
			from := i
			for i < len(all) && absent(i) {
				i++
			}
			if i > from {
				list.addOn(letters.pageOf(fold(span(from-3, from))), CutText, "") // the pages do not show these words
			}
		}
	}
}

func hasCombining(text string) bool {
	return strings.ContainsFunc(text, func(r rune) bool { return 0x300 <= r && r <= 0x36F })
}

// Uncovered lists the legible phrases among words that shown, the text that the author saw, lacks.
func Uncovered(words []Word, shown string) []Item {
	var list List
	seen := suffixarray.New([]byte(fold(shown)))
	list.addPhrases(HiddenText, words, func(w Word) bool {
		text := fold(w.Text)
		return (w.Ink == Legible || w.Ink == Dark) && text != "" && seen.Lookup([]byte(text), 1) == nil
	})
	return list.Items
}

// linearScripts are the scripts whose letters a PDF stores in the order in which they are typed.
var linearScripts = []*unicode.RangeTable{unicode.Latin, unicode.Greek, unicode.Cyrillic, unicode.Han, unicode.Hiragana, unicode.Katakana, unicode.Hangul}

// fold reduces text to the letters and digits that survive typesetting: without case, accents and
// ligatures.
func fold(text string) string {
	return strings.Map(func(r rune) rune {
		if '0' <= r && r <= '9' || unicode.In(r, linearScripts...) {
			return unicode.ToUpper(r)
		}
		return -1
	}, sharpS.Replace(norm.NFKD.String(text)))
}

var sharpS = strings.NewReplacer("ß", "ss", "ẞ", "ss")

// foldASCII is like fold, but keeps only the characters that every font has.
func foldASCII(text string) string {
	return fold(strings.Map(func(r rune) rune { return min(r, unicode.MaxASCII) }, text))
}
