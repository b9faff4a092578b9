package send

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

// retryFlags are the priority, retry and deadline flags.
type retryFlags struct {
	priority string
	retries  int
	before   string
}

// never is the --before value that clears the deadline.
const never = "never"

func (f *retryFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringVar(&f.priority, "priority", "", "queue priority: "+strings.Join(fax.Priorities(), ", "))
	cmd.Flags().IntVar(&f.retries, "retries", 0, fmt.Sprintf("maximum number of retries, 0 to %d (default: depends on why the call failed)", fax.MaxTries-1))
	cmd.Flags().StringVar(&f.before, "before", "", "fail if not delivered by this time, e.g. 18:00 or +2h; \"never\" for no deadline")
	_ = cmd.RegisterFlagCompletionFunc("priority", cobra.FixedCompletions(fax.Priorities(), cobra.ShellCompDirectiveNoFileComp))
}

// read returns the priority, retry limit and deadline that the flags request, or nil if none.
// isSet reports whether a flag was given.
func (f retryFlags) read(isSet func(string) bool) (*fax.Effort, error) {
	var e fax.Effort
	var err error
	if f.priority != "" {
		if e.Priority, err = fax.ParsePriority(f.priority); err != nil {
			return nil, err
		}
	}
	if isSet("retries") {
		if f.retries < 0 || f.retries >= fax.MaxTries {
			return nil, fmt.Errorf("--retries must be 0 to %d, not %d", fax.MaxTries-1, f.retries)
		}
		e.Tries = 1 + f.retries
	}
	if f.before != "" && f.before != never {
		before, err := cli.ParseWhen(f.before, time.Now())
		if err != nil {
			return nil, err
		}
		e.Before = fax.At(before)
	}
	if e == (fax.Effort{}) {
		return nil, nil
	}
	return &e, nil
}

// override returns a copy of old with the --priority, --retries and --before flags applied,
// or nil if none of them was set.
func (f retryFlags) override(old *fax.Effort, isSet func(string) bool) (*fax.Effort, error) {
	typed, err := f.read(isSet)
	if err != nil || !isSet("priority") && !isSet("retries") && !isSet("before") {
		return nil, err
	}
	var e, change fax.Effort
	if old != nil {
		e = *old
	}
	if typed != nil {
		change = *typed
	}
	if isSet("priority") {
		e.Priority = change.Priority
	}
	if isSet("retries") {
		e.Tries = change.Tries
	}
	if isSet("before") {
		e.Before = change.Before
	}
	return &e, nil
}

func (f retryFlags) check(given func(string) bool) error {
	if _, err := f.read(given); err != nil {
		return terminal.Usagef("%v", err)
	}
	return nil
}

// attempts describes how many attempts a job has made, and how many are allowed.
func attempts(j fax.Job) string {
	text := strconv.Itoa(j.Tries)
	if j.Effort != nil && j.Effort.Tries > 0 {
		text += fmt.Sprintf(" of at most %d", j.Effort.Tries)
	}
	if c := j.Calls; c != nil {
		text += fmt.Sprintf(" (calls: %d dialled, %d busy, %d answered)", c.Dialled, c.Busy, c.Answered)
	}
	return text
}

// formatStart formats a fax's start time. It adds "tomorrow" if that applies, since a user
// who typed 08:00 may not expect it.
func formatStart(now, at time.Time) string {
	text := cli.FormatTime(fax.At(at))
	if y, m, d := now.AddDate(0, 0, 1).Date(); at.Year() == y && at.Month() == m && at.Day() == d {
		text += ", tomorrow"
	}
	return text
}
