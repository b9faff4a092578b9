package fax

import (
	"slices"
	"strings"
	"unicode"
)

// Limits on passwords and API tokens.
const (
	MinPassword     = 8  // minimum length in characters, regardless of PasswordRules
	MostMinPassword = 64 // largest allowed PasswordRules.MinLength
	MaxPasswordDays = 3650
	MaxPrevious     = 10 // largest allowed PasswordRules.Previous

	MaxAPITokens   = 32 // per account
	MaxTokenDays   = 3650
	APITokenPrefix = "faxmesh-" // prefix of every API token secret
)

// PasswordRules is the password policy. The zero value only requires MinPassword
// characters.
type PasswordRules struct {
	MinLength int `msgpack:"l,omitempty" json:"min_length"` // in characters; 0 means MinPassword
	MaxAge    int `msgpack:"a,omitempty" json:"max_days"`   // days until a password expires; 0 means never
	Previous  int `msgpack:"p,omitempty" json:"previous"`   // number of previous passwords that cannot be reused
}

// Check returns an error if the password length, age or history setting is out of range.
func (r PasswordRules) Check() error {
	switch {
	case r.MinLength != 0 && (r.MinLength < MinPassword || r.MinLength > MostMinPassword):
		return Errorf(Invalid, "the minimum password length must be %d to %d characters", MinPassword, MostMinPassword)
	case r.MaxAge < 0 || r.MaxAge > MaxPasswordDays:
		return Errorf(Invalid, "the maximum password age must be 1 to %d days, or 0 for no expiry", MaxPasswordDays)
	case r.Previous < 0 || r.Previous > MaxPrevious:
		return Errorf(Invalid, "the password history must hold 0 to %d previous passwords", MaxPrevious)
	}
	return nil
}

// Scopes is a bit set of the operations allowed to an API token. The rights of the token's
// account apply as well.
type Scopes uint32

// API token scopes. The bit values are stored: append, never renumber.
const (
	ScopeSend   Scopes = 1 << iota // upload documents; submit, hold, resume and cancel jobs
	ScopeStatus                    // read jobs, events and node status
	ScopeInbox                     // list received faxes
	ScopeView                      // fetch the pages of jobs and received faxes
	ScopeAssign                    // assign received faxes
	ScopeAdmin                     // operations that need the administer right
	ScopeDelete                    // delete faxes
	ScopeBooks                     // read and edit address books and the profile
)

var scopeNames = [...]string{"send", "status", "inbox", "view", "assign", "admin", "delete", "books"}

// KnownScopes is the set of all defined scopes.
const KnownScopes = Scopes(1<<len(scopeNames) - 1)

// Has reports whether s includes all scopes in want.
func (s Scopes) Has(want Scopes) bool { return s&want == want }

// String returns the names of the scopes, such as "send,status", or "none".
func (s Scopes) String() string {
	var names []string
	for i, name := range scopeNames {
		if s&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	if len(names) == 0 {
		return "none"
	}
	return strings.Join(names, ",")
}

// ParseScopes parses a list of one or more scope names, separated by commas or spaces.
func ParseScopes(s string) (scopes Scopes, err error) {
	for _, word := range strings.FieldsFunc(s, func(r rune) bool { return r == ',' || unicode.IsSpace(r) }) {
		i := slices.Index(scopeNames[:], word)
		if i < 0 {
			return 0, Errorf(Invalid, "unknown scope %q: the scopes are %s", word, strings.Join(scopeNames[:], ", "))
		}
		scopes |= 1 << i
	}
	if scopes == 0 {
		return 0, Errorf(Invalid, "at least one scope is required: the scopes are %s", strings.Join(scopeNames[:], ", "))
	}
	return scopes, nil
}

// APIToken describes a credential that lets a client act for an account. The secret is
// shown once and never stored.
type APIToken struct {
	Name    string `msgpack:"n" json:"name"`
	Account string `msgpack:"a" json:"account"`
	Scopes  Scopes `msgpack:"s" json:"scopes"`
	Created Millis `msgpack:"c" json:"created"`
	Expires Millis `msgpack:"e,omitempty" json:"expires,omitempty"` // 0 means never
	Used    Millis `msgpack:"u,omitempty" json:"used,omitempty"`    // approximate time of last use
	// Origin is the Session.Origin of the session that created the token. Sessions opened
	// with the token inherit it. If empty, they use the node that the client connects to.
	Origin string `msgpack:"o,omitempty" json:"origin,omitempty"`
}

// BridgeTokenName returns the name of a HylaFAX bridge's token, by which the cluster knows the bridge.
// id is a result of clientlib.NewID.
func BridgeTokenName(id string) string { return "hylafax-" + id[:10] }

// IsBridgeTokenName reports whether name has the form of BridgeTokenName.
func IsBridgeTokenName(name string) bool {
	id, ok := strings.CutPrefix(name, "hylafax-")
	return ok && len(id) == 10 && id[0] == '0' && strings.Trim(id, "0123456789abcdefghijklmnopqrstuv") == ""
}

// IsAPIToken reports whether token is an API token rather than a session token.
func IsAPIToken(token string) bool { return strings.HasPrefix(token, APITokenPrefix) }
