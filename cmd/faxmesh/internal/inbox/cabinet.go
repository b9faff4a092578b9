package inbox

import (
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) drawersCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "drawers",
		Short: "Count the faxes in each drawer: Received, Pending, Sent and Failed",
		Long: `Show the number of faxes, total and unread, in each drawer: your own, your
departments' and, with the necessary rights, everyone's.`,
		Example: "  faxmesh drawers\n  faxmesh drawers --json",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				counts, err := c.Counts(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(counts))
				}
				var rows [][]string
				for _, n := range counts {
					rows = append(rows, []string{cabinetName(n), string(n.Drawer), strconv.Itoa(n.Total), strconv.Itoa(n.Unseen)})
				}
				return a.Table("No drawers.", "CABINET DRAWER FAXES UNREAD", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) markCommand() *cobra.Command {
	var seen, unseen bool
	cmd := &cobra.Command{
		Use:               "mark --seen|--unseen FAX...",
		ValidArgsFunction: a.CompleteFaxes,
		Short:             "Mark faxes as read or unread",
		Long: `Mark faxes as read (--seen) or unread (--unseen), for yourself only. Viewing a fax
marks it as read; a fax that moves to another drawer becomes unread again. FAX may
be "latest", the newest received fax.`,
		Example: "  faxmesh mark --seen 01hq2v 01hq2w\n  faxmesh mark --unseen 01hq2v",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if seen == unseen {
				return terminal.Usagef("give either --seen or --unseen")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				for i := range args {
					if err := resolveLatest(cmd.Context(), c, &args[i]); err != nil {
						return err
					}
				}
				return c.Mark(cmd.Context(), args, seen)
			})
		},
	}
	cmd.Flags().BoolVar(&seen, "seen", false, "mark as read")
	cmd.Flags().BoolVar(&unseen, "unseen", false, "mark as unread")
	return cmd
}

func (a *app) unassignCommand() *cobra.Command {
	var departments []string
	cmd := &cobra.Command{
		Use:               "unassign FAX ACCOUNT...",
		ValidArgsFunction: a.CompleteReceived,
		Short:             "Unassign a received fax from accounts or departments",
		Long: `Unassign a received fax from accounts or departments. Requires the assign right, or
supervising its department. Any member can take it back from an outsider, who also
loses its parts. FAX may be "latest", the newest received fax.`,
		Example: "  faxmesh unassign 01hq2v reception\n  faxmesh unassign 01hq2v --department wards",
		Args:    cobra.RangeArgs(1, 1+fax.MaxAssign),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 1 && len(departments) == 0 {
				return terminal.Usagef("no account or --department given; specify who should lose access to the fax")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				if err := c.Withdraw(cmd.Context(), args[0], args[1:], departments); err != nil {
					return err
				}
				a.PrintLine("fax %s is no longer assigned to %s", terminal.Clean(args[0]), terminal.Clean(strings.Join(append(args[1:len(args):len(args)], departments...), ", ")))
				return nil
			})
		},
	}
	cmd.Flags().StringSliceVar(&departments, "department", nil, "departments to unassign the fax from")
	return cmd
}

func (a *app) commentCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:               "comment FAX [TEXT]",
		ValidArgsFunction: a.CompleteFaxes,
		Short:             "Comment on a fax, or show its comments",
		Long: `Add a comment to a fax, or without TEXT show its comments. Everyone who can see the
fax can read them, and its owner or assignees are notified. FAX may be "latest",
the newest received fax.`,
		Example: "  faxmesh comment 01hq2v \"called back, original is in the post\"\n  faxmesh comment 01hq2v",
		Args:    cobra.RangeArgs(1, 2),
		RunE: func(cmd *cobra.Command, args []string) error {
			if len(args) == 2 && len(args[1]) > fax.MaxComment {
				return terminal.Usagef("the comment is %d bytes long; at most %d are allowed", len(args[1]), fax.MaxComment)
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				if len(args) == 2 {
					return c.Comment(cmd.Context(), args[0], args[1])
				}
				list, err := c.Comments(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(list))
				}
				for _, c := range list {
					a.PrintLine("%s  %s: %s", cli.FormatTime(c.At), terminal.Clean(c.By), terminal.Clean(c.Text))
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func markUnread(text string, unseen bool) string {
	if unseen {
		return text + " (new)"
	}
	return text
}
