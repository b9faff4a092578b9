package node

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

// Each node is polled at the interval, even after an error, and its response is cached
// until replaced.
func TestPoller(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		a := newPoller[string]("word", 10*time.Second, 10*time.Second)
		asked, answer := 0, []byte(`"first"`)
		of := func(context.Context, string, string, []byte) ([]byte, error) { asked++; return answer, nil }
		fails := func(context.Context, string, string, []byte) ([]byte, error) {
			asked++
			return nil, errors.New("there is no such method")
		}
		for range 3 {
			a.poll(t.Context(), of, []string{"north"})
			a.poll(t.Context(), fails, []string{"older"})
			time.Sleep(pollTick)
		}
		if asked != 2 || a.of("north") != "first" || a.of("older") != "" {
			t.Errorf("%d questions, north says %q, older %q", asked, a.of("north"), a.of("older"))
		}
		time.Sleep(10 * time.Second)
		a.poll(t.Context(), fails, []string{"north"})
		if a.of("north") != "first" {
			t.Errorf("without an answer north says %q", a.of("north"))
		}
		time.Sleep(10 * time.Second)
		answer = []byte(`"second"`)
		if a.poll(t.Context(), of, []string{"north"}); a.of("north") != "second" {
			t.Errorf("then it says %q", a.of("north"))
		}
	})
}
