package ledger

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// inHouse returns a ledger with the node "north", a clerk's queued three-page fax, and a
// department with a printer.
func inHouse(t *testing.T) *Ledger {
	l := fresh(t)
	for _, name := range []string{"clerk", "nurse"} {
		must(t, l, account(name, fax.Individual))
	}
	must(t, l, PutNode{Node: fax.Node{Name: "north", Fingerprint: strings.Repeat("1", 64), Knows: Newest}})
	printer := "north/lp1"
	must(t, l, PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"nurse"}, Numbers: []string{"0201"}, Printer: &printer}, At: 1})
	must(t, l, job("j", "clerk", 3))
	return l
}

func delivery(l *Ledger, id string) Deliver {
	j, _ := l.Job(id)
	return Deliver{Job: id, To: j.Called(), Site: j.Site, Node: "north", At: 50,
		Fax: fax.ReceivedFax{ID: "r", Node: "north", Called: "0201", Caller: "0202", Departments: []string{"ward"}, Header: &fax.PageHeader{Name: "Clinic"}}}
}

func TestDeliver(t *testing.T) {
	l := inHouse(t)
	c := delivery(l, "j")
	before := dump(t, l, false)
	for _, wrong := range []func(*Deliver){
		func(c *Deliver) { c.Job = "gone" }, func(c *Deliver) { c.To = "0999" }, func(c *Deliver) { c.Site = "elsewhere" },
		func(c *Deliver) { c.Node = "" }, func(c *Deliver) { c.Fax.ID = "" }, func(c *Deliver) { c.Fax.Node = "" },
	} {
		bad := c
		wrong(&bad)
		if r := do(t, l, bad); r.Err == nil {
			t.Errorf("taken: %+v", bad)
		}
	}
	if dump(t, l, false) != before {
		t.Fatal("a refused delivery has left something")
	}
	must(t, l, c)
	j, err := l.Job("j")
	if err != nil || j.State != fax.Done || j.Confirmed != 3 || j.ReceivedAs != "r" || j.Last == nil || j.Last.Ended == 0 {
		t.Errorf("the job: %+v, %v", j, err)
	}
	f, err := l.Received("r")
	if err != nil || f.Fax != j.Fax || f.SentAs != "j" || f.At != 50 || f.Header == nil {
		t.Errorf("the received fax: %+v, %v", f, err)
	}
	if got := kinds(t, l, "clerk"); !strings.HasSuffix(got, "sent@north:3/3") {
		t.Errorf("the sender hears %s", got)
	}
	if got := kinds(t, l, "nurse"); got != "received@north:3/3" {
		t.Errorf("the ward hears %s", got)
	}
	if prints, err := l.Deliveries("north", 0); err != nil || len(prints) != 1 || prints[0].Print.Header == nil {
		t.Errorf("to print: %+v, %v", prints, err)
	}

	// A second delivery or a call is rejected.
	again := c
	again.Fax.ID = "other"
	refused(t, l, fax.Conflict, again)
	refused(t, l, fax.Conflict, assign("j", j.Tries+1))

	// When one side deletes its fax, the other keeps the document.
	must(t, l, DeleteFax{ID: "j", Account: "clerk", By: "clerk", Node: "north", At: 60})
	if named, err := l.NamesDocument(f.Fax.Hash); err != nil || !named {
		t.Errorf("the pages of the received fax are gone with the sender's: %v", err)
	}
}

// An island delivers its own job internally, and the import applies the delivery once.
func TestDeliverOnIsland(t *testing.T) {
	l := inHouse(t)
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "era"); err != nil {
		t.Fatal(err)
	}
	var kept [][]byte
	try := func(c Command) Result {
		t.Helper()
		r, ok, err := l.Try(uint64(len(kept)+1), c, func() error { return nil })
		if err != nil {
			t.Fatal(err)
		}
		if ok {
			data, err := Encode(c)
			if err != nil {
				t.Fatal(err)
			}
			kept = append(kept, data)
		}
		return r
	}
	if r := try(delivery(l, "j")); r.Err == nil || r.Err.Kind != fax.Unavailable {
		t.Errorf("a fax that the others may be sending: %+v", r.Err)
	}
	own := job("k", "clerk", 2)
	own.Job.Home, own.Job.Alone = "north", "north"
	if r := try(own); r.Err != nil {
		t.Fatal(r.Err)
	}
	if r := try(delivery(l, "k")); r.Err != nil {
		t.Fatal(r.Err)
	}
	if f, err := l.Received("r"); err != nil || f.SentAs != "k" {
		t.Errorf("on the island: %+v, %v", f, err)
	}
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	for range 2 {
		must(t, l, Import{Node: "north", Era: "era", First: 1, Commands: kept, At: 70})
	}
	j, err := l.Job("k")
	if err != nil || j.State != fax.Done || j.ReceivedAs != "r" {
		t.Errorf("after the landing: %+v, %v", j, err)
	}
	if got := kinds(t, l, "nurse"); got != "received@north:2/2" {
		t.Errorf("the ward hears %s", got)
	}
}

func TestOffices(t *testing.T) {
	l := inHouse(t)
	s := Office{Node: "north", Lines: []Answerer{{Line: "line1", Number: "0201", To: "0201"}}}
	prefixes := l.Ways()
	must(t, l, PutOffice{Office: s, At: 5})
	if l.Ways() == prefixes {
		t.Error("whoever has read the numbers before is not told")
	}
	before := dump(t, l, false)
	if must(t, l, PutOffice{Office: s, At: 6}); dump(t, l, false) != before {
		t.Error("the same again changes something")
	}
	refused(t, l, fax.NotFound, PutOffice{Office: Office{Node: "south"}})
	refused(t, l, fax.TooLarge, PutOffice{Office: Office{Node: "north", Lines: make([]Answerer, MaxAnswerers+1)}})
	prefixes = l.Ways()
	must(t, l, PutNode{Node: fax.Node{Name: "south", Fingerprint: strings.Repeat("2", 64), Knows: Newest}})
	if l.Ways() == prefixes {
		t.Error("whoever waits for all nodes to be upgraded is not told")
	}
	must(t, l, DropNode{Name: "north", By: "admin", At: 9})
	if all, err := l.Offices(); err != nil || len(all) != 0 {
		t.Errorf("the lines of a node that was removed: %+v, %v", all, err)
	}
}
