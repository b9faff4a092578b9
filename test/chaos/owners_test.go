//go:build linux

package main

import (
	"testing"
	"time"

	"github.com/anishathalye/porcupine"
)

// oneFax returns the history of a fax assigned to n2, which died during the call, and then
// sent by n3.
func oneFax() facts {
	return facts{
		orders: []order{{Job: "j", Number: "091"}, {Job: "other", Number: "092"}},
		logs: logs{
			assigned:    []assignment{{"n1", "j", 1, "n2", 10 * second}, {"n1", "j", 2, "n3", 40 * second}, {"n1", "other", 1, "n2", 41 * second}},
			attemptLogs: []attemptLog{{Node: "n3", Msg: logEnded, Job: "j", Attempt: 2, At: 50 * second}, {Node: "n2", Msg: logEnded, Job: "other", Attempt: 1, At: 51 * second}},
		},
		phone: phone{dialled: []dialling{
			{Call: 1, From: "03021", Number: "091", Begun: 11 * second, Ended: 15 * second},
			{Call: 2, From: "03032", Number: "091", Begun: 41 * second, Ended: 49 * second},
			{Call: 3, From: "03021", Number: "092", Begun: 41 * second, Ended: 50 * second},
			{Call: 4, From: "7001", Number: "03011", Begun: 41 * second, Ended: 50 * second},
		}},
		events:  events{ended: []processExit{{Node: "n2", At: 14 * second}}},
		answers: answers{wrote: []committedWrite{{"n2", 17 * second}, {"n2", 44 * second}}},
	}
}

// muchLater delays everything except the death of a leader that did not log its assignment.
func muchLater(f *facts, by time.Duration) {
	for i := range f.assigned {
		f.assigned[i].At += by
	}
	for i := range f.dialled {
		f.dialled[i].Begun, f.dialled[i].Ended = f.dialled[i].Begun+by, f.dialled[i].Ended+by
	}
	for i := range f.attemptLogs {
		f.attemptLogs[i].At += by
	}
	for i := range f.ended {
		f.ended[i].At += by
	}
	f.ended = append(f.ended, processExit{Node: "n1", At: 10 * second})
	f.wrote = append(f.wrote, committedWrite{"n2", by})
}

// again adds a final call from the second line of n2, the fax's first owner.
func again(f *facts) {
	f.dialled = append(f.dialled, dialling{Call: 5, From: "03022", Number: "091", Begun: 81 * second, Ended: 85 * second})
	f.attemptLogs = append(f.attemptLogs, attemptLog{Node: "n2", Msg: logEnded, Job: "j", Attempt: 3, At: 86 * second})
}

// TestOwners breaks the history of one fax in one place at a time. Double ownership must be
// detected both from calls and from logs.
func TestOwners(t *testing.T) {
	for _, c := range []struct {
		name  string
		spoil func(*facts)
		want  porcupine.CheckResult
	}{
		{"one after the other", func(*facts) {}, porcupine.Ok},
		{"leader died before logging the assignment", func(f *facts) {
			f.assigned = f.assigned[1:]
			f.ended = append(f.ended, processExit{Node: "n1", At: 10 * second})
		}, porcupine.Ok},
		{"proposal timed out and the next leader committed it", func(f *facts) {
			f.assigned = f.assigned[1:]
			f.attemptLogs = append(f.attemptLogs, attemptLog{Node: "n1", Msg: logAssignFailed, Job: "j", At: second})
		}, porcupine.Ok},
		{"leader died long ago, no quorum since", func(f *facts) {
			f.assigned = f.assigned[1:]
			muchLater(f, 200*second)
		}, porcupine.Ok},
		{"leader died and its proposal was decided long ago", func(f *facts) {
			f.assigned = f.assigned[1:]
			muchLater(f, 200*second)
			f.wrote = []committedWrite{{"n2", 30 * second}, {"n1", 12 * second}, {"n1", 20 * second}}
		}, porcupine.Illegal},
		{"proposal decided just now", func(f *facts) {
			f.assigned = f.assigned[1:]
			muchLater(f, 200*second)
			f.wrote = []committedWrite{{"n1", 11 * second}, {"n2", 30 * second}, {"n1", 160 * second}}
		}, porcupine.Ok},
		{"proposal timed out and a later one committed long ago", func(f *facts) {
			f.assigned = f.assigned[1:]
			muchLater(f, 200*second)
			f.ended = f.ended[:1]
			f.attemptLogs = append(f.attemptLogs, attemptLog{Node: "n1", Msg: logAssignFailed, Job: "j", At: 5 * second})
			f.wrote = []committedWrite{{"n1", 8 * second}, {"n2", 220 * second}}
		}, porcupine.Illegal},
		{"taken back before it was dialled, and given again", func(f *facts) {
			f.dialled = f.dialled[1:]
			f.ended = nil
			f.attemptLogs = append(f.attemptLogs, attemptLog{Node: "n1", Msg: logRevoked, Job: "j", Attempt: 1, Of: "n2", At: 38 * second})
		}, porcupine.Ok},
		{"the log of the second is read before that of the first", func(f *facts) { f.assigned[0].At, f.dialled[0].Begun = 12*second, 11*second }, porcupine.Ok},
		{"a cut-off leader logs a withdrawn attempt during the next one's call", func(f *facts) {
			f.dialled, f.ended, f.assigned[0].At = f.dialled[1:], nil, 45*second
		}, porcupine.Ok},
		{"a cut-off leader logs its attempt late, and its node dials too", func(f *facts) {
			f.ended, f.assigned[0].At = nil, 45*second
			f.dialled[0].Begun, f.dialled[0].Ended = 46*second, 55*second
		}, porcupine.Illegal},
		{"the one line is still in the call when the other dials", func(f *facts) { f.dialled[0].Ended = 42 * second }, porcupine.Illegal},
		{"the one line is in the call until the end", func(f *facts) { f.dialled[0].Ended = 0 }, porcupine.Illegal},
		{"given to another one while its node lives and dials", func(f *facts) { f.ended = nil }, porcupine.Illegal},
		{"an island and the majority dial", func(f *facts) {
			f.ended = nil
			f.assigned[1] = assignment{"n3", "j", 1, "n3", 12 * second}
			f.dialled[1].Begun = 13 * second
		}, porcupine.Illegal},
		{"the one dials after it was given to the other", func(f *facts) {
			f.dialled[0].Begun, f.dialled[0].Ended = 52*second, 55*second
			f.dialled[1].Ended = 60 * second
			f.attemptLogs[0].At = 61 * second
			f.ended = nil
		}, porcupine.Illegal},
		{"somebody dials to whom nobody gave it", func(f *facts) {
			f.dialled[1].From, f.dialled[1].Begun, f.dialled[1].Ended = "03011", 147*second, 149*second
		}, porcupine.Illegal},
		{"given again to a node that had it before, by a leader that died before logging it", func(f *facts) {
			again(f)
			f.ended = append(f.ended, processExit{Node: "n1", At: 80 * second})
		}, porcupine.Ok},
		{"a node that had it before dials again, and no node died", again, porcupine.Illegal},
		{"a node that had it before dials again while it is given to another one", func(f *facts) {
			again(f)
			f.ended = append(f.ended, processExit{Node: "n1", At: 44 * second})
			f.dialled[4].Begun = 45 * second
		}, porcupine.Illegal},
		{"result reported by a node that did not dial", func(f *facts) {
			f.attemptLogs[0].Node, f.assigned = "n1", append(f.assigned, assignment{"n1", "j", 3, "n1", 55 * second})
		}, porcupine.Illegal},
	} {
		f := oneFax()
		c.spoil(&f)
		v := &verdict{}
		if got := checkOwners(v, f); got != c.want || (len(v.Violations) == 0) != (c.want == porcupine.Ok) {
			t.Errorf("%s: %s, %v", c.name, got, v.Violations)
		}
	}
}

// TestManyAttempts checks that the ownership check finishes for a fax with many attempts.
func TestManyAttempts(t *testing.T) {
	f := facts{orders: []order{{Job: "j", Number: "091"}}}
	for n := range 40 {
		node, moment := []string{"n1", "n2", "n3"}[n%3], time.Duration(n+1)*20*second
		f.assigned = append(f.assigned, assignment{"n1", "j", n + 1, node, moment})
		f.dialled = append(f.dialled, dialling{Call: uint64(n + 1), From: lineNumber(n%3+1, 1), Number: "091", Begun: moment + second, Ended: moment + 5*second})
		f.attemptLogs = append(f.attemptLogs, attemptLog{Node: node, Msg: logEnded, Job: "j", Attempt: n + 1, At: moment + 6*second})
	}
	v := &verdict{}
	if got := checkOwners(v, f); got != porcupine.Ok {
		t.Errorf("%s, %v", got, v.Violations)
	}
	f.dialled[20].Ended += 20 * second
	if got := checkOwners(v, f); got != porcupine.Illegal {
		t.Errorf("%s", got)
	}
}
