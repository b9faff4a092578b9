package main

import (
	"context"
	"fmt"
	"io"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
	"github.com/spf13/cobra"
)

func (a *app) secretsCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "secrets",
		Short: "List the secrets to change after a server is stolen",
		Long: `List the secrets that every server holds, and the command that changes each. No
value is shown. A secret stays in the list after you have changed it.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.showSecrets(cmd.Context(), dir, a.Out) },
	}
	dataFlag(cmd, &dir)
	return cmd
}

func (a *app) showSecrets(ctx context.Context, dir string, w io.Writer) error {
	var secrets []fax.SecretName
	if err := a.callNode(ctx, dir, node.MethodSecrets, requestTimeout, nil, &secrets); err != nil {
		return err
	}
	a.Result("secrets", secrets)
	for _, s := range secrets {
		fmt.Fprintln(w, terminal.Clean(s.What.String()))
		if s.Command != "" {
			fmt.Fprintln(w, "    "+terminal.Clean(s.Command))
		}
	}
	fmt.Fprintln(w, `
Change each secret in the other system too, such as the carrier or the mail server.
Removing a server replaces the gossip key, the session key and the CA, and revokes
its certificate and join tokens. See docs/operate/branches.md.`)
	return nil
}
