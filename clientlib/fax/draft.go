package fax

import "time"

// Limits on drafts.
const (
	MaxDrafts = 100                 // per account
	DraftLife = 30 * 24 * time.Hour // after the last change
)

// Draft is a fax that has not been submitted yet. Only its account can see it, at every node. Its
// recipients and fields are validated at submission; before that, a number only gains its area
// code or follows its contact.
type Draft struct {
	ID        string          `msgpack:"id"`           // identifies the draft among those of its account
	Documents []DraftDocument `msgpack:"d,omitempty"`  // in page order
	To        []Recipient     `msgpack:"to,omitempty"` // Number may also be a name from the address book
	Fields    []DraftField    `msgpack:"f,omitempty"`  // the other input of the form, if the draft was edited
	Note      string          `msgpack:"n,omitempty"`  // what to know before sending, such as why a print job was not sent
	Updated   Millis          `msgpack:"u"`            // when the draft was last saved; as its version, it grows with every save

	// Replaces, unless 0, makes saving fail with Conflict if the stored draft has another version.
	Replaces Millis `msgpack:"-"`

	// The node sets the remaining fields.
	Original  string    `msgpack:"og,omitempty"` // ID of the fax of which this is a marked copy
	Handover  *Handover `msgpack:"h,omitempty"`  // nil unless the draft was handed to or by a colleague
	Signature string    `msgpack:"sg,omitempty"` // hash of the image of a colleague's signature among the marks

	Preparers []Preparer `msgpack:"pr,omitempty"` // the accounts that have handed the draft on
	Contacts  []Contact  `msgpack:"ct,omitempty"` // the address book entries that the recipients follow
	Created   Millis     `msgpack:"cr,omitempty"` // when the draft was first saved; 0 if it is unchanged since release 0.9
}

// Notes of a draft that may have been sent already.
var (
	DraftRestored = DeclareMessage("draft-may-be-sent",
		"this draft may have been sent before a restore or rollback; ask the receiver before you send it")
	DraftSubmitted = DeclareMessage("draft-submitted",
		"this fax is being submitted, or the server could not confirm it; check Pending and Sent before you send it again")
)

// MayHaveBeenSent reports whether the note of d warns that sending it may double a fax.
func (d *Draft) MayHaveBeenSent() bool {
	return d.Note == DraftRestored.With().String() || d.Note == DraftSubmitted.With().String()
}

// Contact links a recipient to an address book entry.
type Contact struct {
	Name    string `msgpack:"a"`
	Number  string `msgpack:"n"`           // as written in the recipient
	Shared  bool   `msgpack:"s,omitempty"` // Book is the ID of a shared book, and otherwise an Account.Roams
	Book    string `msgpack:"b"`
	Entry   string `msgpack:"e"`
	Changed Millis `msgpack:"t"` // the version of the entry that had Number
}

// Field returns the value of a form field, or "". If the field is repeated, the last value counts.
func (d *Draft) Field(name string) (value string) {
	for _, f := range d.Fields {
		if f.Name == name && f.Value != "" {
			value = f.Value
		}
	}
	return value
}

// DraftDocument is a file in a draft.
type DraftDocument struct {
	// Upload is the ID under which the file was uploaded. As long as the draft exists, its account
	// can use the ID in an Order, in any session and at any node.
	Upload   string   `msgpack:"u"`
	Name     string   `msgpack:"n"` // the file name shown to the user
	Document Document `msgpack:"d"` // set by the node
}

// DraftFieldNames lists the form fields that a draft stores besides its recipients and documents.
var DraftFieldNames = []string{
	"cover", "cover-page", "cover-language", "expect-answer", "department", "reply",
	"person", "company", "subject", "message", "when", "day", "hour", "only", "sheets", "images",
	"sharp", "sharp-preset", "plain", "plain-preset", "low", "text-only", "urgent", "urgent-preset",
	"original", "marks", "basis",
}

// DraftWindow names the field that identifies the browser window which saved a draft. It is not input.
const DraftWindow = "window"

// DraftField is the value of a form field, such as the subject.
type DraftField struct {
	Name  string `msgpack:"n"`
	Value string `msgpack:"v"`
}

// PrintJob is a job from a print dialog whose documents have been uploaded.
type PrintJob struct {
	Name    string
	Uploads []string
	Size    int64    // bytes in all documents
	Numbers []string // may be empty
	Pages   string   // page ranges as in Layout; empty for all pages
	// Direct is set if the job came with the account's password or an API token.
	Direct bool
	// Doubt, if set, is a reason why the sender must check the job before it is sent.
	Doubt string
}
