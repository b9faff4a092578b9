package node

import (
	"errors"
	"net/netip"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem/sip"
	"github.com/faxmesh/faxmesh/node/internal/dialling"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
	"github.com/faxmesh/faxmesh/node/internal/trunks"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

type learningTrunk struct {
	linekind.Trunk
	cache lessons.Cache
}

func (t *learningTrunk) Lessons() *lessons.Cache { return &t.cache }

func TestTrunkLessons(t *testing.T) {
	ground.Long(t)
	var opened sync.Map
	shared := new(fakeTrunks).share(true)
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		shared.alter(name, c)
		c.Lines[0].Trunk = &learningTrunk{Trunk: c.Lines[0].Trunk}
		opened.Store(name, c.Lines[0].Trunk)
	}}, func(t *testing.T, w *testCluster) {
		trunk := func(name string) trunks.Learner { t, _ := opened.Load(name); return t.(trunks.Learner) }
		want := func(forms ...string) {
			t.Helper()
			time.Sleep(time.Minute)
			for i, name := range names {
				reopened := &learningTrunk{Trunk: trunk(name)}
				w.nodes[name].trunks.LoadLessons(reopened)
				for _, l := range []trunks.Learner{trunk(name), reopened} {
					if got := l.Lessons().Recall(fax.LessonFrom)[""]; got != forms[i] {
						t.Fatalf("%s knows %q, want %q", name, got, forms[i])
					}
				}
			}
		}
		trunk(names[0]).Lessons().Learn(fax.LessonFrom, "", "number", time.Hour)
		want("number", "number", "number")

		var hosts []netip.Addr
		for _, name := range names {
			_, ip := w.host(name)
			hosts = append(hosts, netip.MustParseAddr(ip))
		}
		w.net.Cut(hosts[:2], hosts[2:])
		trunk(names[2]).Lessons().Learn(fax.LessonFrom, "", "account", 150*time.Second)
		want("number", "number", "account")
		w.net.Mend()
		want("account", "account", "account")
		want("", "", "")
	})
}

// guardedTrunk refuses an address and lacks TLS until it is repaired.
type guardedTrunk struct {
	learningTrunk
	repaired     atomic.Bool
	mayDowngrade atomic.Pointer[bool]
}

func (t *guardedTrunk) AllowDowngrade(allow bool) { t.mayDowngrade.Store(&allow) }

func (t *guardedTrunk) Trusts(netip.Addr) bool { return t.repaired.Load() }

func (t *guardedTrunk) Strangers() []sip.Stranger {
	if t.repaired.Load() {
		return nil
	}
	return []sip.Stranger{{Addr: netip.MustParseAddr("192.0.2.13"), Called: "030222", Last: time.Now()}}
}

func (t *guardedTrunk) Downgrade() error {
	if t.repaired.Load() {
		return nil
	}
	return errors.New("untrusted certificate")
}

func TestRefusedAddressAndClearTextAreReported(t *testing.T) {
	ground.Long(t)
	shared, trunk := new(fakeTrunks).share(false), new(guardedTrunk)
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		shared.alter(name, c)
		if name == "south" {
			trunk.Trunk, c.Lines[0].Trunk = c.Lines[0].Trunk, trunk
		}
	}}, func(t *testing.T, w *testCluster) {
		north := w.nodes["north"]
		for _, want := range []int{1, 0} {
			time.Sleep(2 * time.Minute)
			active := ""
			for _, a := range must(north.Cluster().Ledger().Alarms())(t) {
				if a.Active() {
					active += a.Text
				}
			}
			refused := must(north.trunks.List())(t)[0].Refused
			if len(refused) != want || strings.Count(active, "192.0.2.13") != want || strings.Count(active, "unencrypted") != want {
				t.Errorf("want %d of each; refused: %v; alarms: %s", want, refused, active)
			}
			trunk.repaired.Store(true)
		}
		if may := trunk.mayDowngrade.Load(); may == nil || *may {
			t.Error("the trunk of a new cluster was not forbidden to fall back to clear text")
		}
	})
}

func TestOnlyANewTrunkStartsWithTheAccountInFrom(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		n := w.nodes["north"]
		commit := func(c ledger.Command) {
			if r := must(n.cluster.Propose(testContext(t), c))(t); r.Err != nil {
				t.Fatal(r.Err)
			}
		}
		now := fax.At(time.Now())
		commit(ledger.LearnTrunk{Lesson: fax.TrunkLesson{Trunk: "known to accept the number", Topic: fax.LessonFrom, Value: "number", At: now, Until: fax.At(time.Now().Add(time.Hour))}})
		for _, c := range []struct {
			name, line, site, node string
			age                    time.Duration
			change                 ledger.ChangeSettings
			overridden             []string
			want                   string
		}{
			{name: "new", line: "line1", want: "initial"},
			{name: "new at this site", line: "line2", site: n.config().Cluster.Site, want: "initial"},
			{name: "new at this node", line: "line3", node: "north", want: "initial"},
			{name: "new at another site", line: "line4", site: "Elsewhere"},
			{name: "new at another node", line: "line4", node: "south"},
			{name: "entered long ago", line: "line4", age: time.Hour},
			{name: "edited", line: "line4"},
			{name: "moved from the file", line: "line5", change: ledger.ChangeSettings{Moved: true}},
			{name: "brought back", line: "line6", change: ledger.ChangeSettings{Undoes: 1}},
			{name: "with FROMUSER", line: "line7", overridden: []string{fax.LessonFrom}},
			{name: "known to accept the number", line: "line8", want: "number"},
		} {
			user := fax.StoredSetting{Name: strings.ToUpper(c.line) + ".USER", Site: c.site, Node: c.node, Value: c.name}
			c.change.Values, c.change.Node = []ledger.SettingValue{{StoredSetting: user}}, "north"
			c.change.Basis, c.change.At = must(n.cluster.Ledger().SettingsVersion())(t), fax.At(time.Now().Add(-c.age))
			commit(c.change)
			trunk := &learningTrunk{Trunk: &fakeTrunk{info: linekind.TrunkInfo{Name: c.name}}, cache: lessons.Cache{Overridden: c.overridden}}
			w.succeeds(n.trunks.InitLessons(dialling.Line{Name: c.line, Trunk: trunk}))
			if got := trunk.Lessons().Recall(fax.LessonFrom)[""]; got != c.want {
				t.Errorf("%s: the form of From is %q, want %q", c.name, got, c.want)
			}
		}
	})
}
