package web

import (
	"context"
	"html"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func (o *fakeDesk) InternationalNumber(_ context.Context, typed string) (string, error) {
	return "+4969" + typed, nil
}

func TestNameIsResolvedInPreferredBook(t *testing.T) {
	b, o := open(t)
	b.signIn()
	for _, in := range [][2]string{{"Banks", "700001"}, {"Courts", "700002"}} {
		e := &fax.Entry{ID: "e1", Name: "Registry", Numbers: []fax.Reachable{{Number: in[1], Kind: fax.FaxNumber}}}
		o.found = append(o.found, fax.Found{Book: in[0], Entry: e})
	}
	if w := b.get("/find/receivers?name=Registry"); w.Code == http.StatusOK {
		t.Errorf("without send.book the name is ambiguous, but resolves to %s", w.Body)
	}
	o.profile = []fax.Setting{{Key: "send.book", Value: "Courts"}}
	if w := b.get("/find/receivers?name=Registry"); !strings.Contains(w.Body.String(), `"to":"+4969700002"`) {
		t.Errorf("with send.book: %d %s", w.Code, w.Body)
	}
	if got := b.get("/find?words=Reg").Body.String(); strings.Count(got, "Registry") != 2 || strings.Index(got, "Courts") > strings.Index(got, "Banks") {
		t.Errorf("suggestions: %s", got)
	}
}

// A fax is listed under the address book name for its number.
func TestAddressBookNamesInList(t *testing.T) {
	b, o := open(t)
	b.signIn()
	o.listed = "Marrowby & <Sons>"
	for _, path := range []string{"/received", "/received/in1", "/fax/in1"} {
		page := b.get(path).Body.String()
		if strings.Contains(page, "<Sons>") || !strings.Contains(html.UnescapeString(page), o.listed) || !strings.Contains(page, in.Caller) {
			t.Errorf("%s does not show the name and the number", path)
		}
	}
}

func TestGroupWithOutdatedNumber(t *testing.T) {
	_, d := openGroupDesk(t)
	r := &request{Request: httptest.NewRequest(http.MethodGet, "/", nil), visit: &visit{fullVisit: d.desk()}}
	if to, err := r.group("Courts", "g1"); err != nil || len(to) != 1 || to[0].Number != "0499" {
		t.Fatalf("group = %v, %v; want the member's number", to, err)
	}
	d.entries["Courts"][0].Numbers[0].Number = "0400"
	if to, err := r.group("Courts", "g1"); fax.KindOf(err) != fax.Invalid {
		t.Errorf("after the correction, group = %v, %v", to, err)
	}
}

// A chosen group is not looked up by its name, which may be a number.
func TestChosenGroupIsNotDialled(t *testing.T) {
	_, d := openGroupDesk(t)
	r := &request{Request: httptest.NewRequest(http.MethodGet, "/", nil), visit: &visit{fullVisit: d.desk()}}
	var form draft
	form.set("receiver", groupToken("Courts", "g1")+"\n2026")
	if to, err := r.recipients(form); err != nil || len(to) != 1 || to[0].Number != "0499" {
		t.Errorf("recipients = %v, %v; want the member's number", to, err)
	}
}
