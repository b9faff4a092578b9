package presence

import (
	"bytes"
	"fmt"
	"net/netip"
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground/property"
	"pgregory.net/rapid"
)

func session(id, account string) Session {
	return Session{ID: id, Account: account, Addr: netip.MustParseAddrPort("192.0.2.7:1500"),
		Fingerprint: strings.Repeat("ab", 32), Since: 1000, Epoch: 7,
		Remote: netip.MustParseAddrPort("192.0.2.1:4000"), Client: "test"}
}

// must panics if a put fails.
func must(change []byte, err error) []byte {
	if err != nil {
		panic(err)
	}
	return change
}

// fullState returns a table's complete state for node north.
func fullState(t *Table) []byte { return must(t.Answer(New("nobody", 1).Ask("north"))) }

func TestChangesReachAnotherTable(t *testing.T) {
	north, south := New("north", 1), New("south", 1)
	south.SetAlive("north", true)
	tell := func(change []byte) {
		t.Helper()
		for _, want := range []bool{true, false} { // the second merge changes nothing
			if got, err := south.Merge(change); err != nil || got.Changed != want || got.Fresh != want {
				t.Fatalf("merge: %+v, %v; want %v", got, err, want)
			}
		}
	}
	tell(must(north.PutSession(session("s1", "Reception"))))
	tell(must(north.PutSession(session("s2", "records"))))
	tell(must(north.PutLine(fax.LineState{Name: "l1", Number: "100", State: "free", Kind: "simulated", Since: 5})))
	tell(must(north.PutLoad(Load{Disk: 93, Room: "scarce"})))
	for _, table := range []*Table{north, south} {
		got := table.Sessions("reception")
		want := session("s1", "Reception")
		want.Node = "north"
		if len(got) != 1 || got[0] != want {
			t.Errorf("sessions of reception: %+v, want %+v", got, want)
		}
		if lines := table.Lines(); len(lines) != 1 || lines[0].Node != "north" || lines[0].State != "free" {
			t.Errorf("lines: %+v", lines)
		}
		if load, ok := table.Load("north"); !ok || load != (Load{93, "scarce"}) {
			t.Errorf("load: %+v, %v", load, ok)
		}
		if counts := table.Counts(); !reflect.DeepEqual(counts, map[string]Count{"north": {Sessions: 2, Lines: 1}}) {
			t.Errorf("counts: %+v", counts)
		}
	}
	second := session("s1", "Reception")
	second.Run = "run2"
	tell(must(north.PutSession(second)))
	if got, found := south.Session("s1.run2"); !found || got.ID != "s1" || got.Run != "run2" || len(south.Sessions("reception")) != 2 || south.Counts()["north"].Sessions != 2 {
		t.Errorf("a second client of a session: %+v, %v, counted %+v", got, found, south.Counts())
	}
	tell(north.DropSession("s1.run2"))
	old := must(north.PutSession(session("s1", "Reception")))
	tell(north.DropSession("s1"))
	if n, _ := south.Merge(old); n.Changed || n.Behind || len(south.Sessions("")) != 1 {
		t.Errorf("an old change has brought the session back: %+v", south.Sessions(""))
	}
	if north.DropSession("s1") != nil {
		t.Error("a session was dropped twice")
	}
}

func TestDeadNodesAreHidden(t *testing.T) {
	north, south := New("north", 1), New("south", 1)
	must(north.PutSession(session("s1", "reception")))
	if _, err := south.Merge(fullState(north)); err != nil {
		t.Fatal(err)
	}
	if n := len(south.Sessions("")); n != 0 {
		t.Errorf("%d sessions of a node never seen alive", n)
	}
	for _, alive := range []bool{true, false, true} {
		if !south.SetAlive("north", alive) || south.SetAlive("north", alive) {
			t.Error("SetAlive does not know what is news")
		}
		if got := len(south.Sessions("")) == 1; got != alive {
			t.Errorf("alive %v, shown %v", alive, got)
		}
	}
	if south.SetAlive("south", false) {
		t.Error("a node believes in its own death")
	}
}

// A restarted node's state wins over whatever other nodes hold for it.
func TestIncarnations(t *testing.T) {
	south := New("south", 1)
	south.SetAlive("north", true)
	first := New("north", 10)
	must(first.PutSession(session("s1", "reception")))
	south.Merge(fullState(first))

	second := New("north", 20)
	if n, _ := south.Merge(fullState(second)); !n.Changed || len(south.Sessions("")) != 0 {
		t.Errorf("the sessions of before the restart stay: %+v", south.Sessions(""))
	}
	third := New("north", 5) // its clock was set back
	must(third.PutSession(session("s3", "reception")))
	if n, _ := third.Merge(south.Digest()); !n.Anew {
		t.Error("north does not notice that it is outranked")
	}
	if n, _ := south.Merge(third.Told()); !n.Behind || !reflect.DeepEqual(south.Behind(), []string{"north"}) {
		t.Errorf("south does not know that it lacks what is new: %+v, %v", n, south.Behind())
	}
	south.Merge(must(third.Answer(south.Ask(south.Behind()...))))
	if got := south.Sessions(""); len(got) != 1 || got[0].ID != "s3" {
		t.Errorf("sessions %+v, want s3", got)
	}
}

// The result does not depend on the order or repetition of statements, and equals the
// source after a full state.
func TestMergeIsALattice(t *testing.T) {
	property.Check(t, func(t *rapid.T) {
		var messages [][]byte
		north := New("north", 1)
		for start := uint64(1); start <= 2; start++ {
			north = New("north", start)
			for range rapid.IntRange(1, 8).Draw(t, "changes") {
				id := fmt.Sprint("s", rapid.IntRange(0, 2).Draw(t, "id"))
				switch rapid.IntRange(0, 3).Draw(t, "deed") {
				case 0, 1:
					messages = append(messages, must(north.PutSession(session(id, rapid.SampledFrom([]string{"a", "b"}).Draw(t, "account")))))
				case 2:
					if change := north.DropSession(id); change != nil {
						messages = append(messages, change)
					}
				case 3:
					messages = append(messages, fullState(north), north.Told())
				}
			}
		}
		if len(messages) == 0 {
			return // only logouts of unknown sessions: nothing to reorder
		}
		final := fullState(north)
		merged := func(order []int) *Table {
			table := New("south", 1)
			table.SetAlive("north", true)
			relay := New("west", 1) // some messages arrive via a third node
			for i, m := range order {
				if i%3 == 0 {
					relay.Merge(messages[m])
					table.Merge(must(relay.Answer(table.Ask("north"))))
				}
				table.Merge(messages[m])
			}
			return table
		}
		all := make([]int, len(messages))
		for i := range all {
			all[i] = i
		}
		one := merged(rapid.Permutation(all).Draw(t, "one order"))
		other := merged(append(rapid.Permutation(all).Draw(t, "other order"), all...))
		if a, b := one.Sessions(""), other.Sessions(""); !reflect.DeepEqual(a, b) {
			t.Fatalf("one order gives %+v, another %+v", a, b)
		}
		some := merged(rapid.SliceOf(rapid.IntRange(0, len(messages)-1)).Draw(t, "some, some twice"))
		some.Merge(final)
		if got, want := some.Sessions(""), north.Sessions(""); !reflect.DeepEqual(got, want) {
			t.Fatalf("after the full state %+v, in truth %+v", got, want)
		}
		some.SetAlive("west", true)
		if n, _ := some.Merge(final); n.Changed || n.Fresh || n.Behind {
			t.Fatal("the same full state again is news")
		}
	})
}

// A table detects a missing change in any delivery order, and the response to its request
// fills the gap.
func TestGapsAreFilled(t *testing.T) {
	north, south := New("north", 1), New("south", 1)
	south.SetAlive("north", true)
	var changes [][]byte
	for i := range 10 {
		changes = append(changes, must(north.PutSession(session(fmt.Sprint("s", i), "a"))))
	}
	changes = append(changes, north.DropSession("s3"))
	for _, i := range []int{0, 2, 1, 5, 9, 6} {
		if _, err := south.Merge(changes[i]); err != nil {
			t.Fatal(err)
		}
	}
	if got := south.Behind(); len(got) != 1 || len(south.Sessions("")) != 6 {
		t.Errorf("behind with %v; %d sessions are shown", got, len(south.Sessions("")))
	}
	n, err := south.Merge(must(north.Answer(south.Ask("north"))))
	if err != nil || n.Behind || len(south.Behind()) != 0 || !reflect.DeepEqual(south.Sessions(""), north.Sessions("")) {
		t.Errorf("%+v, %v; %d sessions are shown", n, err, len(south.Sessions("")))
	}
	must(north.PutSession(session("s1", "b")))
	north.DropSession("s2")
	if answer := must(north.Answer(south.Ask("north"))); len(answer) > 2*MaxChange/5 {
		t.Errorf("two changes are told in %d bytes", len(answer))
	}
	for i := range 3 * maxTombstones { // more tombstones than are retained
		id := fmt.Sprint("brief", i)
		must(north.PutSession(session(id, "a")))
		north.DropSession(id)
	}
	if n := len(north.parts["north"].items); n > 9+2*maxTombstones {
		t.Errorf("%d items are kept", n)
	}
	n, err = south.Merge(must(north.Answer(south.Ask("north"))))
	if err != nil || n.Behind || !reflect.DeepEqual(south.Sessions(""), north.Sessions("")) {
		t.Errorf("%+v, %v; %d sessions are shown", n, err, len(south.Sessions("")))
	}
	if answer := must(north.Answer(south.Ask("north"))); len(answer) != 1 {
		t.Errorf("nothing new is told in %d bytes", len(answer))
	}
}

// Listing lines, which the leader does on every change, does not iterate over sessions.
func TestLinesDoNotScanSessions(t *testing.T) {
	north, south := New("north", 1), New("south", 1)
	south.SetAlive("north", true)
	for i := range 100 {
		must(north.PutSession(session(fmt.Sprint("s", i), "a")))
	}
	for _, state := range []string{"free", "dialing"} {
		must(north.PutLine(fax.LineState{Name: "line1", State: state}))
	}
	must(north.PutLoad(Load{Disk: 7}))
	if _, err := south.Merge(must(north.Answer(south.Ask("north")))); err != nil {
		t.Fatal(err)
	}
	for _, table := range []*Table{north, south} {
		if lines := table.Lines(); len(lines) != 1 || lines[0].State != "dialing" || len(table.parts["north"].nonSessions) != 2 {
			t.Errorf("%s shows %+v, of %d items", table.self, lines, len(table.parts["north"].nonSessions))
		}
	}
}

func TestLimits(t *testing.T) {
	table := New("north", 1)
	big := session("s1", strings.Repeat("x", MaxField+1))
	if _, err := table.PutSession(big); err == nil {
		t.Error("an endless account name was taken")
	}
	if len(table.Sessions("")) != 0 {
		t.Error("a refused session is shown")
	}
	for i := range MaxItems {
		must(table.PutSession(session(fmt.Sprint(i), "a")))
	}
	if _, err := table.PutSession(session("one more", "a")); fax.KindOf(err) != fax.Busy {
		t.Errorf("over MaxItems: %v", err)
	}
	state := fullState(table)
	other := New("south", 1)
	other.SetAlive("north", true)
	if _, err := other.Merge(state); err != nil || len(other.Sessions("")) != MaxItems {
		t.Errorf("full state of %d bytes: %v, %d sessions", len(state), err, len(other.Sessions("")))
	}
}

func FuzzMerge(f *testing.F) {
	north := New("north", 1)
	f.Add(must(north.PutSession(session("s1", "reception"))))
	f.Add(must(north.PutLine(fax.LineState{Name: "l1", State: "free"})))
	f.Add(must(north.PutLoad(Load{100, "full"})))
	f.Add(fullState(north))
	f.Add(north.Digest())
	f.Add(north.DropSession("s1"))
	f.Fuzz(func(t *testing.T, msg []byte) {
		table := New("south", 1)
		if _, err := table.Merge(msg); err != nil {
			if !bytes.Equal(table.Digest(), New("south", 1).Digest()) {
				t.Fatal("a refused message has changed the table")
			}
			return
		}
		again := New("west", 1)
		if _, err := again.Merge(table.Digest()); err != nil {
			t.Fatalf("the digest made of a good message is refused: %v", err)
		}
		answer, err := table.Answer(msg)
		if err != nil {
			t.Fatalf("a message that is good is no question: %v", err)
		}
		if _, err := again.Merge(answer); err != nil {
			t.Fatalf("the answer made of a good message is refused: %v", err)
		}
	})
}
