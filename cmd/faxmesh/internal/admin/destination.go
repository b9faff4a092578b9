package admin

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) destinationCommand() *cobra.Command {
	list := &cobra.Command{Use: "list", Short: "List destinations"}
	a.ListDestinations(list, (*clientlib.Client).FilingDestinations, "NAME KIND ADDRESS DEPARTMENTS", func(d fax.FilingDestination) []string {
		if d.Everybody {
			d.Departments = []string{"(everybody)"}
		}
		return []string{d.Name, d.Kind, d.Address, cli.Dash(strings.Join(d.Departments, ", "))}
	})
	remove := a.removeWithDependents(fax.ObjectDestination, "NAME", "Remove destinations, and return their pending papers",
		"Remove destinations. Their pending papers return to their teams.", (*clientlib.Client).DropFilingDestination)
	return terminal.Group(&cobra.Command{
		Use:   "destination",
		Short: "Manage the records systems into which people file faxes",
		Example: `  faxmesh admin destination add records folder archive --department wards
  faxmesh admin destination field records Patient --pattern '[0-9]{7}'
  faxmesh admin destination test records`,
	}, list, a.destinationAdd(), a.destinationSet(), a.destinationField(), a.destinationTest(),
		a.destinationLookup(), a.destinationTestLookup(), remove)
}

func (a *app) destinationAdd() *cobra.Command {
	var d fax.FilingDestinationChange
	cmd := &cobra.Command{
		Use:   "add NAME KIND ADDRESS",
		Short: "Add a destination",
		Long: `Add a destination. KIND and ADDRESS are folder and the NAME of a [FOLDERn] section,
mail and an address, webhook and a URL, or hl7 and HOST:PORT. A webhook's signing
secret is printed once. See docs/setup/filing.md.`,
		Args: cobra.ExactArgs(3),
		RunE: func(cmd *cobra.Command, args []string) error {
			d.Name, d.Kind, d.Address = args[0], args[1], args[2]
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.putDestination(cmd.Context(), c, d) })
		},
	}
	a.addDestinationFlags(cmd, &d)
	return cmd
}

func (a *app) addDestinationFlags(cmd *cobra.Command, d *fax.FilingDestinationChange) {
	f := cmd.Flags()
	f.StringSliceVar(&d.Departments, "department", nil, "departments whose members may file here, comma-separated")
	f.BoolVar(&d.Everybody, "everybody", false, "let every account but a visitor file here")
	f.StringVar(&d.FileName, "file-name", "", "name of the PDF, with {day}, {date}, {id}, {FIELD} and for a folder / (default: all fields and the ID)")
	f.BoolVar(&d.Sidecar, "sidecar", false, "folder: also write the fields to a JSON file")
	f.BoolFunc("tls", "hl7: connect with TLS, the default except on loopback; --tls=false sends papers in clear text", func(text string) error {
		on, err := strconv.ParseBool(text)
		d.TLS = &on
		return err
	})
	f.StringArrayVar(&d.Constants, "constant", nil, "hl7: a value of every message, such as MSH-5=ARCHIVE; repeat it to give all of them")
	f.Func("ca-file", "webhook, hl7: PEM `file` with the certificate of a private CA", readInto(&d.CA))
	f.Func("client-cert-file", "webhook, hl7: PEM `file` with a client certificate and its private key", func(path string) error {
		d.ClientKeyPair = new("")
		return readInto(d.ClientKeyPair)(path)
	})
	f.Func("header-file", "webhook: `file` with a header such as \"X-API-Key: KEY\"; - is standard input", func(path string) error {
		header, err := a.readHeader(path)
		d.Header = &header
		return err
	})
}

// readInto returns the parser of a flag that names a file. The empty name leaves text empty.
func readInto(text *string) func(path string) error {
	return func(path string) error {
		if path == "" {
			return nil
		}
		content, err := os.ReadFile(path)
		*text = string(content)
		return err
	}
}

// setIfGiven stores the value of a flag, unless the command line omits that flag.
func setIfGiven[T any](cmd *cobra.Command, flag string, to *T, value T) {
	if cmd.Flags().Changed(flag) {
		*to = value
	}
}

func (a *app) destinationSet() *cobra.Command {
	var given fax.FilingDestinationChange
	cmd := &cobra.Command{
		Use:   "set NAME",
		Short: "Change a destination",
		Long:  `Change a destination. Each flag replaces its setting, and the value "" removes it.`,
		Args:  cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.editDestination(cmd.Context(), args[0], func(d *fax.FilingDestinationChange) error {
				setIfGiven(cmd, "address", &d.Address, given.Address)
				setIfGiven(cmd, "department", &d.Departments, given.Departments)
				setIfGiven(cmd, "everybody", &d.Everybody, given.Everybody)
				setIfGiven(cmd, "file-name", &d.FileName, given.FileName)
				setIfGiven(cmd, "sidecar", &d.Sidecar, given.Sidecar)
				setIfGiven(cmd, "tls", &d.TLS, given.TLS)
				setIfGiven(cmd, "constant", &d.Constants, slices.DeleteFunc(given.Constants, func(c string) bool { return c == "" }))
				setIfGiven(cmd, "ca-file", &d.CA, given.CA)
				d.Header, d.NewSecret, d.ClientKeyPair = given.Header, given.NewSecret, given.ClientKeyPair
				return nil
			})
		},
	}
	a.addDestinationFlags(cmd, &given)
	cmd.Flags().StringVar(&given.Address, "address", "", "the folder's name, mail address, URL or HOST:PORT")
	cmd.Flags().BoolVar(&given.NewSecret, "new-secret", false, "webhook: replace the signing secret, and print it once")
	return cmd
}

func (a *app) destinationField() *cobra.Command {
	var field fax.FilingField
	var remove bool
	cmd := &cobra.Command{
		Use:   "field NAME FIELD",
		Short: "Add, replace or remove a field of a destination",
		Args:  cobra.ExactArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			field.Name = args[1]
			return a.editDestination(cmd.Context(), args[0], func(d *fax.FilingDestinationChange) error {
				i := slices.IndexFunc(d.Fields, func(f fax.FilingField) bool { return fax.Fold(f.Name) == fax.Fold(field.Name) })
				switch {
				case remove && i < 0:
					return fax.Errorf(fax.NotFound, "%s has no field %q", d.Name, field.Name)
				case remove:
					d.Fields = slices.Delete(d.Fields, i, i+1)
				case i < 0:
					d.Fields = append(d.Fields, field)
				default:
					d.Fields[i] = field
				}
				return nil
			})
		},
	}
	f := cmd.Flags()
	f.StringVar(&field.Pattern, "pattern", "", "regular expression for the whole value")
	f.StringVar(&field.Example, "example", "", "a value that explains the pattern to users")
	f.Func("choice", "a possible `value`, instead of a pattern; repeatable", func(choice string) error {
		if strings.Contains(choice, "=") {
			fmt.Fprintf(a.Err, "note: all of %q is the value; for a code with a label, use --label\n", choice)
		}
		field.Choices = append(field.Choices, choice)
		return nil
	})
	f.Func("label", "a choice and what users see for it, as `CHOICE=LABEL`; repeatable", func(text string) error {
		choice, _ := fax.SplitLabel(text)
		if !slices.Contains(field.Choices, choice) {
			field.Choices = append(field.Choices, choice)
		}
		field.Labels = append(field.Labels, text)
		return nil
	})
	f.StringVar(&field.Date, "date", "", "the value is a date, which the destination gets in this `form`: "+strings.Join(fax.DateForms, ", "))
	f.BoolVar(&field.Optional, "optional", false, "allow an empty value")
	f.StringVar(&field.HL7, "hl7", "", "position in an HL7 message, such as PID-3")
	f.BoolVar(&remove, "remove", false, "remove the field")
	return cmd
}

func (a *app) editDestination(ctx context.Context, name string, edit func(*fax.FilingDestinationChange) error) error {
	return a.WithClient(ctx, func(c *clientlib.Client) error {
		all, err := c.FilingDestinations(ctx)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(all, func(d fax.FilingDestination) bool { return fax.Fold(d.Name) == fax.Fold(name) })
		if i < 0 {
			return fax.Errorf(fax.NotFound, "there is no destination %q", name)
		}
		d := fax.FilingDestinationChange{FilingDestination: all[i], Replace: true}
		if err := edit(&d); err != nil {
			return err
		}
		return a.putDestination(ctx, c, d)
	})
}

func (a *app) putDestination(ctx context.Context, c *clientlib.Client, d fax.FilingDestinationChange) error {
	secret, err := c.PutFilingDestination(ctx, d)
	if secret != "" {
		fmt.Fprintf(a.Err, "saved destination %s; keep its signing secret, which is not shown again:\n", terminal.Clean(d.Name))
		a.PrintLine("%s", secret)
		a.Result("secret", secret)
	} else if err == nil {
		a.PrintLine("saved destination %s", terminal.Clean(d.Name))
	}
	return err
}

func (a *app) destinationTest() *cobra.Command {
	return &cobra.Command{
		Use:   "test NAME [FIELD=VALUE...]",
		Short: "Send a made-up paper to a destination",
		Long:  "Send a made-up paper, and wait for the result. An omitted field is TEST, its first choice, or today.",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			values := map[string]string{}
			for _, arg := range args[1:] {
				if err := cli.AddField(values, arg); err != nil {
					return err
				}
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				d, err := c.TestFilingDestination(cmd.Context(), args[0], values)
				if err != nil {
					return err
				}
				if d.Failed {
					return fmt.Errorf("the test paper was not delivered: %s", terminal.Clean(d.Result()))
				}
				a.PrintLine("the test paper was delivered: %s", terminal.Clean(d.Result()))
				return nil
			})
		},
	}
}
