package fax

// Activity is one entry of the activity record, the cluster's hash-chained audit log.
type Activity struct {
	Seq    uint64 `msgpack:"q" json:"seq"`                        // position in the record, counted from 1
	At     Millis `msgpack:"t" json:"at"`                         // time of the action
	Who    string `msgpack:"w" json:"who"`                        // the acting account, or the node for automatic actions
	Node   string `msgpack:"d" json:"node"`                       // the node where the action happened
	What   string `msgpack:"x" json:"what"`                       // the action, such as "submit", "login" or "sent"
	Object string `msgpack:"o" json:"object"`                     // the target of the action, such as a fax ID or an account
	Detail string `msgpack:"i,omitempty" json:"detail,omitempty"` // human-readable particulars of the action
	Chain  string `msgpack:"c" json:"chain"`                      // hex SHA-256 of the previous chain hash and this entry
	// Vouched replaces a redacted Detail in an export. It is a node's base64 signature of
	// the entry's chain hash.
	Vouched string `msgpack:"u,omitempty" json:"vouched,omitempty"`
	// DetailCode is Detail as a code with values, or nil. It is not hashed, exported or archived.
	DetailCode *Message `msgpack:"m,omitempty" json:"-"`
	// Former is set if the account that acted has been removed. It is not stored.
	Former bool `msgpack:"fo,omitempty" json:"former,omitempty"`
	// Values holds the people and particulars of an entry since release 0.7. It is archived, but not
	// hashed or exported.
	Values *ActivityValues `msgpack:"v,omitempty" json:"values,omitempty"`
}

// Participant identifies the holder of an account, also after its name has been reused.
type Participant struct {
	Account  string `msgpack:"a" json:"account"`                       // the sign-in name
	ID       uint64 `msgpack:"i" json:"id"`                            // tells apart the accounts that have had this name
	FullName string `msgpack:"n,omitempty" json:"full_name,omitempty"` // at the time of the entry
}

// ActivityValues holds the content of an activity entry for programs and reports.
type ActivityValues struct {
	Actor  Participant   `msgpack:"w,omitempty" json:"actor,omitzero"`    // omitted for an automatic action
	People []Participant `msgpack:"p,omitempty" json:"people,omitempty"`  // those whom the action concerns; of a call, the sender
	Number string        `msgpack:"n,omitempty" json:"number,omitempty"`  // the other party of a new fax or a call
	Pages  int           `msgpack:"g,omitempty" json:"pages,omitempty"`   // the pages that the other party has after a call
	Copy   string        `msgpack:"c,omitempty" json:"copy,omitempty"`    // the ID of the fax that was made from the object
	Target string        `msgpack:"t,omitempty" json:"target,omitempty"`  // the address to which a received fax is delivered
	Client string        `msgpack:"ip,omitempty" json:"client,omitempty"` // the IP address from which a login was made or refused
	Intent Action        `msgpack:"in,omitempty" json:"intent,omitempty"` // ask, hand-over or answer, if the entry is part of that action
}

// Actor returns the person who acted. It is zero for an automatic action, and for an entry without values.
func (a Activity) Actor() Participant {
	if a.Values == nil {
		return Participant{}
	}
	return a.Values.Actor
}

// People returns those whom the action concerns, apart from its actor.
func (a Activity) People() []Participant {
	if a.Values == nil {
		return nil
	}
	return a.Values.People
}

// ActivityFilter selects entries of the activity record. The zero value selects all
// entries, oldest first.
type ActivityFilter struct {
	After   uint64 `msgpack:"a"`           // only entries with a higher sequence number
	Before  uint64 `msgpack:"b,omitempty"` // only entries with a lower sequence number; 0 means no limit
	Newest  bool   `msgpack:"n,omitempty"` // return the newest entries first
	Account string `msgpack:"w,omitempty"` // the actor or the affected account
	What    string `msgpack:"x,omitempty"` // the action, such as "submit"
	Object  string `msgpack:"o,omitempty"` // the object, such as a fax ID, or a prefix of it
	From    Millis `msgpack:"f,omitempty"` // earliest time, inclusive
	Until   Millis `msgpack:"u,omitempty"` // latest time, exclusive; 0 means no limit
	Limit   int    `msgpack:"l,omitempty"` // 0 means as many as fit in one response
	Vouched bool   `msgpack:"v,omitempty"` // sign redacted entries, for an export; see Activity.Vouched
	// Chain is the chain hash of the entry numbered After, if the caller has it. If the record
	// has another entry there, as after a restore, the search fails with Gone.
	Chain string `msgpack:"c,omitempty"`
}

// ActivityHead is the signed header of an exported activity record. It states the range of
// entries that follow and the node that attests to them.
type ActivityHead struct {
	Format      int    `msgpack:"v" json:"faxmesh_activity"` // format version, currently 1
	Cluster     string `msgpack:"cl" json:"cluster"`
	Node        string `msgpack:"d" json:"node"` // the signing node
	Made        Millis `msgpack:"t" json:"made"`
	First       uint64 `msgpack:"f" json:"first"`  // sequence number of the first entry
	Last        uint64 `msgpack:"l" json:"last"`   // sequence number of the last entry
	Before      string `msgpack:"b" json:"before"` // chain hash of the entry before First
	End         string `msgpack:"e" json:"end"`    // chain hash of entry Last
	Certificate []byte `msgpack:"c" json:"certificate"`
	Authority   []byte `msgpack:"ca" json:"authority"`
	Signature   []byte `msgpack:"s" json:"signature"`
}
