package alarm

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
	"github.com/faxmesh/faxmesh/cluster/presence"
	"github.com/faxmesh/faxmesh/node/lines"
)

var epoch = time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)

// Each character of surveys is one survey, a minute after the last: '.' finds nothing, '?' cannot
// check, '*' finds a line that is connecting, a letter or digit finds a fault with that text, and 'A' does so
// while starved. In want, '+' marks the start of an alarm, '-' its end and '~' a new text. The delay is two minutes.
func TestTracker(t *testing.T) {
	source := fax.AlarmSource{Kind: fax.AlarmLine, Node: "west", Subject: "line1"}
	line := fax.LineState{Node: "west", Name: "line1", State: lines.Down, Fault: lines.FaultConnecting}
	connecting := NodeState{Name: "west", Lines: []fax.LineState{line}}.Faults(epoch)[0].Text
	for _, c := range []struct{ name, surveys, want string }{
		{"lasting fault", "aaaa....", "  +   - "},
		{"short faults", "aa.aa.aa.", "         "},
		{"short recovery", "aaa..a..a", "  +      "},
		{"node unreachable", "aaa?????...", "  +       -"},
		{"flapping", "aaa...aaa...aaa...aaa...........", "  +  -  +  ~~    ~~    ~       -"},
		{"brief return in the quiet minutes", "aaa...aaa....a...........", "  +  -  +  ~ ~  ~       -"},
		{"takeover in the quiet minutes", "aaa...aaa....**.....", "  +  -  +  ~       -"},
		{"takeover that fails", "aaa...aaa....*a", "  +  -  +  ~  ~"},
		{"takeover that hangs", "aaa...aaa....***********", "  +  -  +  ~   ~        "},
		{"line that never connects", "***", "  +"},
		{"new number", "1112222222", "  +     ~ "},
		{"new cause", "aaabbb", "  + ~ "},
		{"starved for a while", "AAAAa.", "      "},
		{"real fault after starvation", "AAaaa", "   + "},
		{"real fault during starvation", "AAAAAAA", "     + "},
	} {
		var tracker Tracker
		var active []fax.Alarm
		got, count := []byte(strings.Repeat(" ", len(c.surveys))), 0
		for i, r := range c.surveys {
			s := Survey{At: epoch.Add(time.Duration(i) * time.Minute), Starved: r == 'A', Covers: func(fax.AlarmSource) bool { return r != '?' }}
			switch r {
			case '.', '?':
			case '*':
				s.Faults = map[fax.AlarmSource]string{source: connecting}
			default:
				s.Faults = map[fax.AlarmSource]string{source: strings.ToLower(string(r))}
			}
			for _, change := range tracker.Changes(s, active, 2*time.Minute) {
				switch {
				case change.Text == "":
					if active[0].Text != "a" {
						t.Errorf("%s: the alarm ends as %q", c.name, active[0].Text)
					}
					got[i], active = '-', nil
				case active == nil:
					count++
					got[i], active = '+', []fax.Alarm{{AlarmRef: fax.AlarmRef{AlarmSource: change.Source}, Text: change.Text, Count: count}}
				default:
					got[i], active[0].Text = '~', change.Text
				}
			}
		}
		if string(got) != c.want {
			t.Errorf("%s:\nsurveys %q\ngot     %q\nwant    %q", c.name, c.surveys, got, c.want)
		}
	}
}

func summary(faults []Condition) string {
	var all []string
	for _, f := range faults {
		all = append(all, string(f.Kind)+"/"+f.Subject)
	}
	slices.Sort(all)
	return strings.Join(all, " ")
}

func TestFaults(t *testing.T) {
	node := func(change func(*NodeState)) []Condition {
		n := NodeState{Name: "west", Disk: presence.Load{Room: "tight"}, Clock: fax.Clock{Off: 1500}, Certificate: epoch.AddDate(0, 1, 0),
			Lines: []fax.LineState{{Node: "west", Name: "line1", State: "free"}, {Node: "north", Name: "line1", State: "down"}}}
		change(&n)
		return n.Faults(epoch)
	}
	down := func(lines ...fax.LineState) []Condition {
		return node(func(n *NodeState) {
			for _, l := range lines {
				l.Node, l.State, l.Heard = "west", "down", 1
				n.Lines = append(n.Lines, l)
			}
		})
	}
	queues := []ledger.DestinationQueue{
		{Destination: fax.Destination{Name: "idle"}},
		{Destination: fax.Destination{Name: "slow"}, Oldest: &fax.Delivery{Event: fax.Event{At: fax.At(epoch.Add(-time.Minute))}}},
		{Destination: fax.Destination{Name: "dead"}, Oldest: &fax.Delivery{Event: fax.Event{At: fax.At(epoch.Add(-time.Hour))}}},
	}
	for _, c := range []struct {
		name   string
		faults []Condition
		want   string
	}{
		{"healthy", node(func(*NodeState) {}), ""},
		{"channels", down(fax.LineState{Name: "line2.1"}, fax.LineState{Name: "line2.2"}, fax.LineState{Name: "ward.a"}), "line/line2 line/ward.a"},
		{"drained line", down(fax.LineState{Name: "line2", Fault: fax.FaultDrained}), ""},
		{"scarce disk", node(func(n *NodeState) { n.Disk.Room = "scarce" }), "disk/space"},
		{"full disk", node(func(n *NodeState) { n.Disk.Room = presence.NoRoom }), "disk/full disk/space"},
		{"slow clock", node(func(n *NodeState) { n.Clock.Off = -3000 }), "clock/"},
		{"certificate", node(func(n *NodeState) { n.Certificate = epoch.AddDate(0, 0, 3) }), "certificate/node"},
		{"no quorum", node(func(n *NodeState) { n.NoQuorum = true }), "quorum/"},
		{"short queue", QueueFaults(time.Minute, time.Hour), ""},
		{"old queue", QueueFaults(time.Hour, time.Hour), "queue/"},
		{"queue check off", QueueFaults(time.Hour, 0), ""},
		{"webhooks", WebhookFaults(queues, epoch, 15*time.Minute), "webhook/dead"},
		{"webhook check off", WebhookFaults(queues, epoch, 0), ""},
	} {
		if got := summary(c.faults); got != c.want {
			t.Errorf("%s: faults = %q, want %q", c.name, got, c.want)
		}
	}
}

func TestConditions(t *testing.T) {
	var c Conditions
	stalled := ""
	c.Clear(fax.AlarmBackup, "")
	c.Watch(fax.AlarmDisk, "latency", func() string { return stalled })
	c.Raise(fax.AlarmBackup, "", "old")
	c.Raise(fax.AlarmBackup, "", "older")
	if got := c.Current(); !slices.Equal(got, []Condition{{fax.AlarmBackup, "", "older"}}) {
		t.Errorf("after Raise: %v", got)
	}
	c.Clear(fax.AlarmBackup, "")
	stalled = "stalled"
	if got := c.Current(); !slices.Equal(got, []Condition{{fax.AlarmDisk, "latency", "stalled"}}) {
		t.Errorf("after Clear: %v", got)
	}
}

func TestGivenUpEventsNeedNoLimit(t *testing.T) {
	queues := []ledger.DestinationQueue{{Destination: fax.Destination{Name: "crm"}, Failed: 1}, {}}
	if faults := WebhookFaults(queues, time.Now(), 0); len(faults) != 1 || faults[0].Subject != "crm/failed" {
		t.Errorf("got %v", faults)
	}
}
