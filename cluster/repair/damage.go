// Package repair detects corruption of a node's ledger or Raft log and repairs it from the
// other nodes.
package repair

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// A node whose ledger or log is corrupt stops serving immediately. The damage is recorded
// in a file, and Heal repairs it at the next start.

// damageFile, next to the ledger, records which files are corrupt.
const damageFile = "damaged.json"

// damage records which files are corrupt and when recent repairs took place.
type damage struct {
	Ledger bool         `json:"ledger"`
	Log    bool         `json:"log"` // the Raft log
	Why    string       `json:"why"`
	Healed []fax.Millis `json:"healed"` // times of recent repairs
}

func readDamage(dir string) (d damage, err error) {
	data, err := os.ReadFile(filepath.Join(dir, damageFile))
	if errors.Is(err, fs.ErrNotExist) {
		return d, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &d)
	}
	if err != nil {
		return d, fmt.Errorf("cannot read the list of damaged files: %w", err)
	}
	return d, nil
}

func (d damage) write(dir string) error {
	data, err := json.Marshal(d)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, damageFile), data, 0o600)
}

// Note records which file is corrupt (the ledger or the Raft log), so that Heal can repair it.
// It does nothing unless cause reports corruption. l is nil if the ledger could not be opened.
func Note(node datadir.Node, l *ledger.Ledger, cause error) error {
	if !errors.Is(cause, durable.ErrDamaged) {
		return nil
	}
	d, err := readDamage(node.Own())
	if err != nil {
		return err
	}
	if d.Why = cause.Error(); l == nil || l.Damage() != nil || errors.Is(cause, consensus.ErrState) {
		d.Ledger = true
	} else {
		d.Log = true
	}
	node.Logger.Error("a data file is damaged; it will be replaced at the next start", "ledger", d.Ledger, "log", d.Log, "err", cause)
	return d.write(node.Own())
}

func (d damage) recent(now time.Time) (times []fax.Millis) {
	for _, at := range d.Healed {
		if now.Sub(at.Time()) < 24*time.Hour {
			times = append(times, at)
		}
	}
	return times
}
