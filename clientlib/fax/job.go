package fax

import (
	"fmt"
	"strings"
)

// State is the state of a job.
type State string

// Job states. A job moves from queued through assigned, dialing and sending to sent,
// failed, or back to queued for a retry. Users can hold or cancel it.
const (
	Queued    State = "queued"
	Held      State = "held"
	Assigned  State = "assigned" // leased to a node and line, but not yet dialled
	Dialing   State = "dialing"
	Sending   State = "sending"
	Done      State = "sent"
	Undone    State = "failed"
	Cancelled State = "cancelled"
)

// Converting appears only in progress reports for a submission, never in a stored job.
// Job.Confirmed is then the number of pages converted so far, out of Job.Fax.Pages.
const Converting State = "converting"

// Running reports whether a send attempt is in progress.
func (s State) Running() bool { return s == Assigned || s == Dialing || s == Sending }

// Ended reports whether s is final: sent, failed or cancelled.
func (s State) Ended() bool { return s == Done || s == Undone || s == Cancelled }

// Drawer returns the folder (Pending, Sent or Failed) that lists jobs in state s.
func (s State) Drawer() Drawer {
	switch s {
	case Done:
		return Sent
	case Undone, Cancelled:
		return Failed
	}
	return Pending
}

// Attempt is one attempt to send a job. It is also the lease that allows one node to dial.
type Attempt struct {
	Number  int    `msgpack:"n" json:"number"`                   // 1-based
	Node    string `msgpack:"d" json:"node"`                     // the node that holds the lease and dials
	Line    string `msgpack:"l" json:"line"`                     // name of the line at Node
	Begun   Millis `msgpack:"b" json:"begun"`                    // start of the lease
	Until   Millis `msgpack:"u" json:"until"`                    // lease expiry; the node must not dial after it
	Ended   Millis `msgpack:"e,omitempty" json:"ended"`          // 0 while in progress
	Status  int    `msgpack:"s,omitempty" json:"status"`         // result code; see docs/reference/result-codes.md
	Reason  string `msgpack:"r,omitempty" json:"reason"`         // human-readable result
	Remote  string `msgpack:"m,omitempty" json:"remote"`         // station ID of the remote machine
	Details string `msgpack:"i,omitempty" json:"details"`        // call parameters, such as "V.17 14400, ECM, MMR"
	Note    string `msgpack:"o,omitempty" json:"note,omitempty"` // why this node was used, if a rule names another
	To      string `msgpack:"to,omitempty" json:"to,omitempty"`  // the number as rewritten by the dial plan; "" if unchanged
}

// Job is an outgoing fax: one document to be sent to one number.
type Job struct {
	ID        string   `msgpack:"id" json:"id"`                               // chosen by the submitter, which makes retries idempotent
	Owner     string   `msgpack:"o" json:"owner"`                             // the account that submitted the fax
	Number    string   `msgpack:"nr" json:"number"`                           // the recipient's number as typed
	Title     string   `msgpack:"t" json:"title"`                             // shown in lists, such as the file name
	Source    Document `msgpack:"src" json:"source"`                          // the document as uploaded
	Fax       Document `msgpack:"fax" json:"fax"`                             // the document converted to TIFF-F
	State     State    `msgpack:"st" json:"state"`                            // the job's stage, which determines its drawer
	Submitted Millis   `msgpack:"sub" json:"submitted"`                       // when the job was accepted
	Home      string   `msgpack:"home" json:"home"`                           // the node that accepted the submission
	NotBefore Millis   `msgpack:"nb" json:"not_before"`                       // earliest time of the next attempt
	Confirmed int      `msgpack:"cf" json:"confirmed"`                        // number of pages confirmed by the remote station
	Tries     int      `msgpack:"tr" json:"tries"`                            // number of attempts started; see also Calls
	Last      *Attempt `msgpack:"la,omitempty" json:"last_attempt,omitempty"` // the current or most recent attempt; absent before the first
	Updated   Millis   `msgpack:"up" json:"updated"`                          // time of the last change
	Reason    string   `msgpack:"rs,omitempty" json:"reason,omitempty"`       // human-readable cause of the current state, such as the last failure
	// ReasonCode is Reason as a code with values. Many reasons have none.
	ReasonCode *Message `msgpack:"rsc,omitempty" json:"reason_code,omitempty"`
	// To is the number in canonical form, with its country code if it has one, followed by
	// any digits to dial after the answer. It is "" in jobs accepted by older nodes; use
	// Number then.
	To string `msgpack:"to,omitempty" json:"to,omitempty"`
	// Site is the only site whose lines may dial the number, because it is local to that
	// site, like an extension. It is "" for other numbers.
	Site string `msgpack:"si,omitempty" json:"site,omitempty"`
	// Alone is the node that accepted the job without a quorum. Only that node may dial the
	// job until it has merged its changes. It is "" for other jobs.
	Alone string `msgpack:"al,omitempty" json:"alone,omitempty"`
	// Asked lists the nodes that may have accepted the same submission without a quorum and
	// may be sending it. No other node dials the job until they have merged their changes
	// or been removed, or a user overrides the wait.
	Asked []string `msgpack:"ak,omitempty" json:"asked,omitempty"`
	// Copies is the number of nodes that had stored the documents durably when the job was
	// accepted, or 0 if unknown. It is 1 on an island or a single-node cluster.
	Copies int `msgpack:"cp,omitempty" json:"copies,omitempty"`
	// Waits explains why a due job is still queued, in the view of the responding node. It
	// is not stored.
	Waits string `msgpack:"wa,omitempty" json:"waits,omitempty"`
	// CutOff is the responding node if it has no quorum and the job is pending at the other
	// nodes. That node will not dial the job, and its view may be out of date: another node may
	// have sent the fax. It is not stored.
	CutOff string `msgpack:"cof,omitempty" json:"cut_off,omitempty"`
	// Departments holds the department for which the fax was sent, if any. A fax of an earlier release
	// may have several.
	Departments []string `msgpack:"dp,omitempty" json:"departments,omitempty"`
	// Unseen is set if the requesting account has not viewed the job's result. It is not
	// stored with the job.
	Unseen bool `msgpack:"us,omitempty" json:"unseen,omitempty"`
	// Tray is TrayOpen unless the job has ended and a user has put it away.
	Tray Tray `msgpack:"tray,omitempty" json:"tray,omitempty"`
	// Layout holds the sender's page options.
	Layout *Layout    `msgpack:"ly,omitempty" json:"layout,omitempty"`
	More   []Document `msgpack:"mo,omitempty" json:"more_sources,omitempty"` // the uploaded documents after Source, in page order
	// Effort holds the priority, retry limit and deadline; nil selects the defaults.
	Effort *Effort `msgpack:"ef,omitempty" json:"effort,omitempty"`
	// Calls counts the calls made so far. It is nil until the first attempt ends, and while
	// a node in the cluster is too old to count calls.
	Calls *Calls `msgpack:"ca,omitempty" json:"calls,omitempty"`
	// Notes are conversion warnings for the sender, such as a guessed encoding or content
	// that could not be rendered.
	Notes []string `msgpack:"nt,omitempty" json:"notes,omitempty"`
	// Stranger is set if the job is held because an unexpected station answered. Resuming
	// the job accepts that station.
	Stranger *Stranger `msgpack:"sr,omitempty" json:"stranger,omitempty"`
	// Cover is the cover page of a job that has not been converted yet; see Unmade.
	Cover *Cover `msgpack:"cv,omitempty" json:"cover,omitempty"`
	// BodyPages is set inside a node that has just drawn a cover page: the page count without it.
	BodyPages int `msgpack:"-" json:"-"`
	// Order identifies the multi-recipient order that the job belongs to, if any.
	Order *Joined `msgpack:"or,omitempty" json:"order,omitempty"`
	// Tally is set only in the summary of a whole order; see OrderOf. It is not stored.
	Tally *Tally `msgpack:"ty,omitempty" json:"tally,omitempty"`
	// ReceivedAs is the ID of the resulting received fax if the job was delivered within
	// the cluster, without a call.
	ReceivedAs string `msgpack:"ra,omitempty" json:"received_as,omitempty"`
	// Imported is set if the fax was imported from another fax server, and is its name there.
	Imported string `msgpack:"imp,omitempty" json:"imported,omitempty"`
	// Rejected lists, in ascending order, the pages that the receiver has rejected and not
	// confirmed since. If it is not empty, Confirmed is a count, not a page number; see
	// PageConfirmed.
	Rejected []RejectedPage `msgpack:"rj,omitempty" json:"rejected_pages,omitempty"`
	// Original is the ID of the fax of which this one is a marked copy.
	Original string `msgpack:"og,omitempty" json:"original,omitempty"`
	// Signed is set if a stored signature was placed on the pages for this job: the owner's, or that of
	// the colleague who signed the draft.
	Signed bool `msgpack:"sg,omitempty" json:"signed,omitempty"`
	// ResendOf is the ID of the job that this one resends.
	ResendOf string `msgpack:"ro,omitempty" json:"resend_of,omitempty"`
	// Resent describes the later job that resends this one. If there are several, it is the
	// newest that has arrived, otherwise the newest pending one, otherwise the newest.
	Resent *Resent `msgpack:"re,omitempty" json:"resent,omitempty"`
	// FirstSubmitted is set if the job sends only the remaining pages of an
	// earlier one. It is the submission time of the job that sent the first page.
	FirstSubmitted Millis `msgpack:"fs,omitempty" json:"first_submitted,omitempty"`
	// Subaddress (T.33) selects a recipient at the called machine, if that supports subaddresses.
	Subaddress string `msgpack:"su,omitempty" json:"subaddress,omitempty"`
	// Labels are the sender's own tags, such as a case number. They are not transmitted.
	Labels []string `msgpack:"lb,omitempty" json:"labels,omitempty"`
	// Snippet is set by a search that has found a word in the fax's text. It is not stored with the job.
	Snippet *Snippet `msgpack:"snp,omitempty" json:"snippet,omitempty"`
	// SenderID is transmitted in place of the line's station ID.
	SenderID string `msgpack:"sid,omitempty" json:"sender_id,omitempty"`
	// CallerID is that of the sender's department. A SIP trunk shows it in place of its own.
	CallerID string `msgpack:"cid,omitempty" json:"caller_id,omitempty"`
	// Account receives the fax, without a call, if To is "@".
	Account string `msgpack:"acc,omitempty" json:"account,omitempty"`
	// AnswerCode is printed as a bar code on each page, and links a returned page to this job.
	AnswerCode string `msgpack:"anc,omitempty" json:"answer_code,omitempty"`
	// Callback is the URL that receives the job's events.
	Callback string `msgpack:"cb,omitempty" json:"callback_url,omitempty"`
	// Reading is the document with the recognized text and bar codes, once the sent fax has been read.
	Reading *Document `msgpack:"rdg,omitempty" json:"reading,omitempty"`
}

// CancelledBy is the reason of a cancelled job. Its value is the account or node that cancelled it.
var CancelledBy = DeclareMessage("cancelled-by", "cancelled by "+"%s") // the first literal is frozen

// MarkedArrived is the reason of a job that counts as sent although the cluster has lost the record of its call.
var MarkedArrived = DeclareMessage("marked-arrived", "an administrator marked this fax as arrived; the record of its call is lost")

// Called returns the job's recipient number in canonical form, for comparisons.
func (j *Job) Called() string {
	if j.To != "" {
		return j.To
	}
	return Digits(j.Number)
}

// JobChange is a partial update of a pending job. Nil and empty fields are left unchanged.
type JobChange struct {
	Number    string  `msgpack:"n,omitempty"`
	NotBefore *Millis `msgpack:"b,omitempty"`
	Effort    *Effort `msgpack:"e,omitempty"`
	// Confirm has the same meaning as Order.Confirm.
	Confirm []string `msgpack:"cn,omitempty"`
}

// Unmade reports whether the job failed because its documents could not be converted. The
// documents are retained, and resuming the job retries the conversion.
func (j *Job) Unmade() bool { return j.State == Undone && j.Fax.Hash == "" }

// Limits on Job.Notes.
const (
	MaxJobNotes = 2 * MaxDocuments
	MaxJobNote  = 300 // bytes
)

// Sources returns all documents uploaded for the job, in page order.
func (j *Job) Sources() []Document { return append([]Document{j.Source}, j.More...) }

// Calls counts the calls made for a job. It excludes attempts that failed before dialling,
// for example for lack of a dial tone.
type Calls struct {
	Dialled  int `msgpack:"d" json:"dialled"`  // calls that were, or may have been, dialled
	Busy     int `msgpack:"b" json:"busy"`     // dialled calls that got a busy signal
	Answered int `msgpack:"a" json:"answered"` // dialled calls that were answered, by a machine or a person
}

// Check returns an error if the counts of dialled, busy and answered calls contradict each other or
// exceed the given number of attempts.
func (c *Calls) Check(attempts int) error {
	if c.Busy < 0 || c.Answered < 0 || c.Busy+c.Answered > c.Dialled || c.Dialled > attempts {
		return Errorf(Invalid, "%d attempts cannot have made %d calls of which %d were busy and %d were answered", attempts, c.Dialled, c.Busy, c.Answered)
	}
	return nil
}

// Stranger describes an unexpected station: a fax machine whose station ID differs from
// those previously seen at the number.
type Stranger struct {
	Name  string   `msgpack:"n" json:"name"`  // its station ID; "" if it sent none
	Known []string `msgpack:"k" json:"known"` // station IDs previously seen at the number
	// Repeat is the number of pages that another machine has confirmed. If this machine is
	// accepted, the fax restarts at its first page.
	Repeat int `msgpack:"r,omitempty" json:"repeat,omitempty"`
}

// JobFilter selects jobs for a list.
type JobFilter struct {
	Drawer Drawer `msgpack:"d,omitempty"` // "" selects all drawers
	All    bool   `msgpack:"a,omitempty"` // jobs of all accounts; requires MaySeeAll
	Limit  int    `msgpack:"l,omitempty"` // 0 selects the node's default
	// Department selects the jobs of that department's members. The caller must be its
	// supervisor, or a member with MaySeeDepartment.
	Department string `msgpack:"dp,omitempty"`
	After      *Place `msgpack:"af,omitempty"` // pagination cursor: only jobs submitted earlier
	Since      Millis `msgpack:"si,omitempty"` // only jobs submitted at or after this time
	// Awaiting selects the sent faxes with an answer code that are not put away and have no answer
	// that the caller may see.
	Awaiting bool `msgpack:"aw,omitempty" needs:"answer codes"`
	// Order selects all jobs of one order, in recipient order. The other fields are then
	// ignored.
	Order string `msgpack:"or,omitempty" needs:"faxes to several numbers"`
}

// Place returns the job's pagination cursor.
func (j *Job) Place() *Place { return &Place{j.Submitted, j.ID} }

// CancelWarning returns a warning if j, the response to a cancellation, may be sent nevertheless by a
// node without a quorum. Otherwise it returns "".
func (j *Job) CancelWarning() string {
	if len(j.Asked) == 0 {
		return ""
	}
	if j.Tries > 0 {
		return fmt.Sprintf("this fax may still go out: the server %s had begun to send it and cannot be reached. Ask the receiver before you send it again", strings.Join(j.Asked, ", "))
	}
	return fmt.Sprintf("this fax may still go out: it was first submitted to the server %s, which cannot be reached. "+
		"It stays cancelled even if that server has sent it, so ask the receiver",
		strings.Join(j.Asked, ", "))
}
