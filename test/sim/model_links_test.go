package sim

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/simnet"
	"github.com/faxmesh/faxmesh/test/ground"
)

// A linkFault makes the network between two hosts half work.
type linkFault struct {
	name     string
	apply    func(n *simnet.Network, here, there netip.Addr)
	lasts    time.Duration // of each minute; 0 means all the time
	harmless bool          // the cluster must keep its quorum, and raise no alarm
	yields   bool          // the node must not lead, although it could
}

var linkFaults = []linkFault{
	{name: "sends no packets", apply: func(n *simnet.Network, here, there netip.Addr) { n.Break(here, there) }},
	{name: "accepts no connections", apply: func(n *simnet.Network, here, there netip.Addr) {
		n.Bar(there, here)
		n.Reset(here)
	}},
	{name: "opens no connections", apply: func(n *simnet.Network, here, there netip.Addr) { n.Bar(here, there) }},
	{name: "keeps only open connections", apply: func(n *simnet.Network, here, there netip.Addr) {
		n.Bar(here, there)
		n.Bar(there, here)
	}},
	{name: "flaps", lasts: 25 * time.Second, apply: func(n *simnet.Network, here, there netip.Addr) {
		n.Break(here, there)
		n.Break(there, here)
	}},
	{name: "is 600 ms away", harmless: true, apply: roundTrip(600 * time.Millisecond)},
	{name: "is 3 s away", harmless: true, yields: true, apply: roundTrip(3 * time.Second)},
	{name: "is 5 s away", apply: roundTrip(5 * time.Second)},
}

func roundTrip(d time.Duration) func(*simnet.Network, netip.Addr, netip.Addr) {
	return func(n *simnet.Network, here, there netip.Addr) {
		n.Delay(here, there, d/2)
		n.Delay(there, here, d/2)
	}
}

// TestModelLinks applies each fault to the leader and to another node, of three and of two.
func TestModelLinks(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for how, f := range linkFaults {
		for i, l := range []layout{layouts[4], layouts[4], layouts[1], layouts[1]} {
			t.Run(fmt.Sprint(l, "/", pick([]string{"leader", "follower"}, i), "/", f.name), func(t *testing.T) {
				t.Parallel()
				if r := play(t, l, []step{{action: &action{do: (*world).impairLinks}, where: i % 2, how: how}}); len(r.faults) > 0 {
					t.Errorf("faults: %v\n%s", r.faults, r)
				}
			})
		}
	}
}

// TestModelLinksOfATrunkHolder applies each fault to the node that registers the only trunk.
func TestModelLinksOfATrunkHolder(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	for how, f := range linkFaults {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			if r := playWith(t, layouts[4], &pbx{}, []step{{action: &action{do: (*world).impairLinks}, how: how}}); len(r.faults) > 0 {
				t.Errorf("faults: %v\n%s", r.faults, r)
			}
		})
	}
}

// TestModelThirdOutage cuts a site off twice, and then closes a port.
func TestModelThirdOutage(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	cut := step{action: &action{do: (*world).cutSite}, where: 1, how: 1, pause: 20 * time.Second}
	mend := step{action: &action{do: (*world).mend}, how: 1, pause: 20 * time.Second}
	closePort := step{action: &action{do: (*world).impairLinks}, where: 1, how: 1}
	r := play(t, layouts[1], []step{cut, mend, cut, mend, closePort})
	if len(r.faults) > 0 {
		t.Errorf("faults: %v\n%s", r.faults, r)
	}
}

// impairLinks gives all links of one node a fault for some minutes. Every node must accept and send
// faxes from the start, the other nodes keep their quorum, and the fault must have an alarm.
func (w *world) impairLinks(s step) {
	if len(w.hosts) == 1 {
		return
	}
	w.settle()
	time.Sleep(time.Minute) // until the best-connected node leads
	w.disturb()
	leader := max(slices.IndexFunc(w.hosts, func(h *host) bool { return h.node.Cluster().IsLeader() }), 0)
	h, f := pick(w.hosts, leader+s.where), pick(linkFaults, s.how)
	if w.pbx != nil && s.where == 0 {
		h = w.pbx.registered()[0]
	}
	others := slices.DeleteFunc(slices.Clone(w.hosts), func(other *host) bool { return other == h })
	w.tell("%s %s", h.name, f.name)
	earlier := w.outages.recent(h)
	mend := w.impair(h, others, f)
	defer mend()
	begun := time.Now()
	w.mustAccept(h)
	time.Sleep(time.Minute)
	for _, at := range w.hosts {
		r := w.mustAccept(at)
		w.await("send a fax at "+at.name, 2*time.Minute, func() error {
			w.mu.Lock()
			defer w.mu.Unlock()
			if len(r.calls) == 0 {
				return errors.New("it has not been dialled")
			}
			if f.harmless && w.step == 1 && w.pbx == nil && r.calls[0] != at { // later in a story, rules and busy lines may decide otherwise
				return fmt.Errorf("it was taken away and dialled by %s", r.calls[0].name)
			}
			return nil
		})
	}
	for ; time.Since(begun) < 230*time.Second; time.Sleep(time.Second) {
		if f.harmless && w.step == 1 && w.pbx != nil && s.where == 0 && !slices.Equal(w.pbx.registered(), []*host{h}) {
			w.fault(keepsWorking, "%s %s, and has lost the trunk", h.name, f.name)
			break
		}
	}
	for _, at := range w.hosts {
		if at.island() && (f.harmless || at != h && len(w.hosts) > 2) {
			w.fault(keepsWorking, "%s is an island, because %s %s", at.name, h.name, f.name)
		}
	}
	if f.yields && w.step == 1 && len(w.hosts) > 2 && h.node.Cluster().IsLeader() {
		w.fault(keepsWorking, "%s %s, and still leads", h.name, f.name)
	}
	w.checkLinkAlarm(h, f, begun, earlier >= 2 || earlier == 1 && f.lasts > 0)
}

// impair applies f to the links between h and the others until mend is called.
func (w *world) impair(h *host, others []*host, f linkFault) (mend func()) {
	ctx, cancel := context.WithCancel(w.t.Context())
	var flapping sync.WaitGroup
	flapping.Go(func() {
		for {
			for _, other := range others {
				f.apply(w.net, h.addr, other.addr)
				if !f.harmless {
					w.outages.add(link{h, other})
					w.outages.add(link{other, h})
				}
			}
			_ = pause.For(ctx, cmp.Or(f.lasts, time.Hour)) // the network is mended in either case
			w.net.Mend()
			if pause.For(ctx, time.Minute-f.lasts) != nil {
				return
			}
		}
	})
	synctest.Wait()
	for name, u := range h.sessions { // the fault may have reset their connections
		u.close()
		delete(h.sessions, name)
	}
	return func() {
		cancel()
		flapping.Wait()
		w.lastFault = time.Now()
		w.tell("the links work again")
	}
}

// mustAccept submits a fax at h.
func (w *world) mustAccept(h *host) *request {
	u, err := w.login(admin, h)
	w.must("log in at "+h.name, err)
	r := w.newRequest(u.person, w.newDocument(1), answers)
	file := r.doc.pages.tiff()
	u.submit(r, "sends a fax", func(context.Context) error {
		ctx, cancel := context.WithTimeout(w.t.Context(), time.Minute)
		defer cancel()
		_, err = u.Submit(ctx, fax.Order{Number: r.number}, bytes.NewReader(file), int64(len(file)), nil)
		return err
	})
	w.must("submit a fax at "+h.name, err)
	return r
}

// checkLinkAlarm checks that the leader has one alarm that names h, or none for a harmless fault.
// If f and earlier faults make three outages of a link, that link may have a second alarm.
func (w *world) checkLinkAlarm(h *host, f linkFault, begun time.Time, thirdOutage bool) {
	var all, recent []string
	aboutLinks := 0 // of the recent alarms
	for _, at := range w.hosts {
		alarms, err := at.node.Cluster().Ledger().ActiveAlarms()
		w.must("list the alarms", err)
		for _, a := range alarms {
			if a.Kind != fax.AlarmNode || !at.node.Cluster().IsLeader() {
				continue
			}
			all = append(all, a.Text)
			if a.Raised >= fax.At(begun) {
				recent = append(recent, a.Text)
				if a.Subject == members.LinkSubject {
					aboutLinks++
				}
			}
		}
	}
	named := slices.ContainsFunc(all, func(text string) bool { return strings.Contains(text, h.name) })
	named = named || len(w.hosts) == 2 && len(all) > 0 // a leader cannot tell which end of its only link is at fault
	limit := 1
	if thirdOutage && aboutLinks == 1 {
		limit = 2
	}
	if f.harmless && len(recent) > 0 || !f.harmless && (!named || len(recent) > limit) {
		w.fault(keepsWorking, "%s %s, and the alarms are %q", h.name, f.name, all)
	}
}
