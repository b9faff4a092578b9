package ledger

import "github.com/faxmesh/faxmesh/clientlib/fax"

// Command is a change to the state. Each type has a row in commandTable, which gives it its number.
// A node stops at an unknown number.
type Command interface {
	// apply validates the command and writes its effects to the delta. It rejects the
	// command by returning a *fax.Error, which discards the writes. It returns the affected
	// job, if any.
	apply(d *delta) (*fax.Job, error)
}

// Commands for accounts and sessions. Names are compared after fax.Fold.
type (
	// AddAccount creates an account. It fails with Exists if the name is taken.
	AddAccount struct {
		Account fax.Account `msgpack:"a"`
		Hash    string      `msgpack:"h"`           // argon2id, PHC string
		Must    bool        `msgpack:"m,omitempty"` // the password must be changed at the first login
		By      string      `msgpack:"b"`
		Node    string      `msgpack:"d"`
	}
	// SetPassword sets an account's password and invalidates its session tokens, by raising
	// the account's Epoch to the command's log index. An epoch thus never recurs, even if
	// the name is reused.
	SetPassword struct {
		Name   string     `msgpack:"n"`
		Hash   string     `msgpack:"h"`
		Must   bool       `msgpack:"m,omitempty"` // the password must be changed at the next login
		Tokens bool       `msgpack:"k,omitempty"` // also revoke the account's API tokens
		Notify bool       `msgpack:"y,omitempty"` // notify the account's person of the reset
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
	// SetRights replaces an account's own rights, as opposed to those of its groups. The
	// last administrator cannot be demoted.
	SetRights struct {
		Name   string     `msgpack:"n"`
		Rights fax.Rights `msgpack:"r"`
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
	// DropAccount deletes an account and its events and removes it from routes and
	// departments. Its faxes and activity entries remain, but do not belong to a later
	// account with the same name. The last administrator cannot be deleted. With Hold, its
	// pending faxes are held, and rules are rewritten as by an Offboard without a successor.
	DropAccount struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		Node string     `msgpack:"d"`
		At   fax.Millis `msgpack:"t"`
		Hold bool       `msgpack:"h,omitempty"`
	}
	// TakeSeat gives a session a slot ([Seat]) on its account, or moves the slot to another
	// node. InUse decides what happens to the account's other sessions. Late marks a
	// resumed session, which must not displace a newer one.
	TakeSeat struct {
		ID      string     `msgpack:"id"`
		Account string     `msgpack:"a"`
		Epoch   uint64     `msgpack:"e"` // the account's Epoch when the session began
		Node    string     `msgpack:"d"`
		Remote  string     `msgpack:"r"`
		Client  string     `msgpack:"c"`
		InUse   InUse      `msgpack:"u,omitempty"`
		Late    bool       `msgpack:"l,omitempty"`
		Since   fax.Millis `msgpack:"s"`
		At      fax.Millis `msgpack:"t"`
	}
	// LeaveSeat releases the slot ([Seat]) of a disconnected session. It fails with
	// Conflict unless Taken equals Seat.Taken. The session can be resumed later, except for
	// a visitor, whose account is deleted with its last slot.
	LeaveSeat struct {
		ID      string     `msgpack:"id"`
		Account string     `msgpack:"a"`
		Taken   uint64     `msgpack:"k"`
		Why     string     `msgpack:"w"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
	// Visit logs a visitor in: it creates an account with Individual rights and a session
	// slot. It fails with Exists if the name is taken or resembles another visitor's, and
	// with Busy if a limit is reached.
	Visit struct {
		Seat      TakeSeat `msgpack:"s"`
		Hash      string   `msgpack:"h"`
		Alike     string   `msgpack:"a"` // the name normalized for look-alike comparison
		From      string   `msgpack:"f"` // the client's address, or its IPv6 network
		Most      int      `msgpack:"m"` // limit on concurrent visitors
		MostNear  int      `msgpack:"n"` // limit on concurrent visitors with the same From
		PerMinute int      `msgpack:"p"` // limit on new visitors
	}
	// EndTokens revokes all session tokens of an account and releases its session slots.
	EndTokens struct {
		Account string     `msgpack:"a"`
		By      string     `msgpack:"b"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
	// EndSession revokes a session's tokens and is idempotent. The session id is stored
	// until Expires, when all the tokens have expired; a later EndSession deletes it.
	EndSession struct {
		ID      string     `msgpack:"id"`
		Account string     `msgpack:"a"`
		Expires fax.Millis `msgpack:"e"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
		By      string     `msgpack:"b,omitempty"` // who ended the session, if not its user
		Why     string     `msgpack:"w,omitempty"` // reason shown to the user
	}
)

// Commands for cluster members, join tokens, dial rules and routes.
type (
	// PutNode adds a member, or updates its addresses or its announced next key. It fails
	// if the name is registered with a different key. The exception is the announced key,
	// which then replaces the old one.
	PutNode struct {
		Node fax.Node `msgpack:"n"`
	}
	// DropNode removes a member and the dial rules that name it, and revokes its
	// certificate and join tokens. The last member cannot be removed.
	DropNode struct {
		Name string     `msgpack:"n"`
		By   string     `msgpack:"b"`
		At   fax.Millis `msgpack:"t"`
		// Hold puts the faxes that the node may have sent on hold, until their senders
		// resume them.
		Hold bool `msgpack:"h,omitempty"`
	}
	// Recover rebuilds the membership after quorum was lost. It removes all members except
	// Survivor and revokes their certificates.
	Recover struct {
		Survivor string     `msgpack:"s"`
		At       fax.Millis `msgpack:"t"`
		Hold     bool       `msgpack:"h,omitempty"` // as in DropNode
	}
	// TurnKeys performs one step of rotating the gossip keys; see [Turn]. It fails with
	// Conflict if the step is out of order.
	TurnKeys struct {
		Turn   Turn       `msgpack:"u"`
		Serial uint64     `msgpack:"s"` // the key to add, use or drop
		Salt   []byte     `msgpack:"x"` // salt of the added key
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
	// TurnTrust performs one step of rotating the session signing key and the cluster CA;
	// see [Turn] and [Generation]. Superseded generations remain until they are dropped,
	// oldest first. It fails with Conflict if the step is out of order.
	TurnTrust struct {
		Turn      Turn       `msgpack:"u"`
		Serial    uint64     `msgpack:"s"` // the generation to add, use or drop
		Salt      []byte     `msgpack:"x"` // salt of the added generation
		Authority []byte     `msgpack:"c"` // its CA certificate, DER
		By        string     `msgpack:"b"`
		Node      string     `msgpack:"d"`
		At        fax.Millis `msgpack:"t"`
	}
	// Rebuild makes a restored backup usable; Made is the time of the backup. Node becomes
	// the only member, and all other certificates and all join tokens are revoked. Running
	// jobs return to the queue, for HoldInDoubt. With Resume, they are retried once their calls
	// must have ended. Repeat the command while [Ledger.Unsettled] reports true. Only the
	// restoring program applies it: other nodes start from a later snapshot.
	Rebuild struct {
		Node     fax.Node   `msgpack:"n"`
		Made     fax.Millis `msgpack:"m"`
		Resume   bool       `msgpack:"r,omitempty"`
		At       fax.Millis `msgpack:"t"`
		WarnHeld bool       `msgpack:"wh,omitempty"` // has no effect
	}
	// PutToken creates a join token, identified by the SHA-256 of its secret.
	PutToken struct {
		Hash    string     `msgpack:"h"`
		Expires fax.Millis `msgpack:"e"`
		Uses    int        `msgpack:"u"`
		By      string     `msgpack:"b"`
		Node    string     `msgpack:"d"`
		At      fax.Millis `msgpack:"t"`
	}
	// SpendToken consumes one use of a join token; the same node may repeat it. It fails
	// without consuming a use if the name belongs to another node or the key was revoked.
	SpendToken struct {
		Hash        string     `msgpack:"h"`
		Node        string     `msgpack:"d"`
		Fingerprint string     `msgpack:"f"`
		From        string     `msgpack:"r,omitempty"` // address of the joining node
		At          fax.Millis `msgpack:"t"`
	}
	PutDialRule struct {
		Rule fax.DialRule `msgpack:"r"`
		By   string       `msgpack:"b"`
		Node string       `msgpack:"d"`
		At   fax.Millis   `msgpack:"t"`
	}
	DropDialRule struct {
		Prefix string     `msgpack:"p"`
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
	}
	// PutRoute sets a route, or removes it if it has no accounts.
	PutRoute struct {
		Route fax.Route  `msgpack:"r"`
		By    string     `msgpack:"b"`
		Node  string     `msgpack:"d"`
		At    fax.Millis `msgpack:"t"`
	}
)

// Commands for outgoing faxes.
type (
	// Submit creates a job. If a job with the same id and owner exists, the command is a
	// retry and returns that job. Two flags concern a node without quorum. With Again, the
	// client may have tried another node first, so the node must not dial the job. With
	// Tell, the node fails with fax.Apart instead of dialling it.
	Submit struct {
		Job   fax.Job `msgpack:"j"`
		Again bool    `msgpack:"a,omitempty"`
		Tell  bool    `msgpack:"l,omitempty"`
		By    string  `msgpack:"b,omitempty"` // who submits on the owner's behalf, if anyone
		Born  uint64  `msgpack:"o,omitempty"` // expected creation index of the owner; 0 for the current account
		// Request, if set, makes a different request under the same id a Conflict.
		Request *Request `msgpack:"q,omitempty"`
		// Chosen keeps Job.Departments. Without it, the job gets all departments of its owner.
		Chosen bool `msgpack:"ch,omitempty"`
		// Saw, if set, is the fax that the job resends, copies or answers; see fax.Order.Version.
		Saw *FaxVersion `msgpack:"sw,omitempty"`
		// NoArea holds the job if it lists Job.Number; see fax.HeldForArea. The jobs of an order share the list.
		NoArea []string `msgpack:"na,omitempty"`
	}
	// Assign leases the next attempt of a job to a node and line. It fails with Conflict
	// unless the job is queued and Attempt is Tries+1.
	Assign struct {
		Job     string     `msgpack:"j"`
		Attempt int        `msgpack:"n"`
		Node    string     `msgpack:"d"`
		Line    string     `msgpack:"l"`
		At      fax.Millis `msgpack:"t"`
		Until   fax.Millis `msgpack:"u"`
		Note    string     `msgpack:"o,omitempty"`  // optional reason for choosing this node
		To      string     `msgpack:"to,omitempty"` // the number after applying the dial plan; "" if unchanged
	}
	// Progress updates a running attempt. State is Dialing or Sending, and Confirmed, the
	// number of confirmed pages, never decreases. A later Until renews the lease. It fails
	// with Conflict unless the attempt is Node's running attempt. A node sets Begin before
	// dialling; the command then also fails if the attempt has already begun, for example
	// on a cloned node.
	Progress struct {
		Job       string     `msgpack:"j"`
		Attempt   int        `msgpack:"n"`
		Node      string     `msgpack:"d"`
		State     fax.State  `msgpack:"s"`
		Confirmed int        `msgpack:"c"`
		Details   string     `msgpack:"i"`
		At        fax.Millis `msgpack:"t"`
		Until     fax.Millis `msgpack:"u"`
		Begin     bool       `msgpack:"b,omitempty"`
		// Rejected lists the pages that the receiver rejected. It is valid only together
		// with Confirmed; see fax.Job.
		Rejected []fax.RejectedPage `msgpack:"rj,omitempty"`
	}
	// Finish ends an attempt and is idempotent. State is the job's new state: Done, Undone
	// (failed), Cancelled, Queued or Held. Queued means a retry at NotBefore, unless a
	// cancellation is pending. Held needs Stranger, an unexpected station that answered and
	// was sent nothing. A job becomes Done exactly when all its pages are confirmed. Pages
	// not yet reported by Progress produce their event now.
	//
	// Lost means that the outcome is unknown. A later Finish for that attempt from its node
	// still takes effect, even after the next attempt has begun.
	Finish struct {
		Job       string     `msgpack:"j"`
		Attempt   int        `msgpack:"n"`
		Node      string     `msgpack:"d"`
		State     fax.State  `msgpack:"s"`
		Confirmed int        `msgpack:"c"`
		Status    int        `msgpack:"x"`
		Reason    string     `msgpack:"r"`
		Remote    string     `msgpack:"m"`
		Details   string     `msgpack:"i"`
		NotBefore fax.Millis `msgpack:"b"`
		At        fax.Millis `msgpack:"t"`
		Lost      bool       `msgpack:"l,omitempty"`

		Stranger *fax.Stranger `msgpack:"sr,omitempty"`
		// Rejected is as in Progress.
		Rejected []fax.RejectedPage `msgpack:"rj,omitempty"`
		// Calls covers all calls of the job so far; nil if unknown.
		Calls *fax.Calls `msgpack:"k,omitempty"`
		// Missed is a reason text, set if the fax is known not to have arrived. If the job
		// has already failed because the outcome was unknown, Missed replaces its reason.
		Missed string `msgpack:"g,omitempty"`
	}
	// TakeBack is proposed by the leader to revoke an attempt that has not started
	// dialling. State is Queued, or Undone after too many attempts; a pending cancellation
	// overrides it. It fails with Conflict unless the attempt is assigned to Node.
	TakeBack struct {
		Job     string     `msgpack:"j"`
		Attempt int        `msgpack:"n"`
		Node    string     `msgpack:"d"`
		State   fax.State  `msgpack:"s"`
		Status  int        `msgpack:"x"`
		Reason  string     `msgpack:"r"`
		By      string     `msgpack:"b"` // the leader
		At      fax.Millis `msgpack:"t"`
	}
	// Direct holds, resumes or cancels a job for a user: State is Held, Queued or
	// Cancelled. A running job can only be cancelled; the request is stored in the job's
	// Reason, and its node hangs up. Resuming a job that waits for other nodes (Job.Asked)
	// requires Anyway.
	Direct struct {
		Job    string     `msgpack:"j"`
		State  fax.State  `msgpack:"s"`
		By     string     `msgpack:"b"`
		Node   string     `msgpack:"d"`
		At     fax.Millis `msgpack:"t"`
		Anyway bool       `msgpack:"y,omitempty"`
		// KeepSenders makes a cancellation record the islands that may still send the job; see
		// Ledger.PossibleSenders. It needs Revision4.
		KeepSenders bool `msgpack:"ks,omitempty"`
		// Coded makes a cancellation store fax.Job.ReasonCode.
		Coded bool `msgpack:"cod,omitempty"`
	}
)

// Commands for received faxes and the activity record.
type (
	// Receive stores a received fax and is idempotent. It skips deleted accounts and
	// truncates overlong texts.
	Receive struct {
		Fax fax.ReceivedFax `msgpack:"f"`
	}
	AssignFax struct {
		ID       string   `msgpack:"id"`
		Accounts []string `msgpack:"a"` // accounts that gain access
		// Departments lists the departments whose members gain access.
		Departments []string   `msgpack:"dp,omitempty"`
		By          string     `msgpack:"b"`
		Node        string     `msgpack:"d"`
		At          fax.Millis `msgpack:"t"`

		// Track also stores whether the fax was taken, or given in place of an absent recipient.
		Track bool `msgpack:"tr,omitempty"`
		// Claim denies the new accounts the right to pass the fax on, as ClaimFax does.
		Claim bool `msgpack:"cl,omitempty"`
		// Outsiders lists the assignees that do not prevent a TakeFax, because they are outside the
		// departments for which the fax is taken.
		Outsiders []string `msgpack:"out,omitempty"`
		// Hand makes a PassFax a handover from its author to Accounts.
		Hand bool `msgpack:"hd,omitempty"`

		intent fax.Action // of the ActOnTask that includes the command
	}
	// Note adds an activity entry for an action that changes no other state, such as a
	// login, a failed login or viewing a fax.
	Note struct {
		Activity fax.Activity `msgpack:"a"`
	}
)

// Commands that merge the changes of an island (a node without quorum).
type (
	// Import applies, in order, encoded commands that a node executed without quorum. The
	// commands of one series (Era) are numbered from 1, and each is applied once however
	// often it is imported. It fails with Conflict if there is a gap before First. A
	// rejected command is noted in the activity record.
	Import struct {
		Node     string     `msgpack:"d"`
		Era      string     `msgpack:"e"` // id of the series of commands; 1 to 64 characters, never reused
		First    uint64     `msgpack:"f"` // number of Commands[0]
		Commands [][]byte   `msgpack:"c"`
		At       fax.Millis `msgpack:"t"`
	}
	// Ashore ends a node's time as an island, once all its commands are imported. It
	// releases the jobs reserved for the node, so that any node may dial them. Repeat it
	// while [Ledger.Reserved] reports true. If Next is not 0 and a command numbered Next or
	// higher has been imported, Ashore fails, because the node may have reserved new jobs
	// since.
	Ashore struct {
		Node string     `msgpack:"d"`
		Era  string     `msgpack:"e"`
		Next uint64     `msgpack:"n,omitempty"`
		At   fax.Millis `msgpack:"t"`
	}
)

// Once wraps a command so that its node can safely retry it: the command is executed once,
// and each retry returns the first result. A node numbers its commands (Seq) from 1 after
// each start. Stored results of commands numbered below Open are deleted, and late retries
// of those commands are rejected; see [Void].
type Once struct {
	Node    string `msgpack:"d"`
	Run     uint64 `msgpack:"r"` // increases with each start of the node
	Seq     uint64 `msgpack:"s"`
	Open    uint64 `msgpack:"o"` // lowest Seq that the node may still retry
	Command []byte `msgpack:"c"` // output of Encode; must not be a Once

	inner     Command // Command, decoded
	decodeErr error   // error from decoding Command
}

// Result is the outcome of applying a command.
type Result struct {
	Index uint64     `msgpack:"i"`           // log index of the command
	Err   *fax.Error `msgpack:"e,omitempty"` // set if the command was rejected and changed nothing
	Job   *fax.Job   `msgpack:"j,omitempty"` // the affected job, if any
	Void  Void       `msgpack:"v,omitempty"` // why a Once was not executed; Err has the message
	Run   uint64     `msgpack:"r,omitempty"` // see VoidEarlierRun
}
