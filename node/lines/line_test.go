package lines

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
)

// echoingModem quotes the number in its report.
type echoingModem struct {
	modem.Modem
	dialled string
}

func (m *echoingModem) Send(_ context.Context, out modem.Outgoing) modem.Report {
	m.dialled = out.Number
	return modem.Report{Transcript: "> ATDT" + out.Number, Err: fmt.Errorf("ATDT%s: %w", out.Number, io.EOF)}
}

func TestSendMasksSecrets(t *testing.T) {
	m := new(echoingModem)
	rep := Send(t.Context(), m, modem.Outgoing{Number: "9,{2580}#5550177,,{73194}#"})
	if m.dialled != "9,2580#5550177,,73194#" {
		t.Errorf("the modem dials %q", m.dialled)
	}
	const want = "ATDT9,****#5550177,,****#"
	if rep.Transcript != "> "+want || !strings.HasPrefix(rep.Err.Error(), want) || !errors.Is(rep.Err, io.EOF) {
		t.Errorf("the report has %q and %v", rep.Transcript, rep.Err)
	}
}

// A node that is leaving answers no calls. A line publishes its ring before calling
// MayAnswer, so at least one side of the race sees the other.
func TestMayAnswer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, d, s := newFake(), newDelivered(), &states{}
		answered := make(chan struct{}, 2)
		m.receive = func(context.Context, modem.Incoming) modem.Report {
			answered <- struct{}{}
			return modem.Report{Status: status.OK}
		}
		cfg := config(t.TempDir(), m, d, s)
		var leaves atomic.Bool
		leaves.Store(true)
		cfg.MayAnswer = func() error {
			if seen := s.seen(); !slices.Contains(seen, Ringing) {
				t.Errorf("it is asked before the line shows that it rings: %q", seen)
			}
			if leaves.Load() {
				return errors.New("this node leaves the cluster")
			}
			return nil
		}
		l, err := Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		m.rings <- modem.Ring{}
		synctest.Wait()
		if len(answered) != 0 {
			t.Error("a call was answered")
		}
		leaves.Store(false) // leaving failed
		m.rings <- modem.Ring{}
		synctest.Wait()
		if len(answered) != 1 {
			t.Error("the next call was not answered")
		}
		l.Close()
	})
}

// A hung disk blocks the report of a refused call. That is no call for which a stop waits.
func TestRefusedRingDelaysNoStop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m, disk := newFake(), make(chan struct{})
		cfg := config(t.TempDir(), m, newDelivered(), &states{})
		cfg.MayAnswer = func() error { return errors.New("the disk is not responding") }
		cfg.Ended = func(calls.Call, string) { <-disk }
		l, err := Open(cfg)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		defer close(disk)
		m.rings <- modem.Ring{}
		synctest.Wait()
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if unfinished := l.Quiesce(ctx); unfinished != 0 {
			t.Errorf("the stop waits for %d calls", unfinished)
		}
	})
}
