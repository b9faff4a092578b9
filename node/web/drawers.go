package web

import (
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

// day is a group of list rows under one date heading.
type day struct {
	Name string
	Rows []row
}

// drawerPage is the data of a list of faxes and the chosen fax.
type drawerPage struct {
	Name, Address string
	Cabinet       string // names the department, or all users; "" for the user's own lists
	Kind          string // listKind.path, or "search" for results from all lists
	Days          []day
	Older         string // URL of the next page, if any
	Choice        listFilter
	Incomplete    bool     // the search may miss faxes whose text is not indexed yet
	Unread        int      // faxes that the search may miss because they have not been read yet
	Here          string   // URL of this list, including the filter
	Own           bool     // the list belongs to the user's own cabinet
	Everybody     bool     // the list shows the faxes of all users
	Leaves        string   // the actions that remove a fax from the list, separated by spaces
	List          fax.List // in which the actions apply
	MayDelete     bool
	Conflicts     conflictList // for the To do list only
	Drafts        []draftRow   // likewise

	Open  bool // the user chose Fax; it is not just the first in the list
	Large bool // the list and the menu are hidden
	Fax   *viewerPage
	Gone  string // id of a chosen fax that does not exist or is hidden from the user
}

// drawer shows a list, such as Sent or Trash, and its chosen fax, by default the first.
func (r *request) drawer() error {
	at := cabinet{department: r.PathValue("department"), all: strings.HasPrefix(r.URL.Path, "/all/")}
	i := slices.IndexFunc(listKinds, func(k listKind) bool { return k.path == r.PathValue("drawer") && (at.own() || k.path != toDoPath) })
	if i < 0 {
		return fax.Errorf(fax.NotFound, "Page not found. Check the address.")
	}
	filter, err := parseListFilter(r.URL.Query(), r.Zone)
	if err != nil {
		return err
	}
	return r.showList(listPlace{at, listKinds[i], filter}, false)
}

func (r *request) showList(place listPlace, large bool) error {
	at, kind, c, q := place.at, place.kind, place.filter, place.query(r.Locale)
	p := drawerPage{Name: place.name(r.Locale), Address: at.address(kind.path), Kind: kind.path, Choice: c, Own: at.own(), Everybody: at.all, Large: large}
	if c.everywhere {
		p.Kind = "search"
	}
	p.Here, p.Leaves, p.List = place.address(), leavingActions(q), listOf(q)
	var drafts []fax.Draft
	if p.Kind == toDoPath {
		conflicts, err := r.ownConflicts()
		if err != nil {
			return err
		}
		p.Conflicts = r.listConflicts(conflicts, maxConflictsShown, p.Address)
		if drafts, err = r.waitingDrafts(); err != nil {
			return err
		}
	}
	size := pageSize
	if n, err := strconv.Atoi(r.FormValue("rows")); err == nil {
		size = min(max(n, 1), maxPageSize)
	}
	q.Limit, q.Preview, q.AddNear, q.NearAfter = size+1, true, true, c.until
	rows := r.rows
	if q.Drawer == fax.Pending && q.Words == "" {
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
		p.Older = p.Address + c.query(formatCursor(list[size-1].At, list[size-1].ID))
	}
	p.Drafts = r.draftRows(drafts, list)
	list = slices.DeleteFunc(list, func(x row) bool { return hasDraftOf(drafts, x.ID) })
	chosen := r.PathValue("id")
	if p.Open = chosen != ""; !p.Open && len(list) > 0 {
		chosen = list[0].ID
	}
	if fromScript(r.Request) { // the script shows all pages as one list
		place.filter.page = ""
	}
	for i := range list {
		list[i].Address, list[i].Chosen = place.faxAddress(list[i].ID), list[i].ID == chosen
	}
	p.Days = byDay(list, r.Locale)
	code := http.StatusOK
	if chosen != "" {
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
	p.MayDelete = at.own() || c.everywhere || r.session().Rights.Has(fax.MayDelete) || p.Fax != nil && p.Fax.Can[string(fax.ActionTrash)]
	title := p.Name
	if !at.own() && !c.everywhere {
		p.Cabinet = at.name(r.Locale)
		title += ", " + p.Cabinet
	}
	if large && p.Fax != nil {
		title = p.Fax.Name + ", " + r.T("%d page|%d pages", p.Fax.Total)
	}
	return r.render(code, "drawer", title, activeEntry(at, kind), p)
}

// leavingActions returns the actions, separated by spaces, that remove a fax from the list that q
// selects.
func leavingActions(q fax.Query) string {
	switch {
	case len(q.Trays) == 0:
		return "trash"
	case q.Trays[0] == fax.TrayTrash:
		return "restore erase"
	case q.Trays[0] == fax.TrayDone:
		return "reopen trash"
	case q.Unassigned:
		return "done trash take"
	}
	return "done trash"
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
		if len(all) == 0 || all[len(all)-1].Name != name {
			all = append(all, day{Name: name})
		}
		last := &all[len(all)-1]
		last.Rows = append(last.Rows, x)
	}
	return all
}
