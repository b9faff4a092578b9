package main

import (
	"encoding/json"
	"time"

	"github.com/faxmesh/faxmesh/cluster/keys"
	"github.com/spf13/cobra"
)

func (a *app) renewCommand() *cobra.Command {
	var dir string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "renew",
		Short: "Replace this server's key and certificate",
		Long: `Replace the running server's private key and certificate, for example if the key
may be compromised. The old key is revoked.

Routine renewal is automatic: a certificate is valid for a year and is renewed
after two thirds of that time. A server whose certificate expired while it was off
issues itself a new one for its existing key.`,
		Example: `  faxmeshd renew --data /var/lib/faxmesh
  faxmeshd renew --data north --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var r keys.Renewed
			if err := a.callNode(cmd.Context(), dir, keys.MethodRenew, requestTimeout, nil, &r); err != nil {
				return err
			}
			if asJSON {
				e := json.NewEncoder(a.Out)
				e.SetIndent("", "  ")
				return e.Encode(r)
			}
			a.printLine("new node key %s; the certificate is valid until %s", r.Fingerprint, r.Until.Time().Local().Format(time.DateOnly))
			return nil
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}
