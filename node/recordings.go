package node

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/node/internal/match"
	"github.com/faxmesh/faxmesh/node/internal/recording"
	"github.com/faxmesh/faxmesh/node/numbering"
)

// openRecorder returns the node's call recorder, which must be closed after the lines.
func (n *Node) openRecorder(cfg Config) *recording.Recorder {
	r := recording.Open(recording.Config{
		Node: n.Name(), Dir: filepath.Join(cfg.Cluster.Dir, "calls", "recordings"), Log: n.log,
		KeyDir: filepath.Join(cfg.Cluster.Dir, datadir.Own, "recording-key"), Admit: n.cluster.Blobs().Admit,
		Deleted: n.faxDeleted, HasTrunk: n.hasTrunk, Involves: n.callInvolves,
	})
	n.closers = append(n.closers, closeFunc(r.Wait))
	n.repeat(r.Task())
	return r
}

// recorders gives the desk access to the recorders of all nodes.
func (n *Node) recorders() recording.Cluster {
	return recording.Cluster{Call: n.cluster.Call, Nodes: func() []string { return append(n.cluster.OtherNodes(), n.Name()) }}
}

func (n *Node) faxDeleted(id string) bool {
	job, _ := n.cluster.Ledger().Deleted(id, false) // the ledger reports its own damage
	received, _ := n.cluster.Ledger().Deleted(id, true)
	return job || received
}

func (n *Node) hasTrunk(pattern string) bool {
	return slices.ContainsFunc(fax.MergeChannels(n.lines.States()), func(l fax.LineState) bool {
		return l.Kind == "sip" && recording.Selects(pattern, n.Name(), l.Name)
	})
}

// callInvolves reports whether number is the calling or called number of c.
func (n *Node) callInvolves(c calls.Call, number string) bool {
	numbers := []string{c.Number, c.Called}
	if j, err := n.cluster.Ledger().Job(c.Fax); err == nil { // the dial string may have a prefix
		numbers = append(numbers, j.Called())
	}
	self, _ := n.cluster.Ledger().Node(n.Name()) // without a location, numbers match as written
	return slices.ContainsFunc(numbers, func(dialled string) bool {
		main, _, _ := strings.Cut(dialled, ",")
		return match.Announced(numbering.Place(self.Location), main).Score(number) != match.None
	})
}
