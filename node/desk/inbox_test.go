package desk

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

const oneDay = fax.Millis(24 * time.Hour / time.Millisecond)

// staff are the accounts of a clinic. Only clerk and other are members of the ward.
var staff = []string{"clerk", "other", "doctor", "locum", "reader"}

// newClinic is newWard with the accounts doctor and locum, which have the default rights.
func newClinic(t *testing.T) ward { return newClinicAt(t, ledger.Newest) }

// newClinicAt is newClinic with the rules of a release.
func newClinicAt(t *testing.T, level int) ward {
	w := openWard(t, level <= ledger.Revision7)
	d := w.visits["admin"].desk
	for _, name := range []string{"doctor", "locum"} {
		_, hash, err := w.ledger.Account("clerk")
		w.succeed(err)
		w.must(ledger.AddAccount{Account: fax.Account{Name: name, Rights: fax.Individual}, Hash: hash, Node: "north"})
		w.visits[name] = d.VisitOf(login(t, d, name))
	}
	w.must(ledger.FinishUpgrade{At: now(), Level: level})
	return w
}

// inbox returns the inbox of an account, and checks its count.
func (w ward) inbox(account string) []fax.Item {
	w.t.Helper()
	items, err := w.visits[account].SearchFaxes(w.t.Context(), fax.Query{ToDo: true, Tasks: true, Details: true})
	w.succeed(err)
	n, err := w.visits[account].CountInbox(w.t.Context())
	w.succeed(err)
	unseen := len(w.find(account, fax.Query{ToDo: true, Tasks: true, Unseen: true}))
	if n.Total != len(items) || n.Unseen != unseen {
		w.t.Errorf("%s has the count %+v, but %d items, %d of them unread", account, n, len(items), unseen)
	}
	return items
}

// turns describes in whose inbox a received fax is. A star marks it as unread, and a plus stands for a draft.
func (w ward) turns(id string) string {
	w.t.Helper()
	var all []string
	for _, account := range staff {
		if _, err := w.visits[account].CountInbox(w.t.Context()); err != nil { // blocked
			continue
		}
		for _, item := range w.inbox(account) {
			if item.Place().ID != id {
				continue
			}
			text := fmt.Sprint(account, ":", item.Turn.Reason)
			if item.Received.Unseen {
				text += "*"
			}
			if item.Details.Draft != nil {
				text += "+"
			}
			all = append(all, text)
		}
	}
	return strings.Join(all, " ")
}

// play performs a step such as "clerk hand doctor" on a received fax.
func (w ward) play(id, step string) error {
	time.Sleep(time.Second)
	words, ctx := strings.Fields(step), w.t.Context()
	v := w.visits[words[0]]
	switch words[1] {
	case "hand":
		return v.AssignTo(ctx, id, words[2:], nil)
	case "prepare":
		w.succeed(v.SaveDraft(ctx, fax.Draft{ID: "form", Fields: []fax.DraftField{{Name: "original", Value: id}}}))
		return v.HandOver(ctx, "form", words[2], "")
	case "comment":
		return v.Comment(ctx, id, fmt.Sprint("c", int64(now())), "Call her today")
	case "away":
		return v.SetDeputy(ctx, fax.Deputy{Account: words[2], From: 1, Until: now() + oneDay})
	case "back":
		return v.SetDeputy(ctx, fax.Deputy{})
	case "blocked":
		return w.visits["admin"].BlockAccount(ctx, words[0], true)
	case "reply":
		page := upload(w.t, v.desk, v.Session(), "PAGE")
		_, err := v.SubmitTold(ctx, fax.Order{ID: "form", Number: "0305550199", InReplyTo: id, Upload: page}, nil)
		return errors.Join(err, v.DiscardDraft(ctx, "form"))
	case "stops":
		_, err := v.Direct(ctx, "form", fax.Cancelled)
		return err
	case "fails":
		w.must(ledger.Assign{Job: "form", Attempt: 1, Node: "north", Line: "1", At: now(), Until: now() + 100})
		w.must(ledger.Finish{Job: "form", Attempt: 1, Node: "north", State: fax.Undone, Reason: "The number is busy.", At: now()})
		return nil
	}
	results, err := v.TriageIn(ctx, fax.ListVisible, fax.Action(words[1]), []string{id})
	if err == nil && !results[0].Changed {
		err = fmt.Errorf("no change: %s", results[0].Refused)
	}
	return err
}

func TestWhoseTurn(t *testing.T) {
	for _, c := range []struct{ id, story, want string }{
		{"ours", "clerk hand doctor", "doctor:handed*"},
		{"mine", "clerk hand doctor", "doctor:handed*"},
		{"ours", "clerk hand doctor, doctor done", ""},
		{"ours", "clerk hand doctor, doctor done, doctor reopen, doctor trash", "clerk:returned* other:returned*"},
		{"ours", "clerk hand doctor, doctor comment, doctor done", "clerk:answered* other:answered*"},
		{"ours", "clerk hand other, other comment, other done", "clerk:answered*"},
		{"ours", "clerk hand other, other comment, other done, clerk done", ""},
		{"ours", "clerk hand other, other comment, other done, clerk release, other done", ""},
		{"ours", "clerk hand doctor, clerk done, doctor done, doctor comment", "clerk:answered* other:answered*"},
		{"ours", "clerk hand doctor, clerk comment, other comment", "doctor:handed*"},
		{"ours", "clerk hand doctor, doctor reply, doctor done, doctor fails", "clerk:reply-failed* other:reply-failed*"},
		{"ours", "clerk hand doctor, clerk recall", "clerk:received other:received*"},
		{"ours", "clerk hand doctor, doctor done, clerk recall", "clerk:received other:received*"},
		{"mine", "clerk hand doctor, doctor read, doctor comment, doctor done, clerk hand doctor", "doctor:handed*"},
		{"mine", "clerk hand doctor, doctor comment, doctor done, clerk hand doctor, clerk recall", "clerk:answered*"},
		{"mine", "clerk hand doctor, doctor hand clerk", "clerk:handed*"},
		{"mine", "clerk hand doctor, doctor hand locum, locum hand clerk", "clerk:handed*"},
		{"ours", "clerk hand doctor, doctor hand locum, locum done", ""},
		{"ours", "clerk hand doctor, doctor hand locum, locum comment, locum done", "doctor:answered*"},
		{"ours", "clerk hand doctor, doctor hand locum, locum comment, locum done, doctor done", "clerk:answered* other:answered*"},
		{"mine", "doctor away locum, clerk hand doctor, locum trash", "clerk:returned* doctor:handed*"},
		{"ours", "clerk hand doctor locum, doctor done", "locum:handed*"},
		{"ours", "clerk hand doctor locum, doctor done, locum done", ""},
		{"mine", "clerk hand doctor, doctor blocked", "clerk:returned*"},
		{"ours", "other read, clerk hand doctor, clerk blocked, doctor comment, doctor done", "other:answered*"},
		{"ours", "doctor away locum, clerk hand doctor", "doctor:handed* locum:handed*"},
		{"ours", "doctor away locum, clerk hand doctor, locum comment, locum done", "clerk:answered* other:answered* doctor:handed*"},
		{"ours", "clerk away locum, clerk hand doctor, doctor comment, doctor done", "clerk:answered* other:answered* locum:answered*"},
		{"ours", "other junk, clerk take, clerk hand doctor, clerk release, clerk away doctor, doctor away clerk", "clerk:handed doctor:handed*"},
		{"ours", "clerk prepare doctor", "doctor:handed*+"},
		{"ours", "clerk prepare doctor, clerk recall", "clerk:received other:received*"},
		{"ours", "doctor away locum, clerk prepare doctor", "doctor:handed* locum:handed*+"},
		{"ours", "doctor away locum, clerk prepare doctor, doctor back", "doctor:handed*"},
		{"ours", "clerk prepare doctor, doctor reply, doctor done", ""},
		{"ours", "clerk prepare doctor, doctor reply, doctor done, doctor stops", "doctor:handed*"},
		{"ours", "clerk junk", ""},
		{"ours", "clerk junk, other reopen", "clerk:received other:received*"},
	} {
		t.Run(c.story, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newClinic(t)
				for step := range strings.SplitSeq("clerk read, "+c.story, ", ") {
					w.turns(c.id) // so that the index has to follow the change
					w.succeed(w.play(c.id, step))
				}
				if got := w.turns(c.id); got != c.want {
					t.Errorf("the turns of %s are %q, want %q", c.id, got, c.want)
				}
			})
		})
	}
}

func TestOpenFaxIsAlwaysSomebodysTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, random := newClinic(t), rand.New(rand.NewPCG(3, 4))
		verbs := strings.Fields("hand hand hand comment done done reopen take release recall trash restore junk away back")
		var story []string
		for range 400 {
			step := strings.Join([]string{staff[random.IntN(4)], verbs[random.IntN(len(verbs))], staff[random.IntN(4)]}, " ")
			if w.play("ours", step) != nil { // many steps are refused
				continue
			}
			story = append(story, step)
			f, err := w.ledger.Received("ours")
			w.succeed(err)
			open := slices.ContainsFunc(f.AllHolders(), func(h fax.Holder) bool { return h.Tray == fax.TrayOpen })
			if turns := w.turns("ours"); open != (turns != "") {
				t.Fatalf("after %q the holders are %+v, and the turns %q", story, f.AllHolders(), turns)
			}
		}
	})
}

func TestInboxHasNoCapAndFollowsTheTurn(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newClinic(t)
		var want []string
		for i := range 150 {
			want = append(want, fmt.Sprint("f", i))
			at := now() - fax.Millis(150-i)*oneDay
			w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: want[i], Node: "north", At: at, Departments: []string{"ward"}}})
		}
		w.succeed(w.play("f0", "clerk hand other"))
		w.succeed(w.play("f7", "other take"))
		want = append(want[1:], "ours", "f0")
		for _, oldest := range []bool{true, false} {
			var got []string
			q := fax.Query{ToDo: true, Oldest: oldest, Department: "ward", Limit: 40}
			for range 5 {
				page, err := w.visits["other"].SearchFaxes(t.Context(), q)
				w.succeed(err)
				for _, item := range page {
					got, q.After = append(got, item.Received.ID), item.Place()
				}
			}
			if !slices.Equal(got, want) || len(w.inbox("other")) != len(want) {
				t.Errorf("oldest first: %t; the inbox has %q", oldest, got)
			}
			slices.Reverse(want)
		}
	})
}

func TestInboxAtTheUpgrade(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := openWard(t, true)
		for id, days := range map[string]fax.Millis{"old": 32, "old-unread": 32, "recent": 29} {
			w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: id, Node: "north", At: now() - days*oneDay, Departments: []string{"ward"}}})
		}
		w.apply("clerk", fax.ActionRead, "old")
		w.apply("clerk", fax.ActionRead, "recent")
		want := func(ids string) {
			t.Helper()
			if got := strings.Join(w.find("other", fax.Query{ToDo: true}), " "); got != ids {
				t.Errorf("the inbox has %q, want %q", got, ids)
			}
		}
		want("old-unread ours recent")
		w.upgrade()
		w.apply("other", fax.ActionRead, "old")
		w.apply("other", fax.ActionRead, "old-unread")
		time.Sleep(5 * 24 * time.Hour)
		want("old-unread ours recent")
		w.succeed(w.play("old", "clerk hand other"))
		want("old old-unread ours recent")
	})
}

func TestJunkIsListedApart(t *testing.T) {
	w := newClinic(t)
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "advert", Node: "north", At: now(), Junk: true}})
	w.apply("clerk", fax.ActionJunk, "ours")
	junk := fax.Query{Trays: []fax.Tray{fax.TrayJunk}}
	got := fmt.Sprint(w.find("other", fax.Query{}), w.find("other", junk), w.find("reader", junk), w.find("doctor", junk))
	if want := "[] [ours] [advert] []"; got != want {
		t.Errorf("the lists are %s, want %s", got, want)
	}
}

func TestDetailsAndFailedFaxInTheInbox(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newClinic(t)
		for _, step := range []string{"clerk hand doctor", "doctor comment", "doctor reply", "doctor done", "doctor fails"} {
			w.succeed(w.play("ours", step))
		}
		d := w.inbox("clerk")[0].Details
		if d.Comment == nil || d.Comment.By != "doctor" || len(d.Replies) != 1 || d.Replies[0].State != fax.Undone || d.Replies[0].ID != "form" {
			t.Errorf("the clerk gets the details %+v", d)
		}
		if first := w.inbox("doctor")[0]; first.Job == nil || first.Turn.Reason != fax.TurnFailed {
			t.Errorf("the doctor's inbox starts with %+v", first)
		}
		before := w.find("admin", fax.Query{ToDo: true, Outgoing: true})
		w.succeed(w.play("ours", "doctor blocked"))
		if after := w.find("admin", fax.Query{ToDo: true, Outgoing: true}); len(before) != 0 || len(after) != 1 {
			t.Errorf("the administrator has %q, and %q once the sender is blocked", before, after)
		}
	})
}

func TestPartCountsTheCommentsOfItsBatch(t *testing.T) {
	w := newClinic(t)
	w.must(ledger.Receive{Fax: fax.ReceivedFax{ID: "part", Node: "north", At: now(), PartOf: "ours", Assigned: []string{"doctor"}}})
	w.succeed(w.visits["clerk"].Comment(t.Context(), "ours", "c1", "Potassium on page 4 is critical"))
	for account, want := range map[string]int{"doctor": 1, "locum": 0} {
		if n, err := w.visits[account].BatchComments(t.Context(), "part"); n != want {
			t.Errorf("%s learns of %d comments (%v), want %d", account, n, err, want)
		}
	}
}
