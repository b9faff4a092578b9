package web

import (
	"context"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// rowDesk returns a desk that lists one fax.
func rowDesk(item fax.Item) *fakeDesk {
	d := &fakeDesk{}
	d.on.SearchFaxes = func(context.Context, fax.Query) ([]fax.Item, error) {
		return []fax.Item{item}, nil
	}
	d.on.LookUpFax = func(_ context.Context, id string) (*fax.ReceivedFax, *fax.Job, error) {
		if id != "form" {
			return nil, nil, nil
		}
		return &fax.ReceivedFax{ID: id, Caller: "0301", Remote: "Pharmacy", ReplyTo: "pia"}, nil, nil
	}
	return d
}

func TestRows(t *testing.T) {
	held := func(holders ...fax.Holder) fax.Item {
		return fax.Item{Received: &fax.ReceivedFax{ID: "f", Unseen: true, Holders: holders}}
	}
	user, anna := fax.Holder{Name: "clerk"}, fax.Holder{Name: "anna"}
	done := func(h fax.Holder) fax.Holder { h.Tray = fax.TrayDone; return h }
	for want, item := range map[string]fax.Item{
		">From anna<": {Received: held(user).Received, Turn: &fax.Turn{Reason: fax.TurnHanded, By: "anna"}},
		">With you<":  {Received: &fax.ReceivedFax{ID: "f", Assigned: []string{"clerk"}, Departments: []string{"ward"}}},
		">anna: Call her<": {
			Received: held(user, done(anna)).Received,
			Turn:     &fax.Turn{Reason: fax.TurnAnswered, By: "anna"},
			Details:  &fax.ItemDetails{Comment: &fax.Comment{By: "anna", Text: "Call her"}},
		},
		">With you and anna<": held(user, anna),
		">Waiting for anna<":  held(anna, done(user)),
		">Done by anna<":      held(done(anna)),
		">Reply to Pharmacy<": {Job: &fax.Job{ID: "j", Number: "0301", Original: "form"}},
		"Reply to Pharmacy<":  {Job: &fax.Job{ID: "j", Account: "pia", Original: "form"}},
		">Fax from Pharmacy<": {Job: &fax.Job{ID: "j", Number: "0302", Title: "received form"}},
		">received goods<":    {Job: &fax.Job{ID: "j", Number: "0301", Title: "received goods"}},
	} {
		page := signedInAt(t, fakeLogin{rowDesk(item)}).get("/todo").Body.String()
		if !strings.Contains(page, want) || strings.Count(page, `class="state`) != 1 {
			t.Errorf("want %s and one status:\n%s", want, page)
		}
	}
}

func TestRowsRepeatNothing(t *testing.T) {
	for _, f := range []fax.ReceivedFax{{ID: "f", Assigned: []string{"clerk"}}, {ID: "f", Departments: []string{"ward"}}} {
		page := signedInAt(t, fakeLogin{rowDesk(fax.Item{Received: &f})}).get("/todo").Body.String()
		equal(t, matches(page, `class="(?:more|status)">(.*?)</span>`), []string{"0 pages", ""})
	}
	for want, x := range map[string]row{
		"1 page":                 {Name: "030 5550299"},
		"030 5550299, 1 page":    {Name: "030 5550299", Title: "Referral"},
		"1 page, +49 30 5550299": {Name: "Pharmacy", Title: "Reply to Pharmacy"},
	} {
		x.More, x.shownNumber = "1 page", "+49 30 5550299"
		equal(t, x.Origin(), want)
	}
}
