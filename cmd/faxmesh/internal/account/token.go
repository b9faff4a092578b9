package account

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) apiTokenCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "token",
		Short: "Manage API tokens for scripts",
		Long: `Manage API tokens. A script with a token's secret in FAXMESH_TOKEN needs no login.
A token is limited to its scopes and to your own rights:

  send    upload documents; submit, hold, resume and cancel faxes; read your
          profile and address books as needed for sending
  status  list faxes, events and servers
  inbox   list received faxes
  view    download pages
  assign  assign received faxes and comment on faxes
  admin   use the administer right, except for passwords and tokens
  delete  delete faxes
  books   read and change address books and your profile

A token sends from the site where it was created: local numbers get the area code
of the server you are logged in at, whichever server the script uses.

Without an earlier login or settings, also set FAXMESH_SERVER (HOST or HOST:PORT)
and FAXMESH_FINGERPRINT.`,
		Example: `  faxmesh token create --name nightly --scope send,status --expires 90d
  FAXMESH_TOKEN=$(cat secret) faxmesh send 0301 report.pdf
  faxmesh token revoke nightly`,
	}, a.apiTokenCreate(), a.apiTokenList(), a.apiTokenRevoke())
}

func (a *app) apiTokenCreate() *cobra.Command {
	var name, scope, expires string
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "create",
		Short:   "Create a token and print its secret once",
		Example: "  faxmesh token create --name nightly --scope send,status --expires 90d",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if name == "" || scope == "" {
				return terminal.Usagef("--name and --scope are required, e.g. --name nightly --scope send,status")
			}
			scopes, err := fax.ParseScopes(scope)
			if err != nil {
				return &terminal.Error{Status: terminal.Usage, Err: err}
			}
			until, err := parseExpiry(expires, time.Now())
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				secret, err := c.NewAPIToken(cmd.Context(), name, scopes, until)
				if err != nil {
					return err
				}
				if asJSON {
					token := fax.APIToken{Name: name, Account: c.Session().Account, Scopes: scopes, Created: fax.At(time.Now()), Expires: until}
					stored, _ := c.APITokens(cmd.Context(), "") // a failure must not lose the secret
					if i := slices.IndexFunc(stored, func(t fax.APIToken) bool { return t.Name == name }); i >= 0 {
						token = stored[i]
					}
					return a.JSON(createdToken{token, secret})
				}
				if s := c.Session(); scopes.Has(fax.ScopeSend) && severalLocations(s.Nodes) {
					fmt.Fprintf(a.Err,
						"with this token, numbers without a country code are treated as local to the site of node %s; "+
							"to use another site, create the token while logged in there\n",
						terminal.Clean(s.Origin))
				}
				fmt.Fprintf(a.Err, "created token %s with scopes %s, %s; save its secret, which is not shown again:\n", name, scopes, expiryText(until))
				fmt.Fprintln(a.Out, secret)
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&name, "name", "", "name of the token")
	cmd.Flags().StringVar(&scope, "scope", "", "comma-separated scopes: send, status, inbox, view, assign, admin, delete, books")
	cmd.Flags().StringVar(&expires, "expires", "", "lifetime in days, e.g. 90d (default: no expiry)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print the token and its secret as JSON")
	return cmd
}

// severalLocations reports whether the nodes would interpret a local telephone number
// differently.
func severalLocations(nodes []fax.Node) bool {
	return slices.ContainsFunc(nodes, func(n fax.Node) bool { return n.Location != nodes[0].Location })
}

// createdToken is the output of token create --json.
type createdToken struct {
	fax.APIToken
	Secret string `json:"secret"`
}

// parseExpiry parses a lifetime in days, such as 90d. It returns 0 (no expiry) for "".
func parseExpiry(s string, now time.Time) (fax.Millis, error) {
	if s == "" {
		return 0, nil
	}
	days, err := strconv.Atoi(strings.TrimSuffix(s, "d"))
	if err != nil || days < 1 || days > fax.MaxTokenDays {
		return 0, terminal.Usagef("--expires must be a number of days such as 90d, at most %d", fax.MaxTokenDays)
	}
	return fax.At(now.AddDate(0, 0, days)), nil
}

func expiryText(at fax.Millis) string {
	if at == 0 {
		return "no expiry"
	}
	return "valid until " + cli.FormatTime(at)
}

func (a *app) apiTokenList() *cobra.Command {
	var asJSON bool
	var account string
	cmd := &cobra.Command{
		Use: "list", Short: "List tokens", Args: cobra.NoArgs,
		Long: "List API tokens. The time of last use is accurate to about an hour.",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				tokens, err := c.APITokens(cmd.Context(), account)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(tokens))
				}
				var rows [][]string
				for _, t := range tokens {
					rows = append(rows, []string{t.Name, t.Scopes.String(), cli.FormatTime(t.Created), cmp.Or(cli.FormatTime(t.Expires), "never"), cmp.Or(cli.FormatTime(t.Used), "never")})
				}
				return a.Table("No tokens.", "TOKEN SCOPES CREATED EXPIRES LAST-USED", rows)
			})
		},
	}
	cmd.Flags().StringVar(&account, "account", "", "list this account's tokens (requires the administer right)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) apiTokenRevoke() *cobra.Command {
	var account string
	cmd := a.ForEachArg(&cobra.Command{
		Use:   "revoke TOKEN...",
		Short: "Revoke tokens",
	}, "revoked token %s", func(c *clientlib.Client, ctx context.Context, name string) error {
		return c.DropAPIToken(ctx, account, name)
	})
	cmd.Flags().StringVar(&account, "account", "", "revoke this account's tokens (requires the administer right)")
	return cmd
}
