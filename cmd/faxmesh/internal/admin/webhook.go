package admin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) webhookCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "webhook",
		Short: "Manage webhooks for fax events and alarms",
		Long: `Manage webhooks. A webhook is a URL to which the cluster sends a signed HTTP request
for each event. Failed deliveries are retried for three days (docs/reference/api.md).`,
		Example: `  faxmesh admin webhook add archive https://archive.example.org/faxes --events received
  faxmesh admin webhook test archive`,
	}, a.webhookAdd(), a.webhookSet(), a.webhookList(), a.webhookDeliveries(), a.webhookTest(), a.webhookRotate(), a.webhookHeader(),
		a.RemoveCommand("NAME", "Remove webhooks and their pending deliveries", "", "removed webhook %s", (*clientlib.Client).DropDestination))
}

func (a *app) webhookAdd() *cobra.Command {
	var events []string
	var asJSON, callbacks bool
	var headerFile, caFile, department string
	cmd := &cobra.Command{
		Use: "add NAME ADDRESS", Short: "Add a webhook and print its secret once", Args: cobra.ExactArgs(2),
		Long: `Add a webhook. ADDRESS is an https:// URL, or http:// if the receiver is on the same
machine. Only the secret is printed to standard output. The receiver uses it to
verify that requests come from this cluster. With --callbacks, the default events
also include held, cancelled and changed.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			t := fax.Destination{Name: args[0], Kind: fax.KindWebhook, Address: args[1], Callbacks: callbacks, Department: department}
			var err error
			if t.Events, err = parseEvents(events); err != nil {
				return err
			}
			implied := slices.Equal(events, []string{"all"}) // the user has not named the events, so older nodes may get fewer
			if callbacks && !cmd.Flags().Changed("events") {
				t.Events, implied = fax.DefaultEvents(true), true
			}
			if t.CA, err = readCA(caFile); err != nil {
				return err
			}
			if t.Header, err = a.readHeader(headerFile); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				var secret string
				err := a.subscribe(&t.Events, implied, func() (err error) {
					secret, err = c.AddDestination(cmd.Context(), t)
					return err
				})
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(struct {
						fax.Destination
						Secret string `json:"secret"`
					}{t, secret})
				}
				fmt.Fprintf(a.Err, "added webhook %s for events: %s; save its secret, which is not shown again:\n", terminal.Clean(t.Name), eventList(t.Events))
				fmt.Fprintln(a.Out, secret)
				return nil
			})
		},
	}
	cmd.Flags().StringSliceVar(&events, "events", strings.Split(eventList(fax.DefaultEvents(false)), ", "), eventsUsage)
	cmd.Flags().StringVar(&headerFile, "header-file", "", headerFileUsage)
	cmd.Flags().StringVar(&caFile, "ca-file", "", caFileUsage)
	cmd.Flags().StringVar(&department, "department", "", "deliver only the events of this department's faxes")
	cmd.Flags().BoolVar(&callbacks, "callbacks", false, "let senders give a fax its own callback URL at or below ADDRESS; only the events of such faxes are delivered")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the webhook and its secret as JSON")
	return cmd
}

func (a *app) webhookRotate() *cobra.Command {
	return &cobra.Command{
		Use: "rotate NAME", Short: "Replace a webhook's secret and print the new one once", Args: cobra.ExactArgs(1),
		Long: `Replace a webhook's secret. For 24 hours, requests are signed with both the old and
the new secret, so that the receiver can change over without losing events.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				secret, err := c.RotateSecret(cmd.Context(), args[0])
				if err == nil {
					fmt.Fprintln(a.Out, secret)
					a.Result("secret", secret)
				}
				return err
			})
		},
	}
}

func eventList(events []fax.EventKind) string {
	names := make([]string, len(events))
	for i, e := range events {
		names[i] = terminal.Clean(string(e))
	}
	return strings.Join(names, ", ")
}

func (a *app) webhookList() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List webhooks", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				all, err := c.Destinations(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(all))
				}
				var rows [][]string
				for _, t := range all {
					events := eventList(t.Events)
					if t.Department != "" {
						events += " (of the department " + t.Department + ")"
					}
					if t.HeaderName != "" {
						events += " (with the header " + t.HeaderName + ")"
					}
					if t.Suspended {
						events += " (suspended: its account is blocked or removed, or has lost its rights)"
					}
					rows = append(rows, []string{t.Name, strconv.Itoa(t.Waiting), t.Address, events})
				}
				return a.Table("No webhooks. Add one with: faxmesh admin webhook add NAME ADDRESS", "NAME PENDING-DELIVERIES ADDRESS EVENTS", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) webhookDeliveries() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "deliveries NAME", Short: "Older form of delivery list, for one webhook", Hidden: true, Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				all, err := c.Deliveries(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(all))
				}
				var rows [][]string
				for _, d := range all {
					rows = append(rows, []string{cli.FormatTime(d.Event.At), string(d.Event.Kind), cli.Dash(d.Event.Fax), deliveryState(d), strconv.Itoa(d.Tries), d.Text})
				}
				return a.Table("No events since the webhook was added.", "TIME EVENT FAX STATE ATTEMPTS RESPONSE", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func deliveryState(d fax.Delivery) string {
	switch {
	case d.Failed:
		return "failed"
	case d.Ended != 0:
		return "delivered"
	}
	return "waits"
}

// Timeout and polling interval of webhook test.
const (
	webhookTestTimeout  = 30 * time.Second
	webhookTestInterval = 200 * time.Millisecond
)

func (a *app) webhookTest() *cobra.Command {
	return &cobra.Command{
		Use: "test NAME", Short: "Send a test event and show the response", Args: cobra.ExactArgs(1),
		Long: `Send a webhook one event of type test and show the response. If the test succeeds,
pending deliveries are retried too.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				id, err := c.TestDestination(cmd.Context(), args[0])
				if err != nil {
					return err
				}
				d, err := awaitWebhookTest(cmd.Context(), c, args[0], id)
				if err != nil {
					return err
				}
				if d.Failed {
					return fmt.Errorf("test of webhook %s failed: %s", terminal.Clean(args[0]), terminal.Clean(d.Text))
				}
				a.PrintLine("test of webhook %s succeeded: %s", terminal.Clean(args[0]), terminal.Clean(d.Text))
				return nil
			})
		},
	}
}

func awaitWebhookTest(ctx context.Context, c *clientlib.Client, name, id string) (fax.Delivery, error) {
	ctx, cancel := context.WithTimeout(ctx, webhookTestTimeout)
	defer cancel()
	for {
		all, err := c.Deliveries(ctx, name)
		if err != nil && ctx.Err() == nil {
			return fax.Delivery{}, err
		}
		for _, d := range all {
			if d.Event.Fax == id && d.Ended != 0 {
				return d, nil
			}
		}
		select {
		case <-time.After(webhookTestInterval):
		case <-ctx.Done():
			return fax.Delivery{}, fmt.Errorf("the test timed out after %v; see its result with: faxmesh admin delivery list --kind webhook",
				webhookTestTimeout)
		}
	}
}

// newerEvents lists the webhook events that older nodes reject, newest first.
var newerEvents = []struct {
	is   func(fax.EventKind) bool
	lost string // these events and the newer ones
}{
	{func(k fax.EventKind) bool { return k == fax.EventFiling }, "filing events"},
	{func(k fax.EventKind) bool { return k == fax.EventChanged }, "changes and filing events"},
	{func(k fax.EventKind) bool { return k == fax.EventText }, "changes, filing and text events"},
	{func(k fax.EventKind) bool { return k == fax.EventAnswered }, "answers, changes, filing and text events"},
	{fax.EventKind.AboutAlarm, "alarms, answers, changes, filing and text events"},
}

// subscribe calls request, which sends the events. If they are implied and not named one by one,
// it removes those that an older node rejects, calls request again and warns.
func (a *app) subscribe(events *[]fax.EventKind, implied bool, request func() error) error {
	err := request()
	for _, newer := range newerEvents {
		kind := fax.KindOf(err)
		if !implied || err == nil || kind != fax.Invalid && kind != fax.Unsupported {
			break
		}
		*events = slices.DeleteFunc(slices.Clone(*events), newer.is)
		err = request()
		if err == nil {
			a.Warn(fmt.Errorf("the webhook will not receive %s, because a node runs an older release; "+
				"add them with webhook set after the upgrade", newer.lost))
		}
	}
	return err
}
