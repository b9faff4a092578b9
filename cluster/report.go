package cluster

import (
	"context"
	"encoding/json"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/link"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/report"
)

// Report collects the status of all live members. It works without a quorum.
func (c *Cluster) Report(ctx context.Context) (report.Report, error) {
	r := report.Report{Node: c.id.Name, Cluster: c.id.Cluster, At: fax.At(time.Now()), Leader: c.Leader(),
		Certificate: fax.At(c.id.Certificate().Leaf.NotAfter), Lines: c.table.Lines(), Warnings: []string{}}
	counts := c.table.Counts()
	_, alone := c.Alone()
	reaches, _ := c.island.ReachesLeader()
	suspended := c.Resting(c.id.Name) || !alone && c.CannotStore()
	r.Island = !reaches && (alone || r.Leader == "") && !suspended
	if free, size, err := c.raft.Space(); err == nil {
		r.DiskFree, r.DiskSize = free, size
	}
	var err error
	if r.Log, err = c.raft.LogLength(); err != nil {
		return r, err
	}
	if r.Jobs, err = c.ledger.Tally(); err != nil {
		return r, err
	}
	positions := c.positions.Ask(ctx, c.table.Others(), position.Wait)
	positions[c.id.Name] = c.positions.Own()
	maxIndex, ahead := uint64(0), map[string]time.Duration{}
	for name, p := range positions {
		r.AtOneSite += p.Health.AtOneSite
		maxIndex = max(maxIndex, p.Index)
		if name != c.id.Name && p.Clock > 0 {
			ahead[name] = p.Ahead
		}
	}
	for _, m := range c.Members() {
		member := report.Of(m, counts[m.Name], c.seen.Since(m.Name))
		member.Site = c.ledger.SiteName(m.Site)
		if m.Name == c.id.Name { // just after a start, the ledger may still have the old addresses
			self := c.self()
			member.PeerAddr, member.ClientAddr = self.PeerAddr, self.ClientAddr
		}
		if p, ok := positions[m.Name]; ok {
			member.Answer = report.Told(p, maxIndex)
			if member.Ledger = position.Same; m.Name != c.id.Name {
				member.Ledger = c.positions.With(p)
			}
		}
		member.Blocked = !member.Answered && c.hindrance(m.Name).What == link.NoTCP
		r.Members = append(r.Members, member)
	}
	r.Warnings = append(r.Warnings, c.finder.Warnings()...)
	if r.Keys, err = c.keys.Progress(ctx); err != nil {
		return r, err
	}
	r.CheckPort(func(node string) bool { return c.reach.Of(node).Barred() && !c.finder.Wrong(c.id.Name) })
	alarms, err := c.ledger.ActiveAlarms()
	if err != nil {
		return r, err
	}
	r.CheckLinks(c.Mesh().Faults(c.Members()), alarms)
	if r.Island {
		r.FindSoleVoter(positions)
		r.Warnings = append(r.Warnings, r.CutOff(c.opt.Dir, c.hindrance)...)
	}
	for _, m := range r.Members {
		r.CheckMachine(m.Name, positions[m.Name].Health, c.Resting(m.Name) || m.Name == c.id.Name && suspended, m.Answered)
	}
	around, noUDP := c.port.mux.Detours(), c.gossip.Load().Detours()
	maps.DeleteFunc(around, func(node, _ string) bool { return !slices.Contains(c.table.Others(), node) })
	maps.DeleteFunc(noUDP, func(node, _ string) bool {
		return around[node] != "" || c.finder.Wrong(node) || c.finder.Wrong(c.id.Name) // TCP fails too
	})
	r.Warnings = slices.Concat(r.Warnings, r.NoTCP(c.hindrance), r.Advice())
	r.CheckLines(time.Now())
	r.Warnings = slices.Concat(r.Warnings, c.positions.Warnings(), c.repair.Warnings(), c.former.Warnings(), c.links.Warnings(),
		c.attendance.Warnings(r.At.Time()), report.NoLine(c.id.Name, around), report.NoUDP(c.id.Name, noUDP), c.keys.Warnings(r.At.Time()), c.clocks.Warnings(r.At.Time(), ahead))
	return r, nil
}

// hindrance returns the reason why node is unreachable.
func (c *Cluster) hindrance(node string) link.Hindrance {
	if c.finder.Wrong(node) {
		return link.Hindrance{What: link.BadAddress}
	}
	return c.links.Hinders(node)
}

// Rejected reports whether another node responds but does not accept this one as a member, as
// after a recovery without it.
func (c *Cluster) Rejected() bool {
	for _, m := range c.Members() {
		if c.hindrance(m.Name).What == link.Refusal {
			return true
		}
	}
	return false
}

func (c *Cluster) handleReport(ctx context.Context, _ []byte) ([]byte, error) {
	r, err := c.Report(ctx)
	if err != nil {
		return nil, err
	}
	return json.Marshal(r)
}
