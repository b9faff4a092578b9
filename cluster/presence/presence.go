// Package presence is the cluster-wide, in-memory table of sessions, line states and node
// load.
//
// The table is never stored. Each node owns one part of it. A part has an incarnation,
// which rises when its node restarts, and consists of items, each stamped with the part's
// version at its last change. Nodes exchange statements: "in incarnation i, these items
// changed between versions from and floor". A statement from 0 is the full state; one from
// floor to floor only announces the version. Merge is commutative, associative and
// idempotent, so statements may be delayed, duplicated, reordered or forwarded. For each
// part a table tracks the version up to which it is complete (its floor) and the highest
// version announced, and can Ask for the difference.
//
// The parts of dead nodes are retained but hidden. The caller reports liveness with
// SetAlive.
package presence

import (
	"cmp"
	"maps"
	"net/netip"
	"slices"
	"strings"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

// Limits.
const (
	MaxNodes      = 256     // parts in a table
	MaxItems      = 16384   // sessions and lines of one node
	MaxPart       = 3 << 20 // bytes in one part, so that it fits in a response
	MaxChange     = 1200    // bytes in one change, so that it fits in a gossip packet
	MaxAnswer     = 4 << 20 // bytes in any message
	MaxField      = 256     // bytes in a text field
	MaxStamp      = 1 << 62 // highest incarnation or version
	maxTombstones = 1024    // tombstones retained per node
	maxAhead      = 1024    // changes tracked per node beyond a gap
)

// Session describes one logged-in client process. Processes that share a session token have
// different Run values.
type Session struct {
	ID          string
	Run         string // distinguishes the clients of a session; "" if the client sends none
	Account     string
	Node        string         // node the client is connected to
	Addr        netip.AddrPort // notification address; invalid if the client cannot be dialled
	Fingerprint string         // hex SHA-256 of the client listener's certificate
	Since       fax.Millis
	Epoch       uint64         // the account's epoch when the session was opened
	Remote      netip.AddrPort // the client's remote address
	Client      string         // client name and version
}

// Key returns the session's key in the presence table.
func (s Session) Key() string { return Key(s.ID, s.Run) }

// keySep separates the two halves of a key and occurs in neither.
const keySep = "."

// Key returns the presence table key of a logged-in client. processID distinguishes processes
// that share a session.
func Key(sessionID, processID string) string {
	if processID == "" {
		return sessionID
	}
	return sessionID + keySep + processID
}

func split(key string) (id, run string) {
	id, run, _ = strings.Cut(key, keySep)
	return id, run
}

// Load is a node's disk usage.
type Load struct {
	Disk int    // percent used
	Room string // free-space level, such as "ample"; "" if unknown
}

// NoRoom is the Load.Room of a node whose disk is full. Such a node ends its calls and
// starts no new work.
const NoRoom = "none"

// Stores reports whether the node's disk takes new documents.
func (l Load) Stores() bool { return l.Room != NoRoom && l.Room != diskspace.Full.String() }

// kind is the type of a presence entry. The values are part of the wire protocol: only add
// new ones.
type kind uint8

const (
	kindSession   kind = 1
	kindLine      kind = 2
	kindLoad      kind = 3
	kindWrong     kind = 4
	kindCondition kind = 5 // line health; sent only if all members support it
)

type key struct {
	kind kind
	id   string
}

func (a key) compare(b key) int {
	return cmp.Or(cmp.Compare(a.kind, b.kind), strings.Compare(a.id, b.id))
}

// Table is one node's view of all nodes. It is safe for concurrent use.
type Table struct {
	self string

	mu      sync.Mutex
	parts   map[string]*part
	alive   map[string]bool
	changes changes
}

// New returns the table for node self. incarnation must increase with every restart; Unix
// milliseconds will do.
func New(self string, incarnation uint64) *Table {
	t := &Table{self: self, alive: map[string]bool{self: true}}
	t.parts = map[string]*part{self: newPart(incarnation, &t.changes)}
	return t
}

// PutSession adds or updates a client that is logged in at this node, and returns the
// change to broadcast. It sets the session's Node.
func (t *Table) PutSession(s Session) ([]byte, error) {
	s.Node = t.self
	return t.put(key{kindSession, s.Key()}, item{session: s})
}

// DropSession removes the client with the given Key from this node. It returns the change
// to broadcast, or nil if there is no such client.
func (t *Table) DropSession(client string) []byte { return t.drop(key{kindSession, client}) }

// PutLine adds or updates one of this node's lines, setting its Node field, and returns the
// change to broadcast.
func (t *Table) PutLine(l fax.LineState) ([]byte, error) {
	l.Node = t.self
	return t.put(key{kindLine, l.Name}, item{line: l})
}

// DropLine removes one of this node's lines and its condition. It returns the changes to
// broadcast, each of which may be nil.
func (t *Table) DropLine(name string) (line, condition []byte) {
	return t.drop(key{kindLine, name}), t.drop(key{kindCondition, name})
}

// PutLoad sets this node's disk usage and returns the change to broadcast.
func (t *Table) PutLoad(l Load) ([]byte, error) {
	return t.put(key{kindLoad, ""}, item{load: l})
}

func (t *Table) put(k key, it item) ([]byte, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	own := t.parts[t.self]
	before, known := own.items[k]
	it.version = own.floor + 1
	change, err := encodeChange(t.self, own.incarnation, k, it)
	if err != nil {
		return nil, err
	}
	it.size = len(change)
	if (!known || before.deleted) && own.live >= MaxItems || own.size-before.size+it.size > MaxPart {
		return nil, fax.Errorf(fax.Busy, "the table of sessions and lines is full: node %s has %d sessions and lines", t.self, own.live)
	}
	own.set(k, it)
	own.advance(it.version)
	return change, nil
}

func (t *Table) drop(k key) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	own := t.parts[t.self]
	if it, known := own.items[k]; !known || it.deleted {
		return nil
	}
	it := item{version: own.floor + 1, deleted: true}
	change, err := encodeChange(t.self, own.incarnation, k, it)
	if err != nil {
		return nil // unreachable: the key was encoded by put
	}
	own.set(k, it)
	own.advance(it.version)
	return change
}

// SetAlive marks a node as up or down and reports whether that is a change. A down node's
// entries are hidden.
func (t *Table) SetAlive(node string, alive bool) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	if node == t.self || t.alive[node] == alive || alive && len(t.alive) >= MaxNodes {
		return false
	}
	t.changes.invalidate()
	if !alive {
		delete(t.alive, node)
		return true
	}
	t.alive[node] = true
	return true
}

// Others returns the live nodes other than this one.
func (t *Table) Others() []string {
	return slices.DeleteFunc(t.Alive(), func(node string) bool { return node == t.self })
}

// Alive returns the sorted names of the live nodes, including this one.
func (t *Table) Alive() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Sorted(maps.Keys(t.alive))
}

// Forget drops the entries of a node that has left permanently.
func (t *Table) Forget(node string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if node != t.self {
		t.changes.invalidate()
		delete(t.parts, node)
		delete(t.alive, node)
	}
}

// Sessions returns an account's clients on live nodes, oldest first. If account is "", it
// returns all clients.
func (t *Table) Sessions(account string) []Session {
	folded := fax.Fold(account)
	var found []Session
	t.each(kindSession, func(it item) {
		if account == "" || fax.Fold(it.session.Account) == folded {
			found = append(found, it.session)
		}
	})
	slices.SortFunc(found, func(a, b Session) int {
		if a.Since != b.Since { // avoids building the keys
			return cmp.Compare(a.Since, b.Since)
		}
		return strings.Compare(a.Key(), b.Key())
	})
	return found
}

// Lines returns the lines of live nodes, sorted by node and name.
func (t *Table) Lines() []fax.LineState {
	var found []fax.LineState
	conditions := t.conditions()
	t.each(kindLine, func(it item) {
		it.line.SetCondition(conditions[lineID{it.line.Node, it.line.Name}])
		found = append(found, it.line)
	})
	slices.SortFunc(found, func(a, b fax.LineState) int {
		return cmp.Or(strings.Compare(a.Node, b.Node), strings.Compare(a.Name, b.Name))
	})
	return found
}

// Load returns the disk usage reported by a live node, and false if it is unknown.
func (t *Table) Load(node string) (Load, bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if p := t.parts[node]; p != nil && t.alive[node] {
		it, known := p.items[key{kindLoad, ""}]
		return it.load, known && !it.deleted
	}
	return Load{}, false
}

// Count is the number of sessions and lines on a node.
type Count struct {
	Sessions int // each counted once, however many clients it has
	Lines    int
	Calls    int // lines with a call in progress
}

// Counts returns the numbers of lines, calls and sessions of each live node that has any.
func (t *Table) Counts() map[string]Count {
	counts := map[string]Count{}
	counted := map[[2]string]bool{}
	t.each(kindSession, func(it item) {
		s := it.session
		if counted[[2]string{s.Node, s.ID}] {
			return
		}
		counted[[2]string{s.Node, s.ID}] = true
		c := counts[s.Node]
		c.Sessions++
		counts[s.Node] = c
	})
	t.each(kindLine, func(it item) {
		c := counts[it.line.Node]
		c.Lines++
		if it.line.InCall() {
			c.Calls++
		}
		counts[it.line.Node] = c
	})
	return counts
}

// each calls f, with the lock held, for every entry of kind k on live nodes.
func (t *Table) each(k kind, f func(item)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for name := range t.alive {
		p := t.parts[name]
		if p == nil {
			continue
		}
		if k != kindSession {
			for key := range p.nonSessions {
				if it := p.items[key]; key.kind == k && !it.deleted {
					f(it)
				}
			}
			continue
		}
		for key, it := range p.items {
			if key.kind == k && !it.deleted {
				f(it)
			}
		}
	}
}
