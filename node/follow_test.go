package node

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/imaging/lettering"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

// reconfigure reloads a node after editing one section of its configuration.
func reconfigure(t *testing.T, n *Node, section string, edit func(*Config)) {
	t.Helper()
	c := *n.config()
	c.Digests = maps.Collect(maps.All(c.Digests))
	c.Digests[section] += "+"
	edit(&c)
	if err := n.Reload(Reloadable{Config: &c}); err != nil {
		t.Fatal(err)
	}
}

// wantSteps runs a test of the settings and checks its outcome and one of its texts.
func wantSteps(t *testing.T, c *clientlib.Client, test fax.SettingsTest, ok bool, text string) {
	t.Helper()
	if r := must(c.TestSettings(testContext(t), test))(t); r.OK() != ok || !strings.Contains(fmt.Sprint(r.Steps), text) {
		t.Errorf("%+v: got %+v, want ok=%v and %q", test, r, ok, text)
	}
}

// FollowSettings replaces a test configuration by that of the real loader, except for its network and lines.
var FollowSettings func(*Config) error

func storeSettings(t *testing.T, admin *clientlib.Client, pairs ...string) {
	t.Helper()
	var edits []fax.SettingEdit
	for _, pair := range pairs {
		name, value, _ := strings.Cut(pair, "=")
		edits = append(edits, fax.SettingEdit{Name: name, Value: value})
	}
	must(admin.ChangeSettings(testContext(t), edits))(t)
}

func TestStoredSettingsSurviveTheFirstNodeAndTheQuorum(t *testing.T) {
	ground.Long(t)
	following := testCluster{after: 5 * time.Second, alter: func(_ string, c *Config) {
		if err := FollowSettings(c); err != nil {
			t.Error(err)
		}
	}}
	inVirtualTime(t, following, func(t *testing.T, w *testCluster) {
		server, admin := w.startMailServer(new(mailServer)), w.login("west", "admin")
		mail := fax.SettingsTest{Topic: fax.TestMail, Node: "south"}
		wantSteps(t, admin, mail, false, "node south has no mail server")
		storeSettings(t, admin, "MAIL.SERVER=127.0.1.1:26", "MAIL.SECURITY=none", "MAIL.FROM=fax@example.com")
		wantSteps(t, admin, mail, false, "specify the address")
		if err := admin.PutMailAccount(testContext(t), fax.MailAccount{Account: "admin", Address: evaMail, Notify: []string{fax.MailAlarms}}); err != nil {
			t.Fatal(err)
		}
		wantSteps(t, admin, mail, false, "127.0.1.1:26")
		storeSettings(t, admin, "MAIL.SERVER="+smtpAddr, "TELEPHONE.COUNTRY=DE", "TELEPHONE.AREA=30")
		wantSteps(t, admin, mail, true, "accepted the mail to "+evaMail)
		waitFor(t, "every node has published its location", func() bool {
			return !slices.ContainsFunc(must(w.nodes["west"].cluster.Ledger().Nodes())(t), func(n fax.Node) bool { return n.Location.Area != "30" })
		})

		w.nodes["north"].Close()
		server.await(t, "north")
		if time.Sleep(3 * time.Minute); len(server.with("north")) != 1 {
			t.Errorf("the alarm was mailed as %q", server.with("north"))
		}

		t.Log("west starts again without a quorum")
		w.nodes["south"].Close()
		w.nodes["west"].Close()
		w.open("west")
		if got := w.nodes["west"].config().Place; got.Area != "30" {
			t.Errorf("west has started at %+v", got)
		}
		if got := w.nodes["west"].config().Values.Text("MAIL", "SERVER"); got != smtpAddr {
			t.Errorf("the components of west see the mail server %q", got)
		}
		time.Sleep(time.Minute)
		admin = w.login("west", "admin")
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestLocation, Subject: "5550102"}, true, "means +49305550102")
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestMail}, true, "accepted")
	})
}

func TestHeaderFollows(t *testing.T) {
	fonts := must(lettering.Load())(t)
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) { c.Inside = true }}, func(t *testing.T, w *testCluster) {
		admin, north := w.login("north", "admin"), w.nodes["north"]
		seen := &eventLog{t: t, c: admin, seen: map[fax.Event]int{}}
		waitFor(t, "the nodes have published their numbers", func() bool { return len(must(north.cluster.Ledger().Offices())(t)) == len(names) })
		headerInk := func(name string) int {
			reconfigure(t, north, "HEADER", func(c *Config) { c.Header = &Header{Name: name, Zone: time.UTC, Fonts: fonts} })
			waitFor(t, "north has published its header", func() bool {
				return slices.ContainsFunc(must(north.cluster.Ledger().Offices())(t), func(o ledger.Office) bool { return o.Header != nil && o.Header.Name == name })
			})
			sent := send(t, admin, "0102", 1)
			seen.until(sent.ID, fax.EventSent)
			page := fetch(t, admin, must(admin.Job(testContext(t), sent.ID))(t).ReceivedAs)[0]
			return ink(page.Pix[:page.Stride*40])
		}
		// The margin exceeds the difference that other digits in the time can make.
		if short, long := headerInk("A"), headerInk("Memorial Hospital Emergency Ward"); long <= short+short/10 {
			t.Errorf("the header has %d ink with a short name, and %d with a long one", short, long)
		}
	})
}

func TestSettingsOnOneNodeAreReported(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		for i, want := range [][]string{{"only node north can send mail", "node south has no country", "node west has no country"}, {"node west has no country"}, nil} {
			reconfigure(t, w.nodes[names[i]], "MAIL", func(c *Config) { c.Place.Country, c.Mail.SMTP.Addr = "DE", smtpAddr })
			time.Sleep(10 * time.Second)
			if got := w.nodes["west"].overview.SettingsGaps(testContext(t)); !slices.EqualFunc(got, want, strings.HasPrefix) {
				t.Errorf("with %d configured nodes: %q", i+1, got)
			}
		}
	})
}

func TestMailListenerFollowsAndRetries(t *testing.T) {
	as := withMail(func(_ string, m *settings.Mail) { m.Listen = "" })
	as.lone = true
	inVirtualTime(t, as, func(t *testing.T, w *testCluster) {
		w.addEva(fax.MailAccount{})
		north := w.nodes["north"]
		network, ip := w.host("north")
		occupant := must(network.Listen(ip + ":2525"))(t)
		reconfigure(t, north, "MAIL", func(c *Config) { c.Mail.Listen = ip + ":2525" })
		waitFor(t, "the alarm starts", func() bool { return len(north.conditions.Current()) == 1 })
		occupant.Close()
		waitFor(t, "the alarm ends", func() bool { return len(north.conditions.Current()) == 0 })
		reconfigure(t, north, "MAIL", func(c *Config) { c.Mail.Domain = "new.example.com" })
		time.Sleep(time.Second)
		for to, accepted := range map[string]bool{"0201@fax.example.com": false, "0201@new.example.com": true} {
			if err := w.submitMail("north", "", evaMail, letter("1", to, "Results", "text"), to); (err == nil) != accepted {
				t.Errorf("a mail to %s: %v", to, err)
			}
		}
	})
}

// countedDirectory is an empty directory that counts how often it is read.
type countedDirectory struct{ atomic.Int32 }

func (d *countedDirectory) Read(context.Context) (intake.File, error) {
	d.Add(1)
	return intake.File{}, nil
}

func TestOneNodeMirrorsTheDirectory(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		if err := w.login("north", "admin").PutBook(testContext(t), "Staff", nil, nil); err != nil {
			t.Fatal(err)
		}
		var sources [3]countedDirectory
		for i, name := range names {
			reconfigure(t, w.nodes[name], "DIRECTORY", func(c *Config) { c.Directory = &Directory{Source: &sources[i], Book: "Staff", Every: time.Minute} })
		}
		entry := fax.EntryChange{Now: &fax.Entry{ID: "e1", Name: "Pharmacy"}}
		if _, err := w.login("north", "admin").EditBook(testContext(t), "staff", entry); fax.KindOf(err) != fax.Conflict {
			t.Errorf("an edit that the directory would undo returns %v", err)
		}
		for _, want := range []string{"1 0 0", "1 1 0"} {
			time.Sleep(50 * time.Second)
			if got := fmt.Sprint(sources[0].Load(), sources[1].Load(), sources[2].Load()); got != want {
				t.Errorf("the nodes have read the directory %s times, want %s", got, want)
			}
			w.nodes["north"].Close()
		}
	})
}

func (f *fakeTrunk) Diagnose(context.Context) []linekind.Check {
	if f.active.Load() {
		return []linekind.Check{{Topic: "registration", OK: true, Text: "registered"}}
	}
	return []linekind.Check{{Topic: "server", OK: true}}
}

// setTrunk gives a node a trunk of one channel with the given number.
func (all *fakeTrunks) setTrunk(w *testCluster, name, number string) {
	f := &fakeTrunk{info: linekind.TrunkInfo{Name: "fax@pbx", Channels: 1, Registers: true}, idle: []modem.Modem{w.plug(number)}}
	all.Store(name, f)
	reconfigure(w.t, w.nodes[name], "LINE1", func(c *Config) {
		c.Trunks = []TrunkConfig{{Line: Line{Name: "line1", Kind: "sip", Number: number}, Open: func() (linekind.Trunk, error) { return f, nil }}}
	})
}

func TestChangedTrunkFinishesItsCall(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{speed: 1}, func(t *testing.T, w *testCluster) {
		var trunks fakeTrunks
		admin, test := w.login("south", "admin"), fax.SettingsTest{Topic: fax.TestTrunk, Node: "north"}
		shown := func(want string) {
			t.Helper()
			waitFor(t, "west sees "+want, func() bool {
				got := "no trunk"
				for _, l := range w.nodes["west"].cluster.Presence().Lines() {
					if l.Kind == "sip" {
						got = l.Number + " " + l.State
					}
				}
				return got == want
			})
		}
		trunks.setTrunk(w, "north", "0401")
		shown("0401 free")
		job := send(t, admin, "0401", 3)
		shown("0401 receiving")
		trunks.setTrunk(w, "north", "0402")
		wantSteps(t, admin, test, false, "when the calls in progress have ended")
		until(t, admin, job.ID, fax.EventSent)
		if f := awaitOneFax(t, admin); f.Fax.Pages != 3 || f.Called != "0401" {
			t.Errorf("received %+v", f)
		}
		shown("0402 free")
		wantSteps(t, admin, test, true, "registered")
		until(t, admin, send(t, admin, "0402", 1).ID, fax.EventSent)

		t.Log("a drain outlasts a change")
		if err := admin.Drain(testContext(t), fax.Drain{Node: "north", Lines: []string{"line1"}}); err != nil {
			t.Fatal(err)
		}
		trunks.setTrunk(w, "north", "0403")
		if shown("0403 down"); !w.nodes["north"].lines.Drained("line1.1") {
			t.Error("the reopened trunk is not drained")
		}

		reconfigure(t, w.nodes["north"], "LINE1", func(c *Config) { c.Trunks = nil })
		shown("no trunk")
		waitFor(t, "the ledger lists no trunk", func() bool { return len(must(w.nodes["west"].cluster.Ledger().Trunks())(t)) == 0 })
	})
}

func TestAddedTrunkRegistersOnce(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		var trunks fakeTrunks
		for i, name := range names {
			trunks.setTrunk(w, name, fmt.Sprint("040", i))
		}
		holder, admin := trunks.movesFrom(t, "", true), w.login("north", "admin")
		for _, name := range names {
			want := "registration: at node " + holder + ": registered"
			if name == holder {
				want = "registration: registered"
			}
			wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestTrunk, Node: name, Subject: "LINE1"}, true, want)
		}
		w.nodes[holder].Close()
		trunks.movesFrom(t, holder, true)
	})
}

func TestTrunkThatCannotOpenIsRetried(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		f := &fakeTrunk{info: linekind.TrunkInfo{Name: "fax@pbx", Channels: 1}, idle: []modem.Modem{w.plug("0401")}}
		var first sync.Once
		north, admin := w.nodes["north"], w.login("north", "admin")
		reconfigure(t, north, "LINE1", func(c *Config) {
			c.Trunks = []TrunkConfig{{Line: Line{Name: "line1"}, Open: func() (_ linekind.Trunk, err error) {
				first.Do(func() { err = errors.New("the port is in use") })
				return f, err
			}}}
		})
		wantSteps(t, admin, fax.SettingsTest{Topic: fax.TestTrunk}, false, "the port is in use")
		if faults := north.conditions.Current(); len(faults) != 1 || faults[0].Subject != "line1" {
			t.Errorf("faults: %v", faults)
		}
		waitFor(t, "the trunk works", func() bool { return f.active.Load() && len(north.conditions.Current()) == 0 })
	})
}
