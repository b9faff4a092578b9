package members

import (
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A node stops when it meets a log entry that its release does not support, so during a
// rolling upgrade new commands must wait for the last node. Each member publishes the
// newest change number it supports (fax.Node.Knows). The leader checks that before
// proposing, and so does the node where a command originates: a leader of an older release
// cannot tell that a command it knows has a newer field or value.

// AllKnow returns the highest ledger feature level (command set version) that all nodes
// support.
func AllKnow(nodes []fax.Node) int {
	least := -1
	for _, n := range nodes {
		if knows := max(n.Knows, ledger.Baseline); least < 0 || knows < least {
			least = knows
		}
	}
	return max(least, ledger.Baseline)
}

func checkSupported(level int, nodes []fax.Node) error {
	if level <= AllKnow(nodes) {
		return nil
	}
	return ledger.NotUpgraded(nodes, level, fax.Unavailable)
}

// MayPropose returns an error unless all members support the encoded command.
func MayPropose(l *ledger.Ledger, data []byte) error {
	change := ledger.Needs(data)
	if change <= ledger.Baseline {
		return nil
	}
	nodes, err := l.Nodes()
	if err != nil {
		return err
	}
	return checkSupported(change, nodes)
}

// MaySubmit returns an error unless all members support cmd. If this node has no member list
// yet, it returns nil and leaves the check to the leader.
func MaySubmit(l *ledger.Ledger, cmd ledger.Command) error {
	return l.RequireCommand(cmd, fax.Unavailable)
}

// RecentEnough returns an error if a joining node's release is too old for the commands
// that the cluster may have committed.
func RecentEnough(l *ledger.Ledger, n fax.Node) error {
	nodes, err := l.Nodes()
	if err != nil {
		return err
	}
	if need := AllKnow(nodes); n.Knows < need {
		return fax.Errorf(fax.Unsupported, "node %s runs an older release than the cluster; upgrade it, then join (it supports ledger feature level %d, but %d is required)", n.Name, n.Knows, need)
	}
	return nil
}
