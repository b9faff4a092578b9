// Package tokens issues and verifies session tokens, with which a client resumes its
// session at any node without the password.
package tokens

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/json"
	"errors"
	"log/slog"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/presence"
)

// Life is how long a token is valid after a login or renewal.
const Life = 12 * time.Hour

// tokenSkew is the tolerated clock difference between nodes. A token that is valid for
// longer than Life plus tokenSkew came from a wrong clock, and would outlive the record of
// ended sessions.
const tokenSkew = time.Hour

// LatestExpiry returns the expiry time of a token issued now, plus the allowed clock skew.
// Later expiry times are not accepted.
func LatestExpiry() fax.Millis { return now() + fax.Millis((Life + tokenSkew).Milliseconds()) }

// EndedLife is how long a logout is remembered: the life of the last token, doubled because
// a partitioned node may have renewed it meanwhile.
const EndedLife = 2 * Life

// MaxSize is the maximum length of a token in bytes.
const MaxSize = 1024

// Config holds the dependencies of a Signer. A nil Certificate disables login proofs.
type Config struct {
	Node        string
	Keys        Keys
	Certificate func() tls.Certificate
	Nodes       func() ([]fax.Node, error)
	Online      func() []presence.Session // lists the sessions of all nodes
	Log         *slog.Logger
}

// Signer issues and verifies tokens at one node.
type Signer struct {
	Config
	rotation rotation
	signed   signedCache
}

// New returns a Signer, which tracks key rotations from now on.
func New(cfg Config) *Signer {
	x := &Signer{Config: cfg}
	x.rotation.begin(cfg.Keys)
	return x
}

// Token is the payload of a session token. Any node can verify it without having seen the
// login.
type Token struct {
	Account    string     `json:"a"` // folded
	Session    string     `json:"s"`
	Epoch      uint64     `json:"e"`
	Expires    fax.Millis `json:"x"`
	Home       string     `json:"h"`
	Origin     string     `json:"o,omitempty"` // fax.Session.Origin; absent from tokens of earlier releases
	Generation uint64     `json:"g,omitempty"` // of the signing key
	Key        string     `json:"k,omitempty"` // hash of the API token that opened the session
	Holder     []byte     `json:"c,omitempty"` // public key of the client; see fax.Login
	Receipt    *Receipt   `json:"r,omitempty"`
}

// ErrToken is returned for a malformed or invalid session token.
var ErrToken = errors.New("not a session token of this cluster")

var encoding = base64.RawURLEncoding.Strict()

// Sign returns the token as PAYLOAD.MAC, both in base64url. The MAC is HMAC-SHA256.
func (t Token) Sign(key []byte) (string, error) {
	var text bytes.Buffer
	out := json.NewEncoder(&text)
	out.SetEscapeHTML(false) // names may contain many ampersands
	if err := out.Encode(t); err != nil {
		return "", err
	}
	payload := encoding.EncodeToString(bytes.TrimSpace(text.Bytes()))
	return payload + "." + encoding.EncodeToString(mac(key, "session", payload)), nil
}

// Read parses a token without verifying it. It also returns the token's encoded payload and
// MAC.
func Read(s string) (t Token, payload, sum string, err error) {
	payload, sum, ok := strings.Cut(s, ".")
	if !ok || len(s) > MaxSize {
		return t, "", "", ErrToken
	}
	text, err := encoding.DecodeString(payload)
	if err != nil || json.Unmarshal(text, &t) != nil {
		return t, "", "", ErrToken
	}
	return t, payload, sum, nil
}

func (t Token) signed(key []byte, payload, sum string) bool {
	got, err := encoding.DecodeString(sum)
	return err == nil && hmac.Equal(got, mac(key, "session", payload))
}

// Secret returns the secret with which a node authenticates to a session's notification
// port. Every node can derive it, so it is never sent between nodes.
func Secret(sessionKey []byte, session string) string {
	return encoding.EncodeToString(mac(sessionKey, "notify", session))
}

// mac returns the HMAC of text. The purpose label keeps it from being valid for any other
// use.
func mac(key []byte, purpose, text string) []byte {
	m := hmac.New(sha256.New, key)
	m.Write([]byte(purpose + "\x00" + text))
	return m.Sum(nil)
}

func now() fax.Millis { return fax.At(time.Now()) }
