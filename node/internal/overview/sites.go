package overview

import (
	"cmp"
	"context"
	"slices"
	"sync"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/report"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/gateways"
	"github.com/faxmesh/faxmesh/node/internal/rpc"
	"github.com/faxmesh/faxmesh/node/internal/sitestate"
)

// Status returns the status of all members, including the lines of live members.
func (o *Overview) Status() ([]fax.NodeStatus, error) {
	all, counts := fax.MergeChannels(o.Cluster.Presence().Lines()), o.Cluster.Presence().Counts()
	var status []fax.NodeStatus
	for _, m := range o.Cluster.Members() {
		count := counts[m.Name]
		s := fax.NodeStatus{
			Node:     m.Node,
			Alive:    m.Alive,
			Voter:    m.Voter,
			Leader:   m.Leader,
			Role:     string(m.Role()),
			Sessions: count.Sessions,
			Calls:    count.Calls,
			Branch:   m.Branch,
			Release:  ledger.ReleaseOf(m.Knows),
		}
		for _, l := range all {
			if l.Node == m.Name {
				s.Lines = append(s.Lines, l)
			}
		}
		if load, known := o.Cluster.Presence().Load(m.Name); known {
			s.Disk, s.Room = load.Disk, load.Room
		}
		if since, alone := o.Cluster.Alone(); alone && m.Name == o.Cluster.Name() {
			s.Alone = fax.At(since)
		}
		status = append(status, s)
	}
	return status, nil
}

// Sites describes each site, and the effect of losing it.
func (o *Overview) Sites(ctx context.Context) ([]sitestate.Site, error) {
	var sendsMail map[string]bool
	var calls sync.WaitGroup
	calls.Go(func() { // the report shows which nodes are silent
		sendsMail, _ = gateways.MethodSendsMail.All(ctx, o.Cluster, append(o.Cluster.OtherLiveNodes(), o.Cluster.Name()), rpc.None{},
			rpc.StatusTimeout)
	})
	survey := alarm.Survey{Faults: map[fax.AlarmSource]string{}} // one alarm may stand for several nodes
	calls.Go(func() { o.Monitor.SurveyNodes(ctx, &survey, o.Cluster.OtherLiveNodes()) })
	r, reportErr := o.Cluster.Report(ctx)
	calls.Wait()
	nodes, nodesErr := o.Status()
	sites, sitesErr := o.Cluster.Ledger().Sites()
	trunks, trunksErr := o.Trunks()
	running, runningErr := o.Cluster.Ledger().Jobs(ledger.JobFilter{States: []fax.State{fax.Dialing, fax.Sending}})
	settings, settingsErr := o.Cluster.Ledger().Settings()
	calling, err := o.Cluster.Ledger().Calling()
	if err := cmp.Or(err, reportErr, nodesErr, sitesErr, trunksErr, runningErr, settingsErr); err != nil {
		return nil, err
	}
	mesh := o.Cluster.Mesh()
	c := sitestate.Cluster{Sites: sites, Trunks: trunks, Plan: calling.Plan, Direct: mesh.Direct, Far: mesh.Far}
	c.Warnings = r.BranchWarnings()
	c.Refusals = ledger.IslandRefusals(agreed.TOTPWithoutQuorum.In(settings))
	for _, j := range running {
		if j.Last != nil && slices.Contains(o.Cluster.Presence().Alive(), j.Last.Node) {
			c.Calls = append(c.Calls, sitestate.Call{Accepted: j.Home, Sending: j.Last.Node})
		}
	}
	links, faults := o.Cluster.Links(), mesh.Faults(o.Cluster.Members())
	collector := o.Cluster.CollectingBranch()
	for _, n := range nodes {
		link := links[n.Node.Name]
		mailFails := survey.Faults[fax.AlarmSource{
			Kind:    fax.AlarmGateway,
			Node:    n.Node.Name,
			Subject: alarm.TestSubject(fax.TestMail),
		}] != ""
		s := sitestate.Server{NodeStatus: n, RoundTrip: link.RoundTrip, Rate: link.Rate, SendsMail: sendsMail[n.Node.Name] && !mailFails}
		s.Detached = n.Alive && o.Cluster.CutOff(n.Node.Name)
		s.Collects = n.Node.Name == collector
		s.Failing = members.FailingPeers(n.Node.Name, faults)
		if i := slices.IndexFunc(r.Members, func(m report.Member) bool { return m.Name == n.Node.Name }); i >= 0 {
			s.Responded, s.Version, s.Owed = r.Members[i].Answered, r.Members[i].Version, r.Members[i].Owed
		}
		c.Servers = append(c.Servers, s)
	}
	return c.List(), nil
}

// RemoveNode removes a lost node on behalf of an administrator.
func (o *Overview) RemoveNode(ctx context.Context, account, node string, force bool) error {
	_, err := o.Cluster.Remover().RemoveFor(ctx, account, leave.RemoveOrder{Node: node, Force: force})
	return err
}
