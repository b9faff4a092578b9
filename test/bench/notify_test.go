package main

import (
	"bytes"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestMain lets the test binary act as TestNotify's client process and TestDocuments' PDF
// worker.
func TestMain(m *testing.M) {
	if worker.Called(os.Args) {
		os.Exit(worker.Main())
	}
	if os.Getenv(crowdEnv) != "" {
		os.Exit(run(benches(), os.Args[1:], os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

// TestNotify checks, with few sessions, that every event is delivered once on each route,
// even while nodes are frozen. It does not check latency.
func TestNotify(t *testing.T) {
	ground.Release(t)
	var out bytes.Buffer
	bars, err := measureNotify([]string{"-sessions", "60", "-rate", "20", "-duration", "4s", "-peer", "",
		"-parts", "undisturbed,follower,leader"}, &out)
	if err != nil {
		t.Fatalf("%v\n%s", err, out.String())
	}
	judged := 0
	for _, b := range bars {
		if strings.HasPrefix(b.Name, "events ") {
			judged++
			if !b.OK {
				t.Errorf("%s: %v", b.Name, b.Value)
			}
		}
	}
	if judged != 6 || !strings.Contains(out.String(), "direct:") || !strings.Contains(out.String(), "own connection:") {
		t.Errorf("a part or a route is missing:\n%s", out.String())
	}
}

// TestTally checks that only committed, undelivered events count as lost, and that repeats
// count as doubled.
func TestTally(t *testing.T) {
	y, given := newTally(), time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)
	for _, text := range []string{"came", "lost", "twice", "never answered", "neither"} {
		y.begin("now", text, 0, given.Add(-10*time.Millisecond))
	}
	y.begin("before", "lost before", 0, given)
	for _, text := range []string{"came", "lost", "twice", "lost before"} {
		y.committed(text)
	}
	for _, text := range []string{"came", "twice", "twice", "never answered", "of somebody else"} {
		y.came(delivery{Text: text, Way: "direct", Came: given.Add(50 * time.Millisecond)})
	}
	if lost, doubled := y.judge("now"); lost != 1 || doubled != 1 {
		t.Errorf("%d lost, %d doubled", lost, doubled)
	}
	want := []time.Duration{60 * time.Millisecond, 60 * time.Millisecond, requestTimeout, requestTimeout}
	if took := y.sinceRequest("now", callable); !slices.Equal(took, want) {
		t.Errorf("times since the request: %v, want %v", took, want)
	}
}

func TestFailedRequestsMissABar(t *testing.T) {
	o := notifyOptions{rate: 200, duration: 10 * time.Second}
	for _, part := range []string{"undisturbed", "follower", "leader"} {
		for failed := range 2 {
			bars := ownBars(o, eventResult{parts: map[string]partResult{part: {failed: failed}}})
			missed := slices.ContainsFunc(bars, func(b bar) bool { return strings.HasPrefix(b.Name, "commands without") && !b.OK })
			if want := failed > 0; missed != want {
				t.Errorf("%s, %d failed requests: missed = %t, want %t", part, failed, missed, want)
			}
		}
	}
}

func TestParseNotify(t *testing.T) {
	for _, args := range [][]string{{"-sessions", "2"}, {"-rate", "0"}, {"-duration", "1ms"}, {"-parts", "none"}, {"-what"}} {
		if _, err := parseNotify(args); err == nil {
			t.Errorf("%v are taken", args)
		}
	}
	if o, err := parseNotify(nil); err != nil || o.sessions != 1000 || o.rate != 100 {
		t.Errorf("%+v, %v", o, err)
	}
}

// TestProcessorUse checks that this process's CPU time is measured and divided among the
// events.
func TestProcessorUse(t *testing.T) {
	if _, err := os.Stat("/proc/self/schedstat"); err != nil {
		t.Skip("this kernel keeps no account of the processors:", err)
	}
	var before, after processorUse
	before.add(os.Getpid())
	for begun := time.Now(); time.Since(begun) < 100*time.Millisecond; {
	}
	after.add(os.Getpid())
	if after.worked <= before.worked || after.waited < before.waited {
		t.Errorf("from %+v to %+v", before, after)
	}
	bars := spent{{worked: 5 * time.Second, waited: time.Second}}.perEvent(spent{{worked: time.Second}}, 1000).bars()
	if len(bars) != 6 || bars[0].Value != 4 || bars[1].Value != 1 || !bars[0].Info {
		t.Errorf("bars: %+v", bars)
	}
}

// TestJetStream checks that the peer's subscribers receive the events, also after their server
// is frozen.
func TestJetStream(t *testing.T) {
	ground.Release(t)
	ground.Peer(t, natsProgram)
	o, err := parseNotify([]string{"-sessions", "6", "-rate", "50", "-duration", "2s", "-parts", "follower"})
	if err != nil {
		t.Fatal(err)
	}
	var out bytes.Buffer
	result, err := measureJetStream(t.Context(), t.TempDir(), o, &out)
	// JetStream may lose an event during the failover. Subscribers that did not resume would
	// lose a quarter of them.
	if p := result.parts["follower"]; err != nil || p.lost > o.events()/20 || p.doubled > 0 || p.p99 <= 0 {
		t.Errorf("%+v, %v\n%s", p, err, out.String())
	}
}

// TestNotifyComparisons checks which figures the bars compare, and in which direction.
func TestNotifyComparisons(t *testing.T) {
	result := func(memory, p50, p99 float64, cpu time.Duration) eventResult {
		p := partResult{p50: p50, p99: p99, callableP99: p99 / 5, cpu: spent{{worked: cpu}}}
		return eventResult{memory: memory, parts: map[string]partResult{"undisturbed": p, "follower": p}}
	}
	own, other := result(500, 4, 75, 3*time.Millisecond), result(100, 2, 60, time.Millisecond)
	var got []string
	for _, b := range append(peerBars(own, other), growthBars(own, other)...) {
		if !b.Info {
			got = append(got, fmt.Sprint(b.Value, b.OK))
		}
	}
	if want := []string{"0.25 true", "5 true", "3 false", "1.25 true"}; !slices.Equal(got, want) {
		t.Errorf("bars: %q, want %q", got, want)
	}
}
