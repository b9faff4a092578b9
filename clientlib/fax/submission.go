package fax

import (
	"slices"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"
)

// Order is a request to send previously uploaded documents to a number.
type Order struct {
	ID        string `msgpack:"id"` // chosen by the client; repeated submissions create one job
	Upload    string `msgpack:"u"`  // ID of the completed upload
	Number    string `msgpack:"n"`
	Title     string `msgpack:"t"`
	NotBefore Millis `msgpack:"b,omitempty"`
	// Again marks a retry after a lost response. A node without a quorum then does not dial
	// until it knows that no other node is sending the fax.
	Again bool `msgpack:"r,omitempty"`
	// Tell makes a node without a quorum reject the submission with Apart. The client thus
	// learns of the partition before it resubmits there without Tell.
	Tell bool `msgpack:"tl,omitempty"`
	// Asked lists the nodes without a quorum that were sent the submission and did not
	// respond. Other nodes accept it, but do not dial until those nodes have merged their
	// changes; see Job.Asked.
	Asked []string `msgpack:"as,omitempty"`
	// Layout holds the page options; nil selects the defaults.
	Layout *Layout `msgpack:"ly,omitempty"`
	// More lists the IDs of further uploads to append to the fax.
	More []string `msgpack:"mo,omitempty"`
	// Cover is the cover page, or nil for none.
	Cover *Cover `msgpack:"cv,omitempty"`
	// Effort holds the priority, retry limit and deadline; nil selects the defaults.
	Effort *Effort `msgpack:"ef,omitempty"`
	// Password decrypts encrypted documents. It is used only for conversion and never
	// stored.
	Password string `msgpack:"pw,omitempty" json:"-"`
	// Confirm lists the numbers that the user typed a second time, as a Doubt may require.
	Confirm []string `msgpack:"cn,omitempty"`
	// Duplicate confirms a resend although an earlier one has arrived or is pending.
	Duplicate bool `msgpack:"du,omitempty"`
	// Version, unless empty, is the Work.Version of the fax that is resent, copied or answered; see
	// TaskRequest.Version. Sending a received fax on to the same number again then needs Duplicate.
	Version string `msgpack:"-" json:"-"`
	// Names holds the file names of Upload and More, for use in messages.
	Names []string `msgpack:"fn,omitempty"`
	// Defaults makes the node fill empty options from the sender's profile. If nil, the
	// submission is used as is.
	Defaults *Defaults `msgpack:"df,omitempty"`
	// Key is an idempotency key, scoped to the account. With a key the node chooses the ID,
	// and a node without a quorum responds with Apart.
	Key string `msgpack:"ik,omitempty" needs:"idempotency keys"`
	// AllowDuplicate lets a node without a quorum accept a submission with a Key, although
	// the other nodes may send the same fax.
	AllowDuplicate bool `msgpack:"ad,omitempty"`
	// Times is the send time and the deadline as typed, such as +30m. If set, a retry
	// is recognized by this text, because the resolved times differ on each try.
	Times string `msgpack:"tm,omitempty"`
	// Subaddress applies to a new fax to one number. See Job.
	Subaddress string `msgpack:"su,omitempty" needs:"subaddresses"`
	// Notes are set by front ends inside a node, for a fax to one number. See Job.
	Notes []string `msgpack:"-"`
	// DSN is set by the mail gateway, for a fax to one number.
	DSN *DSN `msgpack:"-" json:"-"`
	// Labels, SenderID and Callback are copied to the new Job. A resend inherits them instead.
	Labels   []string `msgpack:"lb,omitempty" needs:"labels"`
	SenderID string   `msgpack:"sid,omitempty" needs:"sender IDs"`
	Callback string   `msgpack:"cb,omitempty" needs:"callback URLs"`
	// Department is the department for which the fax is sent, or Personally. If it is empty, a reply or
	// copy keeps that of its original, and another fax gets the sender's default.
	Department string `msgpack:"dep,omitempty" needs:"sending for one department"`
	// For makes that account the sender, if it exists. The caller needs MaySendForOthers, and can
	// still follow and change the fax by its ID.
	For string `msgpack:"for,omitempty" needs:"sending for others"`
	// ForMustExist is set by front ends inside a node. It refuses the fax if For names nobody.
	ForMustExist bool `msgpack:"-" json:"-"`
	// InReplyTo is the ID of the fax that this one answers.
	InReplyTo string `msgpack:"irt,omitempty" needs:"sending for one department"`
	// ExpectAnswer gives the fax an answer code; see Job.AnswerCode. Each recipient gets another.
	ExpectAnswer bool `msgpack:"xa,omitempty" needs:"answer codes"`
	// CoverPage is set inside a node: the stored cover page that applies to Cover, if any.
	CoverPage *CoverPage `msgpack:"-" json:"-"`
	// NoteFirst is set inside a node if the first document is the sender's note. A note that fits on
	// the cover page is drawn there, below Cover.Comments.
	NoteFirst bool `msgpack:"-" json:"-"`
	// Whole refuses the fax with Incomplete if content would be missing from it, instead of accepting it
	// with a note. It also refuses a document whose conversion fails, instead of storing it for a retry.
	Whole bool `msgpack:"wh,omitempty" needs:"demands for a whole document"`
	// Review is set by a client that can ask its user. The node then responds with Incomplete as it does
	// under the cluster setting whole-documents. An older node accepts the fax with a note.
	Review bool `msgpack:"rv,omitempty"`
	// AskSheets is set by a client whose user can choose sheets. If a workbook has several and Layout.Sheets is
	// empty, the node responds with Unredacted and Error.Sheets. An older node sends them all.
	AskSheets bool `msgpack:"ash,omitempty"`
	// AskImages is set by a client that can show its user a page in two modes. If a document is Undecided, the
	// node responds with Unredacted and Error.Images. An older node sends it as a photograph.
	AskImages bool `msgpack:"aim,omitempty"`
	// AllowIncomplete and AllowUnredacted are the sender's consent after the errors of those names.
	AllowIncomplete bool `msgpack:"ai,omitempty"`
	AllowUnredacted bool `msgpack:"au,omitempty"`
	// Delay is set by the web client. The fax waits at least this long after it has been accepted,
	// so that the sender can undo it.
	Delay time.Duration `msgpack:"-"`
	// CoverOnly sends Cover alone, which then needs a subject or comments. Upload and More must be empty.
	CoverOnly bool `msgpack:"co,omitempty" needs:"cover pages without a document"`
	// Marks are drawn on the pages. The job then stores only the marked pages, and not its documents.
	Marks []Mark `msgpack:"mk,omitempty" needs:"marks"`
	// Original is the ID of a stored fax whose pages are sent with their saved rotation, before any
	// documents. Layout.Pages applies to it alone, and the rest of Layout to the documents.
	Original string `msgpack:"og,omitempty" needs:"marks"`
	// Basis, if set, is the Canvas.Basis of the preview on which the marks were placed. The fax is
	// refused if its pages have changed since, because a redaction might miss its target.
	Basis string `msgpack:"bs,omitempty" needs:"marks"`
	// Pages is set by front ends inside a node, to forward only the pages of a received fax that
	// have these numbers, counted from 1.
	Pages []int `msgpack:"-"`
	// Joined is set inside a node: further received faxes whose pages follow those of a resent one.
	Joined []Versioned `msgpack:"-" json:"-"`
	// Colleague is set inside a node instead of Number, to resend an outgoing fax to that account as
	// an internal fax.
	Colleague string `msgpack:"-" json:"-"`
	// Copy is set inside a node if a failed fax goes to another number for information only, and so stays failed.
	Copy bool `msgpack:"-" json:"-"`
	// Country is set inside a node: the ISO 3166 code of the sender's site. It selects the default
	// date and number formats of office documents.
	Country string `msgpack:"-" json:"-"`
	// Lookup is set by front ends inside a node that took recipients from the address books.
	Lookup *Lookup `msgpack:"-"`
}

// Versioned is the ID of a fax, and the Work.Version that the user saw or "".
type Versioned struct {
	ID      string `json:"id"`                // of the fax
	Version string `json:"version,omitempty"` // if given, the request fails if somebody else has acted on the fax since
}

// Lookup holds the parts of a submission that an address book lookup replaces, as the client gave
// them. A retry is recognized by these, because the address books may change between tries.
type Lookup struct {
	Numbers, Names []string
	Cover          *Cover // before the recipient's name was filled in
	// Err is set if the names could not be resolved. It fails a new submission, but not a retry.
	Err error
}

// MaxAsked is the maximum length of Order.Asked.
const MaxAsked = 16

// Upload describes a document that is about to be uploaded.
type Upload struct {
	Size int64 // in bytes; -1 if unknown
	// Hash is the document's SHA-256 in lowercase hex. It lets the account resume an upload
	// from an earlier connection or process. If empty, the upload starts from the beginning
	// and cannot be resumed.
	Hash string
	// Client identifies the client process. A new connection with the same value takes over
	// an upload in progress immediately.
	Client string
	// Shared lets the account continue and submit the upload at any node. Such an upload is not
	// evicted to make room for another one, because its client cannot be asked to repeat it.
	Shared bool
}

// UploadState is the progress of an upload.
type UploadState struct {
	ID      string // used in Order.Upload once the upload is done
	Offset  int64  // bytes received; the upload continues at this offset
	Durable int64  // bytes synced to disk
	Done    bool   // complete, verified and ready to submit
}

// Priority determines the order in which queued faxes are sent.
type Priority string

// Priorities. Urgent faxes are sent before all others. Low-priority faxes yield to others,
// but do not starve.
const (
	Urgent Priority = "urgent" // requires the send-urgent right
	Normal Priority = ""
	Low    Priority = "low"
)

// MaxTries is the maximum number of attempts for a fax.
const MaxTries = 12

// Priorities returns the names of the priorities.
func Priorities() []string { return []string{string(Urgent), "normal", string(Low)} }

// ParsePriority parses a name returned by Priorities.
func ParsePriority(word string) (Priority, error) {
	switch {
	case word == "normal":
		return Normal, nil
	case word != "" && slices.Contains(Priorities(), word):
		return Priority(word), nil
	}
	return Normal, Errorf(Invalid, "there is no priority %.20q; priorities are %s", word, strings.Join(Priorities(), ", "))
}

// Effort holds a fax's priority, retry limit and deadline. Zero fields select the defaults.
type Effort struct {
	Priority Priority `msgpack:"p,omitempty" json:"priority,omitempty"` // "urgent", "low", or "" for normal
	Tries    int      `msgpack:"t,omitempty" json:"tries,omitempty"`    // maximum attempts, including the first; with 0 it depends on the failure
	// Before is the deadline: a fax that is not sent by then fails. 0 means none.
	Before Millis `msgpack:"b,omitempty" json:"before,omitempty" needs:"deadlines"`
}

// Check validates the fax's priority, attempt limit and deadline.
func (e *Effort) Check() error {
	if e.Priority != Normal {
		if _, err := ParsePriority(string(e.Priority)); err != nil {
			return err
		}
	}
	if e.Tries < 0 || e.Tries > MaxTries {
		return RewordedErrorf(Invalid, "the number of attempts must be 1 to %d, not %d", MaxTries, e.Tries)
	}
	if e.Before < 0 {
		return RewordedErrorf(Invalid, "the deadline must not be before 1970")
	}
	return nil
}

// Deadline returns the time by which the fax must arrive, or 0 if there is none or e is
// nil.
func (e *Effort) Deadline() Millis {
	if e == nil {
		return 0
	}
	return e.Before
}

// Level returns the fax's priority, or Normal if e is nil.
func (e *Effort) Level() Priority {
	if e == nil {
		return Normal
	}
	return e.Priority
}

// Defaults asks the node to fill a submission's empty options from the sender's profile
// (send.*).
type Defaults struct {
	// Except lists the settings, such as send.cover, that the sender overrides with an
	// empty value: no cover page, no margin, normal priority, send now.
	Except []string `msgpack:"x,omitempty"`
	// Zone is the sender's time zone in minutes east of UTC, for send.at and the date on
	// the cover page. If nil, the node's zone applies.
	Zone *int `msgpack:"z,omitempty"`
	// ToName and ToCompany name the recipient on a cover page that the profile adds.
	ToName    string `msgpack:"n,omitempty"`
	ToCompany string `msgpack:"c,omitempty"`
}

// Check validates the time zone and the recipient's name.
func (d *Defaults) Check() error {
	c := Cover{ToName: d.ToName, ToCompany: d.ToCompany}
	if d.Zone != nil {
		c.Zone = *d.Zone
	}
	return c.Check()
}

// MaxKey is the maximum length of an idempotency key, in characters.
const MaxKey = 255

// CheckKey validates an idempotency key. An empty key is valid and means none.
func CheckKey(key string) error {
	if !utf8.ValidString(key) || strings.ContainsFunc(key, unicode.IsControl) {
		return Errorf(Invalid, "the idempotency key must be UTF-8 text without control characters")
	}
	if n := utf8.RuneCountInString(key); n > MaxKey {
		return Errorf(Invalid, "the idempotency key has %d characters; use at most %d", n, MaxKey)
	}
	return nil
}

// Personally is the Order.Department of a fax that belongs to no department.
const Personally = "-"

// DepartmentSetting is the profile setting with the default of Order.Department.
const DepartmentSetting = "send.department"
