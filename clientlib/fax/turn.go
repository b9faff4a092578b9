package fax

// Turn says since when and why a fax is in an account's inbox.
type Turn struct {
	At     Millis     `msgpack:"t" json:"at"`                     // when the fax entered the inbox
	Reason TurnReason `msgpack:"r" json:"reason"`                 // received, handed, answered, reply-failed, returned, failed or late
	By     string     `msgpack:"b,omitempty" json:"by,omitempty"` // the colleague who handed the fax over, or who had it
}

// TurnReason is the cause of a Turn.
type TurnReason string

// The reasons for a turn. The values are stored.
const (
	TurnReceived    TurnReason = "received"     // the fax has arrived, or was assigned or taken
	TurnHanded      TurnReason = "handed"       // a colleague has handed it over
	TurnAnswered    TurnReason = "answered"     // the colleague to whom it was handed has commented
	TurnReplyFailed TurnReason = "reply-failed" // that colleague's reply has failed
	TurnReturned    TurnReason = "returned"     // that colleague cannot or will not deal with it
	TurnFailed      TurnReason = "failed"       // an outgoing fax has failed, or an unexpected station answered
	TurnLate        TurnReason = "late"         // an outgoing fax is long overdue
)

// InboxCount is the size of an account's inbox.
type InboxCount struct {
	Total  int
	Unseen int // faxes that the account has not read
}

// TaskFilters holds the values by which an account can filter its inbox or its Waiting list.
type TaskFilters struct {
	Holders []string       // accounts, sorted
	Held    map[string]int // the number of faxes, by holder
	Labels  []string       // sorted
}

// ItemDetails holds the facts that a list shows beside a fax.
type ItemDetails struct {
	Comment *Comment // the newest comment that is not withdrawn, if any
	Replies []Reply  // to a received fax, newest first
	Answers []Answer // the links between this fax and those that it answers or that answer it

	Tasks   []Task // as in Work
	Version string // as in Work
	DoneBy  string // who has finished the fax, if the timeline says so

	// LastMove has the author and time of the newest action that gave somebody a task. Unlike Task.Turn, it names a deputy.
	LastMove Turn

	// Draft is set in the inbox if a handed draft waits for the caller. Unless the draft is a reply to
	// a received fax, the item has neither Received nor Job.
	Draft *Draft
}
