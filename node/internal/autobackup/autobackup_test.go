package autobackup

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	_ "time/tzdata"
)

func TestNext(t *testing.T) {
	berlin, err := time.LoadLocation("Europe/Berlin")
	if err != nil {
		t.Fatal(err)
	}
	const layout = "2006-01-02 15:04"
	for _, c := range []struct {
		Schedule
		after, want string
	}{
		{Schedule{2, 24}, "2026-01-31 01:59", "2026-01-31 02:00"},
		{Schedule{2, 24}, "2026-01-31 02:00", "2026-02-01 02:00"},
		{Schedule{22, 6}, "2026-02-01 01:00", "2026-02-01 04:00"},
		{Schedule{2, 10}, "2026-02-01 22:00", "2026-02-02 02:00"},
		{Schedule{2, 24}, "2026-03-28 02:00", "2026-03-29 03:00"}, // that day has no 02:00
	} {
		after, _ := time.ParseInLocation(layout, c.after, berlin)
		if got := c.Next(after).Format(layout); got != c.want {
			t.Errorf("%+v after %s: %s, want %s", c.Schedule, c.after, got, c.want)
		}
	}
}

func TestScheduleAndAlarm(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const day = 24 * time.Hour
		var mu sync.Mutex
		var made []time.Time
		var fault error
		setFault := func(err error) { mu.Lock(); fault = err; mu.Unlock() }
		cfg := Config{Schedule: Schedule{Hour: time.Now().Add(2 * time.Hour).Hour(), Hours: 24}, Log: slog.New(slog.DiscardHandler),
			Existing: func() ([]time.Time, error) { return slices.Clone(made), nil },
			Make: func(_ context.Context, now time.Time) (string, error) {
				mu.Lock()
				defer mu.Unlock()
				if fault == nil {
					made = append(made, now)
				}
				return "", fault
			}}
		var s *Scheduler
		start := func() (stop func()) {
			ctx, cancel := context.WithCancel(t.Context())
			s = New(cfg)
			go s.Run(ctx)
			return func() { cancel(); synctest.Wait() }
		}
		after := func(d time.Duration, backups int, problem string) {
			t.Helper()
			time.Sleep(d)
			synctest.Wait()
			got := s.Problem()
			mu.Lock()
			defer mu.Unlock()
			if len(made) != backups || (got == "") != (problem == "") || !strings.Contains(got, problem) {
				t.Fatalf("%d backups, problem %q; want %d and %q", len(made), got, backups, problem)
			}
		}
		setFault(errors.New("no such folder"))
		stop := start()
		after(0, 0, "")
		after(time.Minute, 0, "there is no scheduled backup: no such folder")
		setFault(nil)
		after(retryAfter, 1, "")
		after(3*day, 4, "")

		stop()
		stop = start()
		after(2*time.Minute, 4, "") // a restart adds no backup

		setFault(errors.New("disk full"))
		after(2*time.Hour, 4, "")
		after(grace, 4, "disk full")
		setFault(nil)
		after(retryAfter, 5, "")

		stop()
		time.Sleep(7 * day)
		defer start()()
		after(0, 5, "")
		after(time.Minute, 6, "") // the missed backup
	})
}

// The warning about the newest backup is reported from the start on, and outlasts a failed backup.
func TestStoredWarning(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		made := time.Now()
		s := New(Config{Schedule: Schedule{Hours: 1}, Log: slog.New(slog.DiscardHandler),
			Existing: func() ([]time.Time, error) { return []time.Time{made, made.AddDate(1, 0, 0)}, nil },
			Warning: func(at time.Time) (string, error) {
				if at.Equal(made) {
					return "incomplete", nil
				}
				return "", nil
			},
			Make: func(context.Context, time.Time) (string, error) { return "", errors.New("disk full") },
		})
		go s.Run(t.Context())
		for _, wait := range []time.Duration{0, checkEvery, 2 * time.Hour} {
			time.Sleep(wait)
			synctest.Wait()
			if got := s.Problem(); got != "incomplete" {
				t.Errorf("after %v the problem is %q", time.Since(made), got)
			}
		}
	})
}
