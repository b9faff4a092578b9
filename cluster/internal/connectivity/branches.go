package connectivity

import "slices"

// minorPerTurn is how many minor links one turn of a routine check covers.
const minorPerTurn = 3

func (t *Table) outposts() map[string]string {
	if t == nil || t.Outposts == nil {
		return nil
	}
	return t.Outposts()
}

// IsOutpost reports whether node is at a branch and outside the Raft group.
func (t *Table) IsOutpost(node string) bool {
	_, is := t.outposts()[node]
	return is
}

// Split divides peers by their link to self, keeping their order. A link is minor if it joins
// outposts at different sites. No quorum and no island depends on it, and the number of such links
// grows with the square of the branches, so routine checks visit them only in turn.
func (t *Table) Split(self string, peers []string) (major, minor []string) {
	outposts := t.outposts()
	home, isOutpost := outposts[self]
	for _, node := range peers {
		if site, ok := outposts[node]; isOutpost && ok && site != home {
			minor = append(minor, node)
		} else {
			major = append(major, node)
		}
	}
	return major, minor
}

// Lap returns the number of turns in which a routine check covers the given minor links.
func Lap(minor []string) int { return (len(minor) + minorPerTurn - 1) / minorPerTurn }

// Skips returns the peers that self leaves out in the given round of a routine check: those that
// Spares names, and those behind minor links whose turn it is not. There is a turn every stride rounds.
// The caller must still check a peer that it has reason to doubt.
func (t *Table) Skips(self string, peers []string, round, stride int) map[string]bool {
	major, minor := t.Split(self, peers)
	skips := map[string]bool{}
	for _, node := range major {
		skips[node] = t.Spares(self, node, round)
	}
	slices.Sort(minor)
	start, _ := slices.BinarySearch(minor, self) // so that the nodes do not all pick the same peers
	for i := range minor {
		node := minor[(start+i)%len(minor)]
		turn := round / stride
		skips[node] = round%stride != 0 || i/minorPerTurn != turn%Lap(minor) || t.Spares(self, node, turn/Lap(minor))
	}
	return skips
}
