package node

import (
	"context"
	"sync"

	"github.com/faxmesh/faxmesh/node/internal/bookmirror"
)

// Directory configures an LDAP directory that is mirrored into a shared address book.
// [bookmirror.Directory] describes the fields.
type Directory bookmirror.Directory

// openDirectory copies the directory into a shared address book while that is configured.
func (n *Node) openDirectory() {
	n.mirror = bookmirror.New(bookmirror.Config{
		Cluster: n.cluster,
		Changed: n.desk.RoamingChanged,
		Problem: func() string { return n.signOn.Load().Problem() },
		Tasks:   n.tasks,
		Log:     n.log,
	})
	n.follow(func(ctx context.Context, cfg *Config, tasks *sync.WaitGroup) {
		n.mirror.Start(ctx, (*bookmirror.Directory)(cfg.Directory), cfg.Place.Country, cfg.Digests["DIRECTORY"], tasks)
	}, "DIRECTORY", "TELEPHONE")
}
