package consensus

import (
	"context"
	"os"
	"path/filepath"
	"time"

	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const (
	probeFile     = "probe"
	probeInterval = time.Second
	// probeTimeout is shorter than followerDiskTimeout, because a probe writes only one byte.
	probeTimeout = 5 * time.Second
)

// ProbeDisks writes to the disks of dirs in turn while needed returns true, until ctx is done. A probe
// that hangs stalls the node, and one that fails stops it. Raft alone would notice neither, because it
// has nothing to write while submissions wait for their documents.
func (n *Node) ProbeDisks(ctx context.Context, needed func() bool, dirs ...string) {
	watch := &guard{
		fence:       n.fence,
		timeout:     func() time.Duration { return probeTimeout + n.Slack() },
		closing:     ctx.Done(),
		beforeWrite: n.cfg.BeforeWrite,
	}
	files := map[string]*os.File{} // they stay open, so that a lack of descriptors or inodes fails no probe
	for turn := 0; pause.For(ctx, probeInterval) == nil; turn++ {
		if !needed() {
			continue
		}
		path := filepath.Join(dirs[turn%len(dirs)], probeFile)
		_ = watch.do("test the disk", diskspace.IsFull, watch.hooked(func() error { return probe(files, path) })) // the guard acts on it
	}
	if watch.abandoned.Load() == 0 {
		for _, f := range files {
			f.Close()
		}
	}
}

// probe makes a synced write to the file at path, which it first adds to files if necessary.
func probe(files map[string]*os.File, path string) error {
	if files[path] == nil {
		f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE, 0o600)
		if err != nil {
			return nil // the next probe tries again
		}
		files[path] = f
		_ = os.Remove(path) // Windows keeps it
	}
	if _, err := files[path].WriteAt([]byte{0}, 0); err != nil {
		return err
	}
	return files[path].Sync()
}
