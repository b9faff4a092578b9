package web

import (
	"bytes"
	"context"
	"encoding/base64"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

// listDesk returns a desk in Germany that has blocked the numbers that end in 9.
func listDesk() *fakeDesk {
	d := &fakeDesk{}
	d.on.ResolveNumber = func(_ context.Context, typed, country string) (canonical, refusal string, err error) {
		if strings.HasSuffix(typed, "9") {
			return "", "the number is blocked", nil
		}
		return map[string]string{"": "+49", "AT": "+43"}[country] + fax.Digits(typed)[1:], "", nil
	}
	return d
}

func TestRecipientListReview(t *testing.T) {
	b := signedInAt(t, fakeLogin{listDesk()})
	const file = "Name,Country,Doctor fax,Pharmacy fax\n<A>,Austria,0316 700001,0316 700002\nB,,069 700009,069 700003\nC,,069 700004,069/700003\n"
	for column, want := range map[string]struct {
		receivers int
		texts     []string
	}{
		"":             {0, []string{"Choose the column", `name="column" value="Doctor fax"`, `name="column" value="Pharmacy fax"`}},
		"Doctor fax":   {0, []string{"Some rows cannot be used", "number is blocked"}},
		"Pharmacy fax": {2, []string{"&lt;A&gt;", "43 316 700002", "069/700003 is a duplicate", "Add 2 recipients"}},
	} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for name, value := range map[string]string{"name": "list.csv", "data": base64.StdEncoding.EncodeToString([]byte(file)), "column": column} {
			_ = form.WriteField(name, value) // a buffer does not fail
		}
		form.Close()
		r := httptest.NewRequest(http.MethodPost, "/new/list", &body)
		r.Header.Set("Content-Type", form.FormDataContentType())
		page := b.do(r).Body.String()
		if got := strings.Count(page, `name="receiver"`); got != want.receivers {
			t.Errorf("column %q gives %d recipients, want %d", column, got, want.receivers)
		}
		for _, text := range want.texts {
			if !strings.Contains(page, text) {
				t.Errorf("the review of column %q lacks %q:\n%s", column, text, page)
			}
		}
	}

	page := b.post("/new/to-list", url.Values{"receiver": {"+43316700002\r\nAnna", "+4969700003\r\n"}}).Body.String()
	if !strings.Contains(page, `data-name="Anna" data-number="&#43;43316700002"`) || strings.Count(page, `class="pill"`) != 2 {
		t.Errorf("the new fax lacks the recipients:\n%s", page)
	}
}
