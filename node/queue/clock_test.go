package queue

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

// However the clock is adjusted, the next wake-up is in the future, so the dispatcher does
// not spin, and a due job stays due.
func TestClockSteps(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		step := func(name string) fax.Millis {
			return fax.Millis(rapid.Int64Range(-400*24*3600_000, 400*24*3600_000).Draw(t, name))
		}
		now := fax.Millis(1_800_000_000_000)
		call, due := running("r", "1", "north", "1"), queued("q", "2", now)
		call.Last.Until = now + step("lease")
		due.NotBefore = now + step("retry")
		then := now + step("clock")
		w := waiting(then, 0, call, due)
		if wait, ok := w.Next(); ok && wait <= 0 {
			t.Fatalf("at %d to look again after %v", then, wait)
		}
		free := []Line{{"north", "2"}}
		if got := NewPlan(then, []fax.Job{call}, free).Assign(w, legacyPlan()); (len(got) == 1) != (due.NotBefore <= then) {
			t.Fatalf("due at %d, planned at %d: %v", due.NotBefore, then, got)
		}
	})
}

// A retry is not delayed by a clock that was wrong when it was scheduled. A time chosen by
// a user is respected.
func TestRetryScheduledByWrongClock(t *testing.T) {
	const minute, hour, year = 60_000, 3600_000, 365 * 24 * 3600_000
	retry := func(tries int, ended, wait fax.Millis) fax.Job {
		j := queued("a", "1", 1)
		j.Tries, j.NotBefore, j.Last = tries, ended+wait, &fax.Attempt{Number: tries, Ended: ended}
		return j
	}
	chosen := queued("a", "1", 1)
	chosen.NotBefore = now + year
	for _, c := range []struct {
		name string
		job  fax.Job
		due  time.Duration // after the job was first seen; -1: not within a day
	}{
		{"a clock a year ahead", retry(1, now+year, minute), time.Minute},
		{"an hour ahead", retry(4, now+hour, hour), time.Hour},
		{"a minute ahead", retry(1, now+minute, 5*minute), 5 * time.Minute},
		{"as far as clocks may differ", retry(1, now+fax.Millis(Skew.Milliseconds()), minute), -1}, // due by the wall clock
		{"a right clock", retry(1, now, hour), -1},
		{"a clock that is behind", retry(1, now-year, hour), 0}, // already due by the wall clock
		{"longer than any wait", retry(1, now, year), LongestWait + LongestWait/jitterDivisor},
		{"before its end", retry(1, now+2*year, -year), 0},
		{"chosen by a person", chosen, -1},
	} {
		w := waiting(now, 0)
		free := []Line{{"north", "1"}}
		planned := func(elapsed time.Duration) bool { // the wall clock stands still: only elapsed time counts
			w.Turn(now, elapsed)
			w.Put(&c.job)
			return len(NewPlan(now, nil, free).Assign(w, legacyPlan())) == 1
		}
		const start = 7 * time.Hour // the observer's uptime
		for _, after := range []time.Duration{0, c.due - 1, c.due, 24 * time.Hour} {
			want := c.due >= 0 && after >= c.due
			if after >= 0 && planned(start+after) != want {
				t.Errorf("%s: after %v planned: %v", c.name, after, !want)
			}
		}
		again := c.job
		again.Tries++
		if w.jobs["a"].skewed {
			c.job = again
			if planned(start+24*time.Hour) && c.due > 0 {
				t.Errorf("%s: the next retry does not wait", c.name)
			}
		}
	}
}

// Setting the clock back delays no retry; setting it forward makes retries due.
func TestClockSet(t *testing.T) {
	j := queued("a", "1", 1)
	j.Tries, j.Last, j.NotBefore = 1, &fax.Attempt{Number: 1, Ended: now}, now+60_000
	w := waiting(now, 0, j)
	if wait, ok := w.Next(); !ok || wait != time.Minute {
		t.Errorf("it is due after %v, %v", wait, ok)
	}
	w.Turn(now-365*24*3600_000, time.Second)
	if wait, ok := w.Next(); !ok || wait != time.Minute {
		t.Errorf("set back: it is due after %v, %v", wait, ok)
	}
	w.Turn(now-365*24*3600_000+60_000, time.Second+time.Minute)
	if _, ok := w.Next(); ok {
		t.Error("its minute has passed")
	}
	w = waiting(now, 0, j)
	w.Turn(now+3600_000, time.Second)
	if _, ok := w.Next(); ok {
		t.Error("its time has come")
	}
}

// An attempt is lost when the longest call has elapsed since the leader saw its last
// renewal, regardless of wall clocks.
func TestSilence(t *testing.T) {
	j := running("r", "1", "north", "1")
	j.Fax.Pages, j.Confirmed = 3, 1
	longest := Lease + LongestCall(2) + Skew
	s := Silence{}
	see := func(elapsed time.Duration, want bool, why string) {
		t.Helper()
		s.See(elapsed, []fax.Job{j})
		if got := s.Lost(elapsed, &j); got != want {
			t.Errorf("%s: lost: %v", why, got)
		}
	}
	if s.Lost(longest, &j) {
		t.Error("lost without having been seen")
	}
	const start = 5 * time.Hour
	see(start, false, "new")
	see(start+longest-1, false, "while the call could still be running")
	see(start+longest, true, "after lease and longest call")
	j.Last.Until -= 10 * 3600_000
	j.Updated -= 10 * 3600_000 // renewed by a clock that was set back
	see(start+longest, false, "renewed")
	if wait, ok := s.Next(start+longest+time.Minute, []fax.Job{j}); !ok || wait != longest-time.Minute {
		t.Errorf("Next = %v, %v", wait, ok)
	}
	j.Confirmed++
	see(start+2*longest, false, "a page more")
	other := j
	other.Tries, other.Last = 2, &fax.Attempt{Number: 2}
	if s.Lost(start+9*longest, &other) {
		t.Error("another attempt is lost that has not been seen")
	}
	j.State = fax.Queued
	see(start+9*longest, false, "a queued job")
	s.See(start, nil)
	if len(s) != 0 {
		t.Error("what has ended is remembered")
	}
	if LongestCall(1<<40) != callLongest || LongestCall(-1) != callLongest || LongestCall(1) >= LongestCall(2) {
		t.Error("LongestCall is not bounded or does not grow")
	}
}
