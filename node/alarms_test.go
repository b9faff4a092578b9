package node

import (
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/api"
	"github.com/faxmesh/faxmesh/test/ground"
)

// awaitAlarm waits until c lists an alarm for source that is active or, if active is false, ended.
func awaitAlarm(t *testing.T, c *clientlib.Client, source fax.AlarmSource, active bool) (found fax.Alarm) {
	t.Helper()
	for deadline := time.Now().Add(5 * time.Minute); ; time.Sleep(time.Second) {
		all := must(c.Alarms(t.Context()))(t)
		if i := slices.IndexFunc(all, func(a fax.Alarm) bool { return a.AlarmSource == source && a.Active() == active }); i >= 0 {
			return all[i]
		}
		if time.Now().After(deadline) {
			t.Fatalf("no alarm for %v with active = %v in %+v", source, active, all)
		}
	}
}

// awaitAlarmEvent waits until c is notified with an event of the given kind about source.
func awaitAlarmEvent(t *testing.T, c *clientlib.Client, kind fax.EventKind, source fax.AlarmSource) fax.Event {
	t.Helper()
	for timeout := time.After(5 * time.Minute); ; {
		select {
		case d := <-c.Events():
			if d.Event.Kind == kind && d.Event.Alarm.AlarmSource == source {
				return d.Event
			}
		case <-timeout:
			t.Fatalf("no event %s for %v", kind, source)
		}
	}
}

func subscribeToAlarms(t *testing.T, c *clientlib.Client, url string) {
	t.Helper()
	must(c.AddDestination(testContext(t), fax.Destination{Name: "pager", Kind: fax.KindWebhook, Address: url, Events: []fax.EventKind{fax.EventAlarm, fax.EventAlarmEnded}}))(t)
}

func (r *receiver) await(t *testing.T, want ...string) {
	t.Helper()
	waitFor(t, "the webhook has received its events", func() bool { _, took := r.has(); return len(took) >= len(want) })
	if _, took := r.has(); !slices.Equal(took, want) {
		t.Fatalf("the webhook received %q, want %q", took, want)
	}
}

func (w *testCluster) stop(name string) {
	w.t.Helper()
	if err := w.nodes[name].Close(); err != nil {
		w.t.Fatal(err)
	}
}

// The next leader reports the death of the last one, and keeps the dead node's other alarms.
func TestAlarmForDeadLeader(t *testing.T) {
	ground.Long(t)
	pager := newReceiver(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		leader := w.nodes["north"].Cluster().Leader()
		admin := w.login(names[(slices.Index(names, leader)+1)%len(names)], "admin")
		w.nodes[leader].conditions.Raise(fax.AlarmBackup, "", "the backup is old")
		backup := fax.AlarmSource{Kind: fax.AlarmBackup, Node: leader}
		awaitAlarm(t, admin, backup, true)
		subscribeToAlarms(t, admin, pager.URL)

		w.stop(leader)
		down := fax.AlarmSource{Kind: fax.AlarmNode, Node: leader}
		id := awaitAlarmEvent(t, admin, fax.EventAlarm, down).Alarm.ID
		if err := admin.AcknowledgeAlarm(testContext(t), id); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Minute) // long enough for a wrong end or repeat
		pager.await(t, "alarm")

		w.open(leader)
		if a := awaitAlarm(t, admin, down, false); a.ID != id || a.AcknowledgedBy != "admin" || a.Count != 1 {
			t.Errorf("the ended alarm is %+v", a)
		}
		awaitAlarm(t, admin, backup, false)
		pager.await(t, "alarm", "alarm-ended", "alarm-ended")
	})
}

// Without a quorum, the last node notifies its administrators and the webhooks by itself. The
// webhook can recognize the copy that it gets when the alarm reaches the ledger.
func TestAlarmWithoutQuorum(t *testing.T) {
	ground.Long(t)
	pager := newReceiver(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("west", "admin")
		subscribeToAlarms(t, admin, pager.URL)
		w.awaitMerge(t)
		w.stop("north")
		w.stop("south")
		source := fax.AlarmSource{Kind: fax.AlarmQuorum, Node: "west"}
		id := awaitAlarmEvent(t, admin, fax.EventAlarm, source).Alarm.ID
		awaitAlarm(t, admin, source, true)
		pager.await(t, "alarm")

		w.open("north")
		w.open("south")
		if a := awaitAlarm(t, w.login("west", "admin"), source, false); a.ID != id || a.Count != 1 {
			t.Errorf("the ended alarm is %+v, want %s", a, id)
		}
		pager.await(t, "alarm", "alarm-ended")
	})
}

// An island that the leader can still survey gets no faxes, and one alarm for its quorum, although both see that fault.
func TestAlarmOfHalfConnectedIsland(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		time.Sleep(time.Minute)
		branch := "west"
		if w.nodes[branch].cluster.IsLeader() {
			branch = "south"
		}
		inside, outside := w.login(branch, "admin"), w.login("north", "admin")
		_, from := w.host(branch)
		for _, name := range names {
			if _, to := w.host(name); to != from {
				w.net.Bar(netip.MustParseAddr(from), netip.MustParseAddr(to))
			}
		}
		source := fax.AlarmSource{Kind: fax.AlarmQuorum, Node: branch}
		local := awaitAlarmEvent(t, inside, fax.EventAlarm, source)
		link := awaitAlarm(t, outside, fax.AlarmSource{Kind: fax.AlarmNode, Node: branch, Subject: "link"}, true)
		leader := w.nodes[w.nodes["north"].cluster.Leader()]
		if warnings := must(leader.cluster.Report(t.Context()))(t).Warnings; !slices.Contains(warnings, link.Text) {
			t.Errorf("status warns %q", warnings)
		}
		for _, s := range must(w.adminVisit("north").SurveySites(t.Context()))(t)[0].Servers {
			if s.Detached != (s.Node.Name == branch) {
				t.Errorf("%s is an island, and Sites shows %+v", branch, s)
			}
		}
		atBranch := func(l fax.LineState) bool { return l.Node == branch }
		known, lines := leader.cluster.Presence().Lines(), leader.outgoing.Lines()
		if !slices.ContainsFunc(known, atBranch) || slices.ContainsFunc(lines, atBranch) {
			t.Errorf("%s is an island, and the leader assigns faxes to %+v", branch, lines)
		}
		w.net.Mend()
		if a := awaitAlarm(t, outside, source, false); a.ID != local.Alarm.ID || a.Count != 1 {
			t.Errorf("the ended alarm is %+v, want %s", a, local.Alarm.ID)
		}
	})
}

// An island cannot change another node's alarm, so it raises its own for the same cause.
func TestIslandRaisesAlarmsBesideSharedFault(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("west", "admin")
		fail := func(node string) {
			w.nodes[node].conditions.TestFailed(node, fax.TestMail, "timeout")
			awaitAlarm(t, admin, fax.AlarmSource{Kind: fax.AlarmGateway, Node: node, Subject: "test-mail"}, true)
		}
		fail("north")
		w.stop("south")
		w.stop("north")
		fail("west")
		awaitAlarm(t, admin, fax.AlarmSource{Kind: fax.AlarmQuorum, Node: "west"}, true)
	})
}

// A webhook gets each start of an island's alarm once, although the leader sees that fault too.
func TestReopenedAlarmOfIsland(t *testing.T) {
	ground.Long(t)
	pager := newReceiver(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		time.Sleep(time.Minute)
		admin := w.login("north", "admin")
		subscribeToAlarms(t, admin, pager.URL)
		w.awaitMerge(t)
		_, from := w.host("west")
		for range 2 {
			for _, name := range []string{"north", "south"} {
				_, to := w.host(name)
				w.net.Bar(netip.MustParseAddr(from), netip.MustParseAddr(to))
			}
			w.net.Reset(netip.MustParseAddr(from))
			time.Sleep(2 * time.Minute)
			w.net.Mend()
			time.Sleep(2 * time.Minute)
		}
		a := awaitAlarm(t, admin, fax.AlarmSource{Kind: fax.AlarmQuorum, Node: "west"}, true)
		if a.Count != 2 || !strings.HasPrefix(a.Text, "this fault is gone") {
			t.Errorf("the reopened alarm is %+v", a)
		}
		want := 0
		for _, a := range must(admin.Alarms(t.Context()))(t) {
			want += 2 * a.Count
			if a.Active() {
				want--
			}
		}
		if requests, events := pager.has(); requests != want {
			t.Errorf("%d requests for the events %q, want %d", requests, events, want)
		}
	})
}

func TestAlarmsForQueues(t *testing.T) {
	ground.Long(t)
	pager := newReceiver(t)
	pager.is(true)
	inVirtualTime(t, testCluster{alter: func(_ string, c *Config) {
		for i := range c.Lines {
			c.Lines[i].Duty.Sends = func(time.Time) bool { return false }
		}
	}}, func(t *testing.T, w *testCluster) {
		admin := w.login("south", "admin")
		for _, name := range []string{"alarm-queue-age", "alarm-webhook-age"} {
			if err := admin.SetClusterSetting(testContext(t), name, "10s"); err != nil {
				t.Fatal(err)
			}
		}
		subscribeToAlarms(t, admin, pager.URL)
		job := send(t, admin, "0777", 1)
		queue, webhook := fax.AlarmSource{Kind: fax.AlarmQueue}, fax.AlarmSource{Kind: fax.AlarmWebhook, Subject: "pager"}
		awaitAlarm(t, admin, queue, true)
		id := awaitAlarm(t, admin, webhook, true).ID
		s := must(api.Survey(testContext(t), w.nodes["south"].desk.VisitOf(admin.Session()), time.Now()))(t)
		if len(s.Matters) != 1 || s.Matters[0].Name != id || !strings.Contains(s.Matters[0].Text, "503") {
			t.Errorf("the problems that need attention are %+v, want only alarm %s", s.Matters, id)
		}

		must(admin.Direct(testContext(t), job.ID, fax.Cancelled))(t)
		pager.is(false)
		must(admin.TestDestination(testContext(t), "pager"))(t) // retries the pending events at once
		awaitAlarm(t, admin, queue, false)
		awaitAlarm(t, admin, webhook, false)
	})
}

func TestRestartRaisesNoAlarm(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		for _, name := range names {
			w.stop(name)
			time.Sleep(10 * time.Second)
			w.open(name)
			w.settle()
		}
		time.Sleep(time.Minute)
		if all := must(w.login("north", "admin").Alarms(testContext(t)))(t); len(all) > 0 {
			t.Errorf("a rolling restart raised %+v", all)
		}
	})
}
