package fax

import (
	"errors"
	"fmt"
)

// Kind classifies an Error. The values are part of the protocol: append, never renumber.
type Kind uint8

// Error kinds.
const (
	Internal    Kind = iota // internal error; details are in the node's log
	Invalid                 // the request is malformed or has an invalid value
	NotFound                // the object does not exist
	NotAllowed              // the account lacks the required right
	BadLogin                // wrong name or password, or an invalid session
	Exists                  // the object already exists
	Busy                    // a limit has been reached; retry later
	Unavailable             // no quorum, or a required node is unreachable
	TooLarge                // a size or count exceeds its limit
	Unsupported             // unknown command or document format
	Conflict                // the object has changed, or its state forbids the operation
	Full                    // the node's disk is full
	Expired                 // the password is correct but must be changed first
	Apart                   // not accepted because the node has no quorum; see Order.Tell
	Locked                  // the document is encrypted: resubmit it with its password
	Gone                    // an event cursor has expired: events after it are no longer stored
	Duplicate               // an earlier resend has arrived or is pending: confirm with Order.Duplicate

	CodeRequired  // the password is correct, but Login.Code is missing or wrong
	SetupRequired // the password is correct, but Login.Setup is missing or its code is wrong
	SignOnPending // the user has not yet confirmed the sign-on of Login.Ticket

	Incomplete // the fax would lack content: confirm with Order.AllowIncomplete
	Unredacted // the fax would show content that its author meant to remove: confirm with Order.AllowUnredacted

	Outdated // somebody else has acted on the fax since the version in the request

	Unconfirmed // the pages may be about somebody else: confirm with FilingRequest.AllowUnconfirmed
)

var kindNames = [...]string{"internal", "invalid", "not-found", "not-allowed", "bad-login", "exists",
	"busy", "unavailable", "too-large", "unsupported", "conflict", "full", "expired", "apart", "locked", "gone", "duplicate",
	"code-required", "setup-required", "sign-on-pending", "incomplete", "unredacted", "outdated", "unconfirmed"}

// String returns the kind's stable name, such as "not-found".
func (k Kind) String() string {
	if int(k) < len(kindNames) {
		return kindNames[k]
	}
	return fmt.Sprintf("kind-%d", uint8(k))
}

// Error is an error whose text may be shown to the user.
type Error struct {
	Kind Kind   `msgpack:"k"`
	Text string `msgpack:"t"` // human-readable cause and remedy
	// Also is a second consent that the fax needs, or zero; see MissingConsents.
	Also Kind `msgpack:"also,omitempty" json:",omitempty"`
	// Sheets is set if the sender must choose sheets; see Order.AskSheets.
	Sheets *SheetChoice `msgpack:"sh,omitempty" json:",omitempty"`
	// Images is set if the sender must choose rendering modes; see Order.AskImages.
	Images *ImageChoice `msgpack:"im,omitempty" json:",omitempty"`

	source *errorSource // a pointer, so that Error stays comparable
}

type errorSource struct {
	format string
	args   []any
}

func (e *Error) Error() string { return e.Text }

// A server's reasons for refusing a correct directory password.
var (
	ErrDirectoryPassword = Errorf(BadLogin, "your directory password must be changed; change it in the directory, then log in again")
	ErrDirectoryForbids  = Errorf(BadLogin, "the directory does not allow you to log in here or at this time; ask your administrator")
)

// Errorf returns an *Error of the given kind with a formatted text.
func Errorf(kind Kind, format string, args ...any) error {
	return &Error{Kind: kind, Text: fmt.Sprintf(format, args...), source: &errorSource{format, args}}
}

// Source returns the format and arguments from which [Errorf] created e, for translation. An error
// that was stored or has crossed the network has none.
func (e *Error) Source() (format string, args []any) {
	if e.source == nil {
		return "", nil
	}
	return e.source.format, e.source.args
}

// KindOf returns the kind of the first *Error in err's chain, or Internal if there is none.
func KindOf(err error) Kind {
	var e *Error
	if errors.As(err, &e) {
		return e.Kind
	}
	return Internal
}

// NeedsConsent reports whether err refuses a fax that its sender may choose to send anyway.
func NeedsConsent(err error) bool { return KindOf(err) == Incomplete || KindOf(err) == Unredacted }

// MissingConsents returns the names of all consents that a fax refused with err needs, such as
// "unredacted". Each name follows prefix.
func MissingConsents(err error, prefix string) []string {
	e, _ := errors.AsType[*Error](err)
	switch {
	case !NeedsConsent(err):
		return nil
	case e.Also == 0:
		return []string{prefix + e.Kind.String()}
	}
	return []string{prefix + e.Kind.String(), prefix + e.Also.String()}
}

// RewordedErrorf returns an error like [Errorf], marked as reworded. The audit log retrieves its
// format and args with [FormatOf] to store the message as older releases worded it.
func RewordedErrorf(kind Kind, format string, args ...any) error {
	return &rewordedError{Errorf(kind, format, args...)}
}

// FormatOf returns the format and arguments from which [RewordedErrorf] created err, or ""
// and nil for any other error, including one that wraps such an error.
func FormatOf(err error) (format string, args []any) {
	if e, ok := err.(*rewordedError); ok {
		return e.error.(*Error).Source()
	}
	return "", nil
}

type rewordedError struct{ error }

func (e *rewordedError) Unwrap() error { return e.error }
