package web

import (
	"context"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// handoverDesk returns a desk whose copy of the received fax is a draft with the account "helen".
func handoverDesk(assigned []string, mayWithdraw bool) *fakeDesk {
	d := &fakeDesk{}
	d.on.Draft = func(context.Context, string) (fax.Draft, error) { return fax.Draft{}, nil }
	d.on.RecallDraft = func(context.Context, string) error { return nil }
	d.on.HandedDrafts = func(context.Context) ([]fax.Draft, error) {
		return []fax.Draft{{ID: "d1", Fields: []fax.DraftField{{Name: "original", Value: in.ID}},
			Handover: &fax.Handover{State: fax.HandoverGiven, Colleague: "helen"}}}, nil
	}
	d.on.HandOverWith = func(_ context.Context, _, colleague string, _ fax.TaskRequest) error {
		if colleague != "helen" {
			return fax.Errorf(fax.NotFound, "there is no account %q", colleague)
		}
		return nil
	}
	d.on.Colleagues = func(context.Context) ([]fax.Colleague, error) {
		return []fax.Colleague{{Account: "helen", FullName: "Dr Helen Okafor"}, {Account: "anna", FullName: "Dr Anna Berg"}}, nil
	}
	d.on.ReceivedFax = func(context.Context, string) (fax.ReceivedFax, error) {
		return fax.ReceivedFax{ID: in.ID, Assigned: assigned}, nil
	}
	d.on.MayWithdraw = func(context.Context, string, []string, []string) bool {
		return mayWithdraw
	}
	return d
}

func TestHandoverNamesPartialMatches(t *testing.T) {
	b := signedInAt(t, fakeLogin{handoverDesk(nil, false)})
	for typed, want := range map[string]string{
		"okaf":  "you mean: Dr Helen Okafor (helen).<",
		"Dr":    "you mean: Dr Anna Berg (anna); Dr Helen Okafor (helen).<",
		"Smith": "There is no account",
	} {
		w := b.post("/drafts/hand", url.Values{"draft": {"d1"}, "who": {typed}})
		if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), want) {
			t.Errorf("%s: %d %s", typed, w.Code, w.Body)
		}
	}
}

func TestHandoverRefusesLongList(t *testing.T) {
	d := handoverDesk(nil, false)
	d.on.Draft = func(context.Context, string) (fax.Draft, error) {
		return fax.Draft{To: []fax.Recipient{{Number: listPrefix, Name: "clinics.csv"}}}, nil
	}
	w := signedInAt(t, fakeLogin{d}).post("/drafts/hand", url.Values{"draft": {"d1"}, "who": {"helen"}})
	if w.Code < http.StatusBadRequest || !strings.Contains(w.Body.String(), "clinics.csv") {
		t.Errorf("the response is %d %s", w.Code, w.Body)
	}
}

func TestRecallWarnsOfHeldOriginal(t *testing.T) {
	for _, c := range []struct {
		assigned    []string
		mayWithdraw bool
	}{
		{[]string{"clerk", "helen"}, true},
		{[]string{"clerk", "helen"}, false},
		{[]string{"clerk", "anna"}, true},
	} {
		b, held := signedInAt(t, fakeLogin{handoverDesk(c.assigned, c.mayWithdraw)}), fax.Names(c.assigned, "helen")
		page := b.get(b.post("/drafts/recall", url.Values{"draft": {"d1"}}).Header().Get("Location")).Body.String()
		for text, want := range map[string]bool{
			"still has the original fax": held,
			"Take back the original too": held && c.mayWithdraw,
			"An administrator can take":  held && !c.mayWithdraw,
		} {
			if strings.Contains(page, text) != want {
				t.Errorf("assigned to %v, may withdraw %t: %q is shown: %t", c.assigned, c.mayWithdraw, text, !want)
			}
		}
	}
}

func TestHandoverToColleagueOnLeave(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("dora", testPassword, fax.Individual)
	b := c.browser(fax.Individual)
	b.postMultipart("/draft", fields("draft=d1&to=0301234567"))
	b.post("/drafts/hand", fields("draft=d1&colleague=ana"))
	for _, leave := range []fax.Deputy{{Account: "dora", From: 1, Until: 4e12}, {Account: "dora", From: 3e12, Until: 4e12}} {
		c.setUp(c.admin.SetDeputy(t.Context(), leave))
		equal(t, strings.Contains(b.get("/todo").Body.String(), "Deputy: dora."), leave.From == 1)
	}
}

func TestForwardHandsOverThePreparedReply(t *testing.T) {
	c := newCluster(t)
	c.AddPerson("dora", testPassword, fax.Individual)
	b := c.browser(fax.Individual | fax.MayAssign | fax.MaySeeReceived)
	c.PutReceived(fax.ReceivedFax{ID: "form", Node: "north", At: fax.At(time.Now())}, nil)
	c.setUp(c.admin.SetDeputy(t.Context(), fax.Deputy{Account: "dora", From: 1, Until: 4e12}))
	b.postMultipart("/draft", fields("draft=d1&original=form&to=0301234567"))
	shows := func(address, text string) bool { return strings.Contains(b.get(address).Body.String(), text) }
	equal(t, shows("/fax/form", `name="draft" value="d1" checked`), true)
	equal(t, shows("/fax/form/recipients?words=ana", "Deputy: dora."), true)
	equal(t, shows("/colleagues?offers=1&original=form&words=ana", "Deputy: dora."), true)

	equal(t, b.post("/fax/form/forward", fields("who=ana,dora&draft=d1")).Code, http.StatusUnprocessableEntity)
	b.post("/fax/form/forward", fields("who=ana&draft=d1&text=Please+sign"))
	equal(t, shows("/fax/form", "The reply is waiting for dora"), true)
	equal(t, shows("/todo", `id="row-form"`), false)

	b.post("/drafts/recall", fields("draft=d1&undo=1"))
	equal(t, shows("/fax/form", "You are preparing a reply"), true)
	f, err := c.admin.ReceivedFax(t.Context(), "form")
	c.setUp(err)
	equal(t, len(f.Assigned), 0)
}

func TestDraftFindsNamesakesInOtherDepartments(t *testing.T) {
	c := newCluster(t)
	for account, name := range map[string]string{"khan": "Dr Sara Khan", "omar": "Omar Khan", "helen": "Helen Okafor"} {
		c.AddPerson(account, testPassword, fax.Individual)
		c.setUp(c.admin.SetFullName(t.Context(), account, name))
	}
	b := c.browser(fax.Individual)
	b.postMultipart("/draft", fields("draft=d1&to=0301234567"))
	hand := func(who string) string { return b.post("/drafts/hand", fields("draft=d1&who="+who)).Body.String() }

	equal(t, strings.Contains(hand("khan"), "Dr Sara Khan (khan); Omar Khan (omar)"), true)
	equal(t, strings.Contains(hand("Oka"), "Okafor"), false)
	hand("Dr.+Okafor")
	equal(t, strings.Contains(b.get("/drafts").Body.String(), "With Helen Okafor"), true)
}

func TestCorrectedReplyReplacesTheFirst(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Individual | fax.MayAssign | fax.MaySeeReceived)
	c.PutReceived(fax.ReceivedFax{ID: "form", Node: "north", At: fax.At(time.Now())}, nil)
	b.postMultipart("/draft", fields("draft=d1&original=form&to=0301234567"))
	b.post("/fax/form/forward", fields("who=ana&draft=d1"))
	equal(t, strings.Contains(b.get("/fax/form").Body.String(), "Take back and edit"), true)

	b.postMultipart("/draft", fields("draft=d2&original=form&to=0301234567"))
	equal(t, strings.Contains(b.post("/fax/form/forward", fields("who=ana&draft=d2")).Body.String(), "your earlier reply"), true)
	equal(t, b.post("/drafts/recall", fields("draft=d1&edit=1")).Header().Get("Location"), fillURL("form", "d1"))
	equal(t, b.post("/fax/form/forward", fields("who=ana&draft=d2")).Code, http.StatusSeeOther)
}

func TestStaleFormAfterHandover(t *testing.T) {
	c := newCluster(t)
	b, form := c.browser(fax.Individual), fields("draft=d1&to=0301234567")
	b.postMultipart("/draft", form)
	b.post("/drafts/hand", fields("draft=d1&colleague=ana"))
	w := b.postMultipart("/new", form)
	if page := w.Body.String(); w.Code != http.StatusNotFound || !strings.Contains(page, "this draft is with") || strings.Contains(page, `id="go"`) {
		t.Errorf("want the holder and no Send button, got %d %s", w.Code, page)
	}
}
