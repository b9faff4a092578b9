package ledger

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

func TestExpiryLeavesApplicationsAlone(t *testing.T) {
	l := fresh(t)
	program := account("records", fax.MaySend)
	program.Account.Program = true
	must(t, l, program)
	before, _, _ := l.Account("records")
	must(t, l, ExpireCredentials{Node: "north", At: 2})
	if after, _, err := l.Account("records"); err != nil || after.MustChange || after.Epoch != before.Epoch {
		t.Errorf("the application's account is %+v, %v", after, err)
	}
}

// One log entry expires as many accounts as a cluster is planned for, so a crash cannot leave some out.
func TestExpiryOfManyAccounts(t *testing.T) {
	ground.Long(t)
	const accounts = 100_000
	l := fresh(t)
	var batch []Entry
	add := func(c Command) uint64 {
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		index := uint64(len(batch) + 1)
		batch = append(batch, Entry{index, data})
		return index
	}
	for i := range accounts {
		name := fmt.Sprintf("clerk%06d", i)
		epoch := add(account(name, fax.Individual))
		if i%9 == 0 {
			add(TakeSeat{ID: "session" + name, Account: name, Epoch: epoch, Node: "north"})
		}
	}
	for part := range slices.Chunk(batch, 1000) {
		results, err := l.ApplyBatch(part)
		if err != nil || results[len(results)-1].Err != nil {
			t.Fatal(err, results)
		}
	}
	start := time.Now()
	must(t, l, ExpireCredentials{Node: "north", At: 2})
	t.Logf("the expiry took %v", time.Since(start))
	for _, name := range []string{"clerk000000", "clerk099999"} {
		a, _, err := l.Account(name)
		if seats, _ := l.Seats(name); err != nil || !a.MustChange || len(seats) > 0 {
			t.Errorf("%+v has the seats %v, %v", a, seats, err)
		}
	}
}
