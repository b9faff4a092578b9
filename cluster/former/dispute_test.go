package former

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestDisputedJobIsLeftToItsSender(t *testing.T) {
	type commands = []ledger.Command
	correct := ledger.ChangeJob{Job: "j", Number: &ledger.Goal{Number: "0388", To: "0388"}, At: now - 950}
	hold := ledger.Direct{Job: "j", State: fax.Held, At: now - 950}
	resume := ledger.Direct{Job: "j", State: fax.Queued, At: now - 100}
	doubt := ledger.HoldInDoubt{Jobs: []string{"j"}, At: now - 100}
	for name, c := range map[string]struct {
		west, cluster commands
		want          fax.State
		inDoubt       bool
		comment       string
	}{
		"corrected there":                {commands{correct}, nil, fax.Held, false, "for 0388"},
		"corrected there, in doubt here": {commands{correct}, commands{doubt}, fax.Held, false, "for 0388"},
		"corrected here":                 {nil, commands{correct}, fax.Queued, false, ""},
		"sent there, corrected here":     {commands{assign(1, "west"), finish(1, "west", fax.Done, 3)}, commands{correct}, fax.Held, false, "3 of 3"},
		"held there, in doubt here":      {commands{hold}, commands{doubt}, fax.Held, false, "on hold"},
		"resumed here":                   {commands{hold}, commands{hold, resume}, fax.Queued, false, ""},
		"in doubt on both sides":         {commands{doubt}, commands{doubt}, fax.Held, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
			west.apply(append(commands{submit("j")}, c.west...)...)
			cluster.apply(append(commands{submit("j")}, c.cluster...)...)
			f := Job{Node: "west", Job: ledger.OwnedJob{Job: *west.job("j")}, Now: now, Review: true}
			f.InDoubtThere, _ = west.Ledger.InDoubt("j")
			f.InDoubtHere, _ = cluster.Ledger.InDoubt("j")
			reconcile(t, cluster, f)
			inDoubt, _ := cluster.Ledger.InDoubt("j")
			if got := cluster.job("j").State; got != c.want || inDoubt != c.inDoubt || cluster.refused() > 0 {
				t.Errorf("the fax is %s, in doubt: %v; want %s, %v", got, inDoubt, c.want, c.inDoubt)
			}
			comments, _ := cluster.Ledger.Comments("j")
			if (len(comments) > 0) != (c.comment != "") || len(comments) > 0 && !strings.Contains(comments[0].Text, c.comment) {
				t.Errorf("the comments are %v, want %q", comments, c.comment)
			}
		})
	}
}

func TestJobInDoubtGetsItsConfirmedPages(t *testing.T) {
	west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
	west.apply(submit("j"), assign(1, "west"), finish(1, "west", fax.Queued, 2))
	cluster.apply(submit("j"), ledger.HoldInDoubt{Jobs: []string{"j"}, At: now})
	reconcile(t, cluster, Job{Node: "west", Job: ledger.OwnedJob{Job: *west.job("j")}, Now: now, Review: true, InDoubtHere: true})
	if inDoubt, _ := cluster.Ledger.InDoubt("j"); !inDoubt || cluster.job("j").Confirmed != 2 {
		t.Errorf("in doubt: %v, %+v; want it in doubt with 2 confirmed pages", inDoubt, cluster.job("j"))
	}
}

func TestJobInDoubtIsDueOnceReleased(t *testing.T) {
	west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
	west.apply(submit("j"), assign(1, "south"))
	reconcile(t, cluster, Job{Node: "west", Job: ledger.OwnedJob{Job: *west.job("j")}, Now: now, Review: true, Diverged: true})
	if j := cluster.job("j"); j.State != fax.Held || j.NotBefore > now {
		t.Errorf("the fax is %s until %v, want it held and due", j.State, j.NotBefore.Time())
	}
}
