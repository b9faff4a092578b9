package report

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// siteWarnings returns warnings about what the loss of one site would cost. A cluster with
// a single site gets none.
func (r Report) siteWarnings() (warnings []string) {
	votes, voters := map[string]int{}, 0
	main := map[string]bool{}
	candidates := map[string]bool{} // main sites with a node that may vote
	sites := map[string]string{}    // spelling, by folded name
	for _, m := range r.Members {
		site := fax.Fold(m.Site)
		sites[site] = m.Site
		if !m.Branch {
			main[site] = true
		}
		if !m.Branch && !m.NoVote {
			candidates[site] = true
		}
		if m.votes() {
			votes[site]++
			voters++
		}
	}
	if len(sites) < 2 {
		return nil
	}
	for site, n := range votes {
		if 2*n <= voters { // an even number of voters lasts only until the next promotion
			continue
		}
		where, remedy := "site "+sites[site], "add a node at a third site; a small one without lines is enough"
		if site == "" {
			where = "the nodes without a [NODE] SITE"
		}
		switch {
		case len(candidates) > 2 && n == 1:
			remedy = "three nodes vote again when those at the other sites are up"
		case len(candidates) > 2:
			remedy = "set [NODE] VOTE=0 on all but one node there, or add nodes at the other sites"
		case len(main) > 2:
			remedy = "let nodes at three sites vote ([NODE] VOTE)"
		case r.hasBranches():
			remedy = "make three sites main sites"
		}
		warnings = append(warnings, fmt.Sprintf("the quorum depends on %s, with %d of %d voters: without that site the others accept only an island's work; %s", where, n, voters, remedy))
	}
	if r.AtOneSite > 0 {
		warnings = append(warnings, fmt.Sprintf("documents with reachable copies at one site only: %d; they are copied as soon as a node at another site is up and has free space", r.AtOneSite))
	}
	return warnings
}
