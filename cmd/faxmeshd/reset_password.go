package main

import (
	"cmp"
	"fmt"
	"os"
	"os/user"
	"strconv"

	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/desk"
	"github.com/spf13/cobra"
)

func (a *app) resetPasswordCommand() *cobra.Command {
	var f initFlags
	var removeTOTP bool
	name := localUser() // before the process may switch to the directory's owner
	cmd := &cobra.Command{
		Use:   "reset-password ACCOUNT",
		Short: "Replace an administrator's lost password",
		Long: `Replace an administrator's lost password. The server must be running and have a
quorum. The command needs access to the data directory instead of a login.

The account's sessions end, its API tokens are revoked, and its failed logins are
cleared. The activity record shows the reset with the name of the local user.

The password is prompted for, or read with --password-file or --password-stdin.
Without these and without a terminal, a random password is printed, which must be
changed at the next login.`,
		Example: `  sudo faxmeshd reset-password --data /var/lib/faxmesh admin
  faxmeshd reset-password --data north --password-file admin.pw admin`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := requireData(f.dir); err != nil {
				return err
			}
			f.admin = args[0]
			password, generated, err := f.password(a.Terminal)
			if err != nil {
				return err
			}
			request := desk.PasswordReset{Account: f.admin, Password: password, MustChange: generated, RemoveTOTP: removeTOTP, LocalUser: name}
			if err := a.callNode(cmd.Context(), f.dir, node.MethodResetPassword, requestTimeout, request, nil); err != nil {
				return err
			}
			a.printLine("the password of %s was reset", f.admin)
			fmt.Fprintln(a.Err, "its sessions have ended, and its API tokens are revoked")
			if generated {
				a.printLine("temporary password: %s", password)
				a.Result("password", password)
			}
			return nil
		},
	}
	dataFlag(cmd, &f.dir)
	cmd.Flags().BoolVar(&removeTOTP, "remove-totp", false, "also remove the account's second factor")
	cmd.Flags().BoolVar(&f.passwordStdin, "password-stdin", false, "read the new password from the first line of standard input")
	cmd.Flags().StringVar(&f.passwordFile, "password-file", "", "read the new password from the first line of this file")
	cmd.MarkFlagsMutuallyExclusive("password-stdin", "password-file")
	return cmd
}

// localUser names the operating-system user of this process, and the user who ran sudo, if any.
func localUser() string {
	u, err := user.Current()
	if err != nil {
		u = &user.User{}
	}
	name := cmp.Or(u.Username, strconv.Itoa(os.Getuid()))
	if caller := os.Getenv("SUDO_USER"); caller != "" {
		return fmt.Sprintf("%s (sudo by %s)", name, caller)
	}
	return name
}
