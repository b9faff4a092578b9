package web

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// A group is shown as its members, and its cover page as that of the first one.
func TestGroupPreview(t *testing.T) {
	var previewed fax.Order
	d := &fakeDesk{}
	d.on.Find = func(context.Context, string, string, bool, fax.Likeness, int) ([]fax.Found, error) {
		return []fax.Found{{Group: &fax.BookGroup{ID: "g", Name: "Pharmacies"}}}, nil
	}
	d.on.BookGroup = func(context.Context, string, string) (fax.BookGroup, error) {
		return fax.BookGroup{Members: []fax.Member{{Entry: "1"}, {Entry: "2"}}}, nil
	}
	d.on.Entries = func(_ context.Context, _, _ string, _ int, ids []string) ([]fax.Entry, error) {
		return []fax.Entry{{Name: "Pharmacy " + ids[0], Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0661 " + ids[0]}}}}, nil
	}
	d.on.Preview = func(_ context.Context, order fax.Order) (fax.Document, []string, openFunc, error) {
		previewed = order
		return fax.Document{Pages: 2}, nil, nil, nil
	}
	s := New(Config{Desk: fakeLogin{d}, Scratch: t.TempDir(), NewID: func() string { return "id" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	if got := b.get("/find/receivers?name=Pharmacies").Body.String(); !strings.Contains(got, `"name":"Pharmacy 2","number":"0661 2"`) {
		t.Errorf("members: %s", got)
	}
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for name, value := range map[string]string{"to": "Pharmacies", "upload": "u1", "cover": "on"} {
		if err := form.WriteField(name, value); err != nil {
			t.Fatal(err)
		}
	}
	form.Close()
	r := httptest.NewRequest(http.MethodPost, "/preview", &body)
	r.Header.Set("Content-Type", form.FormDataContentType())
	got := b.do(r).Body.String()
	if !strings.Contains(got, `"receivers":2`) || previewed.Number != "0661 1" || previewed.Cover.ToName != "Pharmacy 1" {
		t.Errorf("preview of %+v: %s", previewed, got)
	}
}
