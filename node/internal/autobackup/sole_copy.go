package autobackup

import (
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/pause"
)

const diskCheckInterval = 10 * time.Second

var soleCopy = fax.DeclareMessage("sole-copy",
	"all data is on one disk, because there is no second server and no backup on another disk; "+
		"choose a backup passphrase and run faxmeshd backup-folder, or add a server")

// WatchDisk reports a fault while this node is the only member and its backup folder is not on another disk
// than the data directory dir. It returns when ctx is done, unless the folder's network share hangs.
func (s *Service) WatchDisk(ctx context.Context, dir string) {
	for ; ctx.Err() == nil; _ = pause.For(ctx, diskCheckInterval) {
		r := s.current.Load()
		if len(s.Cluster.Members()) > 1 || r != nil && diskspace.Separate(dir, r.settings.Folder) {
			s.Conditions.Clear(fax.AlarmBackup, fax.SoleCopySubject)
		} else {
			s.Conditions.Raise(fax.AlarmBackup, fax.SoleCopySubject, soleCopy.With().String())
		}
	}
}
