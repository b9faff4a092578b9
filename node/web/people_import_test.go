package web

import (
	"bytes"
	"encoding/base64"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
)

func TestNumbersDoNotStopAnImport(t *testing.T) {
	c := newCluster(t)
	b := c.browser(fax.Administrator)
	file := base64.StdEncoding.EncodeToString([]byte("Account,Fax\nann,+49305550101\nben,+49305550101\ncy,+491\ndi,+49305550102\n"))
	submit := func(values map[string]string) string {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for name, value := range values {
			c.setUp(form.WriteField(name, value))
		}
		c.setUp(form.Close())
		r := httptest.NewRequest(http.MethodPost, "/admin/people/import", &body)
		r.Header.Set("Content-Type", form.FormDataContentType())
		r.Header.Set("Accept-Language", "de")
		return b.do(r).Body.String()
	}
	values := map[string]string{"name": "staff.csv", "data": file, "seed": "seed"}
	preview := submit(values)
	plan := regexp.MustCompile(`name="plan" value="(\w+)"`).FindStringSubmatch(preview)
	if plan == nil || strings.Count(preview, "ist auch für") != 2 {
		t.Fatalf("the preview is:\n%s", preview)
	}
	values["plan"] = plan[1]
	if page := submit(values); !strings.Contains(page, "Zeile 4: eine Faxnummer wird ausgelassen") {
		t.Errorf("the result omits the server's refusal:\n%s", page)
	}
	want := []fax.NumberOwner{{Number: "+49305550102", Account: "di", Owned: true, Unconfirmed: true}}
	equal(t, must(c.admin.NumberOwners(t.Context()))(t), want)
}
