package book

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) bookGroup() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "group",
		Short: "Manage groups of recipients",
		Example: `  faxmesh book group add Courts "Anna Müller" "Bert Meier"
  faxmesh book group show Courts
  faxmesh book group remove-member Courts "Bert Meier"`,
	}, a.bookGroupList(), a.bookGroupShow(), a.bookGroupAdd(), a.bookGroupRemoveMember(), a.bookGroupRemove())
}

func findGroup(ctx context.Context, c *clientlib.Client, book, words string) (g fax.BookGroup, found bool, err error) {
	groups, err := c.BookGroups(ctx, book)
	if err != nil {
		return g, false, err
	}
	var same []fax.BookGroup
	for _, g := range groups {
		if g.ID == words {
			return g, true, nil
		}
		if fax.Fold(g.Name) == fax.Fold(strings.TrimSpace(words)) {
			same = append(same, g)
		}
	}
	switch len(same) {
	case 0:
		return g, false, nil
	case 1:
		return same[0], true, nil
	}
	return g, false, fax.Errorf(fax.Invalid, "%d groups are named %q; use an ID from: faxmesh book group list", len(same), words)
}

func requireGroup(ctx context.Context, c *clientlib.Client, book, words string) (fax.BookGroup, error) {
	g, found, err := findGroup(ctx, c, book, words)
	if err == nil && !found {
		err = fax.Errorf(fax.NotFound, "no group %q; see: faxmesh book group list", words)
	}
	return g, err
}

func (a *app) bookGroupList() *cobra.Command {
	var in bookFlag
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List the recipient groups of an address book", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				groups, err := c.BookGroups(cmd.Context(), in.name)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(groups))
				}
				var rows [][]string
				for _, g := range groups {
					rows = append(rows, []string{g.Name, g.Notes, g.ID})
				}
				return a.Table("No groups.", "GROUP NOTES ID", rows)
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) bookGroupShow() *cobra.Command {
	var in bookFlag
	var asJSON bool
	cmd := &cobra.Command{
		Use: "show GROUP", Short: "List the members of a group", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				g, err := requireGroup(cmd.Context(), c, in.name, args[0])
				if err == nil {
					g, err = c.BookGroup(cmd.Context(), in.name, g.ID)
				}
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(g)
				}
				entries, err := MembersOf(cmd.Context(), c, in.name, g)
				if err != nil {
					return err
				}
				var rows [][]string
				for i := range entries {
					rows = append(rows, cli.EntryRow(&entries[i]))
				}
				return a.Table("The group is empty.", "NAME NUMBER KIND COMPANY ID", rows)
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func MembersOf(ctx context.Context, c *clientlib.Client, book string, g fax.BookGroup) ([]fax.Entry, error) {
	var ids []string
	for _, m := range g.Members {
		ids = append(ids, m.Entry)
	}
	return c.EntriesOf(ctx, book, ids)
}

func (a *app) bookGroupAdd() *cobra.Command {
	var in bookFlag
	var notes string
	cmd := &cobra.Command{
		Use:   "add GROUP [ENTRY...]",
		Short: "Create a group, or add entries to one",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				g, found, err := findGroup(cmd.Context(), c, in.name, args[0])
				if err != nil {
					return err
				}
				change := fax.BookGroupChange{ID: g.ID}
				if !found {
					change.ID, change.Name = clientlib.NewID(), &args[0]
				}
				if cmd.Flags().Changed("notes") {
					change.Notes = &notes
				}
				for _, words := range args[1:] {
					e, err := findEntry(cmd.Context(), c, in.name, words)
					if err != nil {
						return err
					}
					change.Add = append(change.Add, fax.Member{Entry: e.ID})
				}
				if err := c.EditBookGroup(cmd.Context(), in.name, change); err != nil {
					return err
				}
				a.PrintLine("entries added to group %s: %d", terminal.Clean(args[0]), len(change.Add))
				return nil
			})
		},
	}
	in.flag(cmd)
	cmd.Flags().StringVar(&notes, "notes", "", "notes")
	return cmd
}

func (a *app) bookGroupRemoveMember() *cobra.Command {
	var in bookFlag
	cmd := &cobra.Command{
		Use: "remove-member GROUP ENTRY...", Short: "Remove entries from a group", Args: cobra.MinimumNArgs(2),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				g, err := requireGroup(cmd.Context(), c, in.name, args[0])
				if err != nil {
					return err
				}
				if g, err = c.BookGroup(cmd.Context(), in.name, g.ID); err != nil {
					return err
				}
				change := fax.BookGroupChange{ID: g.ID}
				for _, words := range args[1:] {
					e, err := findEntry(cmd.Context(), c, in.name, words)
					if err != nil {
						return err
					}
					if !slices.ContainsFunc(g.Members, func(m fax.Member) bool { return m.Entry == e.ID }) {
						return fax.Errorf(fax.NotFound, "%q is not in the group", e.Called())
					}
					change.Remove = append(change.Remove, e.ID)
				}
				if err := c.EditBookGroup(cmd.Context(), in.name, change); err != nil {
					return err
				}
				a.PrintLine("entries removed from group %s: %d", terminal.Clean(args[0]), len(change.Remove))
				return nil
			})
		},
	}
	in.flag(cmd)
	return cmd
}

func (a *app) bookGroupRemove() *cobra.Command {
	var in bookFlag
	cmd := &cobra.Command{
		Use: "remove GROUP", Aliases: []string{"rm"}, Short: "Remove a group, keeping its entries", Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				g, err := requireGroup(cmd.Context(), c, in.name, args[0])
				if err == nil {
					err = c.EditBookGroup(cmd.Context(), in.name, fax.BookGroupChange{ID: g.ID, Drop: true})
				}
				if err == nil {
					fmt.Fprintf(a.Out, "removed group %s\n", terminal.Clean(args[0]))
				}
				return err
			})
		},
	}
	in.flag(cmd)
	return cmd
}
