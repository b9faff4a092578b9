package node

import (
	"context"
	"strings"

	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/linekind"
)

// TrunkConfig describes a SIP trunk that the node opens itself.
type TrunkConfig struct {
	Line  // without Modem and Trunk
	Open  func() (linekind.Trunk, error)
	Probe func(context.Context) []linekind.Check // see linekind.Kind.Probe; may be nil
}

// MethodTestTrunk is the RPC that diagnoses the trunk of a line. It takes the name of the line
// and returns []linekind.Check, both as JSON.
const MethodTestTrunk = "test-trunk"

// trunks returns c.Trunks for package trunks.
func (c *Config) trunks() (all trunks.Settings) {
	for _, t := range c.Trunks {
		all = append(all, trunks.Spec{
			Line:   dialling.Line(t.Line),
			Digest: c.Digests[strings.ToUpper(t.Name)],
			Open:   t.Open,
			Probe:  t.Probe,
		})
	}
	return all
}

// openTrunks opens the trunks in Config.Trunks, and returns those that are ready for package lines.
func (n *Node) openTrunks() (opened []dialling.Line) {
	n.trunks, opened = trunks.OpenSet(trunks.SetConfig{
		Cluster:    n.cluster,
		Dialling:   n.dialling,
		Conditions: &n.conditions,
		Stored:     n.settings,
		Settings:   func() trunks.Settings { return n.config().trunks() },
		Reloaded:   n.live.changes(),
		CatchUp:    n.catchUpSettings,
		Stopping:   n.stopping.Load,
		Log:        n.log,
	})
	n.onClose(n.trunks.Close)
	return opened
}

func (n *Node) registerTrunks() {
	n.trunks.Supervise(n.control)
	n.background(n.trunks.Run)
}
