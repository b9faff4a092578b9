package inbox

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) rotateCommand() *cobra.Command {
	var ranges string
	cmd := &cobra.Command{
		Use:   "rotate FAX DEGREES",
		Short: "Set the angle at which a received fax is shown",
		Long: `Set the angle at which everybody sees a received fax, in the web client and in PDF
files. DEGREES is 0, 90, 180 or 270, clockwise from the page as received, so 0
undoes a rotation. The original is not altered. FAX may be "latest", the newest
received fax.`,
		Example: `  faxmesh rotate latest 180
  faxmesh rotate 01hq2v 90 --pages 2,4-5`,
		Args: cobra.ExactArgs(2), ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			degrees, err := strconv.Atoi(args[1])
			if err != nil || !slices.Contains([]int{0, 90, 180, 270}, degrees) {
				return terminal.Usagef("invalid angle %.40q: use 0, 90, 180 or 270", args[1])
			}
			var numbers []int
			which := "all pages"
			if cmd.Flags().Changed("pages") {
				if numbers, err = pageNumbers(ranges); err != nil {
					return err
				}
				which = cli.Pages(len(numbers))
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				if err := c.RotatePages(cmd.Context(), args[0], numbers, degrees); err != nil {
					return err
				}
				a.PrintLine("set %s of fax %s to %d degrees", which, args[0], degrees)
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&ranges, "pages", "", "pages to rotate, e.g. 1-3,7 (default: all)")
	return cmd
}

// splitResult is the output of split --json.
type splitResult struct {
	ID string `json:"id"` // of the new fax
}

func (a *app) splitCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "split FAX PAGES",
		Short: "Copy pages of a received fax to a separate fax",
		Long: `Copy pages of a received fax to a separate fax, for example if it holds two patients'
papers. The new fax starts with the same accounts and departments, except outsiders
whose task has ended. It has its own title, assignments, comments and history. The
original stays until you delete it. FAX may be "latest", the newest received fax.`,
		Example: `  faxmesh split 01hq2v 3-5`,
		Args:    cobra.ExactArgs(2), ValidArgsFunction: a.CompleteReceived,
		RunE: func(cmd *cobra.Command, args []string) error {
			numbers, err := pageNumbers(args[1])
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				part := clientlib.NewID()
				if err := c.Split(cmd.Context(), args[0], part, numbers); err != nil {
					return err
				}
				if asJSON {
					return a.JSON(splitResult{part})
				}
				a.PrintLine("fax %s has %s of fax %s", part, cli.Pages(len(numbers)), args[0])
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// pageNumbers expands a list of page ranges, such as "1-3,7", into distinct numbers in ascending order.
func pageNumbers(ranges string) (numbers []int, err error) {
	if err := fax.CheckPages(ranges); err != nil {
		return nil, terminal.Usagef("%v", err)
	}
	for part := range strings.SplitSeq(ranges, ",") {
		first, last, isRange := strings.Cut(part, "-")
		if !isRange {
			last = first
		}
		low, errLow := strconv.Atoi(strings.TrimSpace(first))
		high, errHigh := strconv.Atoi(strings.TrimSpace(last))
		if errLow != nil || errHigh != nil {
			return nil, terminal.Usagef("incomplete page range %q: give its first and last page, as in 3-5", part)
		}
		for n := low; n <= high; n++ {
			numbers = append(numbers, n)
		}
	}
	slices.Sort(numbers)
	return slices.Compact(numbers), nil
}

func (a *app) historyCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "history FAX",
		Short: "Show who saw and handled a fax",
		Long: `Show who viewed, forwarded and handled a fax: the newest 1,000 entries, newest first.
FAX may be "latest", the newest received fax.`,
		Args: cobra.ExactArgs(1), ValidArgsFunction: a.CompleteFaxes,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := resolveLatest(cmd.Context(), c, &args[0]); err != nil {
					return err
				}
				entries, err := c.History(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(entries))
				}
				var rows [][]string
				for _, e := range entries {
					rows = append(rows, []string{cli.FormatTime(e.At), e.Who, e.What, cli.ActivityDetail(e)})
				}
				return a.Table("No entries.", "TIME WHO ACTION DETAIL", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
