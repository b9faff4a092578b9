package node

import (
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/linekind"
	"github.com/faxmesh/faxmesh/test/ground"
)

// fakeTrunk presents simulated modems as the channels of a trunk.
type fakeTrunk struct {
	info     linekind.TrunkInfo
	idle     []modem.Modem
	active   atomic.Bool
	overflow atomic.Uint32
	err      atomic.Pointer[error] // while active

	linekind.Trunk // the methods that the node does not call
}

func (f *fakeTrunk) Info() linekind.TrunkInfo { return f.info }

func (f *fakeTrunk) SetStandby(standby bool) { f.active.Store(!standby) }

func (f *fakeTrunk) SetOverflow(r modem.Refusal) { f.overflow.Store(uint32(r)) }

func (f *fakeTrunk) Close() error { f.active.Store(false); return nil }

func (f *fakeTrunk) Channel() (m modem.Modem) {
	m, f.idle = f.idle[0], f.idle[1:]
	return m
}

func (f *fakeTrunk) Err() error {
	if err := f.err.Load(); err != nil && f.active.Load() {
		return *err
	}
	return nil
}

// fakeTrunks holds each node's end of one shared trunk.
type fakeTrunks struct{ sync.Map }

// share returns an option that makes each node's two modems the channels of the shared trunk.
func (all *fakeTrunks) share(registers bool) testCluster {
	return testCluster{alter: func(name string, c *Config) {
		f := &fakeTrunk{info: linekind.TrunkInfo{Name: "fax@pbx", Channels: 2, Registers: registers}, idle: []modem.Modem{c.Lines[0].Modem, c.Lines[1].Modem}}
		all.Store(name, f)
		c.Lines = []Line{{Name: "line1", Kind: "sip", Trunk: f}}
	}}
}

func (all *fakeTrunks) of(name string) *fakeTrunk { f, _ := all.Load(name); return f.(*fakeTrunk) }

func (all *fakeTrunks) registered() []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !all.of(name).active.Load() })
}

// movesFrom waits until one node other than old is registered, and returns it. It fails the test
// if that takes 30 seconds, or if exclusive is set and two nodes are ever registered.
func (all *fakeTrunks) movesFrom(t *testing.T, old string, exclusive bool) string {
	t.Helper()
	for begun := time.Now(); time.Since(begun) < 30*time.Second; time.Sleep(50 * time.Millisecond) {
		if now := all.registered(); len(now) == 1 && now[0] != old {
			return now[0]
		} else if len(now) > 1 && exclusive {
			t.Fatalf("%v are registered at the same time", now)
		}
	}
	t.Fatalf("30 s later, %v are registered; it was %s", all.registered(), old)
	return ""
}

func TestTrunkRegistrationMoves(t *testing.T) {
	ground.Long(t)
	var trunks fakeTrunks
	inVirtualTime(t, trunks.share(true), func(t *testing.T, w *testCluster) {
		time.Sleep(10 * time.Second)
		holder := trunks.movesFrom(t, "", true)
		var shown []string
		for _, n := range must(w.login("north", "admin").Cluster(testContext(t)))(t) {
			for _, l := range n.Lines {
				shown = append(shown, l.Name+" "+l.Summary())
			}
		}
		if slices.Sort(shown); strings.Join(shown, "; ") != "line1 2 free, 0 in, 0 out; line1 standby; line1 standby" {
			t.Errorf("a client sees %q", shown)
		}

		t.Log("the holder is cut off")
		var cut, rest []netip.Addr
		for _, name := range names {
			if _, ip := w.host(name); name == holder {
				cut = append(cut, netip.MustParseAddr(ip))
			} else {
				rest = append(rest, netip.MustParseAddr(ip))
			}
		}
		w.net.Cut(cut, rest)
		time.Sleep(30 * time.Second)
		both := trunks.registered()
		if len(both) != 2 || !slices.Contains(both, holder) {
			t.Fatalf("%v are registered, want %s and one node of the quorum", both, holder)
		}
		holder = both[1-slices.Index(both, holder)]
		w.net.Mend()
		time.Sleep(2 * time.Minute)
		if now := trunks.registered(); !slices.Equal(now, []string{holder}) {
			t.Fatalf("after the partition %v are registered, want %s", now, holder)
		}

		t.Log("the holder is drained")
		drained := w.nodes[holder].lines
		if err := drained.Drain(time.Minute); err != nil {
			t.Fatal(err)
		}
		holder = trunks.movesFrom(t, holder, false)
		if err := drained.Resume(); err != nil {
			t.Fatal(err)
		}

		t.Log("the holder stops")
		if err := w.nodes[holder].Close(); err != nil {
			t.Fatal(err)
		}
		trunks.movesFrom(t, holder, true)
	})
}

// Each node tries a refused registration once. It then stays with one node, which has the alarm.
func TestRefusedTrunkIsOneAlarm(t *testing.T) {
	ground.Long(t)
	var trunks fakeTrunks
	inVirtualTime(t, trunks.share(true), func(t *testing.T, w *testCluster) {
		for _, name := range names {
			trunks.of(name).err.Store(new(errors.New("wrong password")))
		}
		time.Sleep(4 * time.Minute)
		holder := trunks.registered()
		alarms := must(w.nodes["north"].Cluster().Ledger().ActiveAlarms())(t)
		if len(alarms) != 1 || alarms[0].Subject != "line1" || !slices.Equal(holder, []string{alarms[0].Node}) || !strings.Contains(alarms[0].Text, "wrong password") {
			t.Fatalf("%v are registered; alarms: %+v", holder, alarms)
		}
		for range 12 {
			if time.Sleep(5 * time.Second); !slices.Equal(trunks.registered(), holder) {
				t.Fatalf("the registration has moved from %v to %v", holder, trunks.registered())
			}
		}
	})
}

func TestSharedTrunkWithoutRegistrationIsOneAlarm(t *testing.T) {
	ground.Long(t)
	var trunks fakeTrunks
	inVirtualTime(t, trunks.share(false), func(t *testing.T, w *testCluster) {
		for _, name := range names {
			trunks.of(name).err.Store(new(errors.New("no response")))
			time.Sleep(20 * time.Second) // each node checks the server at its own time
		}
		time.Sleep(2 * time.Minute)
		for _, name := range names {
			trunks.of(name).err.Store(nil)
			time.Sleep(20 * time.Second)
		}
		time.Sleep(2 * time.Minute)
		alarms := must(w.nodes["north"].Cluster().Ledger().Alarms())(t)
		if len(alarms) != 1 || alarms[0].Subject != "fax@pbx" || alarms[0].Active() || !strings.Contains(alarms[0].Text, "no response") {
			t.Errorf("alarms: %+v", alarms)
		}
	})
}

// suspended is a channel whose calls are refused while the flag is set.
type suspended struct {
	modem.Modem
	flag *atomic.Bool
}

func (s suspended) Send(ctx context.Context, out modem.Outgoing) modem.Report {
	if s.flag.Load() {
		return modem.Report{Status: status.TrunkRefused, Err: errors.New("SIP 403 Account suspended")}
	}
	return s.Modem.Send(ctx, out)
}

// Every node that dials is refused. The first calls that get through end the alarm for all.
func TestTrunkThatRefusesCallsIsOneAlarm(t *testing.T) {
	ground.Long(t)
	for _, registers := range []bool{false, true} {
		t.Run(fmt.Sprint("registers=", registers), func(t *testing.T) {
			var trunks fakeTrunks
			var refuses atomic.Bool
			refuses.Store(true)
			inVirtualTime(t, testCluster{alter: func(name string, c *Config) {
				for i, l := range c.Lines {
					c.Lines[i].Modem = suspended{l.Modem, &refuses}
				}
				c.Retry.Minute = 10 * time.Second
				trunks.share(registers).alter(name, c)
			}}, func(t *testing.T, w *testCluster) {
				admin := w.login("north", "admin")
				for _, number := range []string{"0901", "0902"} {
					m := w.plug(number)
					defer m.Close()
					go receiveOne(t, m)
					send(t, admin, number, 1)
				}
				time.Sleep(2 * time.Minute)
				north := w.nodes["north"].Cluster()
				alarms := must(north.Ledger().Alarms())(t)
				if len(alarms) != 1 || !alarms[0].Active() || !strings.Contains(alarms[0].Text, "403 Account suspended); ask the carrier") {
					t.Fatalf("alarms: %+v", alarms)
				}
				if len(attention.Alarms(alarms)) != 1 {
					t.Error("the alarm is not listed as needing attention")
				}
				refuses.Store(false)
				time.Sleep(time.Minute)
				if alarms = must(north.Ledger().Alarms())(t); len(alarms) != 1 || alarms[0].Active() {
					t.Errorf("after a call got through: %+v", alarms)
				}
			})
		})
	}
}

func TestTrunkWithoutServerIsAnAlarm(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true}, func(t *testing.T, w *testCluster) {
		// The test's node opens no stored trunks.
		must(w.login("north", "admin").ChangeSettings(testContext(t), []fax.SettingEdit{{Name: "LINE1.SERVER", Value: "127.0.2.1"}}))(t)
		time.Sleep(30 * time.Second)
		if got := attention.Alarms(must(w.nodes["north"].Cluster().Ledger().Alarms())(t)); len(got) != 1 || !strings.Contains(got[0].Text, "no server runs SIP trunk 127.0.2.1") {
			t.Errorf("alarms: %+v", got)
		}
	})
}

func TestTrunkLimitHoldsClusterWide(t *testing.T) {
	ground.Long(t)
	var trunks fakeTrunks
	inVirtualTime(t, trunks.share(false), func(t *testing.T, w *testCluster) {
		time.Sleep(10 * time.Second)
		if got := modem.Refusal(trunks.of("west").overflow.Load()); got != modem.RefuseUnavailable {
			t.Errorf("a full node refuses with %d, although another may take the call", got)
		}
		admin := w.login("north", "admin")
		var jobs []fax.Job
		for i := range 6 {
			number := fmt.Sprint("090", i)
			m := w.plug(number)
			defer m.Close()
			go receiveOne(t, m)
			jobs = append(jobs, send(t, admin, number, 2))
		}
		peak, full := 0, false
		waitFor(t, "all faxes are sent", func() bool {
			running, done := 0, 0
			for _, j := range jobs {
				if j = must(w.nodes["north"].Cluster().Ledger().Job(j.ID))(t); j.State.Running() {
					running++
				} else if j.State == fax.Done {
					done++
				}
			}
			peak = max(peak, running)
			full = full || w.nodes["west"].trunks.CheckLimit("line1.2") != nil
			return done == len(jobs)
		})
		if peak != 2 || !full {
			t.Errorf("%d calls ran at once on a trunk with 2 channels; a third incoming call was refused: %v", peak, full)
		}
	})
}

// receiveOne answers one call on m and discards its pages.
func receiveOne(t *testing.T, m modem.Modem) {
	if _, err := m.WaitRing(t.Context()); err == nil {
		m.Receive(t.Context(), modem.Incoming{Store: func(context.Context, modem.ReceivedPage) error { return nil }})
	}
}
