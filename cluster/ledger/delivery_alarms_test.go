package ledger

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

var westDown = fax.AlarmSource{Kind: fax.AlarmNode, Node: "west"}

func TestAlarmLifecycle(t *testing.T) {
	l := fresh(t)
	must(t, l, account("chief", fax.MayAdminister))
	must(t, l, account("clerk", fax.Individual))
	must(t, l, account("admin", fax.MayAdminister)) // the author of the webhooks
	must(t, l, webhook("pager", fax.EventAlarm, fax.EventAlarmEnded))
	must(t, l, webhook("archive", fax.EventReceived))
	set := func(id, text string, at fax.Millis) Command {
		return SetAlarm{Source: westDown, Text: text, ID: id, Node: "north", At: at}
	}
	for _, step := range []struct {
		name     string
		command  Command
		want     string
		notified int
	}{
		{"end without start", set("x", "", 5), "", 0},
		{"start", set("a", "down", 10), "a down 10-0 x1 []", 1},
		{"new text", set("x", "dead", 20), "a dead 10-0 x1 []", 1},
		{"acknowledge", AcknowledgeAlarm{ID: "a", By: "chief", At: 25}, "a dead 10-0 x1 [chief]", 1},
		{"acknowledge again", AcknowledgeAlarm{ID: "a", By: "other", At: 26}, "a dead 10-0 x1 [chief]", 1},
		{"end", set("x", "", 30), "a dead 10-30 x1 [chief]", 2},
		{"end again", set("x", "", 35), "a dead 10-30 x1 [chief]", 2},
		{"repeat", set("x", "down", 40), "a down 10-0 x2 []", 3},
		{"end by a slow clock", set("x", "", 39), "a down 10-40 x2 []", 4},
		{"late repeat", set("b", "down", 40+reopenWithin), "b down 3600040-0 x1 [], a down 10-40 x2 []", 5},
	} {
		must(t, l, step.command)
		alarms, err := l.Alarms()
		var got []string
		for _, a := range alarms {
			got = append(got, fmt.Sprintf("%s %s %d-%d x%d [%s]", a.ID, a.Text, a.Started, a.Ended, a.Count, a.AcknowledgedBy))
		}
		if err != nil || strings.Join(got, ", ") != step.want {
			t.Fatalf("%s: alarms = %q, %v; want %q", step.name, got, err, step.want)
		}
		events, err := l.Events("chief", 0, 0)
		if err != nil || len(events) != step.notified || strings.Count(waits(t, l), "pager") != step.notified {
			t.Fatalf("%s: %d events, %v, deliveries %q; want %d of each", step.name, len(events), err, waits(t, l), step.notified)
		}
	}
	if got := kinds(t, l, "clerk"); got != "" || strings.Contains(waits(t, l), "archive") {
		t.Errorf("alarms reached a clerk (%q) or an unsubscribed webhook (%q)", got, waits(t, l))
	}
	refused(t, l, fax.NotFound, AcknowledgeAlarm{ID: "x"})
}

func TestAlarmsAreBounded(t *testing.T) {
	ground.Long(t)
	l := fresh(t)
	var index uint64
	setAll := func(kind fax.AlarmKind, text string, n int, at fax.Millis) {
		var batch []Entry
		for i := range n {
			id := fmt.Sprint(kind, i)
			data, err := Encode(SetAlarm{Source: fax.AlarmSource{Kind: kind, Subject: id}, Text: text, ID: id, At: at})
			if err != nil {
				t.Fatal(err)
			}
			index++
			batch = append(batch, Entry{index, data})
		}
		if _, err := l.ApplyBatch(batch); err != nil {
			t.Fatal(err)
		}
	}
	setAll(fax.AlarmDisk, "full", 1, 1)
	setAll(fax.AlarmDisk, "", 1, 2)
	setAll(fax.AlarmLine, "down", AlarmsKept+1, 3)
	if active, err := l.ActiveAlarms(); err != nil || len(active) != AlarmsKept {
		t.Errorf("%d active alarms, %v; want %d", len(active), err, AlarmsKept)
	}
	setAll(fax.AlarmLine, "", AlarmsKept, 4)
	if all, err := l.Alarms(); err != nil || len(all) != AlarmsKept || all[len(all)-1].Kind != fax.AlarmLine {
		t.Errorf("%d ended alarms, %v; want the latest %d", len(all), err, AlarmsKept)
	}
}

func TestAlarmSubscriptionNeedsNewNodes(t *testing.T) {
	for kind, want := range map[fax.EventKind]uint16{fax.EventSent: commandNumber(PutDestination{}), fax.EventAlarmEnded: commandNumber(SetAlarm{})} {
		data, err := Encode(webhook("pager", kind))
		if err != nil || Needs(data) != int(want) {
			t.Errorf("subscribing to %s needs command %d, %v; want %d", kind, Needs(data), err, want)
		}
	}
}

func TestLongestDueLooksPastScheduledJobs(t *testing.T) {
	l := fresh(t)
	must(t, l, account("clerk", fax.Individual))
	submit := func(id string, submitted, notBefore fax.Millis) {
		c := job(id, "clerk", 1)
		c.Job.Submitted, c.Job.NotBefore = submitted, notBefore
		must(t, l, c)
	}
	expect := func(want time.Duration) {
		t.Helper()
		if got, err := l.LongestDue(fax.Millis(60_000).Time()); err != nil || got != want {
			t.Errorf("LongestDue = %v, %v; want %v", got, err, want)
		}
	}
	for i := range iterateBatch + 1 {
		submit(fmt.Sprint("later", i), 1000, 900_000)
	}
	expect(0)
	submit("retry", 500, 50_000)
	expect(10 * time.Second)
	submit("urgent", 20_000, 0)
	expect(40 * time.Second)
}
