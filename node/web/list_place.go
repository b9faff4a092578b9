package web

import (
	"cmp"
	"fmt"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// listKind is a place of the menu, or one state of the faxes there.
type listKind struct {
	path   string
	entry  menuEntry
	state  string     // the name of the filter; "" for the whole place
	drawer fax.Drawer // "" for all drawers
	tray   string     // see fax.TraysNamed
	leaves string     // the actions other than trash and junk that take a fax off the list
}

var allFaxes = listKind{path: "faxes", entry: allEntry}

var listKinds = []listKind{
	{toDoPath, inboxEntry, "", "", "", "done assign put-aside"},
	{"waiting", waitingEntry, "", "", "", ""},
	{"outgoing", sentEntry, "", "", "", ""},
	{"pending", sentEntry, msg("Pending"), fax.Pending, "open", ""},
	{"sent", sentEntry, msg("Sent"), fax.Sent, "open", "done"},
	{"failed", sentEntry, msg("Failed"), fax.Failed, "open", "done"},
	{"awaiting", sentEntry, msg("Unanswered"), fax.Sent, "open", "done"},
	allFaxes,
	{"received", allEntry, msg("Open#filter"), fax.Received, "open", "done"},
	{"done", allEntry, msg("Done#tray"), "", "done", "reopen"},
	{"junk", allEntry, msg("Junk"), fax.Received, "junk", "not-junk"},
	{"trash", allEntry, msg("Trash"), "", "trash", "restore erase"},
}

func (k listKind) listsTasks() bool { return k.entry == inboxEntry || k.entry == waitingEntry }

// mergesOwn reports whether the list without a cabinet in its URL also has the faxes of other cabinets.
func (k listKind) mergesOwn() bool {
	return k.listsTasks() || k.tray == "junk" || k.tray == "trash"
}

// cabinet selects the faxes of the user, of a department, or all that the user may see.
type cabinet struct {
	department string
	all        bool
}

func (c cabinet) own() bool { return c == cabinet{} }

// listPlace identifies a list of faxes: whose, which and how filtered.
type listPlace struct {
	at     cabinet
	kind   listKind
	filter listFilter
}

// listPath matches the path of a list, or of a fax beside it.
var listPath = regexp.MustCompile(`^(/all|/d/([^/]+))?/([a-z]+)(/[^/]+)?$`)

// listAt is the inverse of listPlace.address and listPlace.faxAddress.
func (r *request) listAt(address string) (listPlace, error) {
	u, _ := url.Parse(localURL(address)) // localURL returns a valid URL
	parts := listPath.FindStringSubmatch(u.EscapedPath())
	i := slices.IndexFunc(listKinds, func(k listKind) bool { return parts != nil && k.path == parts[3] })
	if i < 0 {
		return listPlace{}, fax.Errorf(fax.NotFound, "Page not found. Check the address.")
	}
	department, _ := url.PathUnescape(parts[2])
	filter, err := parseListFilter(r.openQuery(u), r.Zone, listKinds[i].listsTasks())
	filter.encode = r.sealQuery
	return listPlace{cabinet{department, parts[1] == "/all"}, listKinds[i], filter}, err
}

func (p listPlace) path() string {
	switch {
	case p.at.all:
		return "/all/" + p.kind.path
	case p.at.department != "":
		return "/d/" + url.PathEscape(p.at.department) + "/" + p.kind.path
	}
	return "/" + p.kind.path
}

func (p listPlace) address() string { return p.path() + p.filter.query() }

func (p listPlace) faxAddress(id string) string { return p.path() + "/" + id + p.filter.query() }

// shown returns the list that p shows. A search covers all faxes, but keeps the URL of the list in which it began.
func (p listPlace) shown() listPlace {
	if p.filter.everywhere {
		p.at, p.kind = cabinet{all: true}, allFaxes
	}
	return p
}

func (p listPlace) name() string {
	if p.filter.everywhere {
		return msg("Search results")
	}
	return p.kind.entry.Name
}

func (r *request) seesAllReceived() bool {
	return r.session().Rights&(fax.MaySeeReceived|fax.MaySeeAll) != 0
}

func (r *request) listQuery(p listPlace) fax.Query {
	p = p.shown()
	kind, c := p.kind, p.filter
	// A query without a cabinet selects all that the user may see.
	everybody := kind.entry == sentEntry || kind != allFaxes && !kind.mergesOwn() && r.seesAllReceived()
	q := fax.Query{
		Outgoing:   kind.entry == sentEntry,
		Drawer:     kind.drawer,
		Trays:      fax.TraysNamed(kind.tray),
		Own:        p.at.own() && !kind.mergesOwn(),
		Department: p.at.department,
		All:        p.at.all && everybody,
		Words:      c.Words,
		Unseen:     c.Unread,
		Unassigned: c.Unassigned,
		Label:      c.Label,
		After:      cmp.Or(c.after, c.until),
		Since:      c.since,
		Locale:     fax.Locale{Language: r.Language.Code, Zone: r.Zone},
	}
	if kind.listsTasks() {
		q.ToDo, q.Tasks, q.Oldest, q.Before = true, true, c.Oldest, c.until.Or0().At
		q.Own = c.Mine && p.at.own()
		q.After, q.AfterUrgent = c.after, strings.HasPrefix(c.page, pinnedPrefix)
	}
	if kind.entry == waitingEntry {
		q.Waiting, q.Holder = true, c.Holder
	}
	return q
}

// listOf returns the list in which actions apply to the results of q.
func listOf(q fax.Query) fax.List {
	switch {
	case q.Department != "":
		return fax.DepartmentList(q.Department)
	case q.All:
		return fax.ListAll
	case q.Own && !q.ToDo:
		return fax.ListOwn
	}
	return fax.ListVisible
}

// filterMenu holds the links that change the filters of a list.
type filterMenu struct {
	States, Cabinets, Switches []filterLink
	Holders, Labels            []filterLink
	Active                     []string // the names of the filters that narrow or reorder the list
}

type filterLink struct {
	Name, Address string
	On            bool
}

func (r *request) filterMenu(p listPlace) (m filterMenu, err error) {
	if c := p.filter; c.From+c.Until != "" {
		m.Active = []string{c.From + " – " + c.Until}
	}
	if p.filter.Label != "" {
		m.Active = append(m.Active, p.filter.Label)
	}
	if p.filter.everywhere {
		return m, nil
	}
	p.filter.page = ""
	add := func(group *[]filterLink, name string, to listPlace, on, narrows bool) {
		*group = append(*group, filterLink{name, to.address(), on})
		if on && narrows {
			m.Active = append(m.Active, name)
		}
	}
	entry := p.kind.entry
	for _, k := range listKinds {
		if k.entry == entry && !k.listsTasks() {
			kept := listFilter{From: p.filter.From, Until: p.filter.Until, Label: p.filter.Label, encode: r.sealQuery}
			add(&m.States, r.T(cmp.Or(k.state, msg("All#filter"))), listPlace{p.at, k, kept}, k == p.kind, k.state != "")
		}
	}

	// Each cabinet is a switch, which leads back to the place's default when it is on.
	counts, err := r.visit.Counts(r.Context())
	usual := cabinet{all: entry == allEntry}
	var cabinets []cabinet
	for _, c := range counts {
		if c.Drawer == fax.Sent || entry != sentEntry && !c.All {
			cabinets = append(cabinets, cabinet{c.Department, c.All})
		}
	}
	cabinets = append(cabinets, p.at) // an administrator can open any department
	for i, at := range cabinets {
		if at == usual || slices.Index(cabinets, at) < i || at.department == "" && p.kind.mergesOwn() {
			continue
		}
		name, to := cmp.Or(at.department, r.T("My faxes")), listPlace{at, p.kind, p.filter}
		if at.all {
			name = r.T("Everybody")
		}
		if at == p.at {
			to.at = usual
		}
		add(&m.Cabinets, name, to, at == p.at, true)
	}

	toggle := func(name string, flag *bool) {
		*flag = !*flag
		add(&m.Switches, name, p, !*flag, true)
		*flag = !*flag
	}
	if entry == inboxEntry && p.at.own() {
		toggle(r.T("With you"), &p.filter.Mine)
	}
	if entry == inboxEntry || p.kind.path == "received" {
		toggle(r.T("Unread"), &p.filter.Unread)
		if r.seesAllReceived() && p.at == usual {
			toggle(r.T("Unassigned"), &p.filter.Unassigned)
		}
	}
	if p.kind.listsTasks() {
		toggle(r.T("Oldest first"), &p.filter.Oldest)
	}
	if err != nil || entry == sentEntry {
		return m, err
	}

	// All faxes offers the labels of the inbox. Any other label can be typed.
	offered, err := r.visit.TaskFilters(r.Context(), entry == waitingEntry)
	labels := offered.Labels[:min(len(offered.Labels), maxLabelLinks)]
	m.Labels = valueLinks(&p, &p.filter.Label, labels, func(label string) string { return label })
	if entry == waitingEntry {
		m.Holders = valueLinks(&p, &p.filter.Holder, offered.Holders, func(holder string) string {
			return fmt.Sprintf("%s (%d)", r.personName(holder), offered.Held[holder])
		})
		if p.filter.Holder != "" {
			m.Active = append(m.Active, r.personName(p.filter.Holder))
		}
	}
	return m, err
}

const maxLabelLinks = 20

// valueLinks returns links that set a field of p to each of the values. The link of its current value clears it.
func valueLinks(p *listPlace, field *string, values []string, name func(string) string) (links []filterLink) {
	current := *field
	if current != "" && !slices.Contains(values, current) {
		values = append([]string{current}, values...)
	}
	for _, value := range values {
		*field = value
		if value == current {
			*field = ""
		}
		links = append(links, filterLink{name(value), p.address(), value == current})
	}
	*field = current
	return links
}
