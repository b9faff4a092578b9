package search

import (
	"hash/maphash"
	"strings"
)

// numeric reports whether a text has nothing but what telephone numbers are written with.
func numeric(text string) bool { return strings.Trim(text, "0123456789+-/.() ") == "" }

// digitsOf are the digits of a number, without the (0) that is not dialled.
func digitsOf(number string) string {
	return strings.Map(func(r rune) rune {
		if r < '0' || r > '9' {
			return -1
		}
		return r
	}, strings.Replace(number, "(0)", "", 1))
}

// significant are its digits without the zeros before an area or a country code.
func significant(number string) string { return strings.TrimLeft(digitsOf(number), "0") }

var seed = maphash.MakeSeed()

func numberKey(digits string) uint64 { return maphash.String(seed, digits) }

// numberIn is how many of the first words are one telephone number, written in groups.
func (a Asker) numberIn(words []string) (n int) {
	if !strings.ContainsAny(words[0][:1], "+0(") {
		return 0
	}
	for n < len(words) && numeric(words[n]) {
		if _, date := dateIn(words[n:], a.Now); date > 0 {
			break
		}
		n++
	}
	return n
}

// forms are the digits of a typed number, and what stands for them where a fax has the
// number in another form: 030 555 is in +49 30 555, and the other way round.
func (a Asker) forms(typed string) []string {
	const telling = 6 // digits that few numbers have by chance
	digits, short := digitsOf(typed), significant(typed)
	forms := []string{digits}
	if len(short) >= telling {
		forms[0] = short
	}
	if len(a.Home) == 0 {
		return forms
	}
	country := digitsOf(a.Home[0])
	rest, inland := strings.CutPrefix(short, country)
	switch international := strings.Contains(typed, "+") || strings.HasPrefix(digits, "00"); {
	case international && inland && len(rest) >= telling:
		return append(forms, rest)
	case international && inland:
		return append(forms, short, "0"+rest)
	case !international && short != digits:
		return append(forms, country+short)
	}
	return forms
}

// keysOf are numbers in all their forms: with and without what people here leave out.
func (a Asker) keysOf(numbers []string) map[uint64]bool {
	begins := []string{""}
	for _, h := range a.Home {
		begins = append(begins, digitsOf(h))
	}
	keys := map[uint64]bool{}
	for _, n := range numbers {
		for _, more := range begins {
			long := more + significant(n)
			for _, less := range begins {
				if form := strings.TrimPrefix(long, less); form != "" {
					keys[numberKey(form)] = true
				}
			}
		}
	}
	return keys
}
