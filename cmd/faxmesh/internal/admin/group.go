package admin

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) groupCommand() *cobra.Command {
	return terminal.Group(&cobra.Command{
		Use:   "group",
		Short: "Manage access groups (named sets of rights)",
		Long: `Manage access groups, which are named sets of rights. An account has its own
rights plus those of its groups. Changing a group affects its members immediately.

Every cluster has five built-in groups: individual, individual-received,
department-member, supervisor and administrator.`,
		Example: `  faxmesh admin group add frontdesk --rights send,see-received,assign
  faxmesh admin group set frontdesk --rights send,see-received
  faxmesh admin account set reception --group frontdesk
  faxmesh admin group list`,
	}, a.groupList(), a.groupPut("add NAME", "Add a group", "group %s has rights: %s\n", true),
		a.groupPut("set NAME", "Set a group's rights or its directory group", "group %s now has rights: %s\n", false),
		a.groupRemove())
}

func (a *app) groupList() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "list", Short: "List groups", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				groups, err := c.Groups(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(groups))
				}
				var rows [][]string
				for _, g := range groups {
					kind := "custom"
					if g.Standing {
						kind = "built-in"
					}
					rows = append(rows, []string{g.Name, kind, g.Rights.String(), g.MappedFrom()})
				}
				return a.TableWithOptional("No groups.", "GROUP KIND RIGHTS", "DIRECTORY-GROUP", rows)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) groupPut(use, short, done string, isNew bool) *cobra.Command {
	var rights, directoryGroup string
	verb, _, _ := strings.Cut(use, " ")
	cmd := &cobra.Command{
		Use: use, Short: short, Args: cobra.ExactArgs(1),
		Example: "  faxmesh admin group " + verb + " frontdesk --rights send,see-received,assign",
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			g := fax.Group{Name: args[0]}
			if cmd.Flags().Changed("directory-group") {
				g.DirectoryGroup = &directoryGroup
			}
			if rights == "" && (isNew || g.DirectoryGroup == nil) {
				return terminal.Usagef("--rights is required, e.g. --rights send,see-received")
			}
			if g.Rights, err = fax.ParseRights(rights); err != nil {
				return &terminal.Error{Status: terminal.Usage, Err: err}
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if rights == "" {
					all, err := c.Groups(cmd.Context())
					if err != nil {
						return err
					}
					i := slices.IndexFunc(all, func(has fax.Group) bool { return fax.Fold(has.Name) == fax.Fold(g.Name) })
					if i < 0 {
						return fax.Errorf(fax.NotFound, "there is no group %q", g.Name)
					}
					g.Rights = all[i].Rights
				}
				if err := c.PutGroup(cmd.Context(), g, isNew); err != nil {
					return err
				}
				fmt.Fprintf(a.Out, done, args[0], g.Rights)
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&rights, "rights", "", "the group's rights, e.g. send,see-received")
	cmd.Flags().StringVar(&directoryGroup, "directory-group", "", "group of the directory or identity provider whose people become members; empty for none")
	return cmd
}

func (a *app) groupRemove() *cobra.Command {
	return a.RemoveCommand("GROUP", "Remove groups", "Remove groups. Their members lose the groups' rights.",
		"removed group %s", (*clientlib.Client).DropGroup)
}

func (a *app) accountSet() *cobra.Command {
	var groups []string
	var rights, fullName string
	cmd := &cobra.Command{
		Use:   "set ACCOUNT",
		Short: "Set an account's full name, groups or directly granted rights",
		Long: `Set an account's full name, groups or own rights. --group replaces the current
groups; --group "" removes the account from all of them.`,
		Example: `  faxmesh admin account set reception --group frontdesk,department-member
  faxmesh admin account set reception --rights none --group frontdesk`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			own, regroup := cmd.Flags().Changed("rights"), cmd.Flags().Changed("group")
			rename := cmd.Flags().Changed("full-name")
			if !own && !regroup && !rename {
				return terminal.Usagef("nothing to change; give --full-name, --group or --rights")
			}
			granted, err := fax.ParseRights(rights)
			if err != nil {
				return &terminal.Error{Status: terminal.Usage, Err: err}
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if rename {
					if err := c.SetFullName(cmd.Context(), args[0], fullName); err != nil {
						return err
					}
					fmt.Fprintf(a.Out, "account %s has the full name %q\n", args[0], fullName)
				}
				if regroup { // groups first: --rights may take administer from the last administrator
					if err := c.SetGroups(cmd.Context(), args[0], nonEmpty(groups)); err != nil {
						return err
					}
					fmt.Fprintf(a.Out, "account %s is in groups: %s\n", args[0], strings.Join(append(nonEmpty(groups), noneIfEmpty(groups)...), ", "))
				}
				if own {
					if err := c.SetRights(cmd.Context(), args[0], granted); err != nil {
						return err
					}
					fmt.Fprintf(a.Out, "account %s has directly granted rights: %s\n", args[0], granted)
				}
				return nil
			})
		},
	}
	cmd.Flags().StringVar(&fullName, "full-name", "", "the name of the account's person; empty removes it")
	cmd.Flags().StringSliceVar(&groups, "group", nil, "access groups to put the account in, replacing its current groups")
	cmd.Flags().StringVar(&rights, "rights", "", "the account's own rights, comma-separated")
	return cmd
}

func nonEmpty(words []string) (list []string) {
	for _, w := range words {
		if w != "" {
			list = append(list, w)
		}
	}
	return list
}

// noneIfEmpty returns ["none"] if every string in values is empty, and nil otherwise.
func noneIfEmpty(values []string) []string {
	if len(nonEmpty(values)) == 0 {
		return []string{"none"}
	}
	return nil
}
