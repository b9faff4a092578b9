package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestRemovedAccountsFaxesAreHeld(t *testing.T) {
	for hold, pending := range map[bool]fax.State{true: fax.Held, false: fax.Queued} {
		l := fresh(t)
		for _, c := range []Command{account("admin", fax.MayAdminister), account("ida", fax.MaySend),
			job("other", "admin", 1), job("queued", "ida", 1), job("busy", "ida", 1), job("sent", "ida", 1), assign("busy", 1), assign("sent", 1)} {
			must(t, l, c)
		}
		drop, node := DropAccount{Name: "ida", By: "admin", Hold: hold}, assign("", 1).Node
		if needs := neededFor(drop); (needs == Revision4) != hold {
			t.Errorf("hold %v needs %d", hold, needs)
		}
		must(t, l, drop)
		must(t, l, Finish{Job: "busy", Attempt: 1, Node: node, State: fax.Queued})
		must(t, l, Finish{Job: "sent", Attempt: 1, Node: node, State: fax.Done, Confirmed: 1})
		for id, want := range map[string]fax.State{"other": fax.Queued, "queued": pending, "busy": pending, "sent": fax.Done} {
			if j, err := l.Job(id); err != nil || j.State != want || strings.Contains(j.Reason, "removed") != (want == fax.Held) {
				t.Errorf("hold %v: %s is %s (%q, %v), want %s", hold, id, j.State, j.Reason, err, want)
			}
		}
		if told := kinds(t, l, "admin"); strings.Contains(told, string(fax.EventMessage)) != hold {
			t.Errorf("hold %v: the administrator's events are %s", hold, told)
		}
		if r := must(t, l, Direct{Job: "busy", State: fax.Queued, By: "admin"}); r.Job.State != fax.Queued {
			t.Errorf("hold %v: the resumed fax is %s", hold, r.Job.State)
		}
	}
}
