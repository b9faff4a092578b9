package report

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/link"
	"github.com/faxmesh/faxmesh/cluster/members"
)

// A node without quorum gets only advice that can be followed there.
func TestAdviceWithoutQuorum(t *testing.T) {
	r := Report{Node: "west", Island: true, Members: []Member{
		{Name: "north", State: "away", Role: members.Voter, PeerAddr: "10.0.0.1:7487"}, {Name: "south", State: "away", Role: members.Voter, PeerAddr: "10.0.0.2:7487"},
		{Name: "west", State: "up", Role: members.Voter, Answer: Answer{Answered: true}}}}
	for _, c := range []struct {
		name        string
		north       link.Hindrance
		says, never string
	}{
		{"a fallen link", link.Hindrance{What: link.Silence, Why: "i/o timeout"}, "no answer from north at 10.0.0.1:7487 (i/o timeout), south at 10.0.0.2:7487: check that they are running", "join --fresh"},
		{"removed meanwhile", link.Hindrance{What: link.Refusal}, "faxmeshd join --fresh --data /data --name west --token TOKEN", "recover"},
		{"all machines are new", link.Hindrance{What: link.Stranger, Why: "another key"}, "node west found unexpected nodes at the addresses of its peers: north at 10.0.0.1:7487 (another key)", "recover"},
	} {
		all := append(r.CutOff("/data", func(node string) link.Hindrance {
			if node == "north" {
				return c.north
			}
			return link.Hindrance{}
		}), r.Advice()...)
		got := strings.Join(all, "\n")
		if !strings.Contains(got, c.says) || strings.Contains(got, c.never) || strings.Contains(got, "faxmeshd remove") {
			t.Errorf("%s: %s", c.name, got)
		}
	}
}

func TestDeadLines(t *testing.T) {
	now := time.Date(2026, 12, 14, 17, 0, 0, 0, time.UTC)
	at := func(hours int) fax.Millis { return fax.At(now.Add(-time.Duration(hours) * time.Hour)) }
	got := DeadLines([]fax.LineState{
		{Node: "north", Name: "LINE1", State: "free", Fault: "left over"},
		{Node: "north", Name: "LINE2", State: "down", Fault: "the modem does not answer", Heard: at(8)},
		{Node: "south", Name: "LINE1", State: "down", Fault: "the port hangs", Heard: at(30)},
		{Node: "west", Name: "LINE1", State: "down"},
		{Node: "west", Name: "LINE2", State: "down", Fault: fax.FaultDrained},
	}, now)
	want := []string{
		"line LINE2 of node north is down: the modem does not answer; it last responded at 09:00",
		"line LINE1 of node south is down: the port hangs; it last responded at 2026-12-13 11:00",
		"line LINE1 of node west is down: the modem does not work",
	}
	if !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}

// Both ends name a closed port, and neither advises the removal of the node behind it.
func TestClosedPort(t *testing.T) {
	north := Member{Name: "north", State: "up", Answer: Answer{Answered: true}}
	west := Member{Name: "west", State: "away", PeerAddr: "10.0.0.3:7487", Blocked: true}
	outside := Report{Node: "north", Members: []Member{north, west}}
	got := append(outside.NoTCP(func(string) link.Hindrance { return link.Hindrance{What: link.NoTCP} }), outside.Advice()...)
	if len(got) != 1 || !strings.Contains(got[0], "open TCP port 7487") {
		t.Errorf("north warns %q", got)
	}

	inside := Report{Node: "west", Members: []Member{north, {Name: "south"}, west}}
	inside.CheckPort(func(string) bool { return false })
	inside.CheckPort(func(string) bool { return true })
	const want = "reaches north, but cannot be reached from there at 10.0.0.3:7487"
	if len(inside.Warnings) != 1 || !strings.Contains(inside.Warnings[0], want) {
		t.Errorf("west warns %q", inside.Warnings)
	}
}

// A cluster that gave up voters for a planned stop needs its servers back, not more of them.
func TestAdviceAfterVotersWereReduced(t *testing.T) {
	r := Report{Node: "north", Members: []Member{
		{Name: "north", State: "up", Role: members.Voter},
		{Name: "south", State: "away"},
		{Name: "west", State: "away"},
	}}
	got := strings.Join(r.Advice(), "\n")
	if !strings.Contains(got, "start the nodes that are away") || strings.Contains(got, "with three nodes") {
		t.Errorf("the advice is:\n%s", got)
	}
}
