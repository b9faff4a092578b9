package fax

import (
	"slices"
	"strings"
)

// Limits on address books.
const (
	MaxBookID     = 40        // characters in an entry or group ID
	MaxEntryText  = 256       // bytes in a name, company, email address or similar field
	MaxNotes      = 1000      // bytes
	MaxNumbers    = 12        // numbers per entry
	MaxMails      = 8         // email addresses per entry
	MaxKept       = 24        // lines in Entry.Kept
	MaxKeptLine   = 1000      // bytes per line of Entry.Kept
	MaxCategories = 16        // categories per entry
	MaxEntry      = 12 << 10  // total bytes per entry
	MaxListed     = 500       // members per group
	MaxBookGroups = 1000      // groups per book
	MaxOwnBook    = 20_000    // entries, groups and members in a personal book
	MaxSharedBook = 250_000   // entries, groups and members in a shared book
	MaxBooks      = 256       // shared books
	MaxSharers    = MaxAssign // readers, and separately editors, of a shared book
)

// AddressBook describes a personal or shared address book, as seen by the requesting
// account.
type AddressBook struct {
	Name    string   `msgpack:"n" json:"name"`                        // "" for the personal book
	Size    int      `msgpack:"z" json:"size"`                        // number of entries, groups and members
	MayEdit bool     `msgpack:"e,omitempty" json:"may_edit"`          // the requesting account may edit the book
	Limited bool     `msgpack:"l,omitempty" json:"limited,omitempty"` // only the listed accounts may read the book
	Readers []string `msgpack:"r,omitempty" json:"readers,omitempty"` // accounts that may read the book if Limited is set
	Editors []string `msgpack:"w,omitempty" json:"editors,omitempty"` // in addition to accounts with the edit-shared-book right
	ID      string   `msgpack:"id,omitempty" json:"-"`                // shared books only; never reused
	Made    Millis   `msgpack:"t,omitempty" json:"made"`              // creation time; shared books only
}

// AllReaders, as the only reader of a shared book, opens it to everybody. An empty list does the
// same, except for a restricted book whose readers' accounts have all been removed.
const AllReaders = "*"

// Entry is a contact in an address book.
type Entry struct {
	ID         string      `msgpack:"id" json:"id"`                            // chosen by the client that adds the entry
	Name       string      `msgpack:"n" json:"name"`                           // full name, as shown in lists
	Given      string      `msgpack:"gn,omitempty" json:"given,omitempty"`     // first name
	Family     string      `msgpack:"fn,omitempty" json:"family,omitempty"`    // surname
	Company    string      `msgpack:"c,omitempty" json:"company,omitempty"`    // the contact's organization
	Department string      `msgpack:"d,omitempty" json:"department,omitempty"` // unit within Company
	Title      string      `msgpack:"t,omitempty" json:"title,omitempty"`      // job title
	Numbers    []Reachable `msgpack:"nr,omitempty" json:"numbers,omitempty"`   // fax and voice numbers
	Mails      []Mail      `msgpack:"m,omitempty" json:"mails,omitempty"`      // email addresses
	Categories []string    `msgpack:"k,omitempty" json:"categories,omitempty"` // free-text tags, as in vCard CATEGORIES
	Notes      string      `msgpack:"o,omitempty" json:"notes,omitempty"`      // free text
	Favourite  bool        `msgpack:"f,omitempty" json:"favourite,omitempty"`  // a mark that the user sets on important contacts
	UID        string      `msgpack:"u,omitempty" json:"uid,omitempty"`        // UID of the imported vCard or row
	// Kept holds imported vCard properties that have no field here, as vCard 4.0 lines. An
	// export writes them back.
	Kept    []string `msgpack:"x,omitempty" json:"kept,omitempty"`
	Changed Millis   `msgpack:"ch,omitempty" json:"changed,omitempty"` // time of the last change; read-only
}

// NumberKind is the type of a contact's telephone number.
type NumberKind string

// Number kinds.
const (
	FaxNumber    NumberKind = "fax"
	FaxHome      NumberKind = "fax-home"
	WorkNumber   NumberKind = "work"
	HomeNumber   NumberKind = "home"
	MobileNumber NumberKind = "mobile"
	OtherNumber  NumberKind = "other"
)

var numberKinds = [...]NumberKind{FaxNumber, FaxHome, WorkNumber, HomeNumber, MobileNumber, OtherNumber}

// NumberKinds returns all number kinds in display order.
func NumberKinds() []NumberKind { return numberKinds[:] }

// Reachable is one telephone number of a contact.
type Reachable struct {
	Number    string     `msgpack:"n" json:"number"`                        // as typed or imported
	Kind      NumberKind `msgpack:"k" json:"kind"`                          // fax or voice, and where the number is used
	Label     string     `msgpack:"l,omitempty" json:"label,omitempty"`     // free text, such as "pager"
	Preferred bool       `msgpack:"p,omitempty" json:"preferred,omitempty"` // chosen before other numbers of the same kind
}

// Mail is one email address of a contact.
type Mail struct {
	Address string `msgpack:"a" json:"address"`                   // such as "ward@example.org"
	Label   string `msgpack:"l,omitempty" json:"label,omitempty"` // free text, such as "home"
}

// BookGroup is a distribution list of entries from the same address book.
type BookGroup struct {
	ID      string   `msgpack:"id" json:"id"`                         // chosen by the client that adds the group
	Name    string   `msgpack:"n" json:"name"`                        // can be given as the recipient of a fax
	Notes   string   `msgpack:"o,omitempty" json:"notes,omitempty"`   // free text
	Members []Member `msgpack:"m,omitempty" json:"members,omitempty"` // the entries that receive a fax to the group
}

// Member is a member of a BookGroup.
type Member struct {
	Entry  string `msgpack:"e" json:"entry"`                      // entry ID
	Number string `msgpack:"n,omitempty" json:"number,omitempty"` // one of the entry's numbers; "" means its fax number
}

// FaxTo returns the fax number for group member m, whose address book entry is e. It fails if the
// group specifies a number that e no longer has.
func (m Member) FaxTo(e *Entry) (string, error) {
	if m.Number == "" {
		return e.FaxTo()
	}
	if !slices.ContainsFunc(e.Numbers, func(n Reachable) bool { return Digits(n.Number) == Digits(m.Number) }) {
		return "", Errorf(Invalid, "the group lists %.80q with a number that the entry no longer has; add the entry to the group again", e.Called())
	}
	return m.Number, nil
}

// EntryChange changes an address book entry: Was is the old version and Now is the new one.
// Only the differing fields are written, so concurrent changes to other fields are
// preserved. A nil Was adds the entry; a nil Now removes it.
type EntryChange struct {
	Was *Entry `msgpack:"w,omitempty"`
	Now *Entry `msgpack:"n,omitempty"`
}

// BookGroupChange changes a group. A nil Name or Notes leaves that field unchanged.
type BookGroupChange struct {
	ID     string   `msgpack:"id"`
	Name   *string  `msgpack:"n,omitempty"`
	Notes  *string  `msgpack:"o,omitempty"`
	Add    []Member `msgpack:"a,omitempty"`
	Remove []string `msgpack:"r,omitempty"` // entry IDs
	Drop   bool     `msgpack:"d,omitempty"` // delete the group, but not its entries
}

// Likeness is how closely a search result matches the query.
type Likeness uint8

// Match qualities, closest first. The values are part of the protocol.
const (
	Exact    Likeness = 1 // equal except for case, spaces and Unicode normalization
	Confused Likeness = 2 // equal except for confusable letters and missing accents
	Begins   Likeness = 3
	Contains Likeness = 4
)

// Found is an address book search result: an entry or a group.
type Found struct {
	Book     string     `msgpack:"b" json:"book"`                      // "" for the personal book
	Likeness Likeness   `msgpack:"l" json:"likeness"`                  // 1 exact, 2 equal except for confusable letters and accents, 3 prefix, 4 substring
	Entry    *Entry     `msgpack:"e,omitempty" json:"entry,omitempty"` // set unless the result is a group
	Group    *BookGroup `msgpack:"g,omitempty" json:"group,omitempty"` // without Members
}

// Changed notifies a client of changes made by other clients. It does not include the
// changed profile or address book data; the client fetches that if needed.
type Changed struct {
	Profile bool     `msgpack:"p,omitempty" json:"profile,omitempty"`
	Books   []string `msgpack:"b,omitempty" json:"books,omitempty"`  // names of changed books; "" is the personal book
	Counts  []Count  `msgpack:"n,omitempty" json:"counts,omitempty"` // counts of all visible drawers, if any has changed
}

// Changes lists the changes to a profile and address books since a change token was issued.
type Changes struct {
	Token []byte `json:"token"` // change token for the next request
	// All is set if the token is stale or there are too many changes to list. The client
	// must then reload everything.
	All     bool         `json:"all,omitempty"`
	Profile bool         `json:"profile,omitempty"` // a profile setting has changed
	Books   []BookChange `json:"books,omitempty"`
}

// BookChange lists the IDs that changed in one address book. If an ID no longer exists, its
// item was deleted.
type BookChange struct {
	Book    string   `msgpack:"b" json:"book"`
	Entries []string `msgpack:"e,omitempty" json:"entries,omitempty"` // entry IDs
	Groups  []string `msgpack:"g,omitempty" json:"groups,omitempty"`  // group IDs, including groups whose members changed
}

// FaxTo returns the number to use for a fax to e: the preferred fax number, otherwise the
// first fax number, otherwise the home fax. It never returns a number of another kind.
func (e *Entry) FaxTo() (string, error) {
	for _, rank := range []func(Reachable) bool{
		func(r Reachable) bool { return r.Kind == FaxNumber && r.Preferred },
		func(r Reachable) bool { return r.Kind == FaxNumber },
		func(r Reachable) bool { return r.Kind == FaxHome },
	} {
		for _, r := range e.Numbers {
			if rank(r) {
				return r.Number, nil
			}
		}
	}
	switch len(e.Numbers) {
	case 0:
		return "", Errorf(NotFound, "%q has no number", e.Called())
	case 1:
		return "", Errorf(Invalid, "contact %q has no fax number, only the telephone number %s; if a fax machine answers there, mark it as a fax number", e.Called(), e.Numbers[0].Number)
	}
	var all []string
	for _, r := range e.Numbers {
		all = append(all, string(r.Kind)+" "+r.Number)
	}
	return "", Errorf(Invalid, "contact %q has no fax number and several other numbers (%s): choose one of them, or mark one as a fax number", e.Called(), strings.Join(all, ", "))
}

// Called returns a display name for e, falling back to the company, first number or ID.
func (e *Entry) Called() string {
	switch {
	case e.Name != "":
		return e.Name
	case e.Given != "" || e.Family != "":
		return strings.TrimSpace(e.Given + " " + e.Family)
	case e.Company != "":
		return e.Company
	case len(e.Numbers) > 0:
		return e.Numbers[0].Number
	}
	return "entry " + e.ID
}
