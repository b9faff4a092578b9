package activity

import (
	"crypto/sha256"
	"encoding/hex"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The actions of listings. A listing has no object: its detail holds fax IDs, separated by spaces.
const (
	List   = "list"   // a list showed a thumbnail or a line of each fax
	Search = "search" // the results of a search showed that, or a passage
)

// MaxListing is the greatest length in bytes of a listing's detail. Clients accept no longer one.
const MaxListing = 4096

// IsListing reports whether action is List or Search.
func IsListing(action string) bool { return action == List || action == Search }

// Subjects returns the faxes of a listing, or the object of any other entry.
func Subjects(a fax.Activity) []string {
	if IsListing(a.What) {
		return strings.Fields(a.Detail)
	}
	return []string{a.Object}
}

// OrderID returns the ID of the order if id is that of one of its jobs (see fax.JobID), and otherwise
// id. It ignores IDs that are shorter than a generated one, such as "fax001".
func OrderID(id string) string {
	const generated, suffix = 16, len("x001")
	if n := len(id) - suffix; n >= generated && id[n] == 'x' {
		return id[:n]
	}
	return id
}

// ForwardID returns the ID of the job with which a routing rule forwards a received fax to number.
func ForwardID(faxID, number string) string {
	sum := sha256.Sum256([]byte(faxID + "\x00" + number))
	return hex.EncodeToString(sum[:10])
}

// IsForward reports whether a records that a routing rule has submitted a job.
func IsForward(a fax.Activity) bool { return a.What == "submit" && a.Who == a.Node }

// Forwards reports whether a records that a routing rule has forwarded the fax id.
func Forwards(a fax.Activity, id string) bool {
	if !IsForward(a) {
		return false
	}
	if a.Values != nil {
		return a.Object == ForwardID(id, a.Values.Number)
	}
	number, _, _ := strings.Cut(strings.TrimPrefix(a.Detail, "to "), ", ")
	return a.Object == ForwardID(id, number)
}

// Concerns reports whether a is about the fax id, lists it, or forwards it.
func Concerns(a fax.Activity, id string) bool {
	return slices.Contains(Subjects(a), id) || Forwards(a, id)
}

// Preview holds fields of an encoded entry, so that a search can skip the entry without decoding it.
// They are valid only during the call that receives them.
type Preview struct{ Who, Node, What, Object, Detail []byte }

// IsForward is like the function IsForward.
func (p Preview) IsForward() bool {
	return string(p.What) == "submit" && string(p.Who) == string(p.Node)
}

// The other actions that show or hand out the content of a fax.
const (
	View              = "view"
	Download          = "download"
	BrowserPrint      = "browser-print"
	Receipt           = "receipt"
	RecordingDownload = "recording-download"
	HandOut           = "hand-out"
)

// IsDisclosure reports whether an action shows or hands out the content of faxes, and changes nothing.
func IsDisclosure(action string) bool {
	return slices.Contains([]string{List, Search, View, Download, BrowserPrint, Receipt, RecordingDownload, HandOut}, action)
}
