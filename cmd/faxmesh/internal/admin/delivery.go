package admin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) deliveryCommand() *cobra.Command {
	repeat := a.deliveryAction("repeat", "Repeat deliveries, or attempt pending ones now", "queued delivery %s",
		func(ctx context.Context, c *clientlib.Client, id string) error {
			return c.RepeatDelivery(ctx, id, fax.Target{})
		})
	cancel := a.deliveryAction("cancel", "Give up pending or failed deliveries", "cancelled delivery %s",
		func(ctx context.Context, c *clientlib.Client, id string) error { return c.CancelDelivery(ctx, id) })
	return terminal.Group(&cobra.Command{
		Use:   "delivery",
		Short: "List, repeat and redirect deliveries to printers, folders, mail and webhooks",
		Long: `List, repeat and redirect deliveries to printers, folders, mail addresses and webhooks.
A fax that could not be delivered raises an alarm until its delivery is repeated,
redirected or cancelled. A failed filing returns to its team instead. It cannot be
redirected, and can be repeated only until somebody works on the fax.`,
		Example: `  faxmesh admin delivery list --state failed
  faxmesh admin delivery repeat --failed --to archive --from 7d
  faxmesh admin delivery redirect DELIVERY printer north/hall`,
	}, a.deliveryList(), repeat, a.deliveryRedirect(), cancel)
}

func (a *app) deliveryList() *cobra.Command {
	var filter fax.DeliveryFilter
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List failed, pending and recent deliveries", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				found, err := c.FindDeliveries(cmd.Context(), filter)
				if err != nil {
					return err
				}
				if len(found) == fax.MaxDeliveriesListed {
					fmt.Fprintf(a.Err, "only %d deliveries are shown; select others with --state, --kind or --fax\n", len(found))
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(found))
				}
				var rows [][]string
				for _, d := range found {
					rows = append(rows, []string{d.ID, cli.FormatTime(d.Since()), string(d.Event.Kind), cli.Dash(d.Event.Fax), d.Target.String(),
						cli.Dash(d.Node), string(d.State()), strconv.Itoa(d.Tries), cli.Dash(d.Result())})
				}
				return a.Table("No deliveries.", "DELIVERY QUEUED EVENT FAX TO NODE STATE TRIES RESULT", rows)
			})
		},
	}
	cmd.Flags().StringVar((*string)(&filter.State), "state", "", "list only pending, failed, delivered or cancelled deliveries")
	cmd.Flags().StringVar(&filter.Kind, "kind", "", "list only one kind, such as printer, folder, mail, webhook or filing")
	cmd.Flags().StringVar(&filter.Fax, "fax", "", "list only the deliveries of the fax with this ID")
	deliveryFilterFlags(cmd, &filter)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// deliveryFilterFlags adds the flags that select a receiver and a period.
func deliveryFilterFlags(cmd *cobra.Command, filter *fax.DeliveryFilter) {
	past := func(at *fax.Millis) func(string) error {
		return func(text string) (err error) {
			*at, err = parsePast(text, time.Now())
			return err
		}
	}
	cmd.Flags().StringVar(&filter.To, "to", "", "only deliveries to this webhook, folder, printer or mail address")
	cmd.Flags().Func("from", "only events from this `time` on: a date, a date and time, or an age such as 7d", past(&filter.From))
	cmd.Flags().Func("until", "only events before this `time`", past(&filter.Until))
}

// deliveryAction returns a command that calls act for each delivery ID in its arguments, or with
// --failed for all failed deliveries. After each success it prints the ID with successFormat.
func (a *app) deliveryAction(name, short, successFormat string, act func(context.Context, *clientlib.Client, string) error) *cobra.Command {
	var failed bool
	var filter fax.DeliveryFilter
	cmd := &cobra.Command{
		Use: name + " [DELIVERY...]", Short: short,
		RunE: func(cmd *cobra.Command, ids []string) error {
			if !failed && filter != (fax.DeliveryFilter{}) {
				return terminal.Usagef("--to, --from and --until need --failed")
			}
			filter.State = fax.DeliveryFailed
			if failed == (len(ids) > 0) {
				return terminal.Usagef("specify either the IDs of deliveries or --failed; see: faxmesh admin delivery list")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				filings := map[string]string{} // their faxes, by delivery ID
				if failed {
					found, err := c.FindDeliveries(cmd.Context(), filter)
					if err != nil {
						return err
					}
					if len(found) == fax.MaxDeliveriesListed {
						fmt.Fprintf(a.Err, "only %d deliveries are selected; run the command again for the others\n", len(found))
					}
					slices.SortStableFunc(found, func(a, b fax.Delivery) int { return cmp.Compare(a.Event.At, b.Event.At) })
					for _, d := range found {
						if d.Event.Kind != fax.EventTest {
							ids = append(ids, d.ID)
						}
						if d.Target.Kind == fax.KindFiling {
							filings[d.ID] = d.Event.Fax
						}
					}
				}
				if len(ids) == 0 {
					a.PrintLine("no delivery has failed")
				}
				for _, id := range ids {
					var err error
					withTeam := filings[id] != "" && name != "repeat"
					if !withTeam {
						err = act(cmd.Context(), c, id)
					}
					switch {
					case withTeam || filings[id] != "" && fax.KindOf(err) == fax.Conflict:
						a.PrintLine("fax %s was not filed, and has returned to its team", terminal.Clean(filings[id]))
						if err != nil {
							fmt.Fprintf(a.Err, "not repeated: %s\n", terminal.Clean(err.Error()))
						}
					case err != nil:
						return err
					default:
						a.PrintLine(successFormat, terminal.Clean(id))
					}
				}
				return nil
			})
		},
	}
	deliveryFilterFlags(cmd, &filter)
	cmd.Flags().BoolVar(&failed, "failed", false, fmt.Sprintf("%s all failed deliveries, up to %d", name, fax.MaxDeliveriesListed))
	return cmd
}

func (a *app) deliveryRedirect() *cobra.Command {
	return &cobra.Command{
		Use: "redirect DELIVERY KIND ADDRESS", Short: "Send a delivery to another printer, folder, mail address or webhook", Args: cobra.ExactArgs(3),
		Long: `Send a delivery to another target. KIND is printer, folder, mail or webhook. The address
of a printer or folder may start with a server's name, as in south/hall. An event for a
webhook can go only to another webhook.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			target, err := fax.ParseTarget(args[1], args[2])
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.RepeatDelivery(cmd.Context(), args[0], target); err != nil {
					return err
				}
				a.PrintLine("queued delivery %s for %s", terminal.Clean(args[0]), terminal.Clean(target.String()))
				return nil
			})
		},
	}
}
