package admin

import (
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/book"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) adminBookCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "book",
		Short: "Manage shared address books",
		Long: `Manage shared address books. Without --reader, every account except visitors can
read a book, even if it was restricted before.
Accounts with the edit-shared-book right can edit all of them.`,
		Example: `  faxmesh admin book set Office --editor reception
  faxmesh admin book set Board --reader boss --reader secretary
  faxmesh admin book remove Office`,
	}, a.adminBookSet(), a.adminBookRemove(), book.BooksCommand(a.App))
}

// sharedBook is the output of admin book set --json.
type sharedBook struct {
	Name    string   `json:"name"`
	Readers []string `json:"readers"` // empty means all accounts
	Editors []string `json:"editors"`
}

func (a *app) adminBookSet() *cobra.Command {
	var readers, editors []string
	var asJSON bool
	cmd := &cobra.Command{
		Use: "set BOOK", Short: "Create a shared address book, or set who can read and edit it", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if err := c.PutBook(cmd.Context(), args[0], readers, editors); err != nil {
					return err
				}
				if asJSON {
					return a.JSON(sharedBook{args[0], cli.OrEmpty(slices.DeleteFunc(readers, func(r string) bool { return r == fax.AllReaders })), cli.OrEmpty(editors)})
				}
				a.PrintLine("saved address book %s", terminal.Clean(args[0]))
				if len(readers) == 0 {
					fmt.Fprintf(a.Err, "%s: every account can read it; restrict it with --reader\n", home.Program)
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().StringArrayVar(&readers, "reader", nil, "account that can read the address book (repeatable; default: all)")
	cmd.Flags().StringArrayVar(&editors, "editor", nil, "account that can edit the address book (repeatable)")
	return cmd
}

func (a *app) adminBookRemove() *cobra.Command {
	return a.RemoveCommand("BOOK", "Remove address books and all their entries", "", "removed address book %s", (*clientlib.Client).DropBook)
}
