package cluster

import (
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cluster/archive"
	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/test/ground"
)

func initSingleNode(t *testing.T) Options {
	t.Helper()
	opt := Options{Dir: t.TempDir(), Name: "north", PeerListen: "127.0.0.1:0", ClientAddr: "127.0.0.1:1", Admin: create.Administrator{Name: "admin", Hash: "$argon2id$x"}}
	if err := Init(opt.Dir, opt); err != nil {
		t.Fatal(err)
	}
	return opt
}

// A node does not back up to an empty mount point, and its restored copy does not rotate its backups.
func TestBackupSeriesStaysInPlace(t *testing.T) {
	ground.Long(t)
	const passphrase = "a long passphrase"
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	folder, now := t.TempDir(), time.Now()
	backUp := func(opt Options) (string, error) {
		c, err := Open(t.Context(), opt)
		check(err)
		defer c.Close()
		now = now.Add(time.Hour)
		series := c.BackupSeries(folder)
		saved, err := series.Add(t.Context(), now, passphrase, nil)
		if err != nil {
			return "", err
		}
		return saved.Path, series.Rotate(1, saved.Path)
	}
	original := initSingleNode(t)
	path, err := backUp(original)
	check(err)
	dir := filepath.Dir(path)

	f, err := os.Open(path)
	check(err)
	decrypted, err := archive.NewReader(f, passphrase)
	check(err)
	whole := backup.Resolve(decrypted, dir)
	trial := Options{Dir: t.TempDir(), Name: "north", PeerListen: "127.0.0.1:0", PeerAdvertise: "127.0.0.1:9", ClientAddr: "127.0.0.1:1"}
	_, err = create.Restore(t.Context(), whole, trial.Node(), false)
	check(errors.Join(err, whole.Close(), f.Close()))
	_, err = backUp(trial)
	check(err)
	if _, err := os.Stat(path); err != nil {
		t.Errorf("the restored node deleted the original's backup: %v", err)
	}

	check(os.RemoveAll(dir))
	if _, err := backUp(original); err == nil || !strings.Contains(err.Error(), "mount its disk") {
		t.Errorf("backup to an empty mount point: %v", err)
	}
	check(os.Mkdir(dir, 0o700))
	_, err = backUp(original)
	check(err)
}

// The only node of a cluster does not start empty after losing both its ledger and its log.
func TestSingleNodeWithoutState(t *testing.T) {
	opt := initSingleNode(t)
	c, err := Open(t.Context(), opt)
	if err != nil {
		t.Fatal(err)
	}
	waitFor(t, "the member list is saved", func() bool {
		_, err := os.Stat(filepath.Join(opt.Node().Own(), datadir.Members))
		return err == nil
	})
	err = c.Close()
	for _, name := range []string{datadir.Ledger, datadir.Ledger + ".wal", datadir.Log} {
		err = errors.Join(err, os.RemoveAll(filepath.Join(opt.Node().Own(), name)))
	}
	if err != nil {
		t.Fatal(err)
	}
	for range 2 {
		if c, err = Open(t.Context(), opt); err == nil {
			c.Close()
		}
		if err == nil || !strings.Contains(err.Error(), "faxmeshd restore") {
			t.Fatalf("Open: %v", err)
		}
	}
}
