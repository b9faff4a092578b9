package ledger

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

// scanned computes the result of Counts by scanning every fax in a cabinet.
func scanned(l *Ledger, account string, c Cabinet) (counts []fax.Count, err error) {
	err = l.view(func(st state) error {
		d := newDelta(st, 0)
		viewer := d.owner(account)
		o := viewer
		if c.All {
			o = owner{}
		} else if c.Department != "" {
			if o, err = departmentIn(st, c.Department); err != nil {
				return err
			}
		}
		in := map[fax.Drawer]map[string]bool{} // drawer -> ref -> seen
		for _, drawer := range fax.Drawers {
			in[drawer] = map[string]bool{}
		}
		cur := st.cursor(inDrawers)
		prefix := drawerPrefix(o)
		for k, _ := cur.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = cur.Next() {
			ref := refReceived + string(k[len(prefix)+8:])
			in[fax.Received][ref] = st.has(inSeen, viewer.prefix()+ref)
		}
		for _, s := range states {
			cur, prefix := st.cursor(inQueue), queuePrefix(o, s)
			for k, _ := cur.Seek([]byte(prefix)); hasPrefix(k, prefix); k, _ = cur.Next() {
				ref := refJob + string(k[len(prefix)+8:])
				in[s.Drawer()][ref] = st.has(inSeen, viewer.prefix()+ref)
			}
		}
		for _, drawer := range fax.Drawers {
			n := fax.Count{All: c.All, Department: c.Department, Drawer: drawer, Total: len(in[drawer])}
			if drawer != fax.Pending {
				n.Unseen = len(slices.DeleteFunc(slices.Collect(maps.Values(in[drawer])), func(seen bool) bool { return seen }))
			}
			counts = append(counts, n)
		}
		return nil
	})
	return counts, err
}

// checkCounts compares the counts of all accounts with a scan.
func checkCounts(t *rapid.T, l *Ledger, met *[2]int, when string) {
	accounts, err := l.Accounts()
	if err != nil {
		t.Fatal(err)
	}
	departments, err := l.Departments()
	if err != nil {
		t.Fatal(err)
	}
	cabinets := []Cabinet{{}, {All: true}}
	for _, p := range departments {
		cabinets = append(cabinets, Cabinet{Department: p.Name})
	}
	for _, a := range accounts {
		for _, c := range cabinets {
			got, err := l.Counts(a.Name, []Cabinet{c})
			if err != nil {
				t.Fatal(err)
			}
			want, err := scanned(l, a.Name, c)
			if err != nil {
				t.Fatal(err)
			}
			if !slices.Equal(got, want) {
				t.Fatalf("%s: %s is told of %+v\n%+v\nand a scan finds\n%+v", when, a.Name, c, got, want)
			}
			for _, n := range got {
				met[0] += n.Unseen
				if n.Drawer != fax.Pending {
					met[1] += n.Total - n.Unseen
				}
			}
		}
	}
}

var someDepartment = rapid.SampledFrom([]string{"records", "wards"})

// cabinetCommand draws a command that moves faxes between drawers or marks them as seen.
func cabinetCommand(t *rapid.T, l *Ledger, m *model) Command {
	at := someTime.Draw(t, "when")
	id := someJob.Draw(t, "fax")
	switch rapid.IntRange(0, 9).Draw(t, "kind") {
	case 0:
		return PutDepartment{Name: someDepartment.Draw(t, "department"), New: rapid.Bool().Draw(t, "new"), By: "a", At: at,
			Edit: fax.DepartmentEdit{Members: rapid.SliceOfN(someAccount, 0, 2).Draw(t, "members")}}
	case 1:
		return DropDepartment{Name: someDepartment.Draw(t, "department"), By: "a", At: at}
	case 2, 3, 4:
		a, _, _ := l.Account(someAccount.Draw(t, "viewer"))
		return MarkFax{Faxes: []string{id}, Account: a.Name, Born: a.Born, Seen: rapid.IntRange(0, 3).Draw(t, "seen") > 0, Node: "north", At: at}
	case 5:
		return WithdrawFax{ID: id, Accounts: rapid.SliceOfN(someAccount, 1, 1).Draw(t, "from"), By: "a", Node: "north", At: at}
	case 6:
		return WithdrawFax{ID: id, Departments: []string{someDepartment.Draw(t, "from department")}, By: "a", Node: "north", At: at}
	case 7:
		return AssignFax{ID: id, Accounts: rapid.SliceOfN(someAccount, 0, 1).Draw(t, "for"),
			Departments: []string{someDepartment.Draw(t, "to")}, By: "a", Node: "north", At: at}
	}
	return m.someCommand(t)
}

// The counters always match a full scan, including on an island and after a Rebase.
func TestCountsAgainstScan(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	dir := t.TempDir()
	var met [2]int // total unseen and seen faxes counted
	property.Check(t, func(rt *rapid.T) {
		l, m := fresh(t), newModel()
		defer l.Close()
		index := uint64(0)
		agree := func(c Command) {
			index++
			data, err := Encode(c)
			if err != nil {
				rt.Fatal(err)
			}
			results, err := l.ApplyBatch([]Entry{{index, data}})
			if err != nil {
				rt.Fatal(err)
			}
			if results[0].Err == nil {
				m.apply(c)
			}
		}
		for _, name := range []string{"a", "b"} {
			agree(account(name, fax.Administrator))
		}
		for range rapid.IntRange(20, 80).Draw(rt, "commands") {
			c := cabinetCommand(rt, l, m)
			agree(c)
			checkCounts(rt, l, &met, fmt.Sprintf("after %#v", c))
		}
		if err := l.OpenTail(filepath.Join(dir, "tail"), "north", "era"); err != nil {
			rt.Fatal(err)
		}
		var kept [][]byte
		for range rapid.IntRange(5, 20).Draw(rt, "alone") {
			c := cabinetCommand(rt, l, m)
			if !Importable(c) {
				continue
			}
			if _, ok, err := l.Try(uint64(len(kept)+1), c, func() error { return nil }); err != nil {
				rt.Fatal(err)
			} else if ok {
				data, err := Encode(c)
				if err != nil {
					rt.Fatal(err)
				}
				kept = append(kept, data)
			}
			checkCounts(rt, l, &met, fmt.Sprintf("alone, after %#v", c))
		}
		agree(cabinetCommand(rt, l, m))
		if err := l.Rebase(1, kept, 0); err != nil {
			rt.Fatal(err)
		}
		checkCounts(rt, l, &met, "after a rebase")
		if err := l.CloseTail(); err != nil {
			rt.Fatal(err)
		}
		index++
		data, err := Encode(Import{Node: "north", Era: "era", First: 1, Commands: kept, At: 60})
		if err != nil {
			rt.Fatal(err)
		}
		if _, err := l.ApplyBatch([]Entry{{index, data}}); err != nil {
			rt.Fatal(err)
		}
		checkCounts(rt, l, &met, "after the import")
	})
	if met[0] == 0 || met[1] == 0 {
		t.Errorf("%d unseen and %d seen faxes were met: the test has counted too little", met[0], met[1])
	}
}

// A fax starts unseen, is marked as seen, and is unseen again after moving.
func TestMarking(t *testing.T) {
	l := fresh(t)
	for _, c := range []Command{account("clerk", fax.Individual), account("chief", fax.Administrator),
		Receive{fax.ReceivedFax{ID: "r", Node: "north", At: 5, Assigned: []string{"clerk"}}}, job("r", "clerk", 2)} {
		must(t, l, c)
	}
	count := func(account string, drawer fax.Drawer, c Cabinet) fax.Count {
		t.Helper()
		counts, err := l.Counts(account, []Cabinet{c})
		if err != nil {
			t.Fatal(err)
		}
		return counts[slices.IndexFunc(counts, func(n fax.Count) bool { return n.Drawer == drawer })]
	}
	born := func(name string) uint64 {
		a, _, err := l.Account(name)
		if err != nil {
			t.Fatal(err)
		}
		return a.Born
	}
	if n := count("clerk", fax.Received, Cabinet{}); n.Total != 1 || n.Unseen != 1 {
		t.Errorf("received, not looked at: %+v", n)
	}
	mark := MarkFax{Faxes: []string{"r"}, Account: "clerk", Born: born("clerk"), Seen: true, Node: "north", At: 6}
	must(t, l, mark)
	must(t, l, mark)
	if n := count("clerk", fax.Received, Cabinet{}); n.Total != 1 || n.Unseen != 0 {
		t.Errorf("looked at twice: %+v", n)
	}
	if n := count("chief", fax.Received, Cabinet{All: true}); n.Total != 1 || n.Unseen != 1 {
		t.Errorf("what the clerk has seen the chief has not: %+v", n)
	}
	// A job with the same id is a different fax.
	must(t, l, Direct{Job: "r", State: fax.Cancelled, By: "clerk", Node: "north", At: 7})
	if n := count("clerk", fax.Failed, Cabinet{}); n.Total != 1 || n.Unseen != 1 {
		t.Errorf("cancelled: %+v", n)
	}
	mark.Seen = false
	must(t, l, mark)
	if n := count("clerk", fax.Received, Cabinet{}); n.Unseen != 1 {
		t.Errorf("marked as not looked at: %+v", n)
	}
	for what, c := range map[string]MarkFax{
		"an account of earlier": {Faxes: []string{"r"}, Account: "clerk", Born: born("clerk") + 1},
		"no such account":       {Faxes: []string{"r"}, Account: "nobody"},
		"no such fax":           {Faxes: []string{"x"}, Account: "clerk", Born: born("clerk")},
		"no fax at all":         {Account: "clerk", Born: born("clerk")},
		"too many":              {Faxes: make([]string, MaxMark+1), Account: "clerk", Born: born("clerk")},
	} {
		if r := do(t, l, c); r.Err == nil {
			t.Errorf("%s was taken", what)
		}
	}
}
