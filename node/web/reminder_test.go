package web

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestReminderAwaitsSignIn(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("clerk", testPassword, fax.Individual)
	c.Apply(ledger.Remind{Accounts: []ledger.Overdue{{Account: "clerk", Counts: fax.Reminder{Older: 2}}}, At: fax.At(time.Now())})
	b := signedInAt(t, realDesk{c.At("north").Real()})
	shown := func() bool { return strings.Contains(b.get("/todo").Body.String(), "2 faxes have been waiting") }
	equal(t, shown(), true)
	b.submit("/reminder/dismiss", "")
	equal(t, shown(), false)
}
