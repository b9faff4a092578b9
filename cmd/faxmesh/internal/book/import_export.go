package book

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/clientlib/vcard"
	"github.com/faxmesh/faxmesh/clientlib/wire"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) bookImport() *cobra.Command {
	var in bookFlag
	var format, charset string
	var columns []string
	var opts importOptions
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Import entries from a vCard, CSV, Excel or LDIF file",
		Long: `Import entries from a file: vCard 2.1, 3.0 or 4.0; CSV or Excel (.xlsx) with a
header row, as exported by Outlook, Google and others; LDIF from Thunderbird or a
directory; or a HylaFAX phone book (.faxdb). "-" is standard input.

An imported entry updates the entry with the same UID, or else the one with the
same name and company that shares a number or email address with it. Its numbers
replace the old ones; a fax number that the file no longer gives is removed, and
other values missing from the file are kept. If only the name matches,
--same-name decides: replace the numbers, add a second entry, or (auto)
replace them if they are in the same area and no other detail differs. Importing a
file again changes nothing. Values that fit no field are stored with the entry.

A preview shows the field for each column and the old and new values of changed
entries. In a terminal, you are asked to confirm before anything is written.`,
		Example: `  faxmesh book import contacts.vcf --dry-run
  faxmesh book import outlook.csv --shared Office`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if !slices.Contains(intake.SameNames(), opts.sameName) {
				return terminal.Usagef("--same-name must be auto, replace or add, not %q", opts.sameName)
			}
			as, err := parseColumnFlags(columns)
			if err != nil {
				return err
			}
			file, err := a.readBook(args[0], format, charset, as)
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				return a.importFile(cmd.Context(), c, in.name, &file, opts)
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().StringVar(&format, "format", "", "file format: vcard, csv, xlsx, ldif or hylafax (default: detect)")
	cmd.Flags().StringVar(&charset, "charset", "", "character encoding of a text file, e.g. windows-1250 (default: detect)")
	cmd.Flags().StringArrayVar(&columns, "column", nil, "map an unrecognized column to a field, e.g. \"Nr 2=fax\" (repeatable)")
	cmd.Flags().StringVar(&opts.sameName, "same-name", string(intake.SameNameAuto),
		"what to do if only the name matches an existing entry: "+
			"replace its numbers, add a second entry, or decide automatically (replace, add or auto)")
	cmd.Flags().BoolVar(&opts.complete, "complete", false, "the file lists the whole book: remove the fax numbers of all other entries")
	cmd.Flags().BoolVar(&opts.dry, "dry-run", false, "show the changes without making them")
	cmd.Flags().BoolVarP(&opts.yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&opts.json, "json", false, "print JSON")
	return cmd
}

// importOptions are the flags of book import that apply after the file is read.
type importOptions struct {
	dry, yes, json bool
	complete       bool
	sameName       string
}

// importResult is the output of book import --json.
type importResult struct {
	Added   int             `json:"added"`
	Changed int             `json:"changed"`
	Same    int             `json:"same"`
	Groups  int             `json:"groups"`
	Entries int             `json:"entries"`  // entries in the file
	WithFax int             `json:"with_fax"` // entries in the file with a fax number
	Unread  []string        `json:"unread"`   // unrecognized columns
	DryRun  bool            `json:"dry_run"`
	Faults  []intake.Fault  `json:"faults"`
	Columns []intake.Column `json:"columns"`
	Changes []entryUpdate   `json:"changes"`
}

// checkNumbers has the server check the fax numbers of a file, and apply the countries that it states.
func checkNumbers(ctx context.Context, c *clientlib.Client, file *intake.File) error {
	return file.CheckNumbers(func(all []intake.NationalNumber) error {
		listed := make([]wire.ListedNumber, len(all))
		for i, n := range all {
			listed[i] = wire.ListedNumber{Number: n.Number, Country: n.Country}
		}
		converted, err := c.NumbersInCountry(ctx, listed)
		for i, n := range converted {
			all[i].Number, all[i].Problem = n.To, n.Refusal
		}
		return err
	})
}

func (a *app) importFile(ctx context.Context, c *clientlib.Client, book string, file *intake.File, opts importOptions) error {
	dry, asJSON := opts.dry, opts.json
	have, groups, err := fetchBook(ctx, c, book)
	if err != nil {
		return err
	}
	if err := checkNumbers(ctx, c, file); err != nil {
		return err
	}
	file.Complete = opts.complete
	plan := intake.MakeWith(have, groups, file, clientlib.NewID, intake.SameName(opts.sameName))
	plan.Faults = intake.WithOptions(plan.Faults, importFlag)
	books, err := c.Books(ctx)
	if err != nil {
		return err
	}
	size := len(have)
	if i := slices.IndexFunc(books, func(b fax.AddressBook) bool { return fax.Fold(b.Name) == fax.Fold(book) }); i >= 0 {
		size = books[i].Size
	}
	if err := plan.CheckCapacity(fax.AddressBook{Name: book, Size: size}, groups); err != nil {
		return err
	}
	with, without := file.WithFax()
	if !asJSON {
		a.printPlan(file, &plan, dry)
		a.printImportSummary(file, with, without)
	}
	if !dry && !opts.yes && !asJSON && a.Asking() && len(plan.Entries)+len(plan.Groups) > 0 {
		if ok, err := a.Confirm(fmt.Sprintf("Add %d and change %d entries?", plan.Added, plan.Changed)); err != nil || !ok {
			return cmp.Or(err, errors.New("nothing was imported"))
		}
	}
	if !dry {
		done, err := c.EditBook(ctx, book, plan.Entries...)
		if err != nil {
			return fmt.Errorf("import stopped after %d of %d entries: %w; import the file again to continue", done, len(plan.Entries), err)
		}
		for _, g := range plan.Groups {
			if err := c.EditBookGroup(ctx, book, g); err != nil {
				return err
			}
		}
	}
	if asJSON {
		return a.JSON(importResult{plan.Added, plan.Changed, plan.Same, len(plan.Groups), len(file.Items), with, cli.OrEmpty(file.Unread), dry, cli.OrEmpty(plan.Faults),
			cli.OrEmpty(file.Columns), cli.OrEmpty(updatesOf(&plan))})
	}
	would := ""
	if dry {
		would = "dry run: "
	}
	a.PrintLine("%s%d added, %d changed, %d groups; %d unchanged", would, plan.Added, plan.Changed, len(plan.Groups), plan.Same)
	return nil
}

func (a *app) printImportSummary(file *intake.File, with, without int) {
	a.PrintLine("entries in the file: %d; with a fax number: %d; without any number: %d", len(file.Items), with, without)
	if len(file.Unread) > 0 {
		a.PrintLine("unrecognized columns (stored with the entries): %s", terminal.Clean(strings.Join(file.Unread, ", ")))
	}
}

// fetchBook returns all entries of a book, and its groups with their members.
func fetchBook(ctx context.Context, c *clientlib.Client, book string) (entries []fax.Entry, groups []fax.BookGroup, err error) {
	err = c.AllEntries(ctx, book, func(e fax.Entry) bool { entries = append(entries, e); return true })
	if err != nil {
		return nil, nil, err
	}
	names, err := c.BookGroups(ctx, book)
	for _, g := range names {
		full, err := c.BookGroup(ctx, book, g.ID)
		if err != nil {
			return nil, nil, err
		}
		groups = append(groups, full)
	}
	return entries, groups, err
}

func (a *app) bookExport() *cobra.Command {
	var in bookFlag
	var format, out string
	cmd := &cobra.Command{
		Use:   "export",
		Short: "Export an address book as vCard or CSV",
		Long: `Export an address book as vCard 4.0, 3.0 or 2.1, or as CSV. CSV omits groups, number labels
and extra vCard properties.`,
		Example: `  faxmesh book export -o contacts.vcf
  faxmesh book export --shared Office --format csv > office.csv`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			write := map[string]func(io.Writer, []fax.Entry, []fax.BookGroup) error{
				"csv": func(w io.Writer, entries []fax.Entry, _ []fax.BookGroup) error { return table.Write(w, entries) },
			}
			for _, version := range vcard.Versions() {
				write["vcard-"+version] = func(w io.Writer, entries []fax.Entry, groups []fax.BookGroup) error {
					return vcard.Write(w, version, entries, groups)
				}
			}
			if strings.EqualFold(filepath.Ext(out), ".csv") && !cmd.Flags().Changed("format") {
				format = "csv"
			}
			if write[format] == nil {
				return terminal.Usagef("unknown format %q; use vcard-4.0, vcard-3.0, vcard-2.1 or csv", format)
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				entries, groups, err := fetchBook(cmd.Context(), c, in.name)
				if err != nil {
					return err
				}
				if out == "-" {
					return write[format](a.Out, entries, groups)
				}
				f, err := os.OpenFile(out, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
				if err != nil {
					return err
				}
				if err := write[format](f, entries, groups); err != nil {
					_ = f.Close()
					return err
				}
				a.PrintLine("exported %d entries to %s", len(entries), out)
				return f.Close()
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().StringVar(&format, "format", "vcard-4.0", "file format: vcard-4.0, vcard-3.0, vcard-2.1 or csv")
	cmd.Flags().StringVarP(&out, "output", "o", "-", "output file, or - for standard output")
	return cmd
}

// entryUpdate is an entry that an import changes.
type entryUpdate struct {
	ID     string              `json:"id"`
	Name   string              `json:"name"`
	Fields []intake.Difference `json:"fields"`
}

func updatesOf(plan *intake.Plan) (all []entryUpdate) {
	for _, c := range plan.Entries {
		if c.Was != nil {
			all = append(all, entryUpdate{c.Was.ID, c.Was.Called(), intake.Differences(c.Was, c.Now)})
		}
	}
	return all
}

// printPlan previews an import: the file's problems, its columns, the changed values and, if
// listNew is set, the new entries.
func (a *app) printPlan(file *intake.File, plan *intake.Plan, listNew bool) {
	printFaults(a.Err, plan.Faults, file.More)
	printColumns(a.Out, file.Columns)
	for _, c := range plan.Entries {
		switch {
		case c.Was != nil:
			a.PrintLine("%-8s%s", "change", terminal.Clean(c.Was.Called()))
			a.printDifferences(intake.Differences(c.Was, c.Now))
		case listNew:
			a.PrintLine("%-8s%s", "add", terminal.Clean(c.Now.Called()))
			if number, err := c.Now.FaxTo(); err == nil {
				a.PrintLine("          faxes go to %s", terminal.Clean(number))
			}
		}
	}
}

func (a *app) printDifferences(all []intake.Difference) {
	for _, d := range all {
		a.PrintLine("          %s: %s -> %s", d.Field, cmp.Or(terminal.Clean(d.Old), "(none)"), cmp.Or(terminal.Clean(d.New), "(none)"))
	}
}

func printColumns(w io.Writer, columns []intake.Column) {
	for _, c := range columns {
		sheet := ""
		if c.Sheet != "" {
			sheet = fmt.Sprintf(" of sheet %q", c.Sheet)
		}
		if c.Field != "" {
			fmt.Fprintf(w, "column  %q%s -> %s\n", c.Name, sheet, c.Field)
		}
	}
}

// printFaults prints the problems found in an imported file, and the count of omitted ones.
func printFaults(w io.Writer, faults []intake.Fault, omitted int) {
	for _, f := range faults {
		fmt.Fprintf(w, "line %d: %s\n", f.Line, terminal.Clean(f.Text))
	}
	if omitted > 0 {
		fmt.Fprintf(w, "and %d more problems\n", omitted)
	}
}
