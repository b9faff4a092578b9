package sim

import (
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fault"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A diskFault affects the writes to a node's log and ledger, and the copies from its peers.
type diskFault struct {
	name  string
	err   error  // of each write; nil if it hangs
	alarm string // part of the alarm's text, with the node's name
	fatal bool   // the node exits
}

var diskFaults = []diskFault{
	{name: "hangs", alarm: "the disk of node %s is "},
	{name: "is full", err: fault.ErrDiskFull, alarm: "the disk of node %s is full"},
	{name: "is read-only", err: errors.New("read-only file system"), alarm: "node %s does not respond", fatal: true},
}

type disk struct{ fault atomic.Pointer[diskFault] }

// beforeWrite implements cluster.Options.BeforeWrite.
func (d *disk) beforeWrite() error {
	for f := d.fault.Load(); f != nil; f = d.fault.Load() {
		if f.err != nil {
			return &fs.PathError{Op: "write", Path: "disk", Err: f.err}
		}
		time.Sleep(time.Second)
	}
	return nil
}

// TestModelDisks applies each fault to the leader and to another node, of three and of two.
func TestModelDisks(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for how, f := range diskFaults {
		for i, l := range []layout{layouts[4], layouts[4], layouts[1], layouts[1]} {
			t.Run(fmt.Sprint(l, "/", pick([]string{"leader", "follower"}, i), "/", f.name), func(t *testing.T) {
				t.Parallel()
				if r := play(t, l, []step{{action: &action{do: (*world).impairDisk}, where: i % 2, how: how}}); len(r.faults) > 0 {
					t.Errorf("faults: %v\n%s", r.faults, r)
				}
			})
		}
	}
}

// impairDisk gives the disk of one node a fault for a minute or more. The other nodes must accept faxes
// from the start and send them, an alarm must name the node, and it must work again afterwards.
func (w *world) impairDisk(s step) {
	if len(w.hosts) == 1 {
		return
	}
	w.settle()
	time.Sleep(time.Minute) // until the best-connected node leads
	w.disturb()
	leader := max(slices.IndexFunc(w.hosts, func(h *host) bool { return h.node.Cluster().IsLeader() }), 0)
	h, healthy, f := pick(w.hosts, leader+s.where), pick(w.hosts, leader+s.where+1), pick(diskFaults, s.how)
	_, err := w.login(admin, healthy)
	w.must("log in at "+healthy.name, err)
	for p, u := range h.sessions { // they would move, and the oracle assumes that they stay
		u.close()
		delete(h.sessions, p)
	}
	w.tell("the disk of %s %s", h.name, f.name)
	h.disk.fault.Store(&f)
	defer h.disk.fault.Store(nil)
	begun := time.Now()
	if f.fatal {
		w.await("notice the fault", 5*time.Second, func() error { return unless(h.node.Err() != nil, "the node still runs") })
		w.stop(h)
	}
	w.acceptsPromptly(healthy)
	time.Sleep(20*time.Second - time.Since(begun))
	r := w.acceptsPromptly(healthy)
	time.Sleep(time.Minute - time.Since(begun))
	w.checkDiskAlarm(healthy.node.Cluster().Ledger(), fmt.Sprintf(f.alarm, h.name))
	w.await("send a fax at "+healthy.name, 2*time.Minute, func() error {
		w.mu.Lock()
		defer w.mu.Unlock()
		return unless(len(r.calls) > 0, "it has not been dialled")
	})
	w.tell("the disk works again")
	h.disk.fault.Store(nil)
	w.lastFault = time.Now()
	w.settle()
	w.acceptsPromptly(h)
}

func unless(ok bool, problem string) error {
	if ok {
		return nil
	}
	return errors.New(problem)
}

// acceptsPromptly submits a fax at h. The limit of ten seconds grows by the model's longer election.
func (w *world) acceptsPromptly(h *host) *request {
	begun := time.Now()
	r := w.mustAccept(h)
	if took := time.Since(begun); took > 10*time.Second+3*slowRaft.Heartbeat {
		w.fault(keepsWorking, "%s is healthy, and took %v to accept a fax", h.name, took)
	}
	return r
}

func (w *world) checkDiskAlarm(l *ledger.Ledger, want string) {
	alarms, err := l.ActiveAlarms()
	w.must("list the alarms", err)
	if !slices.ContainsFunc(alarms, func(a fax.Alarm) bool { return strings.Contains(a.Text, want) }) {
		w.fault(keepsWorking, "no alarm says %q: %+v", want, alarms)
	}
}
