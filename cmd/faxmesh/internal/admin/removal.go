package admin

import (
	"context"
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

type removeFunc = func(c *clientlib.Client, ctx context.Context, name string) error

// removeWithDependents returns a "remove" command that calls confirmRemoval before it removes each object.
func (a *app) removeWithDependents(kind fax.ObjectKind, placeholder, short, long string, remove removeFunc) *cobra.Command {
	var yes bool
	long += "\n\nThe command first lists what depends on each one. At a terminal, it then asks."
	confirmed := func(c *clientlib.Client, ctx context.Context, name string) error {
		if err := a.confirmRemoval(ctx, c, kind, name, yes); err != nil {
			return err
		}
		return remove(c, ctx, name)
	}
	cmd := a.RemoveCommand(placeholder, short, long, "removed "+string(kind)+" %s", confirmed)
	cmd.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask for confirmation")
	return cmd
}

// confirmRemoval prints the dependents of an object to standard error. If there are any, it asks at a terminal, unless yes is set.
func (a *app) confirmRemoval(ctx context.Context, c *clientlib.Client, kind fax.ObjectKind, name string, yes bool) error {
	lists, err := c.Dependents(ctx, kind, name)
	if k := fax.KindOf(err); k == fax.NotFound || k == fax.Unsupported { // the removal reports the first; the second is an older node
		return nil
	}
	if err != nil || len(lists) == 0 {
		return err
	}
	notes := &app{App: &cli.App{Terminal: a.Terminal}}
	notes.Out = a.Err
	notes.PrintLine("Removing the %s %s affects:", kind, terminal.Clean(name))
	if err := notes.printReferences(lists, nil); err != nil || yes || !a.Asking() {
		return err
	}
	yes, err = a.Confirm(fmt.Sprintf("Remove the %s %s?", kind, terminal.Clean(name)))
	if !yes {
		return errors.Join(errors.New("nothing was removed"), err)
	}
	return nil
}

// confirmPruning calls confirmRemoval for the departments and destinations that changes remove.
func (a *app) confirmPruning(ctx context.Context, c *clientlib.Client, changes []fax.ConfigurationChange, yes bool) error {
	kinds := map[string]fax.ObjectKind{"departments": fax.ObjectDepartment, "destinations": fax.ObjectDestination}
	for _, change := range changes {
		if kind := kinds[change.Section]; kind != "" && change.Action == fax.ActionRemove {
			if err := a.confirmRemoval(ctx, c, kind, change.Name, yes); err != nil {
				return err
			}
		}
	}
	return nil
}
