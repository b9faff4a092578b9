package desk

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/cluster/ledger"
)

// remindAfter lets some hours pass, runs the leader's check, and compares everybody's pressing/older faxes.
func (w *team) remindAfter(hours time.Duration, want string) {
	w.t.Helper()
	time.Sleep(hours * time.Hour)
	due, err := w.ledger.DueReminders(w.t.Context(), now()-oneDay/6, now())
	w.succeed(err)
	w.must(ledger.Remind{Accounts: due, Node: "north", At: now()})
	w.must(ledger.Remind{Accounts: due, Node: "south", At: now() + 1}) // the next leader
	var got []string
	for _, name := range teamStaff {
		r, err := w.visits[name].Reminder(w.t.Context())
		w.succeed(err)
		if r != (fax.Reminder{}) {
			got = append(got, fmt.Sprintf("%s %d/%d", name, r.Pressing, r.Older))
		}
	}
	if strings.Join(got, ", ") != want {
		w.t.Errorf("the reminders are %q, want %q", got, want)
	}
}

// onlyOurs leaves a team with one open fax.
const onlyOurs = "upgrade, open mine, clerk done, open batch, clerk done, open both, clerk done, tech done, open ours"

func TestWhoIsReminded(t *testing.T) {
	for _, c := range []struct {
		story string
		hours time.Duration
		want  string
	}{
		{"clerk take", 5, ""},
		{"clerk take", 25, "clerk 0/1, other 0/1"},
		{"clerk urgent", 3, ""},
		{"clerk urgent, clerk send doctor, doctor away locum", 5, "clerk 1/0, other 1/0, doctor 1/0, locum 1/0"},
		{"clerk send doctor, doctor reply+", 5, "clerk 1/0, other 1/0"},
		{"clerk done, clerk faxes, clerk fails", 25, "clerk 1/1, other 1/1"},
	} {
		t.Run(c.story, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newTeam(t)
				w.tell(onlyOurs + ", " + c.story)
				w.remindAfter(c.hours, c.want)
			})
		})
	}
}

func TestSummaryComesOnceADay(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, ctx := newTeam(t), t.Context()
		w.tell(onlyOurs)
		w.succeed(w.visits["admin"].PutDepartment(ctx, "ward", false, fax.DepartmentEdit{Supervisors: []string{"other"}}))
		mail := fax.MailAccount{Account: "other", Address: "other@example.com", Notify: []string{fax.MailFailed}}
		w.must(ledger.PutMailAccount{Mail: mail, Node: "north"})
		w.remindAfter(25, "other 1/1") // it is unread, and not mailed to somebody who has never acted on a task
		w.tell("other note+")
		w.remindAfter(24, "other 1/1")
		w.succeed(w.visits["other"].DismissReminder(ctx))
		w.remindAfter(22, "")
		w.remindAfter(2, "other 1/1")
		w.succeed(w.visits["clerk"].Act(ctx, fax.TaskRequest{Fax: "ours", Action: fax.ActionPutAside, Until: now() + 3*oneDay}))
		w.remindAfter(25, "")
		for node, want := range map[string]int{"north": 2, "south": 0} {
			if mails, err := w.ledger.Deliveries(node, 10); err != nil || len(mails) != want {
				t.Errorf("%s has queued %+v (%v), want %d mails", node, mails, err, want)
			}
		}
	})
}
