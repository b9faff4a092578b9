package web

import (
	"bytes"
	"context"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestCoverPageForm(t *testing.T) {
	var pages []fax.CoverPage
	d := &fakeDesk{rights: fax.MayAdminister | fax.MaySend}
	d.on.CoverPages = func(context.Context) ([]fax.CoverPage, error) { return pages, nil }
	d.on.Departments = func(context.Context) ([]fax.Department, error) {
		return []fax.Department{{Name: "ward"}}, nil
	}
	d.on.PutCoverPage = func(_ context.Context, p fax.CoverPage) error {
		if strings.Contains(p.Template, "{nothing}") {
			return fax.Errorf(fax.Invalid, "unknown field")
		}
		pages = []fax.CoverPage{p}
		return nil
	}
	s := New(Config{Desk: fakeLogin{d}, Node: "north", Scratch: t.TempDir(), NewID: func() string { return "id1" }})
	defer s.Close()
	b := &browser{t: t, handler: s.Handler()}
	b.signIn()
	house := fax.CoverPage{Name: "house", Logo: []byte("PNG"), Departments: []string{"ward"}}
	for _, c := range []struct {
		form, logo string
		code       int
		shown      string
		want       fax.CoverPage
	}{
		{"new=1&name=house&department=ward", "PNG", http.StatusSeeOther, "", house},
		{"new=1&name=HOUSE", "", http.StatusConflict, "already a cover page", house},
		{"name=house&template={nothing}", "", http.StatusUnprocessableEntity, "{nothing}</textarea>", house},
		{"name=house&department=ward", "", http.StatusSeeOther, "", house},
		{"name=house&no-logo=on&default=on&footer=Confidential", "", http.StatusSeeOther, "", fax.CoverPage{Name: "house", Default: true, Footer: "Confidential"}},
	} {
		var body bytes.Buffer
		form := multipart.NewWriter(&body) // a buffer does not fail
		for name, values := range fields(c.form) {
			_ = form.WriteField(name, values[0])
		}
		if c.logo != "" {
			file, _ := form.CreateFormFile("logo", "logo.png")
			_, _ = file.Write([]byte(c.logo))
		}
		form.Close()
		r := httptest.NewRequest(http.MethodPost, "http://localhost/admin/covers/save", &body)
		r.Header.Set("Content-Type", form.FormDataContentType())
		w := b.do(r)
		if w.Code != c.code || !strings.Contains(w.Body.String(), c.shown) || !reflect.DeepEqual(pages, []fax.CoverPage{c.want}) {
			t.Fatalf("%s: status %d, stored %+v", c.form, w.Code, pages)
		}
	}
	for path, want := range map[string]string{"/new": "<option>house</option>", "/admin/covers?name=house": "Remove house"} {
		if page := b.get(path).Body.String(); !strings.Contains(page, want) {
			t.Errorf("%s lacks %q", path, want)
		}
	}
}
