package cluster

import (
	"path/filepath"

	"github.com/faxmesh/faxmesh/cluster/backup"
)

// BackupSeries returns this node's series of scheduled backups in folder. If folder is in the data
// directory, the backups leave space for new faxes.
func (c *Cluster) BackupSeries(folder string) *backup.Series {
	source := c.backups()
	if rel, err := filepath.Rel(c.opt.Dir, folder); err == nil && filepath.IsLocal(rel) {
		source.Fits = c.documents.CanSpare
	}
	return source.StoredSeries(c.opt.Node().Own(), folder)
}
