// Package autobackup makes backups on a schedule and reports when the newest one is too old.
package autobackup

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sync"
	"time"
)

const (
	checkEvery = time.Minute      // between looks at the clock
	retryAfter = 30 * time.Minute // after a failed backup
	// grace is how long a backup may be overdue before Problem reports it. It allows for
	// retries, and for the time that a large backup takes.
	grace = 3 * time.Hour
)

// Schedule gives the times at which backups are due: each day at Hour in local time, and then
// after every Hours hours until that hour comes again.
type Schedule struct {
	Hour  int // 0 to 23
	Hours int // 1 to 24
}

// Next returns the first time after t at which a backup is due, in t's time zone.
func (s Schedule) Next(t time.Time) time.Time {
	for day := t.Day() - 1; ; day++ {
		for hour := s.Hour; hour < s.Hour+24; hour += s.Hours {
			if due := time.Date(t.Year(), t.Month(), day, hour, 0, 0, 0, t.Location()); due.After(t) {
				return due
			}
		}
	}
}

// Config holds the schedule and the functions that access the backup folder.
type Config struct {
	Schedule Schedule
	// Existing returns the times of the backups in the folder, oldest first.
	Existing func() ([]time.Time, error)
	// Warning, if not nil, returns the warning that is stored with an existing backup.
	Warning func(backup time.Time) (string, error)
	// Make writes and verifies a backup named after the time now. warning describes a fault
	// that did not prevent the backup, if any.
	Make func(ctx context.Context, now time.Time) (warning string, err error)
	// Paused, if not nil, reports whether no backups are due for now. It must not block.
	Paused func() bool
	Log    *slog.Logger
}

// Scheduler runs the backups of one node.
type Scheduler struct {
	cfg      Config
	requests chan chan error // from Now

	mu      sync.Mutex
	started time.Time // or last paused
	newest  time.Time // of the newest backup; zero if there is none
	warning string    // about the newest backup
	failure error     // of the last attempt
}

// New returns a Scheduler that has not yet looked at the backup folder.
func New(cfg Config) *Scheduler {
	if cfg.Paused == nil {
		cfg.Paused = func() bool { return false }
	}
	return &Scheduler{cfg: cfg, started: time.Now(), requests: make(chan chan error)}
}

// Run makes backups until ctx is done. A first or missed backup is made a minute after the start.
func (s *Scheduler) Run(ctx context.Context) {
	// An alarm from before the start must not end meanwhile. The first attempt reports an error.
	_, _ = s.readFolder(time.Now())
	var due time.Time
	for s.serveRequests(ctx, checkEvery) {
		now := time.Now()
		if s.cfg.Paused() {
			s.mu.Lock()
			s.started, s.failure, due = now, nil, time.Time{}
			s.mu.Unlock()
			continue
		}
		if now.Before(due) && due.Sub(now) <= 25*time.Hour { // a longer wait means that the clock was set back
			continue
		}
		err := s.attempt(ctx, now)
		if ctx.Err() != nil {
			return
		}
		if due = s.cfg.Schedule.Next(now); err != nil {
			s.cfg.Log.Error("the scheduled backup failed; will retry", "after", retryAfter, "err", err)
			due = time.Now().Add(retryAfter)
		}
		s.mu.Lock()
		s.failure = err
		s.mu.Unlock()
	}
}

// Now makes Run write a backup outside the schedule, and waits for it. A backup that has begun
// continues after ctx is done.
func (s *Scheduler) Now(ctx context.Context) error {
	result := make(chan error, 1)
	select {
	case s.requests <- result:
	case <-ctx.Done():
	}
	select {
	case err := <-result:
		return err
	case <-ctx.Done():
		return ctx.Err()
	}
}

// serveRequests serves Now for the duration d, and reports whether ctx is still active.
func (s *Scheduler) serveRequests(ctx context.Context, d time.Duration) bool {
	for end := time.After(d); ; {
		select {
		case result := <-s.requests:
			now := time.Now()
			warning, err := s.cfg.Make(ctx, now)
			s.mu.Lock()
			if s.failure = err; err == nil {
				s.newest, s.warning = now, warning
			}
			s.mu.Unlock()
			result <- err
		case <-end:
			return ctx.Err() == nil
		case <-ctx.Done():
			return false
		}
	}
}

// attempt makes a backup, unless the folder has a current one.
func (s *Scheduler) attempt(ctx context.Context, now time.Time) error {
	if current, err := s.readFolder(now); current || err != nil {
		return err
	}
	warning, err := s.cfg.Make(ctx, now)
	if err == nil {
		s.record(now, warning)
	}
	return err
}

// readFolder records the newest backup that is not dated after now, with its warning, and reports
// whether that backup is current.
func (s *Scheduler) readFolder(now time.Time) (current bool, err error) {
	times, err := s.cfg.Existing()
	if times = slices.DeleteFunc(times, now.Before); err != nil || len(times) == 0 {
		return false, err
	}
	newest, warning := times[len(times)-1].In(now.Location()), ""
	if s.cfg.Warning != nil {
		if warning, err = s.cfg.Warning(newest); err != nil { // must not prevent the next backup
			warning = fmt.Sprintf("the newest backup may be incomplete: %v", err)
		}
	}
	s.record(newest, warning)
	return s.cfg.Schedule.Next(newest).After(now), nil
}

func (s *Scheduler) record(newest time.Time, warning string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.newest, s.warning = newest, warning
}

// Newest returns the time of the newest backup, or the zero time.
func (s *Scheduler) Newest() time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.newest
}

// Problem returns the text of the backup alarm, or "" if backups are working. It does not access
// the backup folder, because that could hang.
func (s *Scheduler) Problem() string {
	if s.cfg.Paused() {
		return ""
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	// A backup that a stopped node missed is overdue only once its attempt has failed or hangs.
	waited := s.failure != nil || time.Since(s.started) > grace
	cause := "the backup has not finished; check the backup folder's disk"
	if s.failure != nil {
		cause = s.failure.Error()
	}
	switch {
	case waited && s.newest.IsZero():
		return "there is no scheduled backup: " + cause
	case waited && time.Since(s.cfg.Schedule.Next(s.newest)) > grace:
		return fmt.Sprintf("the newest backup is from %s: %s", s.newest.Format("2006-01-02 15:04"), cause)
	}
	return s.warning
}
