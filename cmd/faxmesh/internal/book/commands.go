// Package book has the commands that search, edit, import and export address books.
package book

import (
	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

type app struct{ *cli.App }

// Commands returns the package's commands in the order of the help text.
func Commands(base *cli.App) []*cobra.Command {
	a := &app{base}
	return []*cobra.Command{a.bookCommand()}
}

// BooksCommand returns the command that lists the address books.
func BooksCommand(base *cli.App) *cobra.Command { return (&app{base}).bookBooks() }
