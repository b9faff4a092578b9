package node

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/node/internal/escalation"
	"github.com/faxmesh/faxmesh/test/ground"
)

// neglected checks that an unread fax is reported to administrators once, whichever node
// leads, and never if the setting is off.
func (w *testCluster) neglected(t *testing.T) {
	propose := func(c ledger.Command) {
		t.Helper()
		must(w.nodes["north"].Cluster().Propose(testContext(t), c))(t)
	}
	receive := func(id string) {
		t.Helper()
		propose(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", Line: "north-1", Remote: "+4930555", At: fax.At(time.Now())}})
	}
	look := func(node string, after time.Duration) (texts []string) {
		t.Helper()
		p := escalation.Config{Cluster: w.nodes[node].Cluster()}
		if err := p.NotifySupervisors(testContext(t), time.Now().Add(after)); err != nil {
			t.Fatal(err)
		}
		for _, e := range must(p.Cluster.Ledger().Events("admin", 0, 0))(t) {
			if e.Kind == fax.EventNeglected {
				texts = append(texts, e.Text)
			}
		}
		return texts
	}
	receive("unread1")
	if seen := look("north", 3*time.Hour); len(seen) != 0 {
		t.Errorf("reported too early: %q", seen)
	}
	for _, node := range []string{"north", "south"} {
		if seen := look(node, 5*time.Hour); len(seen) != 1 || !strings.Contains(seen[0], "unread1 from +4930555 is unread") {
			t.Errorf("after the check by %s, reported %q", node, seen)
		}
	}
	receive("unread2")
	propose(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "tell-supervisors-after", Value: "0s", By: "admin", At: 1}, Node: "north"})
	if seen := look("north", 5*time.Hour); len(seen) != 1 {
		t.Errorf("reported although the setting is off: %q", seen)
	}
	propose(ledger.PutSetting{Setting: fax.ClusterSetting{Name: "tell-supervisors-after"}, Default: true, Node: "north"})
	if seen := look("north", 5*time.Hour); len(seen) != 2 || strings.Contains(seen[1], "unread1") {
		t.Errorf("for the next fax, reported %q", seen)
	}
}

func TestSummaryIsMailedOnce(t *testing.T) {
	ground.Long(t)
	inVirtualTime(t, withMail(nil), func(t *testing.T, w *testCluster) {
		w.addEva(fax.MailAccount{Notify: []string{fax.MailFailed}})
		server := w.startMailServer(&mailServer{})
		old := fax.ReceivedFax{ID: "old", Node: "north", At: fax.At(time.Now().Add(-25 * time.Hour)), Assigned: []string{"eva"}}
		must(w.nodes["north"].Cluster().Propose(testContext(t), ledger.Receive{Fax: old}))(t)
		note := ledger.ActOnTask{FaxVersion: ledger.FaxVersion{Fax: "old"}, ID: "note", Action: fax.ActionNote, Text: "Tomorrow", By: "eva"}
		note.Worker.Account = "eva"
		must(w.nodes["north"].Cluster().Propose(testContext(t), note))(t)
		time.Sleep(31 * time.Minute) // two checks
		if mails := server.with("Faxes are waiting"); len(mails) != 1 || !strings.Contains(mails[0], "more than a day: 1") {
			t.Errorf("got the mails %q, want one summary", mails)
		}
	})
}
