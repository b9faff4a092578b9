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
	with := func(tasks ...fax.Task) fax.Item {
		return fax.Item{Received: &fax.ReceivedFax{ID: "f", Departments: []string{"ward"}}, Details: &fax.ItemDetails{Tasks: tasks}}
	}
	user, anna := fax.Task{Holder: "clerk", Mine: true}, fax.Task{Holder: "anna"}
	answered := with(fax.Task{For: "ben", Turn: fax.Turn{Reason: fax.TurnAnswered, By: "anna"}})
	answered.Details.Comment = &fax.Comment{By: "anna", Text: "Call her"}
	byDeputy := with(fax.Task{For: "clerk", Turn: fax.Turn{Reason: fax.TurnAnswered, By: "anna", At: 7}})
	byDeputy.Details.LastMove = fax.Turn{By: "ben", At: 7}
	refused := with(fax.Task{Turn: fax.Turn{Reason: fax.TurnAnswered, By: "cleo"}})
	refused.Details.Replies = []fax.Reply{{By: "cleo", From: "ben", Claimable: true}}
	abandoned := with(fax.Task{Turn: fax.Turn{Reason: fax.TurnAnswered, By: "dora"}})
	abandoned.Details.Replies, abandoned.Details.LastMove = []fax.Reply{{By: "dora"}}, fax.Turn{By: "dora"}
	for want, item := range map[string]fax.Item{
		">Returned by anna for ben: Call her<": answered,
		">Returned by dora<":                   abandoned,
		">Returned by cleo<":                   refused,
		">Returned by ben<":                    byDeputy,
		">Returned by anna<":                   with(fax.Task{For: "anna", Turn: fax.Turn{Reason: fax.TurnAnswered, By: "anna"}}),
		">With ben (deputy of anna)<":          with(fax.Task{Holder: "anna", Deputy: "ben"}),

		">From anna<":           with(fax.Task{Holder: "clerk", Mine: true, Turn: fax.Turn{Reason: fax.TurnHanded, By: "anna"}}),
		">With you<":            with(user),
		">With you and anna<":   with(user, anna),
		">With anna, ben<":      with(anna, fax.Task{Holder: "ben"}),
		">Put aside until ":     with(fax.Task{Until: 2e12}),
		">For anna<":            with(fax.Task{Holder: "anna", Deputy: "clerk"}),
		">Outgoing, from anna<": {Job: &fax.Job{ID: "j", Owner: "anna", State: fax.Undone}, Details: with(fax.Task{}).Details},
		">Reply to Pharmacy<":   {Job: &fax.Job{ID: "j", Number: "0301", Original: "form"}},
		"Reply to Pharmacy<":    {Job: &fax.Job{ID: "j", Account: "pia", Original: "form"}},
		">Fax from Pharmacy<":   {Job: &fax.Job{ID: "j", Number: "0302", Title: "received form"}},
		">received goods<":      {Job: &fax.Job{ID: "j", Number: "0301", Title: "received goods"}},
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
