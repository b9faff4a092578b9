package web

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/web/internal/locale"
)

// listKind describes one of the lists of a cabinet.
type listKind struct {
	path, name, icon string
	drawer           fax.Drawer // "" for all drawers
	tray             fax.Tray
}

// toDoPath names the list of the faxes that wait for the user, which only the user's own cabinet has.
const toDoPath = "todo"

// listKinds holds the lists in menu order.
var listKinds = []listKind{
	{path: toDoPath, name: msg("To do"), icon: "list"},
	{path: "received", name: msg("Received"), icon: "in", drawer: fax.Received},
	{path: "pending", name: msg("Pending"), icon: "clock", drawer: fax.Pending},
	{path: "sent", name: msg("Sent"), icon: "out", drawer: fax.Sent},
	{path: "failed", name: msg("Failed"), icon: "alarm", drawer: fax.Failed},
	{path: "done", name: msg("Done#tray"), icon: "done", tray: fax.TrayDone},
	{path: "trash", name: msg("Trash"), icon: "bin", tray: fax.TrayTrash},
}

// cabinet selects the faxes of the user, of a department or of everybody.
type cabinet struct {
	department string
	all        bool
}

func (c cabinet) own() bool { return c == cabinet{} }

func (c cabinet) name(l *locale.Locale) string {
	if c.all {
		return l.T("Everybody")
	}
	return c.department
}

// address returns the URL of one of c's fax lists. path is the list's listKind.path.
func (c cabinet) address(path string) string {
	switch {
	case c.all:
		return "/all/" + path
	case c.department != "":
		return "/d/" + url.PathEscape(c.department) + "/" + path
	}
	return "/" + path
}

type menuEntry struct {
	Name, Address, Sign string
	Path                string // see listKind
	New, Total          int
	Tab                 bool // also shown at the foot of a narrow screen
}

// folder holds the links to the lists of one cabinet.
type folder struct {
	Name    string
	Entries []menuEntry
}

type menu struct {
	Folders []folder  // the user's own comes first
	Drafts  menuEntry // only Total is set
	Unread  int       // received faxes in To do, for the title of the tab
}

// Cabinets returns a link to the list with the given path for each cabinet that has such a list. The
// links are named after the cabinets.
func (m menu) Cabinets(path string) (all []menuEntry) {
	for _, f := range m.Folders {
		for _, e := range f.Entries {
			if e.Path == path {
				e.Name = f.Name
				all = append(all, e)
			}
		}
	}
	return all
}

// activeEntry returns the URL of the menu entry to which a list belongs. Only Received has an entry
// for each cabinet.
func activeEntry(at cabinet, kind listKind) string {
	if kind.drawer != fax.Received {
		at = cabinet{}
	}
	return at.address(kind.path)
}

// menu returns the fax lists that the user may see, with their counts.
func (r *request) menu() (m menu, err error) {
	counts, err := r.visit.Counts(r.Context())
	if err != nil {
		return m, err
	}
	if m.Drafts.Total, err = r.countDrafts(); err != nil {
		return m, err
	}
	toDo, err := r.visit.SearchFaxes(r.Context(), fax.Query{ToDo: true})
	if err != nil {
		return m, err
	}
	conflicts, err := r.ownConflicts()
	if err != nil {
		return m, err
	}
	handed, err := r.waitingDrafts()
	if err != nil {
		return m, err
	}
	for _, item := range toDo {
		if item.Received != nil && item.Received.Unseen {
			m.Unread++
		}
	}
	toDo = slices.DeleteFunc(toDo, func(i fax.Item) bool { return hasDraftOf(handed, i.Place().ID) })
	waiting := len(toDo) + len(conflicts) + len(handed)
	var cabinets []cabinet
	byCabinet := map[cabinet][]fax.Count{}
	for _, c := range counts {
		at := cabinet{c.Department, c.All}
		if byCabinet[at] = append(byCabinet[at], c); !slices.Contains(cabinets, at) {
			cabinets = append(cabinets, at)
		}
	}
	for _, at := range cabinets {
		m.Folders = append(m.Folders, r.folder(at, byCabinet[at], waiting))
	}
	return m, nil
}

// folder returns the fax lists of at (the user, a department or everyone).
// counts holds the number of faxes in each list that the user may see.
func (r *request) folder(at cabinet, counts []fax.Count, toDo int) folder {
	f := folder{Name: cmp.Or(at.name(r.Locale), r.T("My faxes"))}
	for _, kind := range listKinds {
		e := menuEntry{Name: r.T(kind.name), Address: at.address(kind.path), Sign: kind.icon, Path: kind.path}
		visible := at.own() || kind.tray == fax.TrayDone
		for _, c := range counts {
			switch {
			case kind.tray == fax.TrayDone:
				e.Total += c.Done
			case kind.tray == fax.TrayTrash: // the user's Trash includes that of every cabinet, and has no count
			case kind.drawer == c.Drawer:
				e.New, e.Total, visible = c.Unseen, c.Total-c.Done, true
			}
		}
		switch {
		case kind.path == toDoPath && at.own():
			e.New = toDo
		case kind.drawer == fax.Sent: // a fax that has arrived needs no attention
			e.New = 0
		}
		e.Tab = kind.tray == fax.TrayOpen && kind.drawer != fax.Failed // failed faxes are also in To do
		if visible {
			f.Entries = append(f.Entries, e)
		}
	}
	return f
}

// home redirects to the user's Received list or, if that is empty and a department's is not, to the
// department's. The administrator of a new cluster gets the checklist.
func (r *request) home() error {
	counts, err := r.visit.Counts(r.Context())
	if err != nil {
		return err
	}
	if r.needsSetup(counts) {
		http.Redirect(r.w, r.Request, setupPath, http.StatusSeeOther)
		return nil
	}
	var at cabinet
	if i := slices.IndexFunc(counts, func(c fax.Count) bool { return c.Drawer == fax.Received && !c.All && c.Total > c.Done }); i >= 0 {
		at.department = counts[i].Department
	}
	http.Redirect(r.w, r.Request, at.address(string(fax.Received)), http.StatusSeeOther)
	return nil
}
