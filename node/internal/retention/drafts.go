package retention

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/chore"
)

// DraftClock protects drafts from a wrong date. The ledger's retention clock cannot, because it
// runs only while a retention rule exists. Each node therefore records its own date in a file.
// After a jump of more than ledger.MaxRetentionJump, all drafts count their age from the jump.
type DraftClock struct {
	Path string
}

// dates is the content of a DraftClock's file.
type dates struct {
	Seen   fax.Millis `json:"seen"`   // the date at the last observation
	Jumped fax.Millis `json:"jumped"` // the first date after the last jump; 0 if there was none
}

// Observe records the date now, and reports whether drafts may expire by it. It must be called
// at the start and at least daily, also while the node is not the leader.
func (c DraftClock) Observe(now fax.Millis) (trusted bool, err error) {
	d := dates{Seen: now}
	data, err := os.ReadFile(c.Path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return false, fmt.Errorf("cannot read the last known date: %w", err)
	}
	if err == nil && json.Unmarshal(data, &d) != nil || max(now-d.Seen, d.Seen-now) > ledger.MaxRetentionJump {
		d.Jumped = now
	}
	d.Seen = now
	if data, err = json.Marshal(d); err == nil {
		err = durable.WriteFile(c.Path, data, 0o600)
	}
	if err != nil {
		return false, fmt.Errorf("cannot record the date: %w", err)
	}
	return d.Jumped == 0 || now.Time().Sub(d.Jumped.Time()) > fax.DraftLife, nil
}

const (
	DraftInterval       = 10 * time.Minute // between the steps of DraftChore
	maxDraftClockOffset = time.Hour        // from the other nodes, as for retention
)

// DraftChore records the date in dir, the node's directory, and on the leader deletes expired drafts.
func (c Config) DraftChore(dir string) chore.Chore {
	clock, first := DraftClock{Path: filepath.Join(dir, "date.json")}, true
	step := func(ctx context.Context) error {
		now := fax.At(time.Now())
		trusted, err := clock.Observe(now)
		if trusted && !first { // at the start, the clocks have not been compared
			err = c.expireDrafts(ctx, now)
		}
		first = false
		return err
	}
	return chore.Chore{Name: "delete-expired-drafts", First: chore.AtOnce, Every: DraftInterval, Retry: time.Minute, Step: step}
}

func (c Config) expireDrafts(ctx context.Context, now fax.Millis) error {
	if off := time.Duration(c.Clock().Off) * time.Millisecond; !c.Leads() || off.Abs() >= maxDraftClockOffset {
		return nil
	}
	drops, err := c.Ledger.ExpiredDrafts(now)
	for i := 0; err == nil && i < len(drops); i++ {
		_, err = c.Propose(ctx, drops[i])
	}
	return err
}
