package main

import (
	"cmp"
	"context"
	"log/slog"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/cluster/create"
	"github.com/spf13/cobra"
)

// recoverTimeout bounds both the inspection and the recovery.
const recoverTimeout = 10 * time.Minute

func (a *app) recoverCommand() *cobra.Command {
	var dir string
	var yes bool
	cmd := &cobra.Command{
		Use:   "recover",
		Short: "Restart the cluster from this server after losing quorum permanently",
		Long: `Restart the cluster from this server after a majority of the voters has been lost
permanently, for example in a fire. This server must be stopped, and all other
surviving servers running. Choose the one with the highest log entry. Without --yes
this is a dry run.

Committed changes that had not reached this server are lost, as are documents
stored only on the lost servers. Every entry in this server's log is treated as
committed. Waiting faxes are held, because the lost servers may have sent them;
see "faxmeshd review".

Servers that respond remain members and follow this server once it runs. All others
are removed and their certificates revoked. Keep them switched off: they would
send their queue again until this server reaches and stops them. Add them again with
"faxmeshd join --fresh", which imports the faxes that only they know of.`,
		Example: `  faxmeshd recover --data /var/lib/faxmesh
  faxmeshd recover --data /var/lib/faxmesh --yes`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return a.recover(cmd.Context(), dir, yes) },
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&yes, "yes", false, "perform the recovery instead of a dry run")
	return cmd
}

func (a *app) recover(ctx context.Context, dir string, yes bool) error {
	if err := requireData(dir); err != nil {
		return err
	}
	values, err := a.readSettings(dir, nil)
	if err != nil {
		return err
	}
	unlock, err := lockData(dir)
	if err != nil {
		return err
	}
	defer unlock()
	ctx, cancel := context.WithTimeout(ctx, recoverTimeout)
	defer cancel()
	r, err := create.Recover(ctx, clusterOptions(dir, values, slog.New(slog.DiscardHandler)).Discovered(ctx, "").Node(), yes)
	if err != nil {
		return err
	}
	last := "no activity"
	if r.Last > 0 {
		last = "last activity " + formatTime(r.Last)
	}
	a.printLine("node %s is at log entry %d, %s; jobs: %d waiting, %d held, %d in progress", r.Node, r.Index, last, r.Jobs.Queued, r.Jobs.Held, r.Jobs.Running)
	var kept, removed []string
	where := "on this node"
	for _, o := range r.Others {
		if o.Kept {
			kept = append(kept, o.Name)
		} else {
			removed = append(removed, o.Name)
		}
		if !o.Answers {
			a.printLine("node %s (%s) is unreachable", o.Name, o.PeerAddr)
			continue
		}
		where = "on this node and all reachable ones"
		a.printLine("node %s (%s) is reachable, has no leader, and is at log entry %d", o.Name, o.PeerAddr, o.Index)
	}
	a.printLine("documents missing %s: %d", where, r.Documents)
	a.printLine("faxes that recovery holds for faxmeshd review, because the lost nodes may have sent them: %d", r.Held)
	switch {
	case !yes:
		a.printLine("\ndry run: nothing was changed. Recovery discards changes committed after entry %d and\n"+
			"permanently removes these nodes: %s. To proceed: faxmeshd recover --data %s --yes",
			r.Index, cmp.Or(strings.Join(removed, ", "), "none"), dir)
	case len(kept) == 0:
		a.printLine("\n%s is now the only node of its cluster. Start it, then add the other nodes with faxmeshd join --fresh:\n  %s", r.Node, startCommand(dir))
	default:
		a.printLine("\nthe cluster now consists of %s, %s. "+
			"Start this node now; the others follow it without a restart. "+
			"Add removed nodes with faxmeshd join --fresh:\n  %s",
			r.Node, strings.Join(kept, ", "), startCommand(dir))
	}
	return nil
}
