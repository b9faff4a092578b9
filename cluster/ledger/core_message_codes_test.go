package ledger

import (
	"bytes"
	"encoding/json"
	"strings"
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

// A client that shows the code instead of the text must not lose the warning.
func TestReasonWithWarningHasNoCode(t *testing.T) {
	l := fresh(t)
	must(t, l, account("anna", fax.Individual))
	must(t, l, member("south", 2))
	c := job("j1", "anna", 1)
	c.Job.Asked = []string{"south"}
	must(t, l, c)
	j := must(t, l, Direct{Job: "j1", State: fax.Cancelled, By: "anna", KeepSenders: true, Coded: true}).Job
	if !strings.HasSuffix(j.Reason, "may have sent it") || j.ReasonCode != nil {
		t.Errorf("the job has the reason %q and the code %#v", j.Reason, j.ReasonCode)
	}
}

func TestErasureRemovesReasonCode(t *testing.T) {
	l := fresh(t)
	must(t, l, account("anna", fax.Individual))
	must(t, l, job("j1", "anna", 1))
	data, err := Encode(Direct{Job: "j1", State: fax.Cancelled, By: "anna", Coded: true})
	if err != nil {
		t.Fatal(err)
	}
	cancel := Once{Node: "north", Run: 1, Seq: 1, Open: 1, Command: data}
	must(t, l, cancel)
	must(t, l, DeleteFax{ID: "j1", By: "anna", Node: "north", At: 3000})
	eraseTraces(t, l)
	if j := must(t, l, cancel).Job; j.Reason != "" || j.ReasonCode != nil {
		t.Errorf("the stored result has the reason %q and the code %#v", j.Reason, j.ReasonCode)
	}
}
