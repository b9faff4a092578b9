package node

import (
	"net/netip"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/lessons"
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
	var trunks sync.Map
	shared := new(fakeTrunks).share(true)
	inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
		shared.alter(name, c)
		c.Lines[0].Trunk = &learningTrunk{Trunk: c.Lines[0].Trunk}
		trunks.Store(name, c.Lines[0].Trunk)
	}}, func(t *testing.T, w *testCluster) {
		trunk := func(name string) learner { t, _ := trunks.Load(name); return t.(learner) }
		want := func(forms ...string) {
			t.Helper()
			time.Sleep(time.Minute)
			for i, name := range names {
				reopened := &learningTrunk{Trunk: trunk(name)}
				w.nodes[name].loadLessons(reopened)
				for _, l := range []learner{trunk(name), reopened} {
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
		admin := w.login(names[0], "admin")
		if shown := must(admin.TrunkLessons(testContext(t)))(t); !slices.ContainsFunc(shown, func(l fax.TrunkLesson) bool { return l.Value == "account" }) {
			t.Errorf("shown: %v", shown)
		}
		want("", "", "")
		if shown := must(admin.TrunkLessons(testContext(t)))(t); len(shown) > 0 {
			t.Errorf("shown after the expiry: %v", shown)
		}
	})
}
