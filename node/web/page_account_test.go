package web

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestPageActsOnlyForItsAccount(t *testing.T) {
	b, d := open(t)
	b.signIn()
	for _, path := range []string{"/received/in1", "/new", "/me"} {
		page := b.get(path).Body.String()
		forms, named := strings.Count(page, `method="post"`), strings.Count(page, `<input type="hidden" name="page-account" value="clerk">`)
		if forms == 0 || named != forms {
			t.Errorf("%s: %d of %d forms name the account", path, named, forms)
		}
	}
	if !strings.Contains(b.get("/new").Body.String(), `enctype="multipart/form-data"><input type="hidden" name="page-account"`) {
		t.Error("the account does not precede the files")
	}
	requests := map[string]func(account string) *httptest.ResponseRecorder{
		"form": func(account string) *httptest.ResponseRecorder {
			return b.post("/find", url.Values{accountField: {account}, "at": {"/received"}})
		},
		"script": func(account string) *httptest.ResponseRecorder {
			q := httptest.NewRequest(http.MethodGet, "/received", nil)
			q.Header.Set(accountHeader, url.PathEscape(account))
			return b.do(q)
		},
		"new fax": func(account string) *httptest.ResponseRecorder {
			var body bytes.Buffer
			form := multipart.NewWriter(&body)
			for _, field := range [][2]string{{accountField, account}, {"to", "0301"}, {"cover", "on"}, {"message", strings.Repeat("Hello ", 500)}} {
				_ = form.WriteField(field[0], field[1])
			}
			_ = form.Close()
			q := httptest.NewRequest(http.MethodPost, "/new", &body)
			q.Header.Set("Content-Type", form.FormDataContentType())
			return b.do(q)
		},
	}
	for name, request := range requests {
		for account, refused := range map[string]bool{"clerk": false, "": false, "jörg": true} {
			if w := request(account); refused && w.Code != http.StatusUnauthorized || !refused && w.Code >= http.StatusBadRequest {
				t.Errorf("%s from a page of %q: status %d", name, account, w.Code)
			}
		}
	}
	equal(t, len(d.ordered), 2)
	equal(t, b.get("/news?page-account=doctor").Code, http.StatusUnauthorized)
}

func TestSignInEndsAnotherAccountsSession(t *testing.T) {
	b := newCluster(t).browser(fax.Individual)
	clerk := &browser{t: t, handler: b.handler, cookies: b.cookies}
	ctx, finish := context.WithCancel(t.Context())
	q := httptest.NewRequestWithContext(ctx, http.MethodPost, "/sign-in", strings.NewReader("name=ana&password="+testPassword))
	q.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	equal(t, b.do(q).Code, http.StatusSeeOther)
	finish()
	for end := time.Now().Add(10 * time.Second); clerk.get("/me").Code != http.StatusSeeOther; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the clerk is still signed in")
		}
	}
	equal(t, b.get("/me").Code, http.StatusOK)
}
