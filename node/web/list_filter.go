package web

import (
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// listFilter selects the faxes listed in a drawer. It is parsed from the URL query.
type listFilter struct {
	fax.Search
	From, Until string // first and last day, as 2026-12-14; "" for no limit
	Label       string
	Holder      string // an account; only for Waiting
	Unread      bool
	Mine        bool // only the tasks that the user holds, for the inbox
	Oldest      bool // the order of the inbox

	everywhere bool                    // search all lists, not only the one in the URL
	advance    bool                    // static/list.js opens the next fax if the chosen one has left the list; never parsed
	encode     func(url.Values) string // request.sealQuery; needed only with Words or Label
	since      fax.Millis
	after      *fax.Place
	until      *fax.Place // the end of the date range
	page       string     // cursor; see formatCursor
}

func parseListFilter(q url.Values, zone *time.Location, inbox bool) (c listFilter, err error) {
	c = listFilter{Search: fax.Search{Words: strings.TrimSpace(q.Get("search")), Unassigned: q.Has("unassigned")}, From: q.Get("from"), Until: q.Get("until"), page: q.Get("after")}
	c.everywhere = q.Has("everywhere") && c.Words != ""
	c.Unassigned = c.Unassigned && !c.everywhere
	c.Oldest, c.Mine = q.Has("oldest"), q.Has("mine") && inbox && !c.everywhere
	c.Label, c.Holder = strings.TrimSpace(q.Get("label")), q.Get("holder")
	if inbox && q.Has("searched") && !c.everywhere { // the filters of a search must not hide new work
		c.From, c.Until, c.Label = "", "", ""
	}
	c.Unread = q.Has("unread") && c.Search == fax.Search{}
	if c.Until != "" && c.Until < c.From {
		c.From, c.Until = c.Until, c.From
	}
	if c.since, err = startOfDay(c.From, 0, zone); err != nil {
		return c, err
	}
	end, err := startOfDay(c.Until, 1, zone)
	if err != nil {
		return c, err
	}
	if end != 0 {
		c.until = &fax.Place{At: end}
	}
	c.after, err = parseCursor(strings.TrimPrefix(c.page, pinnedPrefix))
	return c, err
}

// startOfDay returns midnight at the start of the date day, moved by offset days. It returns 0
// for "".
func startOfDay(day string, offset int, zone *time.Location) (fax.Millis, error) {
	if day == "" {
		return 0, nil
	}
	t, err := time.ParseInLocation(time.DateOnly, day, zone)
	if err != nil || t.Year() <= 1970 {
		return 0, fax.Errorf(fax.Invalid, "%.20q is not a valid date. Use the format 2026-12-14.", day)
	}
	return fax.At(t.AddDate(0, 0, offset)), nil
}

// Narrow reports whether any filter is set.
func (c listFilter) Narrow() bool {
	return c.Words+c.From+c.Until+c.Label+c.Holder != "" || c.Unread || c.Unassigned || c.Mine
}

// query returns the URL query string for this filter.
func (c listFilter) query() string {
	q := url.Values{}
	for name, value := range map[string]string{
		"search": c.Words,
		"from":   c.From,
		"until":  c.Until,
		"label":  c.Label,
		"holder": c.Holder,
		"after":  c.page,
	} {
		if value != "" {
			q.Set(name, value)
		}
	}
	for name, set := range map[string]bool{
		"unassigned": c.Unassigned,
		"unread":     c.Unread,
		"everywhere": c.everywhere,
		"oldest":     c.Oldest,
		"mine":       c.Mine,
		"advance":    c.advance,
	} {
		if set {
			q.Set(name, "1")
		}
	}
	if len(q) == 0 {
		return ""
	}
	if c.Words+c.Label == "" {
		return "?" + q.Encode()
	}
	return "?" + c.encode(q)
}

func formatCursor(at fax.Millis, id string) string {
	return strconv.FormatInt(int64(at), 10) + "-" + id
}

// parseCursor parses a pagination cursor. It returns nil, the start of the list, for "".
func parseCursor(text string) (*fax.Place, error) {
	if text == "" {
		return nil, nil
	}
	at, id, ok := strings.Cut(text, "-")
	n, err := strconv.ParseInt(at, 10, 64)
	if !ok || err != nil || id == "" {
		return nil, fax.Errorf(fax.Invalid, "This link is incomplete. Go back to the list.")
	}
	return &fax.Place{At: fax.Millis(n), ID: id}, nil
}
