package node

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
	"github.com/faxmesh/faxmesh/node/internal/chore"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/storetest"
)

// choreFaults records the chores that nodes start, and makes them frequent. While failing is set, each
// step fails after its work.
type choreFaults struct {
	failing atomic.Bool
	chores  sync.Map // name -> chore.Chore, as registered
}

func (f *choreFaults) adjust(t *chore.Chore) {
	const often = 10 * time.Second
	f.chores.Store(t.Name, *t)
	step := t.Step
	t.First, t.Every, t.Retry, t.Pace = min(t.First, often), min(t.Every, often), min(t.Retry, often), nil
	t.Step = func(ctx context.Context) error {
		if err := step(ctx); !f.failing.Load() {
			return err
		}
		return errors.New("injected fault")
	}
}

func TestEveryChoreRaisesItsAlarm(t *testing.T) {
	var faults choreFaults
	_, manual, _ := strings.Cut(string(must(os.ReadFile("../docs/operate/alarms.md"))(t)), "| task |")
	var documented []string
	for _, m := range regexp.MustCompile("[|,] `([a-z-]+)`").FindAllStringSubmatch(manual, -1) {
		documented = append(documented, m[1])
	}
	inVirtualTime(t, testCluster{lone: true, alter: func(_ string, c *Config) {
		c.adjustChore, c.ObjectStore.Bucket = faults.adjust, &storetest.Bucket{}
		c.Directory = &Directory{Source: staffList("anna"), Book: "Staff", Every: time.Hour}
		c.Reading.Simulated = func(context.Context, modem.Page) (fax.PageReading, error) { return fax.PageReading{}, nil }
	}}, func(t *testing.T, w *testCluster) {
		n, admin := w.nodes["north"], w.login("north", "admin")
		must(n.cluster.Propose(t.Context(), ledger.PutBook{ID: "staff1", Name: "Staff", By: "admin", Node: "north"}))(t)
		time.Sleep(15 * time.Second) // until the book has been copied
		faults.failing.Store(true)
		time.Sleep(chore.Patience - time.Second)
		if early := n.monitor.Faults(); len(early) > 0 {
			t.Errorf("brief failures count as faults: %+v", early)
		}
		chores := map[fax.AlarmSource]chore.Chore{}
		var housekeeping []string
		for _, v := range faults.chores.Range {
			one := v.(chore.Chore)
			source := fax.AlarmSource{Kind: cmp.Or(one.Kind, fax.AlarmHousekeeping), Node: "north", Subject: one.Name}
			if chores[source] = one; source.Kind == fax.AlarmHousekeeping {
				housekeeping = append(housekeeping, one.Name)
			}
			if a := awaitAlarm(t, admin, source, true); !strings.Contains(a.Text, one.Name) || !strings.HasSuffix(a.Text, "injected fault") {
				t.Errorf("the alarm of %s reads %q", one.Name, a.Text)
			}
		}
		slices.Sort(documented)
		if slices.Sort(housekeeping); !slices.Equal(housekeeping, documented) {
			t.Errorf("the node runs\n%q, but alarms.md lists\n%q", housekeeping, documented)
		}
		faults.failing.Store(false)
		for source := range chores {
			awaitAlarm(t, admin, source, false)
		}

		faults.failing.Store(true)
		time.Sleep(chore.Patience + 15*time.Second)
		w.stop("north")
		for _, f := range n.conditions.Current() {
			if strings.Contains(f.Text, "injected fault") {
				t.Errorf("a fault outlasts its task: %+v", f)
			}
		}
		// The ledger is closed now. A step must return that error, unless it reads nothing on a stopped node.
		idle := []string{
			"watch-disk", "watch-processor", "delete-recordings", // use no ledger
			"index-text", "erasure/ledger", "erasure/files", "record-sites", // wait for a change
			"free-single-logins", "find-lost-documents", "delete-expired-drafts", "report-alarms", "delete-objects", "compare-objects", // need the leadership
			"announce-numbers", "move-deliveries", "read-codes", "read-awaited-text", "read-text", // need a quorum
		}
		for _, one := range chores {
			if err := one.Step(t.Context()); err == nil && !slices.Contains(idle, one.Name) {
				t.Errorf("%s hides that the ledger is unreadable", one.Name)
			}
		}
	})
}

func TestChoreAlarmFollowsTheLeader(t *testing.T) {
	ground.Long(t, "TestEveryChoreRaisesItsAlarm")
	var faults choreFaults
	faults.failing.Store(true)
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) {
		c.adjustChore = func(t *chore.Chore) {
			if t.Name == "notify-supervisors" {
				faults.adjust(t)
			} else {
				new(choreFaults).adjust(t)
			}
		}
	}}, func(t *testing.T, w *testCluster) {
		expect := func(when, at string, want ...string) {
			t.Helper()
			time.Sleep(2 * chore.Patience)
			var got []string
			for _, a := range must(w.nodes[at].cluster.Ledger().ActiveAlarms())(t) {
				if a.Kind == fax.AlarmHousekeeping {
					got = append(got, a.Name())
				}
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%s: alarms for %q, want %q", when, got, want)
			}
		}
		running := slices.Clone(names)
		nextLeader := func() string {
			var i int
			waitFor(t, "a node leads", func() bool {
				i = slices.IndexFunc(running, func(name string) bool { return w.nodes[name].cluster.Leads() })
				return i >= 0
			})
			defer func() { running = slices.Delete(running, i, i+1) }()
			return running[i]
		}
		first := nextLeader()
		expect("at the start", first, first+"/notify-supervisors")
		w.stop(first)
		second := nextLeader()
		expect("after the leader has stopped", second, second+"/notify-supervisors")
		w.stop(running[0])
		expect("without a quorum", second)
	})
}

func TestUnwritableFileRaisesChoreAlarm(t *testing.T) {
	inVirtualTime(t, testCluster{lone: true, alter: func(_ string, c *Config) {
		if err := os.Mkdir(filepath.Join(c.Cluster.Dir, "date.json"), 0o700); err != nil {
			t.Error(err)
		}
	}}, func(t *testing.T, w *testCluster) {
		n, admin := w.nodes["north"], w.login("north", "admin")
		source := fax.AlarmSource{Kind: fax.AlarmHousekeeping, Node: "north", Subject: "delete-expired-drafts"}
		if a := awaitAlarm(t, admin, source, true); !strings.Contains(a.Text, "date.json") {
			t.Errorf("the alarm reads %q", a.Text)
		}
		if twice := n.overview.Warnings(t.Context()); len(twice) > 0 {
			t.Errorf("the overview also warns: %q", twice)
		}
		if err := os.Remove(filepath.Join(w.dirs["north"], "date.json")); err != nil {
			t.Fatal(err)
		}
		awaitAlarm(t, admin, source, false)
	})
}

func TestExplainedFailuresRaiseNoAlarm(t *testing.T) {
	for name, c := range map[string]struct {
		err      error
		diskFull bool
		faults   int
	}{
		"unexplained": {os.ErrPermission, false, 1},
		"full disk":   {os.ErrPermission, true, 0},
		"postponed":   {fmt.Errorf("%w: a site is cut off", chore.ErrPostponed), false, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := chore.Runner{Log: slog.New(slog.DiscardHandler), Conditions: new(alarm.Conditions), Excused: func() bool { return c.diskFull }}
			var steps atomic.Int32
			go r.Run(t.Context(), chore.Chore{Name: name, Every: time.Second, Retry: time.Minute, Step: func(context.Context) error { steps.Add(1); return c.err }})
			time.Sleep(3 * time.Minute)
			if got := r.Conditions.Current(); len(got) != c.faults || steps.Load() != 9 { // at 1, 2, 3, 5, 9, 17, 33, 65 and 125 s
				t.Errorf("%s: %d steps and the faults %+v", name, steps.Load(), got)
			}
		})
	}
}
