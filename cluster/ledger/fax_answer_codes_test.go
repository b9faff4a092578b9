package ledger

import (
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// expectAnswer returns the commands that send a job with the code "code-ID". The call ends at 2500.
func expectAnswer(node, id, owner string) []Command {
	s := job(id, owner, 1)
	s.Job.AnswerCode, s.Job.Home, s.Job.Alone = "code-"+id, node, node
	return []Command{s, Assign{Job: id, Attempt: 1, Node: node, Line: "a", At: 2000, Until: 3000},
		Finish{Job: id, Attempt: 1, Node: node, State: fax.Done, Confirmed: 1, At: 2500}}
}

// returned returns the commands that receive and read a fax with the codes of the given jobs.
func returned(f fax.ReceivedFax, jobs ...string) []Command {
	f.Node, f.Fax = "north", fax.Document{Hash: hashOf(3), Pages: 1}
	link := LinkAnswer{Fax: f.ID}
	for _, id := range jobs {
		link.Hashes = append(link.Hashes, HashAnswerCode("code-"+id))
	}
	return []Command{Receive{Fax: f}, link, link}
}

// answered returns the account's notifications of answers, each as FAX>JOB.
func (p *partition) answered(account string) string {
	events, _ := p.Ledger.Events(account, 0, 0)
	var all []string
	for _, e := range events {
		if e.Kind == fax.EventAnswered {
			all = append(all, e.Fax+">"+e.AnswerTo)
		}
	}
	return strings.Join(all, " ")
}

func TestAnswerIsAnnouncedOnceItIsVisible(t *testing.T) {
	p := newPartition(t)
	p.commit(expectAnswer("north", "j", "anna")...)
	p.commit(returned(fax.ReceivedFax{ID: "back", At: 90_000, Assigned: []string{"cora"}}, "j")...)
	if got := p.answered("anna") + p.answered("cora"); got != "" {
		t.Errorf("a hidden answer is announced: %s", got)
	}
	p.commit(AssignFax{ID: "back", Departments: []string{"ward"}}, AssignFax{ID: "back", Accounts: []string{"anna"}})
	if got := p.answered("anna") + p.answered("bert"); got != "back>j" {
		t.Errorf("announced: %q", got)
	}
}

func TestSenderOfAnswer(t *testing.T) {
	late := fax.ReceivedFax{ID: "back", At: 90_000}
	for name, c := range map[string]struct {
		commands []Command
		links    int
		sender   string
	}{
		"answer":              {returned(late, "j"), 1, "anna"},
		"unknown code":        {returned(late, "x"), 0, ""},
		"two faxes":           {append(expectAnswer("north", "k", "anna"), returned(late, "j", "k")...), 2, "anna"},
		"two senders":         {append(expectAnswer("north", "k", "bert"), returned(late, "j", "k")...), 2, ""},
		"own call":            {returned(fax.ReceivedFax{ID: "back", At: 2600}, "j"), 0, ""},
		"own call, ends late": {returned(fax.ReceivedFax{ID: "back", At: 30_000, Called: "0301"}, "j"), 0, ""},
		"own delivery":        {returned(fax.ReceivedFax{ID: "back", At: 90_000, SentAs: "j"}, "j"), 0, ""},
		"leaver":              {append(returned(late, "j"), DropAccount{Name: "anna"}), 1, ""},
		"namesake":            {append([]Command{DropAccount{Name: "anna"}, account("anna", fax.MaySeeAll)}, returned(late, "j")...), 1, ""},
		"deleted":             {append([]Command{DeleteFax{ID: "j"}}, returned(late, "j")...), 0, ""},
		"forwarded": {slices.Concat(returned(fax.ReceivedFax{ID: "first", At: 80_000}, "j"),
			[]Command{Submit{Job: fax.Job{ID: "on", Owner: "bert", Number: "2", Home: "north", Source: fax.Document{Hash: hashOf(3)}, Fax: fax.Document{Hash: hashOf(3), Pages: 1}}}},
			returned(fax.ReceivedFax{ID: "back", At: 90_000, SentAs: "on"}, "j")), 0, ""},
		"forwarded with marks": {slices.Concat(returned(fax.ReceivedFax{ID: "first", At: 80_000}, "j"),
			[]Command{Submit{Job: fax.Job{ID: "on", Owner: "bert", Number: "2", Home: "north", Original: "first", Source: fax.Document{Hash: hashOf(9)}, Fax: fax.Document{Hash: hashOf(9), Pages: 1}}}},
			returned(fax.ReceivedFax{ID: "back", At: 90_000, SentAs: "on"}, "j")), 0, ""},
	} {
		p := newPartition(t)
		p.commit(append(expectAnswer("north", "j", "anna"), c.commands...)...)
		links, sender, err := p.Ledger.Answered("back")
		if len(links) != c.links || sender != c.sender || err != nil || p.answered("anna") != "" {
			t.Errorf("%s: links %+v, sender %q, announced %q, %v", name, links, sender, p.answered("anna"), err)
		}
	}
}

func TestAnswerBeforeItsJobIsMerged(t *testing.T) {
	p := newPartition(t)
	backlog := p.offline("west", expectAnswer("west", "j", "anna")...)
	p.commit(returned(fax.ReceivedFax{ID: "back", At: 90_000, Assigned: []string{"anna"}}, "j")...)
	p.merge("west", backlog)
	if got := p.answered("anna"); got != "back>j" {
		t.Errorf("announced: %q", got)
	}
}

func TestAnswerToAFailedFaxCountsForItsResend(t *testing.T) {
	p := newPartition(t)
	first, again := expectAnswer("north", "j", "anna"), expectAnswer("north", "k", "anna")
	first[2] = Finish{Job: "j", Attempt: 1, Node: "north", State: fax.Undone, At: 2500}
	again[0] = Resend{Of: "j", Submit: again[0].(Submit), Track: true}
	p.commit(slices.Concat(first, again, returned(fax.ReceivedFax{ID: "back", At: 90_000}, "j"))...)
	if links, err := p.Ledger.AnswersTo("k"); len(links) != 1 || err != nil {
		t.Errorf("the resend has the answers %+v, %v", links, err)
	}
}

func TestEachRecipientHasItsOwnCode(t *testing.T) {
	order := SubmitOrder{Submit: job("o", "anna", 1), To: []Leg{{Number: "1"}, {Number: "2"}}}
	order.Submit.Job.AnswerCode = "secret"
	a, _ := order.Alone(0)
	b, _ := order.Alone(1)
	r := fax.Reading{Pages: []fax.PageReading{{Codes: []fax.Code{{Value: a.Job.AnswerCode}, {Value: b.Job.AnswerCode}, {Value: a.Job.AnswerCode}, {Value: "97"}}}}}
	if codes := r.AnswerCodes(); len(codes) != 2 || neededFor(order) != Revision4 {
		t.Errorf("codes %q, level %d", codes, neededFor(order))
	}
}

func TestDeletionLeavesNoAnswerKeys(t *testing.T) {
	deletions := []Command{DeleteFax{ID: "j"}, DeleteFax{ID: "back", Received: true}}
	for range 2 {
		p := newPartition(t)
		p.commit(append(expectAnswer("north", "j", "anna"), returned(fax.ReceivedFax{ID: "back", At: 90_000, Assigned: []string{"anna"}}, "j")...)...)
		if jobs, _ := p.Ledger.JobsExpectingAnswer(JobFilter{In: []string{"ward"}}); len(jobs) != 1 {
			t.Errorf("the department expects answers to %d faxes", len(jobs))
		}
		p.commit(deletions...)
		_ = p.Ledger.view(func(st state) error {
			if keys := newDelta(st, 0).keys(inAnswers, ""); len(keys) > 0 {
				t.Errorf("left over: %q", keys)
			}
			return nil
		})
		slices.Reverse(deletions)
	}
}
