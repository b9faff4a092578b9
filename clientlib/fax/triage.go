package fax

import "strings"

// Tray says whether a fax still needs work. An account, a department and the list of everybody's
// faxes each have their own tray for a received fax. An outgoing fax has one tray for all.
type Tray string

// The trays.
const (
	TrayOpen  Tray = ""
	TrayDone  Tray = "done"
	TrayTrash Tray = "trash"
	TrayJunk  Tray = "junk" // in the list of everybody's faxes, it includes those that a rule has filed as junk
)

// TraysNamed converts a filter name ("open", "done", "trash" or "junk") to a value for Query.Trays. It
// returns nil for "".
func TraysNamed(name string) []Tray {
	switch name {
	case "":
		return nil
	case "open":
		return []Tray{TrayOpen}
	}
	return []Tray{Tray(name)}
}

// Action is a step in the triage of a fax.
type Action string

// The triage actions. Each one but ActionErase is undone by another.
const (
	ActionDone    Action = "done"    // move to TrayDone in a List
	ActionReopen  Action = "reopen"  // undo ActionDone or ActionJunk
	ActionJunk    Action = "junk"    // like ActionDone, but move a received fax to TrayJunk
	ActionTrash   Action = "trash"   // move to TrayTrash in a List
	ActionDiscard Action = "discard" // move to TrayTrash for everybody
	ActionRestore Action = "restore" // undo ActionTrash or ActionDiscard
	ActionErase   Action = "erase"   // remove from TrayTrash for good; see Triaged.ForAll
	ActionTake    Action = "take"    // assign to the caller, unless another account has it
	ActionRelease Action = "release" // undo ActionTake
	ActionRecall  Action = "recall"  // undo the caller's recent assignment
	ActionRead    Action = "read"
	ActionUnread  Action = "unread"
)

// Actions lists the triage actions except ActionJunk.
//
// Deprecated: Use TriageActions.
var Actions = [...]Action{ActionDone, ActionReopen, ActionTrash, ActionDiscard, ActionRestore, ActionErase, ActionTake, ActionRelease, ActionRecall, ActionRead, ActionUnread}

// TriageActions lists all triage actions.
var TriageActions = append(Actions[:], ActionJunk)

// List names the list in which a triage action is applied: one of the constants, or the result of
// DepartmentList. Without a list, ActionDone and ActionReopen apply to all lists that the caller
// sees, ActionTrash to ListOwn, and ActionRestore and ActionErase to ListVisible.
type List string

// The lists other than those of departments.
const (
	ListOwn List = "own" // the caller's own faxes
	ListAll List = "all" // everybody's faxes; ActionTrash is the same as ActionDiscard there
	// ListVisible is a list that merges all the caller's cabinets, such as the result of a search.
	// An action that would close or delete a fax in several departments is refused there.
	ListVisible List = "visible"
)

// DepartmentList returns the list of a department's faxes.
func DepartmentList(name string) List { return List("@" + name) }

// Department returns the name of the department whose list l is.
func (l List) Department() (name string, ok bool) { return strings.CutPrefix(string(l), "@") }

// Check returns an error unless l is a list or "".
func (l List) Check() error {
	if name, ok := l.Department(); ok && name != "" || l == "" || l == ListOwn || l == ListAll || l == ListVisible {
		return nil
	}
	return Errorf(Invalid, "unknown list %.40q; use own, all, visible or @DEPARTMENT", string(l))
}

// MaxTriage is the maximum number of faxes in one triage request.
const MaxTriage = 256

// Triaged is the result of an Action on one fax. If Changed is false and Refused is "", the fax
// was already in the requested state.
type Triaged struct {
	ID      string `msgpack:"id" json:"id"`                         // the fax to which the result belongs
	Changed bool   `msgpack:"c,omitempty" json:"changed"`           // false if the action was refused or had no effect
	Refused string `msgpack:"r,omitempty" json:"refused,omitempty"` // why the action is not possible
	// ForAll is set if the fax was deleted or restored for everybody. After erase, it means that the
	// fax is destroyed; otherwise the fax has only left the caller's trash, and others may still see it.
	ForAll bool `msgpack:"a,omitempty" json:"for_all,omitempty"`
}

// Query selects received and outgoing faxes together.
type Query struct {
	Words  string `msgpack:"w,omitempty"` // as in Search
	Drawer Drawer `msgpack:"d,omitempty"` // "" for all drawers
	Trays  []Tray `msgpack:"t,omitempty"` // empty for TrayOpen and TrayDone
	Unseen bool   `msgpack:"u,omitempty"` // only faxes that the caller has not read; excludes Words

	// ToDo selects the inbox: the faxes that wait for the caller or its departments. Their order, After
	// and Since refer to Turn.At. Words, Trays and All do not apply.
	ToDo bool `msgpack:"td,omitempty"`
	// Oldest reverses the order of the inbox, so that After selects later faxes. It needs ToDo.
	Oldest bool `msgpack:"ol,omitempty" needs:"inbox order"`
	// Tasks lists the inbox as the web client shows it: urgent faxes come first, and a failed reply is one
	// item with its original. It needs ToDo, as do the next three fields.
	Tasks bool `msgpack:"-"`
	// Waiting selects, instead of the inbox, the other open work of the caller and its departments.
	Waiting bool `msgpack:"-"`
	// Holder selects, with Waiting, the faxes that this account holds.
	Holder string `msgpack:"-"`
	// Before, unless 0, selects the faxes whose Turn.At is earlier.
	Before Millis `msgpack:"-"`
	// AfterUrgent is set, with Tasks, if After is the place of an urgent fax.
	AfterUrgent bool `msgpack:"-"`
	// Outgoing omits the received faxes.
	Outgoing bool `msgpack:"-"`
	// Details sets Item.Details.
	Details bool `msgpack:"-"`

	Unassigned bool   `msgpack:"ua,omitempty"` // as in Search
	Locale     Locale `msgpack:"-"`            // as in Search; a client transmits only the zone

	// Label selects the faxes that have exactly this label. Owner selects those that this account
	// has sent, or that are assigned to it.
	Label string `msgpack:"lb,omitempty" needs:"exact filters"`
	Owner string `msgpack:"ow,omitempty" needs:"exact filters"`

	// Near lists the near matches of Words instead of the exact ones: up to MaxNear faxes on whose
	// pages a word differs slightly, the closest first. There is no further page of them.
	Near bool `msgpack:"nr,omitempty" needs:"near matches"`
	// Captions sets Snippet.Person and Snippet.Heading of each received fax that concerns a known person.
	Captions bool `msgpack:"-"`
	// NoSnippets omits the passages that match Words, so that no content is disclosed.
	NoSnippets bool `msgpack:"-"`
	// AddNear appends the near matches to a page with fewer than Limit faxes. For them, NearAfter
	// replaces After.
	AddNear   bool   `msgpack:"-"`
	NearAfter *Place `msgpack:"-"`

	// At most one of these selects a cabinet. The default is all that the caller may see.
	Own        bool   `msgpack:"o,omitempty"`
	Department string `msgpack:"dp,omitempty"`
	All        bool   `msgpack:"a,omitempty"`

	After *Place `msgpack:"af,omitempty"` // pagination cursor: only earlier faxes
	Since Millis `msgpack:"si,omitempty"` // only faxes at or after this time
	Limit int    `msgpack:"l,omitempty"`  // 0 selects the node's default
}

// MaxNear is the number of near matches that a Query lists.
const MaxNear = 20

// Item is a fax in the result of a Query. Either Received or Job is set.
type Item struct {
	Received *ReceivedFax `msgpack:"r,omitempty" json:"received,omitempty"` // set for an incoming fax
	Job      *Job         `msgpack:"j,omitempty" json:"outgoing,omitempty"` // set for an outgoing fax
	Near     bool         `msgpack:"n,omitempty" json:"near,omitempty"`     // a word on the pages is only similar to the search word
	Turn     *Turn        `msgpack:"t,omitempty" json:"turn,omitempty"`     // set in the inbox

	Details *ItemDetails `msgpack:"-" json:"-"` // see Query.Details
}

// Place returns the item's pagination cursor.
func (i Item) Place() *Place {
	var p *Place
	switch {
	case i.Received != nil:
		p = i.Received.Place()
	case i.Job != nil:
		p = i.Job.Place()
	default:
		p = &Place{ID: i.Details.Draft.ID}
	}
	if i.Turn != nil {
		p.At = i.Turn.At
	}
	return p
}

// Items returns items that point to the elements of faxes and of jobs.
func Items(faxes []ReceivedFax, jobs []Job) (items []Item) {
	for i := range faxes {
		items = append(items, Item{Received: &faxes[i]})
	}
	for i := range jobs {
		items = append(items, Item{Job: &jobs[i]})
	}
	return items
}
