package gossip

import (
	"math/bits"
	"math/rand/v2"
	"time"

	"github.com/faxmesh/faxmesh/cluster/pause"
)

// rejoin periodically contacts the members that memberlist does not know, as at startup or
// after a long partition.
func (g *Gossip) rejoin() {
	for wait := time.Duration(0); pause.For(g.ctx, wait) == nil; wait = rejoinInterval {
		g.joinUnseen()
	}
}

func (g *Gossip) joinUnseen() {
	g.exchange(rejoinBatch, func(_ string, alive bool) bool { return !alive })
}

// pushPull replaces memberlist's periodic state exchange, which cannot spare thin links and branches.
// As there, the interval grows with each doubling of the cluster from 32 nodes.
func (g *Gossip) pushPull() {
	for round, wait := 0, rand.N(pushPullInterval); pause.For(g.ctx, wait) == nil; round++ {
		if !g.cfg.Links.Idles(g.cfg.Name, round) {
			// Like memberlist's own, an exchange with a silent peer does not delay Close.
			go g.exchange(1, func(node string, alive bool) bool { return alive && !g.cfg.Links.Spares(g.cfg.Name, node, round) })
		}
		wait = pushPullInterval * time.Duration(1+bits.Len(uint(g.nodes.Load()/32)))
	}
}

// exchange exchanges the full state with up to limit random members that suit.
func (g *Gossip) exchange(limit int, suits func(node string, alive bool) bool) {
	alive := map[string]bool{}
	for _, n := range g.list.Members() {
		alive[n.Name] = true
	}
	var peers []string
	for name, addr := range g.routes.addrs.all() {
		if name != g.cfg.Name && suits(name, alive[name]) {
			peers = append(peers, name+"/"+addr.String()) // streams are dialled by name, but memberlist requires an address
		}
	}
	rand.Shuffle(len(peers), func(i, j int) { peers[i], peers[j] = peers[j], peers[i] })
	for _, addr := range peers[:min(len(peers), limit)] {
		if g.ctx.Err() != nil {
			return
		}
		if _, err := g.list.Join([]string{addr}); err != nil {
			g.cfg.Logger.Debug("cannot contact member", "peer", addr, "err", err)
		}
	}
}
