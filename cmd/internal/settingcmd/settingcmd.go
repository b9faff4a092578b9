// Package settingcmd provides the commands that change the cluster's settings. faxmesh runs them in an
// administrator's session, and faxmeshd at a node's console.
package settingcmd

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/codepage"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// Cluster is the part of clientlib.Client that the commands use.
type Cluster interface {
	ChangeSettings(context.Context, []fax.SettingEdit) (fax.SettingsChange, error)
	SettingsHistory(context.Context) ([]fax.SettingsChange, error)
	UndoSettings(ctx context.Context, id uint64) (fax.SettingsChange, error)
}

// Commands builds the commands.
type Commands struct {
	*terminal.Terminal
	// Connect calls do with access to the cluster.
	Connect func(ctx context.Context, do func(Cluster) error) error
}

// ScopeFlags adds --site and --node to cmd.
func ScopeFlags(cmd *cobra.Command, scope *fax.SettingScope) *cobra.Command {
	cmd.Flags().StringVar(&scope.Site, "site", "", "for this site only")
	cmd.Flags().StringVar(&scope.Node, "node", "", "for this server only")
	cmd.MarkFlagsMutuallyExclusive("site", "node")
	cmd.PreRunE = func(*cobra.Command, []string) error {
		if (cmd.Flags().Changed("site") || cmd.Flags().Changed("node")) && strings.TrimSpace(scope.Site+scope.Node) == "" {
			return terminal.Usagef("--site and --node need a name; omit them for the whole cluster")
		}
		return nil
	}
	return cmd
}

// Set returns the command "set".
func (c Commands) Set() *cobra.Command {
	var scope fax.SettingScope
	var files []string
	cmd := &cobra.Command{
		Use: "set NAME=VALUE...", Short: "Change settings for the cluster, a site or a server",
		Long: `Change settings: all of them or, if one is invalid, none. A single setting may also
be written as NAME VALUE.

To keep a secret out of the shell's history, give its NAME alone after the other
settings and type it at the prompt, or use --from-file.`,
		RunE: func(cmd *cobra.Command, args []string) error {
			edits, err := c.parseEdits(args, files)
			if err != nil {
				return err
			}
			return c.change(cmd.Context(), scope, edits)
		},
	}
	cmd.Flags().StringArrayVar(&files, "from-file", nil, "read a secret or certificate from a file, as `NAME=FILE`; - is standard input")
	return ScopeFlags(cmd, &scope)
}

func (c Commands) parseEdits(args, files []string) (edits []fax.SettingEdit, err error) {
	if len(args)+len(files) == 0 {
		return nil, terminal.Usagef("specify a setting as NAME=VALUE")
	}
	if len(args) > 1 && !strings.Contains(args[0], "=") {
		args = []string{args[0] + "=" + strings.Join(args[1:], " ")}
	}
	for _, arg := range args {
		name, value, given := strings.Cut(arg, "=")
		if !given && (!c.Asking() || !strings.Contains(name, ".")) {
			return nil, terminal.Usagef("%q has no value; write NAME=VALUE, in quotes if it has spaces, or use --from-file", name)
		} else if !given {
			if value, err = c.AskTwice(terminal.Clean(name)+": ", "use --from-file"); err != nil {
				return nil, err
			}
		}
		edits = append(edits, fax.SettingEdit{Name: name, Value: value})
	}
	for _, arg := range files {
		name, path, given := strings.Cut(arg, "=")
		if !given {
			return nil, terminal.Usagef("--from-file takes NAME=FILE, not %q", arg)
		}
		value, err := ReadValue(path, c.In)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		edits = append(edits, fax.SettingEdit{Name: name, Value: value})
	}
	return edits, nil
}

// maxValueFile is the maximum size of a file for ReadValue, in bytes.
const maxValueFile = 32 << 10

// ReadValue returns the PEM text or DER certificate in a file as PEM, or else its first line.
// The path - means stdin.
func ReadValue(path string, stdin io.Reader) (string, error) {
	in := stdin
	if path != "-" {
		f, err := os.Open(path)
		if err != nil {
			return "", err
		}
		defer f.Close()
		in = f
	}
	raw, err := io.ReadAll(io.LimitReader(in, maxValueFile+1))
	if err != nil {
		return "", err
	} else if len(raw) > maxValueFile {
		return "", fmt.Errorf("%s is larger than %d KiB", path, maxValueFile>>10)
	}
	raw = settings.DERToPEM(raw)
	text := string(raw)
	if wide := codepage.UTF16(raw); wide != nil {
		text, _ = wide.NewDecoder().String(text) // invalid sequences become U+FFFD
	}
	if !strings.Contains(text, "-----BEGIN ") {
		text, _, _ = strings.Cut(text, "\n")
	}
	if text = strings.Trim(text, "\ufeff\r\n"); text == "" {
		return "", fmt.Errorf("the first line of %s is empty", path)
	}
	return text, nil
}

// Reset returns the command "reset".
func (c Commands) Reset() *cobra.Command {
	var scope fax.SettingScope
	return ScopeFlags(&cobra.Command{
		Use: "reset NAME...", Short: "Remove settings, or whole sections such as LINE2", Args: cobra.MinimumNArgs(1),
		Long: "Remove settings, or whole sections such as LINE2. The value of the site or the\ncluster, or else the default, then applies again.",
		RunE: func(cmd *cobra.Command, args []string) error {
			var edits []fax.SettingEdit
			for _, name := range args {
				edits = append(edits, fax.SettingEdit{Name: name, Reset: true})
			}
			return c.change(cmd.Context(), scope, edits)
		},
	}, &scope)
}

func (c Commands) change(ctx context.Context, scope fax.SettingScope, edits []fax.SettingEdit) error {
	for i := range edits {
		edits[i].Site, edits[i].Node = scope.Site, scope.Node
	}
	return c.Connect(ctx, func(cluster Cluster) error { return c.report(cluster.ChangeSettings(ctx, edits)) })
}

// Undo returns the command "undo".
func (c Commands) Undo() *cobra.Command {
	return &cobra.Command{
		Use: "undo [CHANGE]", Short: "Take back a change of settings", Args: cobra.MaximumNArgs(1),
		Long: `Take back the latest change of settings, or the one with the number that "history"
shows. Secrets get their earlier values too. Repeat the command to go further back.
Changes of the policy count as changes of settings.`,
		RunE: func(cmd *cobra.Command, args []string) (err error) {
			var id uint64
			if len(args) > 0 {
				if id, err = strconv.ParseUint(args[0], 10, 64); err != nil || id == 0 {
					return terminal.Usagef("%q is not the number of a change", args[0])
				}
			}
			return c.Connect(cmd.Context(), func(cluster Cluster) error { return c.report(cluster.UndoSettings(cmd.Context(), id)) })
		},
	}
}

// History returns the command "history".
func (c Commands) History() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use: "history", Short: "List the recent changes of settings", Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return c.Connect(cmd.Context(), func(cluster Cluster) error {
				changes, err := cluster.SettingsHistory(cmd.Context())
				switch {
				case err != nil:
					return err
				case asJSON:
					return json.NewEncoder(c.Out).Encode(append([]fax.SettingsChange{}, changes...))
				case len(changes) == 0:
					fmt.Fprintln(c.Out, "no changes")
				}
				for _, change := range changes {
					c.print(change)
				}
				return nil
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (c Commands) report(change fax.SettingsChange, err error) error {
	switch {
	case err != nil:
		return err
	case change.ID == 0:
		fmt.Fprintln(c.Out, "the settings are as requested")
	default:
		c.print(change)
	}
	for _, d := range change.Diffs { // awaits no answer, because scripts run on terminals too
		line, isServer := strings.CutSuffix(d.Name, ".SERVER")
		if c.Asking() && isServer && strings.HasPrefix(line, "LINE") && d.Before == nil {
			fmt.Fprintf(c.Err, "Does an outside line need a prefix, such as 9? It belongs in %s.DIALPREFIX.\n", line)
		}
	}
	c.Result("change", change)
	return nil
}

func (c Commands) print(change fax.SettingsChange) {
	title := fmt.Sprintf("change %d, %s, by %s", change.ID, change.At.Time().Local().Format("2006-01-02 15:04"), terminal.Clean(change.By))
	if change.Undoes != 0 {
		title += fmt.Sprintf(", undoes change %d", change.Undoes)
	}
	fmt.Fprintln(c.Out, title)
	for _, d := range change.Diffs {
		fmt.Fprintf(c.Out, "  %s\n", terminal.Clean(d.String()))
	}
}
