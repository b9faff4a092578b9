package book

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

// bookFlag is the --shared flag. An empty name selects the user's own book.
type bookFlag struct{ name string }

func (b *bookFlag) flag(cmd *cobra.Command) {
	cmd.Flags().StringVar(&b.name, "shared", "", "use this shared address book (default: your own)")
}

func (a *app) bookCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "book",
		Short: "Manage your own and shared address books",
		Long: `Manage address books: your own, which is available at every server, and shared ones.

Concurrent edits of an entry are merged field by field, even across a network
partition. Refer to an entry by name or ID; if a name is ambiguous, the matches
are listed.`,
		Example: `  faxmesh book add "Anna Müller" --fax "+49 30 1234" --company Court
  faxmesh book find court
  faxmesh book import contacts.vcf --dry-run
  faxmesh book group add Courts "Anna Müller" "Bert Meier"
  faxmesh send Courts notice.pdf`,
	}, a.bookList(), a.bookShow(), a.bookAdd(), a.bookEdit(), a.bookRemove(), a.bookFind(), a.bookBooks(),
		a.bookImport(), a.bookExport(), a.bookGroup())
}

func (a *app) bookList() *cobra.Command {
	var in bookFlag
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the entries of an address book", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				var all []fax.Entry
				err := c.AllEntries(cmd.Context(), in.name, func(e fax.Entry) bool { all = append(all, e); return true })
				if err != nil {
					return err
				}
				slices.SortStableFunc(all, func(x, y fax.Entry) int { return strings.Compare(fax.Fold(x.Called()), fax.Fold(y.Called())) })
				if asJSON {
					return a.JSON(cli.OrEmpty(all))
				}
				var rows [][]string
				for i := range all {
					rows = append(rows, cli.EntryRow(&all[i]))
				}
				return a.Table("No entries.", "NAME NUMBER KIND COMPANY ID", rows)
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) bookShow() *cobra.Command {
	var in bookFlag
	var asJSON bool
	cmd := &cobra.Command{
		Use: "show ENTRY", Short: "Show all fields of an address book entry", Args: cobra.ExactArgs(1), ValidArgsFunction: a.CompleteNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				e, err := findEntry(cmd.Context(), c, in.name, args[0])
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(e)
				}
				a.showEntry(&e)
				return nil
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) showEntry(e *fax.Entry) {
	line := func(what, value string) {
		if value != "" {
			a.PrintLine("%-12s%s", what+":", terminal.Clean(value))
		}
	}
	line("Name", e.Called())
	for _, f := range [][2]string{{"Given", e.Given}, {"Family", e.Family}, {"Company", e.Company}, {"Department", e.Department}, {"Title", e.Title}} {
		line(f[0], f[1])
	}
	for _, r := range e.Numbers {
		further := r.Label
		if r.Preferred {
			further = strings.TrimSpace(further + " preferred")
		}
		if further != "" {
			further = " (" + further + ")"
		}
		line(string(r.Kind), r.Number+further)
	}
	for _, m := range e.Mails {
		line("Mail", m.Address)
	}
	line("Categories", strings.Join(e.Categories, ", "))
	if e.Favourite {
		line("Favourite", "yes")
	}
	for note := range strings.Lines(e.Notes) {
		line("Notes", strings.TrimRight(note, "\n"))
	}
	for _, stored := range e.Kept {
		line("Kept", stored)
	}
	line("Changed", cli.FormatTime(e.Changed))
	line("Id", e.ID)
}

func (a *app) bookRemove() *cobra.Command {
	var in bookFlag
	cmd := &cobra.Command{
		Use: "remove ENTRY...", Aliases: []string{"rm"}, Short: "Remove entries", Args: cobra.MinimumNArgs(1), ValidArgsFunction: a.CompleteNames,
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				var changes []fax.EntryChange
				for _, words := range args { // resolve all entries before removing any
					e, err := findEntry(cmd.Context(), c, in.name, words)
					if err != nil {
						return err
					}
					changes = append(changes, fax.EntryChange{Was: &e})
				}
				done, err := c.EditBook(cmd.Context(), in.name, changes...)
				for _, ch := range changes[:done] {
					a.PrintLine("removed %s", terminal.Clean(ch.Was.Called()))
				}
				return err
			})
		},
	}
	in.flag(cmd)
	return cmd
}

func (a *app) bookFind() *cobra.Command {
	var in bookFlag
	var asJSON bool
	var limit int
	cmd := &cobra.Command{
		Use: "find WORDS...", Short: "Search all address books that you can read by name, company or number", Args: cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				found, err := c.Find(cmd.Context(), clientlib.Search{Words: strings.Join(args, " "), Book: in.name, All: in.name == "", Limit: limit})
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(found))
				}
				var rows [][]string
				for _, f := range found {
					rows = append(rows, cli.FoundRow(f))
				}
				return a.Table("No matches.", "NAME NUMBER KIND COMPANY ID BOOK", rows)
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().IntVar(&limit, "limit", 20, "maximum number of results")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) bookBooks() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "books", Short: "List the address books you can read", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				books, err := c.Books(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(books))
				}
				var rows [][]string
				for _, b := range books {
					name, granted, readers := b.Name, "read", "all"
					if b.Name == "" {
						name, readers = "(your own)", "you"
					}
					if b.MayEdit {
						granted = "edit"
					}
					if b.Limited {
						readers = strings.Join(append(slices.Clone(b.Readers), b.Editors...), ",")
					}
					rows = append(rows, []string{name, fmt.Sprint(b.Size), granted, readers})
				}
				return a.Table("", "BOOK RECORDS YOUR-ACCESS READERS", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// maxCandidates is the number of matches listed for an ambiguous name.
const maxCandidates = 10

// findEntry looks up an address book entry. It fails unless exactly one matches.
func findEntry(ctx context.Context, c *clientlib.Client, book, nameOrID string) (fax.Entry, error) {
	if fax.CheckBookID("entry", nameOrID) == nil {
		if e, err := c.EntriesOf(ctx, book, []string{nameOrID}); err != nil || len(e) == 1 {
			return first(e), err
		}
	}
	found, err := c.Find(ctx, clientlib.Search{Words: nameOrID, Book: book, Limit: maxCandidates + 1})
	if err != nil {
		return fax.Entry{}, err
	}
	found = slices.DeleteFunc(found, func(f fax.Found) bool { return f.Entry == nil })
	near := cli.BestMatches(nameOrID, found)
	switch {
	case len(near) == 1:
		return *near[0].Entry, nil
	case len(near) == 0 && len(found) == 1:
		return *found[0].Entry, nil
	case len(found) == 0:
		return fax.Entry{}, fax.Errorf(fax.NotFound, "no entry %q in the address book", nameOrID)
	case len(near) == 0:
		near = found
	}
	return fax.Entry{}, Ambiguous(nameOrID, near)
}

func first(e []fax.Entry) fax.Entry {
	if len(e) == 0 {
		return fax.Entry{}
	}
	return e[0]
}

func Ambiguous(words string, found []fax.Found) error {
	lines := []error{fax.Errorf(fax.Invalid, "%q is ambiguous; use one of these IDs:", words)}
	for i, f := range found {
		if i == maxCandidates {
			lines = append(lines, errors.New("  and more"))
			break
		}
		row := cli.FoundRow(f)
		lines = append(lines, fmt.Errorf("  %s  %s  %s  %s  (%s)", terminal.Clean(row[4]), terminal.Clean(row[0]), terminal.Clean(row[1]), terminal.Clean(row[3]), terminal.Clean(row[5])))
	}
	return errors.Join(lines...)
}
