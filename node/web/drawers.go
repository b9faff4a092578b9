package web

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// Number of rows in one response, by default and at most.
const (
	pageSize    = 50
	maxPageSize = 500
)

// listOnlyHeader is set by static/live.js when a fax has arrived, which changes nothing in the open one.
const listOnlyHeader = "X-List-Only"

// day is a group of list rows under one date heading.
type day struct {
	Name string
	Rows []row
}

// drawerPage is the data of a list of faxes and the chosen fax.
type drawerPage struct {
	Name, Address string
	Kind          string // listKind.path
	Outgoing      bool
	Filters       filterMenu
	Days          []day
	Older         string // URL of the next page, if any
	Choice        listFilter
	Incomplete    bool     // the search may miss faxes whose text is not indexed yet
	Unread        int      // faxes that the search may miss because they have not been read yet
	Here          string   // URL of this list, including the filter
	Leaves        string   // the actions that remove a fax from the list, separated by spaces
	List          fax.List // in which the actions apply
	MayDelete     bool
	Seen          versions     // of the rows, for a browser without scripts
	Conflicts     conflictList // for the inbox only
	Reminder      fax.Reminder // likewise

	Open  bool // the user chose Fax; it is not just the first in the list
	Large bool // the list and the menu are hidden
	Fax   *viewerPage
	Gone  string // id of a chosen fax that does not exist or is hidden from the user
}

// drawer shows a list and its chosen fax, by default the first.
func (r *request) drawer() error {
	place, err := r.listAt(r.URL.RequestURI())
	if err != nil {
		return err
	}
	return r.showList(place, false)
}

func (r *request) showList(place listPlace, large bool) (err error) {
	r.personNames = map[string]string{}
	kind, q := place.shown().kind, r.listQuery(place)
	p := drawerPage{
		Name:     r.T(place.name()),
		Address:  place.path(),
		Kind:     kind.path,
		Outgoing: q.Outgoing,
		Choice:   place.filter,
		Here:     place.address(),
		Leaves:   "trash junk " + kind.leaves,
		List:     listOf(q),
		Large:    large,
	}
	if q.Unassigned {
		p.Leaves += " take assign"
	} else if q.Own {
		p.Leaves += " release"
	} else if q.ToDo || q.Department != "" || !r.seesAllReceived() {
		p.Leaves += " pass-on"
	}
	if q.ToDo && !fromScript(r.Request) {
		r.visit.listed.Store(new(r.inboxVersion()))
	}
	if p.Filters, err = r.filterMenu(place); err != nil {
		return err
	}
	if q.ToDo && !q.Waiting {
		conflicts, err := r.ownConflicts()
		if err != nil {
			return err
		}
		p.Conflicts = r.listConflicts(conflicts, maxConflictsShown, p.Address)
		p.Reminder, _ = r.visit.Reminder(r.Context()) // the inbox is usable without it
	}
	size := pageSize
	if n, err := strconv.Atoi(r.FormValue("rows")); err == nil {
		size = min(max(n, 1), maxPageSize)
	}
	q.Limit, q.Captions, q.Details, q.AddNear, q.NearAfter = size+1, true, true, true, place.filter.until
	rows := r.rows
	if kind.path == "awaiting" {
		rows = r.unansweredRows
	} else if (kind.path == "outgoing" || kind.path == "pending") && q.Words == "" {
		rows = r.pendingRows
	}
	if q.Words != "" {
		p.Incomplete, _ = r.visit.TextIndexIncomplete(r.Context()) // the search reports a missing right
		p.Unread, _ = r.visit.AwaitingReading(r.Context())
	}
	list, err := rows(q)
	if err != nil {
		return err
	}
	if len(list) > size && list[size].nearRank == 0 {
		list = list[:size]
		next, last := place, list[size-1]
		next.filter.page = formatCursor(last.At, cmp.Or(last.ID, last.Draft))
		if last.pinned {
			next.filter.page = pinnedPrefix + next.filter.page
		}
		p.Older = next.address()
	}
	chosen := r.PathValue("id")
	if p.Open = chosen != ""; !p.Open && len(list) > 0 {
		chosen = list[0].ID
	}
	if fromScript(r.Request) { // the script shows all pages as one list
		place.filter.page = ""
	} else {
		p.Seen = versions{}
		for _, x := range list {
			p.Seen[x.ID] = x.Version
		}
	}
	for i := range list {
		x := &list[i]
		x.Pane, x.Chosen = place.faxAddress(x.ID), x.ID == chosen && chosen != ""
	}
	p.Days = byDay(list, r.Locale)
	code := http.StatusOK
	if chosen != "" && (large || r.Header.Get(listOnlyHeader) == "") {
		switch p.Fax, err = r.newViewer(chosen, p.Open && r.FormValue("glance") == "", place); {
		case err == nil: // another fax may be first by the time a form is posted
			if p.Fax.Address = place.faxAddress(p.Fax.ID); large {
				p.Fax.Address = p.Fax.Large()
			}
			if err := r.recordOpening(p.Fax.faxView); err != nil {
				return err
			}
		case fax.KindOf(err) != fax.NotFound:
			return err
		case p.Open:
			p.Fax, p.Gone, code = nil, chosen, http.StatusNotFound
		}
	}
	p.MayDelete = q.Department == "" && !q.All || r.session().Rights.Has(fax.MayDelete) || p.Fax != nil && p.Fax.Can[string(fax.ActionTrash)]
	// The browser's history keeps the title, so it has no label and no heading.
	filters := slices.DeleteFunc(slices.Clone(p.Filters.Active), func(name string) bool { return name == place.filter.Label })
	title := strings.Join(append([]string{p.Name}, filters...), ", ")
	if large && p.Fax != nil {
		title = p.Fax.Name + ", " + r.T("%d page|%d pages", p.Fax.Total)
	}
	return r.render(code, "drawer", title, place.kind.entry.Address, p)
}

func byDay(rows []row, l *locale.Locale) (all []day) {
	for _, x := range rows {
		name, at := "", x.At.Time()
		switch l.DaysFromNow(at) {
		case 0:
			name = l.T("Today")
		case -1:
			name = l.T("Yesterday, %s", l.Date(at))
		default:
			name = locale.Capitalize(l.Date(at))
		}
		if x.nearRank > 0 {
			name, x.Time = l.T("Near matches"), at.In(l.Zone).Format(time.DateOnly) // a long date leaves no room for the name
		}
		if x.pinned {
			name = l.T("Urgent#row")
			if l.DaysFromNow(at) != 0 {
				x.Time = at.In(l.Zone).Format(time.DateOnly)
			}
		}
		if len(all) == 0 || all[len(all)-1].Name != name {
			all = append(all, day{Name: name})
		}
		last := &all[len(all)-1]
		last.Rows = append(last.Rows, x)
	}
	return all
}
