//go:build linux

package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// previousRelease returns the faxmeshd of the previous release, or skips the test.
func previousRelease(t *testing.T) string {
	ground.Long(t)
	program := os.Getenv("FAXMESH_PREVIOUS")
	if program == "" {
		t.Skip("needs FAXMESH_PREVIOUS, the faxmeshd of the previous release")
	}
	return program
}

// TestNonVotersUpgradeTogether upgrades three followers at the same time, during their
// calls. They have all the sending lines. The voters must refuse nothing, and every page must arrive once.
func TestNonVotersUpgradeTogether(t *testing.T) {
	t.Parallel()
	previous, l := previousRelease(t), newLab(t)
	l.env = []string{"NCFX_TELEPHONE_CALLOWNNUMBERS=1", "NCFX_WEB_PORT=0", "NCFX_READING_TESSERACT=off"}
	l.exchange(t, lineSpeed, "--block", "040=0400,0401,0402")
	r := &rollingFixture{lab: l}
	for i, name := range []string{"north", "south", "west"} {
		r.add(t, previous, name, []string{fmt.Sprint("040", i)}, "NCFX_LINE1_USE=RECEIVE", "NCFX_LINE1_STATIONID=0400")
	}
	r.awaitVoters(t, "north", "south", "west")
	r.redialSoon(t)
	const noVote = "NCFX_NODE_VOTE=0" // on a busy machine, the roles would otherwise follow the measured links
	for i, name := range []string{"ashby", "bray", "cole"} {
		r.add(t, previous, name, []string{fmt.Sprint("030", i)}, noVote)
	}
	voters, others := r.nodes[:3], r.nodes[3:]
	r.awaitVoters(t, "north", "south", "west")

	var load quorumTraffic
	endLoad, text := load.start(t, voters[1].login(t, "admin", adminPassword)), letter()
	submitAt := func(nodes []*node) {
		for i, n := range nodes {
			order := fax.Order{Number: fmt.Sprint("040", i), Title: "letter.txt", Key: fmt.Sprint("letter-", len(r.jobs))}
			j := must(n.login(t, "admin", adminPassword).Submit(t.Context(), order, bytes.NewReader(text), int64(len(text)), nil))(t)
			r.jobs = append(r.jobs, j.ID)
		}
	}
	submitAt(others)
	others[0].proc.output.await(t, 0, " page=1 ", sendTimeout)
	log := stopTogether(t, others...)
	if cutCall(log) || !strings.Contains(log, "waiting for the calls in progress") {
		t.Errorf("want stops that wait for calls, and cut none:\n%s", log)
	}
	submitAt(voters)
	load.await(t)
	for _, n := range others {
		n.launch(t, filepath.Join(binDir, "faxmeshd"), noVote)
	}
	for _, n := range others {
		n.awaitReady(t)
	}
	load.await(t)
	endLoad()

	// On a busy machine, a call may miss a modem timer. Its retry repeats the unconfirmed page.
	repeated, broken := r.expectAllDelivered(t), -len(r.jobs)
	admin := voters[0].login(t, "admin", adminPassword)
	for _, id := range r.jobs {
		broken += must(admin.Job(t.Context(), id))(t).Last.Number
	}
	if repeated > broken {
		t.Errorf("%d pages arrived twice, after %d broken calls", repeated, broken)
	}
	r.awaitVoters(t, "north", "south", "west")
	r.expectSameState(t)
}

// TestVotePassesBetweenReleases stops the only voter of two servers: first one of the previous release
// beside an upgraded stand-by, and then the reverse. The stand-by must refuse nothing.
func TestVotePassesBetweenReleases(t *testing.T) {
	t.Parallel()
	previous, r := previousRelease(t), &rollingFixture{lab: newLab(t)}
	old, upgraded := r.add(t, previous, "north", nil), r.add(t, previous, "south", nil)
	upgraded.proc.stop(t)
	upgraded.run(t)
	var load quorumTraffic
	pass := func(voter, standby *node) {
		r.lab.awaitStandby(t)
		admin := standby.login(t, "admin", adminPassword)
		votes := func(s fax.NodeStatus) bool { return s.Node.Name == standby.name && s.Voter }
		if slices.ContainsFunc(must(admin.Cluster(t.Context()))(t), votes) {
			t.Fatalf("%s votes before %s stops", standby.name, voter.name)
		}
		defer load.start(t, admin)()
		load.await(t)
		voter.proc.stop(t)
		load.await(t)
	}
	pass(old, upgraded)
	old.launch(t, previous)
	old.awaitReady(t)
	pass(upgraded, old)
}

// awaitVoters waits until all nodes are up, and exactly the named ones vote. The names must be sorted.
func (r *rollingFixture) awaitVoters(t *testing.T, want ...string) {
	admin := r.nodes[0].login(t, "admin", adminPassword)
	waitUntil(t, fmt.Sprint("all are up, and the voters are ", want), readyTimeout, func() bool {
		var voters []string
		up := 0
		for _, s := range must(admin.Cluster(t.Context()))(t) {
			if s.Alive {
				up++
			}
			if s.Voter {
				voters = append(voters, s.Node.Name)
			}
		}
		slices.Sort(voters)
		return up == len(r.nodes) && slices.Equal(voters, want)
	})
}

// officeWork administers, faxes a mail and triages a received fax through n.
func (r *rollingFixture) officeWork(t *testing.T, n *node) {
	r.clerks++
	ctx, admin := t.Context(), n.login(t, "admin", adminPassword)
	name, ward := fmt.Sprint("clerk", r.clerks), fmt.Sprint("ward", r.clerks)
	address := name + "@example.com"
	if err := errors.Join(
		admin.AddAccount(ctx, name, clerkPassword, fax.Individual),
		admin.SetFullName(ctx, name, "Clerk at "+n.name),
		admin.AddDepartment(ctx, ward, fax.DepartmentEdit{Members: []string{name}}),
		admin.PutMailAccount(ctx, fax.MailAccount{Account: name, Address: address}),
		admin.PutRoutingRule(ctx, fax.RoutingRule{Name: "archive", Mail: []string{archiveAddress}, Accounts: []string{"admin"}}),
		admin.SetClusterSetting(ctx, "redial-cut", fmt.Sprint(10+r.clerks, "s")),
	); err != nil {
		t.Fatalf("administration at %s: %v", n.name, err)
	}
	r.expectSameState(t) // any node may fetch the mail, and must have the sender by then

	clerk, mailed := n.login(t, name, clerkPassword), r.peers.count("mail")
	r.peers.deliverToMailbox(t, []string{"0400@fax.example.com"},
		fmt.Sprintf("From: %s\r\nTo: 0400@fax.example.com\r\nMessage-ID: <%[1]s>\r\nSubject: Rota\r\n\r\nThe rota.\r\n", address))
	var jobs []fax.Job
	var inbox []fax.ReceivedFax
	waitUntil(t, "the mail is queued, and a received fax is mailed", sendTimeout, func() bool {
		jobs, inbox = must(clerk.Jobs(ctx, fax.JobFilter{}))(t), must(admin.Inbox(ctx, 0))(t)
		return len(jobs) == 1 && len(inbox) > 0 && r.peers.count("mail") > mailed
	})
	r.jobs = append(r.jobs, jobs[0].ID)

	id := inbox[0].ID
	if err := errors.Join(admin.AssignTo(ctx, id, []string{name}, []string{ward}), clerk.Comment(ctx, id, "seen"), clerk.SetTitle(ctx, id, name)); err != nil {
		t.Fatalf("triage at %s: %v", n.name, err)
	}
	everything := fax.MailAccount{Account: "admin", Address: "it@example.com", Notify: []string{fax.MailAllReceived}}
	if err := admin.PutMailAccount(ctx, everything); err == nil { // an older node would refuse what the others store
		t.Errorf("%s accepts the topic all-received before all nodes are upgraded", n.name)
	}
	for _, action := range []fax.Action{fax.ActionDone, fax.ActionReopen} {
		if result := must(clerk.Triage(ctx, action, []string{id}))(t); !result[0].Changed {
			t.Errorf("%s at %s: %+v", action, n.name, result)
		}
	}
}

// expectSameState waits until all nodes have the same activity chain, accounts, departments, rules
// and received faxes.
func (r *rollingFixture) expectSameState(t *testing.T) {
	var clients []*clientlib.Client
	for _, n := range r.nodes {
		clients = append(clients, n.login(t, "admin", adminPassword))
	}
	states, ctx := make([]string, len(clients)), t.Context()
	defer func() {
		if t.Failed() {
			t.Log(strings.Join(states, "\n"))
		}
	}()
	waitUntil(t, "all nodes have the same state", sendTimeout, func() bool {
		for i, c := range clients {
			states[i] = string(must(json.Marshal([]any{must(c.Activity(ctx, 0, 1000))(t), must(c.Accounts(ctx))(t), must(c.Departments(ctx))(t),
				must(c.MailAccounts(ctx))(t), must(c.RoutingRules(ctx))(t), must(c.Inbox(ctx, 0))(t)}))(t))
		}
		return !slices.ContainsFunc(states, func(s string) bool { return s != states[0] })
	})
}

// expectJoinRefused checks that a node of the previous release cannot join the upgraded cluster.
func (r *rollingFixture) expectJoinRefused(t *testing.T, previous string) {
	via := r.nodes[0]
	args := append([]string{"join", via.clusterAddr, "--token-file", "token"}, via.lab.newNode("late", len(r.nodes)).flags(nil)...)
	join := exec.Command(previous, args...)
	join.Dir = via.lab.dir
	if out, err := join.CombinedOutput(); err == nil || !strings.Contains(string(out), "node late runs an older release") {
		t.Errorf("the previous release joins: %v; want a refusal that names it:\n%s", err, out)
	}
}

// TestNodeTooOld upgrades one node of a cluster that has skipped a release; FAXMESH_TOO_OLD names
// its faxmeshd. That node refuses changes and names the others, but keeps the fax that it receives.
// The fax is filed once one of them is upgraded and the other is stopped. That one never returns, and is removed.
func TestNodeTooOld(t *testing.T) {
	t.Parallel()
	ground.Long(t, "TestLostMemberBelowFloor of package cluster")
	tooOld := os.Getenv("FAXMESH_TOO_OLD")
	if tooOld == "" {
		t.Skip("needs FAXMESH_TOO_OLD, the faxmeshd of the release before the previous one")
	}
	r, ctx := newRollingFixture(t, tooOld), t.Context()
	north, south, west, l := r.nodes[0], r.nodes[1], r.nodes[2], r.nodes[0].lab
	waitUntil(t, "all nodes vote", readyTimeout, func() bool {
		return strings.Count(l.mustRun(t, "faxmeshd", "status", "--data", "north"), " voter ") == 2
	})
	west.proc.stop(t)
	west.run(t)
	admin := west.login(t, "admin", adminPassword)
	change := func() error { return admin.SetFullName(ctx, "admin", "Administrator") }
	expectError(t, "a change beside two old nodes", change(), fax.Unavailable, "too old: north, south")

	caller := l.newNode("caller", len(r.nodes)) // another organisation
	l.mustRun(t, "faxmeshd", append([]string{"init", "--password-file", "admin.pw"}, caller.flags([]string{"0501", "0502"})...)...)
	caller.run(t)
	sender, text := caller.login(t, "admin", adminPassword), letter()
	j := must(sender.Submit(ctx, fax.Order{Number: "0402"}, bytes.NewReader(text), int64(len(text)), nil))(t)
	west.proc.output.await(t, 0, "cannot deliver a received fax from the spool", sendTimeout)
	waitUntil(t, "an alarm names the old nodes and counts the fax", sendTimeout, func() bool {
		return slices.ContainsFunc(must(admin.Alarms(ctx))(t), func(a fax.Alarm) bool {
			return a.Kind == fax.AlarmRelease && strings.Contains(a.Text, "too old: north, south") && strings.HasSuffix(a.Text, "its disk: 1")
		})
	})
	offersLine := func() bool {
		return slices.ContainsFunc(must(admin.Cluster(ctx))(t), func(n fax.NodeStatus) bool {
			return n.Node.Name == west.name && slices.ContainsFunc(n.Lines, func(l fax.LineState) bool { return l.State == "free" })
		})
	}
	if offersLine() {
		t.Error("west offers the leader a line on which it will not dial")
	}

	west.proc.kill()
	north.proc.stop(t)
	south.proc.stop(t)
	north.run(t)
	west.run(t)
	admin = west.login(t, "admin", adminPassword)
	waitUntil(t, "the stopped node does not hold the others up", readyTimeout, func() bool { return change() == nil })
	l.mustRun(t, "faxmeshd", "remove", south.name, "--data", "west")
	if err := change(); err != nil {
		t.Errorf("a change after the removal: %v", err)
	}
	waitUntil(t, "west offers its line again", requestTimeout, offersLine)
	var inbox []fax.ReceivedFax
	waitUntil(t, "the fax is filed", sendTimeout, func() bool {
		inbox = must(admin.Inbox(ctx, 0))(t)
		return len(inbox) > 0
	})
	if len(inbox) != 1 || inbox[0].Fax.Pages != j.Fax.Pages {
		t.Errorf("the inbox has %+v, want one fax of %d pages", inbox, j.Fax.Pages)
	}
}
