package report

import (
	"fmt"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/members"
)

const (
	noMainWarning  = "no main site has a server that may vote, so branches hold the votes; make a site a main site under Administration, Sites"
	oneMainWarning = "there is only one main server: if it fails, the cluster loses its quorum; with three main servers any one may fail"
	twoMainWarning = "only one of the two main servers votes: if it fails, the cluster loses its quorum; with three main servers any one may fail"
)

func (m Member) votes() bool { return m.Role == members.Voter || m.Role == members.Leader }

func (r Report) hasBranches() bool {
	return slices.ContainsFunc(r.Members, func(m Member) bool { return m.Branch })
}

// mainServers counts the members at main sites that may vote.
func (r Report) mainServers() (n int) {
	for _, m := range r.Members {
		if !m.Branch && !m.NoVote {
			n++
		}
	}
	return n
}

// BranchWarnings returns the warnings about the votes of a cluster that has branches.
func (r Report) BranchWarnings() (warnings []string) {
	if !r.hasBranches() {
		return nil
	}
	switch r.mainServers() {
	case 0:
		return []string{noMainWarning}
	case 1:
		warnings = append(warnings, oneMainWarning)
	case 2:
		warnings = append(warnings, twoMainWarning)
	}
	for _, m := range r.Members {
		if m.Branch && m.votes() {
			warnings = append(warnings, fmt.Sprintf("node %s is at a branch, and holds a vote until a main server can take it", m.Name))
		}
	}
	return warnings
}
