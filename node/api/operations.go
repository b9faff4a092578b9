package api

import (
	"net/http"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// operation describes one endpoint of the API.
type operation struct {
	Method, Path string
	ID           string // OpenAPI operationId
	Says         string
	Query        []parameter
	Body         any  // request body type: nil for none, binaryBody for a file
	Answer       any  // response body type, likewise
	Creates      bool // responds with 201, and accepts an Idempotency-Key unless Body is a file
	handle       func(*call) error
}

type parameter struct{ Name, Says string }

// binaryBody marks a request or response body as a file of one of the given media types, separated by spaces.
type binaryBody struct{ Type string }

// pagesBody is a response whose parameter "format" selects TIFF or PDF.
var pagesBody = binaryBody{"image/tiff application/pdf"}

// Page is one page of a list.
type Page[T any] struct {
	Items []T `json:"items"` // the elements on this page, in list order
	// Next is the value of "after" for the next page, or "" on the last page.
	Next string `json:"next"`
	// Incomplete is set in the result of a search while the node has yet to index the text of some faxes.
	Incomplete bool `json:"incomplete,omitempty"`
	// AwaitingReading is, in the result of a search, the number of the account's faxes whose text has yet to be read.
	AwaitingReading int `json:"awaiting_reading,omitempty"`
	// Near lists, on the last page of /search, up to 20 faxes on whose pages a word is only similar to the search word. They may concern somebody else.
	Near []T `json:"near,omitempty"`
}

// Sending is a request to send a fax.
type Sending struct {
	To        []string    `json:"to"`                   // fax numbers
	Names     []string    `json:"names,omitempty"`      // full names of address book entries or groups, as further recipients
	Uploads   []string    `json:"uploads"`              // upload IDs, in page order
	Title     string      `json:"title,omitempty"`      // shown in lists; in a multipart request, the default is the first file name
	NotBefore fax.Millis  `json:"not_before,omitempty"` // earliest time to send
	Before    fax.Millis  `json:"before,omitempty"`     // deadline; the fax fails if not delivered by then
	Layout    *fax.Layout `json:"layout,omitempty"`     // page options; the profile supplies defaults
	Password  string      `json:"password,omitempty"`   // for encrypted documents
	Cover     *fax.Cover  `json:"cover,omitempty"`      // adds a cover page
	Priority  string      `json:"priority,omitempty"`   // urgent, normal or low
	Tries     int         `json:"tries,omitempty"`      // maximum number of attempts, including the first
	Confirm   []string    `json:"confirm,omitempty"`    // repeats numbers that need confirmation
	// NoCover sends no cover page even if the profile has send.cover.
	NoCover bool `json:"no_cover,omitempty"`
	// CoverOnly sends the cover page alone, which then needs a subject or comments. Uploads must be empty.
	CoverOnly bool `json:"cover_only,omitempty"`
	// Marks are drawn on the pages, up to 200. The fax then stores only the marked pages.
	Marks []fax.Mark `json:"marks,omitempty"`
	// Original is the ID of a fax whose pages are sent before any uploads. The layout's "pages" applies to it alone.
	Original string `json:"original,omitempty"`
	// Basis is the value from /preview/canvas. If it is given, the fax is refused if its pages have changed since.
	Basis string `json:"basis,omitempty"`
	// AllowDuplicate lets a node without a quorum accept a request with an Idempotency-Key.
	AllowDuplicate bool `json:"allow_duplicate,omitempty"`
	// Whole refuses a fax that would lack content, even if the cluster setting whole-documents is off.
	Whole bool `json:"whole,omitempty"`
	// AllowIncomplete sends a fax although it lacks content, with a note.
	AllowIncomplete bool `json:"allow_incomplete,omitempty"`
	// AllowUnredacted sends a document with content that its author meant to remove, such as a tracked deletion.
	AllowUnredacted bool `json:"allow_unredacted,omitempty"`
	// Labels are up to 16 texts, such as a case number, that are returned with the fax.
	Labels []string `json:"labels,omitempty"`
	// SenderID is transmitted in place of the line's station ID: up to 20 digits, spaces and +.
	SenderID string `json:"sender_id,omitempty"`
	// Department is the department for which the fax is sent, or - for none. The default is the profile's
	// send.department, or else the account's only department, or else none.
	Department string `json:"department,omitempty"`
	// For is the account of the person on whose behalf the fax is sent, and who then owns it. It needs the right
	// send-for-others, or an application that sends for one of the person's departments. It also needs one number,
	// and neither marks nor another fax.
	For *string `json:"for,omitempty"`
	// ToSender replaces "to" in a reply to an internal fax that has "reply_to", and addresses that account.
	ToSender bool `json:"to_sender,omitempty"`
	// Version is that of the original or answered fax. If it is given and somebody else has acted since, the status is 409.
	Version string `json:"version,omitempty"`
	// InReplyTo is the ID of the fax that this one answers, and whose department it keeps.
	InReplyTo string `json:"in_reply_to,omitempty"`
	// ExpectAnswer prints an answer code on each page, which links a returned page to this fax.
	ExpectAnswer bool `json:"expect_answer,omitempty"`
	// CallbackURL receives the fax's events. An administrator must have allowed its address.
	CallbackURL string `json:"callback_url,omitempty"`
}

// Uploaded is the state of a complete or partial upload.
type Uploaded struct {
	ID     string `json:"id"`     // the value for "uploads" when sending
	Offset int64  `json:"offset"` // bytes received
	Done   bool   `json:"done"`   // the document is complete and can be sent
}

// Saying is a request to add a comment.
type Saying struct {
	Text string `json:"text"` // plain text of up to 2000 bytes
}

// Said is the log of a fax call.
type Said struct {
	Node string `json:"node"` // that made or answered the call
	Text string `json:"text"` // the call log, as lines of plain text
}

// Again is a request to resend a fax. If To is empty, the original number is used.
type Again struct {
	To      string   `json:"to,omitempty"`      // another fax number; empty keeps the original one
	Confirm []string `json:"confirm,omitempty"` // as in Sending
	// Duplicate confirms sending all pages although an earlier resend has arrived or is pending.
	Duplicate bool `json:"duplicate,omitempty"`
	// Version is that of the fax's work. If it is given and somebody else has acted since, the status is 409.
	Version string `json:"version,omitempty"`
	// Copy says that another number in "to" is a third party's, so that a failed fax stays failed.
	Copy bool `json:"copy,omitempty"`

	Colleague string          `json:"colleague,omitempty"` // instead of "to", an account that gets an outgoing fax as an internal one
	Joined    []fax.Versioned `json:"joined,omitempty"`    // further received faxes, whose pages follow in the same fax
	Pages     []int           `json:"pages,omitempty"`     // only these pages, counted from 1
	Cover     *fax.Cover      `json:"cover,omitempty"`     // adds a cover page to a forwarded fax

	NotBefore fax.Millis `json:"not_before,omitempty"` // earliest time to send; 0 means now
	Before    fax.Millis `json:"before,omitempty"`     // deadline
	Priority  string     `json:"priority,omitempty"`   // urgent, normal or low
	Tries     int        `json:"tries,omitempty"`      // maximum number of attempts
}

var (
	drawerParam = parameter{"drawer", "pending, sent or failed; default: all three"}
	paging      = []parameter{
		{"after", "cursor: \"next\" of the previous response"},
		{"limit", "maximum number of items, up to 500"},
		{"department", "list this department's faxes instead of the account's own"},
		{"all", "set to 1 to list the faxes of all accounts"},
		{
			"search",
			"words to find in names, numbers, titles, labels, comments and dates, and on the pages; all must match. " +
				"A fax with a word on its pages has a snippet. Requires the scope view",
		},
		{"from", "start time, in milliseconds since 1970 UTC"},
		{"until", "end time (exclusive), in milliseconds since 1970 UTC"},
	}
)

// Operations lists all endpoints of the API.
var Operations = slices.Concat(
	faxOperations,
	answerOperations,
	coverOperations,
	previewOperations,
	markOperations,
	drawerOperations,
	triageOperations,
	taskOperations,
	deputyOperations,
	handoverOperations,
	disclosureOperations,
	filingOperations,
	pageOperations,
	draftOperations,
	bookFileOperations,
	ruleOperations,
	nodeSettingOperations,
	routingOperations,
	readingOperations,
	retentionOperations,
	offboardingOperations,
	webhookOperations,
	deliveryOperations,
	alarmOperations,
	callOperations,
	conflictOperations,
	mailOperations,
	drainOperations,
	adminOperations,
	managementOperations,
	reportOperations,
)

// faxOperations sends, fetches and monitors faxes.
var faxOperations = []operation{
	{
		Method: http.MethodGet,
		Path:   "/faxes/received",
		ID:     "listReceived",
		Says:   "List received faxes, newest first.",
		Query: append([]parameter{
			{"unassigned", "set to 1 to list only faxes not assigned to an account or department"},
		}, paging...),
		Answer: Page[fax.ReceivedFax]{},
		handle: (*call).received,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/sent",
		ID:     "listSent",
		Says:   "List outgoing faxes, newest first.",
		Query: append([]parameter{
			drawerParam,
			{"order", "list all faxes of this order (a fax to several numbers); other parameters are ignored"},
		}, paging...),
		Answer: Page[fax.Job]{},
		handle: (*call).jobs,
	},
	{
		Method:  http.MethodPost,
		Path:    "/uploads",
		ID:      "upload",
		Says:    "Upload a document: PDF, image, text or office document.",
		Body:    binaryBody{"application/octet-stream"},
		Answer:  Uploaded{},
		Creates: true,
		handle:  (*call).upload,
	},
	{
		Method: http.MethodGet,
		Path:   "/uploads/{sha256}",
		ID:     "uploadState",
		Says:   "Get the progress of an upload, in order to resume it.",
		Query:  []parameter{{"size", "total size in bytes"}},
		Answer: Uploaded{},
		handle: (*call).uploadState,
	},
	{
		Method: http.MethodPut,
		Path:   "/uploads/{sha256}",
		ID:     "uploadRest",
		Says:   "Resume an upload at the offset returned by uploadState.",
		Query: []parameter{
			{"size", "total size in bytes"},
			{"offset", "position in the document of the first byte of the body"},
		},
		Body:   binaryBody{"application/octet-stream"},
		Answer: Uploaded{},
		handle: (*call).uploadRest,
	},
	{
		Method: http.MethodDelete,
		Path:   "/uploads/{sha256}",
		ID:     "discardUpload",
		Says: "Remove an upload that will not be sent. " +
			"The path names the upload's ID or, for a resumable upload, its SHA-256.",
		handle: noContent(func(c *call) error { return c.visit.DiscardUpload(c.Context(), c.PathValue("sha256")) }),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes",
		ID:     "send",
		Says: "Send documents, uploaded earlier or included as multipart/form-data, to one or more numbers. " +
			"Returns the new fax or, for several numbers, an order (a group with one fax per number).",
		Body:    Sending{},
		Answer:  fax.Job{},
		Creates: true,
		handle:  (*call).send,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}",
		ID:     "getSent",
		Says:   "Get an outgoing fax.",
		Answer: fax.Job{},
		handle: (*call).job,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/received",
		ID:     "getReceived",
		Says:   "Get a received fax.",
		Answer: fax.ReceivedFax{},
		handle: (*call).receivedFax,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/pages",
		ID:     "pages",
		Says: "Get the pages as TIFF-F or PDF. If a received fax is incomplete or damaged, " +
			"the Fax-Warning header describes the problem, and every page shows the same warning.",
		Query:  []parameter{pagesFormat, {"pages", "only these pages, in this order, such as 1-3,7,12-; default: all"}},
		Answer: pagesBody,
		handle: (*call).pages,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/receipt",
		ID:     "receipt",
		Says:   "Get the signed receipt of a finished fax.",
		Query:  []parameter{{"format", "pdf or text"}},
		Answer: binaryBody{"application/pdf"},
		handle: (*call).receipt,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/dialogue",
		ID:     "dialogue",
		Says:   "Get the call log of a fax's last call.",
		Answer: Said{},
		handle: jsonResult(func(c *call) (Said, error) {
			node, text, err := c.visit.Dialogue(c.Context(), c.PathValue("id"))
			return Said{node, text}, err
		}),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/cancel",
		ID:     "cancel",
		Says: "Cancel a fax. If the response lists nodes in asked, they are cut off and may still send the fax; " +
			"its state stays cancelled even then.",
		Answer: fax.Job{},
		handle: setState(fax.Cancelled),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/hold",
		ID:     "hold",
		Says:   "Put a pending fax on hold.",
		Answer: fax.Job{},
		handle: setState(fax.Held),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/resume",
		ID:     "resume",
		Says:   "Release a held fax.",
		Answer: fax.Job{},
		handle: setState(fax.Queued),
	},
	{
		Method: http.MethodPost,
		Path:   "/faxes/{id}/send-anyway",
		ID:     "sendAnyway",
		Says:   "Release a fax that waits for an unreachable node, which may have sent it already.",
		Answer: fax.Job{},
		handle: jsonResult(func(c *call) (fax.Job, error) { return c.visit.SendAnyway(c.Context(), c.PathValue("id")) }),
	},
	{
		Method:  http.MethodPost,
		Path:    "/faxes/{id}/resend",
		ID:      "resend",
		Says:    "Send the pages of a fax again, or forward a received one.",
		Body:    Again{},
		Answer:  fax.Job{},
		Creates: true,
		handle:  (*call).resend,
	},
	{
		Method: http.MethodGet,
		Path:   "/faxes/{id}/comments",
		ID:     "listComments",
		Says:   "List the comments on a fax.",
		Answer: Page[fax.Comment]{},
		handle: fullList(func(c *call) ([]fax.Comment, error) {
			return c.visit.Comments(c.Context(), c.PathValue("id"))
		}),
	},
	{
		Method:  http.MethodPost,
		Path:    "/faxes/{id}/comments",
		ID:      "comment",
		Says:    "Add a comment to a fax.",
		Body:    Saying{},
		Creates: true,
		handle:  (*call).comment,
	},
	{
		Method: http.MethodGet,
		Path:   "/events",
		ID:     "listEvents",
		Says: "List the account's events, oldest first. " +
			"Pass the response's \"next\" as \"after\" in the following request. " +
			"The status is 410 if events after the cursor are no longer stored.",
		Query: []parameter{
			{"after", "cursor: \"next\" of the previous response; omit it to start at the oldest stored event"},
			{"limit", "maximum number of events"},
		},
		Answer: EventPage{},
		handle: (*call).events,
	},
	{
		Method: http.MethodGet,
		Path:   "/events/stream",
		ID:     "streamEvents",
		Says: "Receive the account's events as server-sent events. " +
			"To continue after a disconnect, at any node, send the last ID in the header Last-Event-ID.",
		Query: []parameter{{
			"after",
			"cursor: the ID of the last event received; omit it to start at the oldest stored event",
		}},
		Answer: binaryBody{"text/event-stream"},
		handle: (*call).streamEvents,
	},
	{
		Method: http.MethodGet,
		Path:   "/attention",
		ID:     "listAttention",
		Says: "List the nodes, lines and faxes that need attention, as far as the account may see them. " +
			"The API token needs the scopes \"status\" and \"inbox\".",
		Answer: Page[Matter]{},
		handle: fullList(func(c *call) ([]Matter, error) {
			s, err := Survey(c.Context(), c.visit, time.Now())
			return s.Matters, err
		}),
	},
	{
		Method: http.MethodGet,
		Path:   "/nodes",
		ID:     "listNodes",
		Says:   "List the nodes and their lines.",
		Answer: Page[fax.NodeStatus]{},
		handle: fullList(func(c *call) ([]fax.NodeStatus, error) { return c.visit.Cluster(c.Context()) }),
	},
}
