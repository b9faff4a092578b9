package lines

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// openSlow opens a line whose calls take a minute.
func openSlow(t *testing.T, dir string, d *delivered) (*Lines, *fakeModem) {
	lasts := func(ctx context.Context) bool {
		select {
		case <-time.After(time.Minute):
			return true
		case <-ctx.Done():
			return false
		}
	}
	m := newFake()
	m.reset = func() error { return nil }
	m.send = func(ctx context.Context, _ modem.Outgoing) modem.Report {
		if !lasts(ctx) {
			return modem.Report{Status: status.Aborted}
		}
		return modem.Report{Status: status.OK}
	}
	m.receive = func(ctx context.Context, in modem.Incoming) modem.Report {
		if !lasts(ctx) {
			return modem.Report{Status: status.Aborted}
		}
		return takes(status.OK, page(1))(ctx, in)
	}
	l, err := Open(config(dir, m, d, &states{}))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	synctest.Wait()
	return l, m
}

func TestDrainLimit(t *testing.T) {
	for _, c := range []struct {
		name   string
		limit  time.Duration
		resume bool
		want   status.Code
	}{
		{"the call ends in time", 2 * time.Minute, false, status.OK},
		{"the call is hung up", time.Second, false, status.Aborted},
		{"resuming lifts the limit", time.Second, true, status.OK},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				l, _ := openSlow(t, t.TempDir(), newDelivered())
				report := make(chan modem.Report)
				go func() { report <- l.Dial(t.Context(), "w1", "job1", modem.Outgoing{}) }()
				synctest.Wait()
				err := l.Drain(c.limit, "w1")
				if c.resume {
					err = errors.Join(err, l.Resume())
				}
				if got := <-report; err != nil || got.Status != c.want {
					t.Errorf("the call ends with %v, %v; want %v", got.Status, err, c.want)
				}
				synctest.Wait()
				if s := l.States()[0]; s.Drained() == c.resume {
					t.Errorf("state after the call: %+v", s)
				}
			})
		})
	}
}

func TestDrainWithoutLines(t *testing.T) {
	cfg := config(t.TempDir(), nil, newDelivered(), &states{})
	cfg.Lines = nil
	l, err := Open(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	const want = `node west has no line "w1"`
	if err := l.Drain(0, "w1"); err == nil || err.Error() != want {
		t.Errorf("Drain returned %v, want %s", err, want)
	}
}

func TestDrainLastsUntilResume(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		l, _ := openSlow(t, dir, newDelivered())
		if err := l.Drain(0, "w1", "w2"); fax.KindOf(err) != fax.NotFound || l.Drained("w1") {
			t.Errorf("draining an unknown line: %v; w1 drained: %v", err, l.Drained("w1"))
		}
		if err := l.Drain(0); err != nil {
			t.Fatal(err)
		}
		l.Close()
		l, m := openSlow(t, dir, newDelivered())
		if r := l.Dial(t.Context(), "w1", "job1", modem.Outgoing{}); !errors.Is(r.Err, ErrDrained) {
			t.Errorf("a call after the restart ends with %v, %v", r.Status, r.Err)
		}
		m.rings <- modem.Ring{}
		if synctest.Wait(); !l.States()[0].Drained() {
			t.Error("a drained line answers a call")
		}
		if err := l.Resume("w1"); err != nil {
			t.Fatal(err)
		}
		if r := l.Dial(t.Context(), "w1", "job1", modem.Outgoing{}); r.Status != status.OK {
			t.Errorf("a call after Resume ends with %v, %v", r.Status, r.Err)
		}
		l.Close()
		if l, _ = openSlow(t, dir, newDelivered()); l.Drained("w1") {
			t.Error("a resumed line is drained after a restart")
		}
	})
}

// The name of a line selects all its channels, and no other line.
func TestDrainChannels(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := config(t.TempDir(), newFake(), newDelivered(), &states{})
		for _, name := range []string{"w2.1", "w2.2", "w21"} {
			c.Lines = append(c.Lines, Line{Name: name, Modem: newFake()})
		}
		l, err := Open(c)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		if err := l.Drain(0, "w2"); err != nil {
			t.Fatal(err)
		}
		for name, want := range map[string]bool{"w1": false, "w2.1": true, "w2.2": true, "w21": false} {
			if l.Drained(name) != want {
				t.Errorf("%s drained: %v", name, !want)
			}
		}
	})
}

func TestQuiesce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, d := t.TempDir(), newDelivered()
		d.fail = func() error { time.Sleep(time.Second); return nil }
		l, m := openSlow(t, dir, d)
		m.rings <- modem.Ring{}
		synctest.Wait()
		short, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if n := l.Quiesce(short); n != 1 {
			t.Errorf("%d calls are unfinished after a second, want 1", n)
		}
		if n := l.Quiesce(t.Context()); n != 0 || len(d.faxes) != 1 {
			t.Errorf("%d calls are unfinished and %d faxes delivered, want 0 and 1", n, len(d.faxes))
		}
		l.Close()
		if got := l.States()[0].Fault; got != fax.FaultStopping {
			t.Errorf("the closed line has the fault %q", got)
		}
		if l, _ = openSlow(t, dir, d); l.Drained("w1") {
			t.Error("the line is drained after a restart")
		}
	})
}

func TestDrainCoversAddedLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, _ := openSlow(t, t.TempDir(), newDelivered())
		add := func(name string, want bool) {
			t.Helper()
			if err := l.Add([]Line{{Name: name, Modem: newFake()}}); err != nil || l.Drained(name) != want {
				t.Errorf("adding %s: %v; drained: %v, want %v", name, err, l.Drained(name), want)
			}
		}
		if err := errors.Join(l.Drain(0), l.Drain(0, "w1")); err != nil {
			t.Fatal(err)
		}
		add("w2", true)
		if err := l.Resume("w1"); err != nil {
			t.Fatal(err)
		}
		add("w3", false)
	})
}
