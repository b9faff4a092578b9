package search

import (
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// period is a day, a week or a month.
type period struct{ from, until fax.Millis }

// Accepted date formats. 3/4/2026 matches both day-first and month-first. A date without a
// year means its most recent occurrence.
var (
	dayForms = []string{
		"2006-1-2", "2006/1/2", "2.1.2006", "2.1.06", "2.1.", "2-1-2006", "2/1/2006", "1/2/2006", "2/1/06", "1/2/06",
		"2 January 2006", "2 Jan 2006", "January 2 2006", "Jan 2 2006", "2 January", "2 Jan", "January 2", "Jan 2",
		"2006年1月2日", "1月2日",
	}
	monthForms = []string{"2006-01", "January 2006", "Jan 2006", "January", "2006年1月"}
)

// maxDateTokens is the length of "26 de diciembre de 2026".
const maxDateTokens = 5

// parseDate parses the leading tokens as a date. It returns the periods that the date
// may mean and the number of tokens consumed, which is 0 if there is no date.
func parseDate(tokens []string, now time.Time, language string) (days []period, used int) {
	for used = min(maxDateTokens, len(tokens)); used > 0; used-- {
		if days = periodsOf(inEnglish(tokens[:used], language), now); len(days) > 0 {
			break
		}
	}
	return days, used
}

func periodsOf(text string, now time.Time) (all []period) {
	if weeks, ok := weeksAgo[text]; ok { // a week begins on Monday, as in ISO 8601
		monday := time.Date(now.Year(), now.Month(), now.Day()-int(now.Weekday()+6)%7-7*weeks, 0, 0, 0, 0, now.Location())
		return []period{{fax.At(monday), fax.At(monday.AddDate(0, 0, 7))}}
	}
	for ago := range 7 {
		if day := now.AddDate(0, 0, -ago); strings.EqualFold(text, day.Weekday().String()) {
			text = day.Format(time.DateOnly)
		}
	}
	switch text {
	case "today":
		text = now.Format(time.DateOnly)
	case "yesterday":
		text = now.AddDate(0, 0, -1).Format(time.DateOnly)
	}
	for _, form := range dayForms {
		if t, ok := startOf(form, text, now); ok {
			all = append(all, period{fax.At(t), fax.At(t.AddDate(0, 0, 1))})
		}
	}
	for _, form := range monthForms {
		if t, ok := startOf(form, text, now); ok {
			all = append(all, period{fax.At(t), fax.At(t.AddDate(0, 1, 0))})
		}
	}
	return all
}

// startOf parses text with a time layout and returns the start of that day or month. It
// rejects years before 1970 or in the future: 5550-12 is a telephone number.
func startOf(layout, text string, now time.Time) (time.Time, bool) {
	t, err := time.ParseInLocation(layout, text, now.Location())
	if err != nil || strings.Contains(layout, "06") {
		return t, err == nil && t.Year() >= 1970 && t.Year() <= now.Year()
	}
	for year := now.Year(); ; year-- { // the last 29 February may be years ago
		if last := time.Date(year, t.Month(), t.Day(), 0, 0, 0, 0, now.Location()); !last.After(now) && last.Day() == t.Day() {
			return last, true
		}
	}
}
