package web

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"html"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestOrderPage(t *testing.T) {
	for _, failed := range []int{0, maxFailedShown + 2} {
		var jobs []fax.Job
		listings := 0
		d := &fakeDesk{}
		d.on.Job = func(context.Context, string) (fax.Job, error) { return fax.OrderOf(jobs), nil }
		d.on.FindJobs = func(_ context.Context, f fax.JobFilter, _ string) ([]fax.Job, error) {
			if f.Order == "" {
				return nil, nil
			}
			listings++
			return jobs, nil
		}
		for i := range 300 {
			j := fax.Job{ID: fax.JobID("news", i), Owner: "clerk", Number: fmt.Sprint("030700", i), State: fax.Queued, Order: &fax.Joined{Order: "news", Of: 300}}
			if i < failed {
				j.State = fax.Undone
			} else if i >= 250 {
				j.State = fax.Done
			}
			jobs = append(jobs, j)
		}
		page := signedInAt(t, fakeLogin{d}).get("/pending/news").Body.String()
		for text, want := range map[string]bool{
			fmt.Sprintf(`<progress max="300" value="%d"`, 50+failed): true,
			fmt.Sprintf("Sent: 50. Failed: %d.", failed):             true,
			"Resend the failed ones":                                 failed > 0,
			"2 more are listed under Failed.":                        failed > 0,
		} {
			if strings.Contains(page, text) != want {
				t.Errorf("with %d failures, the page must have %q: %t", failed, text, want)
			}
		}
		if listings != min(failed, 1) {
			t.Errorf("with %d failures, the order is listed %d times", failed, listings)
		}
	}
}

func (b *browser) postMultipart(path string, form url.Values) *httptest.ResponseRecorder {
	var body bytes.Buffer
	w := multipart.NewWriter(&body)
	for name, values := range form {
		for _, value := range values {
			_ = w.WriteField(name, value) // a buffer does not fail
		}
	}
	w.Close()
	r := httptest.NewRequest(http.MethodPost, path, &body)
	r.Header.Set("Content-Type", w.FormDataContentType())
	return b.do(r)
}

func TestLongListIsOneRecipient(t *testing.T) {
	d := listDesk()
	b := signedInAt(t, fakeLogin{d})
	file := "Name,Fax\n"
	for i := range longList + 1 {
		file += fmt.Sprintf("Pharmacy %d,069 70%03d0\n", i, i)
	}
	page := b.postMultipart("/new/list", url.Values{"name": {"list.csv"}, "data": {base64.StdEncoding.EncodeToString([]byte(file))}}).Body.String()
	fields := regexp.MustCompile(`name="receiver" value="([^"]*)"`).FindAllStringSubmatch(page, -1)
	if len(fields) != 1 || !strings.Contains(page, "Add 201 recipients") {
		t.Fatalf("the review has %d recipient fields", len(fields))
	}
	form := url.Values{"receiver": {html.UnescapeString(fields[0][1])}, "cover": {"on"}}
	if page := b.post("/new/to-list", form).Body.String(); strings.Count(page, `class="pill"`) != 1 {
		t.Errorf("the new fax does not show the list as one recipient:\n%.2000s", page)
	}
	if w := b.postMultipart("/new", form); w.Code != http.StatusSeeOther || len(d.ordered) != longList+1 || d.ordered[longList].Number != "+4969702000" {
		t.Errorf("status %d, %d faxes", w.Code, len(d.ordered))
	}
}

func TestLongListsAreLimited(t *testing.T) {
	numbered := func(from, n int) string {
		all := make([]recipient, n)
		for i := range all {
			all[i].Number = fmt.Sprintf("+496970%05d", from+i)
		}
		return listToken(all)
	}
	for name, tokens := range map[string][]string{
		"one list":  {numbered(0, fax.MaxOrder+1)},
		"two lists": {numbered(0, fax.MaxOrder), numbered(fax.MaxOrder, 1)},
		"nulls":     {listPrefix + base64.RawURLEncoding.EncodeToString([]byte("["+strings.Repeat("null,", fax.MaxOrder)+"null]"))},
		"bytes":     slices.Repeat([]string{listToken([]recipient{{Number: "0301", Where: strings.Repeat("x", maxListToken/2)}})}, 2),
	} {
		d := &fakeDesk{}
		w := signedInAt(t, fakeLogin{d}).postMultipart("/new", url.Values{"receiver": tokens, "cover": {"on"}})
		if w.Code/100 != 4 || len(d.ordered) > 0 {
			t.Errorf("%s: status %d, %d faxes", name, w.Code, len(d.ordered))
		}
	}
}
