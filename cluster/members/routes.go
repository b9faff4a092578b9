package members

import "slices"

// Route describes how one node reaches another. The zero value is a direct connection that works.
type Route struct {
	Down    bool `json:"down,omitempty"`    // the other node cannot be reached in any way
	Relayed bool `json:"relayed,omitempty"` // it is reached through a third node
	Absent  bool `json:"absent,omitempty"`  // no direct connection has worked since this node started
	Flaps   bool `json:"flaps,omitempty"`   // the route has failed repeatedly of late
	Far     bool `json:"far,omitempty"`     // its round trip takes a second or more
	Barred  bool `json:"barred,omitempty"`  // the other node keeps reporting that it cannot reach this one
}

// Routes holds the routes of one node, by peer. It omits those that are the zero value.
type Routes map[string]Route

// Mesh holds the Routes of each node that has reported them. The others' routes count as working.
type Mesh map[string]Routes

// Connected reports whether two nodes reach each other, directly or through a relay.
func (m Mesh) Connected(a, b string) bool { return !m[a][b].Down && !m[b][a].Down }

// Direct reports whether two nodes reach each other without a relay.
func (m Mesh) Direct(a, b string) bool {
	return m.Connected(a, b) && !m[a][b].Relayed && !m[b][a].Relayed
}

// Far reports whether either of two nodes finds the other Far.
func (m Mesh) Far(a, b string) bool { return m[a][b].Far || m[b][a].Far }

// HasMajority reports whether node is connected to a majority of the voters, which may include itself.
func (m Mesh) HasMajority(node string, voters []string) bool {
	return majority(voters, func(voter string) bool { return m.Connected(node, voter) })
}

// NearMajority is like HasMajority, but does not count the voters that are Far.
func (m Mesh) NearMajority(node string, voters []string) bool {
	return majority(voters, func(voter string) bool { return m.Connected(node, voter) && !m.Far(node, voter) })
}

func majority(voters []string, counts func(voter string) bool) bool {
	return 2*len(slices.DeleteFunc(slices.Clone(voters), counts)) < len(voters)
}

// LinkSubject is the subject of the fax.AlarmNode for the links of a node.
const LinkSubject = "link"

// LinkFault lists the failing links that have one node in common.
type LinkFault struct {
	Node string
	From []string // the nodes whose connections to Node fail
	To   []string // the nodes to which its connections fail
}

// Faults returns the links that keep failing, each in one fault. A node with several such links
// is their likely cause, and gets them all.
//
// It is no fault of a link that its end is down, or that two nodes have only ever used a relay, as the
// spokes of a hub do.
func (m Mesh) Faults(all []Status) (faults []LinkFault) {
	fails := func(from, to Status) bool {
		there, back := m[from.Name][to.Name], m[to.Name][from.Name]
		expected := !there.Absent || m[to.Name] != nil && !back.Absent
		return there.Flaps || from.Alive && to.Alive && (there.Down || there.Relayed && expected)
	}
	for rest := slices.Clone(all); ; {
		var worst LinkFault
		for _, node := range rest {
			f := LinkFault{Node: node.Name}
			for _, other := range rest {
				if fails(other, node) {
					f.From = append(f.From, other.Name)
				}
				if fails(node, other) {
					f.To = append(f.To, other.Name)
				}
			}
			if len(f.From)+len(f.To) > len(worst.From)+len(worst.To) {
				worst = f
			}
		}
		if worst.Node == "" {
			return faults
		}
		faults = append(faults, worst)
		rest = slices.DeleteFunc(rest, func(s Status) bool { return s.Name == worst.Node })
	}
}

// FailingPeers returns the other ends of the failing links of a node. A fault of several links belongs to
// their common end, and a fault of one link to both ends.
func FailingPeers(node string, faults []LinkFault) (peers []string) {
	for _, f := range faults {
		ends := slices.Concat(f.From, f.To)
		slices.Sort(ends)
		ends = slices.Compact(ends)
		if f.Node == node {
			peers = append(peers, ends...)
		} else if slices.Equal(ends, []string{node}) {
			peers = append(peers, f.Node)
		}
	}
	return peers
}
