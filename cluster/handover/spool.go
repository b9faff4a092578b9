package handover

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"

	"github.com/faxmesh/faxmesh/cluster/blob"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/durable"
)

// takenDir names both the staging directory for this node's spool and, in a former
// directory, a spool that has been copied.
const takenDir = "spool.taken"

// TakeUp finds the directories of this machine's earlier nodes and copies their spooled
// incoming faxes into this node's spool. Call it before the fax lines start. Importing a fax
// twice is harmless. Read errors only become warnings.
func (m *Machine) TakeUp() {
	dirs, err := m.formerDirs(m.formerRoot())
	if err != nil {
		m.cfg.Logger.Error("cannot list the data directories of nodes that formerly ran on this machine; will retry at the next start", "err", err)
		m.setPending(m.formerRoot(), fmt.Sprintf("cannot list the data directories of nodes that formerly ran on this machine; will retry at the next start: %v", err))
	}
	m.dirs = slices.DeleteFunc(dirs, func(dir string) bool {
		err := m.copySpool(dir)
		if err != nil {
			m.cfg.Logger.Error("cannot copy the fax pages received by a node that formerly ran on this machine; will retry at the next start", "directory", dir, "err", err)
			m.setPending(dir, fmt.Sprintf("cannot copy the former node's received pages; will retry at the next start: %v", err))
			return true
		}
		m.setPending(dir, "")
		return false
	})
}

// copySpool copies a retired node's received faxes, re-encrypting them with this node's
// key.
func (m *Machine) copySpool(dir string) error {
	from := filepath.Join(dir, datadir.Spool)
	entries, err := os.ReadDir(from)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	own := filepath.Join(dir, datadir.Own)
	key, err := blob.LoadKey(filepath.Join(own, datadir.DocumentsKey), filepath.Join(own, datadir.Documents), false)
	if err != nil {
		return err
	}
	old := blob.AtRest{Key: key}
	for _, e := range entries {
		if !e.IsDir() {
			continue
		}
		if err := m.copyFax(filepath.Join(from, e.Name()), e.Name(), old); err != nil {
			return err
		}
	}
	return durable.Rename(from, filepath.Join(dir, takenDir))
}

// copyFax atomically adds one received fax to the spool. It copies even a damaged fax, which
// would otherwise block the others; the next spool scan quarantines it.
func (m *Machine) copyFax(srcDir, name string, oldEncryption blob.AtRest) error {
	made, to := filepath.Join(m.cfg.Dir, takenDir), filepath.Join(m.cfg.Dir, datadir.Spool, name)
	if err := os.RemoveAll(made); err != nil {
		return err
	}
	if err := errors.Join(durable.MkdirAll(made, 0o700), durable.MkdirAll(filepath.Dir(to), 0o700)); err != nil {
		return err
	}
	files, err := os.ReadDir(srcDir)
	if err != nil {
		return err
	}
	for _, f := range files {
		data, err := os.ReadFile(filepath.Join(srcDir, f.Name()))
		if errors.Is(err, fs.ErrPermission) {
			return err
		}
		if err != nil {
			m.cfg.Logger.Error("cannot read a fax file received by a node that formerly ran on this machine", "fax", name, "err", err)
			data = nil // keep an empty file, or the earlier pages would pass for a complete fax
		}
		if plain, bad := oldEncryption.Opened(data); bad == nil {
			if data, err = m.cfg.AtRest.Sealed(plain); err != nil {
				return err
			}
		}
		if err := durable.WriteFile(filepath.Join(made, f.Name()), data, 0o600); err != nil {
			return err
		}
	}
	if _, err := os.Stat(to); err == nil {
		return os.RemoveAll(made) // already copied by an interrupted attempt
	}
	return durable.Rename(made, to)
}
