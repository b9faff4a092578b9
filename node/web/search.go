package web

import (
	"net/url"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// choice is which faxes of a drawer a list has, as its address says.
type choice struct {
	fax.Search
	From, Until string // the first and the last day, as 2026-12-14; "": any

	since fax.Millis
	after *fax.Place
	page  string // where the list goes on, by placeText
}

func choiceOf(q url.Values) (c choice, err error) {
	c = choice{Search: fax.Search{Words: strings.TrimSpace(q.Get("search")), Unassigned: q.Has("unassigned")}, From: q.Get("from"), Until: q.Get("until"), page: q.Get("after")}
	if c.Until != "" && c.Until < c.From {
		c.From, c.Until = c.Until, c.From
	}
	if c.since, err = beginOfDay(c.From, 0); err != nil {
		return c, err
	}
	end, err := beginOfDay(c.Until, 1)
	if err != nil {
		return c, err
	}
	if c.after, err = placeOf(c.page); c.after == nil && end != 0 {
		c.after = &fax.Place{At: end}
	}
	return c, err
}

// beginOfDay is when the day begins that is some days later than a chosen one; 0 without one.
func beginOfDay(day string, later int) (fax.Millis, error) {
	if day == "" {
		return 0, nil
	}
	t, err := time.ParseInLocation(time.DateOnly, day, time.Local)
	if err != nil || t.Year() <= 1970 {
		return 0, fax.Errorf(fax.Invalid, "%.20q is no day on which there can be faxes. Write it as 2026-12-14.", day)
	}
	return fax.At(t.AddDate(0, 0, later)), nil
}

// Narrow reports whether faxes are left out.
func (c choice) Narrow() bool { return c.query("") != "" }

// query is the end of an address that has the same choice, from a page on.
func (c choice) query(page string) string {
	q := url.Values{}
	for name, value := range map[string]string{"search": c.Words, "from": c.From, "until": c.Until, "after": page} {
		if value != "" {
			q.Set(name, value)
		}
	}
	if c.Unassigned {
		q.Set("unassigned", "1")
	}
	if len(q) == 0 {
		return ""
	}
	return "?" + q.Encode()
}
