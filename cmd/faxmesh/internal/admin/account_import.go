package admin

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/accountfile"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/desk/passwords"
)

type accountImportFlags struct {
	passwords      string
	dry, yes, json bool
}

func (a *app) accountImport() *cobra.Command {
	var flags accountImportFlags
	cmd := &cobra.Command{
		Use:   "import FILE",
		Short: "Add and update accounts from a CSV or Excel file",
		Long: `Add and update accounts from a CSV or Excel (.xlsx) file, after a preview.

The header row names the columns: Account, and optionally Name, Password, Rights,
Groups, Departments, Mail and Fax. If any row has a problem, nothing is imported.
Nothing is removed, and accounts keep their passwords, so an import can be repeated.

A shared or invalid fax number is left out, with a warning. Faxes to an imported
number are dialled until one has reached the cluster by telephone, or you confirm
the number with "faxmesh admin numbers add NUMBER ACCOUNT".

New accounts must change their password at the first login. If the file has no
password for an account, one is generated and saved with --passwords. After an
interruption, repeat the same command: the saved passwords stay valid.`,
		Example: `  faxmesh admin account import staff.xlsx --dry-run
  faxmesh admin account import staff.xlsx --passwords initial.csv`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if info, err := os.Lstat(flags.passwords); flags.passwords == "-" || err == nil && !info.Mode().IsRegular() {
				return terminal.Usagef("--passwords needs the name of a regular file")
			}
			file, err := readAccountFile(args[0])
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.importAccounts(cmd.Context(), c, file, flags) })
		},
	}
	cmd.Flags().StringVar(&flags.passwords, "passwords", "", "CSV file for the generated passwords")
	cmd.Flags().BoolVar(&flags.dry, "dry-run", false, "show the changes without making them")
	cmd.Flags().BoolVarP(&flags.yes, "yes", "y", false, "do not ask for confirmation")
	cmd.Flags().BoolVar(&flags.json, "json", false, "print JSON")
	return cmd
}

func readAccountFile(path string) (*accountfile.File, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer f.Close()
	data, err := io.ReadAll(io.LimitReader(f, accountfile.MaxFile+1))
	if err != nil {
		return nil, err
	}
	return accountfile.Read(path, data)
}

func (a *app) importAccounts(ctx context.Context, c *clientlib.Client, file *accountfile.File, flags accountImportFlags) error {
	state, err := accountfile.Load(ctx, c, passwords.CheckOf)
	if err != nil {
		return err
	}
	seed := rand.Text()
	if os.Getenv(cli.TokenVariable) != "" {
		seed = ""
		fmt.Fprintf(a.Err, "%s: API tokens cannot set passwords, so new accounts get none\n", home.Program)
	}
	plan := accountfile.MakePlan(file, state, seed)
	if err := a.showAccountPlan(file, plan, flags.json); err != nil {
		return err
	}
	switch {
	case len(plan.Problems) > 0:
		return fax.Errorf(fax.Invalid, "nothing was imported; correct the file and import it again")
	case flags.dry || len(plan.Changes) == 0:
		return nil
	case plan.Generates() && flags.passwords == "":
		return terminal.Usagef("the file has no password for some new accounts; add --passwords FILE to save generated ones")
	case !flags.yes && !a.Asking():
		return terminal.Usagef("cannot ask for confirmation without a terminal; add --yes")
	case !flags.yes:
		if yes, err := a.Confirm("Make these changes?"); !yes {
			return errors.Join(errors.New("nothing was imported"), err)
		}
	}
	if plan.Generates() {
		if err := a.savePasswords(flags.passwords, &plan); err != nil {
			return err
		}
	}
	warnings, err := plan.Run(ctx, c, func(done int) {
		if done%100 == 0 || done == len(plan.Changes) {
			fmt.Fprintf(a.Err, "imported %d of %d accounts\n", done, len(plan.Changes))
		}
	})
	a.printImportNotes(warnings)
	return err
}

func (a *app) printImportNotes(texts []string) {
	for _, text := range texts {
		fmt.Fprintf(a.Err, "%s: %s\n", home.Program, terminal.Clean(text))
	}
}

func (a *app) showAccountPlan(file *accountfile.File, plan accountfile.Plan, asJSON bool) error {
	if len(file.Unused) > 0 {
		fmt.Fprintf(a.Err, "%s: columns that are not imported: %s\n", home.Program, terminal.Clean(strings.Join(file.Unused, ", ")))
	}
	a.printImportNotes(slices.Concat(file.Warnings, plan.Warnings, plan.Problems))
	if asJSON {
		return a.JSON(plan)
	}
	if len(plan.Problems) > 0 {
		return nil
	}
	var rows [][]string
	added, optional := 0, "NAME"
	withNumbers := slices.ContainsFunc(plan.Changes, func(c accountfile.Change) bool { return len(c.Numbers) > 0 })
	if withNumbers {
		optional += " FAX"
	}
	for _, c := range plan.Changes {
		action := "change"
		if c.New {
			action, added = "add", added+1
		}
		row := []string{action, c.Account, c.Rights, strings.Join(c.Groups, ","), strings.Join(c.Departments, ","), c.Mail, c.FullName}
		if withNumbers {
			row = append(row, strings.Join(c.Numbers, ","))
		}
		rows = append(rows, row)
	}
	if err := a.TableWithOptional("Nothing to change.", "ACTION ACCOUNT RIGHTS JOINS-GROUPS JOINS-DEPARTMENTS MAIL", optional, rows); err != nil {
		return err
	}
	fmt.Fprintf(a.Out, "%d new, %d changed, %d unchanged\n", added, len(plan.Changes)-added, plan.Unchanged)
	return nil
}

// savePasswords writes the generated passwords to disk before any account uses them. If path
// holds the passwords of an earlier attempt, plan is changed to use those.
func (a *app) savePasswords(path string, plan *accountfile.Plan) error {
	saved, err := os.ReadFile(path)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	merged, reused, err := plan.ReusePasswords(saved)
	if err != nil {
		return fmt.Errorf("cannot reuse the existing password file %s: %w; give --passwords another file", path, err)
	}
	if reused > 0 {
		fmt.Fprintf(a.Err, "%s: accounts that get the password already saved in %s: %d\n", home.Program, path, reused)
	}
	return settings.WriteDurably(path, merged, 0o600)
}

func (a *app) accountExport() *cobra.Command {
	return &cobra.Command{
		Use: "export", Short: "Print the local accounts as a CSV file for import, without passwords", Args: cobra.NoArgs,
		Example: "  faxmesh admin account export > staff.csv",
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				state, err := accountfile.Load(cmd.Context(), c, nil)
				if err != nil {
					return err
				}
				return state.WriteCSV(a.Out)
			})
		},
	}
}
