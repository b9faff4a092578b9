// Package queue decides which job is sent next on which line, and when a failed job is
// retried.
//
// It does no I/O: jobs, lines, rules and the time are arguments. The leader's dispatcher
// proposes its decisions, and the ledger validates them again when it applies them.
package queue

import (
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// Lease timing.
const (
	Lease = 30 * time.Second // how long a node may dial after the leader assigned the attempt
	Renew = 10 * time.Second // how often a running call renews its lease
	Skew  = 30 * time.Second // maximum expected difference between node clocks

	callSetup   = 10 * time.Minute // dialling, training, line trouble
	callPage    = 6 * time.Minute  // a dense page at 2400 bit/s
	callLongest = 4 * time.Hour
)

// LongestCall returns the timeout for a call with the given number of pages. The calling
// node enforces it, so the leader can rely on it.
func LongestCall(pages int) time.Duration {
	if pages < 0 || pages > int(callLongest/callPage) {
		return callLongest
	}
	return min(callSetup+time.Duration(pages)*callPage, callLongest)
}

// Line is a free line.
type Line struct{ Node, Name string }

// Assignment gives the next attempt of a job to a line.
type Assignment struct {
	Job     string
	Attempt int
	Line
	To   string // the number as rewritten by the dial plan; "" if unchanged
	Note string // why this line was chosen, if it is not the usual one
}

// Plan matches queued jobs with free lines, as the dial plan allows (see package dialplan).
// A number has at most one call at a time, and a line is assigned at most once. Urgent jobs
// go first, then the oldest; see Patience for low priority, and largeOrder.
type Plan struct {
	now     fax.Millis
	lines   pool
	calling map[string]bool // numbers being called
	alone   string          // the island node that the plan is for, if any
	absent  Absent
	elapsed time.Duration // monotonic time, as in Absent
	own     Own
	sites   Sites
	trunks  []trunkBudget

	sound, suspect []Line // the lines that dial, free or not; see Avoiding
	trials         Trials
}

// NewPlan starts a round of assigning jobs to freeLines. runningJobs must hold the jobs whose
// attempts occupy a number and a line; the call of an unresponsive node does not.
func NewPlan(now fax.Millis, runningJobs []fax.Job, freeLines []Line) *Plan {
	p := &Plan{now: now, lines: newPool(freeLines), calling: make(map[string]bool)}
	for i := range runningJobs {
		j := &runningJobs[i]
		if !j.State.Running() {
			continue
		}
		p.calling[called(j)] = true
		if j.Last != nil {
			p.calling[Telephone(j.Last.To)] = true
			p.lines.take(Line{j.Last.Node, j.Last.Line})
		}
	}
	return p
}

// called returns the number that j calls, without post-dial digits.
func called(j *fax.Job) string { return Telephone(j.Called()) }

// Telephone returns number without the digits that are dialled after the call is answered.
func Telephone(number string) string {
	telephone, _, _ := strings.Cut(number, ",")
	return telephone
}

// Without makes p use absent, the record of dial rules whose lines are all unavailable, and returns
// p. elapsed is the current monotonic time.
func (p *Plan) Without(absent Absent, elapsed time.Duration) *Plan {
	p.absent, p.elapsed = absent, elapsed
	return p
}

// Alone restricts p to node, which has no quorum, and returns p. It then assigns only the jobs
// submitted to node without quorum, and only to that node's lines, ignoring the dial plan.
// Unrestricted plans skip such jobs until they are committed.
func (p *Plan) Alone(node string) *Plan {
	p.alone = node
	maps.DeleteFunc(p.lines, func(other string, _ []string) bool { return other != node })
	return p
}

// Full reports whether no line is free.
func (p *Plan) Full() bool { return p.lines.empty() }

// Assign assigns due jobs from w to free lines.
func (p *Plan) Assign(w *Waiting, rules *dialplan.Plan) (out []Assignment) {
	w.arrange(rules, p.calling)
	stuck := make(map[laneKey]bool) // no line becomes free during planning
	for !p.Full() {
		var first *group
		for k := range w.lanes {
			if k.alone != p.alone || stuck[k] {
				continue
			}
			if stuck[k] = !p.serves(k); stuck[k] {
				continue
			}
			if g := w.oldest(k, p.calling); g != nil && (first == nil || g.ready.items[0].aheadOf(first.ready.items[0])) {
				first = g
			}
		}
		if first == nil {
			break
		}
		x := first.ready.items[0]
		path := rules.Path(first.key.number, first.key.site)
		c := p.choose(&path, x.home, first.lane.waited)
		w.park(first)
		if c.line == (Line{}) {
			continue // the free lines are needed to answer this number
		}
		if x.tries == 0 && x.turn >= x.submitted { // a trial delays no fax twice, and no urgent one
			c = p.trial(c)
		}
		if x.failedOn != (Line{}) {
			c.line = p.lineAfter(x.failedOn, c.step)
		}
		if x.order != nil {
			x.order.served, x.order.calls = p.now, x.order.calls+1
		}
		p.lines.take(c.line)
		p.countCall(c.line)
		p.own.reserve(c.step.Number, c.line, p.lines)
		p.calling[first.key.number], p.calling[c.step.Number] = true, true
		a := Assignment{Job: x.id, Attempt: x.tries + 1, Line: c.line, Note: c.note(p.absent)}
		if c.step.Number != first.key.number {
			a.To = c.step.Number + x.after
		}
		out = append(out, a)
	}
	return out
}

// pool holds the names of free lines by node, sorted.
type pool map[string][]string

func newPool(free []Line) pool {
	p := make(pool)
	for _, l := range free {
		p[l.Node] = append(p[l.Node], l.Name)
	}
	for node, names := range p {
		slices.Sort(names)
		p[node] = slices.Compact(names)
	}
	return p
}

func (p pool) empty() bool { return len(p) == 0 }

func (p pool) take(l Line) { p.remove(l.Node, func(name string) bool { return name == l.Name }) }

func (p pool) remove(node string, matches func(name string) bool) {
	if p[node] = slices.DeleteFunc(p[node], matches); len(p[node]) == 0 {
		delete(p, node)
	}
}

func (p pool) idlest() string {
	best := ""
	for node, names := range p {
		more := len(names) - len(p[best])
		if best == "" || more > 0 || more == 0 && node < best {
			best = node
		}
	}
	return best
}

// Sites maps the names of nodes with lines to their sites.
type Sites map[string]string

// SitesOf maps the node of each line to its site.
func SitesOf(lines []fax.LineState) Sites {
	sites := make(Sites)
	for _, l := range lines {
		sites[l.Node] = l.Site
	}
	return sites
}

// In sets the nodes' sites and returns p. Some numbers can be called only from their own
// site (fax.Job.Site).
func (p *Plan) In(sites Sites) *Plan {
	p.sites = sites
	return p
}
