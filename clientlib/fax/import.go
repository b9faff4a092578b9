package fax

import (
	"cmp"
	"slices"
	"unicode/utf8"
)

// Import describes a fax that another fax server has received or sent.
type Import struct {
	Key    string `msgpack:"k"`           // identifies the fax; each key is imported once
	Origin string `msgpack:"o"`           // the fax's name at the other server, shown to users
	Drawer Drawer `msgpack:"d"`           // Received, Sent or Failed
	At     Millis `msgpack:"t"`           // time of the call
	Open   bool   `msgpack:"p,omitempty"` // the fax is still to do

	From       string `msgpack:"f,omitempty"`  // caller ID of a received fax
	To         string `msgpack:"to,omitempty"` // the called number
	Name       string `msgpack:"n,omitempty"`  // of the other party
	Remote     string `msgpack:"r,omitempty"`  // station ID of the other party
	Subaddress string `msgpack:"s,omitempty"`

	Accounts    []string `msgpack:"a,omitempty"`  // the recipients, or the sender
	Departments []string `msgpack:"dp,omitempty"` // for an outgoing fax, the default is the sender's
	// AllowUnknown accepts accounts and departments that do not exist. They get no access, now or later.
	AllowUnknown bool `msgpack:"u,omitempty"`

	Title   string   `msgpack:"ti,omitempty"`
	Labels  []string `msgpack:"l,omitempty"`
	Note    string   `msgpack:"no,omitempty"` // becomes a comment
	Fault   string   `msgpack:"e,omitempty"`  // why the fax failed or is incomplete
	BadRows int      `msgpack:"b,omitempty"`  // damaged scan lines of a received fax
}

// MaxImportNote is the length of Import.Note in bytes. A long note becomes several comments.
const MaxImportNote = 4 * MaxComment

// Check returns an Invalid error if a field is missing or too long.
func (m *Import) Check() error {
	switch {
	case m.Key == "" || m.Origin == "":
		return Errorf(Invalid, "an imported fax needs a key and an origin")
	case m.Drawer != Received && m.Drawer != Sent && m.Drawer != Failed:
		return Errorf(Invalid, "an imported fax is received, sent or failed, not %.20q", m.Drawer)
	case m.At <= 0:
		return Errorf(Invalid, "the time of an imported fax must be in 1970 or later")
	case m.Drawer != Received && (m.To == "" || len(m.Accounts) > 1):
		return Errorf(Invalid, "an outgoing fax needs the number that it went to, and has at most one account")
	case len(m.Accounts) > MaxAssign || len(m.Departments) > MaxDepartmentsOf:
		return Errorf(Invalid, "a fax can have at most %d accounts and %d departments", MaxAssign, MaxDepartmentsOf)
	}
	text := func(what string, limit int, texts ...string) error {
		if i := slices.IndexFunc(texts, func(s string) bool { return len(s) > limit || !utf8.ValidString(s) }); i >= 0 {
			return Errorf(Invalid, "the %s %.40q must be UTF-8 of at most %d bytes", what, texts[i], limit)
		}
		return nil
	}
	return cmp.Or(text("ID", MaxTitle, m.Key, m.Origin), text("number", MaxNumber, m.From, m.To, m.Subaddress),
		text("name", MaxTitle, m.Name, m.Remote), text("owner", MaxName, slices.Concat(m.Accounts, m.Departments)...),
		text("title", MaxTitle, m.Title), text("note", MaxImportNote, m.Note), text("error", MaxReason, m.Fault), CheckLabels(m.Labels))
}

// ImportOutcome is the result of importing one fax.
type ImportOutcome string

// The outcomes of an import. Only ImportNew stores a fax.
const (
	ImportNew     ImportOutcome = "new"
	ImportPresent ImportOutcome = "present" // imported earlier
	ImportDeleted ImportOutcome = "deleted" // imported earlier, and deleted since
	ImportExpired ImportOutcome = "expired" // retention would delete the fax at once
)
