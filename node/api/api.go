package api

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"strings"
	"sync"
	"unicode/utf8"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/extension"
	"golang.org/x/text/encoding/htmlindex"
)

// Base is the URL path prefix of the API.
const Base = "/api/v1"

// Size limits of request bodies, in bytes.
const (
	maxJSON = 1 << 20
	maxFile = 256 << 20
)

// Upload is an upload in progress. See clientconn.Upload.
type Upload = interface {
	State() fax.UploadState
	Write(p []byte) (int, error)
	Commit(ctx context.Context, sha256hex string) error
	Leave()
}

// Visit is the session handle of an authenticated client. See desk.Visit for its methods.
type Visit interface {
	Session() fax.Session
	FindReceived(ctx context.Context, f fax.InboxFilter, s fax.Search) ([]fax.ReceivedFax, error)
	ReceivedFax(ctx context.Context, id string) (fax.ReceivedFax, error)
	FindJobs(ctx context.Context, f fax.JobFilter, words string) ([]fax.Job, error)
	Job(ctx context.Context, id string) (fax.Job, error)
	FaxWarning(ctx context.Context, id string) (string, error)
	OpenFax(ctx context.Context, id string) (fax.Document, io.ReadCloser, error)
	Receipt(ctx context.Context, id, form string) (doc fax.Document, file io.ReadCloser, err error)
	BeginUpload(ctx context.Context, w fax.Upload) (Upload, error)
	Preview(ctx context.Context, o fax.Order) (doc fax.Document, notes []string, open func(context.Context) (io.ReadCloser, error), err error)
	InternationalNumber(ctx context.Context, typed string) (string, error)
	Doubts(ctx context.Context, typed []string) ([]fax.Doubt, error)
	SubmitTold(ctx context.Context, o fax.Order, told func(done, of int)) (fax.Job, error)
	SubmitOrder(ctx context.Context, o fax.Order, to []fax.Recipient, told func(done, of int)) (fax.Job, error)
	Direct(ctx context.Context, id string, to fax.State) (fax.Job, error)
	Resend(ctx context.Context, id string, o fax.Order) (fax.Job, error)
	Dialogue(ctx context.Context, id string) (node, text string, err error)
	Comments(ctx context.Context, id string) ([]fax.Comment, error)
	Comment(ctx context.Context, id, comment, text string) error
	Events(ctx context.Context, after uint64, limit int) ([]fax.Event, error)
	EventsAfter(ctx context.Context, cursor *uint64, limit int) (events, tentative []fax.Event, next uint64, err error)
	Cluster(ctx context.Context) ([]fax.NodeStatus, error)

	Drawers
	Books
	Rules
	Webhooks
	Reports
	Accounts
}

// fullVisit is a session with all the methods that this package calls. desk.Visit implements it.
type fullVisit interface {
	Visit
	extension.Visit
	Alarms
	DeliveryQueue
	Drainer
	Mail
	Retention
	Routing
	Triage
}

// partialVisit is a session of another program, which need only implement Visit.
type partialVisit struct {
	Visit
	extension.Fallback
}

// complete returns v as a fullVisit.
func complete(v Visit) fullVisit {
	if full, ok := v.(fullVisit); ok {
		return full
	}
	return partialVisit{v, extension.FallbackFor(v)}
}

// Drawers is the part of Visit that manages existing faxes.
type Drawers interface {
	Counts(ctx context.Context) ([]fax.Count, error)
	Mark(ctx context.Context, ids []string, seen bool) error
	AssignTo(ctx context.Context, id string, accounts, departments []string) error
	Take(ctx context.Context, id string) error
	Withdraw(ctx context.Context, id string, accounts, departments []string) error
	Delete(ctx context.Context, id string, all bool) (fax.Deletion, error)
	ChangeJob(ctx context.Context, id string, c fax.JobChange) (fax.Job, error)
}

// Books is the part of Visit for address books and the roaming profile.
type Books interface {
	Books(ctx context.Context) ([]fax.AddressBook, error)
	Entries(ctx context.Context, book, after string, limit int, only []string) ([]fax.Entry, error)
	Find(ctx context.Context, words, book string, all bool, least fax.Likeness, limit int) ([]fax.Found, error)
	Profile(ctx context.Context) ([]fax.Setting, error)
	SetProfile(ctx context.Context, settings []fax.Setting) error
	EditBook(ctx context.Context, book string, changes []fax.EntryChange) error
}

// Rules is the part of Visit for the dial plan, routes, cluster settings and join tokens.
type Rules interface {
	DialPlan(ctx context.Context) ([]fax.PlanRule, error)
	PutPlanRule(ctx context.Context, r fax.PlanRule) error
	DropPlanRule(ctx context.Context, name string) error
	TestNumber(ctx context.Context, number string) (fax.NumberTest, error)
	BlockedNumbers(ctx context.Context) ([]fax.BlockedNumber, error)
	BlockNumber(ctx context.Context, number, why string) error
	UnblockNumber(ctx context.Context, number string) error
	Routes(ctx context.Context) ([]fax.Route, error)
	PutRoute(ctx context.Context, route fax.Route) error
	ClusterSettings(ctx context.Context) ([]fax.ClusterSetting, error)
	SetClusterSetting(ctx context.Context, name, value string) error
	ResetClusterSetting(ctx context.Context, name string) error
	PolicyRules(ctx context.Context) ([]fax.PolicyRule, error)
	PutPolicy(ctx context.Context, rules []fax.PolicyRule) error
	NewToken(ctx context.Context, uses, hours int) (string, error)
	JoinTokens(ctx context.Context) ([]fax.JoinToken, error)
	RevokeToken(ctx context.Context, id string) error
}

// Accounts is the part of Visit for accounts, groups, departments, sessions and the
// activity record.
type Accounts interface {
	AccountsAfter(ctx context.Context, name string, limit int) ([]fax.Account, error)
	AddAccount(ctx context.Context, name, password string, rights fax.Rights) error
	DropAccount(ctx context.Context, name string) error
	SetRights(ctx context.Context, name string, rights fax.Rights) error
	Groups(ctx context.Context) ([]fax.Group, error)
	PutGroup(ctx context.Context, g fax.Group, isNew bool) error
	DropGroup(ctx context.Context, name string) error
	SetGroups(ctx context.Context, account string, groups []string) error
	Departments(ctx context.Context) ([]fax.Department, error)
	SetDepartment(ctx context.Context, name string, want fax.Department) error
	DropDepartment(ctx context.Context, name, successor string) error
	Sessions(ctx context.Context) ([]fax.Online, error)
	EndSessions(ctx context.Context, who, reason string) (int, error)
	Tell(ctx context.Context, to []string, all bool, text string) (int, error)
	ActivityHead(ctx context.Context, after uint64) (fax.ActivityHead, error)
	Activity(ctx context.Context, f fax.ActivityFilter) (entries []fax.Activity, more uint64, err error)
}

// Config configures the API handler.
type Config struct {
	// Who authenticates a request. Its error is returned to the client.
	Who func(*http.Request) (Visit, error)
	// PDF writes a document to the response as PDF.
	PDF func(ctx context.Context, w http.ResponseWriter, doc fax.Document, open Opener) error
	// NoticePDF is PDF with a notice above every page, for incomplete or damaged faxes. If nil, PDF is used.
	NoticePDF func(ctx context.Context, w http.ResponseWriter, doc fax.Document, open Opener, notice string) error
	// Export writes selected or turned pages of a document to the response. If nil, pages are
	// served as received and cannot be selected.
	Export func(ctx context.Context, w http.ResponseWriter, doc fax.Document, open Opener, options ExportOptions) error
	// SendDraft submits a stored draft under its ID and discards it. Its fields are those of the web client's form,
	// which therefore supplies this function. If nil, drafts cannot be sent.
	SendDraft func(r *http.Request, v Visit, d fax.Draft, options DraftSending) (fax.Job, error)
	// Stopping ends the event streams when it is closed. It may be nil.
	Stopping <-chan struct{}
	NewID    func() string
	Log      *slog.Logger
}

// call is one API request.
type call struct {
	*http.Request
	Config
	w      http.ResponseWriter
	visit  fullVisit
	caller Visit // as Who returned it
	status int

	formUploads []string          // IDs of the documents in a multipart request
	fileNames   map[string]string // their file names, by ID
}

// Handler returns a handler for all Operations. It serves the OpenAPI document at
// Base/openapi.json.
func Handler(cfg Config) http.Handler {
	mux := http.NewServeMux()
	for _, o := range Operations {
		mux.HandleFunc(o.Method+" "+Base+o.Path, func(w http.ResponseWriter, r *http.Request) {
			c := &call{Request: r, Config: cfg, w: w, status: http.StatusOK}
			if o.Creates {
				c.status = http.StatusCreated
			}
			w.Header().Set("Cache-Control", "no-store")
			defer c.discardFormUploads()
			v, err := cfg.Who(r)
			if err == nil {
				c.caller, c.visit = v, complete(v)
				limit := int64(maxJSON)
				if _, file := o.Body.(binaryBody); file || o.takesForm() && isForm(r) {
					limit = maxFile
				}
				r.Body = http.MaxBytesReader(w, r.Body, limit)
				if err = cmp.Or(o.checkQuery(r.URL.RawQuery), checkUnconditional(r)); err == nil {
					err = o.handle(c)
				}
			}
			if err != nil {
				c.problem(err)
			}
		})
	}
	document := sync.OnceValue(Document)
	mux.HandleFunc("GET "+Base+"/openapi.json", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(document())
	})
	mux.HandleFunc(Base+"/", func(w http.ResponseWriter, r *http.Request) {
		if allowed := allowedMethods(mux, r); allowed != "" {
			w.Header().Set("Allow", allowed)
			WriteProblem(w, http.StatusMethodNotAllowed, fax.Unsupported, "this endpoint accepts only "+allowed)
			return
		}
		(&call{Request: r, Config: cfg, w: w}).problem(fax.Errorf(fax.NotFound, "no such endpoint: %s %s; see %s/openapi.json", r.Method, r.URL.Path, Base))
	})
	return mux
}

// checkUnconditional refuses a change with a precondition. Resources have no entity tags, and
// ignoring the header would overwrite the data that the client means to protect.
func checkUnconditional(r *http.Request) error {
	if r.Method == http.MethodGet || r.Method == http.MethodHead {
		return nil
	}
	for _, name := range []string{"If-Match", "If-None-Match", "If-Unmodified-Since"} {
		if r.Header.Get(name) != "" {
			return fax.Errorf(fax.Invalid, "the header %s is not supported, and nothing was changed; omit it to make the change unconditionally", name)
		}
	}
	return nil
}

// allowedMethods lists the methods for which mux has an operation at the path of r.
func allowedMethods(mux *http.ServeMux, r *http.Request) string {
	var allowed []string
	for _, method := range []string{http.MethodGet, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
		if _, pattern := mux.Handler(&http.Request{Method: method, URL: r.URL}); strings.HasPrefix(pattern, method) {
			allowed = append(allowed, method)
		}
	}
	return strings.Join(allowed, ", ")
}

func (c *call) respond(v any) error {
	var b bytes.Buffer
	if err := json.NewEncoder(&b).Encode(v); err != nil {
		return err
	}
	c.w.Header().Set("Content-Type", "application/json")
	c.w.WriteHeader(c.status)
	_, _ = b.WriteTo(c.w)
	return nil
}

// read decodes the JSON body into v. Unknown and repeated fields are an error, so that
// nothing in a request is silently ignored.
func (c *call) read(v any) error {
	body, err := io.ReadAll(bodyReader{c.Body})
	if err == nil {
		body, err = toUTF8(body, c.Request.Header.Get("Content-Type"))
	}
	if err != nil {
		return err
	}
	return decode(body, v)
}

// toUTF8 converts a body that is not UTF-8 from the charset of its content type. The default is
// ISO 8859-1, which Windows PowerShell sends unlabelled. encoding/json would replace such bytes.
func toUTF8(body []byte, contentType string) ([]byte, error) {
	if utf8.Valid(body) {
		return body, nil
	}
	_, params, _ := mime.ParseMediaType(contentType)
	if charset, err := htmlindex.Get(cmp.Or(params["charset"], "iso-8859-1")); err == nil {
		text, err := charset.NewDecoder().Bytes(body)
		if err == nil && !bytes.ContainsAny(text, "\x00\uFFFD") { // NUL indicates UTF-16
			return text, nil
		}
	}
	return nil, fax.Errorf(fax.Invalid, "the JSON body is not UTF-8; encode it as UTF-8, or name its charset in Content-Type")
}

func decode(text []byte, v any) (err error) {
	text = bytes.TrimPrefix(text, []byte("\uFEFF")) // Windows editors write a byte order mark (RFC 8259, 8.1)
	d := json.NewDecoder(bytes.NewReader(text))
	d.DisallowUnknownFields()
	if err = d.Decode(v); err == nil {
		if _, err = d.Token(); err == nil {
			err = errors.New("more than one value")
		} else if errors.Is(err, io.EOF) {
			tokens := json.NewDecoder(bytes.NewReader(text))
			tokens.UseNumber()
			err = checkUniqueKeys(tokens)
		}
	}
	var mistyped *json.UnmarshalTypeError
	switch {
	case errors.As(err, &mistyped) && mistyped.Field != "":
		return fax.Errorf(fax.Invalid, "invalid JSON body: the field %q cannot hold this %s; see %s/openapi.json", mistyped.Field, mistyped.Value, Base)
	case err != nil && !errors.Is(err, io.EOF):
		return fax.Errorf(fax.Invalid, "invalid JSON body: %s", strings.TrimPrefix(err.Error(), "json: "))
	}
	return nil
}

// checkUniqueKeys reads one JSON value and fails if an object in it repeats a key. Case is
// ignored, as it is by encoding/json, which would use only the last value.
func checkUniqueKeys(d *json.Decoder) error {
	first, err := d.Token()
	if _, nested := first.(json.Delim); err != nil || !nested {
		return err
	}
	seen := map[string]bool{}
	for d.More() {
		if first == json.Delim('{') {
			token, err := d.Token()
			if err != nil {
				return err
			}
			key, _ := token.(string)
			folded := strings.ToUpper(strings.ToLower(key))
			if seen[folded] {
				return fmt.Errorf("the field %.40q is repeated; give it once", key)
			}
			seen[folded] = true
		}
		if err := checkUniqueKeys(d); err != nil {
			return err
		}
	}
	_, err = d.Token()
	return err
}

// Problem is an error response (RFC 9457).
type Problem struct {
	Type   string `json:"type"`   // stable identifier, such as "urn:faxmesh:not-found"
	Title  string `json:"title"`  // the standard text of the HTTP status
	Status int    `json:"status"` // the HTTP status code
	Detail string `json:"detail"` // cause and remedy
}

var httpStatus = map[fax.Kind]int{
	fax.Invalid:       422,
	fax.NotFound:      404,
	fax.NotAllowed:    403,
	fax.BadLogin:      401,
	fax.Exists:        409,
	fax.Busy:          429,
	fax.Unavailable:   503,
	fax.TooLarge:      413,
	fax.Unsupported:   415,
	fax.Conflict:      409,
	fax.Duplicate:     409,
	fax.Full:          507,
	fax.Expired:       401,
	fax.CodeRequired:  401,
	fax.SetupRequired: 401,
	fax.SignOnPending: 401,
	fax.Apart:         503,
	fax.Locked:        422,
	fax.Gone:          410,
	fax.Incomplete:    422,
	fax.Unredacted:    422,
	fax.Outdated:      409,
	fax.Unconfirmed:   422,
}

func (c *call) problem(err error) {
	if cause := context.Cause(c.Context()); fax.KindOf(err) == fax.Internal && fax.KindOf(cause) == fax.Unavailable {
		err = cause // the server cancelled the request in order to shut down
	}
	kind, detail := fax.KindOf(err), err.Error()
	code := httpStatus[kind]
	var large *http.MaxBytesError
	switch {
	case errors.As(err, &large):
		kind, code, detail = fax.TooLarge, http.StatusRequestEntityTooLarge, "request body too large"
	case code == 0:
		c.Log.Error("API request failed", "path", c.URL.Path, "err", err)
		code, detail = http.StatusInternalServerError, "internal server error; see the node's log"
	case fax.NeedsConsent(err):
		detail += fmt.Sprintf(`; to send it anyway, set "%s"`, strings.Join(fax.MissingConsents(err, "allow_"), `" and "`))
	case code == http.StatusUnauthorized:
		c.w.Header().Set("WWW-Authenticate", "Bearer")
	case kind == fax.Apart || kind == fax.Busy:
		c.w.Header().Set("Retry-After", "10")
	}
	WriteProblem(c.w, code, kind, detail)
}

// WriteProblem sends a Problem with the given HTTP status code.
func WriteProblem(w http.ResponseWriter, code int, kind fax.Kind, detail string) {
	data, _ := json.Marshal(Problem{"urn:faxmesh:" + kind.String(), http.StatusText(code), code, detail}) // strings and a number always marshal
	w.Header().Set("Content-Type", "application/problem+json")
	w.WriteHeader(code)
	_, _ = w.Write(append(data, '\n'))
}
