package replica

import (
	"cmp"
	"crypto/sha256"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
)

// Traits describes how well a node suits as the place for a copy. The zero value is the best.
type Traits struct {
	Grade   int  // of its link: 0 for broad links and the best ones, and higher for slower ones
	Distant bool // other nodes respond sooner, which matters only for fetching
	Room    diskspace.Level
	OwnSite bool // it keeps no copies for other sites

	branch int // 0 at a main site, or else its position in Config.Branches, from 1
}

func (t Traits) isBranch() bool { return t.branch > 0 }

// compare orders nodes from the most suitable. A slow link is better than a disk that is nearly
// full, and worse than one that is filling up. Branches follow every main server that can store, in a
// fixed order, so that one of them collects what the main sites cannot take.
func (t Traits) compare(u Traits) int {
	return cmp.Or(
		cmp.Compare(b2i(t.Room == diskspace.Full), b2i(u.Room == diskspace.Full)),
		cmp.Compare(b2i(t.isBranch()), b2i(u.isBranch())),
		cmp.Compare(max(t.Room, diskspace.Tight), max(u.Room, diskspace.Tight)),
		cmp.Compare(b2i(t.OwnSite), b2i(u.OwnSite)),
		cmp.Compare(t.branch, u.branch),
		cmp.Compare(t.Grade, u.Grade),
		cmp.Compare(t.Room, u.Room),
	)
}

// placement decides which nodes store a document: copies nodes, at two sites if possible.
//
// Traits only choose where a missing copy goes, and which surplus copy is removed. Every stored
// copy counts, so none moves when traits change or when nodes disagree about them. The exception is
// a branch, which moves the documents of other sites away; see vacate.
type placement struct {
	copies int
	site   func(node string) string
	home   string // the site from which the copies are sent
	traits map[string]Traits
}

// willing returns those of nodes that accept copies from the home site.
func (p placement) willing(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return p.traits[n].OwnSite && p.site(n) != p.home })
}

// mains returns those of nodes that are at a main site.
func (p placement) mains(nodes []string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return p.traits[n].isBranch() })
}

// collector returns the branch server that provides the second site for the documents of a main
// site, or "" if the main sites provide it for each other.
func (p placement) collector(nodes []string) string {
	for _, node := range p.mains(nodes) {
		p.home = p.site(node)
		if second, _ := p.next("", []string{node}, nodes); p.traits[second].isBranch() {
			return second
		}
	}
	return ""
}

// rank orders nodes for storing and fetching a document, by rendezvous hashing. The order
// is the same on every node and differs per document.
func rank(hash string, nodes []string) []string {
	weight := func(node string) string {
		sum := sha256.Sum256([]byte(hash + "/" + node))
		return string(sum[:])
	}
	ranked := slices.Clone(nodes)
	slices.SortFunc(ranked, func(a, b string) int { return cmp.Compare(weight(a), weight(b)) })
	return ranked
}

// oneSite reports whether there are nodes and all of them are at the same site.
func (p placement) oneSite(nodes []string) bool {
	if len(nodes) == 0 {
		return false
	}
	first := p.site(nodes[0])
	return !slices.ContainsFunc(nodes[1:], func(n string) bool { return p.site(n) != first })
}

// next returns the candidate that should get the next copy of a document. It returns false if
// no candidate would add a missing copy or a second site.
func (p placement) next(hash string, holders, candidates []string) (string, bool) {
	needsCopy, needsSite := len(holders) < p.copies, p.copies > 1 && p.oneSite(holders)
	if !needsCopy && !needsSite {
		return "", false
	}
	ranked := rank(hash, p.willing(except(candidates, holders...)))
	slices.SortStableFunc(ranked, func(a, b string) int { return p.traits[a].compare(p.traits[b]) })
	if needsSite {
		site := p.site(holders[0])
		if i := slices.IndexFunc(ranked, func(n string) bool { return p.site(n) != site }); i >= 0 {
			return ranked[i], true
		}
	}
	if needsCopy && len(ranked) > 0 {
		return ranked[0], true
	}
	return "", false
}

// fill returns holders and the best candidates, up to the target number of copies.
func (p placement) fill(hash string, holders, candidates []string) []string {
	holders = slices.Clone(holders)
	for len(holders) < p.copies {
		node, ok := p.next(hash, holders, candidates)
		if !ok {
			break
		}
		holders = append(holders, node)
	}
	return holders
}

// complete reports whether no member would add a missing copy or a second site to holders.
func (p placement) complete(hash string, holders, members []string) bool {
	_, more := p.next(hash, holders, members)
	return !more
}

// except returns a copy of nodes without the excluded ones.
func except(nodes []string, excluded ...string) []string {
	return slices.DeleteFunc(slices.Clone(nodes), func(n string) bool { return slices.Contains(excluded, n) })
}
