package ledger

import (
	"errors"
	"fmt"
	"log/slog"
	"path/filepath"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
	"github.com/faxmesh/faxmesh/test/ground/property"
)

// office is a ledger with helpers that apply commands one at a time.
type office struct {
	Ledger *Ledger
	t      *testing.T
	index  uint64
}

func (o *office) do(c Command) {
	o.t.Helper()
	data, err := Encode(c)
	if err != nil {
		o.t.Fatal(err)
	}
	o.index++
	if r, err := o.Ledger.ApplyBatch([]Entry{{o.index, data}}); err != nil || r[0].Err != nil {
		o.t.Fatalf("%T: %v, %v", c, err, r[0].Err)
	}
}

// told checks the kinds of an account's events and their faxes or nodes.
func (o *office) told(account string, want ...string) {
	o.t.Helper()
	events, err := o.Ledger.Events(account, 0, 100)
	if err != nil {
		o.t.Fatal(err)
	}
	var got []string
	for _, e := range events {
		about := e.Fax
		if about == "" {
			about = e.Node
		}
		got = append(got, string(e.Kind)+" "+about)
	}
	if !slices.Equal(got, want) {
		o.t.Errorf("%s is told %q, want %q", account, got, want)
	}
}

func (o *office) member(name string) fax.Node {
	return fax.Node{Name: name, PeerAddr: name + ":7487", ClientAddr: name + ":7488", Fingerprint: fingerprintOf(name), Joined: 1}
}

func fingerprintOf(name string) string {
	const hex = "0123456789abcdef"
	b := make([]byte, 64)
	for i := range b {
		b[i] = hex[int(name[i%len(name)]+byte(i))%16]
	}
	return string(b)
}

// A received fax is reported once each to its assignees, its departments' members and all
// holders of MaySeeReceived. Membership changes are reported to administrators. Own and
// group rights take effect from the next command.
func TestEventsFollowRights(t *testing.T) {
	path := filepath.Join(t.TempDir(), "ledger.db")
	l, err := Open(path, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	o := &office{Ledger: l, t: t}
	o.do(PutNode{Node: o.member("north")})
	for name, rights := range map[string]fax.Rights{"chief": fax.Administrator, "clerk": fax.Individual, "member": fax.Individual, "front": fax.Individual, "seer": fax.IndividualReceived} {
		o.do(AddAccount{Account: fax.Account{Name: name, Rights: rights}, Hash: "$argon2id$x"})
	}
	o.do(PutGroup{Group: fax.Group{Name: "desk", Rights: fax.MaySend}, New: true})
	o.do(SetGroups{Name: "front", Groups: []string{"desk"}})
	o.do(PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: []string{"member"}}})
	o.do(Receive{Fax: fax.ReceivedFax{ID: "r1", Node: "north", At: 1}})
	o.do(PutGroup{Group: fax.Group{Name: "desk", Rights: fax.MaySend | fax.MaySeeReceived}})
	o.do(Receive{Fax: fax.ReceivedFax{ID: "r2", Node: "north", At: 1, Assigned: []string{"clerk", "seer"}, Departments: []string{"ward"}}})
	o.do(SetRights{Name: "seer", Rights: fax.Individual})
	o.do(DropGroup{Name: "desk"})
	o.do(Receive{Fax: fax.ReceivedFax{ID: "r3", Node: "north", At: 1}})
	o.do(PutNode{Node: o.member("south")})
	leaving := o.member("south")
	leaving.Leaving = true
	o.do(PutNode{Node: leaving})
	o.do(DropNode{Name: "south", By: "chief", At: 2})
	o.do(Message{To: []string{"clerk", "nobody"}, Text: "closing time", By: "chief", Node: "north", At: 2})

	o.told("chief", "received r1", "received r2", "received r3", "node-joined south", "node-leaving south", "node-left south")
	o.told("clerk", "received r2", "message north")
	o.told("member", "received r2")
	o.told("front", "received r2")
	o.told("seer", "received r1", "received r2")

	// Open builds the index for a file that has none.
	if err := l.update(func(st state) error { return st.Bolt().DeleteBucket([]byte(inRightsIndex)) }); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	if o.Ledger, err = Open(path, slog.New(slog.DiscardHandler)); err != nil {
		t.Fatal(err)
	}
	defer o.Ledger.Close()
	o.do(Receive{Fax: fax.ReceivedFax{ID: "r4", Node: "north", At: 1}})
	o.told("chief", "received r1", "received r2", "received r3", "node-joined south", "node-leaving south", "node-left south", "received r4")
	o.told("seer", "received r1", "received r2")
}

func TestMessageRefused(t *testing.T) {
	l := fresh(t)
	for _, c := range []Message{
		{To: []string{"nobody"}, Text: "x", Node: "north"},
		{To: []string{"nobody"}, Text: "", Node: "north"},
		{To: []string{"nobody"}, Text: "\xff", Node: "north"},
		{To: make([]string, MaxTold+1), Text: "x", Node: "north"},
	} {
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		applied, _ := l.Applied()
		if r, err := l.ApplyBatch([]Entry{{applied + 1, data}}); err != nil || r[0].Err == nil {
			t.Errorf("%+v was taken: %v", c.Text, err)
		}
	}
}

// scanForRight finds the accounts with a right by scanning all accounts.
func scanForRight(t *rapid.T, l *Ledger, right fax.Rights) (names []string) {
	accounts, err := l.Accounts()
	if err != nil {
		t.Fatal(err)
	}
	for _, a := range accounts {
		if a.Rights.Has(right) {
			names = append(names, fax.Fold(a.Name))
		}
	}
	return names
}

func watching(t *rapid.T, l *Ledger, right fax.Rights) (names []string) {
	if err := l.view(func(st state) error {
		d := newDelta(st, 0)
		for _, o := range d.withRight(right) {
			names = append(names, fax.Fold(o.Name))
		}
		return d.fault
	}); err != nil {
		t.Fatal(err)
	}
	return names
}

// After any changes to accounts and groups, the index lists the current holders of a right,
// and a change is rejected exactly if it would remove the last administrator. This must
// match the first release, whose nodes may be in the same cluster.
func TestRightsIndexAgainstScan(t *testing.T) {
	ground.Long(t)
	ground.Bulk(t)
	property.Check(t, func(rt *rapid.T) {
		path := filepath.Join(t.TempDir(), "ledger.db")
		l, err := Open(path, slog.New(slog.DiscardHandler))
		if err != nil {
			rt.Fatal(err)
		}
		defer func() { l.Close() }()
		name := rapid.SampledFrom([]string{"ann", "Bob", "cat", "bob"})
		group := rapid.SampledFrom([]string{"desk", "Desk", "staff", "supervisor", "administrator"})
		rights := rapid.SampledFrom([]fax.Rights{0, fax.Individual, fax.IndividualReceived, fax.MayAdminister, fax.Administrator})
		for index := range uint64(30) {
			var c Command
			switch n, g, r := name.Draw(rt, "name"), group.Draw(rt, "group"), rights.Draw(rt, "rights"); rapid.IntRange(0, 6).Draw(rt, "command") {
			case 0:
				c = AddAccount{Account: fax.Account{Name: n, Rights: r, Groups: []string{g}}, Hash: "$argon2id$x"}
			case 1:
				c = SetRights{Name: n, Rights: r}
			case 2:
				c = SetGroups{Name: n, Groups: rapid.SliceOfN(group, 0, 3).Draw(rt, "groups")}
			case 3:
				c = DropAccount{Name: n}
			case 4:
				c = PutGroup{Group: fax.Group{Name: g, Rights: r}, New: true}
			case 5:
				c = PutGroup{Group: fax.Group{Name: g, Rights: r}}
			case 6:
				c = DropGroup{Name: g}
			}
			data, err := Encode(c)
			if err != nil {
				rt.Fatal(err)
			}
			// Try the command with an extra administrator.
			left, invalid := 0, false
			stop := errors.New("only to see")
			if err := l.update(func(st state) error {
				for _, c := range []Command{AddAccount{Account: fax.Account{Name: "zoe", Rights: fax.Administrator}, Hash: "$argon2id$x"}, c} {
					d := newDelta(st, index+1)
					if _, err := c.apply(d); err != nil {
						invalid = true
						return stop
					}
					if err := d.commit(); err != nil {
						return err
					}
				}
				left = -1 // excludes the extra administrator
				d := newDelta(st, 0)
				err := each(d.state, inAccounts, "", func(r accountRecord) bool {
					if d.rights(&r).Has(fax.MayAdminister) {
						left++
					}
					return true
				})
				return errors.Join(err, stop)
			}); !errors.Is(err, stop) {
				rt.Fatal(err)
			}
			before := len(scanForRight(rt, l, fax.MayAdminister))
			results, err := l.ApplyBatch([]Entry{{index + 1, data}})
			if err != nil {
				rt.Fatal(err)
			}
			if refused, must := results[0].Err != nil, invalid || left == 0 && before > 0; refused != must {
				rt.Fatalf("%#v with %d administrators, then %d: %v", c, before, left, results[0].Err)
			}
			if rapid.IntRange(0, 9).Draw(rt, "again") == 0 {
				if err := l.Close(); err != nil {
					rt.Fatal(err)
				}
				if l, err = Open(path, slog.New(slog.DiscardHandler)); err != nil {
					rt.Fatal(err)
				}
			}
			for _, right := range indexedRights {
				if got, want := watching(rt, l, right), scanForRight(rt, l, right); !slices.Equal(got, want) {
					rt.Fatalf("after %#v %q have the right %v, and %q are told", c, want, right, got)
				}
			}
		}
	})
}

// The number of writes for a group change is independent of the group's size.
func TestLargeGroupCostsNothing(t *testing.T) {
	ground.Bulk(t)
	written := func(accounts int) (writes int) {
		l := fresh(t)
		must(t, l, account("root", fax.Administrator))
		must(t, l, PutGroup{Group: fax.Group{Name: "staff", Rights: fax.Individual}, New: true, Node: "north", At: 1})
		var entries []Entry
		for i := range accounts {
			a := account(fmt.Sprintf("user%06d", i), fax.Individual)
			a.Account.Groups = []string{"staff"}
			data, err := Encode(a)
			if err != nil {
				t.Fatal(err)
			}
			entries = append(entries, Entry{uint64(i) + 3, data})
		}
		if _, err := l.ApplyBatch(entries); err != nil {
			t.Fatal(err)
		}
		for _, c := range []Command{
			PutGroup{Group: fax.Group{Name: "staff", Rights: fax.Administrator}, Node: "north", At: 1},
			DropGroup{Name: "staff", Node: "north", At: 1},
		} {
			if err := l.view(func(st state) error {
				d := newDelta(st, 1<<40)
				if _, err := c.apply(d); err != nil {
					return err
				}
				d.indexRights()
				writes += len(d.writes)
				return d.fault
			}); err != nil {
				t.Fatal(err)
			}
		}
		return writes
	}
	if few, many := written(1), written(3000); few != many || few == 0 {
		t.Errorf("%d writes for one member, %d for many", few, many)
	}
}

// A file last written by the first release opens correctly, even if this release wrote it
// earlier.
func TestIndexOfTheFirstRelease(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.Administrator))
	must(t, l, account("clerk", fax.Individual))
	for range 2 {
		if err := l.update(func(st state) error { // like the first release, leave the newer index stale
			b, err := st.Bolt().CreateBucket([]byte(earlierWatchers))
			if err != nil {
				return err
			}
			return errors.Join(b.Put([]byte("any"), nil), st.put(inRightsIndex, []byte(rightPrefix(fax.MayAdminister)+"chief"), nil),
				st.put(inRightsIndex, []byte(rightPrefix(fax.MayAdminister)+"clerk"), []byte{}))
		}); err != nil {
			t.Fatal(err)
		}
		if err := l.Close(); err != nil {
			t.Fatal(err)
		}
		l = openAt(t, l.path)
		if err := l.view(func(st state) error {
			d := newDelta(st, 0)
			if w := d.withRight(fax.MayAdminister); len(w) != 1 || w[0].Name != "chief" {
				t.Errorf("administrators: %v", w)
			}
			return d.fault
		}); err != nil {
			t.Fatal(err)
		}
	}
}
