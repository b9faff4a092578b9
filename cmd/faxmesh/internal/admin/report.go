package admin

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/table"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/status"
)

func (a *app) reportCommand() *cobra.Command {
	var by, from, until string
	var asJSON, asCSV, ofCalls bool
	cmd := &cobra.Command{
		Use:   "report",
		Short: "Report totals of sent, failed and received faxes",
		Long: `Report the numbers of faxes and pages sent, failed and received, and the call time,
by account, department, site, line, day, called number or label. --by label:NAME
groups by the values of the labels NAME=VALUE. The default period is last month.

A fax counts on the day it was submitted or received; see docs/operate/reports.md.
Requires the see-all, audit or administer right.

--from and --until take a date, a date and time, or an age such as 48h.`,
		Example: `  faxmesh admin report --by department
  faxmesh admin report --from 2026-11-01 --until 2026-12-01 --by account
  faxmesh admin report --by day --csv > last-month.csv`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			f, err := reportFilter(by, from, until, time.Now())
			if err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				r, err := c.Report(cmd.Context(), f)
				switch {
				case err != nil:
					return err
				case asJSON:
					return a.JSON(r)
				case ofCalls:
					return a.printCallReport(f, r)
				case asCSV:
					return table.WriteRows(a.Out, slices.Values(r.Cells(f.By)))
				}
				return a.printReport(f, r)
			})
		},
	}
	cmd.Flags().StringVar(&by, "by", fax.ByAccount, "group rows by: "+strings.Join(fax.ReportKinds, ", "))
	cmd.Flags().StringVar(&from, "from", "", "start of the period")
	cmd.Flags().StringVar(&until, "until", "", "end of the period (exclusive)")
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	cmd.Flags().BoolVar(&asCSV, "csv", false, "print CSV")
	cmd.Flags().BoolVar(&ofCalls, "calls", false, "report outgoing calls, the share that failed and the commonest cause")
	cmd.MarkFlagsMutuallyExclusive("json", "csv")
	cmd.MarkFlagsMutuallyExclusive("calls", "csv")
	_ = cmd.RegisterFlagCompletionFunc("by", cobra.FixedCompletions(fax.ReportKinds, cobra.ShellCompDirectiveNoFileComp))
	return cmd
}

// reportFilter builds a filter from the values of --by, --from and --until. The default period
// is last month.
func reportFilter(by, from, until string, now time.Time) (f fax.ReportFilter, err error) {
	f.By = by
	if f.From, err = parsePast(from, now); err != nil {
		return f, err
	}
	if f.Until, err = parsePast(until, now); err != nil {
		return f, err
	}
	if from == "" && until == "" {
		month := time.Date(now.Year(), now.Month(), 1, 0, 0, 0, 0, now.Location())
		f.From, f.Until = fax.At(month.AddDate(0, -1, 0)), fax.At(month)
	}
	if f.Until == 0 {
		f.Until = fax.At(now)
	}
	if f.From > fax.At(now) {
		return f, terminal.Usagef("--from is in the future; give a time in the past")
	}
	if err := f.Check(); err != nil {
		return f, terminal.Usagef("%v", err)
	}
	if by == fax.ByDay {
		f.Zones = fax.ZonesIn(now.Location(), f.From, min(f.Until, fax.At(now)+1)) // future zone offsets are unknown
	}
	return f, nil
}

func (a *app) printReport(f fax.ReportFilter, r fax.Report) error {
	var rows [][]string
	for _, row := range append(r.Rows, fax.ReportRow{Of: "total", Traffic: r.Total}) {
		pending := fax.Traffic{Waiting: row.Waiting, Calls: row.Calls, FailedCalls: row.FailedCalls, Cause: row.Cause}
		if row.Traffic == pending && row.Waiting+row.Calls > 0 {
			continue // only pending faxes so far
		}
		rows = append(rows, []string{row.Of, strconv.Itoa(row.Sent), strconv.Itoa(row.SentPages), strconv.Itoa(row.Failed), strconv.Itoa(row.FailedPages),
			formatDuration(row.SendTime), strconv.Itoa(row.Received), strconv.Itoa(row.ReceivedPages), formatDuration(row.ReceiveTime)})
	}
	a.PrintLine("%s until %s", cli.FormatTime(f.From), cli.FormatTime(f.Until))
	heading, _, _ := strings.Cut(f.By, ":")
	if err := a.Table("", strings.ToUpper(heading)+" SENT PAGES FAILED PAGES TIME RECEIVED PAGES TIME", rows); err != nil {
		return err
	}
	if r.Total.Waiting > 0 {
		fmt.Fprintf(a.Err, "%s: pending faxes from this period, which the totals leave out: %d\n", home.Program, r.Total.Waiting)
	}
	if !a.Lively() { // scripts read the first table
		return nil
	}
	a.PrintLine("")
	return a.printCallReport(f, r)
}

func (a *app) printCallReport(f fax.ReportFilter, r fax.Report) error {
	var rows [][]string
	for _, row := range r.Rows {
		cause := ""
		if row.Cause != 0 {
			cause = status.Code(row.Cause).String()
		}
		if row.Calls > 0 {
			rows = append(rows, []string{row.Of, strconv.Itoa(row.Calls), fmt.Sprint(row.FailedPercent(), "%"), cause})
		}
	}
	heading, _, _ := strings.Cut(f.By, ":")
	empty := fmt.Sprintf("No calls from %s until %s.", cli.FormatTime(f.From), cli.FormatTime(f.Until))
	return a.Table(empty, strings.ToUpper(heading)+" CALLS FAILED CAUSE", rows)
}

// formatDuration formats milliseconds as H:MM:SS. The hours may exceed 24.
func formatDuration(ms int64) string {
	s := ms / 1000
	return fmt.Sprintf("%d:%02d:%02d", s/3600, s/60%60, s%60)
}
