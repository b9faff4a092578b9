package admin

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) sessionsCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "sessions",
		Short: "List login sessions",
		Long: `List login sessions with their server, client address and program, start time and,
if the server responds, idle time.`,
		Example: `  faxmesh admin sessions
  faxmesh admin sessions --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				sessions, err := c.Sessions(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(sessions))
				}
				return a.Table("Nobody is logged in.", "SESSION ACCOUNT NODE ADDRESS CLIENT SINCE IDLE", sessionRows(sessions, time.Now()))
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func sessionRows(sessions []fax.Online, now time.Time) [][]string {
	var rows [][]string
	for _, s := range sessions {
		account := s.Account
		if s.Visitor {
			account += " (visitor)"
		}
		idle := ""
		if s.Active != 0 {
			idle = max(now.Sub(s.Active.Time()), 0).Round(time.Second).String()
		}
		rows = append(rows, []string{s.ID, account, s.Node, s.Remote, cli.Dash(s.Client), cli.TimeOfDay(s.Since), cli.Dash(idle)})
	}
	return rows
}

func (a *app) logOutCommand() *cobra.Command {
	var reason string
	cmd := &cobra.Command{
		Use:   "logout ACCOUNT|SESSION",
		Short: "End an account's sessions, or a single session",
		Long: `End an account's sessions, or a single session by ID. The user is shown the reason.
The session tokens are revoked on every server at once. Naming an account also logs
out its disconnected clients. The account is kept unless it is a visitor's.`,
		Example: `  faxmesh admin logout reception --reason "server maintenance"
  faxmesh admin logout 06fnm2jv1p3c0g9s`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				n, err := c.EndSessions(cmd.Context(), args[0], reason)
				if err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "%s: sessions ended: %d\n", terminal.Clean(args[0]), n)
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&reason, "reason", "", "reason to show to the user")
	return cmd
}

func (a *app) messageCommand() *cobra.Command {
	var to []string
	var all, asJSON bool
	cmd := &cobra.Command{
		Use:   "message [--to ACCOUNT|--all] TEXT",
		Short: "Send a message to users",
		Long: `Send a message to users, wherever they are logged in. It arrives as an event (see
faxmesh watch); offline users get it at their next login. The sender, recipients
and text are logged in the activity record.`,
		Example: `  faxmesh admin message --all "the line to the court is out of order until noon"
  faxmesh admin message --to reception --to records "please log out"`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if all == (len(to) > 0) {
				return terminal.Usagef("give either --to ACCOUNT (repeatable) or --all")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				n, err := c.Tell(cmd.Context(), to, all, strings.Join(args, " "))
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(map[string]int{"told": n})
				}
				_, err = fmt.Fprintf(a.Out, "accounts notified: %d\n", n)
				return err
			})
		},
	}
	cmd.Flags().StringArrayVar(&to, "to", nil, "account to send the message to (repeatable)")
	cmd.Flags().BoolVar(&all, "all", false, "send the message to every account")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
