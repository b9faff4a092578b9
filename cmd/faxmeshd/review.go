package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// reviewBatch is the number of faxes that one request releases or cancels.
const reviewBatch = 20

func (a *app) reviewCommand() *cobra.Command {
	var dir string
	var release, cancel, arrived, all, asJSON bool
	cmd := &cobra.Command{
		Use:   "review [FAX...]",
		Short: "List, release or cancel the faxes held after a restore or rollback",
		Long: `List the faxes that are held because they may have been sent or cancelled in a
period that the cluster has lost: by a restore, a recovery, a snapshot or a
damaged file. Ask the receivers or check the carrier's call list. Then mark the
faxes that arrived, cancel unwanted ones, and release the others. The alarm ends
with the last one.`,
		Example: `  faxmeshd review --data /var/lib/faxmesh
  faxmeshd review --arrived FAX --data /var/lib/faxmesh
  faxmeshd review --release --all --data /var/lib/faxmesh`,
		RunE: func(cmd *cobra.Command, ids []string) error {
			decides := release || cancel || arrived
			if release && cancel || arrived && (release || cancel) || all && len(ids) > 0 || decides != (all || len(ids) > 0) {
				return terminal.Usagef("use either --release or --cancel or --arrived, with either fax IDs or --all")
			}
			r, err := a.listInDoubt(cmd.Context(), dir)
			state, verb := fax.Queued, "released"
			if cancel {
				state, verb = fax.Cancelled, "cancelled"
			} else if arrived {
				state, verb = fax.Done, "marked as arrived"
			}
			if err == nil && decides {
				r, err = a.decide(cmd.Context(), dir, r.Held, ids, state)
			}
			switch {
			case err != nil:
				return err
			case asJSON:
				return json.NewEncoder(a.Out).Encode(r)
			case decides:
				a.printLine("faxes %s: %d; still held: %d", verb, len(r.Decided), len(r.Held))
				return nil
			}
			return a.showReview(r)
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&release, "release", false, "send the faxes")
	cmd.Flags().BoolVar(&cancel, "cancel", false, "cancel the faxes")
	cmd.Flags().BoolVar(&arrived, "arrived", false, "count the faxes as sent, without a call")
	cmd.Flags().BoolVar(&all, "all", false, "select all listed faxes")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) listInDoubt(ctx context.Context, dir string) (all cluster.Review, err error) {
	all.Held = []fax.Job{}
	for order := (cluster.ReviewOrder{}); ; {
		var page cluster.Review
		err := a.callNode(ctx, dir, cluster.MethodReview, requestTimeout, order, &page)
		if all.Alarm = page.Alarm; err != nil || len(page.Held) == 0 {
			return all, err
		}
		all.Held, order.After = append(all.Held, page.Held...), ledger.PlaceOf(page.Held[len(page.Held)-1])
	}
}

// decide gives a state to the held faxes with the given IDs, or to all if there are none.
func (a *app) decide(ctx context.Context, dir string, held []fax.Job, ids []string, state fax.State) (r cluster.Review, err error) {
	var listed []string
	for _, j := range held {
		listed = append(listed, j.ID)
	}
	for _, id := range ids {
		if !slices.Contains(listed, id) {
			return r, fax.Errorf(fax.NotFound, "%q is not the whole ID of a fax that faxmeshd review lists; nothing was changed", id)
		}
	}
	if len(ids) == 0 {
		ids = listed
	}
	var decided []string
	for more := true; more; more = len(ids) > 0 { // an empty batch ends the alarm
		var part cluster.Review
		batch := ids[:min(len(ids), reviewBatch)]
		if err := a.callNode(ctx, dir, cluster.MethodReview, requestTimeout, cluster.ReviewOrder{State: state, Jobs: batch}, &part); err != nil {
			return r, err
		}
		decided, ids = append(decided, part.Decided...), ids[len(batch):]
	}
	r, err = a.listInDoubt(ctx, dir)
	r.Decided = decided
	return r, err
}

func (a *app) showReview(r cluster.Review) error {
	if r.Alarm != "" {
		a.printLine("%s\n", terminal.Clean(r.Alarm))
	}
	if len(r.Held) == 0 {
		a.printLine("no fax is held for review")
		if r.Alarm != "" {
			a.printLine("to end the alarm, acknowledge it or run this command with --release --all")
		}
		return nil
	}
	w := tabwriter.NewWriter(a.Out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "FAX\tDUE\tSENDER\tNUMBER\tCONFIRMED\tTITLE")
	for _, j := range r.Held {
		fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%d of %d\t%s\n",
			j.ID,
			formatTime(max(j.Submitted, j.NotBefore)),
			terminal.Clean(j.Owner),
			terminal.Clean(j.Number),
			j.Confirmed,
			j.Fax.Pages,
			terminal.Clean(j.Title),
		)
	}
	return w.Flush()
}
