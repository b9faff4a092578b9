package queue

import (
	"fmt"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// choice is the line selected to call a number, or the reason there is none.
type choice struct {
	line    Line // zero if the number must wait
	step    dialplan.Step
	skipped []skippedStep // steps whose lines are unavailable; without a line, the number waits at the last step
	alone   bool          // the node is an island and ignores the lines that rules name
	engaged bool          // the number belongs to the cluster's own lines, and all of them are in use
	answers bool          // the only free line is needed to answer the call
}

// skippedStep is a dial plan step whose lines are unavailable.
type skippedStep struct {
	dialplan.Step
	trouble dialplan.Trouble
}

// choose picks a free line from the first dial plan step in path that has one. It prefers
// homeNode, which has the job's document, and then the node with the most free lines. dueFor
// is how long the job has been due.
func (p *Plan) choose(path *dialplan.Path, homeNode string, dueFor time.Duration) (c choice) {
	c.alone = p.alone != ""
	steps := append(slices.Clip(path.Steps), path.Rest)
	for i, step := range steps {
		c.step = step
		t, next := p.examine(steps[i:], dueFor)
		if t == dialplan.None {
			if c.engaged = p.own.engaged(step.Number); c.engaged {
				return c
			}
			if free, _ := p.preferSound(p.own.callers(step.Number, p.free(step))); !free.empty() {
				node := homeNode
				if len(free[node]) == 0 {
					node = free.idlest()
				}
				c.line = Line{node, free[node][0]}
				return c
			}
			t, next, c.answers = dialplan.Busy, p.fallsThrough(step, dialplan.Busy, dueFor), true
		}
		c.skipped = append(c.skipped, skippedStep{step, t})
		if !next {
			break
		}
	}
	return c
}

// serves reports whether an idle line is available, under the dial plan, for the jobs in lane k
// (jobs that may use the same lines). For a call to one of the cluster's own numbers, it does not
// check that another line is free to answer.
func (p *Plan) serves(k laneKey) bool {
	if k.alone != "" {
		return true
	}
	for steps := append(slices.Clip(k.route.steps), k.route.rest); ; steps = steps[1:] {
		if t, next := p.examine(steps, k.waited); !next {
			return t == dialplan.None
		}
	}
}

// examine returns why the first of steps has no line for a job, or dialplan.None, and whether the
// job moves on to the next step.
func (p *Plan) examine(steps []dialplan.Step, waited time.Duration) (t dialplan.Trouble, next bool) {
	step := steps[0]
	if t = p.trouble(step); p.avoids(steps) {
		if !p.includes(step, p.sound) {
			return dialplan.Down, true
		}
		if _, found := p.preferSound(p.free(step)); !found {
			t = dialplan.Busy
		}
	}
	return t, t != dialplan.None && p.fallsThrough(step, t, waited)
}

// fallsThrough reports whether a job may move on to the next dial plan step because this
// step's lines are unavailable.
func (p *Plan) fallsThrough(step dialplan.Step, t dialplan.Trouble, waited time.Duration) bool {
	switch {
	case step.Rule == nil:
		return false
	case p.alone != "": // no other node can send an island's jobs
		return true
	case t != dialplan.Busy:
		waited = p.elapsed - p.absent[step.Places].begun
	}
	after := step.After(t)
	return after != fax.Stay && waited >= time.Duration(after)*time.Second
}

// trouble returns why no line of a dial plan step is free, or dialplan.None.
func (p *Plan) trouble(step dialplan.Step) dialplan.Trouble {
	if p.anyFree(step) {
		return dialplan.None
	}
	if step.Rule != nil {
		if gone, absent := p.absent[step.Places]; absent {
			return gone.why
		}
	}
	return dialplan.Busy
}

func (p *Plan) anyFree(step dialplan.Step) bool {
	if step.Rule != nil && step.Places.Node != "" {
		return len(p.lines[step.Places.Node]) > 0 && p.atSite(step, step.Places.Node)
	}
	for node, names := range p.lines {
		if p.atSite(step, node) && slices.ContainsFunc(names, func(name string) bool { return p.has(step, node, name) }) {
			return true
		}
	}
	return false
}

func (p *Plan) free(step dialplan.Step) pool {
	free := make(pool)
	for node, names := range p.lines {
		if !p.atSite(step, node) {
			continue
		}
		for _, name := range names {
			if p.has(step, node, name) {
				free[node] = append(free[node], name)
			}
		}
	}
	return free
}

func (p *Plan) has(step dialplan.Step, node, name string) bool {
	return step.Rule == nil || step.Places.Has(node, name, p.sites[node])
}

// atSite reports whether node's site can dial the number of a dial plan step.
func (p *Plan) atSite(step dialplan.Step, node string) bool {
	return step.Site == "" || p.alone != "" || p.sites[node] == step.Site
}

var troubles = map[dialplan.Trouble]string{dialplan.Down: "no line works", dialplan.Closed: "no line makes calls now", dialplan.Busy: "no line is free"}

// note explains why a call does not use the lines of the first matching dial rule. The text
// is stored with the attempt.
func (c *choice) note(absent Absent) string {
	if len(c.skipped) == 0 || c.alone {
		return ""
	}
	first := c.skipped[0]
	why := troubles[first.trouble]
	if since := absent[first.Places].at; since != 0 {
		why += " since " + since.Time().Format("2006-01-02 15:04 MST")
	}
	return fmt.Sprintf("%s routes calls to this number through %s, where %s; another line is used instead.", capitalize(first.Called()), first.Places, why)
}
