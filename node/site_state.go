package node

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/report"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

// siteManager implements rules.SiteManager.
type siteManager struct {
	*Node
	parts *parts
}

func (m siteManager) Sites(ctx context.Context) ([]sitestate.Site, error) {
	var sendsMail map[string]bool
	var calls sync.WaitGroup
	calls.Go(func() { // the report shows which nodes are silent
		sendsMail, _ = gateways.MethodSendsMail.All(ctx, m.cluster.Call, append(m.cluster.OtherLiveNodes(), m.Name()), rpc.None{}, rpc.StatusTimeout)
	})
	r, reportErr := m.cluster.Report(ctx)
	calls.Wait()
	nodes, nodesErr := m.parts.Status()
	sites, sitesErr := m.cluster.Ledger().Sites()
	trunks, trunksErr := m.trunks.List()
	alarms, alarmsErr := m.cluster.Ledger().ActiveAlarms()
	calling, err := m.cluster.Ledger().Calling()
	if err := cmp.Or(err, reportErr, nodesErr, sitesErr, trunksErr, alarmsErr); err != nil {
		return nil, err
	}
	c, links := sitestate.Cluster{Sites: sites, Trunks: trunks, Plan: calling.Plan}, m.cluster.Links()
	for _, n := range nodes {
		link := links[n.Node.Name]
		mailFails := alarm.IndexActive(alarms, fax.AlarmSource{Kind: fax.AlarmGateway, Node: n.Node.Name, Subject: alarm.TestSubject(fax.TestMail)}) >= 0
		s := sitestate.Server{NodeStatus: n, RoundTrip: link.RoundTrip, Rate: link.Rate, SendsMail: sendsMail[n.Node.Name] && !mailFails}
		if i := slices.IndexFunc(r.Members, func(m report.Member) bool { return m.Name == n.Node.Name }); i >= 0 {
			s.Responded, s.Version, s.Owed = r.Members[i].Answered, r.Members[i].Version, r.Members[i].Owed
		}
		c.Servers = append(c.Servers, s)
	}
	return c.List(), nil
}

func (m siteManager) RemoveNode(ctx context.Context, account, node string, force bool) error {
	_, err := m.cluster.Remover().RemoveFor(ctx, account, leave.RemoveOrder{Node: node, Force: force})
	return err
}
