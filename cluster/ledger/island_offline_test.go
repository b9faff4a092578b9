package ledger

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// partition is a ledger with the accounts anna, bert and cora, the department ward (anna and
// bert), the received fax "in", and anna's draft "d".
type partition struct {
	Ledger *Ledger
	t      *testing.T
	anna   uint64 // creation index
}

func newPartition(t *testing.T) *partition {
	p := &partition{Ledger: fresh(t), t: t}
	p.anna = must(t, p.Ledger, account("anna", fax.Individual)).Index
	p.commit(account("bert", fax.Individual), account("cora", fax.Individual), wardOf("anna", "bert"), arrival("in"), p.save("v0"))
	return p
}

func (p *partition) commit(commands ...Command) {
	p.t.Helper()
	for _, c := range commands {
		must(p.t, p.Ledger, c)
	}
}

// offline executes commands on an island and returns its backlog. The overlay stays open.
func (p *partition) offline(node string, commands ...Command) (backlog [][]byte) {
	p.t.Helper()
	if err := p.Ledger.OpenTail(filepath.Join(p.t.TempDir(), "tail.db"), node, "era"); err != nil {
		p.t.Fatal(err)
	}
	for i, c := range commands {
		r, _, err := p.Ledger.TryOffline(uint64(i+1), c, func(c Command) error {
			data, err := Encode(c)
			backlog = append(backlog, data)
			return err
		})
		if err != nil || r.Err != nil {
			p.t.Fatalf("the island refuses %+v: %v, %v", c, err, r.Err)
		}
	}
	return backlog
}

// merge imports a backlog one command at a time, the smallest batch.
func (p *partition) merge(node string, backlog [][]byte) {
	p.t.Helper()
	if err := p.Ledger.CloseTail(); err != nil {
		p.t.Fatal(err)
	}
	for i := range backlog {
		p.commit(Import{Node: node, Era: "era", First: uint64(i + 1), Commands: backlog[i : i+1], At: 9000})
	}
	p.commit(Ashore{Node: node, Era: "era"})
}

func (p *partition) account(name string) fax.Account {
	a, _, _ := p.Ledger.Account(name)
	return a
}

// state describes the jobs, the received faxes as each account lists them, and anna's drafts.
func (p *partition) state() string {
	var parts []string
	jobs, _ := p.Ledger.Jobs(JobFilter{})
	for _, j := range jobs {
		parts = append(parts, fmt.Sprint(j.Number, " ", j.State, " ", j.Tries))
	}
	for _, name := range []string{"", "anna", "bert", "cora"} {
		page := Page{Trays: []fax.Tray{fax.TrayOpen}}
		faxes, _ := p.Ledger.ReceivedSeen(name, page)
		if name == "" {
			faxes, _ = p.Ledger.ReceivedAll(page)
		}
		for _, f := range faxes {
			parts = append(parts, name+":"+f.ID)
		}
	}
	drafts, _ := p.Ledger.Drafts(p.account("anna"))
	for _, d := range drafts {
		if d.Note != "v0" || d.ID != "d" {
			parts = append(parts, fmt.Sprint("draft ", d.Note, " ", d.ID == "d"))
		}
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

func (p *partition) reports() string {
	conflicts, err := p.Ledger.Conflicts(fax.Account{}, true)
	if err != nil {
		p.t.Fatal(err)
	}
	var parts []string
	for _, c := range conflicts {
		parts = append(parts, strings.TrimSpace(fmt.Sprint(c.Account, " ", c.Action, " ", c.Reason, " ", strings.Join(c.Names, " "))))
	}
	slices.Sort(parts)
	return strings.Join(parts, ", ")
}

func (p *partition) save(note string) Command {
	return PutDraft{Account: "anna", Born: p.anna, Draft: fax.Draft{ID: "d", Note: note}, Node: "north"}
}

func wardOf(members ...string) Command {
	return PutDepartment{Name: "ward", New: true, Edit: fax.DepartmentEdit{Members: members}}
}

func arrival(id string, accounts ...string) Receive {
	return Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: 5, Assigned: accounts, Fax: fax.Document{Hash: hashOf(3), Pages: 1}}}
}

func passTo(accounts ...string) Command {
	return PassFax{AssignFax{ID: "in", Accounts: accounts, By: "anna/token", At: 7}}
}

// request returns anna's submission at a node. The island west reserves it.
func request(node, id, number string) Submit {
	c := job(id, "anna", 1)
	c.Job.Home, c.Job.Number, c.Request = node, number, &Request{Digest: number}
	if node != "north" {
		c.Job.Alone = node
	}
	return c
}

func call(node, id string, end fax.State) []Command {
	finish := Finish{Job: id, Attempt: 1, Node: node, State: end, At: 2002}
	if end == fax.Done {
		finish.Confirmed = 1
	}
	return []Command{Assign{Job: id, Attempt: 1, Node: node, Line: "1", At: 2000, Until: 3000},
		Progress{Job: id, Attempt: 1, Node: node, State: fax.Dialing, At: 2001, Until: 3001}, finish}
}

// steps flattens commands and lists of commands.
func steps(parts ...any) (commands []Command) {
	for _, part := range parts {
		if list, ok := part.([]Command); ok {
			commands = append(commands, list...)
		} else {
			commands = append(commands, part.(Command))
		}
	}
	return commands
}

func TestMerge(t *testing.T) {
	p := newPartition(t) // for commands that hold anna's creation index, which is always the same
	replace := func(name string) []Command { return steps(DropAccount{Name: name}, account(name, fax.Individual)) }
	move := func(action fax.Action, ids ...string) MoveFaxes {
		return MoveFaxes{Faxes: ids, Action: action, Account: "anna", By: "anna", Departments: true}
	}
	discard := MoveFaxes{Faxes: []string{"in"}, Action: fax.ActionTrash, Account: "anna", By: "anna", Everybody: true}
	withdraw := func(names ...string) Command { return WithdrawFax{ID: "in", Accounts: names, By: "anna"} }
	claim := func(name string) Command {
		return ClaimFax{TakeFax{AssignFax{ID: "in", Accounts: []string{name}, By: name}}}
	}
	leg := func(node string, i int, number string) Submit {
		c := request(node, fax.JobID("d", i), number)
		c.Job.Order, c.Request.Digest = &fax.Joined{Order: "d", Of: 2}, node
		return c
	}
	toWard, dropDraft := AssignFax{ID: "in", Departments: []string{"ward"}, By: "anna"}, DropDraft{"anna", p.anna, "d"}
	erase, cancel := DeleteFax{ID: "in", Received: true}, Direct{Job: "d", State: fax.Cancelled, By: "anna"}
	deliver := Deliver{Job: "d", To: "2", Node: "west", At: 6, Fax: arrival("inside", "cora").Fax}
	retry, forwarded := request("west", "d", "2"), arrival("new")
	retry.Job.Alone = ""
	forwarded.Fax.Forwards = []fax.Forward{{Account: "bert", Number: "3"}}

	for _, test := range []struct {
		name                     string
		before, island, majority []Command
		state, reports           string
	}{
		{"no conflict", nil, steps(request("west", "j", "2"), call("west", "j", fax.Done), passTo("bert"), p.save("v1"), arrival("new", "nobody")), nil,
			"2 sent 1, :in, :new, bert:in, draft v1 true", ""},
		{"two requests under one ID", nil, steps(request("west", "d", "2"), call("west", "d", fax.Done)), steps(request("north", "d", "1")),
			"1 queued 0, 2 sent 1, :in", "anna send kept-both"},
		{"later commands follow the renamed job", nil, steps(request("west", "d", "2"), cancel, move(fax.ActionTrash, "d")), steps(request("north", "d", "1"), call("north", "d", fax.Undone)),
			"1 failed 1, :in", "anna send kept-both"},
		{"two orders under one ID", nil, steps(leg("west", 0, "3"), leg("west", 1, "4"), call("west", "dx002", fax.Done)), steps(leg("north", 0, "1"), leg("north", 1, "2")),
			"1 queued 0, 2 queued 0, 3 queued 0, 4 sent 1, :in", "anna send kept-both, anna send kept-both"},
		{"an order and a job under one ID", nil, steps(leg("west", 0, "3")), steps(request("north", "d", "1")),
			"1 queued 0, 3 queued 0, :in", "anna send kept-both"},
		{"the ID of a deleted job", nil, steps(request("west", "d", "2")), steps(request("north", "d", "1"), cancel, DeleteFax{ID: "d"}),
			"2 queued 0, :in", "anna send kept-both"},
		{"a request that the island did not store", steps(request("north", "d", "1")), steps(retry), nil, "1 queued 0, :in", ""},
		{"twins are one job", nil, steps(request("west", "d", "2"), call("west", "d", fax.Done)), steps(request("north", "d", "2")), "2 sent 1, :in", ""},
		{"a twin with a new number", nil, steps(request("west", "d", "2"), call("west", "d", fax.Done)), steps(request("north", "d", "2"), ChangeJob{Job: "d", Number: &Goal{Number: "1", To: "1"}}),
			"1 queued 0, 2 sent 1, :in", "anna send kept-both"},
		{"a twin is not sent again", nil, steps(request("west", "d", "2"), call("west", "d", fax.Done)), steps(request("north", "d", "2"), call("north", "d", fax.Queued)),
			"2 held 1, :in", "anna send also-sent"},
		{"a cancelled twin", nil, steps(request("west", "d", "2")), steps(request("north", "d", "2"), cancel), "2 cancelled 0, :in", "anna send changed"},
		{"cancelling a twin that was sent", nil, steps(request("west", "d", "2"), cancel), steps(request("north", "d", "2"), call("north", "d", fax.Done)),
			"2 sent 1, :in", "anna cancel changed"},
		{"a delivered twin", nil, steps(request("west", "d", "2"), deliver), steps(request("north", "d", "2"), Direct{Job: "d", State: fax.Held}),
			"2 held 0, :in, :inside, cora:inside", "anna send also-sent"},
		{"the sender of an unreserved job is replaced", nil, steps(retry), replace("anna"), "2 held 0, :in", "anna send account-removed"},
		{"the sender of a sent job is replaced", nil, steps(request("west", "j", "2"), call("west", "j", fax.Done)), replace("anna"), "2 sent 1, :in", "anna send account-removed"},
		{"the sender leaves during the call", steps(request("north", "j", "2"), call("west", "j", fax.Done)[:2]), call("west", "j", fax.Done)[2:],
			steps(Offboard{Name: "anna", Plan: fax.Offboarding{Successor: "bert"}}), "2 sent 1, :in", ""},

		{"a recipient is replaced", nil, steps(passTo("bert", "cora")), replace("bert"), ":in, cora:in", "anna assign recipient-removed bert"},
		{"a department is replaced", nil, steps(toWard), steps(DropDepartment{Name: "ward"}, wardOf("cora")), ":in", "anna assign recipient-removed @ward"},
		{"the recipient of a new fax is replaced", nil, steps(arrival("new", "bert")), replace("bert"), ":in, :new", "receive recipient-removed bert"},
		{"the forwarding account is replaced", nil, steps(forwarded), replace("bert"), ":in, :new", "forward account-removed bert"},
		{"discarding spares a new assignment", steps(passTo("anna")), steps(discard), steps(passTo("bert")), ":in, bert:in", "anna trash changed"},
		{"discarding spares a reopened fax", steps(passTo("anna"), move(fax.ActionDone, "in")), steps(discard), steps(move(fax.ActionReopen, "in")), ":in, anna:in", "anna trash changed"},
		{"closing on both sides", steps(toWard), steps(move(fax.ActionTrash, "in")), steps(move(fax.ActionDone, "in")), ":in", ""},
		{"closing by a leaver", steps(toWard), steps(move(fax.ActionDone, "in")), replace("anna"), ":in", ""},
		{"an assignment survives the other side's trash", steps(passTo("bert")), steps(passTo("bert", "cora")), steps(discard), "bert:in, cora:in", ""},
		{"withdrawing what remains", steps(passTo("bert", "cora")), steps(withdraw("bert", "cora")), steps(withdraw("bert")), ":in", ""},
		{"withdrawing spares a renewed assignment", steps(AssignFax{ID: "in", Accounts: []string{"bert"}}), steps(withdraw("bert")), steps(withdraw("bert"), passTo("bert")),
			":in, bert:in", "anna withdraw changed"},
		{"a fax left with nobody is reopened", steps(passTo("bert", "cora"), MoveFaxes{Faxes: []string{"in"}, Action: fax.ActionDone, Cluster: true}),
			steps(withdraw("bert")), steps(withdraw("cora")), ":in", ""},
		{"two takers", nil, steps(claim("bert")), steps(claim("cora")), ":in, bert:in, cora:in", "bert take taken cora, cora take taken bert"},
		{"a deleted fax", steps(arrival("new", "anna")),
			steps(
				passTo("bert"),
				CommentFax{Fax: "in", Account: "anna", Comment: fax.Comment{ID: "c", Text: "x"}},
				MarkFax{Faxes: []string{"in", "new"}, Account: "anna", Born: p.anna, Seen: true},
				move(fax.ActionDone, "in", "new"),
			),
			steps(erase), ":new", "anna assign deleted, anna comment deleted, anna done deleted, anna read deleted"},

		{"a draft edited on both sides", nil, steps(p.save("w1"), p.save("w2")), steps(p.save("n")), ":in, draft n true, draft w2 false", "anna save-draft kept-both"},
		{"a draft edited and discarded", nil, steps(p.save("w")), steps(dropDraft), ":in, draft w true", ""},
		{"a draft discarded and edited", nil, steps(dropDraft), steps(p.save("n")), ":in, draft n true", "anna discard-draft changed"},
		{"a draft edited and sent", nil, steps(p.save("w")), steps(request("north", "d", "1"), dropDraft), "1 queued 0, :in, draft w false", "anna save-draft kept-both"},
		{"a draft sent and edited", nil, steps(p.save("w"), request("west", "d", "2"), dropDraft), steps(p.save("n")), "2 queued 0, :in, draft n false", "anna discard-draft kept-both"},
	} {
		t.Run(test.name, func(t *testing.T) {
			p := newPartition(t)
			p.commit(test.before...)
			backlog := p.offline("west", test.island...)
			p.commit(test.majority...)
			if err := p.Ledger.Rebase(1, backlog, 0); err != nil {
				t.Fatal(err)
			}
			preview := p.state()
			p.merge("west", backlog)
			if got := p.state(); got != test.state || preview != got {
				t.Errorf("the state is %q, and was %q on the island; want %q", got, preview, test.state)
			}
			if got := p.reports(); got != test.reports {
				t.Errorf("the conflicts are %q, want %q", got, test.reports)
			}
		})
	}
}

// The island may dial a reserved job until the end of the merge, which holds it.
func TestMergeHoldsFaxesOfLeavers(t *testing.T) {
	for name, test := range map[string]struct {
		owner          string
		calls          []Command
		majority       Command
		state, reports string
	}{
		"removed":             {"anna", nil, DropAccount{Name: "anna"}, "2 held 0, :in", "anna send account-removed"},
		"blocked":             {"anna", nil, BlockAccount{Name: "anna", Blocked: true}, "2 held 0, :in", "anna send account-removed"},
		"waiting for a retry": {"anna", call("west", "j", fax.Queued), DropAccount{Name: "anna"}, "2 held 1, :in", "anna send account-removed"},
		"another account":     {"anna", nil, DropAccount{Name: "bert"}, "2 queued 0, :in", ""},
		"a visitor":           {"guest", nil, DropAccount{Name: "guest"}, "2 queued 0, :in", "guest send account-removed"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPartition(t)
			p.commit(visit("s1", "guest"))
			c := request("west", "j", "2")
			c.Job.Owner = test.owner
			backlog := p.offline("west", steps(c, test.calls)...)
			p.commit(test.majority)
			p.merge("west", backlog)
			if state, reports := p.state(), p.reports(); state != test.state || reports != test.reports {
				t.Errorf("the state is %q with the conflicts %q; want %q with %q", state, reports, test.state, test.reports)
			}
		})
	}
}

func TestWithdrawFromNamesakeDepartment(t *testing.T) {
	p := newPartition(t)
	toWard := AssignFax{ID: "in", Departments: []string{"ward"}, By: "anna"}
	p.commit(toWard, DropDepartment{Name: "ward"}, wardOf("cora"), toWard)
	isListed := func() (listed bool) {
		err := p.Ledger.view(func(st state) error {
			d := newDelta(st, 0)
			listed = load[receivedRecord](d, inReceived, "in").isIn(load[departmentRecord](d, inDepartments, "ward"))
			return d.fault
		})
		if err != nil {
			t.Fatal(err)
		}
		return listed
	}
	before := isListed()
	p.commit(WithdrawFax{ID: "in", Departments: []string{"ward"}, By: "anna", Reopen: true})
	if after := isListed(); !before || after {
		t.Errorf("the new department has the fax: %v before the withdrawal, %v after it", before, after)
	}
}

func TestMergeOfTwoIslands(t *testing.T) {
	p := newPartition(t)
	backlogs := map[string][][]byte{}
	for node, number := range map[string]string{"west": "2", "east": "3"} {
		backlogs[node] = p.offline(node, steps(request(node, "d", number), call(node, "d", fax.Done))...)
	}
	p.commit(request("north", "d", "1"))
	p.merge("west", backlogs["west"])
	p.merge("east", backlogs["east"])
	if got, want := p.state(), "1 queued 0, 2 sent 1, 3 sent 1, :in"; got != want {
		t.Errorf("the state is %q, want %q", got, want)
	}
}

func TestSecondClaimantIsAClaimant(t *testing.T) {
	p := newPartition(t)
	backlog := p.offline("west", ClaimFax{TakeFax{AssignFax{ID: "in", Accounts: []string{"bert"}, By: "bert"}}})
	p.commit(passTo("cora"))
	p.merge("west", backlog)
	for name, want := range map[string]bool{"bert": true, "cora": false} {
		if got, err := p.Ledger.Claimed("in", name); got != want || err != nil {
			t.Errorf("Claimed by %s = %v, %v", name, got, err)
		}
	}
}

func TestCallCollides(t *testing.T) {
	p := newPartition(t)
	check := func(when string, want bool) {
		t.Helper()
		if got, err := p.Ledger.CallCollides(); got != want || err != nil {
			t.Errorf("%s: %v, %v", when, got, err)
		}
	}
	calling := call("west", "d", fax.Done)
	backlog := p.offline("west", steps(request("west", "d", "2"), calling[:2])...)
	check("while the ID is free", false)
	p.commit(request("north", "d", "1"))
	check("before the import", true)
	p.commit(Import{Node: "west", Era: "era", First: 1, Commands: backlog})
	check("after the import", true)
	if _, _, err := p.Ledger.Try(4, calling[2], func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	check("after the call", false)
}

func TestConflictIsReportedAndDismissed(t *testing.T) {
	p := newPartition(t)
	backlog := p.offline("west", passTo("bert", "cora"))
	p.commit(DropAccount{Name: "bert"})
	p.merge("west", backlog)
	entries, _ := p.Ledger.Activity(0, 100)
	if !slices.ContainsFunc(entries, func(a fax.Activity) bool {
		return a.What == "merge-conflict" && a.Who == "anna/token" && a.Object == "in" && a.Detail == "assign: recipient-removed (bert)"
	}) {
		t.Errorf("the activity record lacks the conflict: %+v", entries)
	}
	if got := kinds(t, p.Ledger, "anna"); !strings.Contains(got, "conflict") {
		t.Errorf("the author's events are %q", got)
	}
	count := func(name string, everybody bool) int {
		conflicts, _ := p.Ledger.Conflicts(p.account(name), everybody)
		return len(conflicts)
	}
	own, _ := p.Ledger.Conflicts(p.account("anna"), false)
	if len(own) != 1 || count("cora", false) != 0 || count("cora", true) != 1 {
		t.Fatalf("the author has %+v, and another account %d", own, count("cora", false))
	}
	refused(t, p.Ledger, fax.NotFound, DismissConflict{ID: own[0].ID, Account: "cora"})
	p.commit(DismissConflict{ID: own[0].ID, Account: "cora", Anybody: true})
	if count("cora", true) != 0 || count("anna", false) != 1 {
		t.Error("an administrator's dismissal must leave the conflict to its author only")
	}
	p.commit(DismissConflict{ID: own[0].ID, Account: "anna"})
	if count("anna", true) != 0 {
		t.Error("the author cannot dismiss the conflict")
	}
}

// The wrapper is valid only in an import.
func TestOfflineNeedsImport(t *testing.T) {
	p := newPartition(t)
	wrapped, _ := Decode(p.offline("west", passTo("bert"))[0])
	refused(t, p.Ledger, fax.Invalid, wrapped)
}

// A command that becomes importable must be described by actionOf, or be listed here.
func TestEveryImportableCommandHasAnAction(t *testing.T) {
	bookkeeping := []Command{Assign{}, Progress{}, Finish{}, Expire{}, PutProof{}, Learn{}, LearnTrunk{}, EndLeaves{}, Note{},
		NoteListing{}, EndSession{}, LeaveSeat{}, UseAPIToken{}, Printed{}, SetAlarm{}, Enqueue{}, SettleDelivery{}, NoteSignOn{},
		EndAccess{}, HoldInDoubt{}, ConfirmNumber{}, DismissReminder{}}
	namedByField := []Command{Direct{}, MoveFaxes{}, DirectOrder{}}
	for _, c := range emptyCommands() {
		listed := slices.ContainsFunc(slices.Concat(bookkeeping, namedByField), func(b Command) bool { return commandNumber(b) == commandNumber(c) })
		if Importable(c) && !listed && actionOf(c).name == "" {
			t.Errorf("the refusal of an imported %T would be reported to nobody", c)
		}
	}
}

func TestMergeDropsActionsOfFormerMember(t *testing.T) {
	for _, test := range []struct {
		action         Command
		state, reports string
	}{
		{TransferFax{ID: "in", From: "ward", To: "lab", By: "anna"}, "ward", "anna assign account-removed"},
		{TransferFax{ID: "in", From: "ward", To: "lab", By: "bert"}, "lab", ""},
		{TransferFax{ID: "in", From: "ward", To: "lab", By: "cora"}, "lab", ""}, // never a member
		{ClaimFax{TakeFax{AssignFax{ID: "in", Accounts: []string{"anna"}, By: "anna"}}}, "ward", "anna take account-removed"},
	} {
		p := newPartition(t)
		p.commit(EndLeaves{}) // see usesRevision6
		p.commit(PutDepartment{Name: "lab", New: true}, AssignFax{ID: "in", Departments: []string{"ward"}})
		backlog := p.offline("west", test.action)
		p.commit(PutDepartment{Name: "ward", Edit: fax.DepartmentEdit{Out: []string{"anna"}}})
		p.merge("west", backlog)
		f, err := p.Ledger.Received("in")
		if state := list(slices.Concat(f.Departments, f.Assigned)); err != nil || state != test.state || p.reports() != test.reports {
			t.Errorf("%+v: the fax is with %s (%v), and the conflicts are %q", test, state, err, p.reports())
		}
	}
}
