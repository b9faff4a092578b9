package admin

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
	_ "time/tzdata" // for --zone on Windows

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/archive"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// importProgressEvery is the time between two lines of progress.
const importProgressEvery = 5 * time.Second

func (a *app) faxImportCommand() *cobra.Command {
	var o archive.Options
	var zone string
	var owners []string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "import SPOOL|MANIFEST",
		Short: "Import the faxes of another fax server",
		Long: `Import old faxes from a HylaFAX spool directory, or from a CSV or Excel manifest
beside TIFF and PDF files. Nothing is dialled, mailed, printed or announced.

A manifest has the columns File, Time and Direction (received, sent or failed), and
optionally ID, From, To, Name, Station ID, Accounts, Departments, Title, Labels,
Note, Error and State (open or done).

Bad rows and files are listed and skipped. Repeat the command after correcting them,
or after an interruption: no fax is imported twice.`,
		Example: `  faxmesh admin import /var/spool/hylafax --owner '*=@reception' --dry-run
  faxmesh admin import faxes.csv --owner jsmith=john.smith`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			if o.Zone, err = time.LoadLocation(zone); err != nil {
				return terminal.Usagef("--zone needs a time zone such as Europe/Berlin, not %q", zone)
			}
			if o.DateOrder != "" && o.DateOrder != archive.DayFirst && o.DateOrder != archive.MonthFirst {
				return terminal.Usagef("--date-order is dmy or mdy, not %q", o.DateOrder)
			}
			if err := o.MapAll(owners); err != nil {
				return &terminal.Error{Status: terminal.Usage, Err: err}
			}
			source, err := archive.Open(args[0], o)
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error { return a.importFaxes(cmd.Context(), c, source, o, asJSON) })
		},
	}
	cmd.Flags().BoolVar(&o.DryRun, "dry-run", false, "check and count the faxes without importing them")
	cmd.Flags().StringArrayVar(&owners, "owner", nil, "give the faxes of an owner, called number or modem to an account or @department: `OLD=NEW`")
	cmd.Flags().BoolVar(&o.AllowUnknown, "allow-unknown-owners", false, "also import faxes whose account or department does not exist")
	cmd.Flags().StringVar(&zone, "zone", "Local", "time zone of the old server")
	cmd.Flags().StringVar(&o.DateOrder, "date-order", "", "how to read 01/02/2024: dmy or mdy")
	cmd.Flags().StringVar(&o.Edition, "edition", "", "import anew under this `NAME`, as after deleting a trial import")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) importFaxes(ctx context.Context, c *clientlib.Client, source *archive.Source, o archive.Options, asJSON bool) error {
	if err := checkNewOwners(ctx, c, o.Owners); err != nil {
		return err
	}
	for _, text := range source.Warnings {
		a.Warn(errors.New(text))
	}
	const problems, unowned = "problems", "unowned"
	counts := map[fax.ImportOutcome]int{fax.ImportNew: 0, fax.ImportPresent: 0, fax.ImportDeleted: 0, fax.ImportExpired: 0, problems: 0, unowned: 0}
	done, begun, shown := 0, time.Now(), time.Now()
	unused := maps.Clone(o.Owners)
	err := archive.Run(ctx, c, source, o, func(e archive.Entry, outcome fax.ImportOutcome) {
		for _, old := range e.Mapped {
			delete(unused, old)
		}
		if e.Err != nil {
			outcome = problems
			fmt.Fprintln(a.Err, terminal.Clean(e.Place+": "+e.Err.Error()))
		} else if e.Salvaged != "" {
			fmt.Fprintln(a.Err, terminal.Clean(e.Place+": marked as incomplete: "+e.Salvaged))
		}
		if counts[outcome]++; outcome == fax.ImportNew && len(e.Accounts)+len(e.Departments) == 0 {
			counts[unowned]++
		}
		if done++; time.Since(shown) >= importProgressEvery && done < source.Total {
			left := time.Since(begun) / time.Duration(done) * time.Duration(source.Total-done)
			fmt.Fprintf(a.Err, "%d of %d faxes, about %v left\n", done, source.Total, left.Round(time.Second))
			shown = time.Now()
		}
	})
	if delete(unused, "*"); err == nil && len(unused) > 0 {
		a.Warn(fmt.Errorf("--owner matches no fax for: %s", strings.Join(slices.Sorted(maps.Keys(unused)), ", ")))
	}
	if err != nil {
		err = fmt.Errorf("stopped after %d of %d faxes; repeat the command to continue: %w", done, source.Total, err)
	} else if counts[problems] > 0 {
		err = fmt.Errorf("%d of %d faxes cannot be imported; correct them and repeat the command", counts[problems], done)
	}
	if asJSON {
		return errors.Join(err, a.JSON(counts))
	}
	if o.DryRun {
		a.PrintLine("%d to import", counts[fax.ImportNew])
	} else {
		a.PrintLine("%d imported", counts[fax.ImportNew])
	}
	show := func(outcome fax.ImportOutcome, text string) {
		if counts[outcome] > 0 {
			a.PrintLine("%d %s", counts[outcome], text)
		}
	}
	show(unowned, "of these without an owner, visible only to those who see all faxes; see --owner")
	show(fax.ImportPresent, "already imported")
	if counts[fax.ImportPresent] > 0 && len(o.Owners) > 0 {
		fmt.Fprintln(a.Err, "--owner does not change faxes that were imported before; to redo them, delete them and add --edition")
	}
	show(archive.Bridged, "skipped: they passed through the bridge")
	show(fax.ImportDeleted, "skipped: deleted since an earlier import; see --edition")
	show(fax.ImportExpired, "skipped: retention would delete them at once")
	return err
}

// checkNewOwners finds a misspelt name in --owner, which --allow-unknown-owners would let pass.
func checkNewOwners(ctx context.Context, c *clientlib.Client, owners map[string][]string) error {
	accounts, err := c.Accounts(ctx)
	if err != nil {
		return err
	}
	departments, err := c.Departments(ctx)
	if err != nil {
		return err
	}
	var known []string
	for _, account := range accounts {
		known = append(known, account.Name)
	}
	for _, department := range departments {
		known = append(known, "@"+department.Name)
	}
	for _, names := range owners {
		if i := slices.IndexFunc(names, func(name string) bool { return !fax.Names(known, name) }); i >= 0 {
			return fmt.Errorf("--owner: there is no account or @department %q", names[i])
		}
	}
	return nil
}
