package datadir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// Stopped records that a node has been stopped permanently and must not restart from its
// data directory.
type Stopped struct {
	At     fax.Millis `json:"at"`
	Reason string     `json:"reason"` // the cause and the remedy
	// Unsound means that the node's ledger has diverged, so its waiting faxes are handed over held.
	Unsound bool `json:"unsound,omitempty"`
	// Superseded means that the directory has only a ledger, which a member has given up.
	Superseded bool `json:"superseded,omitempty"`
}

func (s Stopped) Error() string {
	return fmt.Sprintf("%s (since %s)", s.Reason, s.At.Time().Format("2006-01-02 15:04 MST"))
}

// Stop marks the node in dir as permanently stopped.
func Stop(dir string, s Stopped) error {
	data, err := json.Marshal(s)
	if err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(dir, Own, stoppedFile), data, 0o600)
}

// ClearStop undoes Stop, so that the node in dir can start again.
func ClearStop(dir string) error {
	own := filepath.Join(dir, Own)
	return errors.Join(os.Remove(filepath.Join(own, stoppedFile)), durable.SyncDir(own))
}

// ReadStopped reports whether the node in dir is permanently stopped, and why.
func ReadStopped(dir string) (s Stopped, ok bool, err error) {
	data, err := os.ReadFile(filepath.Join(dir, Own, stoppedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return s, false, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &s)
	}
	if err != nil {
		return s, false, fmt.Errorf("cannot read the file that records why this node was stopped: %w", err)
	}
	return s, true, nil
}

func checkNotStopped(dir string) error {
	s, ok, err := ReadStopped(dir)
	if err != nil || !ok {
		return err
	}
	return fax.Errorf(fax.Conflict, "%v", s)
}

// HasLeft reports whether the node in dir has left its cluster or was otherwise stopped
// permanently.
func HasLeft(dir string) (bool, error) {
	_, err := os.Stat(filepath.Join(dir, Own, stoppedFile))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}
