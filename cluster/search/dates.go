package search

import (
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// period is a day or a month.
type period struct{ from, until fax.Millis }

// How dates are written. 3/4/2026 is read in both ways. Without a year a date is the last
// one that there was.
var (
	dayForms = []string{
		"2006-1-2", "2006/1/2", "2.1.2006", "2.1.06", "2.1.", "2-1-2006", "2/1/2006", "1/2/2006", "2/1/06", "1/2/06",
		"2 January 2006", "2 Jan 2006", "January 2 2006", "Jan 2 2006", "2 January", "2 Jan", "January 2", "Jan 2",
	}
	monthForms = []string{"2006-01", "January 2006", "Jan 2006", "January"}
)

// dateIn is the date with which some words begin, and how many of them it has; 0: none.
func dateIn(words []string, now time.Time) (days []period, used int) {
	for used = min(3, len(words)); used > 0; used-- {
		if days = periodsOf(strings.Join(words[:used], " "), now); len(days) > 0 {
			break
		}
	}
	return days, used
}

func periodsOf(text string, now time.Time) (all []period) {
	switch text {
	case "today":
		text = now.Format(time.DateOnly)
	case "yesterday":
		text = now.AddDate(0, 0, -1).Format(time.DateOnly)
	}
	for _, form := range dayForms {
		if t, ok := beginOf(form, text, now); ok {
			all = append(all, period{fax.At(t), fax.At(t.AddDate(0, 0, 1))})
		}
	}
	for _, form := range monthForms {
		if t, ok := beginOf(form, text, now); ok {
			all = append(all, period{fax.At(t), fax.At(t.AddDate(0, 1, 0))})
		}
	}
	return all
}

// beginOf is when a date begins. One on which there can be no fax is none: 5550-12 is a
// telephone number.
func beginOf(form, text string, now time.Time) (time.Time, bool) {
	t, err := time.ParseInLocation(form, text, now.Location())
	if err != nil || strings.Contains(form, "06") {
		return t, err == nil && t.Year() >= 1970 && t.Year() <= now.Year()
	}
	for year := now.Year(); ; year-- { // 29 February may be some years ago
		if last := time.Date(year, t.Month(), t.Day(), 0, 0, 0, 0, now.Location()); !last.After(now) && last.Day() == t.Day() {
			return last, true
		}
	}
}
