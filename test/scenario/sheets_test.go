//go:build linux

package scenario

import (
	"archive/zip"
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/faxmesh/faxmesh/clientlib/fax"
	"github.com/faxmesh/faxmesh/test/ground"
)

// TestChoiceOfSheets checks that people are asked which sheets to send, and scripts are not.
func TestChoiceOfSheets(t *testing.T) {
	ground.Long(t)
	ground.Peer(t, "soffice")
	t.Parallel()
	tab := startChromium(t)
	l := newLab(t)
	l.env = []string{"NCFX_WEB_ADDRESS=" + l.ip, "NCFX_WEB_PORT=7480"}
	n := l.initCluster(t, "north") // without lines
	admin := n.login(t, "admin", adminPassword)
	l.mustRun(t, "faxmesh", "login", "admin@"+n.clientAddr, "--password-file", "admin.pw")
	book := l.file(t, "order.ods", workbookOf(t, "Order", "Patients", "Prices"))

	if got := l.mustRun(t, "faxmesh", "send", "0301", book); !strings.Contains(got, `"Order", "Patients", "Prices"`) {
		t.Errorf("a script got %q", got)
	}
	if got := l.runAtTerminal(t, " ", "send", "0302", book); !strings.Contains(got, "Order/Patients/Prices") || !strings.Contains(got, `3 sheets: "Order"`) {
		t.Errorf("a terminal got %q", got)
	}
	b := tab("http://"+l.ip+":7480", 1280, 800)
	b.signIn("admin", adminPassword)
	b.compose("0303", book)
	awaitConversion := func(note string) {
		t.Helper()
		waitUntil(t, "the page says "+note, 5*appearTimeout, func() bool { return strings.Contains(b.poll("document.body.innerText"), note) })
	}
	awaitConversion(`1 of the workbook's 3 sheets: "Order"`)
	b.press("[value=Prices]", "[value=Prices]:checked")
	awaitConversion(`"Order", "Prices"`)
	b.auditPage()
	b.press("#go", "#rows")

	var pages []int
	for _, j := range must(admin.Jobs(t.Context(), fax.JobFilter{}))(t) {
		pages = append(pages, j.Fax.Pages)
	}
	if slices.Sort(pages); !slices.Equal(pages, []int{1, 2, 3}) {
		t.Errorf("the faxes have %v pages", pages)
	}
}

// workbookOf returns an OpenDocument workbook with one cell on each sheet.
func workbookOf(t *testing.T, sheets ...string) []byte {
	const kind = "application/vnd.oasis.opendocument.spreadsheet"
	const space = "urn:oasis:names:tc:opendocument:xmlns:"
	content := `<?xml version="1.0"?><office:document-content xmlns:office="` + space + `office:1.0" xmlns:table="` + space + `table:1.0" xmlns:text="` + space + `text:1.0" ` +
		`office:version="1.1"><office:body><office:spreadsheet>`
	for _, name := range sheets {
		content += fmt.Sprintf(`<table:table table:name="%s"><table:table-row><table:table-cell><text:p>Gauze</text:p></table:table-cell></table:table-row></table:table>`, name)
	}
	var file bytes.Buffer
	z := zip.NewWriter(&file)
	for _, part := range [][2]string{
		{"mimetype", kind},
		{"META-INF/manifest.xml", `<manifest:manifest xmlns:manifest="` + space + `manifest:1.0"><manifest:file-entry manifest:full-path="/" manifest:media-type="` + kind + `"/>` +
			`<manifest:file-entry manifest:full-path="content.xml" manifest:media-type="text/xml"/></manifest:manifest>`},
		{"content.xml", content + "</office:spreadsheet></office:body></office:document-content>"},
	} {
		fmt.Fprint(must(z.Create(part[0]))(t), part[1])
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return file.Bytes()
}
