package main

import (
	"context"

	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/node"
)

// verifyStore makes a node read all archived documents.
func verifyStore(ctx context.Context, running *control.Control) error {
	for cursor := ""; ; {
		if err := running.Call(ctx, node.MethodVerifyStore, cursor, &cursor); err != nil || cursor == "" {
			return err
		}
	}
}

// printArchived says whether a backup holds the documents that were in the object store.
func (a *app) printArchived(r backup.Result) {
	switch {
	case r.Archived == 0:
	case r.ArchivedIncluded && r.Lost+r.Unreadable > 0:
		a.printLine("the backup includes those of the %d documents in the object store that could be read", r.Archived)
	case r.ArchivedIncluded:
		a.printLine("the backup includes the %d documents in the object store", r.Archived)
	default:
		a.printLine("the backup does not include the %d documents in the object store; backup --archived includes them", r.Archived)
	}
}
