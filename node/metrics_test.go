package node

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/members"
	"github.com/faxmesh/faxmesh/cluster/position"
	"github.com/faxmesh/faxmesh/cluster/report"
	"github.com/faxmesh/faxmesh/node/internal/trunkstate"
	"github.com/faxmesh/faxmesh/node/metrics"
)

func TestMetrics(t *testing.T) {
	var b strings.Builder
	var since metrics.Since
	since.Called("out", "busy")
	since.Called("out", "busy")
	since.Called("in", "ok")
	since.Told(70 * time.Millisecond)
	since.Told(time.Minute)
	servers := []trunkstate.Server{{Node: "south", State: trunkstate.Down}}
	up, lines := trunkMetrics([]trunkstate.Trunk{{Name: "pbx", State: trunkstate.Down, Servers: servers}})
	err := metrics.State{Report: report.Report{
		At:   100_000,
		Node: `no"rth`, Leader: "south", Jobs: ledger.Tally{Queued: 7, Held: 1}, Certificate: 1_800_000_000_000, DiskFree: 5,
		Lines: []fax.LineState{{Node: "south", State: "free"}, {Node: "south", State: "free"}, {Node: "south", State: "down"},
			{Node: "south", State: "down", Fault: fax.FaultDrained}, {Node: "south", State: "\xff"}},
		Members: []report.Member{{Name: "south", Site: "Munich", Role: members.Leader, State: "up", Answer: report.Answer{Answered: true, Lag: 3}}, {Name: "west", Role: members.Voter, State: "away"}},
	},
		Raft: position.Position{Term: 4, Logged: 12, Index: 11}, LongestDue: 90 * time.Second, WebCertificate: time.Unix(1_900_000_000, 0),
		Alarms:       []fax.Alarm{{AlarmRef: fax.AlarmRef{AlarmSource: fax.AlarmSource{Kind: fax.AlarmNode}}}},
		Destinations: []ledger.DestinationQueue{{Destination: fax.Destination{Name: "archive", Kind: fax.KindWebhook, Waiting: 2}, Failed: 3, Oldest: &fax.Delivery{Event: fax.Event{At: 40_000}}}},
		TrunksUp:     up,
		TrunkLines:   lines,
		Reading:      fax.ReadingProgress{Pending: 4},

		FailedDeliveries: map[string]int{fax.KindMail: 1},
	}.Write(&b, &since)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"# TYPE faxmesh_jobs gauge", `faxmesh_leader_known{node="no\"rth"} 1`, `faxmesh_island{node="no\"rth"} 0`, `faxmesh_jobs{state="queued"} 7`,
		`faxmesh_lines{node="south",state="free"} 2`, `faxmesh_lines{node="south",state="down"} 1`, `faxmesh_member_up{member="west",role="voter"} 0`,
		`faxmesh_member_lag_entries{member="south"} 3`,
		`faxmesh_calls_total{direction="out",outcome="busy"} 2`, `faxmesh_calls_total{direction="in",outcome="ok"} 1`, `faxmesh_oldest_due_seconds{node="no\"rth"} 90`,
		`faxmesh_notification_seconds_bucket{le="0.05"} 0`, `faxmesh_notification_seconds_bucket{le="0.1"} 1`, `faxmesh_notification_seconds_bucket{le="+Inf"} 2`, `faxmesh_notification_seconds_count 2`,
		`faxmesh_certificate_expiry_seconds{node="no\"rth"} 1.8e+09`,
		`faxmesh_calls_total{direction="out",outcome="no-answer"} 0`, `faxmesh_lines{node="south",state="drained"} 1`, `faxmesh_alarms{kind="node"} 1`, `faxmesh_alarms{kind="disk"} 0`,
		`faxmesh_webhook_pending{webhook="archive"} 2`, `faxmesh_webhook_oldest_pending_seconds{webhook="archive"} 60`,
		`faxmesh_raft_leader{node="no\"rth"} 0`, `faxmesh_raft_term{node="no\"rth"} 4`, `faxmesh_raft_last_index{node="no\"rth"} 12`, `faxmesh_raft_applied_index{node="no\"rth"} 11`,
		`faxmesh_node_info{node="south",site="Munich"} 1`, `faxmesh_site_members_up{site="Munich"} 1`, `faxmesh_reading_pending 4`,
		`faxmesh_trunk_up{trunk="pbx"} 0`, `faxmesh_trunk_lines{site="Munich",state="down",trunk="pbx"} 1`,
		`faxmesh_webhook_failed{webhook="archive"} 3`, `faxmesh_deliveries{kind="mail",state="failed"} 1`,
		"# TYPE go_goroutines gauge", `faxmesh_web_certificate_expiry_seconds{node="no\"rth"} 1.9e+09`,
	} {
		if !strings.Contains(b.String(), want+"\n") {
			t.Errorf("there is no line %s in\n%s", want, b.String())
		}
	}
	for _, file := range []string{"operate/grafana.json", "operate/alerts.yaml", "operate/monitoring.md"} { // the dashboard and alerts use only existing metrics
		text, err := os.ReadFile("../docs/" + file)
		if err != nil {
			t.Fatal(err)
		}
		used := regexp.MustCompile(`faxmesh_\w+`).FindAllString(string(text), -1)
		for _, name := range used {
			if !strings.Contains(b.String(), "\n"+name+"{") && !strings.Contains(b.String(), "\n"+name+" ") {
				t.Errorf("docs/%s has %s, which no node tells", file, name)
			}
		}
		if len(used) == 0 {
			t.Errorf("docs/%s has no figures", file)
		}
	}
	if strings.Contains(b.String(), `lag_entries{member="west"}`) {
		t.Error("a node that does not answer is said to be behind by nothing")
	}
}
