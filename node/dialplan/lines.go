package dialplan

import (
	"cmp"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// Lines is the set of lines that a rule names: those of a site, those of a node, or an
// explicit list. The zero value is all lines.
type Lines struct{ Site, Node, list, siteName string }

func linesOf(r *fax.PlanRule, sites fax.Sites) Lines {
	return Lines{r.Site, r.Node, strings.Join(slices.Sorted(slices.Values(r.Lines)), ","), sites.Name(r.Site)}
}

// Has reports whether l contains a line. site is the site of the line's node.
func (l Lines) Has(node, name, site string) bool {
	switch {
	case l.Site != "":
		return strings.EqualFold(site, l.Site)
	case l.Node != "":
		return node == l.Node
	case l.list == "":
		return true
	}
	return slices.ContainsFunc(strings.Split(l.list, ","), func(line string) bool { return fax.OnLine(line, node+"/"+name) })
}

// among reports whether any line in l can belong to one of nodes.
func (l Lines) among(nodes []fax.Node) bool {
	return l == Lines{} || slices.ContainsFunc(nodes, func(n fax.Node) bool {
		return l.Site != "" && n.Site == l.Site || l.Node == n.Name || strings.HasPrefix(l.list, n.Name+"/") || strings.Contains(l.list, ","+n.Name+"/")
	})
}

// String describes l, as in "the node south".
func (l Lines) String() string {
	switch {
	case l.Site != "":
		return "the site " + cmp.Or(l.siteName, l.Site)
	case l.Node != "":
		return "the node " + l.Node
	case l.list == "":
		return "any line"
	case !strings.Contains(l.list, ","):
		return "the line " + l.list
	}
	return "the lines " + strings.ReplaceAll(l.list, ",", ", ")
}

// Trouble is the reason that none of a rule's lines can dial.
type Trouble int

// Values of Trouble.
const (
	None   Trouble = iota
	Down           // all are out of order
	Closed         // none may dial at this time
	Busy           // all usable lines are in use
)

// After returns how many seconds a fax waits for r's lines before the next rule is tried, or
// fax.Stay for no limit. t is why the lines are unavailable. The wait counts from when they
// became unavailable or, for Busy, from when the fax became due. After returns 0 if r's node
// or site has left the cluster.
func (r *Rule) After(t Trouble) int {
	switch {
	case r.Gone:
		return 0
	case t == Down:
		return r.PlanRule.Down
	case t == Closed:
		return r.PlanRule.Closed
	}
	return r.PlanRule.Busy
}

// Called returns the rule's name for use in messages.
func (r *Rule) Called() string {
	if r.Older {
		return "the dial rule for " + r.Numbers
	}
	return "the rule " + r.Name
}
