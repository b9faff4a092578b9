package main

import (
	"fmt"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/leave"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/spf13/cobra"
)

func (a *app) removeCommand() *cobra.Command {
	var dir string
	var order leave.RemoveOrder
	cmd := &cobra.Command{
		Use:   "remove NODE",
		Short: "Remove a permanently lost server from the cluster",
		Long: `Remove a server that will not return. Run this on any other running server. The
removed server's certificate is revoked, and the server is notified if it reappears.

Its jobs move to other lines; a job that it was sending fails as "may have
arrived" once that call must have ended. Dial rules that name it are deleted,
and its documents are replicated again from other servers. If it has the only copy
of a document, that document is lost and --force is required. Documents that
were already written off, for example by a recovery, do not count. A server that
the quorum needs cannot be removed, even with --force.

A partitioned server keeps accepting, sending and receiving faxes that the cluster
does not know of. They stay on its disk and are imported when the machine runs
"faxmeshd join --fresh". Do not remove a server that will reconnect: it
synchronizes automatically.

The secrets that the server knew are listed on standard error.`,
		Example: `  faxmeshd remove --data /var/lib/faxmesh south`,
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			order.Node = args[0]
			if err := fax.CheckName("node", order.Node); err != nil {
				return &terminal.Error{Status: terminal.Usage, Err: err}
			}
			var r leave.Removal
			if err := a.callNode(cmd.Context(), dir, leave.MethodRemove, requestTimeout, order, &r); err != nil {
				return err
			}
			a.printLine("node %s is removed", r.Node)
			a.printLine("jobs that it was sending: %d; each waits until its call must have ended, unless it is cancelled or resumed with --anyway", len(r.Jobs))
			a.printLine("dial rules deleted because they named the node: %d", r.Rules)
			if r.Documents > 0 || !r.Checked {
				a.printLine("documents lost: %d%s", r.Documents, map[bool]string{false: " or more"}[r.Checked])
			}
			a.printLine("the cluster is rotating the keys that %s had: users who logged in there and are offline now must log in again", r.Node)
			if r.Silent {
				a.printLine(`
node %[1]s is unreachable. It may hold faxes that the cluster does not know of,
including unsent ones. They are imported when its machine joins again:
  faxmeshd join --fresh --data DATA --name %[1]s --token ... HOST:PORT
If the machine no longer boots but its disk is readable, copy its data directory
to DATA/former/%[1]s on any node and restart that node.`, r.Node)
			}
			// Scripts read standard output and the exit status, so the list changes neither.
			fmt.Fprintf(a.Err, "\nIf %s may be in other hands, change the secrets that it knew (faxmeshd secrets lists them again):\n\n", r.Node)
			if err := a.showSecrets(cmd.Context(), dir, a.Err); err != nil {
				a.Report(program, fmt.Errorf("cannot list the secrets: %w", err))
			}
			return nil
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&order.Force, "force", false, "remove the server even if it is up or has the only copy of documents")
	return cmd
}
