package agreed

import (
	"time"
)

// Values of OtherStation.
const (
	Off  = "off"
	Warn = "warn"
	Hold = "hold"
)

// OtherStation is the action to take when the station that answers differs from those that
// received earlier faxes at the number.
var OtherStation = choice("other-station",
	"Action when a number is answered by a different fax machine than before: `hold` stops the fax and asks its sender, `warn` sends it with a warning, `off` does not check.",
	Hold, Off, Warn, Hold)

// Values of IfArrived.
const (
	Ask   = "ask"
	Again = "again"
)

// IfArrived is the action to take when it is unknown whether the receiver got a fax's last
// page.
var IfArrived = choice("may-have-arrived",
	"Action when it is unknown whether the last page arrived: `ask` does not retry and lets the sender decide, `again` resends the fax with a note.",
	Ask, Ask, Again)

// Values of NewNumbers.
const (
	Free   = "free"
	Twice  = "twice"
	Book   = "book"
	Shared = "shared"
)

// NewNumbers restricts sending to numbers that the cluster has not sent to before.
var NewNumbers = choice("new-numbers",
	"Policy for numbers never faxed before: `free` allows them, `twice` requires typing them again, `book` requires an address book entry, `shared` requires a shared address book entry.",
	Free, Free, Twice, Book, Shared)

// NearNumbers is the action to take when a new number may be a mistyped known one.
var NearNumbers = choice("near-numbers",
	"Action when a new number differs from a known one by one digit: `warn` shows a warning, `twice` requires typing it a second time, `off` does not check.",
	Warn, Off, Warn, Twice)

// WholeDocuments makes every front end refuse a fax that would lack content, until its sender
// consents.
var WholeDocuments = onOff("whole-documents",
	"Whether a fax that would lack content needs its sender's consent. If off, scripts, the API and the web client send it with a warning.",
	true)

// ToSupervisors is the delay before supervisors are notified of a fax that needs attention.
var ToSupervisors = span("tell-supervisors-after",
	"How long a fax may go unhandled or unread before its holder, their deputy and supervisors are reminded. 0s means never.",
	"4h", 0, 30*24*time.Hour)

// CallOwn lists the cluster's own numbers that are dialled instead of being delivered
// internally.
var CallOwn = setting("call-own-numbers",
	"Faxes to the cluster's own numbers are delivered internally, without a call. "+
		"Numbers listed here are dialled anyway, such as `+49305550100, 02*`. "+
		"A trailing * matches any digits; `*` alone disables internal delivery.",
	noNumbers, readNumbers, writeNumbers)
