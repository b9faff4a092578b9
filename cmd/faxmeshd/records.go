package main

import (
	"fmt"
	"log/slog"

	"github.com/faxmesh/faxmesh/cluster/handover"
	"github.com/faxmesh/faxmesh/cluster/island"
	"github.com/spf13/cobra"
)

func (a *app) recordsCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "records",
		Short: "Print the changes on a stopped server that have not reached the cluster",
		Long: `Print the changes that a server made without quorum and that the cluster has not
received, as JSON lines: faxes submitted, sent and received, assignments and
logouts. The server must be stopped. This command changes nothing.

A server sends these changes to the cluster automatically when it reconnects. If
it was removed in the meantime, it sends them after "faxmeshd join --fresh".`,
		Example: `  faxmeshd records --data /var/lib/faxmesh > alone.jsonl
  faxmeshd records --data /var/lib/faxmesh | jq -r 'select(.command == "Submit") | .content.Job.number'`,
		Args: cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error { return a.records(dir) },
	}
	dataFlag(cmd, &dir)
	cmd.Flags().Bool("json", true, "print JSON lines, the only format")
	return cmd
}

func (a *app) records(dir string) error {
	if err := requireData(dir); err != nil {
		return err
	}
	unlock, err := lockData(dir)
	if err != nil {
		return err
	}
	defer unlock()
	n, err := island.Records(dir, a.Out, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	if h, ok := handover.Read(dir); ok {
		fmt.Fprintf(a.Err, "these changes were imported into the cluster on %s by node %s\n", formatTime(h.At), h.By)
	} else if n == 0 {
		fmt.Fprintln(a.Err, "this node has no unsynchronized changes")
	}
	return nil
}
