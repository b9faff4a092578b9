package linekind

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/sip"
)

// Trunk is a line whose channels share one connection to a telephone network. It is safe for
// concurrent use.
type Trunk interface {
	Info() TrunkInfo
	// Channel returns a new channel. The caller opens TrunkInfo.Channels of them.
	Channel() modem.Modem
	// Err returns nil if the trunk works, ErrConnecting before that is known, and otherwise
	// the cause and its remedy.
	Err() error
	// The node no longer calls Refusal, Accepted and SetAccepted: it judges every kind of line by
	// the results of its calls.

	// Refusal returns the network's last response while it refuses every outgoing call, and
	// otherwise "".
	Refusal() string
	// Accepted returns when an outgoing call last got through, or the zero time.
	Accepted() time.Time
	// SetAccepted reports when another node's call got through, which ends an earlier Refusal.
	SetAccepted(time.Time)
	// SetStandby gives up (true) or starts (false) the registration. A trunk that registers
	// is opened on standby.
	SetStandby(standby bool)
	// SetOverflow sets the response to calls that find no idle channel.
	SetOverflow(modem.Refusal)
	// Close ends all calls and the registration.
	Close() error
}

// OverflowReporter is a Trunk that reports the calls that find no idle channel.
type OverflowReporter interface {
	OnOverflow(fn func(modem.Ring))
}

// NumberFinder is a Trunk that chooses the called number among several that a call announces.
type NumberFinder interface {
	// SetListed sets the function that reports whether a number has an owner or a routing rule.
	SetListed(listed func(number string) bool)
}

// Diagnoser is a Trunk that can be checked against its server without disturbing its calls.
type Diagnoser interface {
	Diagnose(ctx context.Context) []Check
}

// ErrConnecting is returned by Trunk.Err while the first response of the server is pending.
var ErrConnecting = errors.New("connecting to the SIP server")

// ErrUnregistered matches Trunk.Err if the server refuses the registration without rejecting the
// password, as it does while another site is registered. The channels may still be able to dial.
var ErrUnregistered = sip.ErrUnregistered

// TrunkInfo describes a Trunk.
type TrunkInfo struct {
	// Name identifies the account. Lines with the same Name share the registration and the
	// channel limit, cluster-wide.
	Name      string
	Channels  int
	Registers bool
	Numbers   []string // further numbers that ring the line; large blocks are omitted
	// Blocks are all numbers that ring the line: single numbers and ranges, FIRST..LAST.
	Blocks []string
	// International, if not empty, replaces the + of every number with a country code, also in
	// domestic calls. It is "+", "00" or NoPrefix.
	International string
	FixedCallerID bool // a setting names the caller ID, so the senders' own numbers are not shown
}

// NoPrefix is the TrunkInfo.International of a trunk that dials the country code first.
const NoPrefix = "none"

// InternationalOf returns the TrunkInfo.International for a value of DIALFORMAT.
func InternationalOf(format string) string {
	return map[string]string{"plus": "+", "00": "00", "digits": NoPrefix}[format]
}

// International returns a number that starts with + in the given form of TrunkInfo.International.
func International(form, number string) string {
	return strings.TrimPrefix(form, NoPrefix) + strings.TrimPrefix(number, "+")
}

// TrunkName returns the default TrunkInfo.Name of an account. Only the first of several servers is
// part of it, so that a trunk stays the same when it gets another.
func TrunkName(user, servers string) string {
	first, _, _ := strings.Cut(servers, ",")
	return strings.TrimPrefix(user+"@"+strings.ToLower(strings.TrimSpace(first)), "@")
}

// TrunkOpening holds the options for opening a Trunk.
type TrunkOpening struct {
	Settings string // directory to which file names in the settings are relative
	State    string // directory for the records of calls in progress; "" keeps none
	Log      *slog.Logger
	Network  sip.Network // nil: the machine's
}

// Check is the result of one step of a trunk's diagnosis.
type Check struct {
	Topic string `json:"topic"` // such as "registration"
	OK    bool   `json:"ok"`
	Text  string `json:"text"` // the observation and, unless OK, what to change
	// Warning marks a check that has passed, but found something that may keep calls from working.
	Warning bool `json:"warning,omitempty"`
	// Settings lists the keys to review after a failure or warning.
	Settings []string `json:"settings,omitempty"`
}
