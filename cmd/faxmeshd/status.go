package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/pause"
	"github.com/faxmesh/faxmesh/cluster/report"
	"github.com/faxmesh/faxmesh/node"
	"github.com/spf13/cobra"
)

// reportTimeout is how long a node may take to collect its peers' status.
const reportTimeout = 15 * time.Second

// startupPoll is the time between attempts to reach a node that is still starting.
const startupPoll = 250 * time.Millisecond

// nodeReport is the output of the status command. Services is nil for a node of an older release.
type nodeReport struct {
	report.Report
	*node.Services
}

func (a *app) statusCommand() *cobra.Command {
	var dir string
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "status",
		Short: "Show the state of the cluster, its servers and lines",
		Long: `Show the cluster as this running server sees it: each server's role, state and
version, how far its ledger lags and whether it matches this server's, the lines,
the job queue, disk space, the web address and the last backup. Every current fault
is printed as a warning. It works without quorum, and needs read access to
the data directory instead of a login.

Roles:
  leader, voter  vote on every change
  stand-by       has the full log and replaces a lost voter
  follower       receives committed changes`,
		Example: `  faxmeshd status --data /var/lib/faxmesh
  faxmeshd status --data north --json | jq '.members[] | select(.state != "up")'`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var r nodeReport
			fetch := func() error { return a.callNode(cmd.Context(), dir, report.Method, reportTimeout, nil, &r) }
			err := fetch()
			for fax.KindOf(err) == fax.Unavailable && isStarting(dir) && pause.For(cmd.Context(), startupPoll) == nil {
				err = fetch()
			}
			if err != nil {
				return err
			}
			var differences []string
			if a.callNode(cmd.Context(), dir, node.MethodPolicyWarnings, reportTimeout, nil, &differences) == nil { // an older node lacks the method
				r.Warnings = append(r.Warnings, differences...)
			}
			var s node.Status
			if a.callNode(cmd.Context(), dir, node.MethodStatus, reportTimeout, nil, &s) == nil {
				r.Warnings, r.Services = append(r.Warnings, s.Warnings...), &s.Services
			}
			if asJSON {
				e := json.NewEncoder(a.Out)
				e.SetIndent("", "  ")
				return e.Encode(r)
			}
			return a.showReport(r)
		},
	}
	dataFlag(cmd, &dir)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func (a *app) showReport(r nodeReport) error {
	a.printLine("node %s of cluster %s, leader %s", r.Node, r.Cluster, cmp.Or(r.Leader, "none"))
	for _, w := range r.Warnings {
		a.printLine("WARNING: %s", w)
	}
	a.printLine("")
	w := tabwriter.NewWriter(a.Out, 0, 8, 2, ' ', 0)
	fmt.Fprintln(w, "NODE\tSITE\tROLE\tSTATE\tSINCE\tPING\tLOG-INDEX\tBEHIND\tLEDGER\tLINES\tCALLS\tLOGINS\tVERSION\tCLUSTER-ADDRESS\tCLIENT-ADDRESS")
	for _, m := range r.Members {
		answered, entry, behind, ledger := "-", "-", "-", "-"
		if m.Answered {
			answered, entry, behind, ledger = fmt.Sprintf("%.1f ms", m.RoundTrip), fmt.Sprint(m.Index), fmt.Sprint(m.Lag), dash(string(m.Ledger))
		}
		if m.Name == r.Node {
			answered = "itself"
		}
		fmt.Fprintln(w, strings.Join([]string{m.Name, dash(m.Site), string(m.Role), m.State, formatTime(m.Since), answered, entry, behind, ledger,
			fmt.Sprint(m.Lines), fmt.Sprint(m.Calls), fmt.Sprint(m.Sessions), release(m.Answer), dash(m.PeerAddr), dash(m.ClientAddr)}, "\t"))
	}
	if len(r.Lines) > 0 {
		fmt.Fprintln(w, "\nNODE\tLINE\tKIND\tNUMBER\tSTATE\tSINCE\tFAX")
		for _, l := range fax.MergeChannels(r.Lines) {
			fmt.Fprintln(w, strings.Join([]string{l.Node, l.Name, dash(l.Kind), dash(l.Number), l.Summary(), formatTime(l.Since), dash(l.Job)}, "\t"))
		}
	}
	if err := w.Flush(); err != nil {
		return err
	}
	a.printLine("\njobs: %d waiting, %d held, %d in progress", r.Jobs.Queued, r.Jobs.Held, r.Jobs.Running)
	if slices.ContainsFunc(r.Members, func(m report.Member) bool { return fax.Fold(m.Site) != fax.Fold(r.Members[0].Site) }) {
		a.printLine("documents at one site only: %d", r.AtOneSite)
	}
	for _, m := range r.Members {
		if m.Owed > 0 { // AtOneSite is only as recent as the last round of repair
			a.printLine("documents that %s has yet to copy: %d", m.Name, m.Owed)
		}
	}
	if r.DiskSize > 0 {
		a.printLine("disk: %.1f GiB free of %.1f GiB", gib(r.DiskFree), gib(r.DiskSize))
	}
	if r.Services != nil {
		a.printLine("web client: %s", cmp.Or(r.Web, "off"))
		a.printLine("last scheduled backup of this node: %s", formatTime(r.LastBackup))
	}
	a.printLine("certificate: valid until %s", r.Certificate.Time().Local().Format("2006-01-02"))
	a.printLine("fingerprint: %s", r.Keys.Authority)
	return a.showRotation(r.Keys, false)
}

// release returns a member's version without its build details.
func release(a report.Answer) string {
	if a.Answered && a.Version == "" {
		return "older"
	}
	version, _, _ := strings.Cut(a.Version, ",")
	return dash(version)
}

func gib(bytes uint64) float64 { return float64(bytes) / (1 << 30) }

func formatTime(at fax.Millis) string {
	if at == 0 {
		return "-"
	}
	return at.Time().Local().Format("2006-01-02 15:04:05")
}

func dash(s string) string {
	if s == "" {
		return "-"
	}
	return s
}
