package node

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/simnet"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/class1"
	"github.com/faxmesh/faxmesh/modem/exchange"
	"github.com/faxmesh/faxmesh/modem/t4"
	"github.com/faxmesh/faxmesh/modem/tiff"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
	"github.com/faxmesh/faxmesh/node/ids"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/pdftest"
	"github.com/faxmesh/faxmesh/node/lines"
	"github.com/faxmesh/faxmesh/node/queue"
	"github.com/faxmesh/faxmesh/test/ground"
)

const (
	password = "a good password"
	speed    = 60 // of the simulated lines

	// cheapHash is a hash of the test password with minimal cost.
	cheapHash = "$argon2id$v=19$m=64,t=1,p=1$c2FsdCBvZiB0aGUgdGVzdHM$FfiPmCahvRdSjbUQK5am3E3x9HARdMrSgMTh0b+m2Wo"
)

// testCluster is three servers in one process with simulated lines: 01… at north, 02…
// at south, 03… at west.
type testCluster struct {
	t     *testing.T
	x     *exchange.Exchange
	nodes map[string]*Node
	dirs  map[string]string
	peer  map[string]string // addresses of the cluster ports
	log   io.Writer
	after time.Duration // time without a leader before a node becomes an island
	seats desk.Seating
	alter func(name string, c *Config) // optional; edits a node's Config before Open
	place func(name string) string     // optional; returns a node's directory
	speed float64                      // of the simulated lines; 0 means the constant speed
	net   *simnet.Network              // set in virtual time
	lone  bool                         // start only north
}

var names = []string{"north", "south", "west"}

// branchNames are further nodes, which a test may join.
var (
	branchNames = []string{"aldwick", "bexley", "catford", "dalston"}
	allNames    = slices.Concat(names, branchNames)
)

// inVirtualTime runs a test in virtual time on a simulated network, so that it never waits
// and does not depend on the machine's speed.
func inVirtualTime(t *testing.T, as testCluster, test func(t *testing.T, w *testCluster)) {
	t.Helper()
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		t.Cleanup(func() { time.Sleep(time.Minute) }) // memberlist does not wait for all its goroutines
		as.net = simnet.NewNetwork()
		test(t, startCluster(t, as))
	})
}

// startRealCluster starts nodes in real time on the machine's network.
func startRealCluster(t *testing.T) *testCluster {
	t.Helper()
	return startCluster(t, testCluster{speed: speed / 6}) // slow enough for a busy machine to meet modem timers
}

// host returns the network of the named node, or that of the clients for "".
func (w *testCluster) host(name string) (network cluster.Network, ip string) {
	if w.net == nil {
		return cluster.Machine{}, ground.Address(w.t, "nodes")
	}
	at := netip.AddrFrom4([4]byte{127, 0, 1, byte(2 + slices.Index(allNames, name))})
	return w.net.Host(at), at.String()
}

// startCluster starts nodes with the options in as.
func startCluster(t *testing.T, as testCluster) *testCluster {
	t.Helper()
	x := exchange.New(exchange.Config{Speed: cmp.Or(as.speed, speed)})
	t.Cleanup(func() { x.Close() })
	x.Reserve("0399", exchange.AlwaysBusy)
	w := &testCluster{t: t, x: x, nodes: map[string]*Node{}, dirs: map[string]string{}, peer: map[string]string{}, log: io.Discard, after: as.after, seats: as.seats, alter: as.alter, net: as.net}
	if os.Getenv("FAXMESH_TEST_LOG") != "" {
		w.log = os.Stderr // not t.Output: memberlist may log after the test
	}
	if as.place == nil {
		as.place = func(string) string { return t.TempDir() }
	}
	for _, name := range names {
		w.dirs[name] = as.place(name)
	}
	if err := cluster.Init(w.dirs["north"], cluster.Options{Name: "north", Admin: create.Administrator{Name: "admin", Hash: cheapHash}}); err != nil {
		t.Fatal(err)
	}
	if w.open("north"); as.lone {
		waitFor(t, "north leads", w.nodes["north"].cluster.Leads)
		return w
	}
	token, err := w.nodes["north"].Cluster().NewToken(testContext(t), "admin", 2, time.Hour)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range names[1:] {
		network, _ := w.host(name)
		if err := cluster.Join(testContext(t), w.dirs[name], token, w.peer["north"], cluster.Options{Name: name, Network: network}); err != nil {
			t.Fatal(err)
		}
		w.open(name)
	}
	w.settle()
	return w
}

// settle waits until all nodes are voters and see all lines.
func (w *testCluster) settle() {
	w.t.Helper()
	waitFor(w.t, "the nodes know one another", func() bool {
		for _, n := range w.nodes {
			voters := 0
			for _, m := range n.Cluster().Members() {
				if m.Voter && m.Alive {
					voters++
				}
			}
			if voters != len(names) || len(n.Cluster().Presence().Lines()) != 2*len(names) {
				return false
			}
		}
		return true
	})
}

func testContext(t *testing.T) context.Context {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	t.Cleanup(cancel)
	return ctx
}

func (w *testCluster) plug(number string) modem.Modem {
	w.t.Helper()
	port, err := w.x.Plug(number)
	if err != nil {
		w.t.Fatal(err)
	}
	phone, err := class1.Open(testContext(w.t), port, class1.Config{Speed: w.x.Speed(), CallerWait: -1})
	if err != nil {
		w.t.Fatal(err)
	}
	// At this speed T.30's timers last milliseconds: too short for JBIG under the race detector.
	return modem.New(phone, modem.Options{NoJBIG: true})
}

func (w *testCluster) open(name string) {
	w.t.Helper()
	network, ip := w.host(name)
	listen := cmp.Or(w.peer[name], ip+":0")
	prefix := fmt.Sprintf("0%d0", slices.Index(allNames, name)+1)
	cfg := Config{
		Cluster: cluster.Options{Dir: w.dirs[name], Name: name, PeerListen: listen, Network: network, IslandAfter: w.after,
			Logger: slog.New(slog.NewTextHandler(w.log, &slog.HandlerOptions{Level: slog.LevelDebug}))},
		ClientListen:  ip + ":0",
		ClientNetwork: network,
		Station:       "+" + prefix,
		Lines: []Line{{Name: name + "-1", Number: prefix + "1", Kind: "simulated", Modem: w.plug(prefix + "1")},
			{Name: name + "-2", Number: prefix + "2", Kind: "simulated", Modem: w.plug(prefix + "2")}},
		Retry:   queue.Policy{Minute: 200 * time.Millisecond},
		Seating: w.seats,
	}
	if w.alter != nil {
		w.alter(name, &cfg)
	}
	if err := pdftest.Share(w.dirs[name]); err != nil {
		w.t.Fatal(err)
	}
	n, err := Open(testContext(w.t), cfg)
	if err != nil {
		w.t.Fatal(err)
	}
	w.nodes[name], w.peer[name] = n, n.PeerAddr().String()
	w.t.Cleanup(func() {
		if err := n.Close(); err != nil {
			w.t.Error(err)
		}
	})
}

// dial connects to a node, with a notification port.
func (w *testCluster) dial(node string) *clientlib.Client {
	w.t.Helper()
	var l *clientlib.Listener
	var err error
	if network, ip := w.host(""); w.net == nil {
		l, err = clientlib.Listen(settings.NotifyPort{Low: 1500, High: 20000})
	} else if port, failed := network.Listen(ip + ":0"); failed != nil {
		err = failed
	} else {
		l, err = clientlib.ListenOn(port)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	c, err := w.connect(w.nodes[node].ClientAddr().String(), clientlib.Options{OnFirstUse: func(string) error { return nil }, Listener: l})
	if err != nil {
		w.t.Fatal(err)
	}
	w.t.Cleanup(func() { c.Close() })
	return c
}

// connect connects to a client port.
func (w *testCluster) connect(addr string, options clientlib.Options) (*clientlib.Client, error) {
	network, _ := w.host("")
	options.Dial, options.Program = network.Dial, "test"
	return clientlib.Dial(testContext(w.t), []string{addr}, options)
}

func (w *testCluster) login(node, account string) *clientlib.Client {
	w.t.Helper()
	c := w.dial(node)
	if _, err := c.Login(testContext(w.t), account, password); err != nil {
		w.t.Fatal(err)
	}
	return c
}

// must fails the test if err is not nil.
func must[T any](v T, err error) func(t *testing.T) T {
	return func(t *testing.T) T {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
		return v
	}
}

// until reads events, checking their order, up to one of the given kind, and returns them
// all.
func until(t *testing.T, c *clientlib.Client, id string, kind fax.EventKind) (all []clientlib.Delivery) {
	t.Helper()
	timeout := time.After(2 * time.Minute)
	for {
		select {
		case d, open := <-c.Events():
			if !open {
				t.Fatalf("no more events: %v", c.Err())
			}
			if n := len(all); n > 0 && d.Event.Seq != all[n-1].Event.Seq+1 {
				t.Errorf("event %d follows %d", d.Event.Seq, all[n-1].Event.Seq)
			}
			all = append(all, d)
			if d.Event.Kind == kind && (id == "" || d.Event.Fax == id) {
				return all
			}
		case <-timeout:
			t.Fatalf("no event %q; there were %+v", kind, all)
		}
	}
}

// text returns a text document with the given number of pages.
func text(pages int) string {
	var b strings.Builder
	for i := range pages {
		if i > 0 {
			b.WriteByte('\f')
		}
		fmt.Fprintf(&b, "Referral, page %d\n\nThe quick brown fox jumps over the lazy dog.\n", i+1)
	}
	return b.String()
}

func send(t *testing.T, c *clientlib.Client, number string, pages int) fax.Job {
	t.Helper()
	doc := text(pages)
	return must(c.Submit(testContext(t), fax.Order{Number: number, Title: "referral"}, strings.NewReader(doc), int64(len(doc)), nil))(t)
}

func fetch(t *testing.T, c *clientlib.Client, id string) []*t4.Bitmap {
	t.Helper()
	var b bytes.Buffer
	must(c.Fetch(testContext(t), id, &b))(t)
	f := must(tiff.Open(bytes.NewReader(b.Bytes()), int64(b.Len())))(t)
	var pages []*t4.Bitmap
	for i := range f.Len() {
		p, _, err := f.Page(i)
		if err != nil {
			t.Fatal(err)
		}
		pages = append(pages, p)
	}
	return pages
}

// TestCluster is an end-to-end test. Its subtests run in order on the same three servers.
func TestCluster(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		w.addAccounts()
		for _, part := range []struct {
			name string
			is   func(t *testing.T)
		}{
			{"a fax crosses the cluster", w.crossSite},
			{"its receipt", w.receipt},
			{"its dialogue", w.callLog},
			{"busy, then cancelled in the queue", w.busy},
			{"cancelled on the line", w.cancelled},
			{"logged out for good", w.loggedOut},
			{"the next of a name", w.reusedName},
			{"bad documents", w.badDocuments},
			{"spool recovery after a crash", w.spool},
			{"neglected faxes", w.neglected},
			{"the people of a directory", w.directory},
			{"a number is tested", w.numberTest},
			{"client failover", w.failover},
		} {
			t.Log(part.name)
			part.is(t)
		}
	})
}

// TestRealCluster repeats the basics with the real clock and real sockets. It is not parallel:
// tests in virtual time never wait, and would starve its nodes until they lose their quorum.
func TestRealCluster(t *testing.T) {
	ground.Long(t)
	w := startRealCluster(t)
	w.addAccounts()
	w.crossSite(t)
}

// addAccounts creates the accounts, dial rules and routes.
func (w *testCluster) addAccounts() {
	w.t.Helper()
	admin := w.login("north", "admin")
	for _, name := range []string{"reception", "records"} {
		if err := admin.AddAccount(testContext(w.t), name, password, fax.Individual); err != nil {
			w.t.Fatal(err)
		}
	}
	if err := errors.Join(
		admin.PutDialRule(testContext(w.t), fax.DialRule{Prefix: "03", Node: "south"}),
		admin.PutRoute(testContext(w.t), fax.Route{Number: "0301", Accounts: []string{"records"}}),
	); err != nil {
		w.t.Fatal(err)
	}
}

func (w *testCluster) crossSite(t *testing.T) {
	reception, records := w.login("north", "reception"), w.login("south", "records")
	job := send(t, reception, "0301", 2)
	if job.Fax.Pages != 2 {
		t.Fatalf("job = %+v", job)
	}
	seen := until(t, reception, job.ID, fax.EventSent)
	var kinds []fax.EventKind
	for _, d := range seen {
		if kinds = append(kinds, d.Event.Kind); d.Event.Kind != fax.EventQueued && d.Event.Node != "south" {
			t.Errorf("%s was done by %s, want south", d.Event.Kind, d.Event.Node)
		}
		if w.net == nil && d.Via == clientlib.ViaCatchUp && d.Event.Kind != fax.EventSent {
			continue // in real time south's callback may overtake north's, causing a catch-up
		}
		if d.Node != d.Event.Node || d.Via != clientlib.ViaCallback {
			t.Errorf("%s of %s came from %s by %s, want a callback by the node itself", d.Event.Kind, d.Event.Node, d.Node, d.Via)
		}
	}
	if kinds = slices.Compact(kinds); !slices.Equal(kinds, []fax.EventKind{fax.EventQueued, fax.EventDialing, fax.EventPage, fax.EventSent}) {
		t.Errorf("told %q", kinds)
	}
	got := until(t, records, "", fax.EventReceived)
	in := got[len(got)-1]
	if len(got) != 1 || in.Node != "west" || in.Event.Node != "west" || in.Via != clientlib.ViaCallback || in.Event.Pages != 2 {
		t.Errorf("records received %+v", got)
	}
	sent, received := fetch(t, reception, job.ID), fetch(t, records, in.Event.Fax)
	if len(sent) != 2 || len(received) != 2 {
		t.Fatalf("%d pages sent, %d received", len(sent), len(received))
	}
	for i := range sent {
		if sent[i].Width != received[i].Width || sent[i].Height != received[i].Height || !bytes.Equal(sent[i].Pix, received[i].Pix) {
			t.Errorf("page %d differs", i+1)
		}
	}
	if j := must(reception.Job(testContext(t), job.ID))(t); j.State != fax.Done || j.Tries != 1 || j.Last.Node != "south" || j.Confirmed != 2 {
		t.Errorf("job = %+v, last %+v", j, j.Last)
	}
	if text, ok := w.nodes["south"].Transcript(job.ID); !ok || !strings.Contains(text, "DIS") {
		t.Errorf("transcript %q", text)
	}
	if _, err := records.Job(testContext(t), job.ID); fax.KindOf(err) != fax.NotFound {
		t.Errorf("records sees reception's job: %v", err)
	}
}

func (w *testCluster) busy(t *testing.T) {
	c := w.login("west", "reception")
	job := send(t, c, "0399", 1)
	until(t, c, job.ID, fax.EventRetry)
	seen := until(t, c, job.ID, fax.EventRetry)
	if last := seen[len(seen)-1]; !strings.Contains(last.Event.Text, "busy") {
		t.Errorf("told %+v", last)
	}
	if err := func() error {
		_, err := c.Direct(testContext(t), job.ID, fax.Cancelled)
		return err
	}(); err != nil {
		t.Fatal(err)
	}
	until(t, c, job.ID, fax.EventCancelled)
	if j := must(c.Job(testContext(t), job.ID))(t); j.State != fax.Cancelled || j.Tries < 2 {
		t.Errorf("job = %+v", j)
	}
}

func (w *testCluster) cancelled(t *testing.T) {
	c := w.login("south", "reception")
	job := send(t, c, "0302", 30)
	until(t, c, job.ID, fax.EventPage)
	must(c.Direct(testContext(t), job.ID, fax.Cancelled))(t)
	until(t, c, job.ID, fax.EventCancelled)
	if j := must(c.Job(testContext(t), job.ID))(t); j.State != fax.Cancelled || j.Confirmed < 1 || j.Confirmed == 30 || j.Tries != 1 {
		t.Errorf("job = %+v", j)
	}
	// The receiving line notices at once and does not wait for another page.
	left := time.Now()
	waitFor(t, "the receiving line is free", func() bool {
		return slices.ContainsFunc(w.nodes["west"].Cluster().Presence().Lines(), func(l fax.LineState) bool {
			return l.Number == "0302" && l.State == lines.Free
		})
	})
	if took := time.Since(left); took > 5*time.Second {
		t.Errorf("the receiving line was busy for %v more", took)
	}
	// The confirmed pages are filed, unrouted, for manual assignment.
	admin := w.login("north", "admin")
	waitFor(t, "the part that was received is filed", func() bool {
		in := must(admin.Inbox(testContext(t), 0))(t)
		return len(in) > 0 && in[0].Called == "0302" && in[0].Fax.Pages >= 1 && in[0].Status != 0
	})
}

// loggedOut checks that a logout at one node ends the session at all nodes.
func (w *testCluster) loggedOut(t *testing.T) {
	c := w.login("north", "reception")
	token := c.Session().Token
	other := w.dial("south")
	again := must(other.Resume(testContext(t), token))(t)
	if again.ID != c.Session().ID {
		t.Fatalf("another session: %s, %s", again.ID, c.Session().ID)
	}
	must(c.Jobs(testContext(t), fax.JobFilter{}))(t)
	if err := other.Logout(testContext(t)); err != nil {
		t.Fatal(err)
	}
	// A quorum has the logout now; the third node follows shortly.
	for _, name := range names {
		for _, old := range []string{token, again.Token} {
			waitFor(t, "the session has ended at "+name, func() bool {
				_, err := w.dial(name).Resume(testContext(t), old)
				if err != nil && fax.KindOf(err) != fax.BadLogin {
					t.Fatal(err)
				}
				return err != nil
			})
		}
	}
	if _, err := c.Jobs(testContext(t), fax.JobFilter{}); fax.KindOf(err) != fax.BadLogin {
		t.Errorf("a connection that was open: %v", err)
	}
}

// reusedName checks that a new account with a deleted account's name sees none of its
// faxes, and that its events do not reach the old sessions.
func (w *testCluster) reusedName(t *testing.T) {
	admin := w.login("north", "admin")
	add := func() {
		t.Helper()
		if err := admin.AddAccount(testContext(t), "temp", password, fax.Individual); err != nil {
			t.Fatal(err)
		}
	}
	add()
	first := w.login("south", "temp")
	job := send(t, first, "0301", 1)
	until(t, first, job.ID, fax.EventSent)
	if err := admin.DropAccount(testContext(t), "temp"); err != nil {
		t.Fatal(err)
	}
	add()
	second := w.login("south", "temp")
	jobs, in := must(second.Jobs(testContext(t), fax.JobFilter{}))(t), must(second.Inbox(testContext(t), 0))(t)
	if len(jobs) != 0 || len(in) != 0 {
		t.Errorf("the second sees %+v, %+v", jobs, in)
	}
	if _, err := second.Job(testContext(t), job.ID); fax.KindOf(err) != fax.NotFound {
		t.Errorf("the first one's job: %v", err)
	}
	if all := must(admin.Jobs(testContext(t), fax.JobFilter{All: true}))(t); !slices.ContainsFunc(all, func(j fax.Job) bool { return j.ID == job.ID }) {
		t.Error("the administrator does not see the job any more")
	}
	until(t, second, send(t, second, "0301", 1).ID, fax.EventSent)
	for {
		select {
		case d, open := <-first.Events():
			if !open {
				return
			}
			if d.Event.Fax != job.ID {
				t.Errorf("the first is told of the second's fax: %+v", d)
			}
		default:
			return
		}
	}
}

func (w *testCluster) badDocuments(t *testing.T) {
	c := w.login("north", "reception")
	for doc, kind := range map[string]fax.Kind{"": fax.Invalid, "%PDF-1.7 ": fax.Invalid, "II*\x00\xff\xff\xff\xff": fax.Invalid} {
		_, err := c.Submit(testContext(t), fax.Order{Number: "0301"}, strings.NewReader(doc), int64(len(doc)), nil)
		if err == nil || fax.KindOf(err) != kind {
			t.Errorf("%q: %v, want an error of kind %v", doc, err, kind)
		}
	}
}

// spool checks that a server that crashed after confirming a page files the page on
// restart.
func (w *testCluster) spool(t *testing.T) {
	seal := w.nodes["west"].Cluster().Blobs().AtRest // otherwise an earlier interrupted fax would be unreadable and set aside
	if err := w.nodes["west"].Close(); err != nil {
		t.Fatal(err)
	}
	image := t4.NewBitmap(1728, 100)
	image.Pix[7] = 0xA5
	stored := make(chan error, 1)
	dead, err := lines.Open(lines.Config{Node: "west", Dir: w.dirs["west"], NewID: func() string { return ids.New(time.Now()) },
		Lines:   []lines.Line{{Name: "west-1", Number: "0301", Modem: &ringing{image: image, stored: stored}}},
		Publish: func(fax.LineState) {}, Seal: seal, Log: slog.New(slog.DiscardHandler),
		Deliver: func(context.Context, fax.ReceivedFax, modem.Pages) error { return errors.New("about to die") }})
	if err != nil {
		t.Fatal(err)
	}
	if err := <-stored; err != nil {
		t.Fatal(err)
	}
	dead.Close()
	records := w.login("south", "records")
	w.open("west")
	// An earlier interrupted fax may be reported first. If this one never is, until fails.
	for {
		seen := until(t, records, "", fax.EventReceived)
		id := seen[len(seen)-1].Event.Fax
		// South may not have noticed yet that west is back.
		waitFor(t, "the page can be fetched", func() bool {
			_, err := records.Fetch(testContext(t), id, io.Discard)
			return err == nil
		})
		if pages := fetch(t, records, id); len(pages) == 1 && bytes.Equal(pages[0].Pix, image.Pix) {
			break
		}
	}
	if left := must(filepath.Glob(filepath.Join(w.dirs["west"], "spool", "*")))(t); len(left) != 0 {
		waitFor(t, "the spool is empty", func() bool {
			left, _ := filepath.Glob(filepath.Join(w.dirs["west"], "spool", "*"))
			return len(left) == 0
		})
	}
}

// ringing is a modem that receives one call with one page.
type ringing struct {
	image  *t4.Bitmap
	stored chan error
	rung   bool
}

func (r *ringing) WaitRing(ctx context.Context) (modem.Ring, error) {
	if !r.rung {
		r.rung = true
		return modem.Ring{}, nil
	}
	<-ctx.Done()
	return modem.Ring{}, ctx.Err()
}

func (r *ringing) Receive(ctx context.Context, in modem.Incoming) modem.Report {
	r.stored <- in.Store(ctx, modem.ReceivedPage{Image: r.image, Resolution: t4.Fine})
	return modem.Report{Pages: 1}
}

func (r *ringing) Send(context.Context, modem.Outgoing) modem.Report { return modem.Report{} }
func (r *ringing) Reset(context.Context) error                       { return nil }
func (r *ringing) Close() error                                      { return nil }

// failover checks that a client keeps its session and can send a fax after its node stops.
func (w *testCluster) failover(t *testing.T) {
	c := w.login("north", "reception")
	session := c.Session().ID
	if err := errors.Join(w.nodes["north"].Close(), w.nodes["north"].Close()); err != nil {
		t.Fatal(err)
	}
	var job fax.Job
	waitFor(t, "a job is taken elsewhere", func() bool {
		var err error
		doc := text(1)
		job, err = c.Submit(testContext(t), fax.Order{Number: "0301"}, strings.NewReader(doc), int64(len(doc)), nil)
		return err == nil
	})
	if c.Session().ID != session || c.Node() == "north" {
		t.Errorf("session %s at %s, was %s", c.Session().ID, c.Node(), session)
	}
	seen := until(t, c, job.ID, fax.EventSent)
	if last := seen[len(seen)-1]; last.Node != "south" {
		t.Errorf("told by %s", last.Node)
	}
	if _, err := w.nodes["south"].control.CallLog(testContext(t), "north", job.ID); fax.KindOf(err) != fax.Unavailable || !strings.Contains(err.Error(), "node north") {
		t.Errorf("the call log of a stopped node: %v", err)
	}
}

func waitFor(t *testing.T, what string, is func() bool) {
	t.Helper()
	for deadline := time.Now().Add(2 * time.Minute); !is(); time.Sleep(20 * time.Millisecond) {
		if time.Now().After(deadline) {
			t.Fatalf("it does not come about that %s", what)
		}
	}
}

// A failed Open returns the cause and leaves nothing behind.
func TestOpenRefuses(t *testing.T) {
	dir := t.TempDir()
	if _, err := Open(t.Context(), Config{Cluster: cluster.Options{Dir: dir}, ClientListen: "127.0.0.1:0"}); fax.KindOf(err) != fax.NotFound {
		t.Errorf("a directory without a cluster: %v", err)
	}
	hash := must(passwords.Hash(password))(t)
	if err := cluster.Init(dir, cluster.Options{Name: "north", Admin: create.Administrator{Name: "admin", Hash: hash}}); err != nil {
		t.Fatal(err)
	}
	options := cluster.Options{Dir: dir, PeerListen: "127.0.0.1:0"}
	n := must(Open(t.Context(), Config{Cluster: options, ClientListen: "127.0.0.1:0"}))(t)
	m := &ringing{rung: true}
	_, err := Open(t.Context(), Config{Cluster: options, ClientListen: n.ClientAddr().String(), Lines: []Line{{Name: "l", Modem: m}}})
	if err == nil || !strings.Contains(err.Error(), "client port") {
		t.Errorf("a port in use: %v", err)
	}
	if err := n.Close(); err != nil {
		t.Error(err)
	}
	again := must(Open(t.Context(), Config{Cluster: options, ClientListen: n.ClientAddr().String()}))(t)
	if err := again.Close(); err != nil {
		t.Error(err)
	}
}
