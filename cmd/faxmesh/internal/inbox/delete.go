package inbox

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) deleteCommand() *cobra.Command {
	var all, yes, asJSON bool
	cmd := &cobra.Command{
		Use:               "delete FAX...",
		ValidArgsFunction: a.CompleteFaxes,
		Short:             "Delete faxes",
		Long: `Delete your finished outgoing faxes, or remove received faxes from your drawer.
Other users keep their copy of a received fax unless you give --for-all, which
requires the delete right. A supervisor can also use --for-all on a fax that is
assigned only within the department.

Cancel a pending fax before deleting it. Deleting for everyone cannot be undone;
the activity record keeps its entries about the fax.

FAX is an ID, or "latest" for the last fax you sent. You are asked to confirm;
scripts must pass --yes.`,
		Example: `  faxmesh delete 01hq2v
  faxmesh delete latest
  faxmesh delete --for-all --yes 01hq2v 01hq2w`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !yes && !a.Asking() {
				return terminal.Usagef("cannot ask for confirmation without a terminal; add --yes")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				what, err := describeFaxes(cmd.Context(), c, args)
				if err != nil {
					return err
				}
				if !yes {
					if err := a.confirmDelete(what, all); err != nil {
						return err
					}
				}
				var gone []fax.Deletion
				var failed error
				for _, id := range args {
					d, err := c.Delete(cmd.Context(), id, all)
					if err != nil {
						failed = fmt.Errorf("delete %s: %w", terminal.Clean(id), err)
						break
					}
					switch gone = append(gone, d); {
					case asJSON:
					case d.All:
						a.PrintLine("fax %s is deleted", terminal.Clean(d.ID))
					default:
						a.PrintLine("fax %s is removed from your drawer", terminal.Clean(d.ID))
					}
				}
				if asJSON {
					if err := a.JSON(cli.OrEmpty(gone)); err != nil {
						return err
					}
				}
				return failed
			})
		},
	}
	cmd.Flags().BoolVar(&all, "for-all", false, "delete the fax for all users, not only for you")
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the deleted faxes as JSON, even if not all could be deleted")
	return cmd
}

// describeFaxes returns a one-line description of each fax. It replaces the word "latest" in
// ids, in place, with the newest fax's ID.
func describeFaxes(ctx context.Context, c *clientlib.Client, ids []string) (what []string, err error) {
	for i, id := range ids {
		var j *fax.Job
		var f *fax.ReceivedFax
		if id == cli.Latest {
			if j, f, err = latestFax(ctx, c); err != nil {
				return nil, err
			}
		} else if job, err := c.Job(ctx, id); err == nil {
			// Job looks only at outgoing faxes. Comments also refuses a prefix of a received fax.
			if _, err := c.Comments(ctx, id); fax.KindOf(err) == fax.Invalid {
				return nil, err
			}
			j = &job
		}
		switch {
		case j != nil:
			ids[i] = j.ID
			what = append(what, fmt.Sprintf("%s to %s, %q, submitted %s", terminal.Clean(cli.JobLabel(*j)), terminal.Clean(j.Number), j.Title, cli.FormatTime(j.Submitted)))
		case f != nil:
			ids[i] = f.ID
			what = append(what, fmt.Sprintf("fax %s from %s, received %s", terminal.Clean(f.ID), cli.Dash(terminal.Clean(cmp.Or(cli.InternalSender(*f), f.Remote, f.Caller))), cli.FormatTime(f.At)))
		default:
			what = append(what, "fax "+terminal.Clean(id))
		}
	}
	return what, nil
}

// latestFax returns the user's last outgoing fax or, if there is none, the last received
// fax.
func latestFax(ctx context.Context, c *clientlib.Client) (*fax.Job, *fax.ReceivedFax, error) {
	jobs, err := c.Jobs(ctx, fax.JobFilter{Limit: 1})
	if err != nil {
		return nil, nil, err
	}
	if len(jobs) > 0 && jobs[0].Order != nil {
		order, err := c.Job(ctx, jobs[0].Order.Order)
		return &order, nil, err
	}
	if len(jobs) > 0 {
		return &jobs[0], nil, nil
	}
	faxes, err := c.Inbox(ctx, 1)
	if err == nil && len(faxes) == 0 {
		err = fax.Errorf(fax.NotFound, "there are no faxes yet")
	}
	if err != nil {
		return nil, nil, err
	}
	return nil, &faxes[0], nil
}

func (a *app) confirmDelete(faxes []string, all bool) error {
	what := strings.Join(faxes, "; ")
	if all {
		what += ", for everybody"
	}
	fmt.Fprintf(a.Err, "Delete %s? [y/N] ", what)
	line, err := bufio.NewReader(io.LimitReader(a.In, 64)).ReadString('\n')
	if answer := strings.ToLower(strings.TrimSpace(line)); err == nil && (answer == "y" || answer == "yes") {
		return nil
	}
	return fmt.Errorf("nothing was deleted")
}
