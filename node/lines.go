package node

import (
	"context"
	"errors"
	"slices"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/filing"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/linecontrol"
	"github.com/faxmesh/faxmesh/node/internal/lineproof"
	"github.com/faxmesh/faxmesh/node/internal/recording"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
)

// MethodTake is the cluster.Control RPC that makes a line take over a call answered on a
// telephone that shares the line. The request is a TakeOrder.
const MethodTake = "take-call"

// TakeOrder is the RPC request that makes a line take over a call answered on a telephone;
// see MethodTake.
type TakeOrder struct {
	Line string `json:"line"`
}

// convertLines converts the lines of Config for the components.
func convertLines(configured []Line) (all []dialling.Line) {
	for _, l := range configured {
		all = append(all, dialling.Line(l))
	}
	return all
}

func (n *Node) diallingSettings() dialling.Settings {
	cfg := n.config()
	return dialling.Settings{
		Place:   cfg.Place,
		Site:    cfg.Cluster.Site,
		Station: cfg.Station,
		Header:  (*dialling.Header)(cfg.Header),
		Inside:  cfg.Inside,
	}
}

// adoptLines makes Close release the trunks among the given lines, and the modems that are never started.
func (n *Node) adoptLines(given []Line) {
	for _, l := range given {
		if l.Trunk != nil {
			n.onClose(l.Trunk.Close)
		}
	}
	n.unstarted = dialling.Channels(convertLines(given))
	n.onClose(func() (err error) {
		for _, l := range n.unstarted {
			err = errors.Join(err, l.Modem.Close())
		}
		return err
	})
}

func (n *Node) openModems(cfg *Config) {
	if cfg.OpenModems != nil {
		given := len(cfg.Lines)
		cfg.OpenModems(cfg)
		n.unstarted = append(n.unstarted, convertLines(cfg.Lines[given:])...)
	}
}

// openLines opens the trunks, and starts their channels and the modems. An inactive node has neither.
func (n *Node) openLines(cfg Config) (err error) {
	n.dialling = dialling.New(dialling.Config{Cluster: n.cluster, Rules: &n.ruleCache, Settings: n.diallingSettings})
	trunks := n.openTrunks()
	if n.inactive == "" {
		n.dialling.SetLines(append(convertLines(cfg.Lines), trunks...), slices.Concat(n.unstarted, dialling.Channels(trunks)))
	}
	n.arrivals = lineproof.NewArrivals(n.cluster.ID(), n.log)
	n.control, err = linecontrol.Open(linecontrol.Config{
		Cluster:     n.cluster,
		Dialling:    n.dialling,
		Conditions:  &n.conditions,
		Dir:         cfg.Cluster.Dir,
		Deliver:     n.arrivals.Intercept(n.fileFax),
		Incoming:    n.arrivals.Incoming,
		MayAnswerOn: n.trunks.CheckLimit,
		Counts:      &n.counts,
		DrainLimit:  n.DrainLimit,
		Log:         n.log,
	})
	if err != nil {
		return err
	}
	n.lines = n.control.Lines
	if n.inactive == "" {
		n.unstarted = nil
	}
	n.stopOnClose(n.control.Recorder.Wait)
	n.repeat(n.control.Recorder.Chore())
	n.stopOnClose(n.lines.Close)
	n.background(n.control.FollowRelease)
	n.live.subscribe(func(c *Config) {
		if location := fax.Location(c.Place); location != cfg.Cluster.Location {
			cfg.Cluster.Location = location
			n.cluster.SetLocation(location)
			n.lines.Republish() // with their numbers in the new canonical form
		}
	})
	rpc.HandleOwn(n.cluster, MethodTake, func(ctx context.Context, order TakeOrder) (TakeOrder, error) {
		return order, n.lines.Take(ctx, order.Line)
	})
	n.serveDrain()
	return nil
}

// openProofs lets administrators, and the setting DAILYPROOF, test the lines by real calls.
func (n *Node) openProofs() {
	n.proofs = lineproof.Open(lineproof.Config{Service: n.control, Trunks: n.trunks, Arrivals: n.arrivals})
	n.stopOnClose(n.proofs.Close)
	n.repeat(n.proofs.Chore())
}

// fileFax stores and routes a received fax, with the lines and the location in force.
func (n *Node) fileFax(ctx context.Context, f fax.ReceivedFax, pages modem.Pages) error {
	table := n.dialling.Table()
	files := filing.Config{
		Numbers: table.Numbers,
		Blocks:  table.Blocks,
		Place:   n.config().Place,
		Scratch: n.faxes.Scratch,
		Ledger:  n.cluster.Ledger(),
		Rules:   &n.ruleCache,
		Put:     n.cluster.Blobs().Put,
		Propose: n.cluster.Propose,
		Logger:  n.log,
	}
	return files.File(ctx, f, pages)
}

// recorders gives the desk access to the recorders of all nodes.
func (n *Node) recorders() recording.Cluster {
	return recording.Cluster{Call: n.cluster.Call, Nodes: func() []string { return append(n.cluster.OtherNodes(), n.Name()) }}
}
