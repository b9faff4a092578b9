package members

import (
	"slices"
	"strings"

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

// MaySubmit returns an error if cmd is newer than ledger.Floor and a member does not support it. If
// this node has no member list yet, it returns nil and leaves the check to the leader.
func MaySubmit(l *ledger.Ledger, cmd ledger.Command) error {
	previousRelease := []fax.Node{{Knows: ledger.Floor}}
	if ledger.KnownTo(previousRelease, cmd) {
		return nil
	}
	return l.RequireCommand(cmd, fax.Unavailable)
}

// CheckFloor returns an error that names the members below ledger.Floor, if there are any. A member
// that is down counts with the release that it ran last, unless that has ledger.StoppedFloor. alive lists the others.
func CheckFloor(l *ledger.Ledger, alive func() []string) error {
	if l.Supports(ledger.Floor) {
		return nil
	}
	nodes, _ := l.Nodes() // a damaged ledger stops the node with its own error
	var tooOld []string
	for _, n := range nodes {
		if n.Knows < ledger.StoppedFloor || n.Knows < ledger.Floor && slices.Contains(alive(), n.Name) {
			tooOld = append(tooOld, n.Name)
		}
	}
	if tooOld == nil {
		return nil
	}
	return fax.Errorf(fax.Unavailable, "cannot store faxes or changes in the cluster, because the release of these nodes is too old: %s; "+
		"an administrator must upgrade them, or remove a lost one", strings.Join(tooOld, ", "))
}

// MayCommit returns the error of CheckFloor, unless cmd is needed until that error is resolved. An
// island does not call it, because its commands reach other nodes only in a later merge.
func MayCommit(l *ledger.Ledger, cmd ledger.Command, alive func() []string) error {
	if neededBelowFloor(cmd) && l.SupportsCommand(cmd) {
		return nil
	}
	return CheckFloor(l, alive)
}

func neededBelowFloor(cmd ledger.Command) bool {
	switch cmd.(type) {
	case ledger.PutNode, ledger.DropNode, ledger.GiveUp, // to upgrade or remove the member
		ledger.TryCode, ledger.UseCode, // to log in with a second factor
		ledger.SetTrunkLines, ledger.HoldTrunk, // to answer calls
		ledger.SetAlarm,                                            // to notify administrators
		ledger.SettleDelivery, ledger.NoteDelivery, ledger.Printed: // to deliver only once
		return true
	}
	return false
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
