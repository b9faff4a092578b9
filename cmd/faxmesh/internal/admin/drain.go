package admin

import (
	"context"
	"math"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) drainCommand() *cobra.Command {
	var limit time.Duration
	cmd := &cobra.Command{
		Use:   "drain NODE [LINE...]",
		Short: "Take a server's lines out of service once their calls have ended",
		Long: `Take the named lines, or all lines of a server, out of service until they are
resumed. They start and answer no new calls, and waiting faxes move to other
lines. Calls in progress continue until the time limit and are then hung up.`,
		Example: `  faxmesh admin drain north
  faxmesh admin drain north line2 --limit 30m`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if cmd.Flags().Changed("limit") && limit <= 0 {
				return terminal.Usagef("--limit must be positive, such as 10m")
			}
			return a.drain(cmd.Context(), fax.Drain{Node: args[0], Lines: args[1:], Seconds: int(math.Ceil(limit.Seconds()))},
				"draining; faxmesh admin nodes shows when the calls have ended")
		},
	}
	cmd.Flags().DurationVar(&limit, "limit", 0, "hang up calls after this time, such as 10m (default: the server's setting DRAINLIMIT)")
	return cmd
}

func (a *app) resumeLinesCommand() *cobra.Command {
	return &cobra.Command{
		Use:     "resume NODE [LINE...]",
		Short:   "Return a server's drained lines to service",
		Example: `  faxmesh admin resume north`,
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.drain(cmd.Context(), fax.Drain{Node: args[0], Lines: args[1:], Resume: true}, "resumed")
		},
	}
}

// drain submits d and prints the confirmation.
func (a *app) drain(ctx context.Context, d fax.Drain, confirmation string) error {
	return a.WithClient(ctx, func(c *clientlib.Client) error {
		if err := c.Drain(ctx, d); err != nil {
			return err
		}
		a.PrintLine("%s", confirmation)
		return nil
	})
}
