package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
)

func (a *app) activateCommand() *cobra.Command {
	var dir string
	var yes bool
	cmd := &cobra.Command{
		Use:   "activate",
		Short: "Make a restored or cloned cluster the live one",
		Long: `Show what an inactive cluster would start and which faxes are in doubt, and
activate it after a confirmation. It then uses its lines, gateways and backup
folder, and writes and deletes in its object store. It also recreates its folder
there if the bucket has lost it. Faxes in doubt stay held for faxmeshd review.

Never activate a rehearsal. The command refuses while it finds the original
cluster running, but it cannot find one that is stopped or out of reach.
To add a former machine to the restored cluster, use "faxmeshd join --fresh".`,
		Example: "  faxmeshd activate --data /var/lib/faxmesh",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var plan node.ActivationPlan
			if err := a.callNode(cmd.Context(), dir, node.MethodActivationPlan, requestTimeout, nil, &plan); err != nil {
				return err
			}
			if plan.Inactive != "" {
				a.printLine("the cluster is inactive: %s", terminal.Clean(plan.Inactive))
			}
			for _, text := range plan.Starts {
				a.printLine("will start: %s", terminal.Clean(text))
			}
			a.printLine("\nfaxes in doubt, which stay held for faxmeshd review:")
			err := a.showReview(cluster.Review{Held: plan.InDoubt})
			if err == nil && !yes && a.Asking() {
				yes, err = a.Confirm("Is the original cluster gone for good?")
			}
			if err != nil || !yes {
				return cmp.Or(err, errors.New("nothing was changed; activate the cluster with --yes"))
			}
			return a.activate(cmd.Context(), dir, "the cluster is active")
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&yes, "yes", false, "do not ask")
	return cmd
}

func (a *app) adoptStoreCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:     "adopt-store",
		Short:   "Same as activate --yes, without the lists",
		Example: "  faxmeshd adopt-store",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.activate(cmd.Context(), dir,
				"the cluster is active; if it has an object store, check that with faxmeshd missing --archived")
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

// activate activates the cluster, and prints done once the node has reopened.
func (a *app) activate(ctx context.Context, dir, done string) error {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Minute)
	defer cancel()
	if err := a.callNode(ctx, dir, node.MethodActivate, time.Minute, nil, nil); err != nil {
		return err
	}
	for pause.For(ctx, 200*time.Millisecond) == nil {
		var plan node.ActivationPlan
		if a.callNode(ctx, dir, node.MethodActivationPlan, requestTimeout, nil, &plan) == nil && plan.Inactive == "" {
			a.printLine("%s", done)
			return nil
		}
	}
	return fmt.Errorf("the node has not become active; see faxmeshd status: %w", ctx.Err())
}
