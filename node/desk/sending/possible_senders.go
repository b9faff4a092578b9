package sending

import (
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// otherSenders returns the other nodes that may be sending j without a quorum.
func (s Sending) otherSenders(j fax.Job) []string {
	if len(j.Asked) == 0 && j.Alone != "" && j.Alone != s.Node {
		return []string{j.Alone}
	}
	return j.Asked
}

// unstoppable returns the nodes that a cancellation of j, a job or an order, cannot stop: the
// islands that may have it, and the unreachable nodes that have begun a call for it.
func (s Sending) unstoppable(j fax.Job) ([]string, error) {
	status, err := s.Cluster.Status()
	jobs := []fax.Job{j}
	if err == nil && j.Tally != nil {
		jobs, err = s.Ledger.OrderJobs(j.ID, "")
	}
	if err != nil {
		return nil, err
	}
	var callers []string
	for _, one := range jobs {
		unknown, err := s.Ledger.PossibleSenders(one.ID)
		if err != nil {
			return nil, err
		}
		callers = append(callers, unknown...)
		if one.State.Running() && one.Last != nil {
			callers = append(callers, one.Last.Node)
		}
	}
	nodes := slices.Clone(s.otherSenders(j))
	for _, n := range status {
		if !n.Alive && slices.Contains(callers, n.Node.Name) && !slices.Contains(nodes, n.Node.Name) {
			nodes = append(nodes, n.Node.Name)
		}
	}
	return nodes[:min(len(nodes), fax.MaxAsked)], nil
}
