package desk

import (
	"testing"
	"testing/synctest"
	"time"
)

// A browser polls the version for the changes that cause no event.
func TestInboxVersion(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newTeam(t)
		w.tell("upgrade, clerk faxes")
		version := func(account string) uint64 {
			n, err := w.visits[account].InboxVersion(t.Context())
			w.succeed(err)
			return n
		}
		for _, step := range []string{"clerk fails", "clerk take", "clerk send doctor", "doctor reply+", "clerk put-aside", "wait"} {
			w.lists()
			member, outsider := version("other"), version("tech")
			if step == "wait" {
				time.Sleep(2 * time.Hour)
			} else {
				w.tell(step)
			}
			if version("other") == member || version("tech") != outsider {
				t.Errorf("%q must change the version of a member, and not that of another department", step)
			}
		}
	})
}
