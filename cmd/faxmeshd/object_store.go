package main

import (
	"context"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cluster/backup"
	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/node"
)

func (a *app) adoptStoreCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "adopt-store",
		Short: "Let a restored cluster write to its object store",
		Long: `After a restore, recovery or rollback, a cluster only reads its object store,
because the original cluster may still use it. This command lets it archive and
delete again. It also recreates the cluster's folder if the bucket has lost it.

Never run it on a trial restore: deleting a fax there would then delete the live
cluster's pages.`,
		Example: "  faxmeshd adopt-store",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := a.callNode(cmd.Context(), dir, node.MethodAdoptStore, time.Minute, nil, nil); err != nil {
				return err
			}
			a.printLine("this cluster now owns its folder in the object store; check it with faxmeshd missing --archived")
			return nil
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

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
