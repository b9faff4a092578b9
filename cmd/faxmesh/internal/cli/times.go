package cli

import (
	"cmp"
	"context"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/clientlib/submission"
	"github.com/faxmesh/faxmesh/cmd/terminal"
)

func ParseSince(text string) (fax.Millis, error) {
	if text == "" {
		return 0, nil
	}
	for _, layout := range []string{time.DateOnly, "2006-01-02 15:04", time.RFC3339} {
		if at, err := time.ParseInLocation(layout, text, time.Local); err == nil {
			return fax.At(at), nil
		}
	}
	return 0, terminal.Usagef("invalid time %q; use 2006-01-02 or \"2006-01-02 15:04\"", text)
}

// ParseWhen parses an --at or --before value.
func ParseWhen(text string, now time.Time) (time.Time, error) {
	at, err := submission.ParseTime(text, now)
	if err != nil {
		return at, terminal.Usagef("%v", err)
	}
	return at, nil
}

// CheckTimes validates --at and --before as the node would, so that a mistyped time is
// reported as a usage error before any upload.
func CheckTimes(notBefore fax.Millis, e *fax.Effort) error {
	now := time.Now()
	if err := cmp.Or(submission.CheckTimes(notBefore, e.Deadline(), now, 0), submission.CheckHorizon(notBefore, e.Deadline(), now)); err != nil {
		return terminal.Usagef("%v", err)
	}
	return nil
}

// NextPoll waits for a second, and reports whether ctx is still valid.
func NextPoll(ctx context.Context) bool {
	select {
	case <-ctx.Done():
	case <-time.After(time.Second):
	}
	return ctx.Err() == nil
}
