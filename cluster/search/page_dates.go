package search

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/faxmesh/faxmesh/clientlib/likeness"
)

// A date is a day as a page or a search gives it. A year below 100 lacks its century.
type date struct{ day, month, year int }

// term returns the index term of d. The century comes last, so that a search without one is a prefix.
func (d date) term() string {
	return fmt.Sprintf("#%02d%02d%02d%02d", d.day, d.month, d.year%100, d.year/100)
}

// spellings returns the prefixes of the terms of the dates that may be the same day as d.
func (d date) spellings() []string {
	if term := d.term(); d.year < 100 {
		return []string{strings.TrimSuffix(term, "00")}
	}
	return []string{d.term(), date{d.day, d.month, d.year % 100}.term()}
}

// written returns d in the common notations that have leading zeros.
func (d date) written() []string {
	day, month, year := fmt.Sprintf("%02d", d.day), fmt.Sprintf("%02d", d.month), fmt.Sprintf("%02d", d.year)
	return []string{day + "." + month + "." + year, day + "/" + month + "/" + year, month + "/" + day + "/" + year, year + "-" + month + "-" + day}
}

// monthNames maps the names of the months and their abbreviations to their numbers.
var monthNames = func() map[string]int {
	names := map[string]int{"mrz": 3, "maerz": 3}
	for _, language := range []string{"en", "de", "fr", "es"} {
		for i, name := range dateWords[language][:12] {
			for n := 3; n <= len(name); n++ {
				names[name[:n]] = i + 1
			}
		}
	}
	delete(names, "jui") // juin or juillet
	return names
}()

// dateFillers may stand between the parts of a date.
var dateFillers = []string{"de", "of", "st", "nd", "rd", "th", "er", "年", "月"}

// A datePart is a run of digits or of letters.
type datePart struct {
	text      string
	word      int  // index of the word that has it
	separator rune // the punctuation before it; 0 for none or a space
}

// number returns the value of a part that has one of the given numbers of digits, or else -1.
func (p datePart) number(digits ...int) int {
	if !slices.Contains(digits, len(p.text)) || !isDigit(p.text[0]) {
		return -1
	}
	n, _ := strconv.Atoi(p.text) // a part that starts with a digit has only digits
	return n
}

func (p datePart) month() int { return monthNames[likeness.Shape(p.text)] }

func isDigit[T byte | rune](c T) bool { return c >= '0' && c <= '9' }

// valid reports whether d exists and is recent enough to be meant as a date.
func (d date) valid() bool {
	return d.month <= 12 && (d.year < 100 || d.year >= 1800 && d.year < 2200) &&
		time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC).Day() == d.day
}

func validDates(dates []date) (valid []date) {
	for _, d := range dates {
		if d.valid() {
			valid = append(valid, d)
		}
	}
	return valid
}

// datesOf returns the days that three parts may mean. 3/4/1961 has two. Parts that only have the form
// of a date, such as the misread 24.63.1961, give invalid dates, which near matches can find.
func datesOf(a, b, c datePart) (dates []date) {
	add := func(day, month, year int) {
		if d := (date{day, month, year}); day >= 0 && month > 0 && !slices.Contains(dates, d) {
			dates = append(dates, d)
		}
	}
	first, second, year, alike := a.number(1, 2), b.number(1, 2), c.number(2, 4), b.separator == c.separator
	dotted := b.separator == '.' && (alike || c.separator == ',') // OCR often reads a comma for a dot
	switch {
	case a.number(4) >= 1000 && alike:
		add(c.number(1, 2), max(second, b.month()), a.number(4))
	case year < 0 || len(c.text) == 4 && year < 1000:
	case first >= 0 && second < 0:
		add(first, b.month(), year)
	case first < 0 && second >= 0:
		add(second, a.month(), year)
	case len(c.text) == 4 || dotted || alike && strings.ContainsRune("/-", c.separator):
		if add(first, second, year); !dotted || validDates(dates) == nil {
			add(second, first, year)
		}
	}
	if valid := validDates(dates); valid != nil || c.separator == 0 && second >= 0 {
		return valid
	}
	return dates
}

// eachDate calls fn for each date in words, valid or not, with the indexes of its first and last word.
func eachDate(words []string, fn func(d date, first, last int)) {
	var a, b datePart // the latest two parts
	var separator rune
	next := func(text string, word int) {
		c := datePart{text, word, separator}
		if separator = 0; text == "" || len(text) <= len("年") && slices.Contains(dateFillers, strings.ToLower(text)) {
			return
		}
		var dates []date
		if c.number(8) >= 0 {
			part := func(from, to int) datePart { return datePart{text: text[from:to]} }
			a, dates = c, append(datesOf(part(0, 2), part(2, 4), part(4, 8)), datesOf(part(0, 4), part(4, 6), part(6, 8))...)
		} else if isDigit(text[0]) {
			dates = datesOf(a, b, c)
		}
		for _, d := range dates {
			fn(d, a.word, word)
		}
		if a, b = b, c; slices.ContainsFunc(dates, date.valid) {
			a, b = datePart{}, datePart{}
		}
	}
	for n, word := range words {
		start := -1 // of the current part
		for i, r := range word {
			inPart := isDigit(r) || unicode.IsLetter(r)
			if start >= 0 && (!inPart || isDigit(r) != isDigit(word[start])) {
				next(word[start:i], n)
				start = -1
			}
			if !inPart {
				separator = r
			} else if start < 0 {
				start = i
			}
		}
		if start >= 0 {
			next(word[start:], n)
		}
	}
}

// WrittenDate is a valid date in a text.
type WrittenDate struct {
	Days        []time.Time // those that it may mean, in UTC; 3/4/1961 has two
	First, Last int         // the indexes of its words
	NoCentury   bool        // the year has two digits
}

// ISODays returns the days that d may mean as YYYY-MM-DD, in order.
func (d WrittenDate) ISODays() (days []string) {
	for _, day := range d.Days {
		days = append(days, day.Format(time.DateOnly))
	}
	slices.Sort(days)
	return days
}

// Dates returns the dates in words. A year without a century is the latest that is not after thisYear.
func Dates(words []string, thisYear int) (all []WrittenDate) {
	eachDate(words, func(d date, first, last int) {
		if !d.valid() {
			return
		}
		if len(all) == 0 || all[len(all)-1].Last != last {
			all = append(all, WrittenDate{First: first, Last: last, NoCentury: d.year < 100})
		}
		if d.year < 100 {
			d.year = thisYear - (thisYear-d.year)%100
		}
		written := &all[len(all)-1]
		written.Days = append(written.Days, time.Date(d.year, time.Month(d.month), d.day, 0, 0, 0, 0, time.UTC))
	})
	return all
}
