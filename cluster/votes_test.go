package cluster

import (
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A voteStory is a layout and a list of events, each a verb and some nodes. Each node is a site. The
// first is north, they join in order, and those named by one letter are branches.
type voteStory struct {
	name, nodes string
	events      []string
}

var voteStories = []voteStory{
	{"the first of two reboots", "north south", []string{
		"watch south", "stop north", "voters south", "start north", "voters south", "wait", "voters north"}},
	{"it reboots twice", "north south", []string{
		"watch south", "stop north", "start north", "wait", "stop north", "start north", "wait", "voters south", "wait long", "voters north"}},
	{"the other stops as soon as it is back", "north south x", []string{
		"watch x", "stop north", "open north", "stop south", "quorum"}},
	{"it dies while it drains", "north south", []string{
		"watch south", "drain north", "voters south", "crash north", "wait"}},
	{"its disk nearly fills", "north south", []string{
		"watch south", "fill north", "voters south", "wait", "voters south", "free north", "wait", "voters north"}},
	{"it crashes beside branches", "north south x y", []string{
		"crash north", "wait", "voters north", "islands"}},
	{"one of three reboots", "north south west", []string{
		"watch west", "stop north", "voters north south west", "start north", "wait", "voters north south west"}},
	{"two of three crash", "north south west", []string{
		"crash west", "wait", "crash north", "wait", "islands", "start west", "wait", "quorum", "voters north south west"}},
	{"one of three is absent", "north south west", []string{
		"watch south", "crash west", "wait", "voters north south west", "stop north", "voters south",
		"start north west", "wait", "voters north south west"}},
	{"it has only just died", "north south west", []string{
		"watch south", "crash west", "stop north", "voters south"}},
	{"then the last one crashes", "north south west", []string{
		"crash west", "wait", "stop north", "crash south", "start north west", "wait", "islands",
		"start south", "wait", "quorum", "voters north south west"}},
	{"two of three stop in turn", "north south west", []string{
		"watch west", "stop north", "stop south", "voters west"}},
	{"two of three stop together", "north south west", []string{
		"watch west", "stop north south", "voters west"}},
	{"all stop together", "north south west", []string{
		"drain north south west", "stop north south west", "start south west", "wait", "quorum"}},
	{"both main servers stop in turn", "north south x", []string{
		"watch x", "stop north", "stop south", "voters x", "start south north", "wait", "voters north"}},
	{"all three main servers stop in turn", "north south west x", []string{
		"watch x", "stop north", "stop south", "stop west", "voters x", "start north south west", "wait", "voters north south west"}},
	{"the last stops after the second has drained", "north south west x", []string{
		"watch x", "stop north", "drain south", "stop south", "stop west", "voters x"}},
	{"the last stops while the second drains", "north south west x", []string{
		"watch x", "stop north", "drain south", "stop west", "voters x"}},
	{"the status names the last voter", "north south west", []string{
		"stop north", "stop south", "stop west", "start north south", "wait", "islands", "advice west"}},
	{"a fourth replaces the absent one", "north south west east", []string{
		"watch south", "crash west", "wait", "stop north", "voters east north south"}},
	{"two of five are absent", "north south west east centre", []string{
		"watch south", "crash east centre", "wait", "stop north", "voters north south west"}},
	{"the only main server reboots", "north x y", []string{
		"watch y", "stop north", "voters x", "start north", "wait", "voters north"}},
	{"the borrower dies", "north x y", []string{
		"stop north", "crash x", "start north", "wait", "islands", "start x", "wait", "quorum", "voters north"}},
	{"all branches fail", "north south west x y z", []string{
		"watch south", "voters north south west", "crash x y z", "wait", "voters north south west"}},
}

func TestVoteStories(t *testing.T) {
	for i, story := range voteStories {
		t.Run(story.name, func(t *testing.T) {
			if i > 0 {
				ground.Long(t, "the first story")
			}
			withSites(t, story.nodes, nil, func(m machines) {
				var watchers sync.WaitGroup
				ctx, cancel := context.WithCancel(m.t.Context())
				defer watchers.Wait()
				defer cancel()
				for _, event := range story.events {
					m.t.Log(event)
					if name, ok := strings.CutPrefix(event, "watch "); ok {
						c := m.nodes[name]
						watchers.Go(func() { m.watchQuorum(ctx, c) })
					} else {
						m.play(event)
					}
				}
			})
		})
	}
}

// withSites runs test on the nodes of a voteStory, with the job "old" waiting. Each leader calls
// beforeStep, unless that is nil, when it has chosen a change.
func withSites(t *testing.T, nodes string, beforeStep func(), test func(m machines)) {
	simulate(t, func(t *testing.T, w *testCluster) {
		w.alter = func(o *Options) {
			o.Site = o.Name
			o.Logger = slog.New(stepHook{o.Logger.Handler(), beforeStep})
		}
		w.bootstrap()
		m, names := machines{w, map[string]string{}, map[string]string{}}, strings.Fields(nodes)
		change := ledger.ChangeSettings{By: "admin", Node: "north", At: fax.At(time.Now())}
		for _, name := range names {
			if len(name) == 1 {
				change.Values = append(change.Values, ledger.SettingValue{StoredSetting: fax.StoredSetting{Name: fax.BranchSetting, Site: name, Value: "1"}})
			}
		}
		w.mustPropose(w.nodes["north"], change, submitCommand("old", "north"))
		for _, name := range names[1:] {
			time.Sleep(5 * time.Second)
			w.addNodes(name)
		}
		m.settle()
		test(m)
	})
}

// stepHook calls a function whenever package voting logs a change.
type stepHook struct {
	slog.Handler
	call func()
}

func (h stepHook) WithAttrs(attrs []slog.Attr) slog.Handler {
	return stepHook{h.Handler.WithAttrs(attrs), h.call}
}

func (h stepHook) Handle(ctx context.Context, r slog.Record) error {
	if h.call != nil && r.Message == "changing Raft membership" {
		h.call()
	}
	return h.Handler.Handle(ctx, r)
}

// watchQuorum makes changes through c until ctx is done. None may be refused.
func (m machines) watchQuorum(ctx context.Context, c *Cluster) {
	for i := 0; ctx.Err() == nil; i++ {
		account := fax.Account{Name: fmt.Sprint("locum", i), Rights: fax.Individual, Created: fax.At(time.Now())}
		if _, err := c.Propose(m.t.Context(), ledger.AddAccount{Account: account, Hash: hash, By: "admin", Node: c.Name()}); err != nil {
			m.t.Errorf("%s refuses a change: %v", c.Name(), err)
			return
		}
		time.Sleep(time.Second)
	}
}

func (m machines) play(event string) {
	m.t.Helper()
	verb, rest, _ := strings.Cut(event, " ")
	names := strings.Fields(rest)
	switch verb {
	case "open":
		m.start(names...)
	case "start":
		m.start(names...)
		time.Sleep(time.Second)
	case "crash":
		m.crash(names...)
	case "stop":
		var stops sync.WaitGroup
		for _, name := range names {
			c := m.nodes[name]
			stops.Go(func() {
				c.PassVote(m.t.Context())
				_ = c.Close() // stop checks the result
			})
		}
		stops.Wait()
		m.stop(names...)
	case "drain", "fill", "free":
		for _, name := range names {
			c := m.nodes[name]
			if verb == "drain" {
				c.AnnounceStop()
			} else {
				c.setDeparting(&c.departure.lowDisk, verb == "fill")
			}
		}
		time.Sleep(3 * time.Second)
	case "wait":
		time.Sleep(map[string]time.Duration{"": 40 * time.Second, "long": 10 * time.Minute}[rest])
	case "quorum", "islands":
		for name, c := range m.nodes {
			if c.HasQuorum() != (verb == "quorum") {
				m.t.Errorf("%s has a quorum: %v", name, c.HasQuorum())
			}
		}
	case "advice":
		for name, c := range m.nodes {
			r, err := c.Report(m.t.Context())
			if warnings := strings.Join(r.Warnings, "\n"); !strings.Contains(warnings, "node "+rest+" has the only vote") {
				m.t.Errorf("the warnings at %s are (%v):\n%s", name, err, warnings)
			}
		}
	case "voters":
		time.Sleep(2 * time.Second) // a follower hears of a change a little later
		for name, c := range m.nodes {
			parts := maps.Clone(c.feed.Parts())
			maps.DeleteFunc(parts, func(_ string, votes bool) bool { return !votes })
			if got := slices.Sorted(maps.Keys(parts)); !slices.Equal(got, names) && (c.HasQuorum() || len(name) > 1) {
				m.t.Errorf("at %s, the voters are %v, want %v", name, got, names)
			}
		}
	default:
		m.t.Fatalf("unknown event %q", event)
	}
}

// TestCrashAtEachStep crashes each node, and all of them, when the leader has chosen each step of a
// change, so that the step still goes out if the leader survives. After a restart, every node must
// work, nothing may be lost or held, and there must be as many voters as before.
func TestCrashAtEachStep(t *testing.T) {
	ground.Long(t)
	for _, c := range []struct {
		voteStory
		steps int
	}{
		{voteStory{"passing and returning", "north south", []string{"fill north", "free north"}}, 6},
		{voteStory{"lending and returning", "north x", []string{"fill north", "free north"}}, 6},
		{voteStory{"shrinking", "north south west", []string{"crash west", "wait", "fill north"}}, 3},
		{voteStory{"replacing", "north south west east", []string{"crash west", "wait", "fill north"}}, 3},
	} {
		names := strings.Fields(c.nodes)
		running := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return c.events[0] == "crash "+name })
		for step := range c.steps + 1 {
			for _, victims := range append(running, strings.Join(running, " ")) {
				t.Run(fmt.Sprint(c.name, "/", step, "/", victims), func(t *testing.T) {
					crashAtStep(t, c.voteStory, step, step == c.steps, strings.Fields(victims))
				})
			}
		}
	}
}

// crashAtStep crashes the victims after the given number of steps. If that is the last, no further one is awaited.
func crashAtStep(t *testing.T, story voteStory, step int, last bool, victims []string) {
	var left atomic.Int32 // steps until the crash; negative while the cluster forms
	var crash func()
	left.Store(-1)
	beforeStep := func() {
		if left.Add(-1) == 0 {
			crash()
		}
	}
	withSites(t, story.nodes, beforeStep, func(m machines) {
		nodes := maps.Clone(m.nodes)
		crash = func() {
			for _, name := range victims {
				nodes[name].raft.Fail(ErrReopen)
				nodes[name].port.mux.Close()
				nodes[name].port.udp.Close()
			}
		}
		left.Store(int32(step + 1))
		for _, event := range story.events {
			m.play(event)
		}
		m.play("wait")
		if reached := left.Swap(-1) <= 0; reached == last {
			m.t.Fatalf("the change does not have the expected number of steps")
		}
		m.crash(victims...)
		for _, c := range m.nodes {
			c.setDeparting(&c.departure.lowDisk, false)
		}
		names := strings.Fields(story.nodes)
		for _, name := range names {
			if m.nodes[name] == nil {
				time.Sleep(10 * time.Second)
				m.start(name)
			}
		}
		m.expect("", oldJobWaits)
		if len(names) > 2 {
			m.waitVoters(3)
			return
		}
		time.Sleep(time.Minute)
		m.waitVoters(1)
	})
}
