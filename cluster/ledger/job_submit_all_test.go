package ledger

import (
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestSubmitAll(t *testing.T) {
	l := fresh(t)
	must(t, l, account("ann", fax.Individual))
	must(t, l, account("bob", fax.Individual))
	must(t, l, job("taken", "bob", 1))
	refused(t, l, fax.Exists, SubmitAll{[]Submit{job("a", "ann", 1), job("taken", "ann", 1)}})
	if _, err := l.Job("a"); fax.KindOf(err) != fax.NotFound {
		t.Errorf("a refused command left its first job: %v", err)
	}
	must(t, l, SubmitAll{[]Submit{job("a", "ann", 1), job("b", "ann", 2)}})
	for _, id := range []string{"a", "b"} {
		if j, err := l.Job(id); err != nil || j.State != fax.Queued {
			t.Errorf("job %s: %+v, %v", id, j, err)
		}
	}
}
