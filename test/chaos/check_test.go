//go:build linux

package main

import (
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

const second = time.Second

// good returns a run without violations. A two-page fax was sent, with page 1 repeated
// because the sender was killed before the confirmation arrived, and one fax was received.
func good() facts {
	f := facts{
		orders: []order{{Job: "j1", Fax: 7, Pages: 2, Number: "091", Acked: true}, {Job: "j2", Fax: 8, Number: "092", Pages: 1}},
		phone: phone{
			calls: []reception{
				{From: 1 * second, To: 3 * second, Confirmed: []mark{{7, 0}}, Ended: "disconnected"},
				{From: 5 * second, To: 7 * second, Confirmed: []mark{{7, 0}, {7, 1}}, Ended: "OK"},
			},
			confirmedIn: []mark{{9, 0}},
			dialled:     []dialling{{From: "03021", Number: "091", Begun: second}, {From: "03021", Number: "091", Begun: 5 * second}},
		},
		logs: logs{
			logged:      []confirmation{{"n2", "j1", 0, 5 * second}, {"n2", "j1", 1, 6 * second}},
			assigned:    []assignment{{"n1", "j1", 1, "n2", 0}, {"n1", "j1", 2, "n2", 4 * second}},
			attemptLogs: []attemptLog{{Node: "n2", Msg: logEnded, Job: "j1", Attempt: 2, Status: "ok", At: 7 * second}},
		},
		events:  events{ended: []processExit{{Node: "n2", At: 2 * second, Wanted: true, Status: -1}}},
		answers: answers{refused: []string{"forbidden"}},
		polledEvents: polledEvents{
			polled: map[string]map[uint64]fax.Event{
				"clerk": {
					1: {Seq: 1, Kind: fax.EventQueued, Fax: "j0"},
					2: {Seq: 2, Kind: fax.EventSent, Fax: "j0"},
					3: {Seq: 3, Kind: fax.EventFailed, Fax: "r"},
					4: {Seq: 4, Kind: fax.EventQueued, Fax: "j1"},
				},
			},
		},
		entries: map[string]string{"e": nameCorrected},
		nodes:   map[string]*nodeState{},
	}
	for _, name := range []string{"n1", "n2", "n3"} {
		f.nodes[name] = &nodeState{
			jobs: map[string]fax.Job{"j1": {ID: "j1", State: fax.Done, Confirmed: 2, Tries: 2}},
			events: map[string][]fax.Event{"clerk": {{Seq: 4, Kind: fax.EventQueued, Fax: "j1"}, {Seq: 5, Kind: fax.EventPage, Fax: "j1", Page: 1},
				{Seq: 6, Kind: fax.EventSent, Fax: "j1"}}},
			received: map[mark]int{{9, 0}: 1},
			accounts: []string{"admin"},
			entries:  map[string]string{"e": nameCorrected},
			standing: standing{applied: 40, chain: "c", digest: "d"},
			named:    []string{"aa", "bb"}, copies: map[string]bool{"aa": name != "n1", "bb": name != "n2"},
			descriptors: [2]int{30, 32}, goroutines: 90, memory: 60,
		}
	}
	return f
}

func TestNothingWrong(t *testing.T) {
	v := judge(good())
	if v.Lost != 0 || v.Duplicated != 0 || v.Fell != 1 || len(v.Violations) != 0 {
		t.Errorf("%+v", v)
	}
}

// TestEveryCheckCanFail breaks the good run in one place at a time.
func TestEveryCheckCanFail(t *testing.T) {
	job := func(f facts, change func(*fax.Job)) {
		j := f.nodes["n2"].jobs["j1"]
		change(&j)
		f.nodes["n2"].jobs["j1"] = j
	}
	for _, c := range []struct {
		name             string
		spoil            func(*facts)
		lost, duplicated bool
		says             string
	}{
		{"a node has forgotten a job", func(f *facts) { delete(f.nodes["n3"].jobs, "j1") }, true, false, "n3 does not have acknowledged job j1"},
		{"a job waits for ever", func(f *facts) { job(*f, func(j *fax.Job) { j.State = fax.Queued }) }, true, false, "has not ended at n2: it is queued"},
		{"failed, nobody knows why", func(f *facts) { job(*f, func(j *fax.Job) { j.State = fax.Undone }) }, false, false, "is failed without a reason"},
		{"sent, but not all confirmed", func(f *facts) { job(*f, func(j *fax.Job) { j.Confirmed = 1 }) }, false, false, "1 of 2 pages"},
		{"nodes disagree", func(f *facts) { job(*f, func(j *fax.Job) { j.State, j.Reason = fax.Cancelled, "by a" }) }, false, false, "at one node and"},
		{"a page of a sent fax never came", func(f *facts) { f.calls[1].Confirmed = f.calls[1].Confirmed[:1] }, true, false, "page 2 of job j1 did not arrive, but the job is marked sent"},
		{"a page that nobody sent", func(f *facts) { f.calls[0].Confirmed[0].Fax = 5 }, false, false, "was never submitted"},
		{"twice although it was noted", func(f *facts) { f.logged = append(f.logged, f.logged[0]) }, false, true, "arrived 2 times"},
		{"twice although nothing happened", func(f *facts) { f.ended = nil }, false, true, "arrived 2 times"},
		{"twice, and the crash was later", func(f *facts) { f.ended[0].At = 20 * second }, false, true, "arrived 2 times"},
		{"twice, and another node crashed", func(f *facts) { f.ended[0].Node = "n1" }, false, true, "arrived 2 times"},
		{"twice, and the call had ended before the crash", func(f *facts) {
			f.attemptLogs = append(f.attemptLogs, attemptLog{Node: "n2", Msg: logEnded, Job: "j1", Attempt: 1, Status: "line-dropped", At: 2*second - 1})
		}, false, true, "arrived 2 times"},
		{"a sender that notes pages at the end of a call", func(f *facts) {
			f.calls[0].Confirmed = []mark{{7, 0}, {7, 1}}
		}, false, true, "duplicated: page 1 of fax 7 of job j1 arrived 2 times"},
		{"twice after one crash", func(f *facts) {
			f.calls = append(f.calls, reception{From: 9 * second, To: 10 * second, Confirmed: []mark{{7, 0}}})
		}, false, true, "arrived 3 times"},
		{"a received page is gone", func(f *facts) { delete(f.nodes["n1"].received, mark{9, 0}) }, true, false, "cannot be read from n1"},
		{"a received page is there twice", func(f *facts) { f.nodes["n1"].received[mark{9, 0}] = 2 }, false, true, "2 times in the received faxes of n1"},
		{"a document cannot be read", func(f *facts) { f.nodes["n1"].trouble = []string{"wrong hash"} }, true, false, "at n1: wrong hash"},
		{"two calls at once", func(f *facts) { f.calls[0].Ended, f.calls[0].To = "OK", 6*second }, false, false, "ran at the same time"},
		{"two faxes mixed up in a call", func(f *facts) { f.calls[1].Confirmed = append(f.calls[1].Confirmed, mark{8, 0}, mark{7, 1}) }, false, true, "interleaved the pages of fax 7"},
		{"an attempt given twice", func(f *facts) { f.assigned[1].Attempt, f.assigned[1].Leader = 1, "n3" }, false, false, "attempt 1 of job j1 was assigned to n2 by n1 and to n2 by n3"},
		{"gap in events", func(f *facts) { f.nodes["n2"].events["clerk"][2].Seq = 7 }, false, false, "at n2 event 7 of clerk follows 5"},
		{"duplicate event", func(f *facts) {
			n := f.nodes["n2"].events
			n["clerk"] = append(n["clerk"], n["clerk"][1])
			n["clerk"][3].Seq = 7
		}, false, false, "clerk has a duplicate event: page of j1"},
		{"no sent event", func(f *facts) { f.nodes["n3"].events["clerk"] = f.nodes["n3"].events["clerk"][:2] }, false, false, "at n3 job j1 is sent and has 0 sent events"},
		{"pruned event never delivered", func(f *facts) { delete(f.polled["clerk"], 2) }, false, false, "event 3 of clerk follows 1"},
		{"first event never delivered", func(f *facts) { delete(f.polled["clerk"], 1) }, false, false, "event 2 of clerk is the first"},
		{
			"delivered event changed",
			func(f *facts) { f.polled["clerk"][4] = fax.Event{Seq: 4, Kind: fax.EventQueued, Fax: "j9"} },
			false,
			false,
			"event 4 of clerk is queued of j1, but was delivered as queued of j9",
		},
		{"pruned event repeated", func(f *facts) { f.polled["clerk"][2] = fax.Event{Seq: 2, Kind: fax.EventSent, Fax: "j1"} }, false, false, "has 2 sent events"},
		{"delivered event missing", func(f *facts) { f.polled["clerk"][8] = fax.Event{Seq: 8, Fax: "j1"} }, false, false, "clerk end at 6, but event 8"},
		{"all events of an account lost", func(f *facts) { delete(f.nodes["n2"].events, "clerk") }, false, false, "n2 has lost all events of clerk"},
		{"a document is on one node only", func(f *facts) { f.nodes["n3"].copies["bb"] = false }, false, false, "document bb is on 1 of 2 nodes: [n1]"},
		{"a document is on no node", func(f *facts) { f.nodes["n1"].copies["bb"], f.nodes["n3"].copies["bb"] = false, false }, true, false, "referenced document bb is on no node"},
		{"a document that was damaged once is on no node", func(f *facts) {
			f.faults = []event{{Fault: "corrupt", What: "cluster/documents/bb of n3: node started"}}
			f.nodes["n1"].copies["bb"], f.nodes["n3"].copies["bb"] = false, false
		}, true, false, "referenced document bb"},
		{"submissions refused", func(f *facts) { f.shut = []submitOutage{{"n2", "half-cut", 11 * second, "not now"}} }, false, false, "n2 accepted no fax for 11s, during half-cut: not now"},
		{"a wrong clock has won", func(f *facts) { f.nodes["n3"].entries["e"] = nameEdited }, false, false, "n3 shows address book entry \"edited while the clock was wrong\""},
		{"an entry is gone", func(f *facts) { f.nodes["n3"].entries = nil }, false, false, "n3 shows address book entry \"\""},
		{"polling failed", func(f *facts) { f.polled, f.pollErr = nil, map[string]error{"clerk": errors.New("busy")} }, false, false, "n2 has events for clerk, but polling returned none (busy)"},
		{"conflicting events", func(f *facts) { f.differ = []string{"n2 returned event 3"} }, false, false, "n2 returned event 3"},
		{"dialled more often than tried", func(f *facts) { job(*f, func(j *fax.Job) { j.Tries = 1 }) }, false, false, "at n2 job j1 has 1 attempts, and was dialled 2 times"},
		{"a refused account", func(f *facts) { f.nodes["n2"].accounts = append(f.nodes["n2"].accounts, "forbidden") }, false, false, "has the account forbidden"},
		{"another chain", func(f *facts) { f.nodes["n2"].chain = "x" }, false, false, "the ledgers differ"},
		{"another index", func(f *facts) { f.nodes["n2"].applied = 39 }, false, false, "the ledgers differ"},
		{"other tables", func(f *facts) { f.nodes["n2"].digest = "x" }, false, false, "the ledgers differ"},
		{"a changed activity record", func(f *facts) { f.nodes["n2"].activity = errors.New("entry 3 has been changed") }, false, false, "entry 3 has been changed"},
		{"a crash", func(f *facts) { f.ended[0].Crash = "panic: nil map" }, false, false, "n2 has crashed at 2s: panic"},
		{"descriptors grow", func(f *facts) { f.nodes["n2"].descriptors[1] = 190 }, false, false, "190 descriptors open, 30 at the start"},
		{"goroutines grow", func(f *facts) { f.nodes["n2"].goroutines = 9000 }, false, false, "9000 goroutines"},
		{"memory grows", func(f *facts) { f.nodes["n2"].memory = 9000 }, false, false, "9000 MiB"},
	} {
		f := good()
		c.spoil(&f)
		v := judge(f)
		all := strings.Join(v.Violations, "\n")
		if (v.Lost > 0) != c.lost || (v.Duplicated > 0) != c.duplicated || !strings.Contains(all, c.says) {
			t.Errorf("%s: %d lost, %d duplicated:\n%s", c.name, v.Lost, v.Duplicated, all)
		}
	}
}

// TestRepeats checks that a process exit, a dropped line and a stall each excuse a repeated
// last page and are counted separately. A fault's name alone excuses nothing.
func TestRepeats(t *testing.T) {
	lost := []attemptLog{{Node: "n2", Msg: logEnded, Job: "j1", Attempt: 1, Status: "line-dropped", At: 3 * second}}
	for _, c := range []struct {
		name  string
		facts func(*facts)
		want  verdict
	}{
		{"it fell", func(*facts) {}, verdict{repeats: repeats{Fell: 1}}},
		{"it could not note the page, and fell then", func(f *facts) {
			f.attemptLogs = append(lost, attemptLog{Node: "n2", Msg: logJournalFailed, Job: "j1", At: 2 * second})
			f.ended[0].At = 6 * second
		}, verdict{repeats: repeats{Fell: 1}}},
		{"it could not note the page, and lived", func(f *facts) {
			f.attemptLogs = append(lost, attemptLog{Node: "n2", Msg: logJournalFailed, Job: "j1", At: 2 * second})
			f.ended = nil
		}, verdict{Duplicated: 1}},
		{"the line was cut", func(f *facts) { f.ended, f.attemptLogs, f.hungUp = nil, lost, []hangUp{{"03021", 2 * second}} }, verdict{repeats: repeats{Cut: 1}}},
		{"another line was cut", func(f *facts) { f.ended, f.attemptLogs, f.hungUp = nil, lost, []hangUp{{"03022", 2 * second}} }, verdict{Duplicated: 1}},
		{"it was frozen", func(f *facts) { f.ended, f.attemptLogs, f.late = nil, lost, []stall{{2 * second, second, "n2"}} }, verdict{repeats: repeats{Late: 1}}},
		{"it was frozen for long", func(f *facts) {
			f.ended, f.attemptLogs, f.late = nil, []attemptLog{lost[0]}, []stall{{2 * second, 17 * second, "n2"}}
			f.attemptLogs[0].At = 20 * second
		}, verdict{repeats: repeats{Late: 1}}},
		{"another one was frozen", func(f *facts) { f.ended, f.attemptLogs, f.late = nil, lost, []stall{{2 * second, second, "n1"}} }, verdict{Duplicated: 1}},
		{"its disk was full", func(f *facts) {
			f.ended, f.attemptLogs, f.faults = nil, lost, []event{{Row: 6, Fault: "disk-full-one", What: "n2", From: second, To: 3 * second}}
		}, verdict{Duplicated: 1}},
		{"somebody joined", func(f *facts) {
			f.ended, f.attemptLogs, f.faults = nil, lost, []event{{Row: 13, Fault: "join", What: "n4", From: second, To: 3 * second}}
		}, verdict{Duplicated: 1}},
	} {
		f := good()
		c.facts(&f)
		if v := judge(f); v.repeats != c.want.repeats || v.Duplicated != c.want.Duplicated {
			t.Errorf("%s: %+v", c.name, v)
		}
	}
}

// TestMissedConfirmation checks that a stall excuses a repeat only for the last page of a
// failed call.
func TestMissedConfirmation(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*facts)
		want  int
	}{
		{"unheard", func(*facts) {}, 0},
		{"in time", func(f *facts) { f.late = nil }, 1},
		{"late at another time", func(f *facts) { f.late[0].At = 30 * second }, 1},
		{"the call ended well", func(f *facts) { f.attemptLogs[0].Status = "ok" }, 1},
		{"the call ended much later", func(f *facts) { f.attemptLogs[0].At = 20 * second }, 1},
		{"another fax", func(f *facts) { f.attemptLogs[0].Job = "j2" }, 1},
		{"another page came behind it", func(f *facts) {
			f.calls[0].Confirmed = append(f.calls[0].Confirmed, mark{7, 1})
			f.calls[1].Confirmed = f.calls[1].Confirmed[:1]
		}, 1},
	} {
		f := good()
		f.ended = nil
		f.attemptLogs = []attemptLog{{Node: "n2", Msg: logEnded, Job: "j1", Attempt: 1, Status: "line-dropped", At: 4 * second}}
		f.late = []stall{{At: 2 * second, By: lateLeast}}
		c.spoil(&f)
		if v := judge(f); v.Duplicated != c.want {
			t.Errorf("%s: %+v", c.name, v)
		}
	}
}

// TestDamagedCopy checks that a replica corrupted by chaos may stay corrupt until it is
// read.
func TestDamagedCopy(t *testing.T) {
	f := good()
	f.faults = []event{{Fault: "corrupt", What: "cluster/documents/bb of n3: node started"}}
	f.nodes["n3"].copies["bb"] = false
	if v := judge(f); len(v.Violations) != 0 {
		t.Error(v.Violations)
	}
}

func TestSpareOriginal(t *testing.T) {
	f := good()
	for _, n := range f.nodes {
		n.spare = []string{"bb"}
	}
	if f.nodes["n3"].copies["bb"] = false; len(judge(f).Violations) == 0 {
		t.Error("an original that is never copied passes")
	}
	if f.nodes["n1"].copies["bb"] = false; len(judge(f).Violations) != 0 {
		t.Error("a lost original fails")
	}
}

// TestEventLog checks that events are stored by number, tentative events are skipped and
// conflicts are reported.
func TestEventLog(t *testing.T) {
	h := &eventLog{}
	a, b := fax.Event{Seq: 1, Fax: "a"}, fax.Event{Seq: 2, Fax: "b"}
	if last := h.add("clerk", "n1", []fax.Event{a, b, {Seq: fax.Tentative + 1, Fax: "c"}}); last != 2 || len(h.events["clerk"]) != 2 {
		t.Errorf("%d, %v", last, h.events)
	}
	if h.add("clerk", "n2", []fax.Event{b}); len(h.differ) != 0 {
		t.Error(h.differ)
	}
	if h.add("clerk", "n2", []fax.Event{{Seq: 2, Fax: "other"}}); len(h.differ) != 1 {
		t.Error(h.differ)
	}
}

func TestUnavailable(t *testing.T) {
	ms := func(all ...int) (out []time.Duration) {
		for _, n := range all {
			out = append(out, time.Duration(n)*time.Millisecond)
		}
		return out
	}
	for _, c := range []struct {
		writes       []time.Duration
		sum, longest int64
	}{
		{ms(1100, 1900, 2800, 3700, 4600), 0, 0},
		{ms(500, 1100, 4600), 3500, 3500},
		{ms(2500, 3400, 9000), 3100, 1600}, // outages at both ends
		{nil, 4000, 4000},
	} {
		s := &service{}
		if s.account(c.writes, nil, nil, second, 5*second); s.UnavailableMS != c.sum || s.LongestMS != c.longest {
			t.Errorf("%v: %d and %d ms, want %d and %d", c.writes, s.UnavailableMS, s.LongestMS, c.sum, c.longest)
		}
	}
}

// TestGivenUp checks that a recovery excuses only as many lost faxes as it reported.
func TestGivenUp(t *testing.T) {
	for gaveUp, want := range []verdict{{Lost: 4}, {Lost: 4}, {GivenUp: 2}} {
		f := good()
		f.gaveUp = gaveUp
		f.confirmedIn = append(f.confirmedIn, mark{10, 0}, mark{10, 1}, mark{11, 0})
		f.nodes = map[string]*nodeState{"n1": f.nodes["n1"]}
		f.nodes["n1"].copies["aa"] = true
		f.nodes["n1"].trouble = []string{"received fax 10: no copy"}
		if v := judge(f); v.Lost != want.Lost || v.GivenUp != want.GivenUp {
			t.Errorf("%d given up: %+v", gaveUp, v)
		}
	}
}

func TestEventNumbersAfterRecovery(t *testing.T) {
	const base = 1_800_000_000_000_000
	for _, c := range []struct {
		recovered bool
		next      uint64
		ok        bool
	}{{true, base + 1, true}, {true, base + 2, false}, {true, 1001, false}, {false, base + 1, false}} {
		f := facts{recovered: c.recovered, nodes: map[string]*nodeState{"n1": {}}}
		f.polled = map[string]map[uint64]fax.Event{"clerk": {1: {Seq: 1, Fax: "j1"}}}
		f.nodes["n1"].events = map[string][]fax.Event{"clerk": {{Seq: c.next, Fax: "j2"}}}
		var v verdict
		if checkEvents(&v, f); (len(v.Violations) == 0) != c.ok {
			t.Errorf("%+v: violations %q", c, v.Violations)
		}
	}
}
