package main

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

// directoryTestTimeout is longer than the node needs to give up on a silent directory.
const directoryTestTimeout = 30 * time.Second

func (a *app) directoryCommand() *cobra.Command {
	var dir, passwordFile string
	var passwordStdin, oidc bool
	test := &cobra.Command{
		Use: "test [NAME]", Short: "Explain each step of a directory login", Args: cobra.MaximumNArgs(1),
		Long: `Perform the steps of a login with the directory login name NAME, and show the result
of each: connection, certificate, search account, search, password, groups and
account. Without NAME, preview a synchronization and list the people and groups
that it skips. Nothing is changed. The server must be running.

The password is checked only if it is given with --password-file or
--password-stdin. A wrong password counts towards the directory's lockout.

With --oidc, test the OpenID Connect provider instead, and explain the cluster's
failed single sign-ons of the last day.`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var request node.SignOnTest
			if len(args) > 0 {
				request.Login = args[0]
			}
			if passwordStdin || passwordFile != "" {
				if request.Login == "" {
					return terminal.Usagef("specify the login name that the password belongs to")
				}
				f := initFlags{passwordStdin: passwordStdin, passwordFile: passwordFile}
				password, _, err := f.password(a.Terminal)
				if err != nil {
					return err
				}
				request.Password = &password
			}
			method := node.MethodTestSignOn
			if oidc && request.Login != "" {
				return terminal.Usagef("--oidc takes no NAME, because only the provider can identify a person")
			} else if oidc {
				method = node.MethodTestOIDC
			}
			var d node.SignOnDiagnosis
			if err := a.callNode(cmd.Context(), dir, method, directoryTestTimeout, request, &d); err != nil {
				return err
			}
			for _, step := range d.Steps {
				a.printLine("ok       %s", terminal.Clean(step))
			}
			for _, warning := range d.Warnings {
				a.printLine("warning  %s", terminal.Clean(warning))
			}
			if d.Failure != "" {
				return errors.New(terminal.Clean(d.Failure))
			}
			return nil
		},
	}
	dataFlag(test, &dir)
	test.Flags().BoolVar(&oidc, "oidc", false, "test single sign-on with OpenID Connect")
	test.Flags().BoolVar(&passwordStdin, "password-stdin", false, "read the person's password from the first line of standard input")
	test.Flags().StringVar(&passwordFile, "password-file", "", "read the person's password from the first line of this file")
	test.MarkFlagsMutuallyExclusive("password-stdin", "password-file")
	return group(
		"directory",
		"Test sign-on with LDAP, Active Directory or OpenID Connect",
		"  faxmeshd directory test\n"+
			"  faxmeshd directory test jsmith --password-file jsmith.pw\n"+
			"  faxmeshd directory test --oidc",
		test,
	)
}
