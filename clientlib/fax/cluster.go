package fax

// Node is the ledger's record of a cluster member.
type Node struct {
	Name        string `msgpack:"n" json:"name"`                        // unique in the cluster
	PeerAddr    string `msgpack:"p" json:"peer_addr"`                   // advertised cluster host:port, UDP and TCP (7487)
	ClientAddr  string `msgpack:"c" json:"client_addr"`                 // advertised client host:port (7488)
	Fingerprint string `msgpack:"f" json:"fingerprint"`                 // hex SHA-256 of the node's public key
	Joined      Millis `msgpack:"j" json:"joined"`                      // when the node became a member
	Site        string `msgpack:"s,omitempty" json:"site,omitempty"`    // the node's site; voters are spread across sites
	NoVote      bool   `msgpack:"v,omitempty" json:"no_vote,omitempty"` // configured never to become a voter
	Leaving     bool   `msgpack:"l,omitempty" json:"leaving,omitempty"` // takes no new work and will be removed

	Next  string `msgpack:"x,omitempty" json:"next,omitempty"`  // fingerprint of the next key, during key rotation
	Was   string `msgpack:"w,omitempty" json:"was,omitempty"`   // fingerprint of the previous key, which is no longer accepted
	Knows int    `msgpack:"k,omitempty" json:"knows,omitempty"` // highest ledger command number that the node supports

	Location Location `msgpack:"lo,omitempty" json:"location,omitzero"` // zero if unset, or until all nodes support it
}

// Location holds a node's [TELEPHONE] settings. Other nodes need them to interpret local
// numbers typed by that node's users.
type Location struct {
	Country       string `msgpack:"c,omitempty" json:"country,omitempty"`              // two-letter code, such as "DE"
	Area          string `msgpack:"a,omitempty" json:"area,omitempty"`                 // area code, such as "30"
	International string `msgpack:"i,omitempty" json:"international_prefix,omitempty"` // prefix dialled before a country code
	Trunk         string `msgpack:"t,omitempty" json:"trunk_prefix,omitempty"`         // prefix dialled before an area code
	Extensions    int    `msgpack:"e,omitempty" json:"extension_digits,omitempty"`     // maximum number of digits of a PBX extension; 0 if there are none
}

// IsZero reports whether no field is set.
func (d Location) IsZero() bool { return d == Location{} }

// MaxAgreed is the maximum length of a ClusterSetting value, in bytes.
const MaxAgreed = 4096

// MaxMapping replaces MaxAgreed for the settings that map directory groups.
const MaxMapping = 24 << 10

// ClusterSetting is a cluster-wide setting, replicated through the ledger.
type ClusterSetting struct {
	Name  string `msgpack:"n" json:"name"`  // the key by which the setting is changed or reset
	Value string `msgpack:"v" json:"value"` // the value in effect, as text
	// Default is the value that applies if none is set.
	Default string `msgpack:"d,omitempty" json:"default"`
	// Meaning describes the setting and its allowed values.
	Meaning string `msgpack:"m,omitempty" json:"meaning,omitempty"`
	// By is the account that set the value, or "" for the default.
	By string `msgpack:"b,omitempty" json:"by,omitempty"`
	At Millis `msgpack:"t,omitempty" json:"at,omitempty"` // when the value was set
}

// MaxJoins is the maximum number of nodes that can join with one token.
const MaxJoins = 100

// Reasons why a join token is no longer valid, as returned by JoinToken.Void.
const (
	TokenRevoked = "revoked"
	TokenExpired = "expired"
	TokenUsedUp  = "used up"
)

// JoinToken describes a credential that lets nodes join the cluster. The secret is shown
// once and never stored.
type JoinToken struct {
	ID        string `msgpack:"id" json:"id"`                             // as shown in the activity record
	Made      Millis `msgpack:"m" json:"made"`                            // time of creation
	By        string `msgpack:"b" json:"by"`                              // the creating account, or the node if no user was logged in
	Node      string `msgpack:"d" json:"node"`                            // the node where the token was created
	Expires   Millis `msgpack:"e" json:"expires"`                         // time after which no node can join with the token
	Uses      int    `msgpack:"u" json:"uses"`                            // total number of joins allowed
	Joins     []Join `msgpack:"j,omitempty" json:"joins,omitempty"`       // the uses so far
	Revoked   Millis `msgpack:"r,omitempty" json:"revoked,omitempty"`     // 0 if not revoked
	RevokedBy string `msgpack:"rb,omitempty" json:"revoked_by,omitempty"` // the account or node that revoked the token
}

// Join is one use of a join token.
type Join struct {
	Node string `msgpack:"d" json:"node"` // name of the joining node
	From string `msgpack:"f" json:"from"` // remote address of the joining node
	At   Millis `msgpack:"t" json:"at"`   // when the token was used
}

// Left returns how many more times the token can be used, ignoring expiry and revocation.
func (t *JoinToken) Left() int { return max(0, t.Uses-len(t.Joins)) }

// Void returns the reason why the token is no longer valid, or "" if it is valid.
// TokenRevoked and TokenExpired take precedence over TokenUsedUp.
func (t *JoinToken) Void(now Millis) string {
	switch {
	case t.Revoked != 0:
		return TokenRevoked
	case t.Expires <= now:
		return TokenExpired
	case t.Left() == 0:
		return TokenUsedUp
	}
	return ""
}

// NodeStatus is the current status of a node.
type NodeStatus struct {
	Node   Node        `msgpack:"n" json:"node"`   // the membership record
	Alive  bool        `msgpack:"a" json:"alive"`  // reachable, in the view of the responding node
	Voter  bool        `msgpack:"v" json:"voter"`  // counts towards the Raft quorum
	Leader bool        `msgpack:"l" json:"leader"` // is the Raft leader
	Lines  []LineState `msgpack:"li" json:"lines"` // the node's telephone lines
	// Role is the node's Raft role: "leader", "voter", "stand-by" (a full replica that
	// becomes a voter when a seat is free) or "follower" (receives committed entries via
	// the feed).
	Role     string `msgpack:"rl,omitempty" json:"role,omitempty"`
	Sessions int    `msgpack:"se,omitempty" json:"sessions"` // current number of sessions
	Calls    int    `msgpack:"ca,omitempty" json:"calls"`    // current number of calls
	// Disk is the percentage used of the node's disk or document quota. Room is the
	// resulting level: "ample", "tight", "scarce", "full" (documents are rejected) or
	// "none" (all new data is rejected). They are 0 and "" if unknown.
	Disk int    `msgpack:"dk,omitempty" json:"disk,omitempty"`
	Room string `msgpack:"ro,omitempty" json:"room,omitempty"` // "ample", "tight", "scarce", "full" or "none"; see Disk
	// Alone is when the node lost its quorum, or 0 if it has one. Only the node itself
	// reports it.
	Alone Millis `msgpack:"al,omitempty" json:"alone,omitempty"`
	// FormerSiteNames lists the earlier names of the node's site, which are still accepted.
	FormerSiteNames []string `msgpack:"fs,omitempty" json:"former_site_names,omitempty"`
	// Branch is set if the node's site is a branch.
	Branch bool `msgpack:"br,omitempty" json:"branch,omitempty"`
	// Release is the release with which the node last ran, without its patch number, such as "0.9".
	// It is "" if the responding node does not know that release.
	Release string `msgpack:"re,omitempty" json:"release,omitempty"`
}

// MaxShipped is the maximum number of settings that a node distributes to its clients.
const MaxShipped = 64

// Shipped is a setting that the administrator distributes to all clients.
type Shipped struct {
	Section string `msgpack:"s" json:"section"`
	Key     string `msgpack:"k" json:"key"`
	Value   string `msgpack:"v" json:"value"`
	Locked  bool   `msgpack:"l,omitempty" json:"locked,omitempty"` // users cannot choose another value
}

// SecretName names a secret that every node holds, or all secrets of one kind.
type SecretName struct {
	What    *Message `json:"what"`
	Command string   `json:"command,omitempty"` // changes the secret in faxmesh
}
