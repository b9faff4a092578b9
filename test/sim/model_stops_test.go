package sim

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// shutDown stops a node as its service manager does.
func (w *world) shutDown(h *host) {
	w.disturb()
	w.tell("%s is shut down", h.name)
	h.node.Drain(w.t.Context())
	w.stop(h)
	w.partition(h)
	w.partition()
}

// maintain stops one node of a healthy cluster on purpose. The others must keep their quorum, and accept faxes.
func (w *world) maintain(s step) {
	w.settle()
	h := pick(w.hosts, s.where)
	w.shutDown(h)
	time.Sleep(20 * time.Second)
	for _, other := range w.up() {
		if !other.node.Cluster().HasQuorum() {
			w.fault(keepsWorking, "%s has no quorum after the planned stop of %s", other.name, h.name)
		}
		w.mustAccept(other)
	}
	w.restart(h)
}

// reboot restarts a node on purpose, whatever the state of the cluster.
func (w *world) reboot(s step) {
	h := pick(w.up(), s.where)
	w.shutDown(h)
	w.restart(h)
}

func TestModelPlannedStops(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for _, distance := range []time.Duration{0, 600 * time.Millisecond, 3 * time.Second} {
		t.Run(distance.String(), func(t *testing.T) {
			t.Parallel()
			stop := &action{do: func(w *world, s step) {
				w.settle()
				roundTrip(distance)(w.net, w.hosts[0].addr, w.hosts[1].addr)
				time.Sleep(2 * time.Minute)
				h := w.hosts[s.where]
				voted := h.node.Cluster().IsLeader()
				w.shutDown(h)
				time.Sleep(20 * time.Second)
				// The vote does not cross the longest link.
				if got := w.probe(w.up()[0]); got != (distance < time.Second || !voted) {
					w.fault(keepsWorking, "there is a quorum without %s: %v", h.name, got)
				}
				w.net.Mend()
			}}
			maintain := &action{do: (*world).maintain}
			if r := play(t, layouts[1], []step{{action: stop}, {action: stop, where: 1}, {action: maintain}}); len(r.faults) > 0 {
				t.Errorf("faults: %v\n%s", r.faults, r)
			}
		})
	}
}

// stopBesideAbsent crashes one of the first two of three nodes, but not the leader, which may have the
// only vote. It then stops the other. The third must keep the quorum, and accept faxes.
func (w *world) stopBesideAbsent(step) {
	w.settle()
	crashed := 1
	if w.hosts[1].node.Cluster().IsLeader() {
		crashed = 0
	}
	w.crashNode(step{where: crashed})
	time.Sleep(20 * time.Second)
	w.shutDown(w.hosts[1-crashed])
	time.Sleep(20 * time.Second)
	if last := w.hosts[2]; !last.node.Cluster().HasQuorum() {
		w.fault(keepsWorking, "%s has no quorum after the planned stop", last.name)
	}
	w.mustAccept(w.hosts[2])
}

// declareBranch makes the site of a node a branch, which must give up its vote.
func (w *world) declareBranch(s step) {
	w.settle()
	h := pick(w.hosts, s.where)
	u, err := w.login(admin, h)
	w.must("log in", err)
	_, err = u.ChangeSettings(w.within(), []fax.SettingEdit{{Name: fax.BranchSetting, Site: h.site, Value: "1"}})
	w.must("declare a branch", err)
	w.tell("admin at %s: %s is a branch", h.name, h.site)
	w.settle()
	for _, m := range h.node.Cluster().Members() {
		if m.Branch != (m.Site == h.site) || m.Branch && m.Voter {
			w.fault(takesEffect, "%s is a %s; branch: %v", m.Name, m.Role(), m.Branch)
		}
	}
}

// People keep working while the vote shrinks to one server, or is lent to a branch.
func TestModelLastServer(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	send, receive := &action{do: (*world).send}, &action{do: (*world).receive}
	for name, first := range map[string]*action{"main": send, "branch": {do: (*world).declareBranch}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			story := []step{
				{action: first, where: 2}, {action: send}, {action: receive, where: 1},
				{action: &action{do: (*world).stopBesideAbsent}}, {action: send}, {action: receive},
			}
			if r := play(t, layouts[4], story); len(r.faults) > 0 {
				t.Errorf("faults: %v\n%s", r.faults, r)
			}
		})
	}
}

// TestModelSlowSubmissions submits faxes to two numbers, and with keys, on a link that has just become very slow.
// Only a key may be refused, and then the fax must not exist.
func TestModelSlowSubmissions(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for _, l := range []layout{layouts[1], layouts[4]} {
		for i, key := range []string{"", "", "key", "key"} {
			t.Run(fmt.Sprint(l, "/", i), func(t *testing.T) {
				t.Parallel()
				submit := func(w *world, s step) { w.submitSlowly(s, key) }
				if r := play(t, l, []step{{action: &action{do: submit}, where: i % 2}}); len(r.faults) > 0 {
					t.Errorf("faults: %v\n%s", r.faults, r)
				}
			})
		}
	}
}

func (w *world) submitSlowly(s step, key string) {
	w.settle()
	time.Sleep(time.Minute) // until the best-connected node leads
	w.disturb()
	h := pick(w.hosts, slices.IndexFunc(w.hosts, func(h *host) bool { return h.node.Cluster().IsLeader() })+s.where)
	u, err := w.login(admin, h)
	w.must("log in", err)
	for _, other := range w.hosts {
		if other != h {
			roundTrip(5*time.Second)(w.net, h.addr, other.addr)
		}
	}
	doc := w.newDocument(1)
	first, second, file := w.newRequest(admin, doc, answers), w.newRequest(admin, doc, answers), doc.pages.tiff()
	c := u.submit(first, "sends a fax to two numbers", func(context.Context) error {
		to := []fax.Recipient{{Number: first.number}, {Number: second.number}}
		files := []clientlib.Document{{Content: bytes.NewReader(file), Size: int64(len(file))}}
		_, err = u.SubmitTo(w.t.Context(), fax.Order{Key: key}, to, files, clientlib.Progress{})
		return err
	})
	second.job.change(c, "add", false)
	if key != "" && fax.KindOf(err) == fax.Apart {
		w.forbid(first)
		w.forbid(second)
	} else {
		w.must("submit", err)
	}
	time.Sleep(time.Minute)
	w.net.Mend()
}
