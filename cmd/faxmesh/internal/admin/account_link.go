package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type linkFlags struct{ dry, replace, yes bool }

func (a *app) accountLink() *cobra.Command {
	var flags linkFlags
	cmd := &cobra.Command{
		Use:   "link ACCOUNT[=LOGIN]...",
		Short: "Link existing accounts to people in the directory or at single sign-on",
		Long: `Link existing accounts to people in the directory, after a preview. LOGIN is the
person's login name there, by default the account's name.

With single sign-on and no directory, LOGIN is the whole name that the provider
sends, such as jdoe@example.org. The link is made at that person's next sign-on.

Each account keeps its faxes, address book, routes, rights, API tokens and second
factor. Its sessions end, and the directory password replaces its own.

If the person already has another account, --replace removes that account as
"faxmesh admin account remove" does.`,
		Example: "  faxmesh admin account link jsmith mmiller\n  faxmesh admin account link records=jdoe --replace",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.linkAccounts(cmd.Context(), c, args, flags) })
		},
	}
	cmd.Flags().BoolVar(&flags.dry, "dry-run", false, "show the links without making them")
	cmd.Flags().BoolVar(&flags.replace, "replace", false, "if a person already has another account, remove that account")
	cmd.Flags().BoolVarP(&flags.yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}

func (a *app) linkAccounts(ctx context.Context, c *clientlib.Client, args []string, flags linkFlags) error {
	var links []fax.AccountLink
	var rows [][]string
	for _, arg := range args {
		account, login, ok := strings.Cut(arg, "=")
		if !ok {
			login = account
		}
		link, err := c.PreviewLink(ctx, account, login)
		if err != nil {
			return fmt.Errorf("nothing was linked: %s: %w", terminal.Clean(arg), err)
		}
		if slices.ContainsFunc(links, func(l fax.AccountLink) bool { return l.Account == link.Account || l.Person == link.Person }) {
			return terminal.Usagef("nothing was linked: %s repeats an account or a person", terminal.Clean(arg))
		}
		links = append(links, link)
		rows = append(rows, []string{link.Account, link.Person.Login, link.Person.FullName, link.Person.Mail, link.Replaces})
	}
	if err := a.Table("", "ACCOUNT LOGIN NAME MAIL REPLACES", rows); err != nil || flags.dry {
		return err
	}
	switch {
	case !flags.replace && slices.ContainsFunc(links, func(l fax.AccountLink) bool { return l.Replaces != "" }):
		return terminal.Usagef("nothing was linked, because the accounts under REPLACES would be removed; add --replace to allow that")
	case !flags.yes && !a.Asking():
		return terminal.Usagef("cannot ask for confirmation without a terminal; add --yes")
	case !flags.yes:
		if yes, err := a.Confirm("Give these people the accounts and their faxes?"); !yes {
			return errors.Join(errors.New("nothing was linked"), err)
		}
	}
	for _, link := range links {
		if err := c.LinkAccount(ctx, link); err != nil {
			return fmt.Errorf("link %s: %w", terminal.Clean(link.Account), err)
		}
		format := "linked account %s to %s"
		if link.Person.ID == "" {
			format = "account %s will be linked when %s signs on"
		}
		a.PrintLine(format, terminal.Clean(link.Account), terminal.Clean(link.Person.Login))
	}
	return nil
}

func (a *app) accountUnlink() *cobra.Command {
	return a.ForEachArg(&cobra.Command{
		Use:   "unlink ACCOUNT...",
		Short: "Turn accounts from the directory or identity provider into local accounts",
		Long: `Turn accounts into local ones. Each keeps its faxes, and loses its sessions, API
tokens and printer address, and the mail address, groups and departments that came
from the directory. It has no password until you set one. If a link is waiting
for a sign-on, only that link is cancelled.`,
	}, "account %s is now local; set its password with: faxmesh admin account passwd", (*clientlib.Client).UnlinkAccount)
}
