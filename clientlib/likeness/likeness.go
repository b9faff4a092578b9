// Package likeness says how like a name is to what somebody typed.
//
// Two forms of a text are compared. Its reading is what a person spells out:
// without regard to case, blanks and how accents are composed. Its look is what
// the eye makes of it: without accents, with letters of the same shape, as the
// Latin and the Cyrillic a, taken for one. What reads the same is the same;
// what only looks the same is to be asked about.
package likeness

import (
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// leastDigits is how many digits make words a number that is looked for.
const leastDigits = 3

// Words is what is looked for.
type Words struct {
	reading string
	look    string
	parts   []string // of the look, between blanks
	digits  string   // if the words are a number
}

// Look prepares words to be looked for.
func Look(words string) Words {
	w := Words{reading: Reading(words), look: Shape(words)}
	w.parts = strings.Fields(w.look)
	if d := fax.Digits(strings.TrimSpace(words)); fax.CheckNumber(strings.TrimSpace(words)) == nil && len(d) >= leastDigits {
		w.digits = strings.TrimPrefix(d, "+")
	}
	return w
}

// Empty reports whether there is nothing to look for.
func (w Words) Empty() bool { return len(w.parts) == 0 }

// Name is how like a name is; 0 is not at all.
func (w Words) Name(name string) fax.Likeness {
	if name == "" || w.Empty() {
		return 0
	}
	if w.reading == Reading(name) {
		return fax.Exact
	}
	look := Shape(name)
	switch {
	case look == w.look:
		return fax.Confused
	case w.begins(strings.Fields(look)):
		return fax.Begins
	case strings.Contains(look, w.look):
		return fax.Contains
	}
	return 0
}

// begins reports whether each part that is looked for begins a part of a name,
// in whatever order.
func (w Words) begins(parts []string) bool {
	for _, part := range w.parts {
		found := false
		for _, p := range parts {
			found = found || strings.HasPrefix(p, part)
		}
		if !found {
			return false
		}
	}
	return true
}

// Number is how like a telephone number is; 0 is not at all.
func (w Words) Number(number string) fax.Likeness {
	if w.digits == "" {
		return 0
	}
	digits := strings.TrimPrefix(fax.Digits(number), "+")
	switch {
	case digits == w.digits:
		return fax.Exact
	case strings.HasPrefix(digits, w.digits):
		return fax.Begins
	case strings.Contains(digits, w.digits):
		return fax.Contains
	}
	return 0
}

// Reading is a text as it is spelled out.
func Reading(s string) string {
	s = strings.Map(func(r rune) rune {
		if unicode.Is(unicode.Cf, r) { // as a blank of no width
			return -1
		}
		return r
	}, s)
	return fax.Fold(norm.NFC.String(strings.Join(strings.Fields(s), " ")))
}

// Shape is a text as it looks.
func Shape(s string) string {
	if !strings.ContainsFunc(s, func(r rune) bool { return r > unicode.MaxASCII || r == '`' }) { // as most are
		return strings.Join(strings.Fields(strings.ToLower(s)), " ")
	}
	var b strings.Builder
	for _, r := range fax.Fold(norm.NFKD.String(Reading(s))) {
		if unicode.Is(unicode.Mn, r) || unicode.Is(unicode.Cf, r) {
			continue
		}
		if same, is := shapes[r]; is {
			b.WriteString(same)
		} else {
			b.WriteRune(r)
		}
	}
	return strings.Join(strings.Fields(b.String()), " ")
}

// shapes are the small letters that look like others, and those that people
// write with others where the keyboard has none.
var shapes = map[rune]string{
	'ß': "ss", 'æ': "ae", 'œ': "oe", 'ø': "o", 'đ': "d", 'ð': "d", 'ł': "l", 'ħ': "h", 'ı': "i", 'ŧ': "t", 'þ': "th",
	// Cyrillic.
	'а': "a", 'в': "b", 'с': "c", 'ԁ': "d", 'е': "e", 'һ': "h", 'н': "h", 'і': "i", 'ј': "j", 'к': "k", 'м': "m", 'о': "o", 'р': "p", 'ԛ': "q",
	'ѕ': "s", 'т': "t", 'ԝ': "w", 'х': "x", 'у': "y", 'ү': "y",
	// Greek.
	'α': "a", 'β': "b", 'ε': "e", 'η': "h", 'ι': "i", 'κ': "k", 'μ': "m", 'ν': "n", 'ο': "o", 'ρ': "p", 'τ': "t", 'υ': "y", 'χ': "x", 'ζ': "z",
	// Apostrophes and dashes.
	'’': "'", '‘': "'", '`': "'", '´': "'", 'ʼ': "'", '‐': "-", '‑': "-", '‒': "-", '–': "-", '—': "-", '−': "-",
}
