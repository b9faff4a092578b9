package web

import (
	"context"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// forwardDesk returns a desk with the colleagues "nurse" and "40217", and an address book of entries.
func forwardDesk(entries ...fax.Entry) *fakeDesk {
	books := &fakeBooks{books: []fax.AddressBook{{}}, entries: map[string][]fax.Entry{"": entries}}
	d := books.desk()
	d.on.Assignees = func(_ context.Context, _, text string, _ int) ([]string, error) {
		if text == "nures" {
			return nil, nil
		}
		return []string{"nurse"}, nil
	}
	d.on.AssigneeName = func(_ context.Context, _, name string) (string, error) {
		if shown, ok := map[string]string{"nurse": "nurse", "40217": "Anna Berg (40217)"}[name]; ok {
			return shown, nil
		}
		return "", fax.Errorf(fax.NotFound, "there is no account %q", name)
	}
	d.on.AssignTo = func(ctx context.Context, id string, accounts, _ []string) error {
		_, err := d.AssigneeName(ctx, id, accounts[0])
		return err
	}
	d.on.Comment = func(context.Context, string, string, string) error {
		return fax.Errorf(fax.TooLarge, "too many comments")
	}
	return d
}

func TestForwardWithRefusedComment(t *testing.T) {
	b := signedInAt(t, fakeLogin{forwardDesk()})
	for _, script := range []string{"", "fetch"} {
		r := httptest.NewRequest(http.MethodPost, "/fax/in1/forward", strings.NewReader("who=0302&text=urgent"))
		r.Header.Set("Content-Type", "application/x-www-form-urlencoded")
		r.Header.Set(scriptHeader, script)
		if w := b.do(r); w.Code != http.StatusOK || !strings.Contains(w.Body.String(), ". The comment “urgent” was not saved. Too many comments.") {
			t.Errorf("script %q: %d %s", script, w.Code, w.Body)
		}
	}
}

func TestForwardReceivers(t *testing.T) {
	ward := fax.Entry{ID: "e1", Name: "Ward Seven", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0302"}}}
	d := forwardDesk(ward)
	b := signedInAt(t, fakeLogin{d})
	for query, want := range map[string][]string{
		"words=Ward":              {`"value":"Ward Seven"`, `"label":"0`, `"action":"Fax to Ward Seven, `},
		"words=40217,+nu":         {`"value":"40217, nurse"`, `"label":"Anna Berg (40217), nurse"`, `"action":"Ask Anna Berg (40217), nurse"`},
		"words=40217":             {`"token":"account=40217","action":"Ask Anna Berg (40217)"`, `number=40217","action":"Fax to `},
		"words=Ward&colleagues=1": {`"action":"Ask nurse"`},
	} {
		got := b.get("/fax/in1/recipients?" + query).Body.String()
		for _, part := range want {
			if !strings.Contains(got, part) {
				t.Errorf("the offers for %s lack %s: %s", query, part, got)
			}
		}
	}
	if page := b.post("/fax/in1/forward", url.Values{"who": {"40217"}}).Body.String(); strings.Count(page, `name="receiver"`) != 2 {
		t.Errorf("the colleague and the number are not both offered:\n%s", page)
	}
	entry := receiver{number: "0302", name: "Ward Seven"}.token()
	for _, step := range []struct {
		form   url.Values
		status int
		dials  string
	}{
		{url.Values{"who": {"nurse"}, "enter": {"1"}}, http.StatusSeeOther, ""},
		{url.Values{"who": {"nurse"}, "message": {"Hello"}}, http.StatusUnprocessableEntity, ""},
		{url.Values{"who": {"nures"}}, http.StatusNotFound, ""},
		{url.Values{"who": {"40217"}}, http.StatusPreconditionRequired, ""},
		{url.Values{"who": {"40217"}, "receiver": {"account=40217"}, "enter": {"1"}}, http.StatusSeeOther, ""},
		{url.Values{"who": {"40217"}, "receiver": {"number=40217"}}, http.StatusSeeOther, "40217"},
		{url.Values{"who": {"40217"}, "receiver": {"number=40217&account=40217"}}, http.StatusUnprocessableEntity, ""},
		{url.Values{"who": {"0303"}, "enter": {"1"}}, http.StatusPreconditionRequired, ""},
		{url.Values{"who": {"Ward Seven"}}, http.StatusPreconditionRequired, ""},
		{url.Values{"who": {"Ward Seven"}, "receiver": {entry}, "enter": {"1"}}, http.StatusConflict, ""},
		{url.Values{"who": {"Ward Seven"}, "receiver": {entry}, "message": {"See page 2"}}, http.StatusSeeOther, "0302"},
	} {
		d.ordered = nil
		w, dialled := b.post("/fax/in1/forward", step.form), ""
		for _, o := range d.ordered {
			dialled += o.Number
		}
		if w.Code != step.status || dialled != step.dials {
			t.Fatalf("%v: status %d, dialled %q", step.form, w.Code, dialled)
		}
	}
	if c := d.ordered[0].Cover; c == nil || c.ToName != "Ward Seven" || c.Comments != "See page 2" {
		t.Errorf("the cover page is %+v", c)
	}
}

func threePageFax(_ context.Context, id string) (fax.ReceivedFax, error) {
	f, err := sampleFax(id)
	f.Fax.Pages = 3
	return f, err
}

func TestForwardPagesAgainAfterError(t *testing.T) {
	parts := map[string]bool{}
	d := &fakeDesk{}
	d.on.ReceivedFax = threePageFax
	d.on.Act = func(_ context.Context, r fax.TaskRequest) error {
		parts[r.Parts[0].ID] = true
		return fax.Errorf(fax.Unavailable, "no quorum")
	}
	b := signedInAt(t, fakeLogin{d})
	for _, step := range []struct {
		form  string
		parts int
	}{
		{"form-key=k&who=nurse&page=1&enter=1", 1},
		{"form-key=k&who=nurse&page=1&text=urgent", 1},
		{"form-key=k&who=nurse&page=2", 2},
		{"form-key=k&who=anna&page=2", 3},
		{"form-key=l&who=anna&page=2", 4},
	} {
		form, _ := url.ParseQuery(step.form)
		if w := b.post("/fax/in1/forward", form); len(parts) != step.parts {
			t.Fatalf("%s: status %d and %d parts, want %d", step.form, w.Code, len(parts), step.parts)
		}
	}
}

func TestForwardConfirmationNamesPages(t *testing.T) {
	ward := fax.Entry{ID: "e1", Name: "Ward Seven", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0302"}}}
	d := forwardDesk(ward)
	d.on.ReceivedFax = threePageFax
	b := signedInAt(t, fakeLogin{d})
	for want, pages := range map[string][]string{"All 3 pages": nil, "Page 2 of 3": {"2"}, "Pages 1 and 3 of 3": {"3", "1"}} {
		if page := b.post("/fax/in1/forward", url.Values{"who": {"Ward Seven"}, "page": pages}).Body.String(); !strings.Contains(page, "<strong>"+want) {
			t.Errorf("the confirmation lacks %q:\n%s", want, page)
		}
	}
}

func TestForwardToNumberAgainAfterLostResponse(t *testing.T) {
	comments := map[string]bool{}
	d := &fakeDesk{}
	d.on.Comment = func(_ context.Context, _, commentID, _ string) error {
		comments[commentID] = true
		return nil
	}
	b := signedInAt(t, fakeLogin{d})
	faxes := map[string]bool{}
	for _, step := range []struct {
		form            string
		faxes, comments int
	}{
		{"form-key=k&who=0302&text=urgent", 1, 1},
		{"form-key=k&who=0302&text=urgent&receiver=number%3D0302", 1, 1},
		{"form-key=k&who=0302&text=very+urgent", 1, 2},
		{"form-key=k&who=0303", 2, 2},
		{"form-key=l&who=0303", 3, 2},
	} {
		form, _ := url.ParseQuery(step.form)
		w := b.post("/fax/in1/forward", form)
		for _, o := range d.ordered {
			faxes[o.ID] = true
		}
		if len(faxes) != step.faxes || len(comments) != step.comments {
			t.Fatalf("%+v: status %d, %d faxes and %d comments", step, w.Code, len(faxes), len(comments))
		}
	}
}

func TestMatchedNumber(t *testing.T) {
	e := &fax.Entry{Name: "Ward 78", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "030 177"}, {Kind: fax.FaxNumber, Number: "030 178"}, {Number: "030 179"}}}
	for typed, want := range map[string]string{"0178": "030 178", "030": "030 177", "179": "030 177", "Ward 78": "030 177"} {
		equal(t, must(matchedNumber(e, typed))(t), want)
	}
}

func TestColleaguesKeepsReleasedFormat(t *testing.T) {
	b := newCluster(t).browser(fax.Individual)
	equal(t, b.get("/colleagues").Body.String()[:1], "{")
	equal(t, b.get("/colleagues?offers=1").Body.String()[:1], "[")
}
