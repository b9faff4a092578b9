package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestHoldInDoubt(t *testing.T) {
	assign := func(node string) Command {
		return Assign{Job: "j", Attempt: 1, Node: node, Line: "1", At: 2, Until: 9}
	}
	dial := func(node string) Command {
		return Progress{Job: "j", Attempt: 1, Node: node, State: fax.Dialing, At: 3, Until: 9}
	}
	finish := func(node string, state fax.State, pages int) Command {
		return Finish{Job: "j", Attempt: 1, Node: node, State: state, Confirmed: pages, At: 5}
	}
	direct := func(state fax.State) Command { return Direct{Job: "j", State: state, By: "clerk", At: 5} }
	hold, digest := HoldInDoubt{Jobs: []string{"unknown", "j"}, Since: 1, Node: "north", At: 4}, strings.Repeat("0", 64)
	for name, c := range map[string]struct {
		commands []Command
		want     fax.State
		inDoubt  bool
	}{
		"waiting":               {[]Command{hold, hold}, fax.Held, true},
		"resumed and retried":   {[]Command{hold, direct(fax.Queued), assign("north"), finish("north", fax.Queued, 0)}, fax.Queued, false},
		"cancelled":             {[]Command{hold, direct(fax.Cancelled)}, fax.Cancelled, false},
		"held by its sender":    {[]Command{direct(fax.Held), hold, hold}, fax.Held, false},
		"not dialled yet":       {[]Command{assign("north"), hold}, fax.Held, true},
		"member's call":         {[]Command{assign("north"), dial("north"), hold}, fax.Dialing, false},
		"member's call fails":   {[]Command{assign("north"), dial("north"), hold, finish("north", fax.Queued, 0)}, fax.Held, true},
		"lost node's call":      {[]Command{assign("gone"), dial("gone"), hold}, fax.Held, true},
		"lost node has sent it": {[]Command{assign("gone"), dial("gone"), hold, finish("gone", fax.Done, 1)}, fax.Done, false},
	} {
		l := fresh(t)
		must(t, l, account("clerk", fax.Individual))
		must(t, l, PutNode{Node: fax.Node{Name: "north", Fingerprint: digest}})
		must(t, l, Submit{Job: fax.Job{ID: "j", Owner: "clerk", Number: "0301", Home: "north", Submitted: 1, Fax: fax.Document{Hash: digest, Size: 1, Pages: 1}}})
		for _, command := range c.commands {
			must(t, l, command)
		}
		j, _ := l.Job("j")
		warned := strings.Count(j.Reason, doubtPrefix) == 1
		if strings.HasSuffix(j.Reason, cancelledInDoubt) != (c.want == fax.Cancelled) {
			t.Errorf("%s: the reason is %q", name, j.Reason)
		}
		if is, err := l.InDoubt("j"); err != nil || j.State != c.want || is != c.inDoubt || warned != (c.want == fax.Held) {
			t.Errorf("%s: the job is %s (%q); in doubt: %v, %v", name, j.State, j.Reason, is, err)
		}
	}
}
