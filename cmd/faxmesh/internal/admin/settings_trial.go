package admin

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) testSettingsCommand() *cobra.Command {
	var t fax.SettingsTest
	var password cli.PasswordSource
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "test TOPIC [SUBJECT]",
		Short: "Try the location, a trunk, mail, sign-on, backups or storage",
		Long: `Make a server try the settings in force, and show each step. The exit status is 1
if a step fails. Without --node, the other servers then check the same settings,
and their failures are shown as warnings. No test places a call; for that, see
"faxmesh admin prove".

  location [NUMBER]   show how a number is read and dialled
  trunk [LINE]        contact the SIP server and register; calls continue
  mail [ADDRESS]      send a mail, by default to you, and log in to the mailbox
  directory [NAME]    try a person's login, or preview a synchronization
  oidc                contact the OpenID Connect provider
  backup              write a backup and verify it
  storage             write, read and delete an object in the object store`,
		Example: `  faxmesh admin test mail ida@example.com
  faxmesh admin test trunk line1 --node south`,
		Args:      cobra.RangeArgs(1, 2),
		ValidArgs: fax.TestTopics(),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			t.Topic, t.Subject = strings.ToLower(args[0]), strings.Join(args[1:], "")
			if password.Given() {
				if t.Topic != fax.TestDirectory || t.Subject == "" {
					return terminal.Usagef("a password is used only with: test directory NAME")
				}
				if t.Password, err = password.Read(a.Terminal, ""); err != nil {
					return err
				}
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				r, err := c.TestSettings(cmd.Context(), t)
				if err == nil {
					err = a.printTestResult(r, asJSON)
				}
				if err == nil && !r.OK() {
					err = fmt.Errorf("the test failed at node %s", r.Node)
				}
				return err
			})
		},
	}
	cmd.Flags().StringVar(&t.Node, "node", "", "test at this server (default: the one you are connected to)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	password.Flags(cmd)
	return cmd
}

func (a *app) printTestResult(r fax.SettingsTestResult, asJSON bool) error {
	if asJSON {
		return a.JSON(r)
	}
	for _, s := range r.Steps {
		if len(s.Keys) > 0 {
			s.Text += " (settings: " + strings.Join(s.Keys, ", ") + ")"
		}
		a.PrintLine("%-8s %s", terminal.Clean(s.Result), terminal.Clean(s.Text))
	}
	return nil
}
