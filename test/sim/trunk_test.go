package sim

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
)

var threeOffices = layout{"north", "south", "west"}

// playOnTrunk runs a script on a cluster whose only line is a shared trunk. The model then checks
// its rules, and so that no fax is lost or doubled.
func playOnTrunk(t *testing.T, l layout, p *pbx, script func(*world)) {
	t.Parallel()
	r := playWith(t, l, p, []step{{action: &action{do: func(w *world, _ step) { w.settle(); script(w) }}}})
	if len(r.faults) > 0 {
		t.Errorf("%v\n%s", r.faults, r)
	}
}

// sendAt submits a fax at a host, and returns a function that looks it up there.
func (w *world) sendAt(h *host) func() fax.Job {
	u, err := w.login(admin, h)
	w.must("log in", err)
	r := w.newRequest(admin, w.newDocument(1), answers)
	file := r.doc.pages.tiff()
	var j fax.Job
	u.submit(r, "sends a fax", func(ctx context.Context) error {
		j, err = u.Submit(ctx, fax.Order{Number: r.number}, bytes.NewReader(file), int64(len(file)), nil)
		return err
	})
	w.must("submit a fax", err)
	return func() fax.Job {
		u, err := w.login(admin, h)
		w.must("log in", err)
		now, err := u.Job(w.within(), j.ID)
		w.must("look up a fax", err)
		w.mu.Lock()
		arrived := r.arrived[r.doc.pages[0]]
		w.mu.Unlock()
		if now.State == fax.Done && arrived != 1 {
			w.fault(sentOnce, "the fax to %s has arrived %d times", r.number, arrived)
		}
		return now
	}
}

func (w *world) awaitSent(limit time.Duration, jobs ...func() fax.Job) {
	w.await("send the faxes", limit, func() error {
		for _, job := range jobs {
			if j := job(); j.State != fax.Done {
				return fmt.Errorf("the fax at %s is %s: %s %s", j.Home, j.State, j.Reason, j.Waits)
			}
		}
		return nil
	})
}

func TestTrunkInEveryPartition(t *testing.T) {
	ground.Long(t)
	for name, c := range map[string]struct {
		layout layout
		pbx    *pbx
	}{
		"PBX at the holder's site": {threeOffices, &pbx{site: "north"}},
		"PBX at another site":      {threeOffices, &pbx{site: "west"}},
		"carrier":                  {threeOffices, &pbx{}},
		"carrier with one contact": {threeOffices, &pbx{oneContact: true}},
		"two nodes at one site":    {layouts[0], &pbx{}},
	} {
		t.Run(name, func(t *testing.T) {
			playOnTrunk(t, c.layout, c.pbx, func(w *world) {
				for _, sites := range [][]string{{"north"}, {"south"}, {"west"}, threeOffices} {
					w.faxInPartition(sites)
				}
			})
		})
	}
}

// faxInPartition cuts off each of the sites, faxes at every node, and merges.
func (w *world) faxInPartition(sites []string) {
	w.disturb()
	for _, site := range sites {
		w.cut[site] = true
	}
	w.partition()
	w.tell("%v are cut off", sites)
	minute := time.After(time.Minute)
	time.Sleep(20 * time.Second)
	var jobs []func() fax.Job
	for _, h := range w.hosts {
		jobs = append(jobs, w.sendAt(h))
	}
	<-minute
	for i, h := range w.hosts {
		if w.reachesPBX(h) {
			w.awaitSent(0, jobs[i])
		} else if why := jobs[i]().Waits; !strings.Contains(why, "has no working line") && !strings.Contains(why, "No line of the cluster works") {
			w.fault(keepsWorking, "%s cannot reach the PBX, and its sender reads %q", h.name, why)
		}
	}
	registered, calls, before := w.pbx.registered(), len(w.arrivals), w.pbx.registrations()
	for _, h := range registered {
		w.receive(step{where: slices.Index(w.hosts, h), which: 1})
	}
	time.Sleep(40 * time.Second)
	w.mu.Lock()
	answered := len(slices.DeleteFunc(slices.Clone(w.arrivals[calls:]), func(a *arrival) bool { return len(a.pages) == 0 }))
	w.mu.Unlock()
	if answered == 0 || answered != len(registered) {
		w.fault(keepsWorking, "%d of %d registered nodes answer", answered, len(registered))
	}
	if again := w.pbx.registrations() - before; again > 0 {
		w.fault(registersOnce, "the sides have registered %d more times", again)
	}
	if !w.pbx.oneContact {
		w.checkRegistrations()
	}
	w.settle()
	w.awaitSent(time.Minute, jobs...)
}

func TestHolderWithoutCarrierYields(t *testing.T) {
	ground.Long(t)
	playOnTrunk(t, threeOffices, &pbx{}, func(w *world) {
		for _, only := range slices.Backward(w.hosts) {
			w.pbx.connect(w.hosts, func(h *host) bool { return h == only })
			job := w.sendAt(w.hosts[0])
			time.Sleep(time.Minute)
			w.awaitSent(0, job)
		}
	})
}

func TestOutageBehindThePBX(t *testing.T) {
	ground.Long(t)
	for _, code := range []status.Code{status.NetworkFailure, status.UnknownNo} {
		t.Run(code.String(), func(t *testing.T) {
			playOnTrunk(t, threeOffices, &pbx{failure: code}, func(w *world) {
				expectAlarms := func(want int) {
					alarms, err := w.office(step{}).Alarms(w.within())
					if err != nil || len(attention.Alarms(slices.DeleteFunc(alarms, func(a fax.Alarm) bool { return a.Kind != fax.AlarmLine }))) != want {
						w.fault(keepsWorking, "want %d alarms of lines: %+v, %v", want, alarms, err)
					}
				}
				var jobs []func() fax.Job
				for i := range 6 {
					if job := w.sendAt(pick(w.hosts, i)); i > 0 || code != status.UnknownNo {
						jobs = append(jobs, job)
					} else {
						time.Sleep(5 * time.Second) // the first unknown number is taken at its word
					}
				}
				time.Sleep(15 * time.Minute) // three hours of retries
				expectAlarms(1)
				w.pbx.mu.Lock()
				w.pbx.failure = status.OK
				w.pbx.mu.Unlock()
				w.awaitSent(2*time.Minute, jobs...)
				time.Sleep(30 * time.Second)
				expectAlarms(0)
			})
		})
	}
}
