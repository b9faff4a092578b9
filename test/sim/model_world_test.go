package sim

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cluster/simnet"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/delivery"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/queue"
)

// A layout has the site of each node. Each site appears once before any is repeated.
type layout []string

var layouts = []layout{{"north", "south", "west", "north"}, {"north", "south"}, {"north"}, {"north", "south", "north"}, {"north", "south", "west"}}

func (l layout) sites() []string { return slices.Compact(slices.Sorted(slices.Values(l))) }

// String returns the number of nodes at each site, as in 2+1.
func (l layout) String() string {
	others := len(l.sites()) - 1
	return fmt.Sprint(len(l)-others) + strings.Repeat("+1", others)
}

// Raft's timeouts are longer than the defaults because idle time costs processor time.
var slowRaft = consensus.Timeouts{Heartbeat: 2 * time.Second, Election: 2 * time.Second, Lease: 2 * time.Second, Commit: time.Second}

// A host is the machine of one node.
type host struct {
	name, site, dir string
	spelling        string // replaces site in the node's file
	addr            netip.Addr
	node            *node.Node // nil while it is down
	lines           []*line
	relay           io.Closer // the site's mail server
	sessions        map[*person]*session
	applied         atomic.Pointer[settings.Values] // the settings that the node has loaded last
	holdQueue       bool                            // at the next start
	current         int                             // the last tick at which the node had all committed changes

	ownSite bool // keeps no copies for other sites
	disk    disk
}

func (h *host) port(n uint16) string { return netip.AddrPortFrom(h.addr, n).String() }

func (h *host) island() bool {
	_, alone := h.node.Cluster().Alone()
	return alone
}

// A world is the cluster, its surroundings and the oracle for one story.
type world struct {
	t     *testing.T
	begun time.Time
	step  int

	layout     layout
	webhook    *webhook
	pbx        *pbx // nil if the nodes have modems instead of a shared trunk
	net        *simnet.Network
	hosts      []*host // by position in layout
	machines   int     // hosts ever created
	cut        map[string]bool
	wholeSince time.Time // since when all nodes have been up and connected; zero if they are not
	folder     string    // shared by all nodes, for received faxes
	erases     bool      // the story ends with checkErased

	outages  outageLog
	gateways gateways
	store    node.ObjectStore
	settings settingsOracle

	// mu guards result and the parts of the oracle that calls and mails change.
	mu sync.Mutex
	result
	oracle
}

func newWorld(t *testing.T, l layout, k *webhook) *world {
	return &world{t: t, layout: l, webhook: k, begun: time.Now(), net: simnet.NewNetwork(), cut: map[string]bool{}, folder: t.TempDir(), store: initialStore(),
		result: result{faults: map[rule][]string{}, commands: map[string]bool{}, entered: map[string]bool{}}, oracle: newOracle()}
}

// tell adds a line to the story.
func (w *world) tell(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.told = append(w.told, fmt.Sprintf("%8s  ", time.Since(w.begun).Round(100*time.Millisecond))+fmt.Sprintf(format, args...))
}

// fault records that a rule is broken.
func (w *world) fault(r rule, format string, args ...any) {
	if !tolerated(r) {
		w.tell("FAULT: "+format, args...)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.faults[r] = append(w.faults[r], fmt.Sprintf(format, args...))
}

// abandoned is the panic that ends a story early.
type abandoned struct{}

// must ends the story if something fails that no fault can excuse.
func (w *world) must(what string, err error) {
	if err != nil {
		w.fault(keepsWorking, "cannot %s: %v", what, err)
		panic(abandoned{})
	}
}

// await retries try for up to limit, and then ends the story.
func (w *world) await(what string, limit time.Duration, try func() error) {
	w.must(what, w.retry(limit, try))
}

func (w *world) retry(limit time.Duration, try func() error) error {
	err := try()
	for end, pause := time.Now().Add(limit), time.Second; err != nil && time.Now().Before(end); pause = min(2*pause, 10*time.Second) {
		time.Sleep(pause)
		err = try()
	}
	return err
}

func (w *world) newHost(site string) *host {
	w.machines++
	// The web server uses plain HTTP on loopback addresses.
	return &host{name: fmt.Sprint(site, w.machines), site: site, dir: w.t.TempDir(), addr: netip.AddrFrom4([4]byte{127, 0, 1, byte(w.machines)})}
}

func (w *world) options(h *host) cluster.Options {
	log := slog.DiscardHandler
	if os.Getenv("FAXMESH_TEST_LOG") != "" {
		log = slog.NewTextHandler(os.Stderr, nil)
	}
	return cluster.Options{Dir: h.dir, Name: h.name, Site: cmp.Or(h.spelling, h.site), PeerListen: h.port(7487), PeerAdvertise: h.port(7487), ClientAddr: h.port(7488),
		Network: w.net.Host(h.addr), Storage: cluster.Storage{Plain: true, OwnSite: h.ownSite}, Timeouts: slowRaft, Logger: slog.New(log),
		BeforeWrite: h.disk.beforeWrite}
}

// start creates the cluster and its people.
func (w *world) start() {
	w.create()
	w.hire()
}

func (w *world) create() {
	h := w.newHost(w.layout[0])
	opt := w.options(h)
	hash, err := passwords.Hash(admin.password())
	w.must("hash a password", err)
	opt.Admin = create.Administrator{Name: admin.name, Hash: hash}
	opt.NodeSettings = firstSettings(w.layout)
	if w.pbx != nil {
		opt.NodeSettings = append(opt.NodeSettings, trunkSettings...)
	}
	w.must("create the cluster", cluster.Init(h.dir, opt))
	w.grow(h)
}

// grow starts the only node of a cluster and joins the others.
func (w *world) grow(first *host) {
	w.hosts = []*host{first}
	w.open(first)
	for _, site := range w.layout[1:] {
		w.hosts = append(w.hosts, w.join(w.newHost(site), first))
	}
	w.awaitVoters()
}

func (w *world) join(h, by *host) *host {
	w.await("join "+h.name, 2*time.Minute, func() error {
		token, err := by.node.Cluster().NewToken(w.t.Context(), admin.name, 1, time.Hour)
		if err != nil {
			return err
		}
		return cluster.Join(w.t.Context(), h.dir, token, by.port(7487), w.options(h))
	})
	w.open(h)
	return h
}

// awaitVoters waits until the voters are spread over the sites. Fewer than three nodes have one voter.
func (w *world) awaitVoters() {
	w.await("get a voter at each site", 10*time.Minute, func() error {
		var sites []string
		for _, m := range w.hosts[0].node.Cluster().Members() {
			if m.Voter {
				sites = append(sites, m.Site)
			}
		}
		if slices.Sort(sites); len(w.layout) > 2 && !slices.Equal(sites, slices.Sorted(slices.Values(w.layout[:3]))) {
			return fmt.Errorf("the voters are at %v", sites)
		}
		return nil
	})
	w.heal()
}

func (w *world) open(h *host) {
	if h.site == "north" && len(w.layout.sites()) == 3 { // a branch, which loses the leadership during the story
		w.net.DelayPackets(h.addr, 80*time.Millisecond)
	}
	network := w.net.Host(h.addr)
	cfg := w.load(h)
	cfg.ClientNetwork, cfg.Retry = network, queue.Policy{Minute: 5 * time.Second}
	cfg.OutFolders = []delivery.Folder{{Name: "archive", Dir: w.folder, TIFF: true}}
	w.addGateways(h, &cfg)
	cfg.Cluster.HoldQueue, h.holdQueue = h.holdQueue, false
	h.lines, h.sessions = nil, map[*person]*session{}
	for range trunkChannels {
		h.lines = append(h.lines, &line{w: w, host: h, rings: make(chan *arrival), dead: make(chan struct{})})
	}
	for i := 0; i < 2 && w.pbx == nil; i++ {
		cfg.Lines = append(cfg.Lines, node.Line{Name: fmt.Sprint("line", i+1), Number: fmt.Sprintf("+493090%02d%d", h.addr.As4()[3], i), Kind: "simulated", Modem: h.lines[i]})
	}
	var err error
	h.relay, err = w.openRelay(network, h.port(25))
	w.must("start a mail server", err)
	h.node, err = node.Open(w.t.Context(), cfg)
	w.must("start "+h.name, err)
}

// stop closes a node gracefully.
func (w *world) stop(h *host) {
	for _, s := range h.sessions {
		s.close()
	}
	_ = h.node.Close() // fails without a quorum
	h.node = nil
	h.relay.Close()
	w.noteCommands(h)
}

func (w *world) up() []*host {
	return slices.DeleteFunc(slices.Clone(w.hosts), func(h *host) bool { return h.node == nil })
}

func (w *world) close() {
	for _, h := range w.up() {
		w.stop(h)
	}
	time.Sleep(time.Minute) // for goroutines that memberlist does not wait for
}

// partition applies w.cut to the network, and also isolates the given hosts.
func (w *world) partition(isolated ...*host) {
	groups := map[string][]netip.Addr{}
	for _, h := range w.hosts {
		if slices.Contains(isolated, h) {
			groups[h.name] = append(groups[h.name], h.addr)
		} else if w.cut[h.site] {
			groups[h.site] = append(groups[h.site], h.addr)
		}
	}
	var all [][]netip.Addr
	for _, g := range groups {
		all = append(all, g)
	}
	w.net.Cut(all...)
	w.outages.notePartition(w.hosts, all)
	if w.pbx != nil {
		w.pbx.connect(w.hosts, w.reachesPBX)
	}
}

// disturb must precede every fault. It records which changes and pages are safe by then.
func (w *world) disturb() {
	for _, h := range w.up() {
		w.probe(h)
	}
	w.noteReplicated(w.wholeSince)
	w.wholeSince, w.lastFault = time.Time{}, time.Now()
}

// crash cuts the power of the hosts. Each keeps the files that it had at that instant.
func (w *world) crash(hosts ...*host) {
	w.disturb()
	synctest.Wait()
	disks := map[*host]string{}
	for _, h := range hosts {
		disks[h] = w.t.TempDir()
		w.must("copy a disk", copyDir(h.dir, disks[h]))
	}
	w.partition(hosts...)
	for _, h := range hosts {
		for _, l := range h.lines {
			close(l.dead)
		}
		h.relay.Close()
		w.net.Reset(h.addr)
	}
	for _, h := range hosts {
		w.stop(h)
		w.must("remove a disk", os.RemoveAll(h.dir))
		h.dir = disks[h]
	}
	for _, h := range hosts {
		w.net.Reset(h.addr)
	}
	w.partition()
}

func copyDir(from, to string) error {
	return filepath.WalkDir(from, func(path string, d fs.DirEntry, err error) error {
		target := filepath.Join(to, path[len(from):])
		if err != nil || d.IsDir() {
			return cmp.Or(err, os.MkdirAll(target, 0o700))
		}
		data, err := os.ReadFile(path)
		return cmp.Or(err, os.WriteFile(target, data, 0o600))
	})
}

// probe reports whether the node has a quorum and all committed changes, and informs the oracle.
func (w *world) probe(h *host) bool {
	if h.island() {
		return false
	}
	ctx, cancel := context.WithTimeout(w.t.Context(), 100*time.Millisecond)
	defer cancel()
	if h.node.Cluster().Fresh(ctx) != nil {
		return false
	}
	w.noteCurrent(h)
	return true
}

// heal reconnects and starts all nodes, and waits until they have merged their changes.
func (w *world) heal() {
	w.mend(step{})
	for _, h := range w.hosts {
		if h.node == nil {
			w.restart(h)
		}
	}
	w.await("heal the cluster", 5*time.Minute, func() error {
		w.supervise()
		for _, h := range slices.Concat(w.hosts, w.hosts) { // the second round fetches what the first merged
			if !w.probe(h) {
				return fmt.Errorf("%s has no quorum", h.name)
			}
		}
		return nil
	})
	if w.wholeSince.IsZero() {
		w.wholeSince = time.Now()
	}
}

// settle heals the cluster and allows time for gossip and for requests whose outcome is unknown.
func (w *world) settle() {
	w.heal()
	time.Sleep(40 * time.Second)
	w.heal()
	w.checkRegistrations()
	w.noteSettled()
}

func (w *world) cutSite(s step) {
	site := pick(w.layout.sites(), s.where)
	if len(w.hosts) == 1 || w.cut[site] || len(w.cut) > 0 && s.how%4 != 0 { // usually one side keeps the quorum
		return
	}
	w.disturb()
	w.cut[site] = true
	w.partition()
	w.tell("%s is cut off", site)
	if s.how%3 != 0 {
		time.Sleep(15 * time.Second) // until its nodes are islands
		w.checkRegistrations()
	}
}

func (w *world) mend(s step) {
	if len(w.cut) > 0 {
		clear(w.cut)
		w.partition()
		w.tell("all sites are connected")
	}
	if s.how%3 == 1 {
		w.heal()
	}
}

func (w *world) crashNode(s step) {
	up := w.up()
	h := pick(up, s.where)
	w.tell("%s crashes", h.name)
	if w.crash(h); len(up) <= (len(w.hosts)+1)/2 { // people need somewhere to work
		w.restart(h)
	}
}

func (w *world) restartNode(s step) {
	if down := slices.DeleteFunc(slices.Clone(w.hosts), func(h *host) bool { return h.node != nil }); len(down) > 0 {
		w.restart(pick(down, s.where))
	}
}

func (w *world) restart(h *host) {
	w.tell("%s starts", h.name)
	w.open(h)
}

// loseSite takes away the nodes of a site. The administrator removes them, or recovers the cluster
// if they had the quorum, and then joins new machines, or the old ones with --fresh.
func (w *world) loseSite(s step) {
	sites := w.layout.sites()
	if len(sites) == 1 {
		return
	}
	site, lose, hasQuorum := pick(sites, s.where), w.removeSite, false
	if len(sites) == 2 {
		w.heal()
		if hasQuorum = len(w.at(site)) == 2 || len(w.hosts) == 2 && w.at(site)[0].node.Cluster().IsLeader(); hasQuorum {
			lose = w.recoverFrom
		}
	}
	lost := lose(site, s)
	survivor := w.hosts[0]
	for i, at := range w.layout {
		if at != site {
			continue
		}
		h := w.newHost(site)
		if s.which%2 == 1 {
			w.tell("the machine of %s joins again as %s", lost[0].name, h.name)
			h.dir, lost = lost[0].dir, lost[1:]
			_, err := datadir.Retire(h.dir)
			w.must("move the old data aside", err)
		}
		w.hosts = slices.Insert(w.hosts, i, w.join(h, survivor))
	}
	w.wholeSince = time.Time{}
	w.awaitVoters()
	w.review(hasQuorum)
}

// destroy takes the nodes of a site out of the world, and returns them.
func (w *world) destroy(site string) []*host {
	lost := w.at(site)
	w.tell("%s is lost for good", site)
	w.crash(slices.DeleteFunc(slices.Clone(lost), func(h *host) bool { return h.node == nil })...)
	w.noteLost(lost)
	w.hosts = slices.DeleteFunc(w.hosts, func(h *host) bool { return h.site == site })
	return lost
}

// removeSite loses a site that the quorum does not need, usually after some new faxes.
func (w *world) removeSite(site string, s step) (lost []*host) {
	if s.how%3 != 0 {
		w.settle()
		for i := range 4 {
			w.send(step{who: s.who + i, where: i, how: s.how + i})
			w.receive(step{who: s.who + i, where: i})
		}
		time.Sleep(30 * time.Second)
	}
	lost = w.destroy(site)
	w.heal()
	for _, h := range lost {
		w.await("remove "+h.name, 5*time.Minute, func() error {
			_, err := w.hosts[0].node.Cluster().Remover().Remove(w.t.Context(), leave.RemoveOrder{Node: h.name, Force: true})
			return err
		})
	}
	return lost
}

// backUpAndRestore makes a backup, lets people work on, loses all nodes and restores the backup.
func (w *world) backUpAndRestore(s step) {
	w.settle()
	h := pick(w.hosts, s.where)
	source, err := control.ReachOver(w.net.Host(h.addr), h.dir, h.port(7487))
	w.must("reach "+h.name, err)
	var file bytes.Buffer
	point := w.noteBackup()
	_, err = backup.Fetch(w.t.Context(), source, backup.Order{Documents: true}, &file, func(backup.Progress) {})
	source.Close()
	w.must("make a backup", err)
	w.tell("%s makes a backup", h.name)
	w.work(s, w.send, w.receive, w.forward, w.direct, w.deleteReceived, w.replaceAccount)
	w.tell("all nodes are lost, and the backup is restored")
	w.crash(w.hosts...)
	w.noteRestored(point)
	h = w.newHost(w.layout[0])
	_, err = create.Restore(w.t.Context(), &file, w.options(h).Node(), false)
	w.must("restore the backup", err)
	w.grow(h)
	w.review(true)
}

// pick returns an element of a list that is not empty.
func pick[T any](list []T, n int) T { return list[n%len(list)] }

// recent is like pick, but counts from the end.
func recent[T any](list []T, n int) T { return list[len(list)-1-n%len(list)] }
