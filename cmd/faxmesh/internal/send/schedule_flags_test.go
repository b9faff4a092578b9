package send

import (
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/cmd/faxmesh/internal/cli"
)

// A time that has passed today means tomorrow, and is labelled so.
func TestFormatStart(t *testing.T) {
	now := time.Date(2026, 12, 31, 17, 30, 0, 0, time.Local)
	for text, want := range map[string]string{
		"18:00": "2026-12-31 18:00:00", "17:00": "2027-01-01 17:00:00, tomorrow", "2027-01-02 00:00": "2027-01-02 00:00:00",
	} {
		at, err := cli.ParseWhen(text, now)
		if got := formatStart(now, at); err != nil || got != want {
			t.Errorf("%q is said to be %q, %v; want %q", text, got, err, want)
		}
	}
}
