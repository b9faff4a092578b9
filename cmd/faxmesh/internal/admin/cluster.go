package admin

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func (a *app) nodesCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "nodes",
		Short: "List servers and their lines",
		Long:  "List servers and their lines. At a terminal and with --json, each server has its site and version.",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				nodes, err := c.Cluster(cmd.Context())
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(nodes))
				}
				return a.showNodes(nodes)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) showNodes(nodes []fax.NodeStatus) error {
	head := "NODE STATE ROLE CLIENT-ADDRESS CLUSTER-ADDRESS LINES CALLS LOGINS DISK"
	if a.Lively() { // scripts count the columns
		head = strings.Replace(head, "NODE", "NODE SITE VERSION", 1)
	}
	var rows, lines [][]string
	for _, n := range nodes {
		row := []string{n.Node.Name, nodeState(n), nodeRole(n), n.Node.ClientAddr, n.Node.PeerAddr, strconv.Itoa(len(n.Lines)), strconv.Itoa(n.Calls), strconv.Itoa(n.Sessions), nodeDisk(n)}
		if a.Lively() {
			row = slices.Insert(row, 1, nodeSite(n), n.Release)
		}
		rows = append(rows, row)
		for _, l := range n.Lines {
			lines = append(lines, []string{l.Node, l.Name, l.Kind, l.Number, l.Summary(), cli.FormatTime(l.Since), l.Job})
		}
	}
	if err := a.Table("No nodes.", head, rows); err != nil {
		return err
	}
	fmt.Fprintln(a.Out)
	if err := a.Table("No lines.", "NODE LINE KIND NUMBER STATE SINCE FAX", lines); err != nil {
		return err
	}
	for _, n := range nodes {
		for _, l := range n.Lines {
			if advice := l.Advice(fax.WallClock(time.Now())); advice != "" && !l.Drained() {
				fmt.Fprintf(a.Out, "\nline %s of node %s is down: %s\n", terminal.Clean(l.Name), terminal.Clean(l.Node), terminal.Clean(advice))
			}
		}
	}
	return nil
}

// nodeDisk describes how full a node's disk is, and what the node refuses as a result.
func nodeDisk(n fax.NodeStatus) string {
	switch n.Room {
	case "":
		return ""
	case "ample":
		return fmt.Sprintf("%d%%", n.Disk)
	case "full":
		return fmt.Sprintf("%d%% full: refusing new documents", n.Disk)
	case "none":
		return "full or stalled: suspended"
	}
	return fmt.Sprintf("%d%% %s", n.Disk, n.Room)
}

func nodeSite(n fax.NodeStatus) string {
	if n.Branch {
		return n.Node.Site + " (branch)"
	}
	return n.Node.Site
}

func nodeState(n fax.NodeStatus) string {
	if n.Alive {
		return "up"
	}
	return "down"
}

func nodeRole(n fax.NodeStatus) string {
	switch {
	case n.Alone != 0:
		return "no quorum since " + cli.FormatTime(n.Alone)
	case n.Role != "":
		return n.Role
	case n.Leader:
		return "leader"
	case n.Voter:
		return "voter"
	}
	return ""
}

func (a *app) joinTokenCommand() *cobra.Command {
	var uses, hours int
	var branch string
	cmd := &cobra.Command{
		Use:     "token",
		Short:   "Create a join token for adding servers",
		Example: "  faxmesh admin token --uses 2 --hours 1\n  faxmesh admin token --branch Ashby",
		Args:    cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if uses < 1 || hours < 1 {
				return terminal.Usagef("--uses and --hours must be at least 1")
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				join := "sudo faxmeshd join"
				if cmd.Flags().Changed("branch") {
					if err := prepareBranch(cmd.Context(), c, branch); err != nil {
						return err
					}
					join += " --site '" + terminal.Clean(strings.TrimSpace(branch)) + "'"
				}
				token, err := c.NewToken(cmd.Context(), uses, hours)
				if err != nil {
					return err
				}
				fmt.Fprintln(a.Out, token)
				a.Result("token", token)
				at := "HOST"
				nodes, _ := c.Cluster(cmd.Context()) // the hint is useful without an address too
				for _, n := range nodes {
					if n.Node.Name == c.Node() && n.Node.PeerAddr != "" {
						at = terminal.Clean(n.Node.PeerAddr)
					}
				}
				fmt.Fprintf(a.Err, "On the new machine, run:\n  %s --token TOKEN %s\n", join, at)
				return nil
			})
		},
	}
	cmd.Flags().IntVar(&uses, "uses", 1, "number of servers that can join with the token")
	cmd.Flags().IntVar(&hours, "hours", 24, "hours until the token expires")
	cmd.Flags().StringVar(&branch, "branch", "", "make this site a branch before its server joins; other sites are main sites")
	return cmd
}

func prepareBranch(ctx context.Context, c *clientlib.Client, name string) error {
	nodes, err := c.Cluster(ctx)
	if err != nil {
		return err
	}
	var sites fax.Sites // one for each server, which is enough to find a site's kind
	for _, n := range nodes {
		sites = append(sites, fax.Site{Name: n.Node.Site, Former: n.FormerSiteNames, Nodes: []string{n.Node.Name}, Branch: n.Branch})
	}
	edits, err := sites.PrepareJoin(name, true)
	if len(edits) > 0 {
		_, err = c.ChangeSettings(ctx, edits)
	}
	return err
}

func (a *app) joinTokensCommand() *cobra.Command {
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "tokens",
		Short: "List and revoke join tokens",
		Long: `List unexpired join tokens with their remaining uses, their creator, and the servers
that joined with them. Secrets are not shown; tokens have the same IDs as in the
activity record.`,
		Example: `  faxmesh admin tokens
  faxmesh admin tokens --json | jq '.[] | select(.state == "good")'
  faxmesh admin tokens revoke 3f9a01c7`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				tokens, err := c.JoinTokens(cmd.Context())
				if err != nil {
					return err
				}
				shown := terminal.JoinTokens(tokens, fax.At(time.Now()))
				if asJSON {
					return a.JSON(shown)
				}
				return a.ShowJoinTokens(shown)
			})
		},
	}
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.AddCommand(a.ForEachArg(&cobra.Command{
		Use:   "revoke TOKEN...",
		Short: "Revoke join tokens",
		Long: `Revoke join tokens permanently, on all servers. Servers that have already joined stay
in the cluster; use faxmeshd remove to remove one.`,
		Example: "  faxmesh admin tokens revoke 3f9a01c7",
	}, "revoked join token %s", (*clientlib.Client).RevokeToken))
	return cmd
}
