package rpc

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// Each node is polled at the interval, even after an error, and its response is cached
// until replaced. Only a first poll that fails is repeated sooner.
func TestPoller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := NewPoller[string]("word", 10*time.Second, 10*time.Second)
		asked, answer := 0, []byte(`"first"`)
		of := func(context.Context, string, string, []byte) ([]byte, error) { asked++; return answer, nil }
		fails := func(context.Context, string, string, []byte) ([]byte, error) {
			asked++
			return nil, errors.New("there is no such method")
		}
		for range 3 {
			a.Poll(t.Context(), of, []string{"north"})
			a.Poll(t.Context(), fails, []string{"older"})
			time.Sleep(PollTick)
		}
		if asked != 3 || a.Of("north") != "first" || a.Of("older") != "" {
			t.Errorf("%d questions, north says %q, older %q", asked, a.Of("north"), a.Of("older"))
		}
		time.Sleep(10 * time.Second)
		a.Poll(t.Context(), fails, []string{"north"})
		if a.Of("north") != "first" {
			t.Errorf("without an answer north says %q", a.Of("north"))
		}
		time.Sleep(10 * time.Second)
		answer = []byte(`"second"`)
		if a.Poll(t.Context(), of, []string{"north"}); a.Of("north") != "second" {
			t.Errorf("then it says %q", a.Of("north"))
		}
	})
}

func TestPollerSparesMinorPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := NewPoller[string]("word", time.Minute, time.Minute)
		p.minor = func() []string { return []string{"branch"} }
		asked := map[string]int{}
		send := func(_ context.Context, node, _ string, _ []byte) ([]byte, error) {
			asked[node]++
			return []byte(`"word"`), nil
		}
		for range 600 {
			p.Poll(t.Context(), send, []string{"office"})
			p.Poll(t.Context(), send, []string{"branch"})
			time.Sleep(time.Minute)
		}
		if asked["office"] != 600 || asked["branch"] < 7 || asked["branch"] > 20 {
			t.Errorf("polls in ten hours: %v", asked)
		}
	})
}
