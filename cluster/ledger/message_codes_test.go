package ledger

import (
	"bytes"
	"encoding/json"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A job that is cancelled during its call keeps the code only as long as the reason.
func TestReasonCodeFollowsReason(t *testing.T) {
	l := fresh(t)
	must(t, l, account("anna", fax.Individual))
	for end, pages := range map[fax.State]int{fax.Cancelled: 0, fax.Done: 1} {
		id := string(end)
		must(t, l, job(id, "anna", 1))
		call := assign(id, 1)
		must(t, l, call)
		must(t, l, Direct{Job: id, State: fax.Cancelled, By: "anna", Coded: true})
		j := must(t, l, Finish{Job: id, Attempt: 1, Node: call.Node, State: end, Confirmed: pages}).Job
		if j.ReasonCode.String() != j.Reason || j.ReasonCode.Is(fax.CancelledBy) != (end == fax.Cancelled) {
			t.Errorf("a %s job has the reason %q and the code %#v", end, j.Reason, j.ReasonCode)
		}
	}
}

func TestDetailCodeIsNotHashedOrExported(t *testing.T) {
	export := func(code *fax.Message) []byte {
		l := fresh(t)
		must(t, l, Note{Activity: fax.Activity{What: "cancel", Detail: "cancelled by anna", DetailCode: code}})
		last, err := VerifyActivity(l.WholeActivity())
		if err != nil || last.DetailCode.String() != code.String() {
			t.Fatalf("stored %+v, %v", last, err)
		}
		line, _ := json.Marshal(last)
		return line
	}
	if with, without := export(fax.CancelledBy.With("anna")), export(nil); !bytes.Equal(with, without) {
		t.Errorf("with a code %s, without %s", with, without)
	}
}
