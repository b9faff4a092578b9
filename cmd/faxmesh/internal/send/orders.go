package send

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// fewNumbers is the largest order for which every fax is printed, even on success.
const fewNumbers = 10

// submitToTargets submits a fax to several recipients in one request and calls onSubmit with a
// summary Job. If the node lacks that feature, it submits separate jobs and calls onSubmit
// with each.
func (a *app) submitToTargets(ctx context.Context, c *clientlib.Client, parts []document, o fax.Order, targets []target, onSubmit func(fax.Job) error) error {
	name := cmp.Or(documentNames(parts), "the cover page")
	if len(parts) == 0 && o.Original != "" {
		name = "fax " + terminal.Clean(o.Original)
	}
	for _, d := range parts {
		o.Names = append(o.Names, d.title)
	}
	if len(targets) > 1 {
		o.ID = clientlib.NewID()
		to := make([]fax.Recipient, len(targets))
		for i, t := range targets {
			to[i] = fax.Recipient{Number: t.number, Name: coverText(t.name), Company: coverText(t.company)}
		}
		job, err := a.submitWithConsent(ctx, c, parts, &o, to)
		if err == nil {
			return onSubmit(job)
		}
		if fax.KindOf(err) != fax.Unsupported || o.Key != "" { // an unsupported document fails again below, on the first fax
			return fmt.Errorf("cannot send %s to %s: %w", name, fax.Numbers(len(to)), err)
		}
	}
	for _, t := range targets {
		one := t.address(o)
		job, err := a.submitWithConsent(ctx, c, parts, &one, nil)
		o.AllowIncomplete, o.AllowUnredacted, o.Layout = one.AllowIncomplete, one.AllowUnredacted, one.Layout
		if err == nil {
			err = onSubmit(job)
		}
		if err != nil {
			return fmt.Errorf("cannot send %s to %s: %w", name, fax.RedactNumber(t.number), err)
		}
	}
	return nil
}

// address returns a copy of o, with a new ID, that is addressed to t.
func (t target) address(o fax.Order) fax.Order {
	o.ID, o.Number, o.Cover = clientlib.NewID(), t.number, coverFor(o.Cover, t)
	defaults := *o.Defaults
	defaults.ToName, defaults.ToCompany, o.Defaults = coverText(t.name), coverText(t.company), &defaults
	return o
}

// documentNames lists the file names of documents, for an error message.
func documentNames(documents []document) string {
	var names []string
	for _, d := range documents {
		names = append(names, d.name)
	}
	return strings.Join(names, ", ")
}

// printOrderJobs lists the jobs of a multi-recipient fax, unless their count exceeds the
// constant fewNumbers.
func (a *app) printOrderJobs(ctx context.Context, c *clientlib.Client, order fax.Job) {
	if order.Order.Of > fewNumbers {
		return
	}
	jobs, _ := c.OrderJobs(ctx, order.ID) // the order is accepted even if this fails
	for _, j := range jobs {
		fmt.Fprintf(a.Out, "  fax %s to %s is %s\n", j.ID, terminal.Clean(j.Number)+cli.ResolvedOf(j)+cli.ExtensionOf(j), j.State)
	}
}

// printOrderOutcome prints each recipient's result for a multi-recipient fax. With more than
// fewNumbers recipients, text output omits the successes.
func (a *app) printOrderOutcome(ctx context.Context, c *clientlib.Client, order fax.Job, asJSON bool) error {
	jobs, err := c.OrderJobs(ctx, order.ID)
	if err != nil {
		return err
	}
	var unsent []error
	for _, j := range jobs {
		if j.State == fax.Done && len(jobs) > fewNumbers && !asJSON {
			continue
		}
		if err := a.printOutcome(j, asJSON); err != nil {
			unsent = append(unsent, err)
		}
	}
	if !asJSON {
		fmt.Fprintf(a.Out, "order %s to %s has ended: %s\n", order.ID, order.Number, order.Tally)
		if order.Order.Large() && order.Tally.Failed > 0 {
			fmt.Fprintf(a.Out, "to resend the failed ones: faxmesh resend %s\n", order.ID)
		}
	}
	return notSent(unsent)
}

// showOrder prints a multi-recipient fax, and why each unsent job is waiting or has failed.
func (a *app) showOrder(ctx context.Context, c *clientlib.Client, order fax.Job, asJSON bool) error {
	jobs, err := c.OrderJobs(ctx, order.ID)
	if err != nil {
		return err
	}
	if asJSON {
		return a.JSON(struct {
			fax.Job
			Faxes []fax.Job `json:"faxes"`
		}{order, jobs})
	}
	a.PrintFields([][2]string{
		{"Order", order.ID},
		{"Title", order.Title},
		{"To", order.Number},
		{"From", order.Owner},
		{"State", order.Tally.String()},
		{"Waits", order.Waits},
		{"Pages", fmt.Sprint(order.Fax.Pages)},
		{"Submitted", cli.FormatTime(order.Submitted) + " at " + order.Home},
		{"Not before", cli.FormatTime(order.NotBefore)},
		{"Priority", string(order.Effort.Level())},
	})
	var rows [][]string
	for _, j := range jobs {
		if j.State != fax.Done && (j.State != fax.Queued || j.Tries > 0 || len(jobs) <= fewNumbers) {
			why := terminal.Clean(j.Reason)
			if j.Resent.Active() {
				why = "resent " + resentText(j)
			}
			rows = append(rows, []string{j.ID, stateOf(j, time.Now()), terminal.Clean(j.Number) + cli.ResolvedOf(j), cli.Dash(why)})
		}
	}
	if len(rows) == 0 {
		return nil
	}
	fmt.Fprintln(a.Out)
	return a.Table("", "FAX STATE NUMBER REASON", rows)
}

// stateOf returns a job's state for lists, with the start time of a delayed fax.
func stateOf(j fax.Job, now time.Time) string {
	if j.CutOff != "" {
		return string(j.State) + cutOffText(j)
	}
	if j.State == fax.Queued && j.NotBefore > fax.At(now) {
		return string(j.State) + cli.UntilWord + cli.FormatTime(j.NotBefore)
	}
	if j.Resolved() {
		return "resent"
	}
	return string(j.State)
}

// cutOffText qualifies the state of a fax that an island has left to the other nodes.
func cutOffText(j fax.Job) string {
	if j.CutOff == "" {
		return ""
	}
	return ", or sent elsewhere"
}

// jsonLines prints job as a JSON line, or one line per recipient if job summarizes a
// multi-recipient fax.
func (a *app) jsonLines(ctx context.Context, c *clientlib.Client, job fax.Job) error {
	if job.Tally == nil {
		return a.JSONLine(job)
	}
	jobs, err := c.OrderJobs(ctx, job.ID)
	for accepted := time.Now(); mayLag(err, accepted); {
		time.Sleep(time.Second / 4)
		jobs, err = c.OrderJobs(ctx, job.ID)
	}
	if err != nil {
		fmt.Fprintf(a.Err, "order %s is accepted, but its faxes cannot be listed yet\n", job.ID)
		return a.JSONLine(job)
	}
	for i := 0; i < len(jobs) && err == nil; i++ {
		err = a.JSONLine(jobs[i])
	}
	return err
}

// mayLag reports whether err may only mean that the server has yet to hear from a distant leader of a fax that it has accepted.
func mayLag(err error, accepted time.Time) bool {
	return fax.KindOf(err) == fax.NotFound && time.Since(accepted) < time.Minute
}
