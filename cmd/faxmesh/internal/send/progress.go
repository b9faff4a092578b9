package send

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// pollInterval is how often awaited jobs are polled, in case an event was lost.
const pollInterval = 5 * time.Second

// statusLine is a progress line that is redrawn in place. It prints nothing unless output
// is a terminal.
type statusLine struct {
	a     *app
	on    bool
	shown string
}

func (a *app) newStatusLine() *statusLine { return &statusLine{a: a, on: a.Lively()} }

func (l *statusLine) show(text string) {
	if !l.on || text == l.shown {
		return
	}
	if r := []rune(text); len(r) >= l.a.Width() {
		text = string(r[:l.a.Width()-1])
	}
	fmt.Fprintf(l.a.Out, "\r\x1b[K%s", text)
	l.shown = text
}

func (l *statusLine) clear() {
	if l.on && l.shown != "" {
		fmt.Fprint(l.a.Out, "\r\x1b[K")
		l.shown = ""
	}
}

// follow prints the progress of jobs until they have all ended.
func (a *app) follow(ctx context.Context, c *clientlib.Client, jobs []fax.Job, asJSON bool) error {
	waiting := map[string]bool{}
	for _, j := range jobs {
		waiting[j.ID] = true
	}
	live := a.newStatusLine()
	defer live.clear()
	again := time.NewTicker(pollInterval)
	defer again.Stop()
	var unsent []error
	waits := map[string]string{} // last printed reason for waiting, by job
	accepted := time.Now()
	settle := func(id string) error {
		job, err := c.Job(ctx, id)
		if mayLag(err, accepted) {
			return nil
		}
		if err != nil {
			return fmt.Errorf("fax %s is accepted, so do not send it again; its result is not known: %w", id, err)
		}
		if !job.State.Ended() && job.Stranger == nil && !job.NeedsArea() { // those holds need the sender's decision
			if job.Tally != nil {
				live.show(fmt.Sprintf("order %s to %s: %s", job.ID, job.Number, job.Tally))
			}
			if job.Waits != "" && job.Waits != waits[id] && !asJSON {
				live.clear()
				fmt.Fprintf(a.Out, "fax %s is waiting: %s\n", job.ID, terminal.Clean(job.Waits))
			}
			waits[id] = job.Waits
			return nil
		}
		delete(waiting, id)
		live.clear()
		if job.Tally != nil {
			err = a.printOrderOutcome(ctx, c, job, asJSON)
		} else {
			err = a.printOutcome(job, asJSON)
		}
		if err != nil {
			unsent = append(unsent, err)
		}
		return nil
	}
	for len(waiting) > 0 {
		select {
		case <-ctx.Done():
			return fmt.Errorf("%w; the fax is still being sent, see: faxmesh status", ctx.Err())
		case d, open := <-c.Events():
			if !open {
				return c.Err()
			}
			if !waiting[d.Event.Fax] {
				continue
			}
			a.printProgress(live, d.Event, asJSON)
			if isFinal(d.Event.Kind) {
				if err := settle(d.Event.Fax); err != nil {
					return err
				}
			}
		case <-again.C:
			for id := range waiting {
				if err := settle(id); err != nil {
					return err
				}
			}
		}
	}
	if len(jobs) > 1 && !asJSON {
		fmt.Fprintf(a.Out, "%d of %d faxes were sent\n", len(jobs)-len(unsent), len(jobs))
	}
	return notSent(unsent)
}

// notSent joins errors into one that sets the "fax not sent" exit status.
func notSent(unsent []error) error {
	if len(unsent) == 0 {
		return nil
	}
	return &terminal.Error{Status: cli.StatusNotSent, Err: errors.Join(unsent...)}
}

func isFinal(kind fax.EventKind) bool {
	return kind == fax.EventSent || kind == fax.EventFailed || kind == fax.EventCancelled || kind == fax.EventHeld
}

// printProgress prints one event of a fax that the user is waiting for. It skips the
// "queued" event and the final event, which are printed elsewhere.
func (a *app) printProgress(l *statusLine, e fax.Event, asJSON bool) {
	if asJSON || e.Kind == fax.EventQueued || isFinal(e.Kind) {
		return
	}
	text := cli.Describe(e)
	if l.on && e.Kind != fax.EventRetry {
		l.show(text)
		return
	}
	l.clear()
	fmt.Fprintln(a.Out, text)
}

// printOutcome prints a job's result. If the fax was not sent, it returns an error with exit
// status StatusNotSent.
func (a *app) printOutcome(j fax.Job, asJSON bool) error {
	if asJSON {
		if err := a.JSONLine(j); err != nil {
			return err
		}
	} else if j.ReceivedAs != "" {
		fmt.Fprintf(a.Out, "fax %s to %s is %s: %s\n", j.ID, terminal.Clean(j.Number), deliveredText(j), cli.Pages(j.Confirmed))
	} else if j.State == fax.Done {
		remote := ""
		if j.Last != nil && j.Last.Remote != "" {
			remote = ", received by " + terminal.Clean(j.Last.Remote)
		}
		by := ""
		if j.Last != nil {
			by = " by " + terminal.Clean(j.Last.Node)
		}
		fmt.Fprintf(a.Out, "fax %s to %s is sent%s: %s confirmed%s\n", j.ID, terminal.Clean(j.Number), by, cli.Pages(j.Confirmed), remote)
		if j.Reason != "" {
			fmt.Fprintf(a.Err, "fax %s to %s: %s\n", j.ID, terminal.Clean(j.Number), terminal.Clean(j.Reason))
		}
	}
	if j.State == fax.Done {
		return nil
	}
	reason := ""
	if j.Reason != "" {
		reason = ": " + terminal.Clean(j.Reason)
	}
	if j.Unmade() {
		return &terminal.Error{Status: cli.StatusNotSent, Err: fmt.Errorf("fax %s to %s is not sent%s", j.ID, terminal.Clean(j.Number), reason)}
	}
	state := "is " + string(j.State)
	if j.State == fax.Undone {
		state = "has failed"
	}
	return &terminal.Error{Status: cli.StatusNotSent, Err: fmt.Errorf("fax %s to %s is not sent: it %s, and the recipient confirmed %d of %s%s",
		j.ID, terminal.Clean(j.Number), state, j.Confirmed, cli.Pages(j.Fax.Pages), reason)}
}

// deliveredText describes a fax that was delivered inside the cluster, without a telephone
// call.
func deliveredText(j fax.Job) string {
	return "delivered inside the cluster, without a telephone call, as received fax " + terminal.Clean(j.ReceivedAs)
}
