package queue

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

// FaultSuspect is the fax.LineState.Fault of a line that can dial, but whose calls keep failing.
// Such a line stays in service: it gets the faxes that no sound line may send, and trial calls.
const FaultSuspect = "suspect: calls to several numbers have failed"

// trialInterval is the least time between two trial calls on a suspect line.
const trialInterval = time.Minute

// Trials holds the monotonic time at which each suspect line is due for a trial call.
type Trials map[Line]time.Duration

// whole returns the line to which the channel l belongs.
func (l Line) whole() Line {
	l.Name, _ = fax.SplitChannel(l.Name)
	return l
}

// Avoiding makes p prefer other lines to the suspect ones, and returns p. It keeps trials up to
// date from one plan to the next. Call it after Without.
func (p *Plan) Avoiding(lines []fax.LineState, trials Trials) *Plan {
	before := maps.Clone(trials)
	clear(trials)
	for _, s := range lines {
		if l := (Line{s.Node, s.Name}); s.Fault == FaultSuspect {
			p.suspect = append(p.suspect, l)
			trials[l.whole()] = cmp.Or(before[l.whole()], p.elapsed+trialInterval)
		} else if s.State == free || s.State == sending {
			p.sound = append(p.sound, l)
		}
	}
	p.trials = trials
	return p
}

// includes reports whether a dial plan step may use one of lines.
func (p *Plan) includes(step dialplan.Step, lines []Line) bool {
	return slices.ContainsFunc(lines, func(l Line) bool {
		return (p.alone == "" || l.Node == p.alone) && p.atSite(step, l.Node) && p.has(step, l.Node, l.Name)
	})
}

// avoids reports whether the first of steps has suspect lines that a job can do without.
func (p *Plan) avoids(steps []dialplan.Step) bool {
	if !p.includes(steps[0], p.suspect) {
		return false
	}
	for _, step := range steps {
		if p.includes(step, p.sound) {
			return true
		}
		if step.Rule != nil && p.alone == "" && step.After(cmp.Or(p.absent[step.Places].why, dialplan.Down)) == fax.Stay {
			break
		}
	}
	return false
}

// preferSound returns the lines of all that are not suspect, and true, if there are any.
// Otherwise it returns all.
func (p *Plan) preferSound(all pool) (pool, bool) {
	if len(p.suspect) == 0 {
		return all, !all.empty()
	}
	sound := make(pool)
	for _, l := range p.sound {
		if slices.Contains(all[l.Node], l.Name) {
			sound[l.Node] = append(sound[l.Node], l.Name)
		}
	}
	if sound.empty() {
		return all, false
	}
	return sound, true
}

// faultyLine returns the line of j's last attempt if the trunk may have caused that to fail, or the zero Line.
func faultyLine(j *fax.Job) Line {
	if j.Last == nil {
		return Line{}
	}
	if code := status.Code(j.Last.Status); code.TrunkFault() || code == status.NetworkFailure || code == status.NoMedia {
		return Line{j.Last.Node, j.Last.Line}.whole()
	}
	return Line{}
}

// lineAfter returns the free line of step that follows failed in a cycle of all, so that a job's
// attempts reach each of them. The step must have a free line.
func (p *Plan) lineAfter(failed Line, step dialplan.Step) Line {
	free, _ := p.preferSound(p.own.callers(step.Number, p.free(step)))
	var lines []Line
	for node, names := range free {
		for _, name := range names {
			lines = append(lines, Line{node, name})
		}
	}
	compare := func(a, b Line) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Name, b.Name)) }
	slices.SortFunc(lines, compare)
	next := slices.IndexFunc(lines, func(l Line) bool { return compare(l.whole(), failed) > 0 })
	return lines[max(next, 0)]
}

// trial replaces c with a suspect line that it has passed over, if that is due for a trial call.
// Only a call shows that a line works again.
func (p *Plan) trial(c choice) choice {
	for _, l := range p.suspect {
		if p.elapsed < p.trials[l.whole()] {
			continue
		}
		for i, s := range append(c.skipped, skippedStep{Step: c.step}) {
			if p.includes(s.Step, []Line{l}) && slices.Contains(p.own.callers(s.Number, p.free(s.Step))[l.Node], l.Name) {
				p.trials[l.whole()] = p.elapsed + trialInterval
				return choice{line: l, step: s.Step, skipped: c.skipped[:i], alone: c.alone}
			}
		}
	}
	return c
}
