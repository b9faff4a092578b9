package main

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/settings"
	"github.com/faxmesh/faxmesh/cluster"
	"github.com/faxmesh/faxmesh/cluster/consensus"
	"github.com/faxmesh/faxmesh/cluster/diskspace"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/spf13/cobra"
)

// Limits and timing of the token commands.
const (
	maxTokenHours = 24 * 365
	tokenTimeout  = 30 * time.Second // to create, list or revoke tokens

	quorumRetryInterval = 200 * time.Millisecond // between attempts to reach quorum
)

// tokenTerms holds a join token's number of uses and lifetime.
type tokenTerms struct{ uses, hours int }

func (t *tokenTerms) flags(cmd *cobra.Command) {
	cmd.Flags().IntVar(&t.uses, "uses", 10, "number of servers that may join with the token")
	cmd.Flags().IntVar(&t.hours, "hours", 24, "lifetime of the token, in hours")
}

func (t *tokenTerms) check() error {
	if t.uses < 1 || t.uses > fax.MaxJoins || t.hours < 1 || t.hours > maxTokenHours {
		return terminal.Usagef("--uses must be from 1 to %d and --hours from 1 to %d", fax.MaxJoins, maxTokenHours)
	}
	return nil
}

func (t *tokenTerms) create(ctx context.Context, c *cluster.Cluster, creator string) (string, error) {
	return c.NewToken(ctx, creator, t.uses, time.Duration(t.hours)*time.Hour)
}

// withCluster starts a stopped node's cluster layer (no modems or clients), calls fn, and
// stops it.
func withCluster(ctx context.Context, opt cluster.Options, fn func(context.Context, *cluster.Cluster) error) error {
	ctx, cancel := context.WithTimeout(ctx, tokenTimeout)
	defer cancel()
	c, err := cluster.Open(ctx, opt)
	if err != nil {
		return err
	}
	defer c.Close()
	return fn(ctx, c)
}

func (a *app) tokenCommand() *cobra.Command {
	var dir string
	var terms tokenTerms
	cmd := &cobra.Command{
		Use:   "token",
		Short: "Create, list and revoke join tokens on a stopped server",
		Long: `Create a join token on a stopped server, or list and revoke tokens. While the
cluster is running, use "faxmesh admin token" and "faxmesh admin tokens" from any
machine instead.`,
		Example: `  faxmeshd token --data /var/lib/faxmesh --uses 1
  faxmeshd token list --data /var/lib/faxmesh
  faxmeshd token revoke --data /var/lib/faxmesh 3f9a01c7`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if err := terms.check(); err != nil {
				return err
			}
			return a.withStoppedNode(dir, "faxmesh admin token", func(opt cluster.Options) error {
				return withCluster(cmd.Context(), opt, func(ctx context.Context, c *cluster.Cluster) error {
					token, err := terms.create(ctx, c, opt.Name)
					if err == nil {
						a.printLine("%s", token)
						a.Result("token", token)
					}
					return err
				})
			})
		},
	}
	dataFlag(cmd, &dir)
	terms.flags(cmd)
	cmd.AddCommand(a.tokenList(), a.tokenRevoke())
	return cmd
}

func (a *app) tokenList() *cobra.Command {
	var dir string
	var asJSON bool
	cmd := &cobra.Command{
		Use:     "list",
		Short:   "List join tokens and the servers that used them",
		Example: "  faxmeshd token list --data /var/lib/faxmesh",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.withStoppedNode(dir, "faxmesh admin tokens", func(opt cluster.Options) error {
				var tokens []fax.JoinToken
				err := withCluster(cmd.Context(), opt, func(ctx context.Context, c *cluster.Cluster) (err error) {
					tokens, err = joinTokens(ctx, c)
					return err
				})
				if err != nil {
					return err
				}
				shown := terminal.JoinTokens(tokens, fax.At(time.Now()))
				if !asJSON {
					return a.ShowJoinTokens(shown)
				}
				e := json.NewEncoder(a.Out)
				e.SetIndent("", "  ")
				return e.Encode(shown)
			})
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// joinTokens returns the join tokens, after catching up with the leader.
func joinTokens(ctx context.Context, c *cluster.Cluster) ([]fax.JoinToken, error) {
	for {
		err := c.Fresh(ctx)
		if err == nil {
			return c.Ledger().JoinTokens()
		}
		if pause.For(ctx, quorumRetryInterval) != nil { // a node that just started soon finds its leader
			return nil, err
		}
	}
}

func (a *app) tokenRevoke() *cobra.Command {
	var dir string
	cmd := &cobra.Command{
		Use:   "revoke TOKEN...",
		Short: "Revoke join tokens",
		Long: `Revoke join tokens permanently, on all servers. Servers that already joined with them
remain members; use "faxmeshd remove" to remove one.`,
		Example: "  faxmeshd token revoke --data /var/lib/faxmesh 3f9a01c7",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.withStoppedNode(dir, "faxmesh admin tokens revoke", func(opt cluster.Options) error {
				return withCluster(cmd.Context(), opt, func(ctx context.Context, c *cluster.Cluster) error {
					for _, id := range args {
						if _, err := c.Propose(ctx, ledger.RevokeToken{ID: id, Node: opt.Name, At: fax.At(time.Now())}); err != nil {
							return fmt.Errorf("revoke %s: %w", id, err)
						}
						a.printLine("revoked join token %s", terminal.Clean(id))
					}
					return nil
				})
			})
		},
	}
	dataFlag(cmd, &dir)
	return cmd
}

// withStoppedNode locks a stopped node's directory and calls fn. If the node is running,
// the error suggests altCommand.
func (a *app) withStoppedNode(dir, altCommand string, fn func(cluster.Options) error) error {
	if err := requireData(dir); err != nil {
		return err
	}
	values, err := a.readSettings(dir, nil)
	if err != nil {
		return err
	}
	unlock, err := lockData(dir)
	if err != nil {
		return fmt.Errorf("%w, or use: %s", err, altCommand)
	}
	defer unlock()
	if err := checkPorts(values); err != nil {
		return err
	}
	return fn(clusterOptions(dir, values, slog.New(slog.DiscardHandler)))
}

func clusterOptions(dir string, values *settings.Values, log *slog.Logger) cluster.Options {
	s := values.Server()
	f, err := settings.ReadFile(serverPath(dir)) // absent until init, join or restore has finished
	return cluster.Options{
		Dir:            dir,
		Name:           s.Name,
		Site:           s.Site,
		NoVote:         s.NoVote,
		Version:        terminal.Version(),
		Timeouts:       consensus.Timeouts{Heartbeat: s.ElectionTimeout, Election: s.ElectionTimeout, Lease: s.ElectionTimeout},
		ConnectTimeout: s.ConnectTimeout,
		PeerListen:     s.Cluster.Bind,
		PeerAdvertise:  dialAddress(s.Cluster),
		ClientAddr:     dialAddress(s.Client),
		ClientListen:   s.Client.Bind,
		InheritedAddrs: err == nil && inheritsAddrs(f, values),
		Storage: cluster.Storage{
			Copies:  s.Copies,
			Plain:   s.Plain,
			OwnSite: !values.Flag("STORAGE", "OTHERSITES"),
			Cache:   cmp.Or(s.Cache, -1),
			Room:    diskspace.Limits{Quota: s.Quota, MinFree: s.MinFree},
		},
		Logger: log,
	}
}
