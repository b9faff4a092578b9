package fax

// EventConflict notifies the author of a MergeConflict. Fax is the ID of the fax or draft.
const EventConflict EventKind = "conflict"

// ConflictReason is the cause of a MergeConflict. Clients must accept reasons that they do not
// know.
type ConflictReason string

// Conflict reasons. The values are stored.
const (
	ConflictDeleted   ConflictReason = "deleted"           // the fax was deleted elsewhere
	ConflictChanged   ConflictReason = "changed"           // the fax or draft was changed elsewhere, and that change was kept
	ConflictRecipient ConflictReason = "recipient-removed" // the accounts or departments in Names were removed and did not get the fax
	ConflictAccount   ConflictReason = "account-removed"   // the account that acted was removed, left the department, or may no longer forward
	ConflictTaken     ConflictReason = "taken"             // the accounts in Names also have the fax
	ConflictKeptBoth  ConflictReason = "kept-both"         // both sides used FormerID; one fax or draft has a new ID
	ConflictAlsoSent  ConflictReason = "also-sent"         // Node sent the fax, but the fax's record does not show that call
	ConflictRefused   ConflictReason = "refused"           // the cluster refused the action, for example because of a limit
)

// MergeConflict reports an action that a node accepted without a quorum, and that could not be
// merged as its author saw it. It holds IDs, names and codes, but nothing of a fax's content.
type MergeConflict struct {
	ID  string `msgpack:"i" json:"id"`  // identifies the report
	Fax string `msgpack:"f" json:"fax"` // ID of the fax or draft
	// Action is send, receive, forward, assign, take, withdraw, done, reopen, trash, restore, read,
	// unread, comment, hold, resume, cancel, change, rotate, save-draft, hand-draft or discard-draft.
	Action   string         `msgpack:"x" json:"action"`
	Reason   ConflictReason `msgpack:"r" json:"reason"`                        // deleted, changed, recipient-removed, account-removed, taken, kept-both, also-sent or refused
	Account  string         `msgpack:"a,omitempty" json:"account,omitempty"`   // who acted; "" for an action of the node
	Names    []string       `msgpack:"n,omitempty" json:"names,omitempty"`     // the accounts and @departments that the reason refers to
	FormerID string         `msgpack:"o,omitempty" json:"former_id,omitempty"` // for kept-both, the ID before the merge
	Node     string         `msgpack:"d" json:"node"`                          // the node that had no quorum
	At       Millis         `msgpack:"t" json:"at"`                            // when the action was taken
}

// Values of MergeConflict.Action that concern a draft.
const (
	SaveDraftAction    = "save-draft"
	HandDraftAction    = "hand-draft"
	DiscardDraftAction = "discard-draft"
)

// AboutDraft reports whether c.Fax is the ID of a draft.
func (c MergeConflict) AboutDraft() bool {
	return c.Action == SaveDraftAction || c.Action == HandDraftAction || c.Action == DiscardDraftAction
}
