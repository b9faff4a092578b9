package locale

import (
	"strconv"
	"strings"
	"time"
)

// Clock formats the time of day, as in "10:58".
func (l *Locale) Clock(t time.Time) string { return t.In(l.Zone).Format("15:04") }

// Time formats t for use in a sentence: "today at 10:58", "tomorrow at 08:00", "on Monday
// 14 December at 16:20".
func (l *Locale) Time(t time.Time) string {
	switch l.DaysFromNow(t) {
	case 0:
		return l.T("today at %s", l.Clock(t))
	case 1:
		return l.T("tomorrow at %s", l.Clock(t))
	case -1:
		return l.T("yesterday at %s", l.Clock(t))
	}
	return l.T("on %s at %s", l.Date(t), l.Clock(t))
}

// ShortTime formats t for a table: "10:58" for today, otherwise with the day.
func (l *Locale) ShortTime(t time.Time) string {
	switch l.DaysFromNow(t) {
	case 0:
		return l.Clock(t)
	case -1, 1:
		return l.Time(t)
	}
	return l.T("%s at %s", l.Date(t), l.Clock(t))
}

// Date formats t as "Monday 14 December", adding the year if it is not the current one.
func (l *Locale) Date(t time.Time) string {
	t = t.In(l.Zone)
	weekday := strings.Fields(l.T("Sunday Monday Tuesday Wednesday Thursday Friday Saturday"))[t.Weekday()]
	day, month := strconv.Itoa(t.Day()), l.months()[t.Month()-1]
	if t.Year() != l.Now.Year() {
		return l.T("%s %s %s %s#date", weekday, day, month, strconv.Itoa(t.Year()))
	}
	return l.T("%s %s %s#date", weekday, day, month)
}

// Day formats a date without a time zone, such as a date of birth, as "23 February 1974".
func (l *Locale) Day(t time.Time) string {
	return l.T("%s %s %s#day", strconv.Itoa(t.Day()), l.months()[t.Month()-1], strconv.Itoa(t.Year()))
}

func (l *Locale) months() []string {
	return strings.Fields(l.T("January February March April May June July August September October November December"))
}

// DaysFromNow returns the number of calendar days from Now to t.
func (l *Locale) DaysFromNow(t time.Time) int {
	day := func(t time.Time) int64 {
		y, m, d := t.In(l.Zone).Date()
		return time.Date(y, m, d, 0, 0, 0, 0, time.UTC).Unix() / (24 * 60 * 60)
	}
	return int(day(t) - day(l.Now))
}
