package dispatch

import (
	"context"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/dialplan"
	"github.com/faxmesh/faxmesh/node/queue"
)

// holder is the only node with the documents of two pages.
type holder struct{ state atomic.Value }

func (h *holder) open(_ context.Context, doc fax.Document) (Document, error) {
	switch {
	case doc.Pages != 2 || h.state.Load() == "back":
		return document(doc.Pages), nil
	case h.state.Load() == "removed":
		return nil, fax.Errorf(fax.Gone, "lost")
	}
	return nil, fax.Errorf(fax.NotFound, "on no reachable node")
}

func (h *holder) unheld(_ context.Context, hashes []string) (absent, silent []string) {
	switch h.state.Load() {
	case "back":
		return nil, nil
	case "removed":
		return hashes, nil
	}
	time.Sleep(10 * time.Second) // a query times out
	return hashes, []string{"north"}
}

func TestFaxWaitsForItsPages(t *testing.T) {
	for outcome, want := range map[string]struct {
		state  fax.State
		within time.Duration
	}{"back": {fax.Done, 20 * time.Second}, "removed": {fax.Undone, time.Hour}} {
		synctest.Test(t, func(t *testing.T) {
			c, h, dir := newCluster(t), &holder{}, t.TempDir()
			start := func() *server {
				return c.openWith("south", true, dir, sends, h.open, func(cfg *Config) { cfg.Unheld = h.unheld })
			}
			s := start()
			c.submit("absent", "5551", 2)
			time.Sleep(time.Hour)
			s.close()
			defer start().close() // a new leader knows only the ledger
			time.Sleep(time.Second)
			c.submit("other", "5551", 1)
			time.Sleep(3 * time.Second)
			if j := c.job("other"); j.State != fax.Done {
				t.Errorf("a later fax to the same number is %s", j.State)
			}
			j := c.job("absent")
			waits := queue.NewView(fax.At(time.Now()), dialplan.New(dialplan.Source{}), nil).Waits(&j)
			if j.State != fax.Queued || j.Tries != 1 || !strings.Contains(waits, "its pages") {
				t.Errorf("%s after %d attempts: %q", j.State, j.Tries, waits)
			}
			h.state.Store(outcome)
			time.Sleep(want.within)
			if j := c.job("absent"); j.State != want.state {
				t.Errorf("the holder is %s, and the fax is %s: %s", outcome, j.State, j.Reason)
			}
		})
	}
}
