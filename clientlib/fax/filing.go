package fax

import (
	"fmt"
	"strings"
	"time"
)

// KindFiling is the Kind of a Target whose address is the name of a FilingDestination.
const KindFiling = "filing"

// FilingMaxAge is how long the delivery of a paper is retried.
const FilingMaxAge = 3 * 24 * time.Hour

// Actions that concern a Filing. Only ActionCancelFiling is for a TaskRequest. The values are stored.
const (
	ActionFile         Action = "file"          // the fax was sent to a destination
	ActionFiled        Action = "filed"         // the destination has confirmed it
	ActionFilingFailed Action = "filing-failed" // the destination has refused it, or it has expired or was cancelled
	ActionCancelFiling Action = "cancel-filing" // give up the pending filings of the fax

	ActionOverrideDoubt Action = "override-doubt" // the user has confirmed whose paper it is, although the pages left a doubt
)

// FilingRequest sends the papers in a received fax to destinations, all of them or none.
type FilingRequest struct {
	Fax string `msgpack:"f" json:"-"`
	// Key, unless empty, is an idempotency key. Each account has its own keys for each fax.
	Key    string  `msgpack:"k,omitempty" json:"-"`
	Papers []Paper `msgpack:"p" json:"papers"` // the whole fax, or the parts to make of it
	// LeftOut lists the pages that need no filing, such as a cover page. The fax stays open while a page is in
	// no paper, was not filed before, and is not left out.
	LeftOut []int `msgpack:"o,omitempty" json:"left_out,omitempty"`
	// Version, unless empty, makes the request fail as outdated if somebody else has acted on the fax since.
	Version string `msgpack:"v,omitempty" json:"version,omitempty"`
	// Confirm allows a page to be in two papers for one destination, or to be there already. The latter leaves the task open.
	Confirm bool `msgpack:"c,omitempty" json:"confirm,omitempty"`
	List    List `msgpack:"l,omitempty" json:"list,omitempty"` // selects among the caller's departments
	// Strict refuses a paper unless a page confirms its person and none seems to be about somebody else. By default, a paper
	// is refused only if a page confirms another registered person. Both need a destination with a lookup.
	Strict bool `msgpack:"s,omitempty" json:"strict,omitempty" needs:"checks of the pages"`
	// AllowUnconfirmed overrides both refusals. The activity record notes that.
	AllowUnconfirmed bool `msgpack:"u,omitempty" json:"allow_unconfirmed,omitempty"`
}

// Evidence says whether the recognized text of a paper shows the person for whom it is filed.
type Evidence string

// The kinds of evidence. The values are stored.
const (
	EvidenceConfirmed   Evidence = "confirmed"   // a page has the name with the date of birth or number, and none seems to be another's
	EvidenceUnconfirmed Evidence = "unconfirmed" // no page has them, or one seems to be another's
	EvidenceUnchecked   Evidence = "unchecked"   // the destination has no lookup, or the text was not available
)

// Paper is one document in a received fax.
type Paper struct {
	Pages []int `msgpack:"p,omitempty" json:"pages,omitempty"` // counted from 1; none for the whole fax
	// Destination is the name of a destination. Without one, the pages become a fax in the inbox.
	Destination string            `msgpack:"d,omitempty" json:"destination,omitempty"`
	Fields      map[string]string `msgpack:"f,omitempty" json:"fields,omitempty"` // the values, by the name of their field
	Title       string            `msgpack:"t,omitempty" json:"title,omitempty"`  // a new title for the fax or part

	// Shown, if set, is the person whom the user has chosen. The lookup must still return the same name and date of birth.
	Shown *FoundPerson `msgpack:"-" json:"-"`
	// AllowUnconfirmed is FilingRequest.AllowUnconfirmed for this paper alone.
	AllowUnconfirmed bool `msgpack:"-" json:"-"`
}

// FieldValue is the value of a FilingField.
type FieldValue struct {
	Name  string `msgpack:"n" json:"name"`  // of the field
	Value string `msgpack:"v" json:"value"` // empty only if the field is optional
}

// Filing is the delivery of a fax to a destination.
type Filing struct {
	ID string `msgpack:"i" json:"id"` // of the delivery; the same for all attempts
	// Document identifies the pages and values. It stays the same if they are filed again after a failure or a restore.
	Document    string        `msgpack:"c" json:"document"`
	Fax         string        `msgpack:"f" json:"fax"`                        // the ID of the fax, or of the part that was made
	Destination string        `msgpack:"d" json:"destination"`                // its name
	Fields      []FieldValue  `msgpack:"v,omitempty" json:"fields,omitempty"` // as the user confirmed them
	By          string        `msgpack:"b" json:"by"`                         // an account, or "account/token"
	At          Millis        `msgpack:"t" json:"at"`                         // when the user filed the fax
	State       DeliveryState `msgpack:"s" json:"state"`                      // pending, delivered, failed or cancelled
	Reason      string        `msgpack:"r,omitempty" json:"reason,omitempty"` // why the fax is not delivered

	// Unsure is set if the fax is not delivered, but an attempt may have arrived without a confirmation.
	Unsure bool `msgpack:"u,omitempty" json:"unsure,omitempty"`
	// Surplus is set if the destination may have a copy of these pages that somebody should remove: an earlier
	// one, or this one, which has arrived despite its cancellation.
	Surplus bool `msgpack:"x,omitempty" json:"surplus,omitempty"`
	// SurplusFields holds the values of that copy, unless it was made of a fax that not all recipients of this one have.
	SurplusFields []FieldValue `msgpack:"y,omitempty" json:"surplus_fields,omitempty"`
	// SurplusIn names the destinations of such copies, if one of them is not Destination.
	SurplusIn []string `msgpack:"yi,omitempty" json:"surplus_in,omitempty"`
	// Warning is the text that came with an HL7 receiver's confirmation.
	Warning string `msgpack:"wa,omitempty" json:"warning,omitempty"`
	// Evidence is confirmed, unconfirmed or unchecked. It says whether the pages showed the person when they were filed.
	Evidence Evidence `msgpack:"ev,omitempty" json:"evidence,omitempty"`
}

// FiledPaper is the sidecar of a filed PDF, and the data that a webhook gets with it.
type FiledPaper struct {
	ID          string            `json:"id"`                // of the delivery; the same for all attempts
	Document    string            `json:"document"`          // also the same if the paper is filed again after a failure
	Destination string            `json:"destination"`       // its name
	Fields      map[string]string `json:"fields"`            // the values, by the name of their field
	File        string            `json:"file"`              // the name of the PDF
	Fax         string            `json:"fax"`               // the ID of the fax or part
	Title       string            `json:"title,omitempty"`   // of the fax or part
	Pages       int               `json:"pages"`             // the number of pages
	Warning     string            `json:"warning,omitempty"` // set if the fax may lack content
	Caller      string            `json:"caller"`            // the sender's number
	Received    time.Time         `json:"received"`          // when the fax arrived
	Filed       time.Time         `json:"filed"`             // when the user filed it
	By          string            `json:"by"`                // the user's account
	Test        bool              `json:"test,omitempty"`    // the paper is made up
	PDF         []byte            `json:"pdf,omitempty"`     // in Base64; only for a webhook
}

// FiledMessage is the body of the request that brings a paper to a webhook destination.
type FiledMessage struct {
	Data      FiledPaper `json:"data"`      // the paper with its PDF
	Timestamp time.Time  `json:"timestamp"` // when the user filed it
	Type      string     `json:"type"`      // always "filed"
}

// FieldSuggestion is text on a page that fits a field. It may be misread.
type FieldSuggestion struct {
	Field string `json:"field"` // the name of the field
	Value string `json:"value"` // the recognized text, or the choice that equals it
	Page  int    `json:"page"`  // counted from 1
	Box   Box    `json:"box"`   // the place on the page as stored, before any rotation
	// Doubtful means that the value may fit by chance, such as part of a longer number, or digits or a choice
	// without a clear caption.
	Doubtful bool `json:"doubtful,omitempty"`
}

// FieldError is the refusal of a field's value.
type FieldError struct {
	Paper int // the index in FilingRequest.Papers
	Field string
	Err   error
}

// FieldErrors is an error of the kind Invalid that lists all refused values of a request.
type FieldErrors []FieldError

func (errs FieldErrors) Error() string {
	var texts []string
	for _, e := range errs[:min(len(errs), MaxFilingFields)] {
		texts = append(texts, fmt.Sprintf("paper %d, field %.60q: %v", e.Paper+1, e.Field, e.Err))
	}
	return strings.Join(texts, "; ")
}

// Unwrap returns an *Error with the text of errs.
func (errs FieldErrors) Unwrap() error { return &Error{Kind: Invalid, Text: errs.Error()} }
