package ledger

import (
	"fmt"
	"path/filepath"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// TestPrints checks which node prints a fax and how prints end.
func TestPrints(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, account("admin", fax.Administrator))
	for i, name := range []string{"north", "south"} {
		must(t, l, PutNode{Node: fax.Node{Name: name, PeerAddr: "10.0.0.1:7487", ClientAddr: "10.0.0.1:7488", Fingerprint: hashOf(i)}})
	}
	for name, printer := range map[string]string{"wards": "ward", "records": "south/archive", "court": ""} {
		must(t, l, PutDepartment{Name: name, New: true, By: "admin", Edit: fax.DepartmentEdit{Printer: &printer}})
	}
	for _, bad := range []string{"lp -d x", "-x", "/q", "south/", "a/b/c", "\x01"} {
		refused(t, l, fax.Invalid, PutDepartment{Name: "wards", By: "admin", Edit: fax.DepartmentEdit{Printer: &bad}})
	}
	receive := func(id string, pages int) Receive {
		return Receive{fax.ReceivedFax{ID: id, Node: "north", At: 5, Fax: fax.Document{Hash: hashOf(1), Pages: pages}, Departments: []string{"wards", "records", "court"}}}
	}
	left := func(when, want string) {
		t.Helper()
		got := ""
		for _, node := range []string{"north", "south"} {
			prints, err := l.Deliveries(node, 0)
			if err != nil {
				t.Fatal(err)
			}
			for _, p := range prints {
				got += fmt.Sprintf("%s prints %s on %s. ", p.Print.Node, p.Print.Fax, p.Print.Queue)
			}
		}
		if got != want {
			t.Errorf("%s: %q, want %q", when, got, want)
		}
	}
	must(t, l, receive("empty", 0))
	must(t, l, receive("a", 1))
	must(t, l, receive("a", 1))
	left("received", "north prints a on ward. south prints a on archive. ")
	must(t, l, Printed{Node: "north", Fax: "a", Department: "wards", At: 6})
	must(t, l, Printed{Node: "north", Fax: "a", Department: "wards", At: 6})
	left("printed", "south prints a on archive. ")
	must(t, l, receive("b", 1))
	must(t, l, DeleteFax{ID: "a", Received: true, By: "admin", Node: "north", At: 7})
	left("deleted", "north prints b on ward. south prints b on archive. ")
	must(t, l, DropNode{Name: "south", By: "admin", At: 8})
	left("removed", "north prints b on ward. ")
	if on, _, err := l.FindActivity(fax.ActivityFilter{What: "print-failed"}); err != nil || len(on) != 1 || on[0].Object != "b" {
		t.Errorf("on record: %+v, %v", on, err)
	}

	// An island prints the faxes it receives and imports the outcome later.
	if err := l.OpenTail(filepath.Join(t.TempDir(), "tail"), "north", "e"); err != nil {
		t.Fatal(err)
	}
	alone := []Command{receive("c", 1), Printed{Node: "north", Fax: "c", Department: "wards", At: 9}, Printed{Node: "north", Fax: "c", Department: "records", At: 9}}
	var kept [][]byte
	for i, c := range alone {
		if r, ok, err := l.Try(uint64(i+1), c, func() error { return nil }); err != nil || !ok {
			t.Fatalf("%#v: %v, %v", c, r.Err, err)
		}
		kept = append(kept, encoded(t, c))
	}
	left("alone", "north prints b on ward. ")
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, Import{Node: "north", Era: "e", First: 1, Commands: kept, At: 10})
	left("imported", "north prints b on ward. ")
}
