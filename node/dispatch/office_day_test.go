package dispatch

import (
	"flag"
	"fmt"
	"os"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/test/ground"
)

var rewrite = flag.Bool("rewrite", false, "write the diary of the day again")

// until sleeps until a time of day.
func until(hour, minute int) {
	now := time.Now().UTC()
	time.Sleep(time.Date(now.Year(), now.Month(), now.Day(), hour, minute, 0, 0, time.UTC).Sub(now))
}

// TestOfficeDay simulates a day at an office with three sites and compares its diary with
// testdata/office-day.txt. Despite failures, each recipient ends in one state, gets each
// page once, and is not called after the fax has arrived (see company.ring).
func TestOfficeDay(t *testing.T) {
	ground.Long(t)
	t.Setenv("TMPDIR", inMemory(t))
	synctest.Test(t, func(t *testing.T) {
		until(8, 0)
		o := newCompany(t, "Berlin", "Hamburg", "Munich")
		for _, name := range []string{"Reception", "Supervisor"} {
			o.must(ledger.AddAccount{Account: fax.Account{Name: name, Rights: fax.Individual, Created: 1}, Hash: "$argon2id$x", Node: "Berlin"})
		}
		o.must(ledger.PutDepartment{Name: "Records", New: true, Edit: fax.DepartmentEdit{Members: []string{"Reception"}, Supervisors: []string{"Supervisor"}}, By: "admin", Node: "Berlin", At: 1})
		for prefix, node := range map[string]string{"030": "Berlin", "040": "Hamburg", "089": "Munich"} {
			o.must(ledger.PutNode{Node: fax.Node{Name: node, Fingerprint: fmt.Sprintf("%064x", prefix[1:])}})
			o.must(ledger.PutDialRule{Rule: fax.DialRule{Prefix: prefix, Node: node}, By: "admin", Node: "Berlin", At: 1})
		}
		o.logf("The office opens. Its servers in Berlin, Hamburg and Munich have %d lines each; each calls the numbers of its own town.", linesOfSite)

		o.busyDestination()
		o.deadline()
		o.broadcast()
		o.deadSite()
		o.strangerAnswers()

		until(17, 30)
		o.notifyNeglected()
		until(18, 0)
		o.logf("The office closes.")
		for _, s := range o.sites {
			s.server.close()
		}
		o.finalStates()
		o.logEvents("Reception", map[string]string{"lab-report": "the lab report", "brief": "the brief", "invoice": "the invoice", "contract": "the contract", "addendum": "the addendum"})
		o.logEvents("Supervisor", nil)
		o.compare("testdata/office-day.txt")
	})
}

func (o *company) busyDestination() {
	o.connect("0305550101", machine{busy: 3})
	until(8, 15)
	o.logf("Reception sends the lab report, 2 pages, to 030 5550101.")
	o.send("lab-report", "030 5550101", 2, nil)
}

func (o *company) deadline() {
	o.connect("0405550202", machine{silent: true})
	until(9, 0)
	o.logf("Reception sends the brief, 5 pages, to 040 5550202. It has to be there before 09:30.")
	o.send("brief", "040 5550202", 5, func(j *fax.Job) {
		j.Effort = &fax.Effort{Before: fax.At(time.Now().Add(30 * time.Minute))}
	})
}

// recipients is the size of the broadcast.
const recipients = 200

func (o *company) broadcast() {
	until(10, 0)
	o.logf("Reception sends the new opening hours, 2 pages, to %d numbers, as one order.", recipients)
	order := ledger.SubmitOrder{Submit: submit("hours", "0", 2).(ledger.Submit)}
	order.Submit.Job.Home, order.Submit.Job.Order = "Berlin", &fax.Joined{Order: "hours", Of: recipients}
	for i := range recipients {
		number := fmt.Sprintf("%s 6660%03d", []string{"030", "040", "089"}[i%3], i+1)
		order.To = append(order.To, ledger.Leg{Number: number})
	}
	for i, m := range map[int]machine{20: {missing: true}, 70: {missing: true}, 121: {silent: true}, 50: {busy: 2}, 150: {busy: 1}} {
		m.slow = true
		o.connect(order.To[i].Number, m)
	}
	o.must(order)
	between := func() { time.Sleep(ringTime + pageTime/2) } // so that no page is just being confirmed
	until(10, 10)
	between()
	o.logf("The order: %s.", o.tally("hours"))
	calls := o.sites["Berlin"].breakDown("Hamburg")
	o.logf("The server in Berlin, which led the others, has broken down in the middle of %d calls. Hamburg leads now.", calls)
	until(10, 30)
	between()
	o.logf("The order: %s.", o.tally("hours"))
	o.logf("The server in Berlin is back.")
	o.sites["Berlin"].start()
}

func (o *company) tally(order string) fax.Tally {
	jobs, err := o.ledger.OrderJobs(order, "")
	if err != nil || len(jobs) == 0 {
		o.t.Fatal(err, "the order has no faxes")
	}
	return fax.TallyOf(jobs)
}

func (o *company) deadSite() {
	until(12, 30)
	o.sites["Munich"].breakDown("Hamburg")
	o.logf("The site in Munich has no power.")
	until(12, 40)
	o.logf("Reception sends the invoice, 1 page, to 089 5550303, which Munich would call.")
	o.send("invoice", "089 5550303", 1, nil)
	until(14, 0)
	o.logf("The site in Munich has power again.")
	o.sites["Munich"].start()
}

func (o *company) strangerAnswers() {
	o.connect("0405550404", machine{name: "SMITH LAW"})
	until(14, 10)
	o.logf("Reception sends the contract, 3 pages, to 040 5550404.")
	o.send("contract", "040 5550404", 3, nil)
	until(14, 20)
	o.connect("0405550404", machine{name: "PIZZA PRONTO"})
	o.logf("Reception sends the addendum, 1 page, to the same number, which now belongs to somebody else.")
	o.send("addendum", "040 5550404", 1, nil)
	until(14, 45)
	o.logf("Reception asks for the new number of the law firm, and lets the addendum go to 040 5550405.")
	at := fax.At(time.Now())
	o.must(ledger.ChangeJob{Job: "addendum", Number: &ledger.Goal{Number: "040 5550405"}, By: "Reception", Node: "Berlin", At: at})
}

// notifyNeglected runs the leader's periodic check for faxes that need attention.
func (o *company) notifyNeglected() {
	now := time.Now()
	found, err := o.ledger.Neglected(fax.At(now.Add(-4*time.Hour)), 0)
	if err != nil {
		o.t.Fatal(err)
	}
	o.must(ledger.TellSupervisors{Faxes: found, Node: o.leads, At: fax.At(now)})
}

// finalStates checks every fax at the end of the day.
func (o *company) finalStates() {
	jobs, err := o.ledger.Jobs(ledger.JobFilter{Oldest: true})
	if err != nil {
		o.t.Fatal(err)
	}
	ends := map[string]int{}
	all, err := o.ledger.Activity(0, 0)
	for after := uint64(0); err == nil && len(all) > 0; all, err = o.ledger.Activity(after, 0) {
		for _, a := range all {
			if after = a.Seq; a.What == "sent" || a.What == "failed" || a.What == "cancelled" {
				ends[a.Object]++
			}
		}
	}
	if err != nil {
		o.t.Fatal(err)
	}
	count := map[fax.State]int{}
	for _, j := range jobs {
		count[j.State]++
		if !j.State.Ended() || ends[j.ID] != 1 {
			o.t.Errorf("%s to %s is %s at the end of the day, and has ended %d times", j.ID, j.Number, j.State, ends[j.ID])
		}
		if want := j.Fax.Pages; j.State == fax.Done && o.arrived[j.ID] != want || j.State != fax.Done && o.arrived[j.ID] >= want {
			o.t.Errorf("%s to %s is %s, and %d of %d pages have arrived", j.ID, j.Number, j.State, o.arrived[j.ID], want)
		}
	}
	o.logf("%d faxes have arrived, %d have failed, and none is left. No number was called again for a fax that it had.", count[fax.Done], count[fax.Undone])
}

// compare compares the diary with a golden file.
func (o *company) compare(file string) {
	got := o.transcript()
	if *rewrite {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			o.t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(got), 0o644); err != nil {
			o.t.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		o.t.Fatal(err)
	}
	if got != string(want) {
		o.t.Errorf("the day was another one than in %s (write it again with -rewrite, and read the difference):\n%s", file, got)
	}
}
