package datadir

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/durable"
	"github.com/faxmesh/faxmesh/cluster/peer"
)

// leftovers lists the entries outside Own that a new node would mistake for its own data.
var leftovers = [...]string{Spool, "uploads", "scratch", "calls", "stations.json"}

// Retire moves an old node's data, and extraPaths (relative to dir), into a new subdirectory
// of dir/Former. It returns that subdirectory, or "" if there was nothing to move. It deletes
// nothing. If the machine rejoins the same cluster, the new node imports the old node's
// unreplicated data. An interrupted Retire can be repeated and continues in the same
// subdirectory.
func Retire(dir string, extraPaths ...string) (string, error) {
	names := append(append(leftovers[:len(leftovers):len(leftovers)], New), extraPaths...)
	var present []string
	for _, name := range append(names, Own) {
		_, err := os.Lstat(filepath.Join(dir, name))
		if err == nil {
			present = append(present, name)
		} else if !errors.Is(err, fs.ErrNotExist) {
			return "", fmt.Errorf("cannot inspect the data directory: %w", err)
		}
	}
	if len(present) == 0 {
		return "", nil
	}
	to, err := unfinished(dir, present)
	if err == nil && to == "" {
		to, err = formerPath(dir, time.Now())
	}
	if err != nil {
		return "", err
	}
	for _, name := range present {
		if err := durable.MkdirAll(filepath.Dir(filepath.Join(to, name)), 0o700); err != nil {
			return to, err
		}
		if err := durable.Rename(filepath.Join(dir, name), filepath.Join(to, name)); err != nil {
			return to, fmt.Errorf("cannot move the old data to %s: %w", to, err)
		}
	}
	return to, nil
}

// Supersede prepares a subdirectory of dir/Former for a ledger that the node is about to give up,
// and returns its name.
func Supersede(dir string, id *peer.Identity) (string, error) {
	to, err := formerPath(dir, time.Now())
	if err != nil {
		return "", err
	}
	keys := filepath.Join(to, Own, Identity)
	if err := durable.MkdirAll(keys, 0o700); err != nil {
		return "", err
	}
	if err := Stop(to, Stopped{At: fax.At(time.Now()), Reason: "this ledger was superseded by that of another node", Unsound: true, Superseded: true}); err != nil {
		return "", err
	}
	return filepath.Base(to), id.Save(keys)
}

// unfinished returns the destination directory of an interrupted Retire, or "". The files in
// toMove must go there too, so that received pages stay with their decryption keys.
func unfinished(dir string, toMove []string) (string, error) {
	entries, err := os.ReadDir(filepath.Join(dir, Former))
	if errors.Is(err, fs.ErrNotExist) {
		return "", nil
	}
	if err != nil {
		return "", fmt.Errorf("cannot list the data directories of nodes that formerly ran on this machine: %w", err)
	}
	for _, e := range slices.Backward(entries) {
		path := filepath.Join(dir, Former, e.Name())
		has := func(name string) bool {
			_, err := os.Lstat(filepath.Join(path, name))
			return !errors.Is(err, fs.ErrNotExist)
		}
		if made, _, _ := strings.Cut(e.Name(), "-"); !e.IsDir() || !isTime(made) || has(Own) || slices.ContainsFunc(toMove, has) {
			continue
		}
		return path, nil
	}
	return "", nil
}

// formerTime is the time layout that names retired directories.
const formerTime = "20060102T150405"

func isTime(name string) bool {
	_, err := time.Parse(formerTime, name)
	return err == nil
}

// formerPath creates a timestamped directory for a retired node's data.
func formerPath(dir string, now time.Time) (string, error) {
	if err := durable.MkdirAll(filepath.Join(dir, Former), 0o700); err != nil {
		return "", err
	}
	base := filepath.Join(dir, Former, now.UTC().Format(formerTime))
	for i := 0; ; i++ {
		path := base
		if i > 0 {
			path = fmt.Sprintf("%s-%d", base, i)
		}
		err := os.Mkdir(path, 0o700)
		if errors.Is(err, fs.ErrExist) {
			continue
		}
		if err != nil {
			return "", fmt.Errorf("cannot create a directory for the old data: %w", err)
		}
		return path, durable.SyncDir(filepath.Dir(path))
	}
}
