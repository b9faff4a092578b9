//go:build linux

package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/faxmesh/faxmesh/test/internal/netlab"
)

// summary is the result printed at the end.
type summary struct {
	OK    bool   `json:"ok"`
	Begun bool   `json:"begun"` // the cluster started
	Error string `json:"error,omitempty"`
	course
	work
	service
	SiteLoss     *siteLoss `json:"site_loss,omitempty"`
	Books        books     `json:"address_books"`
	Linearizable string    `json:"linearizable"`
	Owners       string    `json:"owners"` // attempt ownership check: Ok, Illegal or Unknown
	verdict
	Repeat string `json:"repeat"`
	Dir    string `json:"dir,omitempty"`
}

// course describes the run and its faults.
type course struct {
	Nodes   int               `json:"nodes"`
	Seed    uint64            `json:"seed"`
	Seconds float64           `json:"seconds"`
	Faults  map[string]int    `json:"faults"`
	NotRun  map[string]string `json:"not_run"`
}

// work counts the operations of the workload.
type work struct {
	Submitted    int `json:"submitted"`
	Acknowledged int `json:"acknowledged"`
	Pages        int `json:"pages_confirmed"` // by outside machines
	Received     int `json:"pages_received"`  // confirmed to outside callers
	Asked        int `json:"rival_requests"`
}

func (s *summary) print(out io.Writer, o options) {
	if !o.json {
		text, _ := json.MarshalIndent(s, "", "  ") // cannot fail
		fmt.Fprintf(out, "%s\n", text)
		return
	}
	line, _ := json.Marshal(s)
	fmt.Fprintf(out, "%s\n", line)
}

// play creates a cluster, injects faults and runs the checks. The summary is never nil.
func play(ctx context.Context, o options, errs io.Writer) (s *summary, err error) {
	s = &summary{course: course{Nodes: o.nodes, Seed: o.seed, Faults: map[string]int{}, NotRun: map[string]string{}}, verdict: verdict{Violations: []string{}}}
	s.Repeat = fmt.Sprintf("go run ./test/chaos -nodes %d -duration %v -seed %d -speed %g", o.nodes-o.branches, o.duration, o.seed, o.speed)
	if o.branches > 0 {
		s.Repeat += fmt.Sprint(" -branches ", o.branches)
	}
	if o.faults != "" {
		s.Repeat += " -faults '" + o.faults + "'"
	}
	if o.hangs != 30*time.Second {
		s.Repeat += fmt.Sprint(" -hangs ", o.hangs)
	}
	if o.each {
		s.Repeat += " -each"
	}
	if o.cycles > 0 {
		s.Repeat += fmt.Sprint(" -cycles ", o.cycles)
	}
	chosen, err := choose(suitable(o.nodes-o.branches, o.branches), o.faults)
	if err != nil {
		return s, err
	}
	if o.layout != "" {
		s.Repeat = fmt.Sprintf("go run ./test/chaos -sites %s -duration %v -seed %d -speed %g", o.layout, o.duration, o.seed, o.speed)
		s.SiteLoss = &siteLoss{Layout: o.layout}
		chosen, o.cycles = []fault{s.SiteLoss.fault(o.duration)}, 1
	}
	w := netlab.NewWire(o.seed)
	if err := netlab.SetUpSandbox(w); err != nil {
		return s, err
	}
	t := &testRun{options: o, summary: s, history: newHistory(), faults: chosen}
	if err := t.open(ctx, w); err != nil {
		return s, err
	}
	s.Begun = true
	err = t.perform(ctx, errs)
	s.Seconds = t.history.now().Seconds()
	s.OK = err == nil && s.Lost == 0 && s.Duplicated == 0 && len(s.Violations) == 0 && s.Linearizable == string(porcupine.Ok) && s.Owners == string(porcupine.Ok)
	if !s.OK || o.keep {
		s.Dir = o.dir
		err = errors.Join(err, t.saveArtifacts())
	}
	return s, err
}

// testRun holds the state of one run.
type testRun struct {
	options
	*summary
	history *history
	faults  []fault
	cluster *cluster
	outside *outside
	work    *workload
	curfew  curfew
	roam    roam
	facts   facts
	close   context.CancelFunc
}

// open starts the telephone exchange and the cluster.
func (t *testRun) open(ctx context.Context, w *netlab.Wire) (err error) {
	outer, cancel := context.WithCancel(ctx)
	t.close = cancel
	go t.history.watchStalls(outer)
	go t.history.watchSlow(outer)
	if t.outside, err = openOutside(outer, t.nodes, t.speed, t.seed, t.history, &t.curfew); err != nil {
		return fmt.Errorf("open the telephone exchange: %w", err)
	}
	if t.cluster, err = startCluster(ctx, t.dir, t.program, t.nodes, t.sites, w, t.history); err != nil {
		return fmt.Errorf("create cluster: %w", err)
	}
	return nil
}

// perform starts the workload, injects faults and runs the checks.
func (t *testRun) perform(ctx context.Context, errs io.Writer) error {
	working, home := context.WithCancel(ctx)
	defer home()
	t.work = &workload{cluster: t.cluster, history: t.history, seed: t.seed, rivals: &rivals{history: t.history}, eventLog: &eventLog{}, curfew: &t.curfew}
	if err := t.work.begin(working); err != nil {
		return fmt.Errorf("start workload: %w", err)
	}
	if err := t.outside.callIn(working, t.seed); err != nil {
		return err
	}
	go t.cluster.watchMajority(working)
	s := &injector{cluster: t.cluster, outside: t.outside, work: t.work, curfew: &t.curfew, roam: &t.roam, next: t.next, hangs: t.hangs, rng: rand.New(rand.NewPCG(t.seed, 0))}
	s.recoveries = map[string][]int64{}
	t.Recoveries = s.recoveries
	if err := s.measureBaseline(ctx); err != nil {
		return err
	}
	begun := t.history.now()
	played, notRun, err := s.perform(ctx, plan(t.options, t.faults), t.each)
	t.Faults, t.NotRun = played, notRun
	t.cluster.wire.Heal()
	until := t.history.now()
	if err == nil {
		err = t.cluster.allServe(ctx)
	}
	home()
	t.work.done.Wait()
	if err != nil {
		return err
	}
	t.history.add(func(h *history) { t.account(h.writes, h.faults, h.noMajority, begun, until) })
	return t.judge(ctx, errs)
}

// judge collects the facts and checks them.
func (t *testRun) judge(ctx context.Context, errs io.Writer) error {
	orders := t.history.all()
	// A backlog causes more events than the ledger retains.
	draining, drained := context.WithCancel(ctx)
	t.work.followEvents(draining)
	t.cluster.drain(ctx, orders)
	drained()
	t.work.done.Wait()
	t.close() // ends the outside machines' calls
	t.outside.done.Wait()
	for _, p := range t.work.pollers() { // a fault may have outlasted all earlier polls
		t.work.eventLog.poll(ctx, p, 0)
		p.logout()
	}
	t.history.add(func(h *history) {
		t.facts = facts{orders: orders, phone: h.phone, logs: h.logs, answers: h.answers, events: h.events, asked: t.work.rivals.asked,
			polledEvents: polledEvents{polled: t.work.eventLog.events, pollErr: t.work.eventLog.pollErr, differ: t.work.eventLog.differ}}
		for _, l := range h.gaveUp {
			t.facts.recovered = true
			t.facts.gaveUp += l.Documents
		}
	})
	if t.SiteLoss != nil {
		t.facts.unfiled = t.SiteLoss.Unfiled
	}
	t.Books, t.facts.entries = t.roam.sum()
	nodes, err := t.cluster.collect(ctx, t.facts)
	if err != nil {
		return err
	}
	if err := t.cluster.count(nodes); err != nil {
		return err
	}
	t.facts.nodes = nodes
	t.history.add(func(h *history) { t.facts.ended = h.ended })
	t.verdict = judge(t.facts)
	t.history.add(func(h *history) {
		checkHealed(&t.verdict, t.shares, h.slow)
		t.Worst = checkBounded(&t.verdict, t.shares, h.slow)
		t.checkOutages(&t.verdict, h.slow)
	})
	t.Owners = string(checkOwners(&t.verdict, t.facts))
	t.Asked = len(t.facts.asked)
	t.Linearizable = string(checkRivals(&t.verdict, t.facts.asked))
	for _, o := range orders {
		t.Submitted++
		if o.Acked {
			t.Acknowledged++
		}
	}
	for _, c := range t.facts.calls {
		t.Pages += len(c.Confirmed)
	}
	t.Received = len(t.facts.confirmedIn)
	if len(t.Violations) > 0 {
		fmt.Fprintf(errs, "chaos: %d violations:\n  %s\n", len(t.Violations), strings.Join(t.Violations, "\n  "))
	}
	return nil
}

// saveArtifacts writes the histories and copies the nodes' files out of the sandbox.
func (t *testRun) saveArtifacts() error {
	t.close()
	var errs []error
	put := func(name string, what any) {
		text, err := json.MarshalIndent(what, "", " ")
		errs = append(errs, err, os.WriteFile(filepath.Join(t.dir, name), text, 0o644))
	}
	t.history.add(func(h *history) {
		put("orders.json", h.orders)
		put("calls.json", h.calls)
		put("told.json", h.confirmedIn)
		put("logged.json", h.logged)
		put("assigned.json", h.assigned)
		put("words.json", h.attemptLogs)
		put("away.json", h.away)
		put("dialled.json", h.dialled)
		put("ended.json", h.ended)
		put("faults.json", h.faults)
		put("gave_up.json", h.gaveUp)
		put("late.json", h.late)
		put("slow.json", h.slow)
		put("hung_up.json", h.hungUp)
		put("shut.json", h.shut)
		put("writes.json", h.writes)
		put("no_majority.json", h.noMajority)
	})
	put("asked.json", t.facts.asked)
	put("heard.json", t.facts.polled)
	put("summary.json", t.summary)
	if t.Linearizable == string(porcupine.Illegal) {
		errs = append(errs, drawIllegal(t.facts.asked, filepath.Join(t.dir, "asked.html")))
	}
	return errors.Join(append(errs, t.cluster.keep(filepath.Join(t.dir, "kept")))...)
}
