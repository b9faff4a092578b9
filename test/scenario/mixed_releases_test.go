//go:build linux

package scenario

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib"
	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// officeWork administers, faxes a mail and triages a received fax through n.
func (r *rollingFixture) officeWork(t *testing.T, n *node) {
	r.clerks++
	ctx, admin := t.Context(), n.login(t, "admin", adminPassword)
	name, ward := fmt.Sprint("clerk", r.clerks), fmt.Sprint("ward", r.clerks)
	address := name + "@example.com"
	if err := errors.Join(
		admin.AddAccount(ctx, name, clerkPassword, fax.Individual),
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

// useNewFeature sets a full name, which came with release 0.5, through the upgraded node n. That
// must work beside 0.5, and be refused with the names of any nodes that are older.
func (r *rollingFixture) useNewFeature(t *testing.T, n *node) {
	var older []string
	admin := n.login(t, "admin", adminPassword)
	for _, member := range admin.Session().Nodes {
		if member.Knows < ledger.Revision5 {
			older = append(older, member.Name)
		}
	}
	slices.Sort(older)
	err := admin.SetFullName(t.Context(), "admin", "Administrator at "+n.name)
	if (err == nil) != (older == nil) || err != nil && !strings.HasSuffix(err.Error(), "not yet upgraded: "+strings.Join(older, ", ")) {
		t.Errorf("a full name at %s, beside the older nodes %q: %v", n.name, older, err)
	}
}
