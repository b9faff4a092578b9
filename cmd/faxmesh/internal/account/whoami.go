package account

import (
	"context"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) whoamiCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "whoami",
		Short: "Show your account, server and rights",
		Long: `Show your account, server, rights, groups and password expiry date. The exit status
is 3 if you are not logged in.`,
		Example: `  faxmesh whoami
  faxmesh whoami --json | jq -r .account`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				s := c.Session()
				own, until, err := ownAccount(cmd.Context(), c)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(struct {
						Account string     `json:"account"`
						Node    string     `json:"node"`
						Rights  string     `json:"rights"`
						Visitor bool       `json:"visitor"`
						Groups  []string   `json:"groups,omitempty"`
						Until   fax.Millis `json:"password_until,omitempty"`
					}{s.Account, c.Node(), s.Rights.String(), s.Visitor, own.Groups, until})
				}
				a.PrintLine("%s at %s; rights: %s", terminal.Clean(s.Account), terminal.Clean(c.Node()), s.Rights)
				if len(own.Groups) > 0 {
					a.PrintLine("groups: %s", terminal.Clean(strings.Join(own.Groups, ", ")))
				}
				if until != 0 {
					a.PrintLine("your password expires on %s", until.Time().Format(time.DateOnly))
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// ownAccount returns the user's account and its password's expiry. expiry is 0 for never, or
// if unknown, as with older nodes and API tokens.
func ownAccount(ctx context.Context, c *clientlib.Client) (own fax.Account, expiry fax.Millis, err error) {
	own, err = c.OwnAccount(ctx)
	if err != nil && fax.KindOf(err) == fax.Unsupported {
		return own, 0, nil
	}
	if err != nil {
		return own, 0, err
	}
	rules, err := c.PasswordRules(ctx)
	if err != nil && fax.KindOf(err) == fax.NotAllowed {
		return own, 0, nil
	}
	if rules.MaxAge > 0 && !own.Visitor {
		expiry = fax.At(own.PasswordSet.Time().AddDate(0, 0, rules.MaxAge))
	}
	return own, expiry, err
}
