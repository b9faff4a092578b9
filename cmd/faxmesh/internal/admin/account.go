package admin

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) accountCommand() *cobra.Command {
	return terminal.Group(
		&cobra.Command{
			Use:   "account",
			Short: "Manage accounts and their rights",
			Long: `Manage accounts and their rights.

Rights: send, see-received, assign, see-all, administer, see-department,
assign-department, edit-shared-book, send-urgent, delete, audit, helpdesk,
send-for-others. The name of a built-in group (faxmesh admin group list) is
shorthand for its rights. An account has its own rights plus those of its
groups.`,
			Example: `  faxmesh admin account add records --rights send,see-received,assign
  faxmesh admin account set records --rights individual
  faxmesh admin account remove records`,
		},
		a.accountAdd(),
		a.accountImport(),
		a.accountExport(),
		a.accountRemove(),
		a.accountList(),
		a.accountSet(),
		a.accountRights(),
		a.accountPassword(),
		a.accountUnlock(),
		a.accountResetTOTP(),
		a.accountLink(),
		a.accountUnlink(),
		a.accountBlock(),
		a.accountUnblock(),
		a.accountOffboard(),
		a.accountHelpdesk(),
	)
}

// addedAccount is the output of account add --json.
type addedAccount struct {
	Name   string   `json:"name"`
	Rights string   `json:"rights"` // comma-separated, excluding group rights
	Groups []string `json:"groups"`
}

func (a *app) accountAdd() *cobra.Command {
	var source cli.PasswordSource
	var rights, fullName string
	var groups, departments []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "add NAME",
		Short:   "Add an account",
		Example: "  faxmesh admin account add records --password-stdin < secret",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			granted, err := fax.ParseRights(rights)
			if err != nil {
				return err
			}
			if err := cmp.Or(fax.CheckName("account", args[0]), fax.CheckFullName(fullName)); err != nil {
				return err
			}
			password, err := source.ReadNew(a.Terminal, "Password for "+args[0]+": ")
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if len(nonEmpty(groups)) > 0 && !c.Session().Rights.Has(fax.MayAdminister) {
					return fax.Errorf(fax.NotAllowed, "--group needs the right %s", fax.MayAdminister)
				}
				atOnce := len(departments) > 0 || c.Session().Rights.Has(fax.MayHelpdesk) // older nodes lack AddPerson
				if atOnce {
					err = c.AddPerson(cmd.Context(), fax.NewAccount{Name: args[0], FullName: fullName, Password: password, Rights: granted, Departments: departments})
				} else {
					err = c.AddAccount(cmd.Context(), args[0], password, granted)
				}
				if err != nil {
					return err
				}
				if !asJSON {
					fmt.Fprintf(a.Out, "account %s has rights: %s\n", args[0], granted)
				}
				if os.Getenv(cli.TokenVariable) != "" { // API tokens cannot set passwords
					fmt.Fprintf(a.Err, "%s: account %s has no password yet; set one with: faxmesh admin account passwd %s\n", home.Program, args[0], args[0])
				}
				if len(nonEmpty(groups)) > 0 {
					if err := c.SetGroups(cmd.Context(), args[0], nonEmpty(groups)); err != nil {
						return fmt.Errorf("the account was created, but setting its groups failed: %w", err)
					}
				}
				if fullName != "" && !atOnce {
					if err := c.SetFullName(cmd.Context(), args[0], fullName); err != nil {
						return fmt.Errorf("the account was created, but setting its full name failed: %w", err)
					}
				}
				if asJSON {
					return a.JSON(addedAccount{args[0], granted.String(), cli.OrEmpty(nonEmpty(groups))})
				}
				if len(nonEmpty(groups)) == 0 {
					return nil
				}
				fmt.Fprintf(a.Out, "account %s is in groups: %s\n", args[0], strings.Join(nonEmpty(groups), ", "))
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().StringVar(&rights, "rights", "individual", "the account's own rights, comma-separated")
	cmd.Flags().StringVar(&fullName, "full-name", "", "the name of the account's person")
	cmd.Flags().StringSliceVar(&groups, "group", nil, "access groups to add the account to")
	cmd.Flags().StringSliceVar(&departments, "department", nil, "departments to add the account to")
	source.Flags(cmd)
	return cmd
}

func (a *app) accountRemove() *cobra.Command {
	return a.removeWithDependents(fax.ObjectAccount, "ACCOUNT", "Remove accounts",
		`Remove accounts. Their faxes and activity entries are kept. Their pending faxes
are put on hold; "faxmesh admin attention" lists them. Routing rules lose the
actions that depend on the account or on its mail address.`,
		func(c *clientlib.Client, ctx context.Context, name string) error {
			if err := c.DropAccount(ctx, name); err != nil {
				return err
			}
			a.warnOfPendingFaxes(ctx, c, name)
			return nil
		})
}

// warnOfPendingFaxes names the pending faxes of a removed account. An administrator who may not
// list them gets only the server's notification.
func (a *app) warnOfPendingFaxes(ctx context.Context, c *clientlib.Client, name string) {
	_ = c.EachJob(ctx, fax.JobFilter{All: true, Drawer: fax.Held.Drawer()}, func(j fax.Job) error {
		switch {
		case fax.Fold(j.Owner) != fax.Fold(name):
		case j.State == fax.Held:
			fmt.Fprintf(a.Out, "fax %s of %s to %s is on hold; send it with faxmesh resume, or cancel it\n", j.ID, terminal.Clean(j.Owner), terminal.Clean(j.Number))
		default:
			fmt.Fprintf(a.Out, "fax %s of %s to %s is still %s\n", j.ID, terminal.Clean(j.Owner), terminal.Clean(j.Number), j.State)
		}
		return nil
	})
}

func (a *app) accountList() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List accounts", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				accounts, err := c.Accounts(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(accounts))
				}
				var rows [][]string
				for _, acc := range accounts {
					kind := "account"
					switch {
					case acc.Visitor:
						kind = "visitor"
					case acc.External != nil && acc.External.Disabled:
						kind = acc.External.Source + ",disabled"
					case acc.External != nil:
						kind = acc.External.Source
					}
					if acc.Blocked {
						kind += ",blocked"
					}
					rows = append(rows, []string{acc.Name, kind, acc.Rights.String(), strings.Join(acc.Groups, ","), cli.FormatTime(acc.Created), acc.PersonName()})
				}
				return a.TableWithOptional("No accounts.", "ACCOUNT KIND RIGHTS GROUPS CREATED", "NAME", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) accountRights() *cobra.Command {
	return &cobra.Command{
		Use:    "rights ACCOUNT RIGHTS",
		Short:  "Older form of account set --rights",
		Hidden: true,
		Args:   cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			granted, err := fax.ParseRights(args[1])
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.SetRights(cmd.Context(), args[0], granted); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "account %s has rights: %s\n", args[0], granted)
				return nil
			})
		},
	}
}

func (a *app) accountHelpdesk() *cobra.Command {
	return &cobra.Command{
		Use:   "helpdesk ACCOUNT DEPARTMENT...",
		Short: "Let an account manage the people of some departments",
		Long: `Let an account add, block and offboard the people of these departments, and reset
their passwords. It cannot manage anybody who has a right that it lacks. The
list replaces the earlier one; "" takes the right away.`,
		Example: "  faxmesh admin account helpdesk support wards pharmacy",
		Args:    cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				departments := nonEmpty(args[1:])
				if err := c.SetHelpdesk(cmd.Context(), args[0], departments); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "account %s manages the people of: %s\n", args[0], cmp.Or(strings.Join(departments, ", "), "none"))
				return nil
			})
		},
	}
}

func (a *app) accountPassword() *cobra.Command {
	var source cli.PasswordSource
	var must bool
	cmd := &cobra.Command{
		Use:     "passwd ACCOUNT",
		Short:   "Reset an account's password",
		Long:    "Reset an account's password, end its sessions and revoke its API tokens.",
		Example: "  faxmesh admin account passwd records --must-change --password-stdin < temporary",
		Args:    cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			password, err := source.ReadNew(a.Terminal, "New password for "+args[0]+": ")
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.ResetPassword(cmd.Context(), args[0], password, must); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "account %s has a new password\n", args[0])
				fmt.Fprintln(a.Err, "its sessions have ended, and its API tokens are revoked")
				return nil
			})
		},
	}
	source.Flags(cmd)
	cmd.Flags().BoolVar(&must, "must-change", false, "require a password change at the next login")
	cmd.Flags().Bool("revoke-tokens", false, "has no effect: a reset always revokes them")
	return cmd
}

func (a *app) accountResetTOTP() *cobra.Command {
	return &cobra.Command{
		Use:   "reset-totp ACCOUNT",
		Short: "Remove the second factor of a user who has lost it",
		Long:  "Remove an account's second factor and end its sessions. If a group requires one,\nthe user sets up a new one at the next login.",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.RemoveTOTP(cmd.Context(), args[0], ""); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "removed the second factor of %s\n", args[0])
				return nil
			})
		},
	}
}
