package ledger

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// broadcast returns an order to n numbers, starting at 0201.
func broadcast(id, owner string, n int) SubmitOrder {
	c := SubmitOrder{Submit: job(id, owner, 2)}
	c.Submit.Job.Order = &fax.Joined{Order: id, Of: n}
	for i := range n {
		c.To = append(c.To, Leg{Number: fmt.Sprintf("02%02d", i+1)})
	}
	return c
}

// finish ends one job of an order.
func finish(t *testing.T, l *Ledger, order string, i int, state fax.State, reason string) {
	t.Helper()
	id, pages := fax.JobID(order, i), 0
	if state == fax.Done {
		pages = 2
	}
	must(t, l, assign(id, 1))
	must(t, l, Finish{Job: id, Attempt: 1, Node: "south", State: state, Confirmed: pages, Reason: reason, At: 2100})
}

func orderJobs(t *testing.T, l *Ledger, order string) []fax.Job {
	t.Helper()
	jobs, err := l.OrderJobs(order, "")
	if err != nil {
		t.Fatal(err)
	}
	return jobs
}

// An order creates one job per number, idempotently. Its sender gets one event, listing the
// failures, when the last job ends.
func TestOrder(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	order := broadcast("o", "ann", 3)
	if j := must(t, l, order).Job; j == nil || j.ID != "ox001" || j.Number != "0201" {
		t.Errorf("the first job is %+v", j)
	}
	must(t, l, order)
	if jobs := orderJobs(t, l, "o"); len(jobs) != 3 || jobs[2].Number != "0203" || jobs[2].Order.Of != 3 {
		t.Fatalf("the order has the jobs %+v", jobs)
	}
	finish(t, l, "o", 1, fax.Undone, "The number is busy.")
	finish(t, l, "o", 0, fax.Done, "")
	if got := kinds(t, l, "ann"); got != "" {
		t.Errorf("before the last one has ended the sender is told %s", got)
	}
	finish(t, l, "o", 2, fax.Done, "")
	events, err := l.Events("ann", 0, 10)
	if err != nil || len(events) != 1 {
		t.Fatalf("the sender is told %+v, %v; want one event", events, err)
	}
	if e := events[0]; e.Kind != fax.EventFailed || e.Fax != "o" || e.Of != 3 || e.Number != "3 numbers" || e.Text != "sent 2, failed 1; 0202: The number is busy" {
		t.Errorf("the sender is told %+v", e)
	}

	refused(t, l, fax.Invalid, SubmitOrder{Submit: job("p", "ann", 1), To: []Leg{{Number: "1"}}})
	wrong := broadcast("p", "ann", 2)
	wrong.To[1].Number = "x"
	refused(t, l, fax.Invalid, wrong)
	wrong.To[1] = Leg{Number: "0202", Fax: 1}
	refused(t, l, fax.Invalid, wrong)
	refused(t, l, fax.Exists, broadcast("o", "bob", 3))
}

// With Order.Each, the sender gets each job's events and the order's.
func TestOrderEventsPerJob(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	order := broadcast("o", "ann", 2)
	order.Submit.Job.Order.Each = true
	must(t, l, order)
	finish(t, l, "o", 0, fax.Done, "")
	finish(t, l, "o", 1, fax.Done, "")
	if got := kinds(t, l, "ann"); strings.Count(got, "sent") != 3 || strings.Count(got, "queued") != 2 {
		t.Errorf("the sender is told %s", got)
	}
	if events, err := l.Events("ann", 0, 0); err != nil || events[len(events)-1].Of != 2 {
		t.Errorf("the end of the order is not told last: %+v, %v", events, err)
	}
}

// DirectOrder applies to the jobs that permit it.
func TestDirectOrder(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	must(t, l, broadcast("o", "ann", 3))
	states := func() (s []fax.State) {
		for _, j := range orderJobs(t, l, "o") {
			s = append(s, j.State)
		}
		return s
	}
	finish(t, l, "o", 0, fax.Done, "")
	must(t, l, assign("ox002", 1))
	direct := func(to fax.State) DirectOrder {
		return DirectOrder{Order: "o", Direct: &Direct{State: to, By: "ann", Node: "north", At: 2500}}
	}
	must(t, l, direct(fax.Held))
	if got := fmt.Sprint(states()); got != "[sent assigned held]" {
		t.Errorf("held, the jobs are %s", got)
	}
	at := fax.Millis(9000)
	must(t, l, DirectOrder{Order: "o", Change: &ChangeJob{NotBefore: &at, By: "ann", Node: "north", At: 2500}})
	if jobs := orderJobs(t, l, "o"); jobs[2].NotBefore != at || jobs[0].NotBefore == at {
		t.Errorf("changed, the jobs are %+v", jobs)
	}
	must(t, l, direct(fax.Cancelled))
	must(t, l, Finish{Job: "ox002", Attempt: 1, Node: "south", State: fax.Queued, At: 2600})
	if got := fmt.Sprint(states()); got != "[sent cancelled cancelled]" {
		t.Errorf("cancelled, the jobs are %s", got)
	}
	if got := kinds(t, l, "ann"); got != "cancelled@south:0/2" {
		t.Errorf("the sender is told %s", got)
	}
	refused(t, l, fax.Conflict, direct(fax.Cancelled))
	refused(t, l, fax.NotFound, DirectOrder{Order: "p", Direct: &Direct{State: fax.Held}})
	refused(t, l, fax.Invalid, DirectOrder{Order: "o", Change: &ChangeJob{Number: &Goal{Number: "1"}}})
	for _, j := range orderJobs(t, l, "o") {
		must(t, l, DeleteFax{ID: j.ID, By: "ann", Account: "ann", Node: "north", At: 2700})
	}
	if left := dump(t, l, false); strings.Contains(left, orderKey("o")[2:]+`"`) {
		t.Error("something is left of the count of an order that is deleted")
	}
}

// Resending an order's failed jobs resumes at the first unconfirmed page.
func TestResendFailedJobsOfOrder(t *testing.T) {
	l := fresh(t)
	must(t, l, broadcast("o", "ann", 2))
	must(t, l, assign("ox002", 1))
	must(t, l, Finish{Job: "ox002", Attempt: 1, Node: "south", State: fax.Undone, Confirmed: 1, At: 2100})
	again := broadcast("p", "ann", 1)
	again.To[0] = Leg{Number: "0202", Again: "ox002"}
	must(t, l, again)
	must(t, l, again)
	if jobs := orderJobs(t, l, "p"); len(jobs) != 1 || jobs[0].Confirmed != 1 || jobs[0].State != fax.Queued {
		t.Errorf("the jobs that go again are %+v", jobs)
	}
	again = broadcast("q", "ann", 1)
	again.To[0] = Leg{Number: "0201", Again: "ox001"}
	refused(t, l, fax.Conflict, again)
}

// An island accepts an order's jobs individually, and the import links them.
func TestOrderOnIsland(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "e"); err != nil {
		t.Fatal(err)
	}
	order := broadcast("o", "ann", 2)
	if r, kept, err := l.Try(1, order, func() error { return nil }); err != nil || kept || r.Err.Kind != fax.Unavailable {
		t.Errorf("the order as a whole: kept %v, %v, %v", kept, r.Err, err)
	}
	var commands [][]byte
	for i := range order.To {
		s, err := order.Alone(i)
		if err != nil {
			t.Fatal(err)
		}
		s.Job.Alone = "north"
		if r, kept, err := l.Try(uint64(i+1), s, func() error { return nil }); err != nil || !kept {
			t.Errorf("job %d: %v, %v", i, r.Err, err)
		}
		data, err := Encode(s)
		if err != nil {
			t.Fatal(err)
		}
		commands = append(commands, data)
	}
	if jobs := orderJobs(t, l, "o"); len(jobs) != 2 {
		t.Errorf("cut off, the order has the jobs %+v", jobs)
	}
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, Import{Node: "north", Era: "e", First: 1, Commands: commands, At: 3000})
	if jobs := orderJobs(t, l, "o"); len(jobs) != 2 || jobs[1].Alone != "north" {
		t.Errorf("then, the order has the jobs %+v", jobs)
	}
}

// The largest order, with separate pages and a resend for each job, fits in a command.
func TestLargestOrder(t *testing.T) {
	l := fresh(t)
	c := broadcast(strings.Repeat("o", 26), "ann", fax.MaxRecipients)
	for i := range c.To {
		number := fmt.Sprintf("+49 30 5550%04d", i)
		c.Faxes = append(c.Faxes, fax.Document{Hash: hashOf(1000 + i), Size: 100_000, Pages: 10})
		c.To[i] = Leg{Number: number, To: strings.ReplaceAll(number, " ", ""), Site: "Hamburg", Fax: i + 1, Again: strings.Repeat("a", 30)}
	}
	refused(t, l, fax.NotFound, c) // decoded, but the faxes to resend do not exist
	for i := range c.To {
		c.To[i].Again = ""
	}
	must(t, l, c)
	if jobs := orderJobs(t, l, c.Submit.Job.ID); len(jobs) != fax.MaxRecipients || jobs[99].Fax.Hash != hashOf(1099) {
		t.Errorf("%d jobs are filed", len(jobs))
	}
}
