package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/intake"
	"github.com/faxmesh/faxmesh/clientlib/policy"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/datadir"
	"github.com/faxmesh/faxmesh/cluster/join"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/spf13/cobra"
)

const (
	joinTimeout  = time.Minute     // for the whole join
	sitesTimeout = 5 * time.Second // for the list of sites
	maxTokenFile = 4096            // bytes
)

type joinFlags struct {
	setup
	token     string
	tokenFile string
	fresh     bool
	noProbe   bool
}

func (a *app) joinCommand() *cobra.Command {
	var j joinFlags
	cmd := &cobra.Command{
		Use:   "join HOST[:PORT]",
		Short: "Add this machine to an existing cluster",
		Long: `Add this machine to an existing cluster. HOST is any running server, and PORT its
cluster port (default 7487). The web client shows the whole command under
Administration; "faxmesh admin token" creates a token too.

At a terminal, join asks for the server's name, and lists the sites to choose from.
The other settings come from the cluster and the site. With --name nothing is asked;
then add --web-listen :7480 to serve browsers on other machines.

HOST first connects back to this machine's cluster port. If it cannot, the join
fails with the reason and can be repeated with the same token.

To reuse the data directory of a former server, add --fresh (docs/operate/rejoin.md).`,
		Example: `  faxmeshd join --token fxm1-... north.example
  faxmeshd join --data south --name south --token-file token 127.0.0.1:7487`,
		Args: cobra.ExactArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.join(cmd.Context(), j, withClusterPort(args[0]))
		},
	}
	j.setup.flags(cmd)
	cmd.Flags().StringVar(&j.token, "token", "", "join token")
	cmd.Flags().StringVar(&j.tokenFile, "token-file", "", "read the join token from this file (- for standard input)")
	cmd.Flags().BoolVar(&j.fresh, "fresh", false, "reuse a former server's data directory; its contents move to its subfolder \"former\"")
	cmd.Flags().BoolVar(&j.noProbe, "no-probe", false, "join even if the cluster cannot connect back to this machine yet")
	cmd.MarkFlagsMutuallyExclusive("token", "token-file")
	return cmd
}

func (a *app) join(ctx context.Context, j joinFlags, addr string) error {
	if err := requireData(j.dir); err != nil {
		return err
	}
	token, err := j.readToken(a.In)
	if err != nil {
		return err
	}
	if !j.fresh {
		if err := j.checkJoinable(); err != nil {
			return err
		}
	}
	listing, cancel := context.WithTimeout(ctx, sitesTimeout)
	defer cancel()
	j.sites, _ = join.Sites(listing, cluster.Machine{}, token, addr) // the join itself reports the cause
	if err := j.complete(a, a.Asking() && j.name == ""); err != nil {
		return err
	}
	file, values, err := j.file()
	if err != nil {
		return err
	}
	if err := j.checkHost(values); err != nil {
		return err
	}
	unlock, err := lockData(j.dir)
	if err != nil {
		return err
	}
	defer unlock()
	if j.fresh {
		if err := a.retire(j.dir); err != nil {
			return err
		}
	}
	ctx, cancel = context.WithTimeout(ctx, joinTimeout)
	defer cancel()
	server := values.Server()
	options := clusterOptions(j.dir, values, slog.New(slog.NewTextHandler(a.Err, &slog.HandlerOptions{Level: slog.LevelWarn}))).Discovered(ctx, addr)
	var rules bytes.Buffer
	options.ProbeJoin, options.FileRules = !j.noProbe, &rules
	if err := cluster.Join(ctx, j.dir, token, addr, options); err != nil {
		return err
	}
	inherited, err := j.inherit(file, rules.Bytes())
	if err != nil {
		fmt.Fprintf(a.Err, "%s: warning: the login rules and client settings in the files of %s were not copied: %v; compare the files by hand\n", program, addr, err)
	}
	if err := j.write(file); err != nil {
		return err
	}
	a.printLine("node %s joined the cluster; its data is in %s", server.Name, j.dir)
	deliberate := a.Asking() && j.site != "" && similarSite(j.sites, j.site) < 0
	if notice := newSiteNotice(j.sites, j.site); notice != "" && !deliberate {
		fmt.Fprintf(a.Err, "%s: note: %s in %s\n", program, notice, serverPath(j.dir))
	}
	if len(inherited) > 0 {
		a.printLine("copied from the settings files of %s: %s", addr, strings.Join(inherited, ", "))
	}
	a.printNextSteps(ctx, &j.setup, server.Web, options.ClientAddr)
	return nil
}

// inherit copies settings from the node that admitted this one, given as JSON-encoded policy
// rules, into the server settings file. It also writes CLIENTSETTINGS.TXT, unless that exists.
// It returns the changed keys.
func (j *joinFlags) inherit(server *settings.File, encoded []byte) (changed []string, err error) {
	if len(encoded) == 0 {
		return nil, errors.New("the other node sent no settings, because it runs an older release or is still starting")
	}
	var rules policy.Rules
	if err := json.Unmarshal(encoded, &rules); err != nil {
		return nil, err
	}
	path := filepath.Join(j.dir, settings.ShippedFile)
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return rules.Inherit(server, nil)
	}
	shipped, err := settings.Parse(path, []byte(settings.ShippedText))
	if err != nil {
		return nil, err
	}
	if changed, err = rules.Inherit(server, shipped); err != nil {
		return nil, err
	}
	return changed, shipped.WriteFile(path, 0o644)
}

// checkJoinable returns an error if the directory belongs or belonged to a node.
func (j *joinFlags) checkJoinable() error {
	if err := datadir.CheckEmpty(j.dir); err != nil {
		return err
	}
	if err := j.checkUnused(); err != nil {
		return fmt.Errorf("%w, or join with --fresh to move the old data aside", err)
	}
	return nil
}

// retire moves aside the data that an earlier node left in dir.
func (a *app) retire(dir string) error {
	node, of, known := datadir.Owner(dir)
	former, err := datadir.Retire(dir, filepath.Join(settings.ServerFolder, settings.ServerFile))
	if err != nil || former == "" {
		return err
	}
	if known == nil {
		a.printLine("the directory belonged to node %s of cluster %s", node, of)
	}
	a.printLine("moved the old data to %s", former)
	if _, err := os.Stat(serverPath(former)); err == nil {
		a.printLine("the old node's lines, site and backup folder are not taken over; copy what you need from %s", serverPath(former))
	}
	if known == nil {
		a.printLine("if the old node was in this cluster, its unsynchronized faxes are imported when the new node starts")
	}
	return nil
}

func (j *joinFlags) readToken(stdin io.Reader) (string, error) {
	if j.token != "" {
		return j.token, nil
	}
	var r io.Reader
	switch j.tokenFile {
	case "":
		return "", terminal.Usagef("a join token is required: use --token or --token-file; an administrator can create one with: faxmesh admin token")
	case "-":
		r = stdin
	default:
		f, err := os.Open(j.tokenFile)
		if err != nil {
			return "", fmt.Errorf("cannot read the join token: %w", err)
		}
		defer f.Close()
		r = f
	}
	b, err := io.ReadAll(io.LimitReader(r, maxTokenFile))
	if err != nil {
		return "", fmt.Errorf("cannot read the join token: %w", err)
	}
	token := strings.TrimSpace(intake.Text(b)) // PowerShell writes UTF-16
	if token == "" {
		return "", terminal.Usagef("no join token found in %s", j.tokenFile)
	}
	return token, nil
}
