//go:build linux

package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/anishathalye/porcupine"
	"github.com/faxmesh/faxmesh/node/queue"
)

// This file checks attempt ownership against a sequential model: an attempt is assigned to
// one node, which dials once, hangs up and releases it. Assignments and releases come from
// node logs. Dialling and hanging up come from the exchange, independently of the cluster.

// Kinds of action.
const (
	actionAssigned         = "given" // a leader assigned the attempt to a node
	actionDial             = "dials" // the exchange saw the node's line dial
	actionHangUp           = "hangs up"
	actionDone             = "done"    // the node reported the result, or died
	actionRevoked          = "taken"   // revoked before dialling
	actionAssignedUnlogged = "unsaid"  // assigned, but never logged
	actionRevokedUnlogged  = "unheard" // revoked, but never logged
)

// action is one operation on a job's attempt.
type action struct {
	What    string        `json:"what"`
	Job     string        `json:"job"`
	Node    string        `json:"node"`
	Attempt int           `json:"attempt,omitempty"` // 0 if unknown
	Call    uint64        `json:"call,omitempty"`    // the exchange's call ID
	From    time.Duration `json:"from"`
	To      time.Duration `json:"to"`
}

// attemptLog is a node's log line about an attempt.
type attemptLog struct {
	Node    string        `json:"node"`
	Msg     string        `json:"msg"`
	Job     string        `json:"job"`
	Attempt int           `json:"attempt"`
	Of      string        `json:"of,omitempty"`     // owner of the attempt, if another node
	Status  string        `json:"status,omitempty"` // result of the call
	At      time.Duration `json:"at"`
}

// Log messages about attempts.
const (
	logEnded         = "call ended"
	logNotDialled    = "not dialled"
	logRevoked       = "withdrew a job from its assigned node, which had not dialled"
	logAssignFailed  = "cannot assign jobs to lines; will retry"
	logReclaimed     = "ended a send attempt because its node stopped responding"
	logJournalFailed = "cannot write a confirmed page to the journal; ending the call"
)

// dialling is a call from a node's line, from dialling to release.
type dialling struct {
	Call   uint64        `json:"call"`
	From   string        `json:"from"` // the line's number
	Number string        `json:"number"`
	Begun  time.Duration `json:"begun"`
	Ended  time.Duration `json:"ended"` // 0 if it never ended
}

// Limits on the delay between an action and its log line.
const (
	agreeTime = 30 * time.Second // for a proposal, whose leader may be frozen before logging it
	lineLate  = 2 * time.Second  // for other actions
)

// actionsOf reconstructs the actions on every job.
func actionsOf(f facts) (all []action) {
	numbers := map[string]string{} // job by number
	for _, o := range f.orders {
		numbers[o.Number] = o.Job
	}
	given := map[string][]action{}
	for _, a := range f.assigned {
		given[a.Job] = append(given[a.Job], action{What: actionAssigned, Job: a.Job, Node: a.Node, Attempt: a.Attempt, From: max(0, a.At-agreeTime), To: a.At})
	}
	for _, actions := range given {
		orderAssignments(actions)
	}
	used := map[string]int{} // attempt of each job's last call, as far as logged
	for _, c := range f.dialled {
		job, ok := numbers[c.Number]
		node, line := lineOwner(c.From)
		if !ok || !line {
			continue
		}
		end := cmp.Or(c.Ended, endless)
		all = append(all, action{What: actionDial, Job: job, Node: node, Call: c.Call, From: c.Begun, To: c.Begun},
			action{What: actionHangUp, Job: job, Node: node, Call: c.Call, From: end, To: end})
		attempt, logged := attemptOf(given[job], node, c.Begun, used[job])
		used[job] = attempt
		if !logged && maybeUnlogged(f, job, c.Begun) {
			given[job] = append(given[job], action{What: actionAssignedUnlogged, Job: job, Node: node, From: max(0, c.Begun-agreeTime), To: c.Begun})
		}
	}
	for _, actions := range given {
		slices.SortStableFunc(actions, func(a, b action) int { return cmp.Compare(a.To, b.To) })
		for i, d := range actions {
			until := endless
			if i+1 < len(actions) {
				until = actions[i+1].To
			}
			all = append(all, d, action{What: actionRevokedUnlogged, Job: d.Job, Node: d.Node, Attempt: d.Attempt, From: d.From, To: until})
			all = append(all, endsOf(f, d, until)...)
		}
	}
	return all
}

// orderAssignments sorts a job's logged assignments by attempt, and ends each no later than the next.
// A leader that is cut off after a commit logs it on its return, possibly after its successor has
// assigned the job again.
func orderAssignments(given []action) {
	slices.SortStableFunc(given, func(a, b action) int { return cmp.Compare(a.Attempt, b.Attempt) })
	for i := len(given) - 2; i >= 0; i-- {
		if d, next := &given[i], given[i+1]; d.From <= next.To {
			d.To = min(d.To, next.To)
		}
	}
}

// attemptOf returns the logged attempt under which node may dial: the first one after the
// previous call's and after all those since assigned to other nodes. If there is none,
// logged is false and attempt is the last one known to be over.
func attemptOf(given []action, node string, dialled time.Duration, used int) (attempt int, logged bool) {
	for _, d := range given {
		if d.To <= dialled && d.Node != node {
			used = max(used, d.Attempt)
		}
	}
	attempt = used
	for _, d := range given {
		if d.What == actionAssigned && d.Node == node && d.From <= dialled && d.Attempt > used && (!logged || d.Attempt < attempt) {
			attempt, logged = d.Attempt, true
		}
	}
	return attempt, logged
}

// endless is later than any time in a run.
const endless = time.Duration(1 << 60)

// endsOf returns the actions that may have released an attempt before the next assignment,
// at until.
func endsOf(f facts, given action, until time.Duration) (ends []action) {
	add := func(what string, from time.Duration) {
		ends = append(ends, action{What: what, Job: given.Job, Node: given.Node, Attempt: given.Attempt, From: min(max(0, from), until), To: until})
	}
	for _, w := range f.attemptLogs {
		owner := cmp.Or(w.Of, strings.TrimSuffix(w.Node, twinSuffix))
		if w.Job != given.Job || given.Attempt != 0 && w.Attempt != given.Attempt || owner != given.Node && w.Msg != logReclaimed {
			continue
		}
		switch w.Msg {
		case logEnded, logNotDialled, logReclaimed:
			add(actionDone, w.At-lineLate)
		case logRevoked:
			add(actionRevoked, w.At-agreeTime)
		}
	}
	for _, e := range f.ended {
		if e.Node == given.Node && e.At >= given.To-lineLate && e.At <= until {
			add(actionDone, e.At-lineLate)
			break // it may take effect at any later time
		}
	}
	return ends
}

// lineOwner returns the node whose line has the given number.
func lineOwner(number string) (node string, ok bool) {
	var n, line int
	if len(number) != 5 {
		return "", false
	}
	if _, err := fmt.Sscanf(number, "03%02d%d", &n, &line); err != nil || n == 0 || line < 1 || line > linesPerNode {
		return "", false
	}
	return fmt.Sprintf("n%d", n), true
}

// ownership is the model state of one job.
type ownership struct {
	Node    string
	Attempt int
	Last    int    // highest attempt assigned
	Call    uint64 // call in progress
	Dialled bool   // this attempt has been dialled
}

// after returns the state after d and reports whether d is legal in state o.
func (d action) after(o ownership) (ownership, bool) {
	holds := o.Node == d.Node && (d.Attempt == 0 || o.Attempt == 0 || o.Attempt == d.Attempt)
	switch d.What {
	case actionAssigned:
		if holds && o.Attempt == 0 && o.Node != "" { // the attempt number was not logged before
			o.Attempt, o.Last = d.Attempt, d.Attempt
			return o, true
		}
		return ownership{Node: d.Node, Attempt: d.Attempt, Last: d.Attempt}, o.Node == "" && d.Attempt > o.Last
	case actionAssignedUnlogged:
		return ownership{Node: d.Node, Last: o.Last}, o.Node == ""
	case actionDial:
		may := o.Node == d.Node && o.Call == 0
		o.Call, o.Dialled = d.Call, true
		return o, may
	case actionHangUp:
		if o.Call == d.Call {
			o.Call = 0
		}
	case actionDone:
		if holds && o.Call == 0 {
			return ownership{Last: o.Last}, true
		}
		return o, !holds // an attempt cannot end during its call
	case actionRevoked, actionRevokedUnlogged:
		if holds && !o.Dialled {
			return ownership{Last: o.Last}, true
		}
	}
	return o, true
}

// owners is the porcupine model of attempt ownership.
var owners = porcupine.Model{
	Init:  func() any { return ownership{} },
	Equal: func(a, b any) bool { return a == b },
	Step: func(state, input, _ any) (bool, any) {
		next, ok := input.(action).after(state.(ownership))
		return ok, next
	},
	DescribeOperation: func(input, _ any) string {
		d := input.(action)
		return fmt.Sprintf("%s %s (attempt %d, call %d)", d.Node, d.What, d.Attempt, d.Call)
	},
}

// checkOwners reports jobs that had two owners at once, and jobs whose check timed out.
func checkOwners(v *verdict, f facts) porcupine.CheckResult {
	byJob := map[string][]porcupine.Operation{}
	for _, d := range actionsOf(f) {
		byJob[d.Job] = append(byJob[d.Job], porcupine.Operation{Input: d, Call: int64(d.From), Return: int64(d.To), Output: ""})
	}
	result := porcupine.Ok
	for _, job := range slices.Sorted(maps.Keys(byJob)) {
		ops := byJob[job]
		slices.SortStableFunc(ops, func(a, b porcupine.Operation) int { return cmp.Compare(a.Call, b.Call) })
		for i := range ops {
			ops[i].ClientId = i // one client each, so that operations may overlap
		}
		switch got := porcupine.CheckOperationsTimeout(owners, ops, checkTimeout); got {
		case porcupine.Illegal:
			v.violate("job %s had two owners at once: %s", job, describeOps(ops))
			result = got
		case porcupine.Unknown:
			v.violate("ownership check of job %s timed out after %v, with %d operations", job, checkTimeout, len(ops))
			if result == porcupine.Ok {
				result = got
			}
		}
	}
	return result
}

// checkTries checks that no job was dialled more often than its recorded number of
// attempts.
func checkTries(v *verdict, f facts) {
	calls := map[string]int{} // by number
	for _, c := range f.dialled {
		if _, line := lineOwner(c.From); line {
			calls[c.Number]++
		}
	}
	for name, n := range f.nodes {
		for _, o := range f.orders {
			if j, ok := n.jobs[o.Job]; ok && calls[o.Number] > j.Tries {
				v.violate("at %s job %s has %d attempts, and was dialled %d times", name, o.Job, j.Tries, calls[o.Number])
			}
		}
	}
}

// describeOps formats a job's actions for a message.
func describeOps(ops []porcupine.Operation) string {
	var all []string
	for _, op := range ops {
		if d := op.Input.(action); d.What != actionRevokedUnlogged {
			all = append(all, fmt.Sprintf("%.3f %s %s", d.From.Seconds(), d.Node, d.What))
		}
	}
	return strings.Join(all, ", ")
}

// A proposal that got no response may still commit later, so a node can dial for an
// assignment that no leader logged. The product bounds the delay:
//
//   - The proposal can commit until a later command from the same node does (ledger.Once),
//     however long the quorum is lost.
//   - The assigned node then requests its lease within queue.Lease or gives up, and dials
//     within queue.Lease of that request or not at all.
const dialWithin = 2 * queue.Lease

// committedWrite is a client write that committed through Node.
type committedWrite struct {
	Node string
	At   time.Duration // time of the response, at most probeTime after the request
}

// decided returns the time after which a proposal that node made by proposed can no longer
// commit.
func decided(f facts, node string, proposed time.Duration) time.Duration {
	for _, w := range f.wrote { // sorted by time
		if w.Node == node && w.At >= proposed+probeTime {
			return w.At
		}
	}
	return endless
}

// maybeUnlogged reports whether a leader could have assigned job before dialled without
// logging it, because the leader died or its proposal got no response.
func maybeUnlogged(f facts, job string, dialled time.Duration) bool {
	may := func(node string, silent time.Duration) bool {
		until := decided(f, node, silent)
		return dialled >= silent-agreeTime && (until == endless || dialled <= until+dialWithin+lineLate)
	}
	return slices.ContainsFunc(f.ended, func(e processExit) bool { return e.At <= dialled+lineLate && may(e.Node, e.At) }) ||
		slices.ContainsFunc(f.attemptLogs, func(w attemptLog) bool { return w.Msg == logAssignFailed && w.Job == job && may(w.Node, w.At) })
}
