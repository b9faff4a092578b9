// Package intake plans the changes that importing a file makes to an address book.
//
// Importing the same file again changes nothing. An imported entry updates the entry with
// the same UID, or else the one with the same name and company that has a number or a mail
// address in common with it; SameName covers the remaining cases. Fields that the file
// lacks are preserved. Imported numbers replace those of the same kind, and mail addresses
// and categories are added. A fax number that the file has a place for, but no longer gives,
// is removed.
package intake

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// maxFaults is the number of faults that are reported individually.
const maxFaults = 1000

// File is the parsed content of an import file.
type File struct {
	Items  []Item
	Groups []Group
	Faults []Fault
	More   int      // number of faults beyond maxFaults
	Unread []string // unrecognized columns, whose values are in Entry.Kept

	Columns []Column // set for tables
	Omitted int      // number of faults that dropped a row or a fax number

	// Complete declares that the file lists the whole book, so that other entries lose their fax numbers.
	Complete bool
}

// WithFax returns how many entries have a fax number, and how many have no telephone number of
// any kind.
func (f *File) WithFax() (with, without int) {
	for _, in := range f.Items {
		switch {
		case in.OptedOut:
		case slices.ContainsFunc(in.Entry.Numbers, IsFax):
			with++
		case len(in.Entry.Numbers) == 0:
			without++
		}
	}
	return with, without
}

// Item is an imported entry and the line on which it starts.
type Item struct {
	Line  int
	Entry fax.Entry // has no ID yet
	// Countries holds the cells of a table's country columns; see CountryNames.
	Countries []string
	// FaxRoom is how many fax numbers of each kind the row or card could hold. If it has fewer, they
	// are all that the contact has.
	FaxRoom FaxRoom
	// OptedOut is set if the contact accepts no faxes. It is not added, and an existing entry loses its fax numbers.
	OptedOut bool

	local map[string]string // the digits in the file of each local number that CheckNumbers has completed
}

// Group is an imported distribution list. Members holds the UIDs of its entries.
type Group struct {
	Line    int
	UID     string
	Name    string
	Notes   string
	Members []string
}

// Fault describes data that was skipped or altered during the import.
type Fault struct {
	Line int    `json:"line"` // position in the file, counted from 1
	Text string `json:"text"` // human-readable warning

	lead, option, value string
}

// Options of an import that a Fault can suggest.
const (
	OptionCharset  = "charset"   // the value is empty
	OptionColumn   = "column"    // the value is the name of a column to read as fax numbers
	OptionSameName = "same-name" // the value is a SameName
	OptionComplete = "complete"  // the value is empty
)

// Suggesting returns f with an import option that resolves it. Text names no option, because front
// ends differ in their syntax and some have none. WithOptions appends lead and the option.
func (f Fault) Suggesting(lead, option, value string) Fault {
	f.lead, f.option, f.value = lead, option, value
	return f
}

// WithOptions returns a copy of faults whose texts include their suggested options. syntax formats
// an option as the front end accepts it.
func WithOptions(faults []Fault, syntax func(option, value string) string) []Fault {
	all := make([]Fault, len(faults))
	for i, f := range faults {
		all[i] = Fault{Line: f.Line, Text: f.Text}
		if f.option != "" {
			all[i].Text += f.lead + syntax(f.option, f.value)
		}
	}
	return all
}

// Faultf returns a warning about the given line of the import file.
func Faultf(line int, format string, args ...any) Fault {
	return Fault{Line: line, Text: fmt.Sprintf(format, args...)}
}

// Fault adds a warning about the given line of the import file to f.Faults. Beyond
// maxFaults, warnings are only counted.
func (f *File) Fault(line int, format string, args ...any) {
	f.AddFault(Fault{Line: line, Text: strings.TrimPrefix(fmt.Sprintf(format, args...), fmt.Sprintf("line %d: ", line))})
}

// AddFault adds fault to f.Faults, or only counts it beyond maxFaults.
func (f *File) AddFault(fault Fault) {
	if len(f.Faults) >= maxFaults {
		f.More++
		return
	}
	f.Faults = append(f.Faults, fault)
}

// Omit records a warning that a row or a fax number was left out of the import, and
// increments f.Omitted.
func (f *File) Omit(line int, format string, args ...any) {
	f.Omitted++
	f.Fault(line, format, args...)
}

// Plan lists the changes that an import would make.
type Plan struct {
	Entries []fax.EntryChange
	Groups  []fax.BookGroupChange
	Added   int `json:"added"`
	Changed int `json:"changed"`
	Same    int `json:"same"`
	Removed int `json:"removed,omitempty"` // set only by Mirror
	Faults  []Fault
}

// Make plans the import of f into an address book, given the book's current entries and its
// groups with their members. newID generates IDs for new groups.
func Make(entries []fax.Entry, groups []fax.BookGroup, f *File, newID func() string) Plan {
	return MakeWith(entries, groups, f, newID, SameNameAuto)
}

// MakeWith plans the import of f into an address book, as Make does. policy decides what
// happens to imported entries that match an existing one by name only.
func MakeWith(entries []fax.Entry, groups []fax.BookGroup, f *File, newID func() string, policy SameName) Plan {
	m := &planner{have: entries, newID: newID, ids: map[string]bool{}, uids: map[string]string{}, byUID: map[string][]int{}}
	m.plan.Faults = f.Faults
	for i := range entries {
		e := &entries[i]
		m.ids[e.ID] = true
		if e.UID != "" {
			m.byUID[e.UID] = append(m.byUID[e.UID], i)
		}
		m.byUID["faxmesh-"+e.ID] = []int{i}
	}
	for i := range f.Items {
		m.fit(&f.Items[i])
	}
	keepAreas(f.Items, entries)
	known := m.match(f.Items, policy)
	for i := range f.Items {
		m.item(&f.Items[i], known[i])
	}
	m.absent(f, known, policy)
	for i := range f.Groups {
		m.group(&f.Groups[i], groups)
	}
	return m.plan
}

type planner struct {
	have  []fax.Entry
	newID func() string     // for groups
	ids   map[string]bool   // entry IDs in use
	uids  map[string]string // maps the file's UIDs to entry IDs
	byUID map[string][]int
	plan  Plan
}

// nameOf returns an entry's normalized name and company, used to match entries that have no
// UID.
func nameOf(e *fax.Entry) string {
	fold := func(s string) string { return fax.Fold(strings.Join(strings.Fields(s), " ")) }
	return fold(e.Called()) + "\n" + fold(e.Company)
}

func (m *planner) fault(line int, format string, args ...any) {
	m.plan.Faults = append(m.plan.Faults, Faultf(line, format, args...))
}

// item plans the change for one imported entry. index is the position of the existing entry to
// update; the constant unmatched means a new entry.
func (m *planner) item(imported *Item, index int) {
	if imported.OptedOut {
		if index != unmatched {
			m.refuse(index, imported.Line, IsFax)
		}
		return
	}
	now := imported.Entry
	if index == unmatched {
		id, err := idFor(now, m.ids)
		now.ID = id
		c := fax.EntryChange{Now: &now}
		if err = errors.Join(err, c.Check()); err != nil {
			m.fault(imported.Line, "%q is left out: %v", now.Called(), err)
			return
		}
		m.plan.Entries, m.plan.Added = append(m.plan.Entries, c), m.plan.Added+1
		m.recordUID(now.UID, now.ID)
		return
	}
	was := m.have[index]
	now = merged(was, imported.Entry)
	withdrawn := imported.withdraw(&now)
	m.recordUID(imported.Entry.UID, was.ID)
	c := fax.EntryChange{Was: &was, Now: &now}
	switch err := c.Check(); {
	case err != nil:
		m.fault(imported.Line, "%q is not updated: %v", was.Called(), err)
	case same(&was, &now):
		m.plan.Same++
	default:
		m.plan.Entries, m.plan.Changed = append(m.plan.Entries, c), m.plan.Changed+1
		for _, number := range withdrawn {
			m.fault(imported.Line, "%q loses the fax number %s, which the file no longer gives", was.Called(), number)
		}
	}
}

func (m *planner) recordUID(uid, id string) {
	if uid != "" {
		m.uids[uid] = id
	}
}

func (m *planner) group(in *Group, groups []fax.BookGroup) {
	var old *fax.BookGroup
	for i := range groups {
		if in.UID == "faxmesh-"+groups[i].ID || old == nil && fax.Fold(groups[i].Name) == fax.Fold(in.Name) {
			old = &groups[i]
		}
	}
	c := fax.BookGroupChange{}
	if old == nil {
		c.ID, c.Name = groupID(in.Name, groups, m.newID), &in.Name
	} else {
		c.ID = old.ID
	}
	if in.Notes != "" && (old == nil || old.Notes != in.Notes) {
		c.Notes = &in.Notes
	}
	for _, uid := range in.Members {
		id := m.uids[uid]
		if at := m.byUID[uid]; id == "" && len(at) > 0 {
			id = m.have[at[len(at)-1]].ID
		}
		switch {
		case id == "":
			m.fault(in.Line, "the member %.80q of the group %.80q is in neither the file nor the book; it is left out", uid, in.Name)
		case old != nil && slices.ContainsFunc(old.Members, func(have fax.Member) bool { return have.Entry == id }):
		case !slices.ContainsFunc(c.Add, func(have fax.Member) bool { return have.Entry == id }):
			c.Add = append(c.Add, fax.Member{Entry: id})
		}
	}
	if old != nil && len(c.Add) > 0 && len(old.Members)+len(c.Add) > fax.MaxListed {
		m.fault(in.Line, "the group %.80q is not updated: it would have more than %d members; split it", in.Name, fax.MaxListed)
		return
	}
	if err := c.Check(); err != nil {
		m.fault(in.Line, "the group %.80q is left out: %v", in.Name, err)
		return
	}
	if c.Name != nil || c.Notes != nil || len(c.Add) > 0 {
		m.plan.Groups = append(m.plan.Groups, c)
	}
}
