package main

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/spf13/cobra"
)

const rotatePollInterval = 200 * time.Millisecond // between progress requests

func (a *app) rotateCommand() *cobra.Command {
	var dir string
	var order keys.RotateOrder
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "rotate-keys",
		Short: "Rotate the cluster's shared keys",
		Long: `Rotate the key that encrypts gossip (UDP) between servers, without downtime. The
new key is distributed, then activated, and then the old key is deleted. Each
step waits for all servers that are up. Offline servers get the new key when they
return.

--all also rotates the session signing key and the cluster's certificate
authority (CA). Logged-in clients switch automatically, without a password.
Offline clients accept the new CA if they connect within 90 days.

The cluster rotates all keys automatically when a server leaves or is removed.`,
		Example: `  faxmeshd rotate-keys --data /var/lib/faxmesh
  faxmeshd rotate-keys --data /var/lib/faxmesh --all
  faxmeshd rotate-keys --data north --status --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.rotate(cmd.Context(), dir, order, asJSON) },
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&order.Look, "status", false, "show the state of key rotation without starting one")
	cmd.Flags().BoolVar(&order.All, "all", false, "also rotate the session signing key and the CA")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	flagAliases(cmd, map[string]string{"look": "status"})
	return cmd
}

func (a *app) rotate(ctx context.Context, dir string, order keys.RotateOrder, asJSON bool) error {
	look := order.Look
	var waits []string
	for {
		var p keys.RotateProgress
		if err := a.callNode(ctx, dir, keys.MethodRotate, requestTimeout, order, &p); err != nil {
			return err
		}
		if order.Look = true; p.Done || look {
			return a.showRotation(p, asJSON)
		}
		if len(p.Waits) > 0 && !slices.Equal(p.Waits, waits) && !asJSON {
			a.printLine("waiting for %s", strings.Join(p.Waits, ", "))
		}
		waits = p.Waits
		if err := pause.For(ctx, rotatePollInterval); err != nil {
			return err
		}
	}
}

func (a *app) showRotation(p keys.RotateProgress, asJSON bool) error {
	if asJSON {
		e := json.NewEncoder(a.Out)
		e.SetIndent("", "  ")
		return e.Encode(p)
	}
	under := ""
	if !p.Done {
		under = "; rotation in progress"
	}
	a.printLine("keys: gossip key %d, session key and CA generation %d%s", p.Serial, p.Generation, under)
	if len(p.Waits) > 0 {
		a.printLine("waiting for %s", strings.Join(p.Waits, ", "))
	}
	return nil
}
