// Package chore repeats a node's housekeeping, and raises an alarm while a chore keeps failing.
package chore

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/node/internal/alarm"
)

const (
	// AtOnce is the First of a chore that runs at the start.
	AtOnce = time.Nanosecond
	// Patience is the time for which all steps must fail before the alarm.
	Patience = time.Minute
	// wakePause limits the rate of steps, however often a chore is woken.
	wakePause = 200 * time.Millisecond
)

// ErrPostponed marks the error of a step whose cause has an alarm of its own, such as a node that
// is down. The step is retried, but raises no second alarm.
var ErrPostponed = errors.New("postponed")

var keepsFailing = fax.DeclareMessage("task-failing", "the task %s of node %s keeps failing")

// Chore is periodic work, which alarms and the manual call a background task. Only Name, Every and Step are required.
type Chore struct {
	Name string        // the subject of the alarm, such as "delete-expired-drafts"
	Kind fax.AlarmKind // default: fax.AlarmHousekeeping
	// Step does the work that is due, including any that has failed before.
	Step func(context.Context) error
	// When reports whether the chore is this node's to do now, for example because it leads.
	// Otherwise there are no steps and no alarm. When must not block.
	When func() bool

	Every time.Duration                          // between steps
	First time.Duration                          // before the first step; default: Every
	Retry time.Duration                          // after a failure; default: Every. A longer delay is reached by doubling
	Pace  func(took time.Duration) time.Duration // replaces Every after a successful step
	// Wake subscribes to events that end the wait, unless that is a Retry.
	Wake   func() (events <-chan struct{}, stop func())
	Signal <-chan struct{} // ends any wait
}

// Runner runs the chores of one node. With the zero value, failures are only logged.
type Runner struct {
	Node       string
	Log        *slog.Logger
	Conditions *alarm.Conditions
	Excused    func() bool  // reports a fault that explains any failure, such as a full disk; must not block
	Adjust     func(*Chore) // lets a test see and change each chore
}

// Run repeats t until ctx is done.
func (r Runner) Run(ctx context.Context, t Chore) {
	if r.Adjust != nil {
		r.Adjust(&t)
	}
	s := &state{Runner: r, Chore: t}
	if kind := cmp.Or(t.Kind, fax.AlarmHousekeeping); r.Conditions != nil {
		r.Conditions.Watch(kind, t.Name, s.fault)
		defer r.Conditions.Clear(kind, t.Name)
	}
	var events, wake <-chan struct{}
	if t.Wake != nil {
		var stop func()
		events, stop = t.Wake()
		defer stop()
	}
	for wait := cmp.Or(t.First, t.Every); t.sleep(ctx, wait, wake); {
		wait, wake = t.Every, events
		if !s.applies() {
			s.record(ctx, nil)
			continue
		}
		begun := time.Now()
		err := t.Step(ctx)
		if s.record(ctx, err); err != nil && t.Retry != 0 {
			wait, wake = min(max(t.Every, time.Since(s.since)), t.Retry), nil
		} else if err == nil && t.Pace != nil {
			wait = t.Pace(time.Since(begun))
		}
	}
}

// sleep waits for d or an event, and reports whether ctx is still active.
func (t Chore) sleep(ctx context.Context, d time.Duration, wake <-chan struct{}) bool {
	begun := time.Now()
	select {
	case <-time.After(d):
	case <-t.Signal:
	case <-wake:
		return pause.For(ctx, wakePause-time.Since(begun)) == nil
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}

// state tracks the failures of a running chore.
type state struct {
	Runner
	Chore
	since, logged time.Time              // of the first failure in a row, and of the last log entry
	cause         atomic.Pointer[string] // nil unless the failure has lasted
}

func (s *state) applies() bool { return s.When == nil || s.When() }

func (s *state) excused() bool { return !s.applies() || s.Excused != nil && s.Excused() }

func (s *state) record(ctx context.Context, err error) {
	var cause *string
	if err == nil || ctx.Err() != nil {
		s.since = time.Time{}
	} else if s.since = cmp.Or(s.since, time.Now()); time.Since(s.since) >= Patience && !errors.Is(err, ErrPostponed) && !s.excused() {
		cause = new(strings.ReplaceAll(err.Error(), "\n", "; "))
	}
	if s.cause.Store(cause); !s.since.IsZero() && time.Since(s.logged) >= Patience {
		s.logged = time.Now()
		cmp.Or(s.Log, slog.Default()).Warn("a task has failed; will retry", "task", s.Name, "err", err)
	}
}

// fault returns the text of the alarm, or "".
func (s *state) fault() string {
	if cause := s.cause.Load(); cause != nil && !s.excused() {
		return keepsFailing.With(s.Name, s.Node).String() + ": " + *cause
	}
	return ""
}

// Await polls done, and reports whether it became true before the timeout.
func Await(ctx context.Context, timeout time.Duration, done func() bool) bool {
	for end := time.Now().Add(timeout); !done(); {
		if time.Now().After(end) || pause.For(ctx, 50*time.Millisecond) != nil {
			return false
		}
	}
	return true
}
