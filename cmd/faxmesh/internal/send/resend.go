package send

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// deliveryFlags are the destination and scheduling flags of resend and change.
type deliveryFlags struct {
	to, at  string
	retry   retryFlags
	confirm confirmFlags
}

func (w *deliveryFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&w.to, "to", "", "fax number or address book name to send to")
	cmd.Flags().StringVarP(&w.to, "dest", "d", "", "same as --to")
	cmd.Flags().StringVarP(&w.at, "at", "a", "", "send no earlier than this time, e.g. 18:00 or +30m; \"now\" for no delay")
	w.retry.add(cmd)
	w.confirm.add(cmd)
}

// destination returns the fax number that --to names, or "" without that flag. confirmed lists
// possibly mistyped numbers that the user approved.
func (a *app) destination(ctx context.Context, c *clientlib.Client, w deliveryFlags) (number string, confirmed []string, err error) {
	if w.to == "" {
		return "", nil, nil
	}
	targets, err := a.recipients(ctx, c, []string{w.to}, "", false)
	if err != nil {
		return "", nil, err
	}
	if len(targets) != 1 {
		return "", nil, terminal.Usagef("%q has %d recipients; give exactly one", w.to, len(targets))
	}
	confirmed, err = a.confirmNumbers(ctx, c, w.confirm, targets[0].number)
	return targets[0].number, confirmed, err
}

// time returns the value of --at, or nil if it was not given.
func (w deliveryFlags) time() (*fax.Millis, error) {
	if w.at == "" {
		return nil, nil
	}
	var at fax.Millis
	if w.at != "now" {
		when, err := cli.ParseWhen(w.at, time.Now())
		if err != nil {
			return nil, err
		}
		at = fax.At(when)
	}
	return &at, nil
}

type resendOptions struct {
	key keyFlags
	deliveryFlags
	wait, json, again bool
}

func (a *app) resendCommand() *cobra.Command {
	var r resendOptions
	cmd := &cobra.Command{
		Use:   "resend FAX...",
		Short: "Resend faxes, or forward them to another number",
		Long: `Resend sent or failed faxes, or forward received ones, from any server and without
the original file. --to sends to another number; without it, a failed fax skips the
pages that already arrived. If an earlier resend has arrived or is still pending,
you are asked to confirm; scripts must pass --again.`,
		Example: `  faxmesh resend latest
  faxmesh resend 01hq2v --to "+45 33 12 34 56" --wait`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, ids []string) error {
			if err := r.retry.check(cmd.Flags().Changed); err != nil {
				return err
			}
			order := fax.Order{Duplicate: r.again}
			at, err := r.time()
			if err != nil {
				return err
			}
			if at != nil {
				order.NotBefore = *at
			}
			if order.Effort, err = r.retry.read(cmd.Flags().Changed); err != nil {
				return err
			}
			if err := r.key.check(len(ids), cmd.Flags().Changed); err != nil {
				return err
			}
			if err := r.key.apply(&order, r.at, r.retry.before); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.resend(cmd.Context(), c, r, order, ids) })
		},
		ValidArgsFunction: a.CompleteJobs,
	}
	r.key.add(cmd)
	r.add(cmd)
	cmd.Flags().BoolVarP(&r.wait, "wait", "w", false, "wait until the faxes are sent or have failed")
	cmd.Flags().BoolVar(&r.again, "again", false, "resend all pages, even if the fax was already resent or a resend is pending")
	cmd.Flags().BoolVar(&r.json, "json", false, "print the faxes as JSON lines")
	return cmd
}

func (a *app) resend(ctx context.Context, c *clientlib.Client, r resendOptions, order fax.Order, ids []string) (err error) {
	if order.Number, order.Confirm, err = a.destination(ctx, c, r.deliveryFlags); err != nil {
		return err
	}
	var jobs []fax.Job
	for _, id := range ids {
		if id, err = cli.LatestJob(ctx, c, id); err != nil {
			return err
		}
		j, err := a.resendOne(ctx, c, id, order)
		if err != nil {
			return fmt.Errorf("resend %s: %w", terminal.Clean(id), err)
		}
		jobs = append(jobs, j)
		if err := a.printSubmitted(ctx, c, j, sendOptions{json: r.json, wait: r.wait}); err != nil {
			return err
		}
	}
	if !r.wait {
		return nil
	}
	return a.follow(ctx, c, jobs, r.json)
}

// resendOne resends one fax. If the server reports an earlier resend, it asks the user whether
// to send again.
func (a *app) resendOne(ctx context.Context, c *clientlib.Client, id string, order fax.Order) (fax.Job, error) {
	j, err := c.Resend(ctx, id, order)
	if fax.KindOf(err) != fax.Duplicate {
		return j, err
	}
	if !a.Asking() {
		return j, fmt.Errorf("%w: add --again", err)
	}
	if order.Duplicate, err = a.Confirm(terminal.Clean(err.Error()) + ". Send all pages again?"); err != nil {
		return j, err
	}
	if !order.Duplicate {
		return j, errors.New("nothing was sent")
	}
	return c.Resend(ctx, id, order)
}

// resentText describes the new fax that was created by resending j: its number, ID and
// outcome. It returns "" if j was not resent.
func resentText(j fax.Job) string {
	if j.Resent == nil {
		return ""
	}
	return fmt.Sprintf("to %s as %s, %s", terminal.Clean(j.Resent.Number), terminal.Clean(j.Resent.ID), j.Resent.Outcome())
}

func (a *app) changeCommand() *cobra.Command {
	var w deliveryFlags
	cmd := &cobra.Command{
		Use:   "change FAX...",
		Short: "Change the number, schedule or priority of pending faxes",
		Example: `  faxmesh change 01hq2v --to "+45 33 12 34 57"
  faxmesh change 01hq2v --at now --priority urgent
  faxmesh change 01hq2v --before 17:00`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, ids []string) error {
			if err := w.retry.check(cmd.Flags().Changed); err != nil {
				return err
			}
			var change fax.JobChange
			var err error
			if change.NotBefore, err = w.time(); err != nil {
				return err
			}
			given := cmd.Flags().Changed
			effort, err := w.retry.override(nil, given)
			if err != nil {
				return err
			}
			if err := cli.CheckTimes(*cmp.Or(change.NotBefore, new(fax.Millis)), effort); err != nil {
				return err
			}
			if w.to == "" && w.at == "" && effort == nil {
				return terminal.Usagef("nothing to change; give --to, --at, --before, --priority or --retries")
			}
			return a.updateJobs(cmd, "change", ids, func(c *clientlib.Client, id string) (fax.Job, error) {
				if effort != nil { // keep the options that were not given
					j, err := c.Job(cmd.Context(), id)
					if err != nil {
						return j, err
					}
					if change.Effort, err = w.retry.override(j.Effort, given); err != nil {
						return j, err
					}
				}
				if change.Number, change.Confirm, err = a.destination(cmd.Context(), c, w); err != nil {
					return fax.Job{}, err
				}
				return c.ChangeJob(cmd.Context(), id, change)
			})
		},
		ValidArgsFunction: a.CompleteJobs,
	}
	w.add(cmd)
	cmd.Flags().Bool("json", false, "print the faxes as JSON lines")
	return cmd
}
