package admin

import (
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/docs"
)

func (a *app) alarmCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "alarm",
		Short: "List and acknowledge alarms",
		Long: `List and acknowledge alarms. An alarm reports a fault of the cluster, such as a server
or line that is down, and ends by itself when the fault is gone. Administrators are
notified in "faxmesh watch" and in the browser, and webhooks can subscribe to the
events alarm and alarm-ended.`,
		Example: `  faxmesh admin alarm list
  faxmesh admin alarm explain disk
  faxmesh admin alarm acknowledge --all`,
	}, a.alarmList(), a.alarmExplain(), a.alarmAcknowledge())
}

func (a *app) alarmList() *cobra.Command {
	var all, asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the alarms that are active or not yet acknowledged", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				alarms, err := c.Alarms(cmd.Context())
				if err != nil {
					return err
				}
				if !all {
					alarms = slices.DeleteFunc(alarms, func(x fax.Alarm) bool { return !x.Active() && x.Acknowledged != 0 })
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(alarms))
				}
				var rows [][]string
				for _, x := range alarms {
					ended, remedy := "active", ""
					if !x.Active() {
						ended = cli.FormatTime(x.Ended)
					}
					if a.Lively() { // scripts take the rest of the line as the fault
						remedy = x.Kind.Remedy()
					}
					rows = append(rows, []string{x.ID, string(x.Kind), cli.FormatTime(x.Started), ended, strconv.Itoa(x.Count), cli.Dash(x.AcknowledgedBy), x.Text, remedy})
				}
				return a.TableWithOptional("No alarms.", "ALARM KIND STARTED ENDED COUNT ACKNOWLEDGED FAULT", "REMEDY", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "also list alarms that have ended and are acknowledged")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) alarmExplain() *cobra.Command {
	return &cobra.Command{
		Use: "explain KIND", Short: "Print the manual's remedy for a kind of alarm; needs no server", Args: cobra.ExactArgs(1),
		RunE: func(_ *cobra.Command, args []string) error {
			page, err := docs.Files.ReadFile("operate/alarms.md")
			if err != nil {
				return err
			}
			for _, section := range strings.Split(string(page), "\n## ")[1:] {
				if kind, remedy, _ := strings.Cut(section, "\n"); strings.TrimSpace(kind) == args[0] {
					a.PrintLine("%s", strings.TrimSpace(remedy))
					return nil
				}
			}
			return terminal.Usagef("unknown kind of alarm %q; see the column KIND of: faxmesh admin alarm list", args[0])
		},
	}
}

func (a *app) alarmAcknowledge() *cobra.Command {
	var all bool
	cmd := &cobra.Command{
		Use: "acknowledge [ALARM...]", Aliases: []string{"ack"}, Short: "Record that you have seen alarms",
		Long: `Record that you have seen alarms, so that other administrators know. An alarm stays
active until its fault ends. If the fault returns, it needs a new acknowledgement.`,
		RunE: func(cmd *cobra.Command, ids []string) error {
			if all == (len(ids) > 0) {
				return terminal.Usagef("specify either the IDs of alarms or --all; see: faxmesh admin alarm list")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if all {
					alarms, err := c.Alarms(cmd.Context())
					if err != nil {
						return err
					}
					for _, x := range alarms {
						if x.Acknowledged == 0 {
							ids = append(ids, x.ID)
						}
					}
				}
				if len(ids) == 0 {
					a.PrintLine("no alarm needs an acknowledgement")
				}
				for _, id := range ids {
					if err := c.AcknowledgeAlarm(cmd.Context(), id); err != nil {
						return err
					}
					a.PrintLine("acknowledged alarm %s", terminal.Clean(id))
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&all, "all", false, "acknowledge all alarms")
	return cmd
}
