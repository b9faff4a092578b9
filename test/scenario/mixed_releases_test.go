//go:build linux

package scenario

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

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
	for _, action := range []fax.Action{fax.ActionAsk, fax.ActionHandOver} { // an older node would ignore the intent
		_, err := clerk.MoveTask(ctx, fax.TaskRequest{Fax: id, Action: action, Accounts: []string{"admin"}})
		if kind := fax.KindOf(err); kind != fax.Unavailable && kind != fax.Unsupported {
			t.Errorf("%s at %s returns %v, want a refusal until all nodes are upgraded", action, n.name, err)
		}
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
// The fax is filed once one of them is upgraded, and the other, which never returns, is removed.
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
	waitUntil(t, "only the lost node is too old", readyTimeout, func() bool {
		status, _ := l.runCommand(t, nil, "faxmeshd", "status", "--data", "west")
		return strings.Contains(status, "too old: south;")
	})
	l.mustRun(t, "faxmeshd", "remove", south.name, "--data", "west")
	admin = west.login(t, "admin", adminPassword)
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
