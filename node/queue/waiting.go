package queue

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// Waiting indexes queued jobs so that a Plan finds the assignable ones without scanning the
// rest.
//
// Due jobs are grouped by number, because a number has one call at a time. Groups that may
// use the same lines form a lane, ordered by each group's oldest job.
type Waiting struct {
	jobs    map[string]*waiter
	groups  map[groupKey]*group
	lanes   map[laneKey]*heap[*group]
	parked  map[*group]struct{} // groups removed from their lanes while their numbers are being called
	later   heap[*waiter]       // jobs not yet due, by NotBefore
	early   heap[*waiter]       // jobs postponed by a wrong clock, by corrected due time
	moving  heap[*group]        // groups that will fall through to other lines, by time
	rules   *dialplan.Plan      // the dial plan that the lanes were built from
	routes  map[string]*route
	orders  map[string]*largeOrder
	now     fax.Millis // as last passed to Turn
	elapsed time.Duration
}

// waiter holds the scheduling fields of a queued job.
type waiter struct {
	id, home             string
	failedOn             Line       // see faultyLine
	turn, notBefore      fax.Millis // see turnOf
	submitted            fax.Millis
	tries                int
	after                string // digits dialled after the call is answered
	subaddress, senderID string
	callerID             string
	since                time.Duration // monotonic time at which it became due
	ended                fax.Millis    // end of the last attempt; 0 if none
	group                *group
	order                *largeOrder // nil for other jobs
	skewed               bool        // postponed by a wrong clock: due at the monotonic time due
	due                  time.Duration
	ready, later, early  int // heap indexes
}

type groupKey struct{ alone, number, site string } // fax.Job.Alone, called and fax.Job.Site

// laneKey identifies a lane: the jobs that may use the same set of lines. For jobs accepted
// without a quorum, these are the accepting node's lines. For others, they are the lines
// that the route allows after the time waited.
type laneKey struct {
	alone  string
	route  *route
	waited time.Duration
	order  *largeOrder
}

// group holds the queued jobs for one destination number.
type group struct {
	key         groupKey
	route       *route
	numbers     []string // numbers that the dial plan may dial for it; nil if it is never rewritten
	lane        laneKey
	count       int           // jobs, due or not
	ready       heap[*waiter] // due jobs
	laneIndex   int           // index in its lane
	moves       time.Duration // monotonic time of its next lane change
	movingIndex int           // index in Waiting.moving
}

func NewWaiting() *Waiting {
	w := &Waiting{later: heap[*waiter]{
		less:  func(a, b *waiter) bool { return a.notBefore < b.notBefore },
		moved: func(x *waiter, index int) { x.later = index },
	}, early: heap[*waiter]{
		less:  func(a, b *waiter) bool { return a.due < b.due },
		moved: func(x *waiter, index int) { x.early = index },
	}, moving: heap[*group]{
		less:  func(a, b *group) bool { return a.moves < b.moves },
		moved: func(g *group, index int) { g.movingIndex = index },
	}, rules: dialplan.New(dialplan.Source{})}
	w.Clear()
	return w
}

// Clear removes all jobs.
func (w *Waiting) Clear() {
	w.jobs, w.groups, w.lanes, w.parked = map[string]*waiter{}, map[groupKey]*group{}, map[laneKey]*heap[*group]{}, map[*group]struct{}{}
	w.orders = map[string]*largeOrder{}
	w.later.items, w.early.items, w.moving.items, w.routes = nil, nil, nil, map[string]*route{}
}

// Len returns the number of jobs.
func (w *Waiting) Len() int { return len(w.jobs) }

// Turn sets the current wall-clock and monotonic time, and marks the jobs that have become
// due.
func (w *Waiting) Turn(now fax.Millis, elapsed time.Duration) {
	step := now - w.now - fax.Millis((elapsed - w.elapsed).Milliseconds())
	w.now, w.elapsed = now, elapsed
	if skew := fax.Millis(Skew.Milliseconds()); step > skew || step < -skew { // the clock was adjusted: recheck all retries
		for _, x := range w.jobs {
			w.checkSkew(x)
		}
	}
	for {
		x, ok := w.later.top()
		if !ok || x.notBefore > now {
			break
		}
		w.markDue(x)
	}
	for {
		x, ok := w.early.top()
		if !ok || x.due > elapsed {
			break
		}
		w.markDue(x)
	}
	for {
		g, ok := w.moving.top()
		if !ok || g.moves > elapsed {
			break
		}
		w.leaveLane(g)
		w.enterLane(g)
	}
}

// Next returns the time until a job becomes due or may use other lines. ok is false if
// there is no such job.
func (w *Waiting) Next() (wait time.Duration, ok bool) {
	if x, some := w.later.top(); some {
		wait, ok = time.Duration(min(x.notBefore-w.now, maxWait))*time.Millisecond, true
	}
	if x, some := w.early.top(); some && (!ok || x.due-w.elapsed < wait) {
		wait, ok = x.due-w.elapsed, true
	}
	if g, some := w.moving.top(); some && (!ok || g.moves-w.elapsed < wait) {
		wait, ok = g.moves-w.elapsed, true
	}
	return wait, ok
}

// maxWait is the longest time that Next returns, in milliseconds.
const maxWait = 24 * 60 * 60 * 1000

// Put adds or updates j. If j is not queued, or other nodes may be sending it, Put removes it
// instead.
func (w *Waiting) Put(j *fax.Job) {
	old := w.jobs[j.ID]
	w.Drop(j.ID)
	if j.State != fax.Queued || len(j.Asked) > 0 {
		return
	}
	x := &waiter{id: j.ID, home: j.Home, turn: turnOf(j), submitted: j.Submitted, notBefore: j.NotBefore, tries: j.Tries, ready: -1, later: -1, early: -1}
	if j.Tries > 0 && j.Last != nil && j.Updated <= j.Last.Ended { // otherwise a user may have chosen the time
		x.ended = j.Last.Ended
	}
	x.failedOn = faultyLine(j)
	x.after, x.subaddress, x.senderID, x.callerID = afterAnswer(j), j.Subaddress, j.SenderID, j.CallerID
	if old != nil && old.tries == x.tries {
		x.skewed, x.due = old.skewed, old.due
	}
	x.order = w.joinOrder(j)
	key := groupKey{j.Alone, called(j), j.Site}
	if x.group = w.groups[key]; x.group == nil {
		x.group = &group{key: key, laneIndex: -1, movingIndex: -1, ready: heap[*waiter]{
			less:  (*waiter).firstToNumber,
			moved: func(x *waiter, index int) { x.ready = index },
		}}
		w.setRoute(x.group)
		w.groups[key] = x.group
	}
	x.group.count++
	w.jobs[j.ID] = x
	if x.notBefore <= w.now || x.skewed && x.due <= w.elapsed {
		w.markDue(x)
		return
	}
	w.later.push(x)
	if x.skewed {
		w.early.push(x)
	} else {
		w.checkSkew(x)
	}
}

// afterAnswer returns the digits that j dials after the call is answered, with the leading
// comma.
func afterAnswer(j *fax.Job) string {
	if _, after, more := strings.Cut(j.Called(), ","); more {
		return "," + after
	}
	return ""
}

// Drop removes a job.
func (w *Waiting) Drop(id string) {
	x := w.jobs[id]
	if x == nil {
		return
	}
	delete(w.jobs, id)
	w.leaveOrder(x.order)
	w.later.remove(x.later)
	w.early.remove(x.early)
	g := x.group
	w.leaveLane(g)
	g.ready.remove(x.ready)
	if g.count--; g.count == 0 {
		delete(w.groups, g.key)
		delete(w.parked, g)
		return
	}
	w.enterLane(g)
}

func (x *waiter) compare(y *waiter) int {
	return cmp.Or(cmp.Compare(x.turn, y.turn), cmp.Compare(x.id, y.id))
}

func (x *waiter) before(y *waiter) bool { return x.compare(y) < 0 }

// Patience is how long a low-priority job yields to jobs submitted after it.
const Patience = 4 * time.Hour

// urgentOffset sorts urgent jobs before any possible submission time.
const urgentOffset = -1 << 62

// turnOf returns j's sort key: its submission time, adjusted for priority.
func turnOf(j *fax.Job) fax.Millis {
	switch j.Effort.Level() {
	case fax.Urgent:
		return urgentOffset + j.Submitted
	case fax.Low:
		return j.Submitted + fax.Millis(Patience.Milliseconds())
	}
	return j.Submitted
}

func (w *Waiting) markDue(x *waiter) {
	w.later.remove(x.later)
	w.early.remove(x.early)
	x.since = w.elapsed - w.waited(x)
	w.leaveLane(x.group)
	x.group.ready.push(x)
	w.enterLane(x.group)
}

// leaveLane removes the job group g from its lane, the heap of groups that may use the same
// lines. The heap is ordered by each group's first job, so call leaveLane before that job
// changes.
func (w *Waiting) leaveLane(g *group) {
	w.moving.remove(g.movingIndex)
	if lane := w.lanes[g.lane]; lane != nil && g.laneIndex >= 0 {
		if lane.remove(g.laneIndex); len(lane.items) == 0 {
			delete(w.lanes, g.lane)
		}
	}
}

// enterLane adds the job group g to its lane, the heap of groups that may use the same
// lines, so that its jobs can be assigned. It does nothing if g has no due jobs or is
// parked until a call to its number ends. Jobs for an account get no line.
func (w *Waiting) enterLane(g *group) {
	if _, aside := w.parked[g]; aside || g.key.number == fax.ToAccount || len(g.ready.items) == 0 {
		return
	}
	g.lane = w.laneOf(g)
	lane := w.lanes[g.lane]
	if lane == nil {
		lane = &heap[*group]{
			less:  func(a, b *group) bool { return a.ready.items[0].before(b.ready.items[0]) },
			moved: func(g *group, index int) { g.laneIndex = index },
		}
		w.lanes[g.lane] = lane
	}
	lane.push(g)
}

// arrange regroups the jobs by usable lines if the dial rules have changed. It also makes jobs
// assignable again once their number has left busyNumbers.
func (w *Waiting) arrange(rules *dialplan.Plan, busyNumbers map[string]bool) {
	same := rules.Same(w.rules)
	if w.rules = rules; !same {
		w.routes = map[string]*route{}
		for _, g := range w.groups {
			w.leaveLane(g)
			w.setRoute(g)
			w.enterLane(g)
		}
	}
	for g := range w.parked {
		if !g.called(busyNumbers) {
			delete(w.parked, g)
			w.enterLane(g)
		}
	}
}

// oldest returns the group of jobs to dial next in lane k (groups that may use the same
// lines), or nil. A group whose number is in busyNumbers is set aside until that call ends.
func (w *Waiting) oldest(k laneKey, busyNumbers map[string]bool) *group {
	for lane := w.lanes[k]; lane != nil; lane = w.lanes[k] {
		g := lane.items[0]
		if !g.called(busyNumbers) {
			return g
		}
		w.park(g)
	}
	return nil
}

// called reports whether any number that the jobs in g may dial is in busyNumbers.
func (g *group) called(busyNumbers map[string]bool) bool {
	return busyNumbers[g.key.number] || slices.ContainsFunc(g.numbers, func(n string) bool { return busyNumbers[n] })
}

func (w *Waiting) park(g *group) {
	w.leaveLane(g)
	w.parked[g] = struct{}{}
}

// route is the sequence of lines that the dial plan offers for a number. Many numbers share
// one route.
type route struct {
	steps []dialplan.Step // for one of those numbers
	rest  dialplan.Step
	waits []time.Duration // sorted delays after which a due job may use further lines
}

func (w *Waiting) setRoute(g *group) {
	path := w.rules.Path(g.key.number, g.key.site)
	if g.numbers = path.Numbers(); len(g.numbers) == 1 && g.numbers[0] == g.key.number {
		g.numbers = nil
	}
	name := path.Rest.Site + "\x00" + path.Way
	if g.route = w.routes[name]; g.route != nil {
		return
	}
	g.route = &route{steps: path.Steps, rest: path.Rest}
	for _, s := range path.Steps {
		if after := s.After(dialplan.Busy); after > 0 {
			g.route.waits = append(g.route.waits, time.Duration(after)*time.Second)
		}
	}
	slices.Sort(g.route.waits)
	w.routes[name] = g.route
}

// laneOf returns the lane (set of usable lines) for g, which must have a due job. If the
// dial plan allows more lines after a longer wait, it schedules g's move to that lane.
func (w *Waiting) laneOf(g *group) laneKey {
	if g.key.alone != "" {
		return laneKey{alone: g.key.alone, order: g.ready.items[0].order}
	}
	lane, since := laneKey{route: g.route, order: g.ready.items[0].order}, g.ready.items[0].since
	for _, wait := range g.route.waits {
		if w.elapsed-since < wait {
			g.moves = since + wait
			w.moving.push(g)
			break
		}
		lane.waited = wait
	}
	return lane
}

// waited returns how long the job x has been due by the wall clock. It is never negative,
// even if the submitting node's clock was ahead.
func (w *Waiting) waited(x *waiter) time.Duration {
	return time.Duration(min(max(w.now-max(x.submitted, x.notBefore), 0), maxWait)) * time.Millisecond
}

func waitedFor(now fax.Millis, j *fax.Job) time.Duration {
	return (&Waiting{now: now}).waited(&waiter{submitted: j.Submitted, notBefore: j.NotBefore})
}
