package node

import (
	"context"
	"sync"

	"github.com/faxmesh/faxmesh/node/internal/autobackup"
)

// Backups configures scheduled backups. [autobackup.Settings] describes the fields.
type Backups autobackup.Settings

func (n *Node) openBackups() {
	n.follow(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
		n.backups.Start(ctx, (*autobackup.Settings)(cfg.Backups), cfg.Digests["BACKUP"], tasks)
	}, "BACKUP")
	n.backups.ServeList()
}
