package fax

// EventHanded notifies an account that the colleague By has handed it the draft whose ID is Fax.
const EventHanded EventKind = "handed"

// MaxHandoverNote is the limit on Handover.Note, in bytes.
const MaxHandoverNote = 2000

// HandoverState is an account's part in a Handover.
type HandoverState string

// The states of a handover. The values are stored.
const (
	// HandoverGiven marks the version that the giver retains. It cannot be changed or sent until the
	// giver takes it back.
	HandoverGiven HandoverState = "given"
	// HandoverReceived marks the copy on which the colleague works.
	HandoverReceived HandoverState = "received"
	// HandoverReturned marks the giver's version after the colleague has discarded the copy or left.
	HandoverReturned HandoverState = "returned"
)

// Handover links the two versions of a draft that one account has handed to another.
type Handover struct {
	State     HandoverState `msgpack:"s" json:"state"`                    // the account's part in the handover
	Colleague string        `msgpack:"c" json:"colleague"`                // the other account
	Born      uint64        `msgpack:"o" json:"-"`                        // creation index of Colleague
	Note      string        `msgpack:"n,omitempty" json:"note,omitempty"` // the giver's comment
	At        Millis        `msgpack:"t" json:"at"`                       // time of the handover
	// Shared is set for a reply that was handed over with the task of its original. It follows that task,
	// and whoever holds the task may claim it.
	Shared bool `msgpack:"sh,omitempty" json:"-"`

	FullName string `msgpack:"-" json:"full_name"`        // of the colleague, or else the account name
	Absent   bool   `msgpack:"-" json:"absent,omitempty"` // the colleague can no longer send the draft
	Leave    Deputy `msgpack:"-" json:"leave,omitzero"`   // the current leave of the colleague, if any
}

// Is reports whether h, which may be nil, has the given state.
func (h *Handover) Is(state HandoverState) bool { return h != nil && h.State == state }

// Preparer is an account that has worked on a reply and handed it to a colleague.
type Preparer struct {
	Account string `msgpack:"a"`
	Born    uint64 `msgpack:"o"` // creation index of Account
}

// Colleague is an account to which a draft can be handed.
type Colleague struct {
	Account  string `json:"account"`             // the login name
	FullName string `json:"full_name,omitempty"` // of the account's person
}

// Reply is a marked copy of a fax: a draft, or a fax that was submitted.
type Reply struct {
	By    string `json:"by"`              // full name of the person who has the draft or submitted the fax
	At    Millis `json:"at"`              // when the draft was saved, or the fax submitted
	State State  `json:"state,omitempty"` // "" for a draft; for a failed fax that was resent, the state of the resend
	Back  bool   `json:"back,omitempty"`  // the fax is addressed to the sender of the original
	From  string `json:"from,omitempty"`  // full name of the person who handed the draft to By, if any
	// ID is that of the draft or job. It is empty unless the caller may open it.
	ID string `json:"id,omitempty"`
	// Claimable is set for a colleague's draft that the caller can take over, because the caller has the task.
	Claimable bool `json:"claimable,omitempty"`
	// Answers lists the answers to the job that the caller may see.
	Answers []Answer `json:"answers,omitempty"`
}
