package island

import (
	"context"
	"log/slog"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// Only the failures of the leader count, and only from its election. Otherwise a leader that has just
// returned would make the node an island immediately.
func TestIslandWaitsForANewLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir, log := t.TempDir(), slog.New(slog.DiscardHandler)
		l, err := ledger.Open(filepath.Join(dir, "ledger"), log)
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		elected := time.Now().Add(time.Minute)
		never := func() bool { return false }
		n, err := Open(Config{
			Name:    "north",
			Dir:     dir,
			Ledger:  l,
			Leader:  func() string { return map[bool]string{true: "west", false: "south"}[time.Now().Before(elected)] },
			Answers: func(_ context.Context, node string) bool { return node == "west" },
			Failed:  never,
			Resting: never,
			Changed: func() {},
			Logger:  log,
		})
		if err != nil {
			t.Fatal(err)
		}
		defer n.Close()
		n.cfg.Answers(t.Context(), "south")
		ctx, cancel := context.WithDeadline(t.Context(), elected.Add(2*DefaultAfter))
		defer cancel()
		go n.pingLeader(ctx)
		n.monitor(ctx)
		if since, _ := n.Alone(); since.Sub(elected).Round(time.Second) != DefaultAfter {
			t.Errorf("the node became an island %v after the election, want %v", since.Sub(elected), DefaultAfter)
		}
	})
}
