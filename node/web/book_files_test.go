package web

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"mime/multipart"
	"net/http"
	"net/http/httptest"
	"net/url"
	"regexp"
	"strings"
	"testing"

	"github.com/xuri/excelize/v2"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/node/internal/bookio"
)

func openGroupDesk(t *testing.T) (*browser, *fakeBooks) {
	registry := fax.Entry{ID: "e2", Name: "Registry", Numbers: []fax.Reachable{{Kind: fax.FaxNumber, Number: "0499"}}}
	d := &fakeBooks{
		books:   []fax.AddressBook{{ID: "courts", Name: "Courts", MayEdit: true}},
		entries: map[string][]fax.Entry{"Courts": {registry}},
	}
	return signedInAt(t, fakeLogin{d.desk()}), d
}

// workbookWith returns an Excel file with one entry, and an attachment of the given size in bytes.
func workbookWith(t *testing.T, size int) string {
	book := excelize.NewFile()
	book.Pkg.Store("xl/media/padding", make([]byte, size))
	var file bytes.Buffer
	if err := cmp.Or(book.SetSheetRow("Sheet1", "A1", &[]string{"Name", "Fax"}), book.SetSheetRow("Sheet1", "A2", &[]string{"Ward", "030 5550104"}), book.Write(&file)); err != nil {
		t.Fatal(err)
	}
	return file.String()
}

func TestBookImport(t *testing.T) {
	b, d := openGroupDesk(t)
	complete := ""
	submit := func(content, plan string) *httptest.ResponseRecorder {
		var body bytes.Buffer
		form := multipart.NewWriter(&body)
		for name, value := range map[string]string{"book": "courts", "name": "a.csv", "data": base64.StdEncoding.EncodeToString([]byte(content)), "plan": plan, "complete": complete} {
			_ = form.WriteField(name, value)
		}
		_ = form.Close()
		r := httptest.NewRequest(http.MethodPost, "/book/files", &body)
		r.Header.Set("Content-Type", form.FormDataContentType())
		return b.do(r)
	}
	const file = "Name,Fax\nWard <7>,030 5550102\n"
	preview := submit(file, "").Body.String()
	plan := regexp.MustCompile(`name="plan" value="(\w+)"`).FindStringSubmatch(preview)
	if plan == nil || !strings.Contains(preview, "Ward &lt;7&gt;") || len(d.changes) > 0 {
		t.Fatalf("%d changes after the preview:\n%s", len(d.changes), preview)
	}
	for content, status := range map[string]int{file + "Other,030 5550103\n": http.StatusOK, "": 422, "%PDF-1.4": 422, "PK\x03\x04": 422, strings.Repeat("x", maxImportFile+1): 422} {
		if w := submit(content, plan[1]); w.Code != status || len(d.changes) > 0 {
			t.Errorf("%.20q was not previewed: status %d, %d changes", content, w.Code, len(d.changes))
		}
	}
	if page := submit(workbookWith(t, 1), "").Body.String(); !strings.Contains(page, "030 5550104") {
		t.Errorf("the preview of a workbook lacks its entry:\n%s", page)
	}
	if w := submit(workbookWith(t, bookio.MaxWorkbook), ""); w.Code != http.StatusUnprocessableEntity {
		t.Errorf("a workbook that expands too far: status %d", w.Code)
	}
	if w := submit(file, plan[1]); w.Code != http.StatusSeeOther || len(d.changes) != 1 || d.changes[0].Now.Name != "Ward <7>" {
		t.Errorf("import: status %d, changes %v", w.Code, d.changes)
	}
	complete = "1"
	page := submit(file, "").Body.String()
	for _, text := range []string{"loses the fax number", `name="complete"`} {
		if !strings.Contains(page, text) || strings.Contains(preview, text) {
			t.Errorf("want %q only in the preview of a complete file:\n%s", text, page)
		}
	}
}

func TestBookExport(t *testing.T) {
	b, _ := openGroupDesk(t)
	for path, want := range map[string]string{"/book/files": "Download as CSV", "/book/courts/export/file": "FN:All & sundry", "/book/courts/export/file?format=csv": "Registry"} {
		if got := b.get(path).Body.String(); !strings.Contains(got, want) {
			t.Errorf("%s lacks %q:\n%s", path, want, got)
		}
	}
}

func TestBookGroupEditing(t *testing.T) {
	b, d := openGroupDesk(t)
	if page := b.get("/book/courts/group/g1").Body.String(); !strings.Contains(page, `name="remove" value="e2"`) || strings.Contains(page, "renew") {
		t.Errorf("the group's page cannot remove a member, or has an outdated one:\n%s", page)
	}
	b.post("/book/courts/group", url.Values{"name": {"ALL & sundry"}, "entry": {"e2"}})
	b.post("/book/courts/group", url.Values{"name": {"Wards"}, "entry": {"e2"}})
	b.post("/book-group/courts/g1", url.Values{"remove": {"e2"}})
	b.post("/book-group/courts/g1", url.Values{"delete": {"1"}})
	b.post("/book-group/courts/g1", url.Values{"renew": {"e2"}})
	if g := d.groups; len(g) != 5 ||
		g[4].Add[0] != (fax.Member{Entry: "e2"}) ||
		g[0].ID != "g1" || g[0].Name != nil ||
		g[1].ID == "g1" || *g[1].Name != "Wards" ||
		g[2].Remove[0] != "e2" || g[2].Drop ||
		!g[3].Drop {
		t.Errorf("changes: %+v", g)
	}
}
