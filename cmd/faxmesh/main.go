// Command faxmesh is the command-line client for sending and reading faxes and
// administering a cluster.
package main

import (
	"os"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/account"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/admin"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/book"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/hylafax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/inbox"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/send"
	"github.com/faxmesh/faxmesh/cmd/internal/gcpace"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node/imaging/pdf/worker"
)

func main() {
	if worker.Called(os.Args) {
		os.Exit(worker.Main())
	}
	if len(os.Args) > 1 {
		cobra.MousetrapHelpText = "" // otherwise cobra exits if Windows Explorer is the parent, as it is at log-on
	}
	gcpace.Start()
	t := terminal.System()
	os.Exit(t.Run(newRoot(t)))
}

func newRoot(t terminal.Terminal) *cobra.Command {
	a := &cli.App{Terminal: t}
	root := terminal.Group(&cobra.Command{
		Use:   home.Program,
		Short: "Send and receive faxes, and administer the cluster",
		Long: `Send and receive faxes, and administer the cluster.

Log in once at any server. Later commands use that server, or another server of the
cluster if it is down.

Exit status: 0 success; 1 failure; 2 usage error; 3 not logged in; 4 fax not
sent (send --wait); 5 timeout (watch).

Environment:
  FAXMESH_HOME       directory for login and settings (same as --home)
  FAXMESH_TOKEN      API token to use instead of a login (see faxmesh token)
  NCFX_SECTION_KEY   overrides the setting KEY in [SECTION]

Output is never coloured. Progress is shown only on a terminal.

Pages such as docs/use/command-line.md are in the web client, under Help.`,
		Example: `  faxmesh login reception@fax.example
  faxmesh send "+45 33 12 34 56" referral.tif --wait
  faxmesh inbox
  faxmesh view 01hq2v -o page-%d.png`,
	})
	terminal.HelpSection(root, "Log in", account.Commands(a)...)
	terminal.HelpSection(root, "Send faxes", send.Commands(a)...)
	terminal.HelpSection(root, "Read and organize faxes", inbox.Commands(a)...)
	terminal.HelpSection(root, "Address books and settings", append(book.Commands(a), account.SettingsCommands(a)...)...)
	terminal.HelpSection(root, "Administer and troubleshoot", append(admin.Commands(a), hylafax.Commands(a)...)...)
	a.CompleteByUse(root)
	root.PersistentFlags().StringVar(&a.ProfileFlag, "home", "", "directory for login and settings (default: FAXMESH_HOME, or the user configuration directory)")
	root.PersistentFlags().StringVar(&a.ProfileFlag, "profile", "", "same as --home")
	_ = root.PersistentFlags().MarkHidden("profile") // hidden, because "profile" means the roaming profile elsewhere
	terminal.CommonFlags(root, commonFlags)
	addAliases(root)
	return root
}
