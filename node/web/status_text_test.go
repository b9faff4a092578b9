package web

import (
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/modem/status"
)

// Each state of an outgoing fax has the expected texts.
func TestStatusText(t *testing.T) {
	now := time.Date(2026, 12, 15, 11, 20, 0, 0, time.Local)
	at := func(hour, minute int) fax.Millis {
		return fax.At(time.Date(2026, 12, 15, hour, minute, 0, 0, time.Local))
	}
	ended := func(code status.Code, h, m int) *fax.Attempt {
		return &fax.Attempt{Number: 1, Begun: at(h, m) - 1000, Ended: at(h, m), Status: int(code)}
	}
	five := fax.Document{Hash: "x", Pages: 5}
	for _, c := range []struct {
		job                fax.Job
		text, head, button string
	}{
		{fax.Job{State: fax.Done, Fax: five, Last: ended(0, 10, 58)}, "Sent", "Sent today at 10:58.", ""},
		{fax.Job{State: fax.Done, Fax: five, Last: ended(0, 10, 58), ReceivedAs: "r"}, "Sent", "Sent today at 10:58.", ""},
		{fax.Job{State: fax.Queued, Fax: five}, "Waiting for a free line", "Waiting for a free line.", ""},
		{fax.Job{State: fax.Queued, Fax: five, NotBefore: at(8, 0) + 24*3600*1000}, "Will be sent tomorrow at 08:00", "Will be sent tomorrow at 08:00.", ""},
		{fax.Job{State: fax.Queued, Fax: five, Last: ended(status.Busy, 11, 14), NotBefore: at(11, 22)},
			"Busy, next attempt today at 11:22", "The line was busy at 11:14. Next attempt today at 11:22.", ""},
		{fax.Job{State: fax.Sending, Fax: five, Confirmed: 2}, "Sending page 3 of 5", "Sending page 3 of 5.", ""},
		{fax.Job{State: fax.Dialing, Fax: five, Tries: 2}, "Dialling, attempt 2", "Dialling, attempt 2.", ""},
		{fax.Job{State: fax.Undone, Fax: five, Last: ended(status.UnknownNo, 11, 1)}, "The number does not exist", "Not sent: the number does not exist.", "Correct the number"},
		{fax.Job{State: fax.Undone, Fax: five, Last: ended(status.NoAnswer, 11, 1), Tries: 6}, "Nobody answered", "Not sent: nobody answered.", "Try again"},
		{fax.Job{State: fax.Undone, Fax: five, Confirmed: 2, Last: ended(status.Disconnected, 9, 44)}, "Interrupted after 2 of 5 pages", "Only 2 of 5 pages arrived.", "Send pages 3 to 5"},
		{fax.Job{State: fax.Undone, Fax: five, Last: ended(status.Unseen, 9, 44)}, "Delivery unconfirmed", "Delivery is unconfirmed. Ask the recipient before you send it again.", "Send again"},
		{
			fax.Job{State: fax.Undone, Fax: five, Confirmed: 4, Last: ended(status.MayHaveArrived, 9, 44)},
			"Delivery unconfirmed",
			"Delivery is unconfirmed. Ask the recipient before you send it again.",
			"Send again",
		},
		{fax.Job{State: fax.Undone, Reason: "the file needs a password"}, "Conversion failed", "Not sent: the file could not be converted to fax pages.", "Try again"},
		{
			fax.Job{State: fax.Held, Fax: five, Stranger: &fax.Stranger{Name: "COPY SHOP", Known: []string{"WARD 3"}}},
			"Check who answered",
			"An unexpected fax machine answered. Please check the number.",
			"Confirm and send",
		},
		{fax.Job{State: fax.Held, Fax: five}, "On hold", "This fax is on hold. It will not be sent until someone releases it.", "Release and send"},
	} {
		if l := jobBadge(c.job, english(now)); l.Text != c.text || l.Head != c.head || l.Label != c.button {
			t.Errorf("%s, %+v:\ngot  %q, %q, %q\nwant %q, %q, %q", c.job.State, c.job.Last, l.Text, l.Head, l.Label, c.text, c.head, c.button)
		}
	}
	for _, code := range status.Codes() { // every status code has a text
		if l := jobBadge(fax.Job{State: fax.Undone, Fax: five, Last: ended(code, 9, 0)}, english(now)); l.Head == "" || l.Label == "" {
			t.Errorf("%v: %+v", code, l)
		}
	}
}

func TestFormatTime(t *testing.T) {
	now := time.Date(2027, 1, 1, 0, 30, 0, 0, time.Local)
	for _, c := range []struct {
		t    time.Time
		want string
	}{
		{now.Add(-time.Hour), "yesterday at 23:30"},
		{now.Add(time.Hour), "today at 01:30"},
		{now.AddDate(0, 0, 1), "tomorrow at 00:30"},
		{now.AddDate(0, 0, 3), "on Monday 4 January at 00:30"},
		{now.AddDate(0, 0, -3), "on Tuesday 29 December 2026 at 00:30"},
	} {
		if got := english(now).Time(c.t); got != c.want {
			t.Errorf("%v: %q, want %q", c.t, got, c.want)
		}
	}
}

func TestRejectedPages(t *testing.T) {
	j := fax.Job{State: fax.Sending, Fax: fax.Document{Hash: "a", Pages: 5}, Confirmed: 1, Last: &fax.Attempt{Status: int(status.PageRejected)},
		Rejected: []fax.RejectedPage{{Page: 1, Times: 3, Skipped: true}, {Page: 3, Times: 3, Skipped: true}}}
	if l := jobBadge(j, english(time.Now())); l.Text != "Sending page 4 of 5" {
		t.Errorf("while it is sent: %+v", l)
	}
	j.State, j.Confirmed = fax.Undone, 3
	if l := jobBadge(j, english(time.Now())); l.Head != "The receiving machine rejected pages 1 and 3." || l.Label != "Send the missing pages" {
		t.Errorf("after it has failed: %+v", l)
	}
}

// The server refuses to change the number of a fax of which pages have arrived.
func TestChangeNumberOnlyBeforeFirstPage(t *testing.T) {
	for confirmed, want := range []bool{true, false} {
		j := fax.Job{State: fax.Held, Fax: fax.Document{Hash: "a", Pages: 3}, Confirmed: confirmed}
		if got := jobView(j, english(time.Now())).May.Change; got != want {
			t.Errorf("with %d pages confirmed, the change is offered: %v", confirmed, got)
		}
	}
}

// The warnings that keep a sender from repeating a fax after a rollback are translated.
func TestDoubtIsTranslated(t *testing.T) {
	for reason, want := range map[string]string{
		"held because it may have been sent or cancelled since 2026-12-15 09:00 UTC, and the record of that may be lost; resume it if it was not": "seit 2026-12-15 09:00 UTC gesendet",
		"cancelled by north; it may have arrived earlier, so ask the recipient before you send it again":                                          "es kann schon früher angekommen sein",
	} {
		if got := jobBadge(fax.Job{State: fax.Cancelled, Reason: reason}, catalog().Locale(1, time.Now())).More; !strings.Contains(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestNotesStandOutWhileAFaxCanBeStopped(t *testing.T) {
	for state, want := range map[fax.State]int{fax.Queued: 1, fax.Done: 0} {
		p := jobView(fax.Job{State: state, Notes: []string{"a note"}}, english(time.Now()))
		inDetails := p.Facts[len(p.Facts)-1].Name == "Note"
		if len(p.Cautions) != want || inDetails != (want == 0) {
			t.Errorf("%s: cautions %q, details %q", state, p.Cautions, p.Facts)
		}
	}
}
