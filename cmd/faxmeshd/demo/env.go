package demo

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/class1"
	"github.com/faxmesh/faxmesh/modem/exchange"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/queue"
)

// admin is the demo's administrator.
const admin = "admin"

// passwordOf returns the password of a demo account. It need not be secret, because the
// demo listens only on loopback.
func passwordOf(account string) string { return account + " of the demo" }

// call is a simulated call that was answered.
type call struct{ from, to string }

// env is the demo's environment: a simulated telephone exchange, three nodes and their
// users.
type env struct {
	opt      Options
	timeline *Timeline
	sites    []*site
	clerks   []*clerk
	phones   *exchange.Exchange
	records  recordsSystem

	ctx    context.Context // ends with the demo
	cancel context.CancelFunc
	work   sync.WaitGroup

	withPapers bool          // the offices send their papers
	prepared   chan struct{} // closed when the organisation is ready for a visitor
	papersSent chan struct{} // closed when all offices answer calls

	mu       sync.Mutex
	answered []call
	pinned   string        // fingerprint of the cluster's CA
	received map[sheet]int // by the offices
	tally    tally
}

func newEnv(dir string, opt Options, timeline *Timeline) *env {
	s := &env{opt: opt, timeline: timeline, received: map[sheet]int{}, prepared: make(chan struct{})}
	s.ctx, s.cancel = context.WithCancel(context.Background())
	titles := []string{"Head office", "Data centre", "Branch"}
	delays := []time.Duration{time.Millisecond / 2, time.Millisecond / 2, 9 * time.Millisecond}
	for i, name := range serverNames(dir, opt) {
		area := fmt.Sprintf("0%d0", 2+i)
		s.sites = append(s.sites, &site{
			title:      titles[i],
			name:       name,
			dir:        filepath.Join(dir, name),
			lines:      []string{area + "1", area + "2"},
			clientPort: 7488 + 100*i,
			peerPort:   7487 + 100*i,
			webPort:    7480 + 100*i,
			sipPort:    7460 + 100*i,
			uplink:     uplink{delay: delays[i]},
		})
	}
	return s
}

// serverNames names the servers after their sites, except in the script, whose output is released, and in its data.
func serverNames(dir string, opt Options) []string {
	exists := func(name string) bool { return (&site{dir: filepath.Join(dir, name)}).hasData() }
	if opt.scripted() || exists("north") && !exists("head-office") {
		return []string{"north", "south", "west"}
	}
	return []string{"head-office", "data-centre", "branch"}
}

// setUp builds the cluster, as `faxmeshd init` and `faxmeshd join` do, and starts the
// nodes.
func (s *env) setUp(ctx context.Context) error {
	s.phones = exchange.New(exchange.Config{Speed: s.opt.Speed, Observe: s.observeCall, Log: s.opt.Log})
	s.timeline.print("demo", "exchange", fmt.Sprintf("started a simulated telephone exchange at %g times real speed", s.opt.Speed), fields{"speed": s.opt.Speed})
	for _, site := range s.sites {
		if err := site.choosePorts(); err != nil {
			return err
		}
	}
	if err := errors.Join(s.openOffices(), s.openRecords()); err != nil {
		return err
	}
	for i, site := range s.sites {
		if err := s.initOrJoin(ctx, i, site); err != nil {
			return err
		}
		if err := s.start(ctx, site.name); err != nil {
			return err
		}
		s.timeline.print(site.name, "up", fmt.Sprintf("up: client port %s, cluster port %s (TCP and UDP), simulated lines %s", site.clientAddr, site.peerAddr, strings.Join(site.lines, " and ")),
			fields{"client_port": port(site.clientAddr), "cluster_port": port(site.peerAddr), "lines": site.lines})
	}
	s.work.Go(s.audit)
	return nil
}

// initOrJoin creates the cluster at site if i is 0, and otherwise joins site to the cluster.
func (s *env) initOrJoin(ctx context.Context, i int, site *site) error {
	if site.hasData() {
		return nil
	}
	options := s.options(site)
	if i == 0 {
		hash, err := passwords.Hash(passwordOf(admin))
		if err != nil {
			return err
		}
		options.Admin = create.Administrator{Name: admin, Hash: hash}
		return cluster.Init(site.dir, options)
	}
	token, err := s.token(ctx)
	if err != nil {
		return err
	}
	return cluster.Join(ctx, site.dir, token, s.sites[0].peerAddr, options)
}

// token requests a join token from the first node as the administrator.
func (s *env) token(ctx context.Context) (string, error) {
	adminClerk, err := logIn(ctx, s, admin, passwordOf(admin), s.sites[0].name)
	if err != nil {
		return "", err
	}
	token, err := adminClerk.client.NewToken(ctx, 1, 1)
	return token, errors.Join(err, adminClerk.client.Logout(ctx), adminClerk.close())
}

func (s *env) options(site *site) cluster.Options {
	return cluster.Options{
		Dir:        site.dir,
		Name:       site.name,
		Site:       site.title,
		PeerListen: site.peerAddr,
		ClientAddr: site.clientAddr,
		Network:    s.networkOf(site),
		Logger:     s.opt.Log,
	}
}

// start starts the named node, and waits until it has caught up with the cluster.
func (s *env) start(ctx context.Context, name string) error {
	site := s.site(name)
	if err := s.open(ctx, site); err != nil {
		return err
	}
	return s.waitCaughtUp(ctx, site.node)
}

// open starts a site's node and its modems.
func (s *env) open(ctx context.Context, site *site) error {
	config := node.Config{
		Cluster:      s.options(site),
		ClientListen: site.clientAddr,
		Web:          &node.Web{Listen: site.webAddr, SendDelay: 10 * time.Second},
		Station:      site.lines[0],
		Reading:      node.Reading{On: !s.opt.Once, Languages: []string{"eng"}},
		Retry:        queue.Policy{Minute: s.realTime(time.Minute)},
	}
	if !s.opt.scripted() {
		config.Demo = s
	}
	site.sockets = nil
	for i, number := range site.lines {
		m, socket, err := s.plug(ctx, number)
		if err != nil {
			return err
		}
		site.sockets = append(site.sockets, socket)
		config.Lines = append(config.Lines, node.Line{Name: fmt.Sprintf("LINE%d", i+1), Number: number, Kind: "simulated", Modem: m})
	}
	trunk, err := s.openTrunk(site.name)
	if err != nil {
		return err
	}
	config.Lines = append(config.Lines, trunk...)
	n, err := node.Open(ctx, config)
	if err != nil {
		return fmt.Errorf("start %s: %w", site.name, err)
	}
	site.swap(n)
	return nil
}

// realTime converts a duration on the simulated lines.
func (s *env) realTime(d time.Duration) time.Duration { return time.Duration(float64(d) / s.opt.Speed) }

// plug connects a simulated Class 1 modem to the exchange and opens it with the real
// driver. Closing the second result pulls the plug.
func (s *env) plug(ctx context.Context, number string) (modem.Modem, io.Closer, error) {
	port, err := s.phones.Plug(number)
	if err != nil {
		return nil, nil, err
	}
	phone, err := class1.Open(ctx, port, class1.Config{Speed: s.phones.Speed(), Log: s.opt.Log})
	if err != nil {
		return nil, nil, err
	}
	return modem.New(phone, modem.Options{Log: s.opt.Log}), port, nil
}

// waitCaughtUp waits until n has applied every Raft entry that the other nodes have.
func (s *env) waitCaughtUp(ctx context.Context, n *node.Node) error {
	var want uint64
	for _, site := range s.sites {
		if site.node != nil && site.node != n {
			applied, _ := site.node.Cluster().Ledger().Applied()
			want = max(want, applied)
		}
	}
	changed, stop := n.Cluster().Ledger().Watch()
	defer stop()
	for {
		if have, _ := n.Cluster().Ledger().Applied(); have >= want {
			return nil
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return fmt.Errorf("node %s did not catch up with the cluster: %w", n.Name(), ctx.Err())
		}
	}
}

// survivesAnyLoss reports whether each node counts at least three voters. The nodes that join become
// voters a few seconds later, and only while both are connected.
func (s *env) survivesAnyLoss() bool {
	for _, site := range s.sites {
		voters := 0
		for _, m := range site.node.Cluster().Members() {
			if m.Voter {
				voters++
			}
		}
		if voters < 3 {
			return false
		}
	}
	return true
}

// checkLedgers checks that nodes at the same Raft index have the same state hash.
func (s *env) checkLedgers() {
	index, chain := s.sites[0].node.Cluster().Ledger().Applied()
	for _, site := range s.sites[1:] {
		if i, c := site.node.Cluster().Ledger().Applied(); i == index {
			s.timeline.Check(c == chain, "the ledgers of %s and %s differ at command %d", s.sites[0].name, site.name, index)
		}
	}
}

func (s *env) observeCall(e exchange.Event) {
	if isOffice(e.Line) { // the tally covers these calls
		return
	}
	switch e.Stage {
	case exchange.Ringing:
		s.timeline.print(s.owner(e.Line), "ringing", fmt.Sprintf("line %s rings: %s's line %s is calling", e.Line, s.owner(e.From), e.From),
			fields{"line": e.Line, "from": e.From})
	case exchange.Answered:
		s.mu.Lock()
		s.answered = append(s.answered, call{e.From, e.Line})
		s.mu.Unlock()
		s.timeline.print(s.owner(e.Line), "answered", fmt.Sprintf("line %s answers", e.Line), fields{"line": e.Line, "from": e.From})
	}
}

func (s *env) calls() []call {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.answered)
}

// owner returns the name of the node with this telephone number.
func (s *env) owner(number string) string {
	for _, site := range s.sites {
		if slices.Contains(site.lines, number) {
			return site.name
		}
	}
	return "nobody"
}

// trust pins the cluster's CA on first use, as real clients do, and rejects any other.
func (s *env) trust(fingerprint string) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.pinned != "" && s.pinned != fingerprint {
		return fmt.Errorf("the cluster's CA certificate has changed: %s", fingerprint)
	}
	s.pinned = fingerprint
	return nil
}

// site returns the site of the named node, or nil.
func (s *env) site(name string) *site {
	for _, site := range s.sites {
		if site.name == name {
			return site
		}
	}
	return nil
}

func (s *env) clientAddr(name string) string { return s.site(name).clientAddr }

func (s *env) close() error {
	s.mu.Lock() // Control starts no further work
	s.cancel()
	s.mu.Unlock()
	s.work.Wait()
	for _, site := range s.sites {
		site.uplink.set(true) // lets the held connections end
	}
	var err error
	for _, c := range slices.Backward(s.clerks) {
		err = errors.Join(err, c.close())
	}
	for _, site := range slices.Backward(s.sites) {
		err = errors.Join(err, site.stop())
	}
	if s.phones != nil {
		err = errors.Join(err, s.phones.Close())
	}
	return err
}
