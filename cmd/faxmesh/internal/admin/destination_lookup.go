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
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) destinationLookup() *cobra.Command {
	var given fax.FilingLookupChange
	var remove, asJSON bool
	cmd := &cobra.Command{
		Use:   "lookup NAME [URL]",
		Short: "Show, set or remove the lookup that confirms whose paper it is",
		Long: `Show, set or remove the lookup of a destination. URL is a FHIR patient search, or a SQL
view behind an HTTP gateway, with {number}, {born} and {name} in its query. Each flag
replaces its setting, and the value "" removes it. See docs/setup/lookup.md.`,
		Example: `  faxmesh admin destination lookup Archive --fill Patient=number --header-file header \
    'https://db.example.org/records/patients.json?_shape=array&number={number}&born={born}'`,
		Args: cobra.RangeArgs(1, 2),
	}
	f := cmd.Flags()
	f.StringArrayVar(&given.Fill, "fill", nil, "a field and its column, as `FIELD=COLUMN`: number, name, given or born; repeatable")
	f.StringVar(&given.TokenURL, "token-url", "", "OAuth: the token endpoint for client credentials")
	f.StringVar(&given.ClientID, "client-id", "", "OAuth: the client ID")
	f.StringVar(&given.Scope, "scope", "", "OAuth: scopes, separated by spaces")
	f.Func("secret-file", "OAuth: `file` with the client secret; - is standard input", func(path string) (err error) {
		given.ClientSecret, err = a.readSecret(path, "the client secret")
		return err
	})
	f.Func("header-file", "`file` with a header such as \"X-API-Key: KEY\"; - is standard input", func(path string) error {
		header, err := a.readHeader(path)
		given.Header = &header
		return err
	})
	f.Func("ca-file", "PEM `file` with the certificate of a private CA", readInto(&given.CA))
	f.BoolVar(&remove, "remove", false, "remove the lookup")
	f.BoolVar(&asJSON, "json", false, "print JSON")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		settings := []string{"fill", "token-url", "client-id", "scope", "secret-file", "header-file", "ca-file"}
		changes := len(args) == 2 || slices.ContainsFunc(settings, f.Changed)
		if remove && changes {
			return terminal.Usagef("--remove takes no URL and no settings")
		}
		return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
			l, err := lookupOf(cmd.Context(), c, args[0])
			if len(args) == 2 {
				l.URL = args[1]
			}
			switch {
			case err != nil:
				return err
			case l.URL == "":
				return fax.Errorf(fax.NotFound, "the destination %q has no lookup", args[0])
			case remove:
				l = fax.FilingLookup{Destination: l.Destination}
			case !changes:
				return a.printLookup(l, asJSON)
			}
			setIfGiven(cmd, "fill", &l.Fill, given.Fill)
			setIfGiven(cmd, "token-url", &l.TokenURL, given.TokenURL)
			setIfGiven(cmd, "client-id", &l.ClientID, given.ClientID)
			setIfGiven(cmd, "scope", &l.Scope, given.Scope)
			setIfGiven(cmd, "ca-file", &l.CA, given.CA)
			given.FilingLookup = l
			switch err := c.PutFilingLookup(cmd.Context(), given); {
			case err != nil:
				return err
			case asJSON:
				return a.JSON(l)
			case remove:
				a.PrintLine("removed the lookup of %s", terminal.Clean(l.Destination))
			default:
				a.PrintLine("saved the lookup of %s; try it with: faxmesh admin destination test-lookup", terminal.Clean(l.Destination))
			}
			return nil
		})
	}
	return cmd
}

// lookupOf returns the lookup of a destination, which has no URL if there is none.
func lookupOf(ctx context.Context, c *clientlib.Client, name string) (fax.FilingLookup, error) {
	all, err := c.FilingLookups(ctx)
	for _, l := range all {
		if fax.Fold(l.Destination) == fax.Fold(name) {
			return l, err
		}
	}
	return fax.FilingLookup{Destination: name}, err
}

func (a *app) printLookup(l fax.FilingLookup, asJSON bool) error {
	if asJSON {
		return a.JSON(l)
	}
	rows := [][]string{
		{"url", l.URL},
		{"fill", strings.Join(l.Fill, ", ")},
		{"header", l.HeaderName},
		{"token-url", l.TokenURL},
		{"client-id", l.ClientID},
		{"scope", l.Scope},
	}
	return a.Table("", "SETTING VALUE", slices.DeleteFunc(rows, func(row []string) bool { return row[1] == "" }))
}

func (a *app) destinationTestLookup() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "test-lookup NAME SEARCH...",
		Short: "Search with the lookup of a destination",
		Long: `Search as a clerk would, for a number or for a name with an optional date of birth.
The first person found is then looked up as for filing. Only the server to which
you are logged in makes the requests.`,
		Example: "  faxmesh admin destination test-lookup Archive Quinn 23.02.1974",
		Args:    cobra.MinimumNArgs(2),
	}
	asJSON := cmd.Flags().Bool("json", false, "print JSON")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
			test, err := c.TestFilingLookup(cmd.Context(), args[0], strings.Join(args[1:], " "))
			switch {
			case err != nil:
			case *asJSON:
				test.People = cli.OrEmpty(test.People)
				err = a.JSON(test)
			default:
				err = a.printLookupTest(test)
			}
			if err == nil && test.Failure != "" {
				return errors.New(terminal.Clean(test.Failure))
			}
			return err
		})
	}
	return cmd
}

func (a *app) printLookupTest(test fax.LookupTest) error {
	for _, r := range test.Requests {
		result := fmt.Sprintf("%s, records: %d %s", r.Status, r.Records, r.Detail)
		if r.Status == "" {
			result = "no response"
		}
		a.PrintLine("%s: GET %s", terminal.Clean(test.Node), terminal.Clean(r.URL))
		a.PrintLine("  %s", terminal.Clean(strings.TrimSpace(result)))
	}
	var rows [][]string
	for _, p := range test.People {
		rows = append(rows, []string{p.Number, p.Name, cli.Dash(p.Given), cli.Dash(p.Born)})
	}
	if len(rows) == 0 {
		return nil
	}
	return a.Table("", "NUMBER NAME GIVEN BORN", rows)
}
