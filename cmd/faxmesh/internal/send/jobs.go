package send

import (
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/home"
	"github.com/faxmesh/faxmesh/cmd/terminal"
	"github.com/faxmesh/faxmesh/modem/status"
)

// outgoingIDHelp explains the FAX argument of commands for outgoing faxes.
const outgoingIDHelp = "\n\nFAX is an ID, a unique ID prefix, or \"latest\". The ID of an order (one document to\nseveral numbers) selects all of its faxes."

func (a *app) statusCommand() *cobra.Command {
	var filter fax.JobFilter
	var drawer string
	var part cli.Paging
	var asJSON bool
	cmd := &cobra.Command{
		Use:   "status [FAX]",
		Short: "List outgoing faxes",
		Long:  "List outgoing faxes, newest first, or show the details of one." + outgoingIDHelp,
		Example: `  faxmesh status
  faxmesh status 01hq2v
  faxmesh status --drawer failed --json`,
		Args: cobra.MaximumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := checkDrawer(drawer); err != nil {
				return err
			}
			filter.Drawer = fax.Drawer(drawer)
			var err error
			if filter.After, filter.Since, err = part.Read(); err != nil {
				return err
			}
			if err := cli.CheckLimit(filter.Limit); err != nil {
				return err
			}
			return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
				if len(args) == 1 {
					id, err := cli.LatestJob(cmd.Context(), c, args[0])
					if err != nil {
						return err
					}
					job, err := c.Job(cmd.Context(), id)
					if err != nil {
						return err
					}
					if job.Tally != nil {
						return a.showOrder(cmd.Context(), c, job, asJSON)
					}
					return a.showJob(job, asJSON, a.LookupNames(cmd.Context(), c, cli.CalledNumbers([]fax.Job{job})...))
				}
				var jobs []fax.Job
				err := c.EachJob(cmd.Context(), filter, func(j fax.Job) error {
					jobs = append(jobs, j)
					return nil
				})
				if err != nil {
					return err
				}
				if len(jobs) > 0 {
					defer part.HintMore(a.App, cmd, len(jobs), filter.Limit, jobs[len(jobs)-1].Place())
				}
				if asJSON {
					return a.JSON(cli.OrEmpty(jobs))
				}
				if filter.Drawer != fax.Failed && !filter.Awaiting { // failed and unanswered faxes are listed individually
					if jobs, err = cli.CollapseOrders(cmd.Context(), c, jobs); err != nil {
						return err
					}
				}
				return a.showJobs(jobs, filter.All || filter.Department != "", a.Preferences(cmd.Context(), c), a.LookupNames(cmd.Context(), c, cli.CalledNumbers(jobs)...))
			})
		},
		ValidArgsFunction: a.CompleteJobs,
	}
	cmd.Flags().BoolVar(&filter.All, "all", false, "list every account's faxes (requires the see-all right)")
	cmd.Flags().StringVar(&filter.Department, "department", "", "list this department's faxes (for its supervisors, or with the see-department right)")
	cmd.Flags().StringVar(&drawer, "drawer", "", "list only faxes in this state: pending, sent or failed")
	cmd.Flags().BoolVar(&filter.Awaiting, "awaiting", false, "list only faxes sent with --expect-answer that have no answer yet")
	part.Flags(cmd, "submitted")
	cli.LimitFlag(cmd, &filter.Limit)
	cmd.Flags().BoolVar(&asJSON, "json", false, "print JSON")
	return cmd
}

func checkDrawer(name string) error {
	switch fax.Drawer(name) {
	case "", fax.Pending, fax.Sent, fax.Failed:
		return nil
	case fax.Received:
		return terminal.Usagef("to list received faxes, use: faxmesh inbox")
	}
	return terminal.Usagef("unknown drawer %q; use pending, sent or failed", name)
}

func (a *app) showJobs(jobs []fax.Job, all bool, w cli.Preferences, who cli.ContactNames) error {
	head := cli.JobColumns
	if !all {
		head = strings.Replace(head, " OWNER", "", 1)
	}
	var rows [][]string
	now := time.Now()
	for _, j := range jobs {
		state, confirmed := stateOf(j, now), fmt.Sprintf("%d/%d", j.Confirmed, j.Fax.Pages)
		if j.Tally != nil && j.State != fax.Done {
			state, confirmed = j.Tally.String()+cutOffText(j), fmt.Sprint(j.Fax.Pages)
		}
		row := []string{j.ID, state, confirmed, who.JobLabel(j) + cli.ResolvedOf(j), cli.FormatTime(j.Submitted)}
		if all {
			row = append(row, j.Owner)
		}
		rows = append(rows, append(row, j.Title))
	}
	return a.List(w, "No faxes.", head, rows)
}

// islandText describes which node accepted j without a quorum, or returns "" if none did.
func islandText(j fax.Job) string {
	if j.Alone == "" {
		return ""
	}
	return j.Alone + " only, which had no quorum; it updates the other nodes when it reconnects"
}

func (a *app) showJob(j fax.Job, asJSON bool, who cli.ContactNames) error {
	if asJSON {
		return a.JSON(j)
	}
	a.PrintFields([][2]string{
		{"Fax", j.ID},
		{"Title", j.Title},
		{"To", who.JobLabel(j) + cli.ResolvedOf(j) + cli.ExtensionOf(j)},
		{"From", j.Owner},
		{"State", string(j.State)},
		{"Reason", j.Reason},
		{"Imported", j.Imported},
		{"Resent", resentText(j)},
		{"Resend of", j.ResendOf},
		{"Waits", j.Waits},
		{"Notes", strings.Join(j.Notes, "; ")},
		{"Pages", fmt.Sprintf("%d of %d confirmed", j.Confirmed, j.Fax.Pages)},
		{"Rejected", j.RejectedText()},
		{"Submitted", cli.FormatTime(j.Submitted) + " at " + j.Home},
		{"Not before", cli.FormatTime(j.NotBefore)},
		{"Due before", cli.FormatTime(j.Effort.Deadline())},
		{"Priority", string(j.Effort.Level())},
		{"Attempts", attempts(j)},
		{"Known to", islandText(j)},
	})
	if j.ReceivedAs != "" {
		a.PrintFields([][2]string{{"Ended", cli.FormatTime(j.Updated) + ", " + deliveredText(j)}})
	} else if t := j.Last; t != nil {
		ended := "still running"
		if t.Ended != 0 {
			ended = "ended " + cli.FormatTime(t.Ended)
		}
		a.PrintFields([][2]string{
			{"Last attempt", fmt.Sprintf("attempt %d on line %s of node %s, started %s, %s", t.Number, t.Line, t.Node, cli.FormatTime(t.Begun), ended)},
			{"Called as", t.To},
			{"Ended with", t.Reason},
			{"Remote", t.Remote},
			{"Call", t.Details},
			{"Note", t.Note},
		})
	}
	return nil
}

func (a *app) cancelCommand() *cobra.Command {
	return a.stateCommand("cancel", "Cancel outgoing faxes", fax.Cancelled)
}

func (a *app) holdCommand() *cobra.Command {
	return a.stateCommand("hold", "Hold outgoing faxes until they are resumed", fax.Held)
}

func (a *app) resumeCommand() *cobra.Command {
	anyway := false
	cmd := a.stateCommand("resume", "Release held faxes, or retry a failed conversion", fax.Queued)
	cmd.Long = `Release held faxes, or retry a failed conversion.` + outgoingIDHelp + `

A fax is also held when an unexpected machine answers; "faxmesh status FAX" shows
its station ID. Resuming the fax accepts that machine for all future faxes to the
number.

If converting a document timed out or needed a program that the server lacks, the
fax fails but the document is kept. Once the cause is fixed, resume converts and
sends it.

If a server does not respond to a submission, the client submits the fax to another
server. The fax then waits until the first server is back, because that server may have
sent it. A fax also waits if its server stops responding during the call. "faxmesh
status FAX" shows both. --anyway sends the fax immediately, at the risk of a
duplicate.`
	cmd.Example += "\n  faxmesh resume --anyway 01hq2v"
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		return a.updateJobs(cmd, "resume", args, func(c *clientlib.Client, id string) (fax.Job, error) {
			if anyway {
				return c.SendAnyway(cmd.Context(), id)
			}
			return c.Direct(cmd.Context(), id, fax.Queued)
		})
	}
	cmd.Flags().BoolVar(&anyway, "anyway", false, "resume even if an unreachable server may already be sending the fax; it may arrive twice")
	return cmd
}

func (a *app) stateCommand(verb, short string, to fax.State) *cobra.Command {
	cmd := &cobra.Command{
		Use:     verb + " FAX...",
		Short:   short,
		Long:    short + "." + outgoingIDHelp,
		Example: "  faxmesh " + verb + " 01hq2v",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, args []string) error {
			return a.updateJobs(cmd, verb, args, func(c *clientlib.Client, id string) (fax.Job, error) {
				return c.Direct(cmd.Context(), id, to)
			})
		},
		ValidArgsFunction: a.CompleteJobs,
	}
	cmd.Flags().Bool("json", false, "print the faxes as JSON lines")
	return cmd
}

// updateJobs applies action, such as hold or cancel, to each job and prints the result.
func (a *app) updateJobs(cmd *cobra.Command, verb string, ids []string, action func(*clientlib.Client, string) (fax.Job, error)) error {
	asJSON, err := cmd.Flags().GetBool("json")
	if err != nil {
		return err
	}
	return a.WithClient(cmd.Context(), func(c *clientlib.Client) error {
		for _, id := range ids {
			id, err := cli.LatestJob(cmd.Context(), c, id)
			if err != nil {
				return err
			}
			job, err := action(c, id)
			if err != nil {
				return fmt.Errorf("%s %s: %w", verb, id, err)
			}
			if warning := job.CancelWarning(); verb == "cancel" && warning != "" {
				fmt.Fprintf(a.Err, "%s: %s: %s\n", home.Program, job.ID, terminal.Clean(warning))
			}
			if asJSON {
				if err := a.JSONLine(job); err != nil {
					return err
				}
				continue
			}
			if job.Tally != nil {
				fmt.Fprintf(a.Out, "order %s to %s: %s\n", job.ID, job.Number, job.Tally)
				continue
			}
			fmt.Fprintf(a.Out, "fax %s to %s is %s\n", job.ID, terminal.Clean(job.Number)+cli.ResolvedOf(job)+cli.ExtensionOf(job), job.State)
			if job.Waits != "" {
				fmt.Fprintln(a.Out, "  "+terminal.Clean(job.Waits))
			}
			switch t := job.Last; {
			case verb != "cancel" || t == nil:
			case job.State.Running():
				fmt.Fprintf(a.Out, "  Node %s is asked to hang up; the fax may still arrive.\n", t.Node)
			case status.Code(t.Status) == status.MayHaveArrived:
				fmt.Fprintln(a.Out, "  "+terminal.Clean(t.Reason))
			}
			if verb == "change" { // the new number may have warnings
				for _, note := range job.Notes {
					fmt.Fprintln(a.Out, "  "+terminal.Clean(note))
				}
			}
		}
		return nil
	})
}
