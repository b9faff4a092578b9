package main

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/faxmesh/faxmesh/cluster/control"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

const program = "faxmeshd"

type app struct{ terminal.Terminal }

func newRoot(t terminal.Terminal) *cobra.Command {
	a := &app{t}
	root := terminal.Group(&cobra.Command{
		Use:   program,
		Short: "Run and maintain a faxmesh server",
		Long: `faxmeshd runs one server of a faxmesh cluster. A server drives the fax lines of its
machine and serves clients.

Exit status:
  0  success, or the server was stopped by a signal
  1  the operation failed
  2  invalid command line
  4  the server has left its cluster and cannot be started

Environment:
  NCFX_SECTION_KEY overrides KEY in [SECTION] of NCFXSERVER.DAT, for example
  NCFX_NETWORK_SERVERTCPPORT=7490.
  FAXMESH_SETTINGS names a folder, which may be read-only, whose NCFXSERVER.DAT
  overrides the one in the data directory.`,
		Example: `  faxmeshd init --data /var/lib/faxmesh --name north --line 0301@/dev/ttyACM0
  faxmeshd run --data /var/lib/faxmesh`,
	})
	terminal.HelpSection(root, "Set up and run a server",
		a.initCommand(),
		a.runCommand(),
		a.serviceCommand(),
		a.statusCommand(),
		a.configCommand(),
		a.reloadCommand(),
		a.linesCommand(),
		a.decodeCommand(),
		a.reportCommand(),
		a.drainCommand(),
		a.resumeCommand(),
	)
	terminal.HelpSection(root, "Add and remove servers",
		a.tokenCommand(),
		a.joinCommand(),
		a.leaveCommand(),
		a.removeCommand(),
		a.locateCommand(),
	)
	terminal.HelpSection(root, "Back up and recover",
		a.backupCommand(),
		a.backupFolderCommand(),
		a.restoreCommand(),
		a.missingCommand(),
		a.activateCommand(),
		a.resetPasswordCommand(),
		a.recoverCommand(),
		a.reviewCommand(),
		a.recordsCommand(),
	)
	terminal.HelpSection(root, "Manage keys and certificates", a.renewCommand(), a.rotateCommand(), a.secretsCommand(), a.expirePasswordsCommand())
	terminal.HelpSection(root, "Experiment without a modem", a.demoCommand(), a.exchangeCommand())
	// "activate" and "faxmesh admin test" supersede these commands.
	for _, cmd := range []*cobra.Command{a.adoptStoreCommand(), a.mailCommand(), a.directoryCommand()} {
		cmd.Hidden = true
		root.AddCommand(cmd)
	}
	a.AddJSON(root, "run", "exchange") // servers have no result
	terminal.CommonFlags(root, map[string]string{
		"init":     "name site country area url password-file data",
		"join":     "token name site web-listen data",
		"exchange": "listen speed",
	})
	return root
}

func (a *app) logger(format, level string) (*slog.Logger, error) {
	var least slog.Level
	if err := least.UnmarshalText([]byte(level)); err != nil {
		return nil, terminal.Usagef("--log-level must be debug, info, warn or error, not %q", level)
	}
	options := &slog.HandlerOptions{Level: least}
	switch format {
	case "text":
		return slog.New(slog.NewTextHandler(a.Err, options)), nil
	case "json":
		return slog.New(slog.NewJSONHandler(a.Err, options)), nil
	}
	return nil, terminal.Usagef("--log must be text or json, not %q", format)
}

// dataFlag adds --data. Its only default is the service's directory, so that a node's data
// never ends up in the current directory by accident.
func dataFlag(cmd *cobra.Command, dir *string) {
	cmd.Flags().StringVar(dir, "data", defaultDataDir(), "the server's data directory")
	_ = cmd.MarkFlagDirname("data") // fails only for an unknown flag
}

// flagAliases keeps the old names of renamed flags working, without listing them in --help.
// The map goes from old name to new name.
func flagAliases(cmd *cobra.Command, aliases map[string]string) {
	cmd.Flags().SetNormalizeFunc(func(_ *pflag.FlagSet, name string) pflag.NormalizedName {
		if current, ok := aliases[name]; ok {
			name = current
		}
		return pflag.NormalizedName(name)
	})
}

func requireData(dir string) error {
	if dir == "" {
		return terminal.Usagef("--data DIR is required: specify the node's data directory")
	}
	return nil
}

func group(use, short, example string, subcommands ...*cobra.Command) *cobra.Command {
	return terminal.Group(&cobra.Command{Use: use, Short: short, Example: example}, subcommands...)
}

func (a *app) printLine(format string, args ...any) { fmt.Fprintf(a.Out, format+"\n", args...) }

// callNode sends one RPC to the node that is running in dir.
func (a *app) callNode(ctx context.Context, dir, method string, timeout time.Duration, request, response any) error {
	if err := requireData(dir); err != nil {
		return err
	}
	addr, err := a.controlAddr(dir)
	if err != nil {
		return err
	}
	node, err := control.Reach(dir, addr)
	if err != nil {
		return err
	}
	defer node.Close()
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	return node.Call(ctx, method, request, response)
}
