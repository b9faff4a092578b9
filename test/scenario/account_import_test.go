//go:build linux

package scenario

import (
	"bytes"
	"encoding/base64"
	"maps"
	"mime/multipart"
	"regexp"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/test/ground"
)

// The passwords that the browser downloads from the preview are those that the import sets.
func TestAccountImportInBrowser(t *testing.T) {
	ground.Long(t)
	t.Parallel()
	o := newLockedOffice(t)
	admin := o.signIn(t, "admin", adminPassword)
	form := map[string]string{"name": "staff.csv", "data": base64.StdEncoding.EncodeToString([]byte("Account,Mail\nward7,ward7@example.org\n"))}
	submit := func(fields map[string]string) string {
		t.Helper()
		var body bytes.Buffer
		w := multipart.NewWriter(&body)
		maps.Copy(fields, form)
		for name, value := range fields {
			_ = w.WriteField(name, value) // a buffer cannot fail
		}
		_ = w.Close()
		page, ok := roundTrip(t, admin.client, "POST", admin.base+"/admin/people/import", &body, "Origin", admin.base, "Content-Type", w.FormDataContentType())
		if !ok {
			t.Fatal(page)
		}
		return page
	}
	for _, m := range regexp.MustCompile(`name="(seed|plan|form-key)" value="(\w+)"`).FindAllStringSubmatch(submit(map[string]string{}), -1) {
		form[m[1]] = m[2]
	}
	_, password, _ := strings.Cut(strings.TrimSpace(submit(map[string]string{"passwords": "1"})), "ward7,")
	if page, _ := admin.get("/admin/people"); password == "" || strings.Contains(page, "ward7") {
		t.Fatalf("before the import, the password is %q and the people are:\n%s", password, page)
	}
	for range 2 { // a double click
		if page := submit(map[string]string{}); !strings.Contains(page, "/admin/person?") {
			t.Errorf("Import does not lead to the list of people:\n%s", page)
		}
	}
	if page, _ := admin.get("/admin/mail"); !strings.Contains(page, "ward7@example.org") {
		t.Errorf("the mail address is missing:\n%s", page)
	}
	visitor := o.signIn(t, "clerk", clerkPassword)
	if page, _ := visitor.post("/sign-in", "name=ward7&password="+password); !strings.Contains(page, "New password") {
		t.Errorf("the generated password does not lead to a password change:\n%s", page)
	}
}
