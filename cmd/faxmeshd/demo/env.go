package demo

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/class1"
	"github.com/faxmesh/faxmesh/modem/exchange"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/agreed"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

// admin is the demo's administrator.
const admin = "admin"

// passwordOf returns the password of a demo account. It need not be secret, because the
// demo listens only on loopback.
func passwordOf(account string) string { return account + " of the demo" }

// site is one of the demo's nodes.
type site struct {
	name       string
	dir        string
	lines      []string // telephone numbers
	clientPort int      // preferred; another is used if it is taken
	peerPort   int
	webPort    int    // likewise
	clientAddr string // actual address
	peerAddr   string
	webAddr    string
	sipPort    int
	sipAddr    string
	node       *node.Node // nil while it is stopped
}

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

	mu       sync.Mutex
	answered []call
	pinned   string // fingerprint of the cluster's CA
}

func newEnv(dir string, opt Options, timeline *Timeline) *env {
	s := &env{opt: opt, timeline: timeline}
	for i, name := range []string{"north", "south", "west"} {
		area := fmt.Sprintf("0%d0", 2+i)
		s.sites = append(s.sites, &site{
			name: name, dir: filepath.Join(dir, name),
			lines:      []string{area + "1", area + "2"},
			clientPort: 7488 + 100*i, peerPort: 7487 + 100*i, webPort: 7480 + 100*i, sipPort: 7460 + 100*i,
		})
	}
	return s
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
	return nil
}

// initOrJoin creates the cluster at site if i is 0, and otherwise joins site to the cluster.
func (s *env) initOrJoin(ctx context.Context, i int, site *site) error {
	if _, err := os.Stat(filepath.Join(site.dir, "cluster")); err == nil {
		return nil // left by an earlier demo
	}
	options := s.options(site)
	if i == 0 {
		hash, err := passwords.Hash(passwordOf(admin))
		if err != nil {
			return err
		}
		options.Admin = create.Administrator{Name: admin, Hash: hash}
		options.Settings = agreed.Initial()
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
	return cluster.Options{Dir: site.dir, Name: site.name, PeerListen: site.peerAddr, ClientAddr: site.clientAddr, Logger: s.opt.Log}
}

// start starts the named node and its modems, and waits until it has caught up with the
// cluster.
func (s *env) start(ctx context.Context, name string) error {
	site := s.site(name)
	config := node.Config{Cluster: s.options(site), ClientListen: site.clientAddr, Web: &node.Web{Listen: site.webAddr, SendDelay: 10 * time.Second}, Station: site.lines[0]}
	config.Reading = node.Reading{On: !s.opt.Once, Languages: []string{"eng"}}
	for i, number := range site.lines {
		m, err := s.plug(ctx, number)
		if err != nil {
			return err
		}
		config.Lines = append(config.Lines, node.Line{Name: fmt.Sprintf("LINE%d", i+1), Number: number, Kind: "simulated", Modem: m})
	}
	trunk, err := s.openTrunk(name)
	if err != nil {
		return err
	}
	config.Lines = append(config.Lines, trunk...)
	n, err := node.Open(ctx, config)
	if err != nil {
		return fmt.Errorf("start %s: %w", name, err)
	}
	site.node = n
	return s.waitCaughtUp(ctx, n)
}

// plug connects a simulated Class 1 modem to the exchange and opens it with the real
// driver.
func (s *env) plug(ctx context.Context, number string) (modem.Modem, error) {
	port, err := s.phones.Plug(number)
	if err != nil {
		return nil, err
	}
	phone, err := class1.Open(ctx, port, class1.Config{Speed: s.phones.Speed(), Log: s.opt.Log})
	if err != nil {
		return nil, err
	}
	return modem.New(phone, modem.Options{Log: s.opt.Log}), nil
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

// checkLedgers checks that nodes at the same Raft index have the same state hash.
func (s *env) checkLedgers() {
	index, chain := s.sites[0].node.Cluster().Ledger().Applied()
	for _, site := range s.sites[1:] {
		if i, c := site.node.Cluster().Ledger().Applied(); i == index {
			s.timeline.Check(c == chain, "the ledgers of %s and %s differ at command %d", s.sites[0].name, site.name, index)
		}
	}
}

// prepare creates the accounts, the dial plan and a route as the administrator.
func (s *env) prepare(ctx context.Context, adminClerk *clerk) error {
	for name, person := range map[string]string{"reception": "Priya Nair", "records": "Tom Becker", "doctor": "Dr Helen Okafor"} {
		err := adminClerk.client.AddAccount(ctx, name, passwordOf(name), fax.Individual)
		if err == nil {
			err = adminClerk.client.SetFullName(ctx, name, person)
		}
		if err != nil && fax.KindOf(err) != fax.Exists {
			return err
		}
	}
	for _, rule := range []fax.PlanRule{
		{Name: "west", Numbers: "04*", Lines: []string{"south/LINE1", "south/LINE2"}},
		{Name: "sip", Numbers: "05*", Lines: []string{"south/" + sipLine}},
		{Name: "others", Numbers: "*", Lines: []string{"north/LINE1", "north/LINE2", "south/LINE1", "south/LINE2", "west/LINE1", "west/LINE2"}},
	} {
		rule.Down, rule.Closed, rule.Busy = fax.Stay, fax.Stay, fax.Stay
		if err := adminClerk.client.PutPlanRule(ctx, rule); err != nil {
			return err
		}
	}
	if err := adminClerk.client.PutRoute(ctx, fax.Route{Number: faxNumber, Accounts: []string{"records"}}); err != nil {
		return err
	}
	if err := shareAddressBook(ctx, adminClerk.client); err != nil {
		return err
	}
	s.timeline.print("north", "rules", "admin creates the accounts reception, records and doctor; numbers starting with 04 are dialled from south, and those with 05 over its SIP trunk; faxes to 0401 go to records", nil)
	return nil
}

func (s *env) observeCall(e exchange.Event) {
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

func (s *env) site(name string) *site {
	return s.sites[slices.IndexFunc(s.sites, func(x *site) bool { return x.name == name })]
}

func (s *env) clientAddr(name string) string { return s.site(name).clientAddr }

func (s *env) stop(name string) error {
	site := s.site(name)
	n := site.node
	if n == nil {
		return nil
	}
	site.node = nil
	return n.Close()
}

func (s *env) close() error {
	var err error
	for _, c := range slices.Backward(s.clerks) {
		err = errors.Join(err, c.close())
	}
	for _, site := range slices.Backward(s.sites) {
		err = errors.Join(err, s.stop(site.name))
	}
	if s.phones != nil {
		err = errors.Join(err, s.phones.Close())
	}
	return err
}

func (s *env) printInstructions(out io.Writer, asJSON bool) {
	if asJSON {
		return
	}
	home := filepath.Join(os.TempDir(), "faxmesh-"+strings.ToLower(rand.Text()[:6]))
	program := clientProgram()
	fmt.Fprintf(out, `
The three nodes keep running. Sign in with a browser: %s
  name records, password %q
  name doctor, password %q
  name reception, password %q
Six invented papers are now arriving for records. Fill in the pharmacy's form and
fax it back, or hand it to doctor to be signed. If tesseract is installed,
search for Müller or 24.3.1961.

Or send a fax from another terminal:

  export FAXMESH_HOME=%s
  echo %q | %s login reception@%s --password-stdin
  echo "Hello from the demo" | %s send %s - --wait
  %s status

The administrator is admin (%q).
Press Ctrl-C here to stop the demo.
`, s.site("south").node.WebAddress(), passwordOf("records"), passwordOf("doctor"), passwordOf("reception"),
		home, passwordOf("reception"), program, s.clientAddr("south"), program, faxNumber, program, passwordOf(admin))
}

// clientProgram returns the command that runs faxmesh: the binary next to this one, or else
// go run if in the source tree.
func clientProgram() string {
	self, err := os.Executable()
	if err != nil {
		return "faxmesh"
	}
	beside := filepath.Join(filepath.Dir(self), "faxmesh"+filepath.Ext(self))
	if _, err := os.Stat(beside); err == nil {
		return beside
	}
	if _, err := os.Stat(filepath.Join("cmd", "faxmesh")); err == nil {
		return "go run ./cmd/faxmesh"
	}
	return "faxmesh"
}

// choosePorts picks free ports for a demo node, preferring the same ones each time: nodes
// cannot find each other if all restart on new addresses.
func (x *site) choosePorts() (err error) {
	if x.clientAddr, err = freeAddr(x.clientPort); err != nil {
		return err
	}
	if x.peerAddr, err = freeAddr(x.peerPort); err != nil {
		return err
	}
	if x.sipAddr, err = freeAddr(x.sipPort); err != nil {
		return err
	}
	x.webAddr, err = freeAddr(x.webPort)
	return err
}

// freeAddr returns a loopback address whose port is free for TCP and UDP, trying preferred
// and then steps of 1000 above it.
func freeAddr(preferred int) (string, error) {
	for port := preferred; port < preferred+20_000; port += 1000 {
		tcp, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			continue
		}
		udp, err := net.ListenPacket("udp", tcp.Addr().String())
		tcp.Close()
		if err == nil {
			udp.Close()
			return tcp.Addr().String(), nil
		}
	}
	return "", errors.New("cannot find a free port on 127.0.0.1")
}
