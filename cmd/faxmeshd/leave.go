package main

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/spf13/cobra"
)

// Timing of the commands that change cluster membership.
const (
	leavePollInterval = 500 * time.Millisecond // between progress requests
	requestTimeout    = 30 * time.Second       // for one request
	leaveTimeout      = 10 * time.Minute       // for leave without --when-done
)

func (a *app) leaveCommand() *cobra.Command {
	var dir string
	var order leave.Order
	cmd := &cobra.Command{
		Use:   "leave",
		Short: "Remove this server from its cluster gracefully",
		Long: `Remove this running server from its cluster. The server stops accepting work, copies
its documents to other servers, transfers its vote and leadership, and exits.
Queued jobs are sent by the other servers. Dial rules that name the server are
deleted.

The server refuses to leave while calls are in progress, or if it has the only
copy of a document and no other server can store it.

Leaving revokes the server's certificate. To use the machine again, run
"faxmeshd join --fresh", which also imports anything that --force left behind.`,
		Example: `  faxmeshd leave --data /var/lib/faxmesh
  faxmeshd leave --data south --when-done`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.leave(cmd.Context(), dir, order) },
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&order.WhenDone, "when-done", false, "wait for calls and document copies to finish, without a timeout")
	cmd.Flags().BoolVar(&order.Force, "force", false, "leave now: hang up calls and abandon documents that have no other copy")
	cmd.MarkFlagsMutuallyExclusive("when-done", "force")
	return cmd
}

func (a *app) leave(ctx context.Context, dir string, order leave.Order) error {
	if !order.WhenDone {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, leaveTimeout)
		defer cancel()
	}
	var printed []string
	asked := false
	for {
		var p leave.Progress
		err := a.callNode(ctx, dir, leave.Method, requestTimeout, order, &p)
		switch {
		case err != nil && asked && a.hasLeft(dir), err == nil && p.Done:
			a.printLine("the node has left the cluster and is exiting; you can keep or delete %s", dir)
			return nil
		case err != nil && ctx.Err() != nil:
			return errors.New("the node has not left yet and is still trying to leave the cluster; check faxmeshd status, or stop the node to cancel")
		case err != nil:
			return err
		case p.Error != "":
			return errors.New(p.Error)
		}
		asked = true
		if !slices.Equal(printed, p.Waits) {
			printed = p.Waits
			a.printLine("waiting for: %s", strings.Join(printed, ", "))
		}
		select {
		case <-time.After(leavePollInterval):
		case <-ctx.Done():
		}
	}
}

// hasLeft reports whether the data directory records that the node left its cluster.
func (a *app) hasLeft(dir string) bool {
	left, err := datadir.HasLeft(dir)
	return err == nil && left
}
