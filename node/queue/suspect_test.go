package queue

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/node/dialplan"
)

func TestSuspectLineIsAvoided(t *testing.T) {
	throughNorth := func(down int) *dialplan.Plan {
		return dialplan.New(dialplan.Source{Nodes: []fax.Node{{Name: "north"}}, Rules: []fax.PlanRule{{Numbers: "*", Node: "north", Down: down, Busy: fax.Stay}}})
	}
	fresh := queued("a", "+49401", 1)
	retry := fresh
	retry.Tries = 1
	for name, c := range map[string]struct {
		rules *dialplan.Plan
		south string
		job   fax.Job
		want  string // the node at first, when a trial is due, and just afterwards
	}{
		"another line is free": {legacyPlan(), free, fresh, "south,north,south,"},
		"a retry":              {legacyPlan(), free, retry, "south,south,south,"},
		"an urgent fax":        {legacyPlan(), free, with(fax.Urgent, fresh), "south,south,south,"},
		"another line is busy": {legacyPlan(), sending, fresh, ",,,"},
		"no other line works":  {legacyPlan(), down, retry, "north,north,north,"},
		"a rule falls through": {throughNorth(5), free, fresh, "south,north,south,"},
		"a rule insists":       {throughNorth(fax.Stay), free, retry, "north,north,north,"},
	} {
		lines := []fax.LineState{{Node: "north", Name: "line1.1", State: free, Fault: FaultSuspect}, {Node: "south", Name: "line1", State: c.south}}
		got, trials := "", Trials{}
		for _, elapsed := range []time.Duration{0, trialInterval, trialInterval + time.Second} {
			for _, a := range NewPlan(now, nil, FreeLines(lines)).Without(nil, elapsed).Avoiding(lines, trials).Assign(waiting(now, elapsed, c.job), c.rules) {
				got += a.Node
			}
			got += ","
		}
		if got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestSuspectLineKeepsRetries(t *testing.T) {
	// fail repeats a failure until the job ends or the time is over.
	fail := func(j *fax.Job, line Standing, code status.Code, span time.Duration) (attempts int) {
		for at := now; j.State == fax.Queued && at < now+fax.Millis(span.Milliseconds()); attempts++ {
			j.Tries++
			next := Policy{Line: line}.After(j, code, Uncalled, at)
			j.State, j.Calls, at = next.State, &next.Calls, next.NotBefore
		}
		return attempts
	}
	const day = 24 * time.Hour
	for _, code := range []status.Code{status.Busy, status.NoAnswer, status.UnknownNo, status.NetworkFailure, status.NoDialtone, status.NoMedia, status.TrunkRefused} {
		j := queued("a", "1", 1)
		fail(&j, Suspect, code, 20*time.Hour)
		fail(&j, Sound, status.Glare, time.Second)
		if later := j; fail(&later, Sound, status.Busy, day) != MaxTries {
			t.Errorf("%v has used up retries: %s, %+v", code, j.State, j.Calls)
		}
		if fail(&j, Suspect, code, 2*day); j.State != fax.Undone {
			t.Errorf("%v is retried forever", code)
		}
	}
	for name, c := range map[string]struct {
		line        Standing
		code        status.Code
		limit, want int
	}{
		"a typing error":       {Sound, status.UnknownNo, 0, 1},
		"a second one":         {Doubtful, status.UnknownNo, 0, 2},
		"the sender's limit":   {Suspect, status.NoAnswer, 2, 2},
		"it may have arrived":  {Suspect, status.MayHaveArrived, 0, 1},
		"a user has cancelled": {Suspect, status.Aborted, 0, 1},
	} {
		j := queued("a", "1", 1)
		j.Effort = &fax.Effort{Tries: c.limit}
		if got := fail(&j, c.line, c.code, day); got != c.want {
			t.Errorf("%s: %d attempts, want %d", name, got, c.want)
		}
	}
}

func TestFaultOfTheTrunkMovesTheNextAttempt(t *testing.T) {
	lines := []Line{{"east", "line1.1"}, {"north", "line1.1"}, {"north", "line1.2"}, {"south", "line1.1"}}
	for _, c := range []struct {
		code  status.Code
		lines []Line
		want  string
	}{
		{status.TrunkRefused, lines, "north,south,east,north,"},
		{status.TrunkRefused, lines[1:3], "north,north,north,north,"},
		{status.Busy, lines, "north,north,north,north,"},
	} {
		j, got := queued("a", "+49401", 1), ""
		for range 4 {
			a := NewPlan(now, nil, c.lines).Assign(waiting(now, 0, j), legacyPlan())[0]
			j.Tries, j.Last = a.Attempt, &fax.Attempt{Node: a.Node, Line: a.Name, Status: int(c.code)}
			got += a.Node + ","
		}
		if got != c.want {
			t.Errorf("%v: %s, want %s", c.code, got, c.want)
		}
	}
}
