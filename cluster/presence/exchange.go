package presence

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// News describes how a received message affected the presence table.
type News struct {
	Changed bool // the visible state may have changed
	Fresh   bool // it had new information and should be forwarded
	Behind  bool // changes are missing and should be requested
	Anew    bool // this node's incarnation was raised: broadcast Told
}

// Merge applies a message from another node. A malformed message changes nothing.
func (t *Table) Merge(msg []byte) (News, error) {
	statements, err := decode(msg)
	if err != nil {
		return News{}, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	var n News
	for _, s := range statements {
		if s.node == t.self {
			n.Anew = t.refuteLocked(s) || n.Anew
			continue
		}
		p := t.parts[s.node]
		if p == nil {
			if len(t.parts) >= MaxNodes {
				continue
			}
			p = newPart(0, &t.changes)
			t.parts[s.node] = p
		}
		changed, fresh := p.merge(s)
		n.Changed, n.Fresh = n.Changed || changed, n.Fresh || fresh
		n.Behind = n.Behind || p.floor < p.highest
	}
	return n, nil
}

// refuteLocked reports whether s, a peer's copy of this node's entries, looks newer than the
// local entries, as after a restart with the clock set back. If so, it raises this node's
// restart counter so that the local entries win.
func (t *Table) refuteLocked(s statement) bool {
	own := t.parts[t.self]
	newest := s.floor
	for _, e := range s.items {
		newest = max(newest, e.item.version)
	}
	if s.incarnation < own.incarnation || s.incarnation == own.incarnation && newest <= own.floor {
		return false
	}
	own.incarnation = min(s.incarnation+1, MaxStamp)
	return true
}

// Told returns a broadcast that announces the version of this node's entries. Receivers
// then request any changes they lack.
func (t *Table) Told() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	return appendStatement([]byte{formatVersion}, t.parts[t.self].announcement(t.self))
}

// Topic returns the node and presence entry that the broadcast msg is about. entry is "" if
// msg only announces a version. ok is false if msg is not a broadcast.
func Topic(msg []byte) (node, entry string, ok bool) {
	statements, err := decode(msg)
	if err != nil || len(statements) != 1 || len(msg) > MaxChange || len(statements[0].items) > 1 {
		return "", "", false
	}
	s := statements[0]
	if len(s.items) == 1 {
		k := s.items[0].key
		entry = string('0'+rune(k.kind)) + " " + k.id
	}
	return s.node, entry, true
}

// Digest returns the locally known version of each node's entries, this node's first. Nodes
// exchange digests during anti-entropy.
func (t *Table) Digest() []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	msg := []byte{formatVersion}
	for _, name := range t.namesLocked() {
		msg = appendStatement(msg, t.parts[name].announcement(name))
	}
	return msg
}

func (t *Table) namesLocked() []string {
	return slices.SortedFunc(maps.Keys(t.parts), func(a, b string) int {
		switch t.self {
		case a:
			return -1
		case b:
			return 1
		}
		return strings.Compare(a, b)
	})
}

// Behind returns the sorted names of the live nodes whose entries are incomplete here.
func (t *Table) Behind() []string {
	t.mu.Lock()
	defer t.mu.Unlock()
	var names []string
	for name, p := range t.parts {
		if t.alive[name] && p.floor < p.highest {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, cmp.Compare[string])
	return names
}

// Ask returns a request for the given nodes' changes that this table lacks.
func (t *Table) Ask(nodes ...string) []byte {
	t.mu.Lock()
	defer t.mu.Unlock()
	msg := []byte{formatVersion}
	for _, name := range nodes {
		p := t.parts[name]
		if p == nil {
			p = newPart(0, &changes{}) // unknown node
		}
		msg = appendStatement(msg, p.announcement(name))
	}
	return msg
}

// Answer returns the changes asked for in request, a message built by Ask, for the requester
// to Merge. Nodes whose changes do not fit in MaxAnswer bytes are left for a later request.
func (t *Table) Answer(request []byte) ([]byte, error) {
	asked, err := decode(request)
	if err != nil {
		return nil, err
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	msg := []byte{formatVersion}
	for _, s := range asked {
		p := t.parts[s.node]
		if p == nil || s.incarnation > p.incarnation || s.incarnation == p.incarnation && s.floor >= p.floor {
			continue
		}
		longer := appendStatement(msg, p.since(s.node, s.incarnation, s.floor))
		if len(longer) > MaxAnswer {
			break
		}
		msg = longer
	}
	return msg, nil
}
