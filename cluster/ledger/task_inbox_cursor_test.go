package ledger

import (
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestInboxCursors(t *testing.T) {
	cursors := map[string]func(fax.Item) *fax.Place{
		"turn": fax.Item.Place,
		"release 0.6": func(item fax.Item) *fax.Place {
			item.Turn = nil
			return item.Place()
		},
	}
	for name, cursorOf := range cursors {
		for _, finish := range []bool{false, true} {
			l := hospital(t)
			must(t, l, job("failed", "nurse", 1))
			must(t, l, Assign{Job: "failed", Attempt: 1, Node: "north", Line: "1", At: 4 * retentionDay, Until: 5 * retentionDay})
			must(t, l, Finish{Job: "failed", Attempt: 1, Node: "north", State: fax.Undone, At: 4 * retentionDay})
			must(t, l, personalOn(1, "handed", "doctor"))
			must(t, l, personalOn(2, "older", "nurse"))
			must(t, l, personalOn(3, "newer", "nurse"))
			must(t, l, AssignFax{ID: "handed", Accounts: []string{"nurse"}, By: "doctor", Track: true, Hand: true, At: 5 * retentionDay})

			in := Inbox{Account: "nurse", Received: []Cabinet{{}}, Outgoing: []Cabinet{{}}, Now: 6 * retentionDay}
			q := fax.Query{ToDo: true, Limit: 1}
			var listed []string
			for range 5 {
				page, err := l.ListInbox(t.Context(), in, q)
				if err != nil {
					t.Fatal(err)
				}
				if len(page) == 0 {
					break
				}
				q.After = cursorOf(page[0])
				listed = append(listed, q.After.ID)
				if finish {
					must(t, l, MoveFaxes{Faxes: []string{q.After.ID}, Action: fax.ActionDone, Account: "nurse", At: in.Now})
				}
			}
			if got := strings.Join(listed, " "); got != "handed failed newer older" {
				t.Errorf("cursor of %s, finishing each fax %t: listed %q", name, finish, got)
			}
		}
	}
}

func TestCursorOutlastsANewTurn(t *testing.T) {
	l := hospital(t)
	must(t, l, personalOn(1, "oldest", "nurse"))
	must(t, l, personalOn(2, "middle", "nurse"))
	must(t, l, personalOn(3, "newest", "nurse"))
	in := Inbox{Account: "nurse", Received: []Cabinet{{}}, Now: 6 * retentionDay}
	first, err := l.ListInbox(t.Context(), in, fax.Query{ToDo: true, Limit: 2})
	if err != nil {
		t.Fatal(err)
	}
	must(t, l, PassFax{AssignFax{ID: "middle", Accounts: []string{"nurse"}, By: "doctor", Track: true, Hand: true, At: 5 * retentionDay}})
	for range 2 { // a retry
		rest, err := l.ListInbox(t.Context(), in, fax.Query{ToDo: true, After: first[1].Place()})
		if err != nil || len(rest) != 1 || rest[0].Received.ID != "oldest" {
			t.Errorf("the second page has %d faxes (%v), want only the oldest", len(rest), err)
		}
	}
}
