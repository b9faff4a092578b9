package fax

import "slices"

// UrgentLabel is the label of a fax that comes first in the inbox; see Query.Tasks.
const UrgentLabel = "urgent"

// IsUrgent reports whether labels include UrgentLabel, in any case.
func IsUrgent(labels []string) bool { return Names(labels, UrgentLabel) }

// Task is open work on a fax. A fax has several if several departments or colleagues got it.
type Task struct {
	Homes  []string // the departments whose work this is; none for a personal or unassigned fax
	Holder string   // the account that has the task; "" if it is unclaimed
	Deputy string   // the account that works for Holder during an absence, if any
	Askers []string // the accounts that wait for Holder, the first one first
	Turn   Turn     // from whom the task last came, when and why
	For    string   // the member whose question or outgoing fax an unclaimed task concerns, if any
	Until  Millis   // the end of the time for which the task is put aside, or 0
	Mine   bool     // the caller's actions apply to this task

	// Destination is the records system that has yet to confirm the fax, if any. The task then has no Holder.
	Destination string `json:"destination,omitempty"`
}

// Work is the shared state of a fax, as one account sees it.
type Work struct {
	Tasks    []Task
	Timeline []TimelineEntry // oldest first
	// Version identifies what other people have done; see TaskRequest.Version.
	Version string
	// Actions lists those of ActionTake, ActionDone, ActionRelease, ActionReply, ActionPutAside,
	// ActionResume and ActionCancelFiling that the caller can apply.
	Actions []Action
	// ReplyTo is the account that ActionReply addresses, if that action is possible.
	ReplyTo string
	// DoneReturns is set if ActionDone would return the task to its asker, even without a comment.
	DoneReturns bool
	// TakesFrom lists the holders from whom ActionTake would take the fax.
	TakesFrom []string
}

// Can reports whether w.Actions has an action.
func (w Work) Can(a Action) bool { return slices.Contains(w.Actions, a) }

// Actions of a TaskRequest, which also takes ActionTake, ActionDone, ActionRelease, ActionReopen,
// ActionJunk and ActionTrash. The values are stored.
const (
	ActionSend      Action = "send"      // to Accounts, or shared with Departments
	ActionPassOn    Action = "pass-on"   // from the department From to the one in Departments
	ActionReply     Action = "reply"     // send the task to Work.ReplyTo, with Text
	ActionNote      Action = "note"      // add Text, and move nothing
	ActionRetract   Action = "retract"   // withdraw the caller's comment Comment
	ActionPutAside  Action = "put-aside" // until Until, or the next comment
	ActionResume    Action = "resume"    // end ActionPutAside
	ActionUrgent    Action = "urgent"    // add UrgentLabel to a received fax
	ActionNotUrgent Action = "not-urgent"
	ActionSplit     Action = "split"      // move the caller's task to Parts
	ActionCopyPages Action = "copy-pages" // like ActionSplit, but the original keeps its task too
	ActionUndo      Action = "undo"       // undo the caller's last request, if nothing has happened since
)

// Actions that occur only in a timeline. The values are stored.
const (
	ActionFaxOn       Action = "fax-on"       // the pages were sent on, or sent again, as Job
	ActionFaxReply    Action = "fax-reply"    // a reply was submitted as Job
	ActionClaimReply  Action = "claim-reply"  // a prepared reply was taken over
	ActionReplyFailed Action = "reply-failed" // the reply Job has failed
	ActionWithdraw    Action = "withdraw"     // the fax was taken from the recipients in To
)

// TaskRequest is an action on the caller's tasks of a fax: those that it holds, or else the unclaimed one.
type TaskRequest struct {
	// ID, unless empty, makes a retry harmless. It is also the ID of the comment.
	ID     string
	Fax    string
	Action Action
	// Version, unless empty, is the Work.Version that the user saw. If somebody else has acted since,
	// anything but a note fails with Outdated.
	Version string
	// Confirm allows taking a fax from its holder, and splitting a fax again. Without it, both fail with
	// Duplicate.
	Confirm bool
	List    List   // the list in which the user acts, which selects among the user's departments
	Text    string // a comment, which any action but ActionUndo and ActionRetract can have

	// ReplyTo, unless empty, is the Work.ReplyTo that the user saw. ActionReply goes to that account even if
	// another has answered since, and then leaves that answer open.
	ReplyTo string

	Accounts    []string
	Departments []string
	From        string // may be empty if only one department fits
	Until       Millis
	Comment     string // the ID of a comment
	// Parts are new faxes. With ActionSend, there may be one, which is sent instead of the whole fax.
	Parts []Part
}

// Part describes a fax to be made of some pages of a received one.
type Part struct {
	ID    string `msgpack:"i"` // at least 16 lowercase letters and digits
	Pages []int  `msgpack:"p"` // counted from 1
	Title string `msgpack:"t,omitempty"`
}

// TimelineEntry is a comment on a fax, an action, or both.
type TimelineEntry struct {
	Action Action // also ActionRestore and ActionRecall
	By     string // an account, "account/token", or "" for the cluster
	At     Millis
	// To lists the accounts and @departments that got the task, also by ActionDone or ActionRelease.
	// For ActionTake and ActionWithdraw, it lists those that lost it.
	To      []string
	Comment *Comment
	Until   Millis   // of ActionPutAside
	Parts   []string // the IDs of the faxes that the action made
	Job     string   // the ID of an outgoing fax, which the caller may be unable to see
	Number  string   // the receiver of ActionFaxOn, as long as Job exists
	Undone  bool     // by ActionUndo
	New     bool     // somebody else has added the entry since the version that the caller gave

	// Filings holds the present state of the filing that the action concerns, or of those of its Parts. The
	// latter lack their fields and reasons.
	Filings []Filing `json:"filings,omitempty"`
}
