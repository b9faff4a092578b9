package main

import (
	"cmp"
	"errors"

	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/spf13/cobra"
)

func (a *app) expirePasswordsCommand() *cobra.Command {
	var dir string
	var yes bool
	request := desk.PasswordExpiry{LocalUser: localUser()} // before the process may switch to the directory's owner
	cmd := &cobra.Command{
		Use:   "expire-passwords",
		Short: "Require new passwords and second factors from everybody",
		Long: `Sign everybody out, except visitors and applications. At their next login, local
accounts must choose a new password, and whoever had a second factor must set up
a new one. Run this after you have removed a stolen server. It needs a quorum.

The old password is enough for that login, also for a thief who has cracked it.
So replace the administrators' passwords at once, with faxmeshd reset-password.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			err := requireData(dir)
			if err == nil && !yes && a.Asking() {
				yes, err = a.Confirm("Sign everybody out, and require new passwords and second factors?")
				if yes && !request.RevokeTokens {
					request.RevokeTokens, err = a.askRevocation()
				}
			}
			if err != nil || !yes {
				return cmp.Or(err, errors.New("nothing was changed; confirm with --yes"))
			}
			if err := a.callNode(cmd.Context(), dir, node.MethodExpirePasswords, requestTimeout, request, nil); err != nil {
				return err
			}
			a.printLine("everybody is signed out; local passwords and second factors must be replaced at the next login")
			if request.RevokeTokens {
				a.printLine("all API tokens and personal printer addresses are revoked")
			}
			a.printLine("an old password is enough for that login, so run this now for each local administrator: faxmeshd reset-password NAME")
			return nil
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&request.RevokeTokens, "revoke-tokens", false, "also revoke all API tokens, including those of applications, and personal printer addresses")
	return cmd
}
