package admin

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const caFileUsage = "PEM file with the private CA to trust instead of the system's"

var eventsUsage = "events to deliver, comma-separated: " + eventList(fax.ToldOutside) + ", or all"

func (a *app) webhookSet() *cobra.Command {
	var events []string
	var address, owner, caFile, headerFile string
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Change a webhook's URL, events, owner or private CA",
		Long: `Change a webhook. It keeps its secret and its pending events; a successful test sends
those at once. If it has an authorization header, another host needs --header-file.`,
		Example: "  faxmesh admin webhook set archive --url https://records.example.org/faxes --ca-file ca.pem",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !slices.ContainsFunc([]string{"url", "events", "owner", "ca-file", "header-file"}, cmd.Flags().Changed) {
				return terminal.Usagef("give --url, --events, --owner, --ca-file or --header-file")
			}
			ca, err := readCA(caFile)
			if err != nil {
				return err
			}
			header, err := a.readHeader(headerFile)
			if err != nil {
				return err
			}
			ifGiven := func(flag, value string) *string {
				if !cmd.Flags().Changed(flag) {
					return nil
				}
				return &value
			}
			e := fax.DestinationEdit{
				Address: ifGiven("url", address),
				Owner:   ifGiven("owner", owner),
				CA:      ifGiven("ca-file", ca),
				Header:  ifGiven("header-file", header),
			}
			if cmd.Flags().Changed("events") {
				if e.Events, err = parseEvents(events); err != nil {
					return err
				}
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				err := a.subscribe(&e.Events, slices.Equal(events, []string{"all"}), func() error {
					return c.EditDestination(cmd.Context(), args[0], e)
				})
				if err == nil {
					a.PrintLine("changed webhook %s", terminal.Clean(args[0]))
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&address, "url", "", "address that receives the events")
	cmd.Flags().StringSliceVar(&events, "events", nil, eventsUsage)
	cmd.Flags().StringVar(&owner, "owner", "", "administrator or application that takes the webhook over")
	cmd.Flags().StringVar(&caFile, "ca-file", "", caFileUsage+`; "" removes it`)
	cmd.Flags().StringVar(&headerFile, "header-file", "", headerFileUsage)
	return cmd
}

// parseEvents parses the value of --events.
func parseEvents(names []string) (events []fax.EventKind, err error) {
	if slices.Equal(names, []string{"all"}) {
		return fax.ToldOutside, nil
	}
	for _, name := range names {
		events = append(events, fax.EventKind(strings.TrimSpace(name)))
	}
	if err := fax.CheckEvents(events); err != nil {
		return nil, &terminal.Error{Status: terminal.Usage, Err: err}
	}
	return events, nil
}

// readCA returns the text of a file, or "" if path is "".
func readCA(path string) (string, error) {
	if path == "" {
		return "", nil
	}
	data, err := os.ReadFile(path)
	pem := strings.TrimSpace(intake.Text(data))
	if err == nil && pem == "" {
		err = fmt.Errorf("%s is empty; it needs a PEM certificate", path)
	}
	return pem, err
}
