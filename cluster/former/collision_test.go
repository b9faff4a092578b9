package former

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

func TestBeside(t *testing.T) {
	sent := fax.Job{ID: "d", Owner: "anna", Number: "1", Submitted: 5, Tries: 1, Source: fax.Document{Hash: "a"}}
	for name, test := range map[string]struct {
		edit    func(*fax.Job)
		renamed bool
	}{
		"the same job with a new number": {func(j *fax.Job) { j.Number = "2" }, false},
		"a retry":                        {func(j *fax.Job) { j.Submitted = 6 }, false},
		"another number":                 {func(j *fax.Job) { j.Submitted, j.Number = 6, "2" }, true},
		"another document":               {func(j *fax.Job) { j.Submitted, j.Source.Hash = 6, "b" }, true},
		"another owner":                  {func(j *fax.Job) { j.Submitted, j.Owner = 6, "bert" }, true},
	} {
		clusterJob := sent
		test.edit(&clusterJob)
		if got := (Job{Node: "west", Job: ledger.OwnedJob{Job: sent}}).Beside(&clusterJob); (got.Job.ID != "d") != test.renamed {
			t.Errorf("beside %s, the ID is %s", name, got.Job.ID)
		}
	}
}

func TestNewIDIsExplained(t *testing.T) {
	west, cluster := newTestLedger(t, "west"), newTestLedger(t, "cluster")
	other := submit("j")
	other.Job.Owner, other.Job.Submitted = "bert", now
	west.apply(submit("j"))
	cluster.apply(other)
	f := Job{Node: "west", Now: now, Job: ledger.OwnedJob{Job: *west.job("j")}}.Beside(cluster.job("j"))
	cluster.apply(f.Next(nil, false).Commands...)
	comments, err := cluster.Ledger.Comments(f.Job.ID)
	if err != nil || len(comments) != 1 || !strings.Contains(comments[0].Text, "accepted this fax as j ") {
		t.Errorf("fax %s has the comments %+v, %v", f.Job.ID, comments, err)
	}
}

// A resend that was imported apart from its job would create the fax a second time.
func TestResendBelongsToItsJob(t *testing.T) {
	jobs, others := Sort([]ledger.Command{ledger.Resend{Of: "a", Submit: ledger.Submit{Job: fax.Job{ID: "b"}}}, ledger.ChangeJob{Job: "b"}})
	if len(jobs["b"]) != 2 || len(others) != 0 {
		t.Errorf("the jobs have %v, and %v remain", jobs, others)
	}
}
