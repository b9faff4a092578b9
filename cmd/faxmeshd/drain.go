package main

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

// drainPoll is how often the drain command asks whether the calls have ended.
const drainPoll = 250 * time.Millisecond

func (a *app) drainCommand() *cobra.Command {
	var dir string
	var limit time.Duration
	var noWait bool
	cmd := &cobra.Command{
		Use:   "drain [LINE...]",
		Short: "Take lines out of service once their calls have ended",
		Long: `Take the named lines, or all lines of the running server, out of service. They
start and answer no new calls, and waiting faxes move to other lines. Calls in
progress continue until the time limit and are then hung up. The command waits
for them; interrupting it does not end the drain.

The server keeps serving clients. Its lines stay drained, also after a restart,
until you run faxmeshd resume. Stopping a server drains it without this command.`,
		Example: `  faxmeshd drain --data /var/lib/faxmesh
  faxmeshd drain line2 --limit 30m --data /var/lib/faxmesh`,
		RunE: func(cmd *cobra.Command, args []string) error {
			order := drainOrder(args)
			if limit < 0 {
				return terminal.Usagef("--limit must not be negative")
			}
			if cmd.Flags().Changed("limit") {
				order.Limit = &limit
			}
			return a.drain(cmd.Context(), dir, order, !noWait)
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().DurationVar(&limit, "limit", 0, "hang up calls after this time, such as 10m (default: the setting [NODE] DRAINLIMIT)")
	cmd.Flags().BoolVar(&noWait, "no-wait", false, "return without waiting for the calls to end")
	return cmd
}

func (a *app) drain(ctx context.Context, dir string, order node.DrainOrder, wait bool) error {
	shown := ""
	for method := node.MethodDrain; ; method = node.MethodDrained {
		var drained []fax.LineState
		if err := a.callNode(ctx, dir, method, requestTimeout, order, &drained); err != nil {
			return err
		}
		busy := slices.DeleteFunc(slices.Clone(drained), func(l fax.LineState) bool {
			return !l.InCall() || len(order.Lines) > 0 && !slices.ContainsFunc(order.Lines, func(name string) bool { return fax.OnLine(name, l.Name) })
		})
		if len(busy) == 0 {
			a.showDrained(drained)
			return nil
		}
		if names := lineNames(busy); names != shown {
			a.printLine("draining; still in a call: %s", names)
			shown = names
		}
		if !wait {
			return nil
		}
		if err := pause.For(ctx, drainPoll); err != nil {
			return err
		}
	}
}

func (a *app) resumeCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "resume [LINE...]",
		Short: "Return drained lines to service",
		Long:  `Return the named lines, or all lines of the running server, to service after a drain.`,
		Example: `  faxmeshd resume --data /var/lib/faxmesh
  faxmeshd resume line2 --data /var/lib/faxmesh`,
		RunE: func(cmd *cobra.Command, args []string) error {
			var drained []fax.LineState
			if err := a.callNode(cmd.Context(), dir, node.MethodResume, requestTimeout, drainOrder(args), &drained); err != nil {
				return err
			}
			a.showDrained(drained)
			return nil
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

func drainOrder(lines []string) (order node.DrainOrder) {
	for _, name := range lines {
		order.Lines = append(order.Lines, strings.ToLower(name))
	}
	return order
}

func (a *app) showDrained(drained []fax.LineState) {
	if len(drained) == 0 {
		a.printLine("no line is drained")
		return
	}
	a.printLine("drained: %s", lineNames(drained))
}

// lineNames lists the lines' names, with all channels of a line under one name.
func lineNames(lines []fax.LineState) string {
	names := make([]string, len(lines))
	for i, l := range lines {
		names[i], _, _ = strings.Cut(l.Name, ".")
	}
	return strings.Join(slices.Compact(names), ", ")
}
