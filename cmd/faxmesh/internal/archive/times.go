package archive

import (
	"cmp"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The orders of a date such as 01/02/2024.
const (
	DayFirst   = "dmy"
	MonthFirst = "mdy"
)

var (
	unixTime  = regexp.MustCompile(`^\d{9,10}(\.\d+)?$`)
	excelTime = regexp.MustCompile(`^\d{5}([.,]\d+)?$`) // days since 30 December 1899
	shortDate = regexp.MustCompile(`^(\d\d?)[/-](\d\d?)[/-]`)
	clockTime = regexp.MustCompile(`(T|,? )(\d\d?:\d\d.*)$`)
)

// evidentOrder returns the only order in which a date with slashes or hyphens can be read, or "".
func evidentOrder(text string) string {
	m := shortDate.FindStringSubmatch(text)
	switch {
	case m != nil && len(m[1]) == 2 && m[1] > "12":
		return DayFirst
	case m != nil && len(m[2]) == 2 && m[2] > "12":
		return MonthFirst
	}
	return ""
}

// parseTime reads a date, with or without a time of day, as databases and spreadsheets write it.
func parseTime(cell string, o Options) (time.Time, error) {
	date, clock := strings.ToUpper(strings.Join(strings.Fields(cell), " ")), "0:00"
	switch number, _ := strconv.ParseFloat(strings.Replace(date, ",", ".", 1), 64); {
	case unixTime.MatchString(date):
		return time.Unix(int64(number), 0).UTC(), nil
	case excelTime.MatchString(date):
		days, fraction := math.Modf(number)
		return time.Date(1899, 12, 30+int(days), 0, 0, int(math.Round(fraction*86400)), 0, o.Zone), nil
	}
	if m := clockTime.FindStringSubmatch(date); m != nil {
		date, clock = strings.TrimSuffix(date, m[0]), strings.NewReplacer(" ", "", "UTC", "Z", ".M.", "M").Replace(m[2])
	}
	layouts := []string{"2006-1-2", "2006/1/2", "2006.1.2", "20060102", "2.1.2006", "2.1.06", "2-Jan-2006", "2-Jan-06", "2 Jan 2006", "2 January 2006", "Jan 2, 2006", "January 2, 2006"}
	if m := shortDate.FindStringSubmatch(date); m != nil {
		order := cmp.Or(o.DateOrder, evidentOrder(date))
		if order == "" && m[1] != m[2] {
			return time.Time{}, fmt.Errorf("the date %.40q is ambiguous; add --date-order dmy or mdy", cell)
		}
		if date, layouts = strings.ReplaceAll(date, "-", "/"), []string{"2/1/2006", "2/1/06"}; order == MonthFirst {
			layouts = []string{"1/2/2006", "1/2/06"}
		}
	}
	for _, layout := range layouts {
		for _, clockLayout := range []string{"15:04:05", "15:04", "3:04:05PM", "3:04PM", "15:04:05Z07:00", "15:04:05Z0700", "15:04:05Z07", "15:04Z07:00"} {
			if t, err := time.ParseInLocation(layout+" "+clockLayout, date+" "+clock, o.Zone); err == nil {
				return t, nil
			}
		}
	}
	return time.Time{}, fmt.Errorf("cannot read the time %.40q; write it like 2024-12-31 14:05", cell)
}
