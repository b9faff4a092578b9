package admin

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) retentionCommand() *cobra.Command {
	set := a.retentionChangeCommand(&cobra.Command{Use: "set DAYS|forever", Short: "Set how long faxes are kept", Args: cobra.ExactArgs(1)})
	remove := a.retentionChangeCommand(&cobra.Command{Use: "remove", Short: "Remove a rule; a department then follows the cluster's rule", Args: cobra.NoArgs})
	release := a.ForEachArg(&cobra.Command{Use: "release FAX...", Short: "Release retention holds"}, "released the hold on fax %s", (*clientlib.Client).DropRetentionHold)
	return terminal.Group(&cobra.Command{
		Use:   "retention",
		Short: "Delete faxes automatically after a number of days",
		Long: `Delete faxes automatically, a number of days after they were received or their
job ended. Without rules, all faxes are kept forever. A department's rule replaces
the cluster's rule for its faxes; a fax in several departments is kept for the
longest of their periods.

A hold protects a fax from retention and from deletion by users. Each deletion is
added to the activity record and cannot be undone.`,
		Example: `  faxmesh admin retention set 90 --dry-run
  faxmesh admin retention set 3650 --department records
  faxmesh admin retention hold 01hq2v --reason "case 2291"`,
	}, a.retentionListCommand(), set, remove, a.retentionHoldCommand(), a.retentionHoldsCommand(), release)
}

func (a *app) retentionListCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List retention rules", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				rules, err := c.RetentionRules(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(rules))
				}
				var rows [][]string
				for _, r := range rules {
					scope := retentionScope(r.Department)
					if r.Former {
						scope += " (deleted)"
					}
					rows = append(rows, []string{scope, r.Period(), r.By, cli.FormatTime(r.At)})
				}
				return a.Table("No retention rules: all faxes are kept forever.", "APPLIES-TO KEEP SET-BY SET-AT", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func retentionScope(department string) string {
	if department == "" {
		return "the cluster"
	}
	return "department " + terminal.Clean(department)
}

type retentionFlags struct {
	change              fax.RetentionChange
	dryRun, yes, asJSON bool
}

// retentionChangeCommand adds flags and a RunE function to cmd. When run with an argument, the
// command sets a retention rule; without one, it removes the rule.
func (a *app) retentionChangeCommand(cmd *cobra.Command) *cobra.Command {
	var f retentionFlags
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if cmd.Flags().Changed("department") && f.change.Department == "" {
			return terminal.Usagef("--department is empty; omit it to change the cluster's rule")
		}
		if f.change.Remove = len(args) == 0; !f.change.Remove && args[0] != "forever" {
			days, err := strconv.Atoi(strings.TrimSuffix(args[0], "d"))
			if err != nil || days < 1 || days > fax.MaxRetentionDays {
				return terminal.Usagef(`%q is not a retention period; give 1 to %d days, or "forever"`, args[0], fax.MaxRetentionDays)
			}
			f.change.Days = days
		}
		return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.changeRetention(cmd.Context(), c, f) })
	}
	cmd.Flags().StringVar(&f.change.Department, "department", "", "change this department's rule instead of the cluster's")
	cmd.Flags().BoolVar(&f.dryRun, "dry-run", false, "show which faxes would be deleted, and change nothing")
	cmd.Flags().BoolVarP(&f.yes, "yes", "y", false, "make the change even if faxes are then due for deletion")
	cmd.Flags().BoolVar(&f.asJSON, "json", false, "print the faxes that are due for deletion as JSON")
	return cmd
}

func (a *app) changeRetention(ctx context.Context, c *clientlib.Client, f retentionFlags) error {
	p, err := c.PreviewRetention(ctx, &f.change)
	if err != nil {
		return err
	}
	due := fmt.Sprintf("%d received and %d outgoing faxes (%d KiB)", p.Received, p.Outgoing, (p.Bytes+1023)>>10)
	if !f.dryRun {
		if len(p.Faxes) > 0 && !f.yes {
			return fmt.Errorf("nothing was changed, because %s would be deleted for good; review them with --dry-run, then add --yes", due)
		}
		if err := c.SetRetention(ctx, f.change); err != nil {
			return err
		}
	}
	switch scope := retentionScope(f.change.Department); {
	case f.asJSON:
		p.Faxes = cli.OrEmpty(p.Faxes)
		return a.JSON(p)
	case f.dryRun:
		a.PrintLine("would delete %s; holds protect %d more", due, p.Held)
		return a.printExpired(p)
	case f.change.Remove:
		a.PrintLine("removed the retention rule of %s", scope)
	default:
		a.PrintLine("retention period of %s: %s", scope, fax.RetentionRule{Days: f.change.Days}.Period())
	}
	if len(p.Faxes) > 0 {
		a.PrintLine("%s will be deleted within an hour", due)
	}
	return nil
}

func (a *app) printExpired(p fax.RetentionPreview) error {
	var rows [][]string
	for _, f := range p.Faxes {
		direction := "outgoing"
		if f.Received {
			direction = "received"
		}
		owner, reason := cmp.Or(f.Owners, "nobody"), expiryReason(f)
		if !a.Lively() && reason != "" { // scripts take the rest of a line as the time
			a.Warn(fmt.Errorf("%s belongs to %s: %s", f.ID, owner, reason))
		}
		if !a.Lively() || reason == "" {
			owner, reason = "", ""
		}
		rows = append(rows, []string{f.ID, direction, cli.FormatTime(f.At), owner, reason})
	}
	if err := a.TableWithOptional("No fax is due for deletion.", "FAX DIRECTION ENDED", "OWNER REASON", rows); err != nil {
		return err
	}
	if more := p.Received + p.Outgoing - len(rows); more > 0 {
		a.PrintLine("and %d more", more)
	}
	return nil
}

// expiryReason names the rule that f has outlived. It returns "" if the node is too old to tell.
func expiryReason(f fax.ExpiredFax) string {
	if f.Days == 0 {
		return ""
	}
	return fmt.Sprintf("%s keeps faxes for %s", cmp.Or(f.Rule, "the cluster"), fax.RetentionRule{Days: f.Days}.Period())
}

func (a *app) retentionHoldCommand() *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use: "hold FAX...", Short: "Protect faxes, including multi-recipient faxes, from deletion", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				for _, id := range args {
					if err := c.PutRetentionHold(cmd.Context(), id, reason); err != nil {
						return err
					}
					a.PrintLine("fax %s is protected from deletion", terminal.Clean(id))
				}
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason for the hold, shown in the list of holds and the activity record")
	return cmd
}

func (a *app) retentionHoldsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "holds", Short: "List the faxes that are protected from deletion", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				holds, err := c.RetentionHolds(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(holds))
				}
				var rows [][]string
				for _, h := range holds {
					rows = append(rows, []string{h.Fax, h.By, cli.FormatTime(h.At), h.Why})
				}
				return a.Table("No fax is under a retention hold.", "FAX SET-BY SET-AT REASON", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
