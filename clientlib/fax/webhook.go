package fax

import "time"

// WebhookMessage is the body of a webhook request.
type WebhookMessage struct {
	Type      EventKind   `json:"type"`      // the kind of event, which determines the fields of Data
	Timestamp time.Time   `json:"timestamp"` // time of the event
	Data      WebhookData `json:"data"`      // the event and its fax or alarm
}

// WebhookData describes an event and the fax that it concerns.
type WebhookData struct {
	Fax     string `json:"fax"`               // ID of the fax
	Account string `json:"account,omitempty"` // the account that the event concerns, if any
	Node    string `json:"node"`              // the node that handled the fax
	Number  string `json:"number,omitempty"`  // the called number, or the sender's for a received fax
	Page    int    `json:"page,omitempty"`    // pages confirmed or received
	Pages   int    `json:"pages,omitempty"`   // total pages of the fax, if known
	Text    string `json:"text,omitempty"`    // failure reason or comment
	By      string `json:"by,omitempty"`      // the account that caused the event
	Damaged bool   `json:"damaged,omitempty"` // the received fax is incomplete or damaged

	AnswerTo string `json:"answer_to,omitempty"` // for the event "answered", the ID of the outgoing fax that Fax answers

	Reason ChangeReason `json:"reason,omitempty"` // for the event "changed"

	Alarm AlarmRef `json:"alarm,omitzero"` // set if an alarm was raised or has ended

	// Error names the cause of a failure, such as "busy" or "no-carrier". It is "other" if the
	// cause is not the result of a call.
	Error string `json:"error,omitempty"`
	// Outgoing is the outgoing fax at the time of the request, unless it has been deleted.
	Outgoing *Job `json:"outgoing,omitempty"`
	// Received is the received fax at the time of the request, unless it has been deleted.
	Received *ReceivedFax `json:"received,omitempty"`
	// Filing is the subject of the event "filing" at the time of the request, unless its fax has been deleted.
	Filing *Filing `json:"filing,omitempty"`
	// Deleted replaces Outgoing once the fax has been deleted, for a webhook that subscribes to "changed".
	Deleted *DeletedJob `json:"deleted,omitempty"`
}

// DeletedJob is the result of an outgoing fax that has been deleted.
type DeletedJob struct {
	State  State   `msgpack:"s" json:"state"`                      // sent, failed or cancelled
	Number string  `msgpack:"n" json:"number"`                     // as typed
	Resent *Resent `msgpack:"r,omitempty" json:"resent,omitempty"` // also follows a resend that ends after the deletion
}

// EventFiling goes only to destinations, when a Filing was delivered, has failed or was cancelled. Its Text is the ID of that.
const EventFiling EventKind = "filing"

// EventChanged goes only to destinations. Its Text is a ChangeReason.
const EventChanged EventKind = "changed"

// ChangeReason names the part of a fax that has changed.
type ChangeReason string

// The reasons for EventChanged.
const (
	ChangedTitle    ChangeReason = "title"
	ChangedLabels   ChangeReason = "labels"
	ChangedRotation ChangeReason = "rotation"
	ChangedSplit    ChangeReason = "split" // the fax is a new part of another
	ChangedText     ChangeReason = "text"  // ReceivedFax.TextPending has ended
	ChangedDone     ChangeReason = "done"
	ChangedJunk     ChangeReason = "junk"
	ChangedTrash    ChangeReason = "trash"
	ChangedReopened ChangeReason = "reopened"
	ChangedResend   ChangeReason = "resend" // Job.Resent
	ChangedHold     ChangeReason = "hold"   // the job was held or resumed
)
