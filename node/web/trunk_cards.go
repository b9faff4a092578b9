package web

import (
	"cmp"
	"net/url"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
)

// Entries on the card of one trunk.
const (
	maxTrunkFailures = 5
	maxTrunkLessons  = 10
)

// trunkCard shows the state of a trunk on the page Lines. Its texts are translated.
type trunkCard struct {
	trunkstate.Trunk
	Where, Address string // the scope and the form of a stored trunk
	Badge          badge
	Lines          []lineRow // one for each server
	Strangers      []refusedRow
	Proof          *proofView // nil if no server runs the trunk
	Failures       []link
	Lessons        []string
	Summary        badge
	Folded         bool // only Summary is shown
}

var trunkBadges = map[trunkstate.State]badge{
	trunkstate.Working:     goodBadge(msg("In service")),
	trunkstate.Suspect:     warnBadge(msg("Calls keep failing")),
	trunkstate.Down:        badBadge(msg("Out of service")),
	trunkstate.Unused:      warnBadge(msg("No server runs this trunk")),
	trunkstate.Unreachable: badBadge(msg("Not responding")),
	trunkstate.Standby:     {Sign: "clock", Text: msg("On standby")},
}

func (r *request) trunkBadge(s trunkstate.State) badge {
	b := trunkBadges[s]
	b.Text = r.T(b.Text)
	return b
}

func (r *request) trunkCards(trunks []trunkstate.Trunk) (cards []trunkCard, err error) {
	if len(trunks) == 0 {
		return nil, nil
	}
	lessons, err := r.visit.TrunkLessons(r.Context())
	slices.SortStableFunc(lessons, func(a, b fax.TrunkLesson) int { return cmp.Compare(a.Topic+a.Subject, b.Topic+b.Subject) }) // those about single numbers come last
	failed := r.visit.overview.failedCalls.get(r, func(r *request) []calls.Call {
		l, _ := r.visit.Calls(r.Context(), calls.Filter{Failed: true}) // the page Calls reports errors and missing servers
		return l.Calls
	})
	proofs, proofsErr := r.visit.LineProofs(r.Context())
	for _, t := range trunks {
		card := r.trunkCard(t, failed, lessons)
		card.Proof = r.viewProof(proofs, t.Name)
		card.Summary = r.trunkSummary(card)
		cards = append(cards, card)
	}
	return cards, cmp.Or(err, proofsErr)
}

func (r *request) trunkCard(t trunkstate.Trunk, failed []calls.Call, lessons []fax.TrunkLesson) trunkCard {
	card := trunkCard{Trunk: t, Badge: r.trunkBadge(t.State), Strangers: r.refusedRows(t)}
	if t.Section != "" {
		card.Where = r.scopeName(t.Scope.Site, t.Scope.Node)
		card.Address = "?" + url.Values{"line": {t.Section}, "scope": {scopeParam(t.Scope.Site, t.Scope.Node)}}.Encode() + "#form"
	}
	for _, s := range t.Servers {
		row := lineRow{Name: s.Node, State: r.trunkBadge(s.State)}
		if s.Fault != "" && s.Fault != t.Fault {
			row.State.Text = r.Sentence(s.Fault)
		}
		card.Lines = append(card.Lines, row)
	}
	for _, c := range failed {
		if t.Carried(c) && !c.Proof && len(card.Failures) < maxTrunkFailures {
			text := r.when(c.At) + " · " + cmp.Or(r.Phone(c.Number), "–") + " · " + r.Sentence(status.Code(c.Status).Sentence())
			card.Failures = append(card.Failures, link{text, callLogPath + "?" + url.Values{"call": {c.ID}}.Encode()})
		}
	}
	for _, l := range lessons {
		if m := l.Message(); l.Trunk == t.Name && len(card.Lessons) < maxTrunkLessons {
			card.Lessons = append(card.Lessons, r.Message(m, m.String())+" "+r.T("(%s, until %s)", r.scopeName(l.Site, ""), r.when(l.Until)))
		}
	}
	return card
}

// markStarting replaces the card of the trunk that p has just saved, because the servers still report
// its earlier state. The page's next refresh shows the new one.
func (r *request) markStarting(p *topicPage) {
	for i, old := range p.Trunks {
		if old.Section == p.Section && old.Scope == p.scope {
			p.Trunks[i] = r.trunkCard(trunkstate.Trunk{Name: p.Section, Section: p.Section, Scope: p.scope}, nil, nil)
			p.Trunks[i].Badge = badge{Sign: "clock", Text: r.T("Starting")}
		}
	}
}

// trunkSummary returns the trunk's state, or else a fault that only its card would show.
func (r *request) trunkSummary(c trunkCard) badge {
	switch {
	case c.Badge.severity() > 0:
	case c.Proof != nil && c.Proof.Verdict == calls.Failed:
		return c.Proof.Badge
	case len(c.Strangers) > 0:
		return warnBadge(r.T("Ignored calls from unknown addresses"))
	}
	return c.Badge
}

// arrangeTrunks sorts faults first, then the trunks of main sites, then those of branches. It folds the
// last group, and any other that is too long, except for the trunk that the user has chosen.
func arrangeTrunks(cards []trunkCard, nodes []fax.NodeStatus, chosen func(trunkCard) bool) []trunkCard {
	atBranch := func(s trunkstate.Server) bool {
		return slices.ContainsFunc(nodes, func(n fax.NodeStatus) bool { return n.Node.Name == s.Node && n.Branch })
	}
	var faults, main, branches []trunkCard
	for _, c := range cards {
		switch {
		case c.Summary.severity() > 0:
			faults = append(faults, c)
		case slices.ContainsFunc(c.Servers, func(s trunkstate.Server) bool { return !atBranch(s) }):
			main = append(main, c)
		default:
			branches = append(branches, c)
		}
	}
	fold := func(group []trunkCard, folded bool) []trunkCard {
		for i, c := range group {
			group[i].Folded = folded && !chosen(c)
		}
		return group
	}
	return slices.Concat(fold(faults, len(faults) > maxDetailed), fold(main, len(main) > maxDetailed), fold(branches, true))
}
