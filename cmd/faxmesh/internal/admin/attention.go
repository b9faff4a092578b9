package admin

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/attention"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// attentionItem is one row of admin attention.
type attentionItem struct {
	What  string     `json:"what"` // a kind from package attention
	Name  string     `json:"name"` // of the fax, node or line
	Who   string     `json:"who,omitempty"`
	Since fax.Millis `json:"since"`
	Text  string     `json:"text"`

	Conflict string `json:"conflict,omitempty"` // the ID of a merge conflict
}

func (a *app) attentionCommand() *cobra.Command {
	var days, unread int
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "attention",
		Short: "List failed, stuck, unread and unassigned faxes, and lines that are down",
		Long: `List problems that need attention:

  - outgoing faxes that failed and were not resent, are held, or have waited
    for more than an hour
  - received faxes that are unassigned, or unread for some hours
  - merge conflicts: actions at a cut-off server that could not be applied as they
    were taken (your own; for administrators, everybody's)
  - servers and lines that are down, and lines that fail more often than others
  - for administrators, other active alarms, such as a full disk or a failing webhook,
    deliveries that wait for a server that is down, and accounts in several departments
    that have no default for sending

Supervisors see their department's faxes; the see-all and see-received rights
show all faxes. The exit status is 0 even if there are problems, so scripts
should use --json, which also lists every fax of a large order.

A fax that stays unresolved causes a reminder to its holder, their deputy and the
supervisors. To change the delay, use
"faxmesh admin setting set tell-supervisors-after".`,
		Example: `  faxmesh admin attention
  faxmesh admin attention --days 1 --json`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				matters, err := attentionMatters(cmd.Context(), c, time.Now(), days, time.Duration(unread)*time.Hour)
				if err != nil {
					return err
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(attentionItems(matters)))
				}
				matters, omitted := attention.Abridge(matters)
				var rows [][]string
				for _, m := range attentionItems(matters) {
					rows = append(rows, []string{m.What, terminal.Clean(m.Name), cli.Dash(terminal.Clean(m.Who)), cli.FormatTime(m.Since), terminal.Clean(m.Text)})
				}
				for _, order := range slices.Sorted(maps.Keys(omitted)) {
					rows = append(rows, []string{"order", terminal.Clean(order), "-", "-", fmt.Sprintf("further faxes with these problems: %d; see faxmesh status %s", omitted[order], terminal.Clean(order))})
				}
				return a.Table("Nothing needs attention.", "PROBLEM NAME OWNER SINCE REASON", rows)
			})
		},
	}
	cmd.Flags().IntVar(&days, "days", 7, "how many days back to look for failed and received faxes")
	cmd.Flags().IntVar(&unread, "unread", 4, "list received faxes that are unread after this many hours")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

// attentionMatters returns the nodes, lines and faxes that need attention. It searches the given
// number of days back, and includes received faxes that are still unread after unreadFor.
func attentionMatters(ctx context.Context, c *clientlib.Client, now time.Time, days int, unreadFor time.Duration) ([]attention.Matter, error) {
	nodes, err := c.Cluster(ctx)
	if err != nil {
		return nil, err
	}
	since := fax.At(now.AddDate(0, 0, -max(days, 1)))
	jobs, err := allJobs(ctx, c, fax.JobFilter{Drawer: fax.Pending})
	if err != nil {
		return nil, err
	}
	ended, err := allJobs(ctx, c, fax.JobFilter{Since: since})
	if err != nil {
		return nil, err
	}
	var faxes []fax.ReceivedFax
	for f := (fax.InboxFilter{Since: since}); ; f.After = faxes[len(faxes)-1].Place() {
		part, err := c.Received(ctx, f)
		if err != nil {
			return nil, err
		}
		if faxes = append(faxes, part...); len(part) == 0 {
			break
		}
	}
	var alarms []fax.Alarm
	var pending []fax.Delivery
	var undecided []string
	if c.Session().Rights.Has(fax.MayAdminister) {
		if alarms, err = c.Alarms(ctx); err == nil {
			pending, err = c.FindDeliveries(ctx, fax.DeliveryFilter{State: fax.DeliveryPending})
		}
		if err == nil {
			undecided, err = c.AccountsWithoutDefault(ctx)
		}
		if kind := fax.KindOf(err); err != nil && kind != fax.Unsupported && kind != fax.NotAllowed {
			return nil, err
		}
	}
	conflicts, err := cli.MergeConflicts(ctx, c)
	if err != nil {
		return nil, err
	}
	return slices.Concat(attention.Alarms(alarms), conflicts, attention.Deliveries(nodes, pending),
		attention.List(fax.At(now), nodes, append(jobs, ended...), faxes, unreadFor), attention.WithoutDefault(undecided)), nil
}

func attentionItems(matters []attention.Matter) (list []attentionItem) {
	for _, m := range matters {
		what := m.What
		if what == attention.Asked {
			what = attention.Held
		}
		list = append(list, attentionItem{What: what, Name: m.Name, Who: m.Who, Since: m.Since, Text: m.Text + cli.Remedy(&m), Conflict: m.Conflict})
	}
	return list
}

// allJobs returns all accounts' jobs that match f. A user who may not see all faxes gets only
// their own jobs and their departments' jobs.
func allJobs(ctx context.Context, c *clientlib.Client, f fax.JobFilter) (all []fax.Job, err error) {
	add := func(j fax.Job) error {
		all = append(all, j)
		return nil
	}
	f.All = true
	if err := c.EachJob(ctx, f, add); fax.KindOf(err) != fax.NotAllowed || err == nil {
		return all, err
	}
	f.All = false
	if err := c.EachJob(ctx, f, add); err != nil {
		return nil, err
	}
	departments, err := c.Departments(ctx)
	if err != nil {
		return nil, err
	}
	for _, d := range departments {
		f.Department = d.Name
		if err := c.EachJob(ctx, f, add); err != nil && fax.KindOf(err) != fax.NotAllowed {
			return nil, err
		}
	}
	return all, nil
}
