package admin

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) accountBlock() *cobra.Command {
	return a.ForEachArg(&cobra.Command{
		Use:   "block ACCOUNT...",
		Short: "Block accounts at once, whatever their source",
		Long: `Block accounts. Their sessions end, their API tokens are revoked, and their
pending faxes are put on hold. Only "faxmesh admin account unblock" lifts a block;
no directory, identity provider or new password does.`,
	}, "blocked account %s", (*clientlib.Client).BlockAccount)
}

func (a *app) accountUnblock() *cobra.Command {
	return a.ForEachArg(&cobra.Command{Use: "unblock ACCOUNT...", Short: "Lift the block of accounts"},
		"unblocked account %s", (*clientlib.Client).UnblockAccount)
}

type offboardFlags struct {
	successor        string
	end, keep        []string
	dry, yes, asJSON bool
	join             bool
}

// plan returns the offboarding that the flags describe, or nil if they ask only for the list.
func (f offboardFlags) plan() (*fax.Offboarding, error) {
	all := slices.Equal(f.end, []string{"all"})
	switch {
	case f.successor == "" && len(f.end)+len(f.keep) == 0 && !f.join && (!f.yes || f.dry):
		return nil, nil
	case all == (f.successor != ""):
		return nil, terminal.Usagef("give either --to SUCCESSOR or --end all")
	case all:
		f.end = nil
	}
	kinds := func(names []string) (kinds []fax.ReferenceKind) {
		for _, name := range names {
			kinds = append(kinds, fax.ReferenceKind(name))
		}
		return kinds
	}
	plan := fax.Offboarding{Successor: f.successor, End: kinds(f.end), Keep: kinds(f.keep), Join: f.join}
	return &plan, plan.Check()
}

func (a *app) accountOffboard() *cobra.Command {
	var flags offboardFlags
	cmd := &cobra.Command{
		Use:   "offboard ACCOUNT",
		Short: "List what refers to a leaver, and hand it to a successor or end it",
		Long: `List the references to an account. With --to or --end all, also block the
account and dispose of what is listed, after a confirmation.

A successor takes over the kinds received (personal faxes), scheduled (pending
outgoing faxes), routes (fax numbers), rules and webhooks. The kinds departments,
books, tokens and mail can only end. Ending cancels scheduled faxes and makes
received ones unassigned; no fax is deleted.

A department's received fax always returns to the department. Its pending fax goes
only to a successor who is a member, and is otherwise held. The kind deputies lists
the people who will need another deputy. The kind unstaffed lists the departments
in which nobody else works; --join adds the successor to them.`,
		Example: `  faxmesh admin account offboard jsmith
  faxmesh admin account offboard jsmith --to mmiller --end webhooks
  faxmesh admin account offboard jsmith --end all --keep rules`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			plan, err := flags.plan()
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.offboard(cmd.Context(), c, args[0], plan, flags) })
		},
	}
	cmd.Flags().StringVar(&flags.successor, "to", "", "the successor's `account`")
	cmd.Flags().StringSliceVar(&flags.end, "end", nil, "`kinds` to end instead of handing them over, or all")
	cmd.Flags().StringSliceVar(&flags.keep, "keep", nil, "`kinds` to leave as they are")
	cmd.Flags().BoolVar(&flags.join, "join", false, "add the successor to the departments in which nobody else works")
	cmd.Flags().BoolVar(&flags.dry, "dry-run", false, "show the changes without making them")
	cmd.Flags().BoolVarP(&flags.yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&flags.asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) offboard(ctx context.Context, c *clientlib.Client, name string, plan *fax.Offboarding, flags offboardFlags) error {
	lists, err := previewOffboarding(ctx, c, name, plan)
	switch {
	case err != nil:
	case flags.asJSON:
		err = a.JSON(cli.OrEmpty(lists))
	default:
		err = a.printReferences(lists, plan)
	}
	switch {
	case err != nil, plan == nil, flags.dry:
		return err
	case !flags.yes && !a.Asking():
		return terminal.Usagef("cannot ask for confirmation without a terminal; add --yes")
	case !flags.yes:
		if yes, err := a.Confirm(fmt.Sprintf("Block %s and make these changes?", terminal.Clean(name))); !yes {
			return errors.Join(errors.New("nothing was changed"), err)
		}
	}
	if _, err = c.Offboard(ctx, name, *plan); err == nil && !flags.asJSON {
		a.PrintLine("offboarded account %s", terminal.Clean(name))
	}
	return err
}

// previewOffboarding returns the references to an account. It fails if plan, which may be nil, would.
func previewOffboarding(ctx context.Context, c *clientlib.Client, name string, plan *fax.Offboarding) ([]fax.ReferenceList, error) {
	if plan == nil {
		return c.References(ctx, name)
	}
	dry := *plan
	dry.DryRun = true
	return c.Offboard(ctx, name, dry)
}

// printReferences prints a table of references, with their disposal unless plan is nil.
func (a *app) printReferences(lists []fax.ReferenceList, plan *fax.Offboarding) error {
	header := "KIND NAME DETAIL"
	if plan != nil {
		header = "ACTION " + header
	}
	var rows [][]string
	for _, list := range lists {
		if more := list.Count - len(list.Items); len(list.Items) == 0 { // a helpdesk gets only the number of faxes
			list.Items = []fax.Reference{{Name: fmt.Sprintf("%d in all", more)}}
		} else if more > 0 {
			list.Items = append(list.Items, fax.Reference{Name: fmt.Sprintf("and %d more", more)})
		}
		for _, r := range list.Items {
			row := []string{string(list.Kind), r.Name, referenceDetail(list.Kind, r)}
			switch {
			case plan == nil:
			case list.Kind == fax.RefReceived && r.Departments != "":
				row = slices.Insert(row, 0, "return")
			case list.Kind == fax.RefUnstaffed && plan.Join:
				row = slices.Insert(row, 0, "join")
			default:
				row = slices.Insert(row, 0, string(plan.Disposal(list.Kind)))
			}
			rows = append(rows, row)
		}
	}
	return a.Table("Nothing refers to this account.", header, rows)
}

func referenceDetail(kind fax.ReferenceKind, r fax.Reference) string {
	switch {
	case kind == fax.RefDeputies:
		return "needs another deputy"
	case kind == fax.RefUnstaffed:
		return "has no other member who can work"
	case kind == fax.RefDestinations && r.Detail != "":
		return "needs another address than " + r.Detail
	case r.Departments == "":
		return r.Detail
	case kind == fax.RefReceived:
		return "returns to " + r.Departments
	}
	return r.Detail + " (only a member of " + r.Departments + " takes it over)"
}
