// Package fax defines the data types that faxmesh clients and nodes share, such as
// accounts, jobs, documents and events.
//
// The package does no I/O. The msgpack tags are the field names in the client protocol and
// in the ledger; they are never renamed or reused. Times are integer milliseconds since the
// Unix epoch, because they are compared, hashed and signed.
//
// Some text built here becomes replicated state and must be identical in all releases: the
// results of the String methods, Numbers and Job.RejectedText, and the errors of CheckName,
// CheckNumber and the Check methods of Layout, Effort, Cover and Calls, which the ledger
// records when it rejects a command imported from a partitioned node.
package fax

import (
	"time"
)

// Limits on names and other text.
const (
	MaxName    = 64  // bytes in an account, node or line name
	MaxNumber  = 64  // characters in a telephone number as typed
	MaxTitle   = 256 // bytes in a document or job title
	MaxReason  = 1024
	MaxAssign  = 64 // accounts in one assignment of a received fax
	StationLen = 20 // characters in a T.30 station ID
)

// Millis is a time in milliseconds since the Unix epoch.
type Millis int64

// At converts t to Millis.
func At(t time.Time) Millis { return Millis(t.UnixMilli()) }

// Time returns m as a time.Time in UTC.
func (m Millis) Time() time.Time { return time.UnixMilli(int64(m)).UTC() }

// Document identifies an immutable file by its content hash.
type Document struct {
	Hash  string `msgpack:"h" json:"hash"`            // hex SHA-256
	Size  int64  `msgpack:"s" json:"size"`            // in bytes
	Pages int    `msgpack:"p,omitempty" json:"pages"` // number of fax pages; 0 if not yet converted
}

// Drawer is one of the four fax folders of an account or department.
type Drawer string

// The drawers of every cabinet.
const (
	Pending  Drawer = "pending"
	Sent     Drawer = "sent"
	Failed   Drawer = "failed"
	Received Drawer = "received"
)

// Drawers lists all drawers in display order.
var Drawers = [...]Drawer{Pending, Sent, Failed, Received}

// Count is the number of faxes in a drawer (folder). The drawer is the account's own,
// unless All or Department is set.
type Count struct {
	All        bool   `msgpack:"a,omitempty" json:"all,omitempty"`        // counts the faxes of all accounts
	Department string `msgpack:"p,omitempty" json:"department,omitempty"` // counts the faxes of this department
	Drawer     Drawer `msgpack:"d" json:"drawer"`                         // the drawer that was counted
	Total      int    `msgpack:"t" json:"total"`                          // faxes in the drawer, excluding the trash
	Unseen     int    `msgpack:"u" json:"unseen"`                         // faxes that the account has not viewed

	Done  int `msgpack:"dn,omitempty" json:"done,omitempty"`  // faxes in TrayDone; part of Total, but not of Unseen
	Trash int `msgpack:"tr,omitempty" json:"trash,omitempty"` // faxes in TrayTrash; not part of Total
}

// Place is a pagination cursor: a position in a list sorted by time, then by ID. The zero
// value means no position.
type Place struct {
	At Millis `msgpack:"t,omitempty" json:"at"`
	ID string `msgpack:"id,omitempty" json:"id"`
}

// Limits on comments.
const (
	MaxComment  = 2000 // bytes per comment
	MaxComments = 200  // comments per fax
)

// Comment is a user's note on a fax. Everyone who can see the fax can read it.
type Comment struct {
	ID   string `msgpack:"id" json:"id"`  // chosen by the client, which makes retries idempotent
	By   string `msgpack:"b" json:"by"`   // the author's account
	At   Millis `msgpack:"t" json:"at"`   // when the comment was added
	Text string `msgpack:"x" json:"text"` // plain text of up to 2000 bytes
	// Withdrawn is set if the author has withdrawn the comment. Text then only says so.
	Withdrawn bool `msgpack:"w,omitempty" json:"withdrawn,omitempty"`
}

// Search is a query on a list of faxes.
type Search struct {
	// Words holds search terms, all of which must match: dates, or parts of names, numbers,
	// titles and comments.
	Words string
	// Unassigned selects received faxes that are assigned to no account or department.
	Unassigned bool
	// Locale determines the meaning of dates in Words.
	Locale Locale
}

// Locale is a user's language and time zone. The zero value means English and the node's zone.
type Locale struct {
	Language string // a code such as "de"
	Zone     *time.Location
}

// Or0 returns *p, or the zero Place if p is nil.
func (p *Place) Or0() Place {
	if p == nil {
		return Place{}
	}
	return *p
}

// Deletion is the result of deleting a fax.
type Deletion struct {
	ID  string `msgpack:"id" json:"id"`     // the full ID of the deleted fax
	All bool   `msgpack:"a" json:"for_all"` // deleted for all users, not just from the account's own drawer
}
