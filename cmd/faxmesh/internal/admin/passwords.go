package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (a *app) passwordRulesCommand() *cobra.Command {
	var rules fax.PasswordRules
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "passwords",
		Short: "Show or change the password policy",
		Long: `Show the password policy, or change it with the flags. A password older than
--max-days must be changed before the next login, with:
faxmesh password ACCOUNT@HOST`,
		Example: `  faxmesh admin passwords
  faxmesh admin passwords --min-length 12 --max-days 90 --history 5`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				now, err := c.PasswordRules(cmd.Context())
				if err != nil {
					return err
				}
				changed := false
				for flag, set := range map[string]func(){
					"min-length": func() { now.MinLength = rules.MinLength },
					"max-days":   func() { now.MaxAge = rules.MaxAge },
					"history":    func() { now.Previous = rules.Previous },
				} {
					if cmd.Flags().Changed(flag) {
						set()
						changed = true
					}
				}
				if changed {
					if err := c.SetPasswordRules(cmd.Context(), now); err != nil {
						return err
					}
				}
				if asJSON {
					return a.JSON(now)
				}
				age := "never"
				if now.MaxAge > 0 {
					age = fmt.Sprintf("after %d days", now.MaxAge)
				}
				a.PrintFields([][2]string{
					{"Min. length", fmt.Sprintf("%d characters", max(now.MinLength, fax.MinPassword))},
					{"Expires", age},
					{"Refused", fmt.Sprintf("the last %d passwords", now.Previous)},
				})
				return nil
			})
		},
	}
	cmd.Flags().IntVar(&rules.MinLength, "min-length", fax.MinPassword, "minimum password length in characters")
	cmd.Flags().IntVar(&rules.MaxAge, "max-days", 0, "days until a password expires (0: never)")
	cmd.Flags().IntVar(&rules.Previous, "history", 0, "number of previous passwords that cannot be reused")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) accountUnlock() *cobra.Command {
	return &cobra.Command{
		Use:   "unlock ACCOUNT",
		Short: "Unlock an account after too many wrong passwords",
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.Unlock(cmd.Context(), args[0]); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, "unlocked account %s\n", args[0])
				return nil
			})
		},
	}
}
