package cli

import (
	"cmp"
	"context"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// AddField adds an argument of the form FIELD=VALUE to values.
func AddField(values map[string]string, arg string) error {
	name, value, ok := strings.Cut(arg, "=")
	_, repeated := values[name]
	if !ok || repeated {
		return terminal.Usagef("%.60q: give each field of a paper once, as FIELD=VALUE", arg)
	}
	values[name] = value
	return nil
}

// fieldsOf describes the fields of a destination, with the optional ones in brackets.
func fieldsOf(d fax.FilingDestination) string {
	var texts []string
	for _, f := range d.Fields {
		text := f.Name + "=" + cmp.Or(strings.Join(f.Choices, "|"), f.Pattern, f.Date, "TEXT")
		if f.Optional {
			text = "[" + text + "]"
		}
		texts = append(texts, text)
	}
	return Dash(strings.Join(texts, ", "))
}

// ListDestinations makes cmd print the result of list: the cells under head, and then the fields.
func (a *App) ListDestinations(cmd *cobra.Command, list func(*clientlib.Client, context.Context) ([]fax.FilingDestination, error),
	head string, cells func(fax.FilingDestination) []string) *cobra.Command {
	asJSON := cmd.Flags().Bool("json", false, "print JSON")
	cmd.Args = cobra.NoArgs
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
			all, err := list(c, cmd.Context())
			if err != nil {
				return err
			}
			if *asJSON {
				return a.JSON(OrEmpty(all))
			}
			var rows [][]string
			for _, d := range all {
				rows = append(rows, append(cells(d), fieldsOf(d)))
			}
			return a.Table("No destinations.", head+" FIELDS", rows)
		})
	}
	return cmd
}
