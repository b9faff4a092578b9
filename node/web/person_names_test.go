package web

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// namedWard returns a desk whose fax has a title and a reading, and was handled by the account aberg.
func namedWard(rights fax.Rights) *fakeDesk {
	d := &fakeDesk{rights: rights}
	d.on.PersonName = func(_ context.Context, account string) string {
		return map[string]string{"aberg": "Anna Berg"}[account]
	}
	d.on.ReceivedFax = func(context.Context, string) (fax.ReceivedFax, error) {
		return fax.ReceivedFax{
			ID:       "in1",
			Title:    "Blood count",
			Remote:   "Laboratory",
			Fax:      fax.Document{Pages: 1},
			Assigned: []string{"aberg"},
			Node:     "north",
			Line:     "line7",
			Details:  "V.17 14400, ECM",
		}, nil
	}
	d.on.SearchFaxes = func(ctx context.Context, _ fax.Query) ([]fax.Item, error) {
		f, err := d.ReceivedFax(ctx, "")
		details := &fax.ItemDetails{Comment: &fax.Comment{By: "aberg", Text: "Filed"}, Tasks: []fax.Task{{Holder: "aberg"}}}
		return []fax.Item{{Received: &f, Details: details}}, err
	}
	d.on.Comments = func(context.Context, string) ([]fax.Comment, error) {
		return []fax.Comment{{By: "aberg", Text: "Filed"}}, nil
	}
	d.on.History = func(context.Context, string) ([]fax.Activity, error) {
		values := &fax.ActivityValues{People: []fax.Participant{{Account: "aberg", FullName: "Anna Berg"}}}
		return []fax.Activity{{Who: "aberg", What: "assign", Detail: "to ben, aberg; department ward", Values: values}}, nil
	}
	d.on.OpenReading = func(context.Context, string) (fax.ReadingState, *fax.Reading, error) {
		page := fax.PageReading{Words: []fax.PageWord{{Text: hostile}}, Codes: []fax.Code{{Value: "A&4711"}}}
		return fax.ReadingDone, &fax.Reading{OCR: true, Pages: []fax.PageReading{page}}, nil
	}
	return d
}

func TestClerksPages(t *testing.T) {
	clerk := signedInAt(t, fakeLogin{namedWard(0)})
	for path, wanted := range map[string][]string{
		"/received":        {">Blood count</span>", "Laboratory, 1 page", "With Anna Berg", "Anna Berg: Filed", "<strong>Anna Berg<", "<p>Anna Berg<"},
		"/fax/in1/history": {"<strong>Anna Berg<", "ben, Anna Berg", "ward"},
		"/fax/in1/text":    {"&lt;script&gt;", ">A&amp;4711<"},
	} {
		page := clerk.get(path).Body.String()
		for _, want := range wanted {
			if !strings.Contains(page, want) {
				t.Errorf("%s lacks %q", path, want)
			}
		}
		for _, unwanted := range []string{"aberg", "V.17", "line7", hostile} {
			if strings.Contains(page, unwanted) {
				t.Errorf("%s shows %q", path, unwanted)
			}
		}
	}
	admin := signedInAt(t, fakeLogin{namedWard(fax.MayAdminister)})
	if page := admin.get("/received").Body.String(); !strings.Contains(page, "V.17") || !strings.Contains(page, "line7") {
		t.Error("an administrator does not see the details of the call")
	}
}

func TestOrderNotification(t *testing.T) {
	for n, want := range map[int]string{1: "Your fax was sent.", 3: "Your fax to 3 recipients was sent."} {
		if got := notificationText(fax.Event{Kind: fax.EventSent, Of: n, Number: fax.Numbers(n)}, english(time.Now())); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
