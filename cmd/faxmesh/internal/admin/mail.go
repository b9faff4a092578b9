package admin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) mailCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "mail",
		Short: "Manage the mail addresses of accounts",
		Long: `Manage the mail addresses of accounts. An account with an address can get its faxes
by mail and send faxes by mail. For the mail server, see docs/setup/mail.md.`,
		Example: `  faxmesh admin mail set ida ida@example.com
  faxmesh admin mail set copier ward4@example.com --sender copier@example.com --cover=false`,
	}, a.mailList(), a.mailSet(), &cobra.Command{
		Use: "remove ACCOUNT", Short: "Remove the mail address of an account", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.PutMailAccount(cmd.Context(), fax.MailAccount{Account: args[0]}); err != nil {
					return err
				}
				a.PrintLine("%s has no mail address now", terminal.Clean(args[0]))
				return nil
			})
		},
	})
}

func (a *app) mailList() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the accounts that have a mail address", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				all, err := c.MailAccounts(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(all))
				}
				return a.mailTable(all...)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) mailTable(all ...fax.MailAccount) error {
	var rows [][]string
	for _, m := range all {
		rows = append(rows, []string{m.Account, m.Address, strings.Join(m.SenderAddresses(), ","), cli.Dash(strings.Join(m.Notify, ",")),
			strconv.FormatBool(m.Link), strconv.FormatBool(!m.NoCover)})
	}
	return a.Table("No account has a mail address.", "ACCOUNT ADDRESS SENDERS NOTIFY LINK COVER", rows)
}

func (a *app) mailSet() *cobra.Command {
	var senders, notify []string
	var link, cover bool
	cmd := &cobra.Command{
		Use: "set ACCOUNT [ADDRESS]", Short: "Set the mail address and options of an account", Args: cobra.RangeArgs(1, 2),
		Long: `Set the mail address and options of an account. Options that you omit keep their
values. The outcome of a fax that was sent by mail is mailed to ADDRESS, unless
the fax arrived and its sender gets a delivery notification.

An address from the directory or an import mails nothing at first. Give that
ADDRESS again to start the default mails, or use the setting mail-groups.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				all, err := c.MailAccounts(cmd.Context())
				if err != nil {
					return err
				}
				m := fax.MailAccount{Account: args[0], Notify: notify}
				if i := slices.IndexFunc(all, func(m fax.MailAccount) bool { return fax.Fold(m.Account) == fax.Fold(args[0]) }); i >= 0 {
					m = all[i]
				}
				if len(args) == 2 {
					if m.Undecided {
						m.Notify, m.Undecided = notify, false
					}
					m.Address = args[1]
				}
				if m.Address == "" {
					return terminal.Usagef("%s has no mail address yet; specify one after the account", terminal.Clean(args[0]))
				}
				given := cmd.Flags().Changed
				if given("sender") {
					m.Senders = senders
				}
				if given("notify") {
					m.Notify, m.Undecided = slices.DeleteFunc(notify, func(topic string) bool { return topic == "none" }), false
				}
				if given("link") {
					m.Link = link
				}
				if given("cover") {
					m.NoCover = !cover
				}
				if err := c.PutMailAccount(cmd.Context(), m); err != nil {
					return err
				}
				if len(args) == 2 && len(m.Notify) == 0 && !given("notify") {
					fmt.Fprintln(a.Err, "mails stay off for this account; turn them on with --notify received,failed")
				}
				if web := c.Session().Web; link && (web == "" || strings.HasPrefix(web, "http://127.")) {
					fmt.Fprintln(a.Err, "the mails will have no link until the web client has an address for other machines; set [WEB] URL (docs/setup/https.md)")
				}
				return a.mailTable(m)
			})
		},
	}
	cmd.Flags().StringSliceVar(&senders, "sender", nil, "addresses that may send faxes for the account, instead of ADDRESS; *@DOMAIN allows a whole domain")
	cmd.Flags().StringSliceVar(&notify, "notify", []string{fax.MailReceived, fax.MailFailed}, "what to mail: "+strings.Join(fax.MailTopics(), ", ")+", or none")
	cmd.Flags().BoolVar(&link, "link", false, "mail only a link to received faxes, not their pages")
	cmd.Flags().BoolVar(&cover, "cover", true, "put a mail's subject and text on a cover page; false faxes only the attachments")
	return cmd
}
