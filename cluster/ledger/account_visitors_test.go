package ledger

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// The limits on look-alike names, total visitors and visitors per origin match the first
// release's full scan, even in a file that it wrote last.
func TestVisitorIndex(t *testing.T) {
	l := fresh(t)
	visit := func(name, alike, from string) *fax.Error {
		return do(t, l, Visit{Seat: TakeSeat{ID: "s-" + fmt.Sprintf("%x", name), Account: name, Node: "north", Since: 1, At: 1}, Hash: "$argon2id$x", Alike: alike, From: from,
			Most: 4, MostNear: 2, PerMinute: 100}).Err
	}
	expect := func(err *fax.Error, kind fax.Kind) {
		t.Helper()
		if err == nil && kind != accepted || err != nil && err.Kind != kind {
			t.Errorf("%v, want %v", err, kind)
		}
	}
	expect(visit("ann", "ann", "192.0.2.1"), accepted)
	expect(visit("Änn", "ann", "192.0.2.9"), fax.Exists)
	expect(visit("anna", "anna", "192.0.2.1"), accepted)
	expect(visit("bob", "bob", "192.0.2.1"), fax.Busy)
	expect(visit("bob", "bob", "192.0.2.10"), accepted)
	must(t, l, DropAccount{Name: "ann", Node: "north", At: 2})
	expect(visit("Änn", "ann", "192.0.2.1"), accepted)
	if err := l.update(func(st state) error {
		_, err := st.Bolt().CreateBucket([]byte(earlierWatchers))
		return errors.Join(err, st.Bolt().DeleteBucket([]byte(inVisitorIndex)))
	}); err != nil {
		t.Fatal(err)
	}
	if err := l.Close(); err != nil {
		t.Fatal(err)
	}
	l = openAt(t, l.path)
	expect(visit("cat", "bob", "192.0.2.2"), fax.Exists)
	expect(visit("cat", "cat", "192.0.2.2"), accepted)
	expect(visit("dan", "dan", "192.0.2.3"), fax.Busy)
}

// ChangedLogins reports every changed account and session, and DialRules is always current.
func TestChangedLoginsAndRules(t *testing.T) {
	l := fresh(t)
	_, _, last, known := l.ChangedLogins(0)
	if known {
		t.Error("whoever begins is told that nothing has changed")
	}
	changed := func(wantAccounts, wantSessions []string) {
		t.Helper()
		accounts, sessions, now, known := l.ChangedLogins(last)
		if last = now; !known || !slices.Equal(accounts, wantAccounts) || !slices.Equal(sessions, wantSessions) {
			t.Errorf("changed: %q, %q, %v; want %q, %q", accounts, sessions, known, wantAccounts, wantSessions)
		}
	}
	must(t, l, account("Ann", fax.Administrator))
	must(t, l, account("bob", 0))
	changed([]string{fax.Fold("Ann"), "bob"}, nil)
	must(t, l, DropAccount{Name: "bob", Node: "north", At: 2})
	must(t, l, EndSession{ID: "s1", Account: "Ann", Expires: 100, Node: "north", At: 2})
	changed([]string{"bob"}, []string{"s1"})
	changed(nil, nil)
	if names, err := l.AccountNames(); err != nil || !slices.Equal(names, []string{fax.Fold("Ann")}) {
		t.Errorf("%q, %v", names, err)
	}
	must(t, l, PutNode{Node: fax.Node{Name: "north", PeerAddr: "north:1", ClientAddr: "north:2", Fingerprint: fingerprintOf("north"), Joined: 1}})
	for n := range 3 {
		must(t, l, PutDialRule{Rule: fax.DialRule{Prefix: fmt.Sprint(n), Node: "north"}, Node: "north", At: 1})
		for range 2 {
			rules, err := l.DialRules()
			if err != nil || len(rules) != n+1 {
				t.Errorf("%v, %v; want %d rules", rules, err, n+1)
			}
			clear(rules) // the slice is a copy
		}
	}
}

// A list of accounts that spans several transactions is complete and sorted.
func TestAccountsAreReadInBatches(t *testing.T) {
	l := fresh(t)
	var entries []Entry
	for i := range 2*MaxList + 1 {
		data, err := Encode(account(fmt.Sprintf("user%06d", i), fax.Individual))
		if err != nil {
			t.Fatal(err)
		}
		entries = append(entries, Entry{uint64(i) + 1, data})
		if i+1 == MaxList || i == 2*MaxList {
			if _, err := l.ApplyBatch(entries); err != nil {
				t.Fatal(err)
			}
			entries = nil
			accounts, err := l.Accounts()
			if err != nil || len(accounts) != i+1 || accounts[i].Name != fmt.Sprintf("user%06d", i) {
				t.Errorf("%d accounts of %d, %v", len(accounts), i+1, err)
			}
			names, err := l.AccountNames()
			if err != nil || len(names) != i+1 || names[i] != fmt.Sprintf("user%06d", i) || !slices.IsSorted(names) {
				t.Errorf("%d names of %d, %v", len(names), i+1, err)
			}
		}
	}
}
