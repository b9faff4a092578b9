package backup

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// seriesState is a node's own record of its scheduled backups, in datadir.Backups.
type seriesState struct {
	// Suffix is appended to the name of the series' directory; see StartSeries.
	Suffix string `json:"suffix,omitempty"`
	// Written is the directory of the last backup. If it has vanished, a disk is probably not
	// mounted, and a new backup would land on the disk below the mount point.
	Written string `json:"written,omitempty"`
	// Future is the time of the last backup that was found to be dated in the future. Successors
	// is the number of backups made since.
	Future     time.Time `json:"future,omitzero"`
	Successors int       `json:"successors,omitempty"`
}

// StartSeries gives a node that was restored at the given time a new series of backups, so that it
// never rotates those of the original node, which may still be running. own is the node's
// datadir.Own directory.
func StartSeries(own string, restored time.Time) error {
	return seriesState{Suffix: "-" + restored.UTC().Format(timeLayout)}.write(own)
}

func readSeriesState(own string) (s seriesState, err error) {
	path := filepath.Join(own, datadir.Backups)
	data, err := os.ReadFile(path)
	if own == "" || errors.Is(err, fs.ErrNotExist) {
		return s, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &s)
	}
	if err != nil {
		return s, fmt.Errorf("read %s: %w", path, err)
	}
	return s, nil
}

func (s seriesState) write(own string) error {
	data, err := json.Marshal(s)
	if own == "" || err != nil {
		return err
	}
	return durable.WriteFile(filepath.Join(own, datadir.Backups), data, 0o600)
}

// prepare creates the series' directory before the first backup. It fails if the directory, or the
// folder that should hold it, seems to be on a disk that is not mounted.
func (x *Series) prepare() error {
	if x.stateErr != nil {
		return x.stateErr
	}
	if _, err := os.Stat(filepath.Dir(x.dir)); err != nil {
		return err
	}
	if _, err := os.Stat(x.dir); errors.Is(err, fs.ErrNotExist) && x.state.Written == x.dir {
		return fmt.Errorf("%s, which held the earlier backups, is missing; mount its disk, or create the directory to start on a new one", x.dir)
	}
	if err := durable.MkdirAll(x.dir, 0o700); err != nil || x.state.Written == x.dir {
		return err
	}
	x.state.Written = x.dir
	return x.state.write(x.own)
}

// Remains returns the directory of the node's last scheduled backup, or "" if that holds no files.
func (x *Series) Remains() (dir string) {
	if entries, _ := os.ReadDir(x.state.Written); len(entries) == 0 { // also if it was deleted
		return ""
	}
	return x.state.Written
}

// countSuccessor records that another backup has followed the one dated future, and returns how
// many have.
func (x *Series) countSuccessor(future time.Time) (int, error) {
	if !x.state.Future.Equal(future) {
		x.state.Future, x.state.Successors = future, 0
	}
	x.state.Successors++
	return x.state.Successors, x.state.write(x.own)
}
