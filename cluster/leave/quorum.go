package leave

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

// missingForQuorum lists the voters that are down if the voters other than node have no quorum.
// Otherwise it returns "".
func missingForQuorum(all []members.Status, node string) string {
	var down []string
	up := 0
	for _, m := range all {
		switch {
		case !m.Voter || m.Name == node:
		case m.Alive:
			up++
		default:
			down = append(down, m.Name)
		}
	}
	if up > len(down) {
		return ""
	}
	return strings.Join(down, ", ")
}

// checkQuorumWithout returns an error if node is a voter without which the cluster has no quorum.
func checkQuorumWithout(all []members.Status, node string) error {
	i := slices.IndexFunc(all, func(m members.Status) bool { return m.Name == node && m.Voter })
	down := missingForQuorum(all, node)
	sole := !slices.ContainsFunc(all, func(m members.Status) bool { return m.Name != node && m.Voter })
	switch {
	case i < 0 || down == "" && !sole:
		return nil
	case !all[i].Alive:
		return fax.Errorf(fax.Unavailable, "the cluster has no quorum without node %s; start the voters that are down or, if they are lost, use faxmeshd recover", node)
	case sole:
		return fax.Errorf(fax.Conflict, "node %s is up and is the only voter; run faxmeshd leave on it, or stop both nodes and run faxmeshd recover here", node)
	}
	return fax.Errorf(fax.Conflict, "node %s is up, and the cluster loses its quorum without it; first start or remove the voters that are down: %s", node, down)
}

// giveUpVote waits until this node is no longer a voter. After demoteTimeout the node may leave as
// a voter, unless that would cost the others their quorum.
func (l *Leaver) giveUpVote(ctx context.Context) error {
	for begun := time.Now(); ; {
		all, name := l.cfg.Status(), l.cfg.ID.Name
		order, _ := l.state()
		down, late := missingForQuorum(all, name), time.Since(begun) > demoteTimeout
		switch {
		case !slices.ContainsFunc(all, func(m members.Status) bool { return m.Name == name && m.Voter }):
			return nil
		case down == "" && late && !l.cfg.Leads():
			return nil
		case down == "":
			l.setWaiting("another node to replace it as a voter")
		case late && !order.WhenDone:
			return fax.Errorf(fax.Conflict, "the cluster would lose its quorum without %s; first start or remove the voters that are down: %s", name, down)
		default:
			l.setWaiting("the voters that are down, which the quorum needs: " + down)
		}
		if err := pause.For(ctx, pollInterval); err != nil {
			return err
		}
	}
}
