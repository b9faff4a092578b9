package ledger

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func putNode(name string, knows int) PutNode {
	return PutNode{Node: fax.Node{Name: name, PeerAddr: name + ":7487", Fingerprint: strings.Repeat("1", 64), Knows: knows}}
}

// An island controls the faxes that no other node has. Its refusals name the action.
func TestIslandControlsOnlyItsOwnJobs(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	must(t, l, job("waiting", "clerk", 1))
	must(t, l, job("stopped", "clerk", 1))
	must(t, l, Direct{Job: "stopped", State: fax.Cancelled, Node: "north", At: 2000})
	i := cutOff(t, l)
	i.take(aloneJob("own", 1))
	i.take(job("resubmitted", "clerk", 1))
	later := fax.Millis(9000)
	change := func(id string) Command { return ChangeJob{Job: id, NotBefore: &later, Node: "north", At: 2001} }
	direct := func(id string, to fax.State) Command { return Direct{Job: id, State: to, Node: "north", At: 2002} }
	for _, c := range []struct {
		Command
		refusal string
	}{
		{change("waiting"), "changing this fax needs a quorum"},
		{change("resubmitted"), "changing this fax needs a quorum"},
		{direct("waiting", fax.Held), "holding this fax needs a quorum"},
		{direct("waiting", fax.Cancelled), "cancelling this fax needs a quorum"},
		{Resend{Of: "stopped", Submit: aloneJob("a", 1)}, "resending or forwarding this fax needs a quorum"},
		{Resend{Of: "resubmitted", Submit: aloneJob("a", 1)}, "resending or forwarding this fax needs a quorum"},
		{HoldFax{}, "retention hold needs a quorum"},
		{SplitFax{}, "splitting a fax needs a quorum"},
		{change("own"), ""},
		{direct("own", fax.Held), ""},
		{direct("own", fax.Queued), ""},
		{direct("own", fax.Cancelled), ""},
		{direct("own", fax.Queued), "is cancelled already"},
		{Resend{Of: "own", Submit: aloneJob("again", 1), Track: true}, ""},
		{Resend{Of: "own", Submit: aloneJob("twice", 1), Track: true}, "was already resent"},
	} {
		r, kept := i.try(c.Command)
		if kept != (c.refusal == "") || !kept && !strings.Contains(r.Err.Text, c.refusal) {
			t.Errorf("%+v: kept %t, %v; want the refusal %q", c.Command, kept, r.Err, c.refusal)
		}
	}
	if err := l.CloseTail(); err != nil {
		t.Fatal(err)
	}
	must(t, l, Import{Node: "north", Era: "era", First: 1, Commands: i.kept})
	if j, err := l.Job("again"); err != nil || j.ResendOf != "own" || j.Alone != "north" {
		t.Errorf("after the import: %+v, %v", j, err)
	}
}

// An older node would reject the import of a command that the others apply.
func TestLevelOfImport(t *testing.T) {
	for _, c := range []Command{Resend{}, ChangeJob{}, TakeFax{}, ClaimFax{}, RotatePages{}} {
		data, err := Encode(c)
		if got := neededFor(Import{Commands: [][]byte{data}}); err != nil || got != Revision4 {
			t.Errorf("an import of %T needs %d; %v", c, got, err)
		}
	}
}

func TestCancellationKeepsPossibleSenders(t *testing.T) {
	l := fresh(t)
	must(t, l, putNode("south", Newest))
	for id, c := range map[string]struct {
		asked []string
		keep  bool
		want  []string
	}{
		"plain":    {nil, true, nil},
		"released": {[]string{"south"}, false, nil},
		"doubtful": {[]string{"south"}, true, []string{"south"}},
	} {
		submit := job(id, "clerk", 1)
		submit.Job.Asked = c.asked
		cancel := Direct{Job: id, State: fax.Cancelled, Node: "north", At: 2000, KeepSenders: c.keep}
		must(t, l, submit)
		must(t, l, cancel)
		j, _ := l.Job(id)
		got, err := l.PossibleSenders(id)
		if err != nil || !slices.Equal(got, c.want) || strings.Contains(j.Reason, "south") != (c.want != nil) {
			t.Errorf("%s: %q may have sent it, reason %q; %v", id, got, j.Reason, err)
		}
		for _, cmd := range []Command{cancel, DirectOrder{Direct: &cancel}} {
			if data, _ := Encode(cmd); (Needs(data) == Revision4) != c.keep {
				t.Errorf("%s: %T needs %d", id, cmd, Needs(data))
			}
		}
	}
}

// A client submits a fax to an island and, without a response, to the cluster. If the island
// corrects the number and sends the fax, the merged job shows the number that was called.
func TestIslandChangesResubmittedJob(t *testing.T) {
	p := newPartition(t)
	p.commit(putNode("west", Newest))
	correct := ChangeJob{Job: "twice", Number: &Goal{Number: "0302", To: "0302"}, Node: "west", At: 1500}
	backlog := p.offline("west", steps(request("west", "twice", "0301"), correct, call("west", "twice", fax.Done))...)
	again := request("north", "twice", "0301")
	again.Job.Asked = []string{"west"}
	p.commit(again)
	p.merge("west", backlog)
	if j, err := p.Ledger.Job("twice"); err != nil || j.State != fax.Done || j.Number != "0302" {
		t.Errorf("the job is %s to %s, with the reports %q; %v", j.State, j.Number, p.reports(), err)
	}
}

func TestIslandRefusalsFollowTheSetting(t *testing.T) {
	for _, ownCodes := range []bool{false, true} {
		list := strings.Join(IslandRefusals(ownCodes), "; ")
		for clause, want := range map[quorumClause]bool{usingCode: !ownCodes, diallingFax: true, restoringJunk: true, takingFax: false} {
			if strings.Contains(list, string(clause)) != want {
				t.Errorf("with own codes %v, %q is listed: %v", ownCodes, clause, !want)
			}
		}
	}
}
