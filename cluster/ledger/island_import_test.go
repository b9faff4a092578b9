package ledger

import (
	"errors"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// After proposing Ashore, a node does not dial the offered jobs while the outcome is
// unknown. Jobs accepted later remain reserved for it.
func TestOffered(t *testing.T) {
	first := func(id string) Command {
		return Assign{Job: id, Attempt: 1, Node: "north", Line: "1", At: 2000, Until: 3000}
	}
	for _, c := range []struct {
		name  string
		known bool // the local ledger has the imports from before the offer
	}{{"imported", true}, {"not heard of", false}} {
		t.Run(c.name, func(t *testing.T) {
			l := fresh(t)
			must(t, l, account("clerk", fax.Individual))
			i := cutOff(t, l)
			i.take(aloneJob("offered", 1))
			i.take(aloneJob("calls", 1))
			i.take(first("calls"))
			i.take(Progress{Job: "calls", Attempt: 1, Node: "north", State: fax.Dialing, At: 2001, Until: 3001})
			rebase := func(offered uint64) {
				t.Helper()
				next := 1
				if c.known {
					next = 5
				}
				if err := l.Rebase(uint64(next), i.kept[next-1:], offered); err != nil {
					t.Fatal(err)
				}
			}
			if c.known {
				must(t, l, Import{Node: "north", Era: "era", First: 1, Commands: i.kept})
			}
			refuse := func(cmd Command) {
				t.Helper()
				if r, kept := i.try(cmd); r.Err == nil || kept || r.Err.Kind != fax.Unavailable {
					t.Errorf("%#v: kept %v, %+v", cmd, kept, r)
				}
			}
			for _, more := range []bool{false, true} {
				if more {
					i.take(aloneJob("later", 1))
				}
				rebase(5)
				if j, err := l.Job("offered"); err != nil || j.Alone != "" {
					t.Errorf("%+v, %v", j, err)
				}
				refuse(first("offered"))
				refuse(Direct{Job: "offered", State: fax.Held, By: "clerk", At: 9})
			}
			i.take(first("later"))
			i.take(Finish{Job: "calls", Attempt: 1, Node: "north", State: fax.Queued, Reason: "busy", At: 2002})
			refuse(Assign{Job: "calls", Attempt: 2, Node: "north", Line: "1", At: 2010, Until: 3000})
			rebase(0)
			i.take(first("offered"))
		})
	}
}

// An Ashore that follows a later import releases nothing, which the node relies on.
func TestAshoreTooLate(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	var commands [][]byte
	for _, id := range []string{"a", "b"} {
		data, err := Encode(aloneJob(id, 1))
		if err != nil {
			t.Fatal(err)
		}
		commands = append(commands, data)
	}
	must(t, l, Import{Node: "north", Era: "era", First: 1, Commands: commands[:1]})
	must(t, l, Import{Node: "north", Era: "era", First: 2, Commands: commands[1:]})
	refused(t, l, fax.Conflict, Ashore{Node: "north", Era: "era", Next: 2, At: 9})
	if reserved, err := l.Reserved("north"); err != nil || !reserved {
		t.Errorf("reserved %v, %v", reserved, err)
	}
	for range 2 { // the second Ashore is a no-op
		must(t, l, Ashore{Node: "north", Era: "era", Next: 3, At: 9})
	}
	if reserved, err := l.Reserved("north"); err != nil || reserved {
		t.Errorf("reserved %v, %v", reserved, err)
	}
}

// A command that was proposed without a response and then executed on an island takes
// effect once, whether the proposal arrives before the import, after it or never, even
// across a restart.
func TestImportOfUnacknowledgedCommand(t *testing.T) {
	note := func(what string) []byte {
		data, err := Encode(Note{Activity: fax.Activity{At: 1, Who: "north", Node: "north", What: what}})
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	numbered := func(run, seq uint64, data []byte) Once {
		return Once{Node: "north", Run: run, Seq: seq, Open: 1, Command: data}
	}
	encoded := func(c Command) []byte {
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	unsure := numbered(1<<30, 1, note("unsure"))
	batch := encoded(Import{Node: "north", Era: "e", First: 1, At: 1, Commands: [][]byte{encoded(unsure), note("alone")}})
	same, later := numbered(1<<30, 2, batch), numbered(2<<30, 1, batch)
	between := numbered(1<<30, 3, note("between"))
	for _, c := range []struct {
		name     string
		commands []Command
	}{
		{"by itself first", []Command{unsure, between, same, same}},
		{"by the import first", []Command{same, unsure, between, unsure}},
		{"by the import alone", []Command{same, between, same}},
		{"by itself, the node started again", []Command{unsure, later, later}},
		{"by the import, the node started again", []Command{between, later, unsure}},
		{"from the first day", []Command{later, unsure}},
	} {
		l := fresh(t)
		for _, cmd := range c.commands {
			if r := do(t, l, cmd); r.Err != nil && r.Void == VoidNot {
				t.Errorf("%s: %v", c.name, r.Err)
			}
		}
		told := map[string]int{}
		for a, err := range l.WholeActivity() {
			if err != nil {
				t.Fatal(err)
			}
			told[a.What]++
		}
		if told["unsure"] != 1 || told["alone"] != 1 || told["import-refused"] != 0 {
			t.Errorf("%s: %v", c.name, told)
		}
		// Sequence numbers of different runs do not collide.
		if r := do(t, l, numbered(3<<30, 1, note("next"))); r.Err != nil {
			t.Errorf("%s: a later run: %v", c.name, r.Err)
		}
	}

	l := fresh(t)
	other := unsure
	other.Node = "south"
	foreign := Import{Node: "north", Era: "f", First: 1, At: 1, Commands: [][]byte{encoded(other), encoded(numbered(1<<30, 1, encoded(PutToken{Hash: "x"})))}}
	do(t, l, foreign)
	refused := 0
	for a, err := range l.WholeActivity() {
		if err != nil {
			t.Fatal(err)
		}
		if a.What != "import-refused" {
			t.Errorf("%s was taken", a.What)
		}
		refused++
	}
	if refused != 2 {
		t.Errorf("%d were refused", refused)
	}
	unknown := encoded(numbered(1, 1, []byte{0xff, 0xfe, 0x80}))
	if _, err := Decode(encoded(Import{Node: "north", Era: "g", First: 1, Commands: [][]byte{unknown}})); !errors.Is(err, ErrUnknownCommand) {
		t.Errorf("a command of a newer program in it: %v", err)
	}
}
