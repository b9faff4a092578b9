package web

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestOffboardingPage(t *testing.T) {
	var plans []fax.Offboarding
	d := &fakeDesk{}
	d.on.Accounts = func(context.Context) ([]fax.Account, error) {
		return []fax.Account{{Name: "lea", Blocked: len(plans) > 0}}, nil
	}
	d.on.BlockAccount = func(context.Context, string, bool) error { return nil }
	d.on.References = func(context.Context, string) ([]fax.ReferenceList, error) {
		return []fax.ReferenceList{
			{Kind: fax.RefReceived, Count: 70, Items: []fax.Reference{{Name: "in1"}}},
			{Kind: fax.RefWebhooks, Count: 1, Items: []fax.Reference{{Name: "<private>", Detail: "https://example.net/"}}},
		}, nil
	}
	d.on.Offboard = func(_ context.Context, _ string, plan fax.Offboarding) ([]fax.ReferenceList, error) {
		plans = append(plans, plan)
		return nil, nil
	}
	b := signedInAt(t, fakeLogin{d})
	page := b.get("/admin/person/offboard?name=lea").Body.String()
	for _, want := range []string{"Open received faxes (70)", `href="/fax/in1"`, "&lt;private&gt;", "https://example.net/", `name="webhooks" value="hand-over" checked`} {
		if !strings.Contains(page, want) {
			t.Errorf("the page lacks %s:\n%s", want, page)
		}
	}
	reportsDone := func() bool {
		return strings.Contains(b.get("/admin/person/offboard?name=Lea&done=1").Body.String(), "is offboarded")
	}
	if reportsDone() {
		t.Error("an enabled account is reported as offboarded")
	}
	form := url.Values{"name": {"lea"}, "received": {"hand-over"}, "webhooks": {"end"}}
	page = b.post("/admin/person/offboard", form).Body.String()
	if len(plans) > 0 || !strings.Contains(page, "Name a successor") || !strings.Contains(page, `name="webhooks" value="end" checked`) {
		t.Errorf("without a successor: %v, %s", plans, page)
	}
	form.Set("successor", " sue ")
	w := b.post("/admin/person/offboard", form)
	got, want := fmt.Sprint(plans), "[{sue [webhooks tokens] [scheduled routes rules departments books mail] false false}]"
	if w.Code != http.StatusSeeOther || got != want {
		t.Errorf("%d, %s; want %s", w.Code, got, want)
	}
	if !reportsDone() {
		t.Error("the offboarding is not confirmed")
	}
}
