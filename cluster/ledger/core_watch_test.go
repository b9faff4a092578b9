package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestWatchStateIgnoresHistory(t *testing.T) {
	l := fresh(t)
	all, stopAll := l.Watch()
	defer stopAll()
	state, stopState := l.WatchState()
	defer stopState()
	encode := func(c Command) []byte {
		data, err := Encode(c)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	woken := func(bell <-chan struct{}) bool {
		select {
		case <-bell:
			return true
		default:
			return false
		}
	}
	login := Note{Activity: fax.Activity{At: 5, Who: "ann", Node: "north", What: "login"}}
	comment := CommentFax{Fax: "r", Comment: fax.Comment{ID: "1", By: "bob", Text: "urgent", At: 6}, Account: "bob", Node: "north"}
	for _, step := range []struct {
		name    string
		command Command
		state   bool
	}{
		{"an account", account("ann", fax.Individual), true},
		{"another account", account("bob", fax.Individual), true},
		{"a received fax", Receive{Fax: fax.ReceivedFax{ID: "r", Node: "north", At: 1, Assigned: []string{"ann"}}}, true},
		{"a login", Import{Node: "north", Era: "era", First: 1, Commands: [][]byte{encode(login)}}, false},
		{"the node's first command", Once{Node: "north", Run: 1, Seq: 1, Open: 1, Command: encode(job("j", "ann", 1))}, true},
		{"a comment", Once{Node: "north", Run: 1, Seq: 2, Open: 2, Command: encode(PutComment{CommentFax: comment})}, false},
		{"a call", assign("j", 1), true},
		{"an assignment", AssignFax{ID: "r", Accounts: []string{"bob"}}, true},
		{"a node", putNode("north", Newest), true},
		{"a reader", OfferReading{Node: "north", OCR: true}, true},
		{"a fax to read", Receive{Fax: fax.ReceivedFax{ID: "u", Node: "north", At: 7, Fax: fax.Document{Hash: hashOf(1), Pages: 1}}}, true},
		{"its lease", ClaimReading{Fax: "u", Received: true, Node: "north", At: 8, Until: 9}, false},
		{"a removed account", DropAccount{Name: "bob", Node: "north", At: 9}, true},
	} {
		must(t, l, step.command)
		if gotAll, gotState := woken(all), woken(state); !gotAll || gotState != step.state {
			t.Errorf("%s wakes Watch: %v, WatchState: %v; want true, %v", step.name, gotAll, gotState, step.state)
		}
	}
}
