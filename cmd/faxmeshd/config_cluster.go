package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/internal/settingcmd"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/node"
	"github.com/faxmesh/faxmesh/node/config"
)

// console changes the cluster's settings through the running node, without a login.
type console struct {
	*app
	dir, user string
}

func (a *app) clusterSettingCommands() []*cobra.Command {
	c := &console{app: a, user: localUser()} // before the process may switch to the directory's owner
	shared := settingcmd.Commands{Terminal: &a.Terminal, Connect: func(_ context.Context, do func(settingcmd.Cluster) error) error { return do(c) }}
	commands := []*cobra.Command{shared.Set(), shared.Reset(), shared.History(), shared.Undo(), c.moveCommand()}
	for _, cmd := range commands {
		dataFlag(cmd, &c.dir)
	}
	return commands
}

func (c *console) call(ctx context.Context, q node.SettingsRequest) (r node.SettingsResponse, err error) {
	q.LocalUser = c.user
	err = c.quiet().callNode(ctx, c.dir, node.MethodSettingsConsole, requestTimeout, q, &r)
	return r, err
}

func (c *console) ChangeSettings(ctx context.Context, edits []fax.SettingEdit) (fax.SettingsChange, error) {
	r, err := c.call(ctx, node.SettingsRequest{Edits: edits})
	return r.Change, err
}

func (c *console) SettingsHistory(ctx context.Context) ([]fax.SettingsChange, error) {
	r, err := c.call(ctx, node.SettingsRequest{})
	return r.History, err
}

func (c *console) UndoSettings(ctx context.Context, id uint64) (fax.SettingsChange, error) {
	r, err := c.call(ctx, node.SettingsRequest{Undo: &id})
	return r.Change, err
}

func (c *console) moveCommand() *cobra.Command {
	var dryRun bool
	cmd := &cobra.Command{
		Use: "move", Short: "Move this server's settings into the cluster", Args: cobra.NoArgs,
		Long: `Store this server's location, trunks, mail, sign-on and similar settings in the
cluster, with their passwords, and remove them from its file. No server's effective
settings change. Run the command on each server in turn.

A section is stored for the cluster or the site if all servers there respond and
already use its values, and otherwise for this server. The command lists every value
in which the servers differ.`,
		RunE: func(cmd *cobra.Command, _ []string) error { return c.move(cmd.Context(), dryRun) },
	}
	cmd.Flags().BoolVar(&dryRun, "dry-run", false, "show the differences and the plan, and change nothing")
	return cmd
}

func (c *console) move(ctx context.Context, dryRun bool) error {
	if err := requireData(c.dir); err != nil {
		return err
	}
	environment := c.nodeEnvironment(ctx, c.dir)
	values, err := c.readSettings(c.dir, environment)
	if err != nil {
		return err
	}
	sections, err := config.Movable(values, func(name string) (string, error) { return settingcmd.ReadValue(settingsRelative(c.dir, name), c.In) })
	if err != nil {
		return err
	}
	if len(sections) == 0 {
		c.printLine("nothing to move: this node sets only what belongs to its machine")
		return nil
	}
	r, err := c.call(ctx, node.SettingsRequest{Move: sections, DryRun: dryRun})
	if err != nil {
		return fmt.Errorf("nothing was moved: %w", err)
	}
	for _, note := range r.Notes {
		c.printLine("differs: %s", terminal.Clean(note))
	}
	for _, d := range r.Change.Diffs {
		c.printLine("store: %s", terminal.Clean(d.String()))
	}
	if dryRun {
		c.printLine("dry run: nothing was changed")
		return nil
	}
	if err := c.removeFromFile(sections); err != nil {
		return fmt.Errorf("the cluster has the settings, but the file still overrides them: %w", err)
	}
	return c.callNode(ctx, c.dir, methodReload, requestTimeout, nil, nil)
}

// removeFromFile removes moved sections from the settings file, and keeps the old file beside it. A
// section that is partly set elsewhere stays whole, so that no secret is parted from its server.
func (c *console) removeFromFile(sections []settings.Layer) error {
	path := serverPath(c.dir)
	f, err := settings.ReadFile(path)
	if err != nil {
		return err
	}
	old, removed := f.Bytes(), []string(nil)
	for _, section := range sections {
		elsewhere := slices.IndexFunc(section, func(s settings.Setting) bool {
			return s.IsLocal() && !strings.HasPrefix(s.Origin, f.Name+":")
		})
		if elsewhere >= 0 {
			c.printLine("[%s] is still set by %s; remove it there, restart the node and repeat this command", section[0].Section, section[elsewhere].Origin)
			continue
		}
		for _, s := range section {
			k, _ := schema.Key(s.Section, s.Key)
			f.Unset(s.Section, k.Name)
			f.Unset(s.Section, k.FileKey)
		}
		removed = append(removed, "["+section[0].Section+"]")
	}
	if removed == nil {
		return nil
	}
	kept := path + ".before-move"
	if err := settings.WriteDurably(kept, old, 0o600); err != nil {
		return err
	}
	if err := f.WriteFile(path, 0o600); err != nil {
		return err
	}
	c.printLine("moved %s; the old file is %s", strings.Join(removed, ", "), kept)
	return nil
}
