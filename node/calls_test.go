package node

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/calls"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem"
	"github.com/faxmesh/faxmesh/modem/status"
	"github.com/faxmesh/faxmesh/test/ground"
)

// scriptedLine is a modem that rings once for each report in incoming, and ends the call with it.
type scriptedLine struct {
	modem.Modem
	incoming chan modem.Report
	current  modem.Report
}

func (l *scriptedLine) WaitRing(ctx context.Context) (modem.Ring, error) {
	select {
	case l.current = <-l.incoming:
		return modem.Ring{Caller: "0555"}, nil
	case <-ctx.Done():
		return modem.Ring{}, ctx.Err()
	}
}

func (l *scriptedLine) Receive(context.Context, modem.Incoming) modem.Report {
	time.Sleep(time.Second)
	return l.current
}

func TestFailedIncomingCalls(t *testing.T) {
	ground.Long(t)
	var line scriptedLine
	script := func(name string, c *Config) {
		if name == "west" {
			line = scriptedLine{Modem: c.Lines[0].Modem, incoming: make(chan modem.Report)}
			c.Lines[0].Modem = &line
		}
	}
	inVirtualTime(t, testCluster{alter: script}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		for range 5 {
			line.incoming <- modem.Report{Status: status.NoMedia, Transcript: "< INVITE\n", Err: errors.New("no RTP")}
		}
		source := fax.AlarmSource{Kind: fax.AlarmLine, Node: "west", Subject: "incoming/west-1"}
		if a := awaitAlarm(t, admin, source, true); !strings.Contains(a.Text, "5 incoming calls") || len(attention.Alarms([]fax.Alarm{a})) != 1 {
			t.Errorf("the alarm is %+v, or needs no attention", a)
		}
		failed := must(admin.Calls(testContext(t), calls.Filter{Failed: true}))(t)
		if len(failed.Calls) != 5 || len(failed.Missing) != 0 || failed.Calls[0].Outcome != "no-media" || failed.Calls[0].Number != "0555" {
			t.Fatalf("failed calls: %+v", failed)
		}
		id := failed.Calls[0].ID
		if node, text, err := admin.Dialogue(testContext(t), id); err != nil || node != "west" || text != "< INVITE\nresult: no-media (no RTP)\n" {
			t.Errorf("the log from %q is %q, %v", node, text, err)
		}
		if _, err := admin.Calls(testContext(t), calls.Filter{Line: "west-1"}); err == nil {
			t.Error("a line without its node selects calls")
		}

		line.incoming <- modem.Report{Status: status.OK}
		awaitAlarm(t, admin, source, false)

		w.stop("west")
		if l := must(admin.Calls(testContext(t), calls.Filter{}))(t); len(l.Calls) != 0 || !slices.Equal(l.Missing, []string{"west"}) {
			t.Errorf("without west: %+v", l)
		}
		if _, _, err := admin.Dialogue(testContext(t), id); err == nil || !strings.Contains(err.Error(), "west") {
			t.Errorf("the log of a call of a stopped node: %v", err)
		}
	})
}

// Each attempt to send a fax is a call with its own log.
func TestOutgoingCallsAreListed(t *testing.T) {
	inVirtualTime(t, testCluster{}, func(t *testing.T, w *testCluster) {
		admin := w.login("north", "admin")
		list := func(f calls.Filter) []calls.Call { return must(admin.Calls(testContext(t), f))(t).Calls }
		busy := send(t, admin, "0399", 1)
		waitFor(t, "two calls have failed", func() bool { return len(list(calls.Filter{Failed: true})) >= 2 })
		m := w.plug("0900")
		defer m.Close()
		go receiveOne(t, m)
		good := send(t, admin, "0900", 1)
		until(t, admin, good.ID, fax.EventSent)
		var got []string
		for _, c := range list(calls.Filter{Direction: calls.Out}) {
			_, text, err := admin.Dialogue(testContext(t), c.ID)
			if err != nil || !strings.Contains(text, "result: "+c.Outcome) || strings.Contains(text, "MCF") != (c.Fax == good.ID) {
				t.Errorf("%+v has the log %q, %v", c, text, err)
			}
			got = append(got, fmt.Sprintln(c.Fax, c.Number, c.Pages, c.Outcome))
		}
		for _, want := range []string{good.ID + " 0900 1 ok\n", busy.ID + " 0399 0 busy\n"} {
			if !slices.Contains(got, want) {
				t.Errorf("%q is not in %q", want, got)
			}
		}
	})
}
