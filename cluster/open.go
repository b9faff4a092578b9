package cluster

import (
	"context"
	"errors"
	"net"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/attend"
	"github.com/faxmesh/faxmesh/cluster/clock"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/documents"
	"github.com/faxmesh/faxmesh/cluster/feed"
	"github.com/faxmesh/faxmesh/cluster/gossip"
	"github.com/faxmesh/faxmesh/cluster/handover"
	"github.com/faxmesh/faxmesh/cluster/internal/address"
	"github.com/faxmesh/faxmesh/cluster/internal/history"
	"github.com/faxmesh/faxmesh/cluster/internal/pace"
	"github.com/faxmesh/faxmesh/cluster/internal/reach"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cluster/journal"
	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/peer"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/cluster/presence/carrier"
	"github.com/faxmesh/faxmesh/cluster/propose"
	"github.com/faxmesh/faxmesh/cluster/repair"
	"github.com/faxmesh/faxmesh/cluster/report"
)

// open starts the node from its files without attempting any repair.
func open(ctx context.Context, opt Options, id *peer.Identity) (_ *Cluster, err error) {
	c := &Cluster{opt: opt, id: id, peerState: peerState{seen: report.Contacts{Opened: time.Now()}}}
	c.history = history.New()
	c.departure.wake = make(chan struct{}, 1)
	c.reach = reach.New(id.Name, c.setAlive)
	dir := opt.Node().Own()
	c.life.ctx, c.life.cancel = context.WithCancel(context.Background())
	defer func() {
		if err != nil {
			err = errors.Join(err, repair.Note(opt.Node(), c.ledger, err), c.life.close())
		}
	}()
	if err := keys.SignInTime(id, filepath.Join(dir, datadir.Identity), opt.Logger); err != nil {
		return nil, err
	}
	for _, part := range []func(dir string) error{c.openStores, c.openPort, c.openTransports, c.openGossip} {
		if err := part(dir); err != nil {
			return nil, err
		}
	}
	c.history.Config = c.historyConfig()
	if err := c.history.Start(ctx); err != nil {
		return nil, err
	}
	c.former.TakeUp()
	c.registerHandlers()
	for _, part := range []func(context.Context){
		c.former.Run, c.history.Run, c.watch, c.positions.Watch, c.positions.Recall, c.keys.Run, c.leaver.Run, c.remover.Run, c.attendance.Run, c.clocks.Run, c.measureLink,
		c.documents.Run, c.island.Run, c.repair.Seek, c.repair.Regain, c.links.Run, c.finder.Run, c.watchDisk, c.ledger.PreloadSearch,
		c.voting().Run,
	} {
		c.life.work.Go(func() { part(c.life.ctx) })
	}
	c.life.work.Go(func() { c.joins.Serve(c.life.ctx, c.port.mux.Listener(peer.Join)) })
	c.life.work.Go(func() { c.backups().Serve(c.life.ctx, c.port.mux.Listener(peer.Backup)) })
	c.life.work.Go(c.proposer.Run)
	c.life.work.Go(func() { c.probeDisks(c.life.ctx) })
	c.life.work.Go(func() { c.paceRaft(c.life.ctx) })
	c.life.work.Go(func() { c.reach.Run(c.life.ctx, peerNetwork{c}) })
	return c, ctx.Err()
}

func (c *Cluster) openStores(dir string) (err error) {
	if c.ledger, err = ledger.OpenBuffered(filepath.Join(dir, datadir.Ledger), c.opt.Logger); err != nil {
		return err
	}
	c.life.onClose(c.ledger.Close)
	if n, err := c.ledger.Node(c.id.Name); err == nil && members.Replaced(c.id, n) {
		return fax.Errorf(fax.Conflict, "the node name %q is registered with a different key in this cluster; %s is not that node's current data directory", c.id.Name, c.opt.Dir)
	}
	if c.roster, err = members.Open(filepath.Join(dir, datadir.Members), c.id.Name, c.ledger, c.opt.Logger); err != nil {
		return err
	}
	if err := repair.CheckSingleNode(c.opt.Node(), c.ledger, c.roster.Told().Nodes); err != nil {
		return err
	}
	c.table = presence.New(c.id.Name, uint64(fax.At(time.Now())))
	c.keys, err = keys.New(keys.Config{
		ID: c.id, Dir: filepath.Join(dir, datadir.Identity), Ledger: c.ledger, Members: c.roster, Alive: c.table.Alive, Others: c.table.Others, Leader: c.Leader, Leads: c.IsLeader,
		Ask: func(ctx context.Context, nodes []string, wait time.Duration) map[string]position.Position {
			return c.positions.Ask(ctx, nodes, wait)
		},
		Agree:      c.commit,
		WrongClock: func() bool { return c.clocks.Wrong() },
		SetGossip:  func(keys [][]byte) error { return c.gossip.Load().SetKeys(keys) }, Logger: c.opt.Logger,
	})
	if err != nil {
		return err
	}
	if c.journal, err = journal.Open(filepath.Join(dir, datadir.Journal), c.opt.Logger); err != nil {
		return err
	}
	c.life.onClose(c.journal.Close)
	c.island, err = island.Open(island.Config{
		Name:    c.id.Name,
		Dir:     dir,
		Ledger:  c.ledger,
		After:   c.opt.IslandAfter,
		Leader:  c.Leader,
		Slack:   func() time.Duration { return c.measured.slack() + c.leaderSlack()/2 },
		Answers: c.pingLeader,
		Lost:    c.leaderLost,
		Agree:   c.commit,
		Fresh:   c.Fresh,
		Failed:  c.hasFailed,
		Resting: func() bool { return c.Resting(c.id.Name) },
		Changed: c.changes.notify,
		Logger:  c.opt.Logger,

		Leaderless: c.soleVoterRests,
	})
	if err != nil {
		return err
	}
	c.life.onClose(c.island.Close)
	c.positions, err = position.Open(position.Config{
		ID:         c.id,
		Version:    c.opt.Version,
		Ledger:     c.ledger,
		Members:    c.roster,
		Heard:      filepath.Join(dir, datadir.Heard),
		Raft:       func() *consensus.Node { return c.raft },
		Leader:     c.Leader,
		Status:     c.Members,
		Call:       c.Call,
		Fresh:      c.Fresh,
		Note:       c.island.Note,
		Logger:     c.opt.Logger,
		Keys:       c.keys.Entries,
		Health:     c.Health,
		Observe:    c.observe,
		RolledBack: c.history.RolledBack,
		SoleSince:  c.history.SoleSince,
		Stopping:   c.departure.announced.Load,
		Offers:     c.departure.offers.Load,
		Routes:     func() members.Routes { return c.Mesh()[c.id.Name] },
		Slack:      c.reach.Slack,
		Doubts:     func() bool { return c.history.Doubt().Scope >= history.Reverted },
		Astray:     func(reason string) { c.stop(nil, datadir.Stopped{Reason: reason, Unsound: true}) },
	})
	return err
}

func (c *Cluster) openTransports(dir string) (err error) {
	dial := func(proto peer.Proto) func(context.Context, string) (net.Conn, error) {
		return func(ctx context.Context, node string) (net.Conn, error) { return c.dialPaced(ctx, node, proto) }
	}
	c.pacer = pace.New(pace.Config{Probe: c.probeDelay, Limit: c.rateShare})
	c.life.onClose(c.pacer.Close)
	c.client = peer.NewClient(dial(peer.Request))
	c.life.onClose(c.client.Close)
	machine := consensus.OverLedger(c.ledger)
	if c.opt.wrapMachine != nil {
		machine = c.opt.wrapMachine(machine)
	}
	c.raft, err = consensus.Open(consensus.Config{
		Name: c.id.Name, Dir: filepath.Join(dir, datadir.Log), Machine: machine, Stream: raftStream{c.port.mux, c.dialReplica(peer.Raft)}, Timeouts: c.opt.Timeouts, Logger: c.opt.Logger,
		MayVote:     c.positions.MayVote,
		BeforeWrite: c.opt.BeforeWrite,
	})
	if err != nil {
		return err
	}
	c.life.onClose(c.raft.Close)
	c.measured.Store(c.raft)
	c.proposer, err = propose.New(c.life.ctx, propose.Config{
		Name:   c.id.Name,
		Ledger: c.ledger,
		Raft:   c.raft,
		Island: c.island,
		Leader: c.Leader,
		Alive:  c.table.Alive,
		Call:   c.Call,
		Slack:  c.leaderSlack,
		Logger: c.opt.Logger,
	})
	if err != nil {
		return err
	}
	c.feed = feed.Open(feed.Config{
		Name: c.id.Name, Agreement: c.raft, Links: &c.connectivity, Ledger: c.ledger, Listener: c.listenPaced(peer.Feed), Others: c.table.Others, Dial: c.dialReplica(peer.Feed), Logger: c.opt.Logger,
	})
	c.life.onClose(c.feed.Close)
	c.connectivity.Outposts = c.outposts
	if c.opt.Storage.OwnSite {
		if err := c.table.PutOwnSite(); err != nil {
			return err
		}
	}
	c.documents, err = documents.Open(documents.Config{
		Name: c.id.Name, Dir: dir, Storage: c.opt.Storage, Ledger: c.ledger, Island: c.island, Listener: c.listenPaced(peer.Blob), Dial: dial(peer.Blob),
		Others: c.table.Others, Members: c.roster.Others, Sites: c.sites, Propose: c.Propose, Resting: func() bool { return c.Resting(c.id.Name) },
		Show: func(l presence.Load) error { return c.publisher.SetLoad(l) }, Traits: c.traits, Logger: c.opt.Logger,
		Suspended:   func(node string) bool { return !c.canStore(node) },
		Awaited:     c.reach.Awaited,
		Branches:    c.branchesByAge,
		BeforeWrite: c.opt.BeforeWrite,
	})
	if err != nil {
		return err
	}
	c.life.onClose(c.documents.Close)
	return c.openRoaming(dir)
}

// openGossip starts gossip, then creates the node's remaining services.
func (c *Cluster) openGossip(string) error {
	c.publisher = carrier.Open(carrier.Config{
		Name: c.id.Name, Table: c.table, Others: c.table.Others, Call: c.Call, Changed: c.changes.notify, Logger: c.opt.Logger,
		Broadcast: c.gossip.broadcast, Waiting: c.gossip.queued,
	})
	c.life.onClose(c.publisher.Close)
	c.initServices()
	shared, index, err := c.keys.Gossip()
	if err != nil {
		return err
	}
	c.keys.Installed(index)
	advertise, err := c.gossipAddr()
	if err != nil {
		return err
	}
	overUDP := map[string]gossip.Handler{}
	c.roaming.courier.Handle(func(method string, h gossip.Handler) { overUDP[method] = h })
	g, err := gossip.Open(gossip.Config{
		Name:      c.id.Name,
		Cluster:   c.id.Cluster,
		Keys:      shared,
		Advertise: advertise,
		Resolve:   c.names.Known,
		Claim:     c.finder.Claim,
		Handlers:  overUDP,
		Meta:      c.learnLink,
		Links:     &c.connectivity,
		Packets:   c.port.udp,
		Streams:   c.port.gossip(peer.Gossip),
		Detour:    c.port.gossip(peer.Packets),
		Peers:     c.roster.Addresses,
		Member:    func(node string) bool { _, ok := c.roster.Find(node); return ok },
		State:     c.table.Digest,
		Merge:     c.merge,
		Alive:     c.gossiped,
		Logger:    c.opt.Logger,
		Warn:      peer.NewRefusals(c.opt.Logger).Warn,
	})
	if err != nil {
		return err
	}
	c.gossip.Store(g)
	c.life.onClose(func() error {
		if err := g.Leave(); err != nil { // peers will detect the shutdown anyway
			c.opt.Logger.Debug("cannot announce shutdown to peers", "err", err)
		}
		return g.Close()
	})
	return nil
}

func (c *Cluster) initServices() {
	c.repair = repair.Watch{Node: c.opt.Node(), Ledger: c.ledger, Raft: c.raft, Leader: c.Leader, Call: c.Call, Record: c.island.Note}
	c.repair.Node.Name = c.id.Name
	c.clocks = clock.New(clock.Config{
		ID:       c.id,
		Others:   c.table.Others,
		Voters:   c.otherVoters,
		Call:     c.Call,
		Measured: c.reach.Measured,
		Links:    &c.connectivity,
		Logger:   c.opt.Logger,
		Slack:    c.reach.Slack,
		Ahead:    func(off time.Duration) { c.roaming.courier.SetClockOffsets(off, c.clocks.MaxOffset()) },
	})
	c.attendance = attend.New(attend.Config{
		Name: c.id.Name, Self: c.self, Ledger: c.ledger, Members: c.roster, Leader: c.Leader, Leads: c.IsLeader, Parts: c.feed.Parts, Learn: c.feed.Learn,
		Call: c.Call, Propose: c.Propose, InstallKeys: c.keys.Install, Changed: c.changes.notify, Logger: c.opt.Logger,
	})
	c.joins = &join.Server{ID: c.id, Ledger: c.ledger, Propose: c.Propose, Network: c.links.Network(), List: c.joinList, FileRules: c.fileRules,
		Replaced: c.replaced, Refused: c.port.mux.Refused, Logger: c.opt.Logger}
	leaving := leave.Config{
		ID: c.id, Network: c.links.Network(), Ledger: c.ledger, Members: c.roster, Documents: c.documents, Knocks: &c.knocks, Status: c.Members, Others: c.table.Others, Lines: c.table.Lines,
		CutOff: c.noQuorum, Leads: c.IsLeader, Answers: c.ping, Ask: c.positions.Ask, Agree: c.commit, Unheard: c.unreplicated, End: c.stop, Logger: c.opt.Logger,
		Slack: c.reach.Slack,
	}
	c.leaver, c.remover = leave.NewLeaver(leaving), leave.NewRemover(leaving)
	c.former = handover.New(handover.Config{
		Dir: c.opt.Dir, ID: c.id, Ledger: c.ledger, Roaming: c.roaming.Store, Documents: c.documents, AtRest: c.documents.AtRest, CallEnds: c.opt.CallEnds,
		CutOff: c.noQuorum, Fresh: c.Fresh, Agree: c.commit, Logger: c.opt.Logger,
	})
}

func (c *Cluster) registerHandlers() {
	c.server = peer.Serve(c.listenPaced(peer.Request), c.opt.Logger)
	c.life.onClose(c.server.Close)
	for method, f := range map[string]peer.Handler{
		propose.Method: c.proposer.Answer, propose.MethodFresh: c.proposer.AnswerFresh, attend.Method: c.attendance.Answer, clock.Method: clock.Answer,
		position.Method: c.positions.Answer, leave.MethodGone: c.leaver.HearGone, repair.MethodTakeOut: c.repair.TakeOut, address.MethodCheck: c.finder.Answer,
		history.MethodYield: c.history.Yield,
	} {
		c.server.Handle(method, f)
	}
	c.server.Handle(methodPace, c.answerProbe)
	c.roaming.courier.Handle(c.Handle)
	c.publisher.Handle(c.Handle)
	for method, f := range map[string]func(context.Context, []byte) ([]byte, error){
		report.Method: c.handleReport, leave.Method: c.leaver.Answer, leave.MethodRemove: c.remover.Answer, keys.MethodRenew: c.keys.Renew, keys.MethodRotate: c.keys.Rotate,
		members.MethodLocate: c.finder.Search, MethodReview: c.handleReview,
	} {
		c.HandleOwn(method, f)
	}
}
