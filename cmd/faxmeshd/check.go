package main

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/node"
)

// findings runs the checks of config check in the running node, and returns their texts by setting.
func (s *liveSettings) findings(ctx context.Context) map[string]string {
	r, err := s.app.quiet().resolveSettings(s.dir, nil)
	if err != nil { // its text may quote a secret from the file
		return map[string]string{settings.ServerFile: "the node could not restart with its settings file; faxmeshd config check shows why"}
	}
	found := map[string]string{}
	for _, f := range slices.Concat(r.Warnings, r.Ignored) {
		found[faultSubject(f)] = f.Error()
	}
	for _, f := range slices.Concat(machine(s.dir).Check(ctx, r.Values)) {
		found[f.Setting] = f.Text
	}
	for _, c := range s.Pending(r.Values) {
		if c.Restart && found[c.String()] == "" {
			found[c.String()] = c.String() + " has changed in the settings file; restart the node to apply it"
		}
	}
	return found
}

// faultSubject returns the setting that f is about, or else its place in the file.
func faultSubject(f *settings.Fault) string {
	if f.Key == "" {
		return filepath.Base(f.Where)
	}
	return "[" + f.Section + "] " + f.Key
}

func (a *app) checkCommand() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "check",
		Short: "Check the settings against this machine",
		Long: `Check the settings, and the files, folders, programs and ports that they name.
With sudo, the checks run as the owner of the data directory, as the server does.
Unusable folders, settings without effect and a running server's faults are warnings.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := requireData(dir); err != nil {
				return err
			}
			if err := switchToOwner(dir); err != nil {
				return err
			}
			return a.check(cmd.Context(), dir)
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

func (a *app) check(ctx context.Context, dir string) error {
	r, err := a.resolveSettings(dir, nil)
	if err != nil {
		return err
	}
	values := r.Values
	cfg, err := nodeConfig(dir, values, slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	shipped := filepath.Join(shippedFolder(dir), settings.ShippedFile)
	_, setupErr := planFirstStart(dir, values, cfg.Cluster.Logger)
	_, _, readerErr := cfg.Reading.Reader(ctx, "")
	errs := []error{setupErr, readerErr, a.checkClientSettings(shipped)}
	if w := cfg.Web; w != nil && w.CertificateFile != "" {
		if _, err := tls.LoadX509KeyPair(w.CertificateFile, w.KeyFile); err != nil {
			errs = append(errs, fmt.Errorf("[WEB] CERTIFICATE and KEY: %w", err))
		}
	}
	for _, part := range slices.Sorted(maps.Keys(cfg.Off)) {
		errs = append(errs, cfg.Off[part])
	}
	for _, f := range r.Ignored {
		errs = append(errs, f)
	}
	warnings := append(cfg.Cluster.AddressWarnings(), a.nodeFaults(ctx, dir, values)...)
	unusable, idle := machine(dir).Check(ctx, values)
	for _, f := range unusable {
		errs = append(errs, errors.New(f.Text))
	}
	for _, f := range idle {
		warnings = append(warnings, f.Text)
	}
	printed := fmt.Sprint(errs, r.Warnings) // a running node has found these too
	warnings = slices.DeleteFunc(warnings, func(w string) bool { return strings.Contains(printed, w) })
	slices.Sort(warnings)
	for _, w := range slices.Compact(warnings) {
		fmt.Fprintf(a.Err, "%s: warning: %s\n", program, w)
	}
	if err := errors.Join(errs...); err != nil {
		return err
	}
	a.printLine("%s and %s are valid; faxmeshd reload applies changes to a running node and lists those that need a restart", filepath.Join(settingsFolder(dir), settings.ServerFile), shipped)
	return nil
}

// nodeFaults returns the faults that the node in dir observes inside its sandbox, or, if it is
// stopped, the ports that it could not open.
func (a *app) nodeFaults(ctx context.Context, dir string, values *settings.Values) []string {
	if runningAddr(dir) == "" {
		return closedPorts(values)
	}
	var s node.Status
	_ = a.callNode(ctx, dir, node.MethodStatus, reportTimeout, nil, &s) // the node may be older, or killed
	return s.Faults
}
