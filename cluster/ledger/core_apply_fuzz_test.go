package ledger

import (
	"errors"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger/internal/storage"
)

// FuzzApply applies arbitrary bytes twice to a populated state. Unless the command number
// is unknown, the state must stay readable and a rejection must change nothing.
func FuzzApply(f *testing.F) {
	for _, c := range append([]Command{
		Progress{Job: "j", Attempt: 1, Node: "south", State: fax.Sending, Confirmed: 1, At: 5},
		Finish{Job: "j", Attempt: 1, Node: "south", State: fax.Done, Confirmed: 2, At: 5},
		Direct{Job: "j", State: fax.Cancelled}, DropAccount{Name: "clerk"}, DropNode{Name: "south"}, Recover{Survivor: "north", At: 5},
		GiveUp{Documents: []string{hashOf(1)}, By: "north", At: 5}, Rebuild{Node: fax.Node{Name: "north"}, Made: 4, At: 5},
		AssignFax{ID: "r", Accounts: []string{"other"}}, SpendToken{Hash: hashOf(1), Node: "west", Fingerprint: hashOf(5), At: 5}, RevokeToken{ID: hashOf(1)[:tokenID], At: 5},
		PutRoute{Route: fax.Route{Number: "1", Accounts: []string{"clerk"}}}, job("k", "clerk", 1),
		PutGroup{Group: fax.Group{Name: "g", Rights: fax.Supervisor}, New: true, At: 1}, SetGroups{Name: "other", Groups: []string{"supervisor"}, At: 1},
		PutDepartment{Name: "d", New: true, Edit: fax.DepartmentEdit{Members: []string{"clerk"}, Numbers: []string{"1"}, Lines: []string{"south/1"}}, At: 1},
		PutAPIToken{Hash: hashOf(9), Token: fax.APIToken{Name: "t", Account: "clerk", Scopes: fax.ScopeSend, Created: 1}},
		EndSession{ID: "t", Account: "other", Expires: 40, At: 30}, EndSession{ID: "v1", Account: "guest", Expires: 40, At: 30, By: "clerk", Why: "x"},
		takeSeat("s2", "clerk", 1, InUseTakeOver), visit("v2", "guest 2"), LeaveSeat{ID: "v1", Account: "guest", Taken: 10, At: 30}, Ashore{Node: "north", Era: "e", At: 1},
		Import{Node: "north", Era: "e", First: 1, Commands: [][]byte{{0, 20, 0x80}}},
		once(f, 3, 2, 1, noteOf("a")), once(f, 3, 2, 1, DropNode{Name: "south"}), once(f, 2, 2, 1, noteOf("a")), once(f, 4, 1, 1, Ashore{Node: "n", Era: "e"}),
		Answer{Node: "south", Jobs: []string{"j", "w"}, At: 3}, Direct{Job: "w", State: fax.Queued, Anyway: true},
		PutBook{ID: "b2", Name: "office", Editors: []string{"other"}}, DropBook{Name: "OFFICE"},
	}, emptyCommands()...) {
		data, err := Encode(c)
		if err != nil {
			f.Fatal(err)
		}
		f.Add(data)
	}
	l := fresh(f)
	for _, c := range []Command{
		account("clerk", fax.Administrator), account("other", fax.Individual), job("j", "clerk", 2), assign("j", 1),
		PutNode{fax.Node{Name: "south", Fingerprint: hashOf(4)}}, named("w", "south"), PutDialRule{Rule: fax.DialRule{Prefix: "1", Node: "south"}},
		PutToken{Hash: hashOf(1), Expires: 10, Uses: 1, At: 1}, PutRoute{Route: fax.Route{Accounts: []string{"clerk"}}},
		Receive{fax.ReceivedFax{ID: "r", Node: "south", Assigned: []string{"clerk"}}},
		takeSeat("s1", "clerk", 1, InUseAllow), visit("v1", "guest"),
		PutBook{ID: "b1", Name: "Office", Readers: []string{"clerk"}},
		EndSession{ID: "s", Account: "clerk", Expires: 20, At: 10}, once(f, 3, 1, 1, noteOf("b")),
	} {
		must(f, l, c)
	}
	before := dump(f, l, true)
	f.Fuzz(func(t *testing.T, data []byte) {
		batch, err := l.db.Begin()
		if err != nil {
			t.Fatal(err)
		}
		defer batch.End() // without a commit, so every input starts from the same state
		if err := batch.Write(func(tx storage.Tx) (storage.Position, error) {
			applyTwice(t, state{Tx: tx}, data, before)
			return tx.Position()
		}); err != nil {
			t.Fatal(err)
		}
	})
}

// applyTwice applies an encoded command to st, whose dump is before, and checks the records.
func applyTwice(t *testing.T, st state, data []byte, before string) {
	_, numbered := ProposerOf(data) // a Once stores its rejection
	for i := range uint64(2) {
		r, _, err := applyOne(st, Entry{100 + i, data})
		switch {
		case errors.Is(err, ErrUnknownCommand):
			return
		case err != nil:
			t.Fatal(err)
		case i == 0 && r.Err != nil && !numbered && dumpOf(st, true) != before:
			t.Fatalf("% x was refused (%v) and changed the state", data, r.Err)
		}
	}
	for _, err := range []error{
		readable[accountRecord](st, inAccounts), readable[fax.Node](st, inNodes), readable[tokenRecord](st, inTokens),
		readable[fax.DialRule](st, inRules), readable[fax.Route](st, inRoutes), readable[jobRecord](st, inJobs),
		readable[receivedRecord](st, inReceived), readable[fax.Event](st, inEvents), readable[fax.Activity](st, inActivity),
		readable[endedRecord](st, inEnded), readable[groupRecord](st, inGroups),
		readable[departmentRecord](st, inDepartments), readable[apiTokenRecord](st, inAPITokens), readable[Seat](st, inSeats), readable[visitorRecord](st, inVisitors), readable[formerRecord](st, inFormer),
		readable[proposer](st, inProposers), readable[fax.AddressBook](st, inBooks), readable[Result](st, inOnce),
	} {
		if err != nil {
			t.Error(err)
		}
	}
}

func readable[T any](st state, in bucket) error {
	_, err := scan[T](st, in, "", 0)
	return err
}
