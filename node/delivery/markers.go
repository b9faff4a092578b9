package delivery

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// MarksKept is how long marker files are kept. It exceeds the time for which a partitioned
// node can still report their faxes.
const MarksKept = 60 * 24 * time.Hour

// Suffixes of the marker files for a started and a completed delivery. The second file
// holds the receiver's response. The names are a stored format.
const (
	begun    = ".begun"
	done     = ".printed"
	doubtful = ".uncertain" // an attempt has failed with an Uncertain error
)

func (r *Runner) markerPath(d ledger.Delivery) string {
	sum := sha256.Sum256([]byte(d.Key()))
	return filepath.Join(r.cfg.Dir, hex.EncodeToString(sum[:16]))
}

func (r *Runner) wasDone(d ledger.Delivery) (response string, ok bool) {
	b, err := os.ReadFile(r.markerPath(d) + done)
	return string(b), err == nil
}

func (r *Runner) wasBegun(d ledger.Delivery) bool {
	_, err := os.Stat(r.markerPath(d) + begun)
	return err == nil
}

// mayHaveMade reports whether an attempt at this node may have reached the receiver.
func (r *Runner) mayHaveMade(d ledger.Delivery) bool {
	return slices.ContainsFunc([]string{begun, done, doubtful}, func(suffix string) bool {
		_, err := os.Stat(r.markerPath(d) + suffix)
		return !errors.Is(err, fs.ErrNotExist)
	})
}

func (r *Runner) markDone(d ledger.Delivery, response string) {
	err := durable.WriteFile(r.markerPath(d)+done, []byte(response), 0o600)
	if err == nil {
		err = os.Remove(r.markerPath(d) + begun)
	}
	if err != nil {
		r.cfg.Log.Error("cannot write the file that marks a delivery as done; the delivery may be repeated after a restart", "fax", d.Fax(), "err", err)
	}
}

func (r *Runner) pruneMarkers() {
	entries, err := os.ReadDir(r.cfg.Dir)
	for _, e := range entries {
		info, fault := e.Info()
		if fault == nil && time.Since(info.ModTime()) > MarksKept {
			fault = os.Remove(filepath.Join(r.cfg.Dir, e.Name()))
		}
		if fault != nil && !errors.Is(fault, fs.ErrNotExist) {
			err = errors.Join(err, fault)
		}
	}
	if err != nil {
		r.cfg.Log.Warn("cannot remove old files that mark deliveries as done", "err", err)
	}
}
