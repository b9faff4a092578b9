package fax

import "strings"

// EventKind is the type of an Event.
type EventKind string

// Event kinds. Each event is addressed to one account. Except for node events, alarms and
// messages, it concerns one fax.
const (
	EventQueued    EventKind = "queued"
	EventDialing   EventKind = "dialing"
	EventPage      EventKind = "page"  // the remote station confirmed a page
	EventSent      EventKind = "sent"  // all pages are confirmed
	EventRetry     EventKind = "retry" // an attempt failed and will be retried
	EventHeld      EventKind = "held"  // an unexpected station answered; the sender must decide
	EventFailed    EventKind = "failed"
	EventCancelled EventKind = "cancelled"
	EventReceived  EventKind = "received"  // a fax that the account may see was received
	EventAssigned  EventKind = "assigned"  // a received fax was assigned to the account
	EventWithdrawn EventKind = "withdrawn" // an assignment to the account was withdrawn
	EventComment   EventKind = "comment"   // a comment was added to a fax
	EventDeleted   EventKind = "deleted"   // account By deleted a fax for all users

	EventPrintFailed EventKind = "print-failed" // to supervisors: a department's fax could not be printed

	EventUndelivered EventKind = "undelivered" // to administrators: delivery to a destination failed

	EventTest EventKind = "test" // to one destination only: an administrator's test

	EventNeglected EventKind = "neglected" // to supervisors: faxes need attention and nobody has acted; Fax is the first

	EventJoined  EventKind = "node-joined"  // to administrators: Node joined the cluster
	EventLeaving EventKind = "node-leaving" // to administrators: Node started to leave
	EventLeft    EventKind = "node-left"    // to administrators: Node left the cluster
	EventMessage EventKind = "message"      // a message from administrator By

	EventAlarm      EventKind = "alarm"       // to administrators: an alarm started or was reopened
	EventAlarmEnded EventKind = "alarm-ended" // to administrators: an alarm ended
)

// EventsKept is the number of events retained per account.
const EventsKept = 1000

// Tentative is the lowest sequence number of tentative events, which a node without a
// quorum delivers immediately. After the node reconnects, each is added to the account's
// stream, identical except for its sequence number. A tentative number implies nothing
// about other events.
const Tentative = uint64(1) << 62

// Tentative reports whether the event is uncommitted, because it comes from a node without
// quorum.
func (e Event) Tentative() bool { return e.Seq >= Tentative }

// SameTail reports whether e and the event numbered seq come from the same node and the same
// period without quorum. Both events must be uncommitted.
func (e Event) SameTail(seq uint64) bool { return e.Seq>>tailBits == seq>>tailBits }

// tailBits is the number of low bits in a tentative sequence number that count the events
// of one period without a quorum.
const tailBits = 40

// Identity returns e with Seq set to 0, so that an uncommitted event compares equal to its
// later committed copy.
func (e Event) Identity() Event {
	e.Seq = 0
	return e
}

// Event is one notification in an account's event stream. The ledger numbers each account's
// events consecutively from 1, so that a client can drop duplicates and request missed
// events.
type Event struct {
	Account string    `msgpack:"a" json:"account"`                    // the account that is notified
	Seq     uint64    `msgpack:"q" json:"seq"`                        // position in the account's stream, counted from 1
	Kind    EventKind `msgpack:"k" json:"kind"`                       // the type of event, which determines the fields that are set
	Fax     string    `msgpack:"f" json:"fax"`                        // ID of the job or received fax
	Node    string    `msgpack:"d" json:"node"`                       // the node that handled the fax and sends the notification
	At      Millis    `msgpack:"t" json:"at"`                         // when the event occurred
	Number  string    `msgpack:"n,omitempty" json:"number,omitempty"` // the called number, or the sender's for a received fax
	Page    int       `msgpack:"p,omitempty" json:"page,omitempty"`   // pages confirmed or received
	Pages   int       `msgpack:"ps,omitempty" json:"pages,omitempty"` // total pages of the fax, if known
	Text    string    `msgpack:"x,omitempty" json:"text,omitempty"`   // human-readable description
	By      string    `msgpack:"b,omitempty" json:"by,omitempty"`     // the account that caused the event
	Of      int       `msgpack:"of,omitempty" json:"of,omitempty"`    // if Fax is a finished order, its number of recipients; otherwise 0

	AnswerTo string `msgpack:"an,omitempty" json:"answer_to,omitempty"` // for EventAnswered, the ID of the job that Fax answers

	Alarm AlarmRef `msgpack:"al,omitempty" json:"alarm,omitzero"` // set for EventAlarm and EventAlarmEnded
}

// OmittedComment replaces the text of a comment in an event whose reader may be unable to see the fax.
const OmittedComment = "(omitted)"

// WithoutComment returns e with stub in place of the text of a comment. The author's name stays. Other kinds
// of event are returned unchanged.
func (e Event) WithoutComment(stub string) Event {
	if e.Kind == EventComment {
		author, _, _ := strings.Cut(e.Text, ": ")
		e.Text = author + ": " + stub
	}
	return e
}
